//! Reads decimal numbers exactly, without the rounding of floating-point numbers.

/// A decimal number: `digits * 10^exponent`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decimal {
    is_negative: bool,
    digits: u128,
    exponent: i32,
}

impl Decimal {
    /// Returns none if the text is not a number, or has too many digits.
    pub fn parse(text: &str) -> Option<Self> {
        // Nearly all numbers are of this kind.
        if let Ok(digits) = text.parse::<u64>() {
            return Some(Self { is_negative: false, digits: digits.into(), exponent: 0 });
        }
        let (number, exponent) = match text.split_once(['e', 'E']) {
            Some((number, exponent)) => (number, exponent.parse().ok()?),
            None => (text, 0_i32),
        };
        let unsigned = number.strip_prefix(['-', '+']);
        let (whole, fraction) =
            unsigned.unwrap_or(number).split_once('.').unwrap_or((unsigned.unwrap_or(number), ""));
        let fraction = fraction.trim_end_matches('0');
        let is_number = !(whole.is_empty() && fraction.is_empty())
            && whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit());
        if !is_number {
            return None;
        }
        let digits = [whole, fraction].concat();
        let exponent = exponent.checked_sub(i32::try_from(fraction.len()).ok()?)?;
        Some(Self { is_negative: number.starts_with('-'), digits: digits.parse().ok()?, exponent })
    }

    /// The number times a power of ten. None if the result is negative, or if it is not an integer
    /// and `rounds` is false.
    fn scaled(self, power: i32, rounds: bool) -> Option<u128> {
        if self.digits == 0 {
            return Some(0);
        }
        let exponent = self.exponent.checked_add(power)?;
        let factor = 10_u128.checked_pow(exponent.unsigned_abs());
        let number = match factor {
            // This spares wasm a multiplication of 128 bits.
            _ if exponent == 0 => self.digits,
            Some(factor) if exponent >= 0 => self.digits.checked_mul(factor)?,
            Some(factor) if rounds || self.digits.is_multiple_of(factor) => self.digits / factor,
            None if exponent < 0 && rounds => 0,
            _ => return None,
        };
        (!self.is_negative).then_some(number)
    }

    /// The number in units of `10^-places`, rounded down. None if it is negative or too large.
    pub fn in_parts(self, places: i32) -> Option<u128> {
        self.scaled(places, true)
    }

    /// The number if it is an integer.
    pub fn whole(self) -> Option<i128> {
        let size = Self { is_negative: false, ..self }.scaled(0, false)?;
        let size = i128::try_from(size).ok()?;
        Some(if self.is_negative { -size } else { size })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_number_is_one_however_it_is_written() {
        let whole = |text: &str| Decimal::parse(text).and_then(Decimal::whole);
        for text in ["1500", "1500.0", "1.5e3", "1.5E+3", "+1500", "15000e-1", "1500.", "01500"] {
            assert_eq!(whole(text), Some(1_500), "{text}");
        }
        assert_eq!(whole("18446744073709551615.0"), Some(u64::MAX.into()));
        assert_eq!((whole("-3.0"), whole("-0"), whole("0e99")), (Some(-3), Some(0), Some(0)));
        for text in ["1.5", "1e-1", "1e99", "", ".", "-", "e5", "1e", "1e5e5", "1,5", "0x10", "NaN"]
        {
            assert_eq!(whole(text), None, "{text}");
        }
        assert_eq!(whole("1e99999999999"), None);
    }

    #[test]
    fn a_fraction_counts_in_small_units() {
        let nanos = |text: &str| Decimal::parse(text).and_then(|number| number.in_parts(9));
        assert_eq!(nanos("0.1"), Some(100_000_000));
        assert_eq!(nanos("0.30000000000000004"), Some(300_000_000));
        assert_eq!(nanos("1e-300"), Some(0));
        assert_eq!(nanos("1734750000.1234567"), Some(1_734_750_000_123_456_700));
        assert_eq!((nanos("-1"), nanos("1e300")), (None, None));
    }
}
