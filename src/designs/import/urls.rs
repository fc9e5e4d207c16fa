//! Decides which part of a URL is its host. Everything else in a URL may be a credential.
//!
//! People do not escape passwords, paths hold mail addresses, and some schemes put a token where the host would be. So
//! the same characters can be read in several ways:
//!
//! | URL | host |
//! |---|---|
//! | `postgres://app:se/cret@db/shop` | `db`, because `se` is not a port |
//! | `https://crm.example.com/people/jane@example.org` | `crm.example.com` |
//! | `redis://se/cret@cache` | probably `cache` |

use crate::names::{is_generated, is_one_of};

/// The schemes of the web, whose paths hold data.
const WEB: &str = "http https ws wss h2c";
/// The other general protocols that have a host after `://`.
const PROTOCOLS: &str = "tcp udp tls ssl dns grpc grpcs thrift lb ftp ftps sftp ssh smtp smtps imap imaps pop3 pop3s \
                         ldap ldaps s3 gs";

/// The hosts and ports of a URL.
pub struct Servers<'a> {
    pub text: &'a str,
    /// False if another reading of the URL makes the text part of a credential or a path.
    pub is_certain: bool,
}

pub fn is_protocol(scheme: &str) -> bool {
    is_one_of(scheme, WEB) || is_one_of(scheme, PROTOCOLS)
}

/// Whether a text has only the characters of a host's name or IPv4 address.
pub fn is_host_name(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}

/// Whether the text after a host's colon is a port. A variable may stand for it, or have left it empty.
pub fn is_port(text: &str) -> bool {
    text.starts_with('$') || text.bytes().all(|byte| byte.is_ascii_digit())
}

/// The servers in the text after a scheme's `://`.
pub fn servers<'a>(scheme: &str, rest: &'a str) -> Servers<'a> {
    let (authority, tail) = split_authority(rest);
    let first = authority.rsplit('@').next().unwrap_or_default();
    let is_well_formed = first.starts_with('[')
        || first
            .split(',')
            .all(|server| server.split_once(':').is_none_or(|(_, port)| is_port(port)));

    // An `@` in a parameter does not end a password.
    let has_parameter = |query: &str| query.split('@').next().unwrap_or_default().contains('=');
    let path = match tail.split_once('?') {
        Some((path, query)) if has_parameter(query) && (is_well_formed || path.contains('@')) => {
            path
        }
        _ => tail,
    };
    match path.rsplit_once('@') {
        None => Servers { text: first, is_certain: is_well_formed },
        Some(_) if is_well_formed && is_one_of(scheme, WEB) => {
            Servers { text: first, is_certain: first.contains('.') }
        }
        Some((_, after)) => Servers { text: split_authority(after).0, is_certain: !is_well_formed },
    }
}

fn split_authority(rest: &str) -> (&str, &str) {
    rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()))
}

/// The host of a URL or of `host:port`. It is empty unless it is certain, and has `x` for each token in it.
pub fn host_of(address: &str) -> String {
    // JDBC has options after a semicolon.
    let address = address.split(';').next().unwrap_or_default();
    let (scheme, rest) =
        address.split_once("://").unwrap_or(("", address.trim_start_matches("//")));
    let is_ipv6 = |text: &str| text.parse::<std::net::Ipv6Addr>().is_ok();
    if is_ipv6(rest) {
        return rest.into();
    }

    let scheme = scheme_of(scheme);
    let Servers { text, is_certain } = servers(&scheme, rest);
    let host = match text.strip_prefix('[') {
        Some(inner) => inner.split(']').next().unwrap_or_default(),
        None => text.split([':', ',']).next().unwrap_or_default(),
    };
    let has_host = scheme.is_empty() || crate::container::has_host(&scheme);
    if !(is_certain && has_host && (is_host_name(host) || is_ipv6(host))) {
        return String::new();
    }
    let masked = |part: &str| match is_generated(part) {
        true => format!("x{}", part.trim_start_matches(|c: char| c.is_alphanumeric())),
        false => part.to_string(),
    };
    host.split_inclusive(['-', '_', '.']).map(masked).collect()
}

/// The scheme before `://` in lower case, without `jdbc:` and `+driver`.
pub fn scheme_of(before: &str) -> String {
    let name = before.rsplit(':').next().unwrap_or_default();
    name.split('+').next().unwrap_or_default().to_ascii_lowercase()
}

/// A text in which each URL is cut down to its scheme and host.
pub fn redacted(text: &str) -> String {
    let mut pieces = text.split("://");
    let mut result = pieces.next().unwrap_or_default().to_string();
    for piece in pieces {
        let end = piece.find(|c: char| c.is_whitespace() || "\"<>|".contains(c));
        // Brackets at the end belong to the text around the URL.
        let rest = piece[..end.unwrap_or(piece.len())].trim_end_matches([')', ']', '}', ',', '\'']);
        let scheme = result.rsplit(|c: char| !c.is_ascii_alphanumeric() && c != '+').next();
        let url = format!("{}://{rest}", scheme.unwrap_or_default());
        result += "://";
        result += match host_of(&url).as_str() {
            "" => "…",
            host => host,
        };
        result += &piece[rest.len()..];
    }
    result
}

/// How a message names a file that another refers to. A remote one may have credentials, so it gets only its host.
pub fn cited_reference(path: &str) -> String {
    if !path.contains("://") && !path.contains('@') {
        return path.into();
    }
    match host_of(path).as_str() {
        "" => "a remote file".into(),
        host => format!("a file on {host}"),
    }
}
