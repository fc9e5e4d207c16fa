//! The host in the address of a page, which decides who can open its links.

/// Whether an address leads to the computer on which it is opened.
pub fn is_loopback(address: &str) -> bool {
    let authority = address.split(['/', '?']).nth(2).unwrap_or_default();
    let host = authority.split(':').next().unwrap_or_default().trim_end_matches('.');
    let is_numeric = host.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');

    authority.starts_with("[::1]")
        || host.rsplit('.').next() == Some("localhost")
        || host == "0.0.0.0"
        || is_numeric && host.starts_with("127.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_host_decides_whether_an_address_is_local() {
        for host in
            ["127.0.0.1:8357", "127.8.0.2", "localhost", "a.localhost.:80", "[::1]:1", "0.0.0.0"]
        {
            assert!(is_loopback(&format!("http://{host}/page/")), "{host}");
        }
        for host in ["127.example.org", "localhost.example.org", "example.org/localhost"] {
            assert!(!is_loopback(&format!("https://{host}/")), "{host}");
        }
    }
}
