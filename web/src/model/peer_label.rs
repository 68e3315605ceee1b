//! The label of a peer in a picture.

/// A longer number does not fit into a circle.
const WHOLE_MAX: u64 = 9_999;

/// The peer's number, or three of its digits if it is long, as the member ids of etcd are.
pub fn peer_label(number: u64) -> String {
    match number {
        0..=WHOLE_MAX => number.to_string(),
        // Round numbers differ in their first digits.
        _ if number.is_multiple_of(1_000) => format!("{}…", &number.to_string()[..3]),
        _ => format!("…{:03}", number % 1_000),
    }
}

/// The whole number, if its label leaves out some of it.
pub fn hidden_number(number: u64) -> Option<String> {
    (number > WHOLE_MAX).then(|| number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_has_at_most_four_characters() {
        let labels = [7, 8_001, 20_000, 10_276_657_743_932_975_037].map(peer_label);
        assert_eq!(labels, ["7", "8001", "200…", "…037"]);
    }
}
