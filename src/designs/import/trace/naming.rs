//! Derives the names of operations, events and peers from spans, which may also hold customers' data.
//!
//! | the span has | the operation |
//! |---|---|
//! | the name `GET`, and the route `/api/carts/{id}/lines` | get carts lines |
//! | the name `GET /carts/:id/lines`, which is a route | get carts lines |
//! | the name `GET /users/jane/orders`, which may be one request's path | get users orders |
//! | the name `shop.Cart/GetCart` | get cart |
//! | the name `send invoice to Jane` | send invoice |

use super::conventions::{Attributes, head};
use crate::names::{is_generated, is_one_of, split};
use crate::urls;

const METHODS: &str = "get post put patch delete head options";
/// The segments that come before the first resource of a path, as versions do.
const PREFIXES: &str = "api rest http https";
/// The endings of pages and static files.
const ENDINGS: &str = "html htm php jsp aspx json xml txt js css ico png svg";
/// The words that are kept after the first resource of a path that is not known to be a route, also in the plural.
const ROUTE_WORDS: &str = "account add address admin all auth balance batch book callback cancel cart catalog \
    categories category charge check checkout comment config confirm count create current customer delete detail \
    download edit event export feed file find get health history home image import index info inventory invoice item \
    job list live login logout me message metric new notification order pay payment ping post price product profile \
    query quote rating read ready recommendation refresh refund register remove report reserve reset review save \
    search send session setting shipping signup start status stock stop submit summary sync task token update upload \
    user validate verify view webhook write";
/// The words after which a sentence names whom or what it is about.
const PREPOSITIONS: &str = "for to from by of with as";
const MAX_WORDS: usize = 6;

/// Whether a text is written like a name in a program. Mail addresses, placeholders, ids and tokens are not.
fn is_identifier(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || "-_.:".contains(c))
        && !text.starts_with(':')
        && !is_generated(text)
}

/// Whether a word of a name is neither an id nor the version of an API.
fn is_fixed(word: &str) -> bool {
    let digits = word.bytes().filter(u8::is_ascii_digit).count();
    digits == 0 || digits == 1 && (2..12).contains(&word.len()) && !word.starts_with('v')
}

fn is_method(word: &str) -> bool {
    is_one_of(&word.to_lowercase(), METHODS)
}

fn is_placeholder(segment: &str) -> bool {
    segment.starts_with(['{', ':', '<', '[', '$', '*'])
}

/// The name of a span's operation, as words in lower case.
pub fn operation(span: &str, attributes: &Attributes) -> String {
    // An export puts the callee before the name of a call.
    let is_export = attributes.get("rpc.system") == "faultline";
    let span = if is_export { attributes.get("rpc.method") } else { span };
    let mut words = words(span, head(attributes.get("http.route url.template")));
    words.retain(|word| !is_one_of(word, "api http https"));
    words.truncate(MAX_WORDS);
    words.join(" ")
}

/// The words of a span's name that are the same for all its requests. `route` is its stated route, or empty.
pub fn words(span: &str, route: &str) -> Vec<String> {
    let span = head(span).split(['?', '#', '\'', '"', '=']).next().unwrap_or_default().trim();
    let (phrase, path) = match span.find('/') {
        Some(slash) => span.split_at(span[..slash].rfind(' ').map_or(0, |space| space + 1)),
        None => (span, ""),
    };
    let path = path.split(' ').next().unwrap_or_default();
    let is_request = phrase.split(' ').any(is_method);

    let mut parts = of_phrase(phrase);
    match path.trim_start_matches('/').split_once('/') {
        // gRPC and its relatives: `package.Service/Method`.
        Some((service, method))
            if !is_request
                && service.contains('.')
                && is_identifier(service)
                && is_identifier(method) =>
        {
            parts = vec![method];
        }
        _ if path.is_empty() && !is_method(span.trim_start_matches("HTTP ")) => {}
        _ if !route.is_empty() => parts.extend(route.split('/').filter(|part| is_identifier(part))),
        _ => parts.extend(of_path(path)),
    }
    parts.into_iter().flat_map(split).filter(|word| is_fixed(word)).collect()
}

/// The start of a phrase, up to the first word that may be data.
fn of_phrase(phrase: &str) -> Vec<&str> {
    let mut kept: Vec<&str> = Vec::new();
    for word in phrase.split_whitespace() {
        // `OrderController.create()` and `Orders<T>` are names too.
        let name = word.split(['(', '<']).next().unwrap_or_default();
        let follows_name = kept.last().is_some_and(|last| !is_method(last));
        let is_data = name.contains('.') || is_one_of(name, PREPOSITIONS);
        if !is_identifier(name) || follows_name && is_data {
            break;
        }
        kept.push(name);
        if name != word || word.ends_with(':') {
            break;
        }
    }
    kept
}

/// The fixed segments of a path or a URL. Only placeholders show that it is a route, with all its data left out.
fn of_path(path: &str) -> Vec<&str> {
    let path = match path.split_once("://") {
        Some((_, rest)) => rest.split_once('/').map_or("", |(_, path)| path),
        None => path,
    };
    // A proxy writes its upstream before the path.
    let path = match path.split_once('/') {
        Some((upstream, path)) if upstream.contains(['.', ':']) => path,
        _ => path,
    };
    let is_route = path.split('/').any(is_placeholder);

    let is_version = |segment: &str| {
        segment
            .strip_prefix('v')
            .is_some_and(|number| number.starts_with(|c: char| c.is_ascii_digit()))
    };
    let segments = path.split('/').map(without_ending);
    let segments = segments.skip_while(|segment| {
        segment.is_empty() || is_one_of(segment, PREFIXES) || is_version(segment)
    });
    let is_known = |index: usize, segment: &str| {
        let words = split(segment);
        let is_resource =
            index == 0 && !segment.contains('.') && words.iter().all(|word| is_fixed(word));
        is_route
            || is_resource
            || words.iter().all(|word| crate::words::has_word(word, ROUTE_WORDS))
    };
    segments
        .enumerate()
        .filter(|(index, segment)| is_identifier(segment) && is_known(*index, segment))
        .map(|(_, segment)| segment)
        .collect()
}

fn without_ending(segment: &str) -> &str {
    match segment.rsplit_once('.') {
        Some((name, ending)) if is_one_of(ending, ENDINGS) => name,
        _ => segment,
    }
}

/// The name of a topic, a queue or a consumer group, without the ids in it. It may be empty.
pub fn destination(text: &str) -> String {
    let text = head(text).split('?').next().unwrap_or_default();
    // The URL of a queue ends with its name.
    let text = match text.split_once("://") {
        Some((_, rest)) => rest.rsplit_once('/').map_or("", |(_, name)| name),
        None => text,
    };
    let parts = text.split(['/', ' ']).filter(|part| !part.contains('@'));
    let parts = Vec::from_iter(parts.flat_map(|part| part.split(['.', ':'])));
    let names = Vec::from_iter(parts.iter().copied().filter(|part| is_identifier(part)));
    if names.len() == parts.len() && !text.contains('@') { text.into() } else { names.join(".") }
}

/// The name that an attribute gives to a peer. Some libraries put its URL or its connection string there.
pub fn peer(text: &str) -> String {
    let is_address = text.contains("://") || text.contains(['@', '=', '?']);
    if is_address { head(&urls::host_of(text)).into() } else { head(text).into() }
}
