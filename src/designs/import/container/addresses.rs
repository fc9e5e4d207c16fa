//! Finds the hosts that an environment variable, an argument or a configuration file names.

use super::{is_one_of, products};
use crate::names::{is_generated, split};
use crate::urls;

/// The most addresses that are taken from one setting.
const MAX_ADDRESSES: usize = 200;
/// Words in the keys of settings whose value may be a host without a port.
const HOST_WORDS: &str = "host hosts hostname hostnames addr address addresses url urls uri uris server servers \
                          endpoint endpoints broker brokers upstream upstreams backend backends nodes seeds \
                          service svc target points source connection dsn pghost dbhost replicaof slaveof";
/// Words in the keys of settings that name no host to call, whatever else the key says.
const NO_CALLS: &str = "cors origin origins allowed trusted whitelist allowlist redirect redirects callback \
                        advertised advertise listeners listen bind public virtual letsencrypt csrf csp \
                        audience referer cookie logout homepage noproxy site canonical browser vite";
/// The last words of keys whose values are no addresses.
const NO_HOSTS: &str =
    "password pass passwd pwd secret token key user username image version tag prefix";
/// Words that make a setting a password wherever they are in its key, and those that may make it another credential.
const PASSWORDS: &str = "password passwd passphrase pass pwd";
const CREDENTIALS: &str =
    "secret secrets token tokens key keys apikey credential credentials username";
/// The top-level domains of more than two letters that show a dotted word to be a host.
const DOMAINS: &str =
    "com org net edu gov info biz app dev cloud tech aws example test internal local lan svc";

/// A host that a setting names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Address {
    /// In lower case.
    pub host: String,
    pub port: Option<u16>,
    /// In lower case, without `jdbc:` and `+driver`. It may be empty.
    pub scheme: String,
    /// Whether it only counts if such a host is declared: it may as well be an ordinary word, or a link.
    pub is_doubtful: bool,
    /// Whether `host` is known to be a host. Otherwise it may be a secret, and is only compared with declared hosts.
    pub is_host: bool,
}

impl Address {
    /// What a design calls it if no file declares it: its host, or else the key of its setting.
    pub fn name<'a>(&'a self, key: &'a str) -> &'a str {
        match key.trim_start_matches('-') {
            _ if self.is_host => &self.host,
            "" => "unknown host",
            key => key,
        }
    }
}

/// What the key of a value, and its place in the line, say about it.
#[derive(Clone, Copy)]
struct Clues {
    /// Whether the key is that of a host.
    is_named: bool,
    /// Whether the value is all that the key has.
    is_whole: bool,
    is_password: bool,
    may_be_credential: bool,
}

/// Whether the URLs of a scheme are known to begin with a host. Those of Apprise and Shoutrrr begin with a token.
pub fn has_host(scheme: &str) -> bool {
    urls::is_protocol(scheme) || products::of_scheme(scheme).is_some()
}

/// The addresses in a setting, without those of the local host. The key is empty for the text of a file.
pub fn addresses(key: &str, value: &str) -> Vec<Address> {
    let mut found = Vec::new();
    let words = split(key);
    let is_file = value.trim().contains('\n');
    let is_secret = words.last().is_some_and(|it| is_one_of(it, NO_HOSTS));
    if !is_file && (is_secret || is_no_call(&words)) {
        return found;
    }
    for line in value.lines().map(str::trim).filter(|it| !it.starts_with(['#', ';'])) {
        scan(if is_file { &[] } else { &words }, line, &mut found);
    }
    // Files are full of links to documentation and schemas.
    let is_link =
        |it: &Address| (is_file || key.is_empty()) && products::of_scheme(&it.scheme).is_none();
    found.iter_mut().for_each(|it| it.is_doubtful |= is_link(it));
    found
}

/// Whether a setting has an address that [`addresses`] passes over because of its key.
pub fn is_link(key: &str, value: &str) -> bool {
    let words = split(key);
    let is_secret = words.last().is_some_and(|word| is_one_of(word, NO_HOSTS));
    !is_secret
        && is_no_call(&words)
        && !value.trim().contains('\n')
        && addresses("url", value).iter().any(|address| !address.is_doubtful)
}

fn is_no_call(words: &[String]) -> bool {
    let joined = words.concat();
    let own = "appurl baseurl rooturl weburl url domain hostname host servername serverurl nextauthurl noproxy";
    let is_link =
        ["frontendurl", "clienturl", "rooturl", "webappurl", "storefronturl", "dashboardurl"]
            .iter()
            .any(|it| joined.ends_with(it));
    // Variables that a bundler puts into a page hold what the browser calls on the page's behalf.
    let is_bundled = ["nextpublic", "nuxtpublic", "vite"].iter().any(|it| joined.starts_with(it));
    // `EXTERNAL_URL` is a service's own address, but `EXTERNAL_PAYMENT_URL` is that of another.
    let is_plain = |word: &String| {
        is_one_of(word, HOST_WORDS) || is_one_of(word, "base web app ip domain name")
    };
    let external = words.iter().position(|word| word == "external");
    let is_own = external.is_some_and(|at| words[at + 1..].iter().all(is_plain));
    !is_bundled && (is_own || words.iter().any(|it| is_one_of(it, NO_CALLS)))
        || is_link
        || joined == "noproxy"
        || words.len() > 1 && is_one_of(&joined, own) && !is_one_of(&joined, "baseurl serverurl")
}

/// Whether a key says that its value is a host.
fn is_host_key(words: &[String]) -> bool {
    let last = words.iter().rev().find(|it| !it.bytes().all(|c| c.is_ascii_digit()));
    last.is_some_and(|it| is_one_of(it, HOST_WORDS) || it.ends_with("host"))
}

/// A line without the users and passwords of its URLs, in which RFC 3986 allows brackets, quotes, `;` and `=`.
fn without_users(line: &str) -> String {
    let mut pieces = line.split("://");
    let mut text = pieces.next().unwrap_or_default().to_string();
    for piece in pieces {
        let end =
            piece.find(|c: char| c.is_whitespace() || "/?\"".contains(c)).unwrap_or(piece.len());
        let user = piece[..end].rfind('@').map(|at| &piece[..=at]).unwrap_or_default();
        // JDBC has options after the host: `db:1433;password=p@ss`.
        let has_options = user.split_once(';').is_some_and(|(host, options)| {
            let port = host.split_once(':').map_or("", |(_, port)| port);
            options.contains('=') && port.bytes().all(|c| c.is_ascii_digit())
        });
        text += "://";
        text += &piece[if has_options { 0 } else { user.len() }..];
    }
    text
}

/// Reads one line. A word before `=` or `: `, an option, and a directive are keys for what follows them.
fn scan(outer: &[String], line: &str, found: &mut Vec<Address>) {
    let line = &without_users(line);
    let mut key: Option<Vec<String>> = None;
    let is_single = !line.contains([' ', '=']);
    for piece in line.split_inclusive(|c: char| c.is_whitespace() || ";\"'`()[]{}<>|".contains(c)) {
        let ends_setting = piece.ends_with(';');
        let mut token =
            piece.trim_end_matches(|c: char| c.is_whitespace() || ";\"'`()[]{}<>|".contains(c));
        while let Some((name, rest)) = token.split_once('=').filter(|it| !it.0.contains("://")) {
            (key, token) = (Some(split(name)), rest);
        }
        if token.starts_with('-')
            || token.ends_with(':')
            || is_one_of(token, "server proxy_pass reverse_proxy fastcgi_pass uwsgi_pass grpc_pass")
                && !is_single
        {
            if token.len() > 1 {
                let is_host =
                    token == "-h" || token.ends_with("_pass") || token.ends_with("_proxy");
                key = Some(split(if is_host { "host" } else { token }));
            }
            continue;
        } else if token.is_empty() {
            continue;
        }
        let inner = key.take();
        let words = inner.as_deref().unwrap_or(outer);
        let is_named = is_host_key(words) && (inner.is_some() || is_single || line.contains(','));
        let is_secret = words.last().is_some_and(|it| is_one_of(it, NO_HOSTS));
        if found.len() < MAX_ADDRESSES && !is_secret && !is_no_call(words) {
            // `REDIS=redis` and `DB=postgres` may name a host or a driver; only the first is taken.
            let is_product =
                is_single && matches!(words, [only] if products::named(only).is_some());
            let has = |list: &str| words.iter().chain(outer).any(|word| is_one_of(word, list));
            let clues = Clues {
                is_named: is_named || is_product,
                is_whole: (inner.is_some() || token == line.as_str()) && !token.contains(','),
                is_password: has(PASSWORDS),
                may_be_credential: has(CREDENTIALS),
            };
            parse(token, clues, found);
        }
        if ends_setting {
            key = None;
        }
    }
}

/// Reads a URL, or a list of hosts with ports. Without a port, a word is only a host if its key says so.
fn parse(token: &str, clues: Clues, found: &mut Vec<Address>) {
    // A password may contain commas and slashes, so the user goes first.
    let (token, is_certain) = match token.split_once("://") {
        Some((before, rest)) if !rest.contains("://") => {
            let scheme = urls::scheme_of(before);
            let servers =
                urls::servers(&scheme, rest.trim_start_matches(|c| c == '/' && scheme == "dns"));
            (format!("{before}://{}", servers.text), servers.is_certain)
        }
        _ => (token.to_string(), true),
    };
    let mut scheme = String::new();
    for item in token.split(',').take(MAX_ADDRESSES) {
        let rest = match item.split_once("://") {
            Some((before, rest)) => {
                scheme = urls::scheme_of(before);
                rest.trim_start_matches(|c| c == '/' && scheme == "dns")
            }
            None => item.strip_prefix("tcp:").unwrap_or(item),
        };
        let has_path = rest.contains(['/', '?']);
        let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
        let has_user = authority.contains('@');
        let mut parts = authority.rsplit('@').next().unwrap_or_default().split(':');
        let host = parts.next().unwrap_or_default().trim_end_matches('.').to_ascii_lowercase();
        let after = parts.next();
        let port = after.and_then(|it| it.parse().ok()).filter(|it| *it >= 21);
        let is_url = !scheme.is_empty();
        let is_address = is_url
            || port.is_some()
            || clues.is_named
                && !has_user
                && after.is_none_or(|it| it.is_empty() || it.starts_with('$'));
        if is_address
            && is_remote(&host)
            && !is_one_of(&scheme, "file unix sqlite sqlite3 s3 gs classpath")
        {
            let is_known = if is_url {
                // After a comma, only the URLs of databases and brokers go on with further hosts.
                let is_server = item.contains("://") || products::of_scheme(&scheme).is_some();
                has_host(&scheme) && is_server && after.is_none_or(urls::is_port)
            } else {
                let has_form = port.is_some() || clues.is_whole && has_known_domain(&host);
                has_form && !clues.is_password && !clues.may_be_credential
            };
            let is_host = is_known && is_certain && !is_generated(&host);
            let is_likely =
                clues.is_named && !clues.is_password && (port.is_some() || host.contains('.'));
            let is_doubtful = !is_url && !is_likely;
            let address = Address { host, port, scheme: scheme.clone(), is_doubtful, is_host };
            if !found.contains(&address) && found.len() < MAX_ADDRESSES {
                found.push(address);
            }
        }
        // Options may follow a path.
        if has_path && !token.contains(",http") && token.matches("://").nth(1).is_none() {
            break;
        }
    }
}

/// Whether a name has no domain, ends in a well-known one, or is an IP address.
fn has_known_domain(host: &str) -> bool {
    let Some((_, last)) = host.rsplit_once('.') else { return true };
    let is_country = last.len() == 2 && last.bytes().all(|byte| byte.is_ascii_alphabetic());
    is_country || is_one_of(last, DOMAINS) || host.parse::<std::net::Ipv4Addr>().is_ok()
}

/// Whether a text is the name of another host.
fn is_remote(host: &str) -> bool {
    let is_valid = urls::is_host_name(host);
    let is_ip = host.split('.').filter(|it| it.parse::<u8>().is_ok()).count() == 4;
    let is_name = host.contains(|c: char| c.is_ascii_alphabetic()) && !host.starts_with(['.', '-']);
    let is_local = host.ends_with("localhost") || host.starts_with("127.") || host == "0.0.0.0";
    is_valid && !host.contains("..") && host.len() <= 253 && (is_ip || is_name) && !is_local
}
