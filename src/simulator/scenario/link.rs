//! Links: a scenario in the fragment of an address, which browsers do not send to servers.
//!
//! The usual form is compressed: `#1` + base64url(zlib(text)) + `z`. The `1` is the version of this
//! format. zlib's checksum detects damage, and the final `z` shows that the end is not missing,
//! because some tools shorten long addresses. The other form is the percent-encoded text, for links
//! made by hand or by other tools: `#faultline%201%0A…`.
//!
//! zlib's checksum is weak: one changed character in 200,000 gives another text with the same one. So
//! `&c=0123456789abcdef` follows, the text's FNV-1a hash. Links without it come from earlier versions.
//!
//! Both can be followed by a moment of the run: `&b=2&sel=n0&t=1.32s&e=1&d=0123456789abcdef`. These
//! are the branch by number or name, the selected node, the time, the revision of the simulator,
//! and the digest of the run at that time. The order does not matter. Without a time, the others
//! are ignored, and so is a revision without a digest. So a link that was cut off among them never
//! shows a wrong moment. Unknown parameters are ignored, because newer versions may add some.
//! `&embed=1` opens an embedded page that only shows the run, and `&present=1` opens a
//! presentation: see [`embedded`] and [`presented`]. For a comparison, `&with=` has the second
//! scenario, `&wc=` its hash, `&wb=` its branch, and `&wd=` the digest of its run at the same time:
//! see [`ComparedScenario`]. `&view=` has the [`View`] of a design. `&k=` and `&wk=` have short digests of the two runs at regular times,
//! which show from when a run differs under another engine. A reply has the scenario that it replies to in `&re=`: see [`replying`].
//!
//! This module does not parse the scenario or compare the digest. It is strict: what users give goes through
//! `salvage` first.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};

use super::{import_base, limits, percent};
use kernel::time::Time;

/// The text of a scenario, and a moment of its run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The text, decompressed but not parsed.
    pub text: String,
    /// The moment; `None` is the start.
    pub moment: Option<LinkTarget>,
}

/// A moment of a run with a selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkTarget {
    /// The virtual time.
    pub at: Time,
    /// The branch, by number or name; `None` is the trunk.
    pub branch: Option<String>,
    /// The name of the selected node or message.
    pub selected: Option<String>,
    /// The digest of the run that was shared.
    pub stamp: Option<Stamp>,
}

/// The digest of a run at a moment, and the revision of the simulator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    /// The revision, [`kernel::REVISION`].
    pub engine: u32,
    /// The digest of the records up to the moment.
    pub digest: u64,
}

/// Why a link cannot be created or opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkError {
    /// It has neither form of a link.
    NotALink,
    /// It has a newer version.
    Newer(u32),
    /// Its end is missing.
    CutOff,
    /// Some characters have changed.
    Damaged,
    /// It is longer than [`LINK_CHARS`].
    TooLong,
    /// The decompressed text is larger than a scenario can be.
    TooLarge,
    /// The parameter with this name is invalid.
    Parameter(&'static str),
}

/// The maximum length of a link in characters.
pub const LINK_CHARS: usize = 64 * 1024;

/// The parameter for an embedded page. It comes first, so that a missing end can still be detected.
const EMBED: &str = "&embed=1";
/// The parameter for a presentation, in the same place.
const PRESENT: &str = "&present=1";

/// The version that is written, and the newest one that is read.
const VERSION: u32 = 1;

impl Link {
    /// The fragment, including its `#`. It leaves out the base of an import, which the author cannot read.
    pub fn encode(&self) -> Result<String, LinkError> {
        Link { text: import_base::without(&self.text), moment: self.moment.clone() }
            .encode_for_file()
    }

    /// The same with the whole text, for the user's own files.
    pub fn encode_for_file(&self) -> Result<String, LinkError> {
        let packed = compress_to_vec_zlib(self.text.as_bytes(), 10);
        let (packed, hash) = (URL_SAFE_NO_PAD.encode(packed), hash(&self.text));
        let mut fragment = format!("#{VERSION}{packed}z&c={hash:016x}");
        if let Some(moment) = &self.moment {
            moment.write(&mut fragment);
        }
        if self.text.len() > limits::TEXT_BYTES {
            return Err(LinkError::TooLarge);
        }
        if fragment.len() > LINK_CHARS {
            return Err(LinkError::TooLong);
        }
        Ok(fragment)
    }

    /// Decodes a fragment, with or without its `#`.
    pub fn decode(fragment: &str) -> Result<Link, LinkError> {
        if fragment.len() > LINK_CHARS {
            return Err(LinkError::TooLong);
        }
        let fragment = fragment.strip_prefix('#').unwrap_or(fragment);
        if fragment.starts_with("faultline") {
            let (text, parameters) = cut(fragment);
            return Link::checked(plain(text)?, parameters);
        }
        // Some tools percent-encode the whole address again.
        let once_more = cut(fragment).0.contains('%');
        let fragment = if once_more { plain(fragment)? } else { fragment.into() };
        let (payload, parameters) = cut(&fragment);
        let end = payload.find(|c: char| !c.is_ascii_digit()).unwrap_or(payload.len());
        match payload[..end].parse::<u32>() {
            Ok(VERSION) => Link::checked(unpack(&payload[end..])?, parameters),
            Ok(version) if version > VERSION => Err(LinkError::Newer(version)),
            Ok(_) | Err(_) => Err(LinkError::NotALink),
        }
    }

    /// A text with the parameters that follow it.
    fn checked(text: String, parameters: &str) -> Result<Link, LinkError> {
        let moment = LinkTarget::read(parameters)?;
        Ok(Link { text: intact(text, "c", parameters)?, moment })
    }
}

/// The text, if it has the hash in this parameter, or if there is no such parameter.
fn intact(text: String, key: &'static str, parameters: &str) -> Result<String, LinkError> {
    match find(key, parameters).map(|it| read_digest(key, it)).transpose()? {
        Some(expected) if expected != hash(&text) => Err(LinkError::Damaged),
        Some(_) | None => Ok(text),
    }
}

/// The value of a parameter.
fn find<'a>(key: &str, parameters: &'a str) -> Option<&'a str> {
    parameters.split('&').find_map(|it| it.strip_prefix(key)?.strip_prefix('='))
}

/// The value of a parameter in a fragment.
pub(crate) fn parameter(fragment: &str, key: &str) -> Option<String> {
    find(key, cut(&once(fragment)).1).map(str::to_string)
}

/// The 64-bit FNV-1a hash. It must never change, or published links would not open.
pub(super) fn hash(text: &str) -> u64 {
    let add = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    text.bytes().fold(0xcbf2_9ce4_8422_2325, add)
}

/// The second scenario of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedScenario {
    /// The text, decompressed but not parsed.
    pub text: String,
    /// Its branch, by number or name; `None` is the trunk.
    pub branch: Option<String>,
    /// The digest of its run at the link's time.
    pub digest: Option<u64>,
}

impl ComparedScenario {
    /// Adds this scenario to a fragment.
    pub fn add_to(&self, fragment: &str) -> Result<String, LinkError> {
        let own = Link { text: self.text.clone(), moment: None }.encode()?.replace("&c=", "&wc=");
        let (payload, parameters) = cut(fragment);
        let branch = self.branch.as_ref().map(|it| format!("&wb={}", percent::encode(it)));
        let branch = branch.unwrap_or_default();
        let digest = self.digest.map(|it| format!("&wd={it:016x}")).unwrap_or_default();
        let whole = format!("{payload}&with={}{branch}{digest}{parameters}", &own[1..]);
        (whole.len() <= LINK_CHARS).then_some(whole).ok_or(LinkError::TooLong)
    }

    /// The second scenario in a fragment, if there is one.
    pub fn read(fragment: &str) -> Result<Option<ComparedScenario>, LinkError> {
        if fragment.len() > LINK_CHARS {
            return Err(LinkError::TooLong);
        }
        let fragment = once(fragment);
        let parameters = cut(&fragment).1;
        let Some(own) = find("with", parameters) else { return Ok(None) };
        let text = intact(Link::decode(own)?.text, "wc", parameters)?;
        let branch = find("wb", parameters).map(plain).transpose()?;
        let digest = find("wd", parameters).map(|it| read_digest("wd", it)).transpose()?;
        Ok(Some(ComparedScenario { text, branch, digest }))
    }
}

/// Adds the text that a link replies to. Each line that its own text has too is only `=` and its number, so that takes
/// little room. The link stays as it is if it would get too long.
pub fn replying(fragment: &str, own: &str, earlier: &str) -> String {
    let [own, earlier] = [own, earlier].map(import_base::without);
    let line = |line: &str| match own.lines().position(|other| other == line) {
        Some(index) => format!("={index}\n"),
        None => format!("+{line}\n"),
    };
    let lines: String = earlier.lines().map(line).collect();
    let packed = URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(lines.as_bytes(), 10));
    let (payload, parameters) = cut(fragment);
    let whole = format!("{payload}&re={packed}z{parameters}");
    if whole.len() <= LINK_CHARS { whole } else { fragment.into() }
}

/// The text that a link replies to. It only marks what is new, so a damaged one is ignored.
pub fn replied_to(fragment: &str) -> Option<String> {
    let lines = unpack(&parameter(fragment, "re")?).ok()?;
    let own = Link::decode(fragment).ok()?.text;
    let own: Vec<&str> = own.lines().collect();
    let mut text = String::new();
    for line in lines.lines() {
        text += match line.strip_prefix('=') {
            Some(index) => own.get(index.parse::<usize>().ok()?)?,
            None => line.strip_prefix('+')?,
        };
        text.push('\n');
        if text.len() > limits::TEXT_BYTES {
            return None;
        }
    }
    Some(text)
}

/// The fragment of an address, beginning with `#`.
pub fn fragment(address: &str) -> Option<&str> {
    address.find('#').map(|at| &address[at..])
}

/// The same fragment for an embedded page.
pub fn embedded(fragment: &str) -> String {
    flagged(fragment, EMBED)
}

/// The same fragment for a presentation.
pub fn presented(fragment: &str) -> String {
    flagged(fragment, PRESENT)
}

/// What the page shows of a design.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum View {
    /// The canvas.
    Design,
    /// A run.
    #[default]
    Break,
    /// The table of its options and questions.
    Compare,
}

impl View {
    pub const ALL: [View; 3] = [View::Design, View::Break, View::Compare];

    pub fn name(self) -> &'static str {
        ["Design", "Break", "Compare"][self as usize]
    }

    /// Its word in links and saved work.
    pub fn word(self) -> &'static str {
        ["design", "break", "compare"][self as usize]
    }

    pub fn of_word(word: &str) -> Option<View> {
        View::ALL.into_iter().find(|view| view.word() == word)
    }

    /// The view that a fragment names.
    pub fn of_link(fragment: &str) -> Option<View> {
        View::ALL.into_iter().find(|view| is_flagged(fragment, &format!("&view={}", view.word())))
    }
}

/// The same fragment for a view of a design.
pub fn in_view(fragment: &str, view: View) -> String {
    flagged(fragment, &format!("&view={}", view.word()))
}

fn flagged(fragment: &str, flag: &str) -> String {
    let (payload, parameters) = cut(fragment);
    format!("{payload}{flag}{parameters}")
}

/// Whether a fragment asks for an embedded page.
pub fn is_embedded(fragment: &str) -> bool {
    is_flagged(fragment, EMBED)
}

/// Whether a fragment asks for a presentation.
pub fn is_presented(fragment: &str) -> bool {
    is_flagged(fragment, PRESENT)
}

/// Whether a fragment has this parameter, also after `&amp;` or before punctuation. The page has to know that before the code
/// that salvages links is loaded.
fn is_flagged(fragment: &str, flag: &str) -> bool {
    cut(&once(fragment)).1.split('&').any(|parameter| {
        let rest = parameter.strip_prefix("amp;").unwrap_or(parameter).strip_prefix(&flag[1..]);
        rest.is_some_and(|rest| !rest.as_bytes().first().is_some_and(u8::is_ascii_alphanumeric))
    })
}

/// Undoes an additional percent-encoding.
fn once(fragment: &str) -> String {
    let fragment = fragment.strip_prefix('#').unwrap_or(fragment);
    let packed = !fragment.starts_with("faultline");
    let once_more = packed && cut(fragment).0.contains('%');
    if once_more { plain(fragment).unwrap_or_default() } else { fragment.into() }
}

/// Splits a fragment before the first `&`.
fn cut(fragment: &str) -> (&str, &str) {
    fragment.split_at(fragment.find('&').unwrap_or(fragment.len()))
}

fn plain(text: &str) -> Result<String, LinkError> {
    percent::decode(text).ok_or(LinkError::Damaged)
}

fn unpack(payload: &str) -> Result<String, LinkError> {
    let payload = payload.strip_suffix('z').ok_or(LinkError::CutOff)?;
    let packed = URL_SAFE_NO_PAD.decode(payload).map_err(|_| LinkError::Damaged)?;
    let text = decompress_to_vec_zlib_with_limit(&packed, limits::TEXT_BYTES);
    let text = text.map_err(|error| match error.status {
        TINFLStatus::HasMoreOutput => LinkError::TooLarge,
        TINFLStatus::FailedCannotMakeProgress | TINFLStatus::NeedsMoreInput => LinkError::CutOff,
        // The checksum, the header or a block is invalid.
        _ => LinkError::Damaged,
    })?;
    String::from_utf8(text).map_err(|_| LinkError::Damaged)
}

impl LinkTarget {
    /// Appends the parameters. Those whose shortened form would be valid come first.
    fn write(&self, fragment: &mut String) {
        for (key, value) in [("b", &self.branch), ("sel", &self.selected)] {
            if let Some(value) = value {
                *fragment += &format!("&{key}={}", percent::encode(value));
            }
        }
        *fragment += &format!("&t={}", self.at);
        if let Some(Stamp { engine, digest }) = self.stamp {
            *fragment += &format!("&e={engine}&d={digest:016x}");
        }
    }

    /// Parses `&key=value&key=value`.
    fn read(parameters: &str) -> Result<Option<LinkTarget>, LinkError> {
        let (mut at, mut branch, mut selected) = (None, None, None);
        let (mut engine, mut digest) = (None, None);
        for parameter in parameters.split('&').skip(1) {
            let (key, value) = parameter.split_once('=').ok_or(LinkError::CutOff)?;
            if key.is_empty() || !key.bytes().all(|b| b.is_ascii_lowercase()) {
                return Err(LinkError::Damaged);
            }
            match key {
                "t" => at = Some(value.parse().map_err(|_| LinkError::Parameter("t"))?),
                "b" => branch = Some(plain(value)?),
                "sel" => selected = Some(plain(value)?),
                "e" => engine = Some(value.parse().map_err(|_| LinkError::Parameter("e"))?),
                "d" => digest = Some(read_digest("d", value)?),
                "k" | "wk" if !value.ends_with('z') => return Err(LinkError::CutOff),
                // Unknown parameters come from newer versions.
                _ => {}
            }
        }
        let stamp = match (engine, digest) {
            (Some(engine), Some(digest)) => Some(Stamp { engine, digest }),
            (None, None) => None,
            (Some(_), None) | (None, Some(_)) => return Err(LinkError::CutOff),
        };
        match at {
            Some(at) => Ok(Some(LinkTarget { at, branch, selected, stamp })),
            None if branch.is_some() || selected.is_some() || stamp.is_some() => {
                Err(LinkError::CutOff)
            }
            None => Ok(None),
        }
    }
}

fn read_digest(name: &'static str, text: &str) -> Result<u64, LinkError> {
    let whole = text.len() == 16 && text.bytes().all(|b| b.is_ascii_hexdigit());
    let digest = u64::from_str_radix(text, 16).ok().filter(|_| whole);
    digest.ok_or(if text.len() < 16 { LinkError::CutOff } else { LinkError::Parameter(name) })
}

impl fmt::Display for LinkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LinkError::NotALink => f.write_str("This is not a link to a Faultline scenario"),
            LinkError::Newer(version) => write!(
                f,
                "This link was made by a newer Faultline (link version {version}; this one reads \
                 up to {VERSION})"
            ),
            LinkError::CutOff => f.write_str(
                "This link was cut off, probably by the tool it was copied from; ask for it again",
            ),
            LinkError::Damaged => {
                f.write_str("This link was damaged in transit: some of its characters have changed")
            }
            LinkError::TooLong => {
                write!(f, "This is longer than the {LINK_CHARS} characters that a link may have")
            }
            LinkError::TooLarge => {
                let limit = limits::TEXT_BYTES / 1024;
                write!(f, "This is larger than the {limit} kB that a scenario may have")
            }
            LinkError::Parameter(name) => {
                write!(f, "The link's parameter “{name}” is invalid")
            }
        }
    }
}

impl std::error::Error for LinkError {}
