//! Keeps other sites out. Any site that the user visits can make the browser send requests to
//! loopback. It can even read the answers if it points its own name there (DNS rebinding).

use hyper::header::{HOST, HeaderMap, ORIGIN};

/// Returns true if the request names this machine as its host, and no other site has sent it.
///
/// The host may have any port, because SSH can forward the server to another one.
pub(crate) fn is_local(headers: &HeaderMap) -> bool {
    let Some(host) = headers.get(HOST).and_then(|host| host.to_str().ok()) else { return false };
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    ["127.0.0.1", "localhost", "[::1]"].iter().any(|local| name.eq_ignore_ascii_case(local))
        && headers.get(ORIGIN).is_none_or(|origin| *origin == format!("http://{host}"))
}
