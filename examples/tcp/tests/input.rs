//! Bad arguments and long lines.

use tokio::sync::mpsc::channel;

use crate::arguments::Arguments;
use crate::list::MAX_LINE_BYTES;
use crate::read_lines;

fn parse(line: &str) -> crate::Result<Arguments> {
    Arguments::parse(&line.split(' ').map(str::to_owned).collect::<Vec<_>>())
}

#[test]
fn addresses_count_from_one_and_a_single_address_is_the_own_one() {
    let ids = |line| parse(line).unwrap().addresses.into_keys().collect::<Vec<_>>();
    assert_eq!(ids("--data d --join 2 a:1 b:2 [::1]:3"), [1, 2, 3]);
    assert_eq!(ids("--join 7 a:1"), [7]);
    assert_eq!(ids("--join 18446744073709551615 a:1"), [u64::MAX]);
}

#[test]
fn each_bad_argument_is_named() {
    for (line, expected) in [
        ("--join", "peer id"),
        ("--data", "--data"),
        ("--jion 1 a:1", "option --jion"),
        ("--new 2 a:1 b:2", "--new"),
        ("0 a:1 b:2", "id \"0\""),
        ("a:1 b:2", "id \"a:1\""),
        ("1", "peer 1"),
        ("3 a:1 b:2", "peer 3"),
        ("1 a:1 b", "address \"b\""),
        ("1 a:1 b:65536", "address \"b:65536\""),
        ("1 a:1 a:1", "address a:1"),
    ] {
        let error = parse(line).err().unwrap().to_string();
        assert!(error.contains(expected), "{line}: {error}");
    }
}

#[test]
fn a_long_line_stays_too_long_and_the_next_lines_are_read() {
    for extra in [0, 1, 2, 3, MAX_LINE_BYTES] {
        let input = [&vec![b'x'; MAX_LINE_BYTES + extra][..], b"\r\n\xff\nlast"].concat();
        let (sender, mut inbox) = channel(9);
        read_lines(input.as_slice(), &sender).unwrap();
        let lines: Vec<_> = std::iter::from_fn(|| inbox.try_recv().ok()).collect();
        assert_eq!(lines[0].len() > MAX_LINE_BYTES, extra > 0);
        assert_eq!(lines[1..], [&b"\xff"[..], b"last"]);
    }
}
