//! Where the page runs, and so who can open its links.

/// What the document says about its host.
#[derive(Clone, Debug, Default)]
pub struct Hosting {
    /// The address of the team's page, to which shared links lead.
    pub site: Option<String>,
    /// Whether the page runs from a standalone HTML file.
    pub standalone: bool,
}

/// Who can open a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Everyone who can reach its host.
    Everyone,
    /// It leads to the loopback address.
    ThisComputer,
    /// It leads to a standalone file, which is to be sent instead.
    ThisFile,
}

impl Hosting {
    /// Who can open the links that begin with this address.
    pub fn audience(&self, link_base: &str) -> Audience {
        match self {
            Hosting { site: None, standalone: true } => Audience::ThisFile,
            _ if is_loopback(link_base) => Audience::ThisComputer,
            _ => Audience::Everyone,
        }
    }
}

fn is_loopback(address: &str) -> bool {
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
