//! Creates and opens links, and formats them for documents.
//!
//! Links are only texts here; other modules use the clipboard and the address bar.

use crate::command::Selection;
use crate::comparison::{SecondPane, linked};
use crate::notices::Notice;
use crate::received::Context;
use crate::session::Session;
use crate::share::stamp::{Expected, compare};
use crate::storage::entry::{Entry, with_own_base};
use kernel::ids::Names;
use kernel::time::Time;
use scenario::checkpoints::Fingerprint;
use scenario::link::{Link, LinkError, LinkTarget, Stamp};
use scenario::salvage::salvage;
use scenario::{BranchId, Scenario, link};
use view::image::svg::escape;
use view::text;

/// Links of up to this many characters can be pasted anywhere.
const SAFE_LENGTH: usize = 2_000;

/// Browsers and most tools accept links of up to this many characters.
const USUAL_LENGTH: usize = 8_000;

/// An opened link.
pub struct Opened {
    /// The session, at the link's time.
    pub session: Session,
    /// The selection.
    pub selection: Selection,
    /// Warnings, if the run or the scenario differs from what was shared.
    pub warnings: Vec<Notice>,
    /// The recorded digest, if its time has not been reached yet.
    pub stamp: Option<Expected>,
    /// The second pane of a comparison.
    pub beside: Option<SecondPane>,
    pub context: Context,
}

impl Opened {
    /// A session without warnings.
    pub fn paused(session: Session) -> Opened {
        let (selection, warnings) = (Selection::Nothing, Vec::new());
        Opened {
            session,
            selection,
            warnings,
            stamp: None,
            beside: None,
            context: Context::default(),
        }
    }

    /// Adds the second pane, or a warning if it cannot be opened.
    pub fn beside(&mut self, beside: Result<Option<(SecondPane, Option<Notice>)>, String>) {
        match beside {
            Ok(None) => {}
            Ok(Some((placed, warning))) => {
                self.warnings.extend(warning);
                self.beside = Some(placed);
            }
            Err(sentence) => {
                let text = format!("The second scenario cannot be opened: {sentence}");
                self.warnings.push(Notice::alert(text));
            }
        }
    }
}

/// The fragment of a link to the session's current time.
pub fn fragment(session: &mut Session, selection: Selection) -> Result<String, LinkError> {
    let digest = session.settle();
    let moment = LinkTarget {
        at: session.now(),
        branch: session.document().link_parameter(session.branch()),
        selected: name_of(selection, session.sim().names()),
        stamp: Some(Stamp { engine: kernel::REVISION, digest }),
    };
    Link { text: session.document().to_text(), moment: Some(moment) }.encode()
}

/// The fragment of a link to the start of the run.
pub fn to_the_start(session: &Session) -> Result<String, LinkError> {
    let text = session.document().to_text();
    let branch = session.document().link_parameter(session.branch());
    let moment = branch.map(|branch| LinkTarget {
        at: Time::ZERO,
        branch: Some(branch),
        selected: None,
        stamp: None,
    });
    Link { text, moment }.encode()
}

/// A link in Markdown, with a title.
pub fn markdown(title: &str, address: &str) -> String {
    let mut text = String::with_capacity(title.len() + address.len() + 8);
    text.push('[');
    for c in title.chars() {
        if matches!(c, '\\' | '[' | ']' | '*' | '_' | '`' | '<' | '>' | '~' | '&' | '|' | '#' | '!')
        {
            text.push('\\');
        }
        text.push(c);
    }
    text + "](" + address + ")"
}

/// The same address, opened as a presentation.
pub fn as_slides(address: &str) -> String {
    let at = address.find('#').unwrap_or(address.len());
    format!("{}{}", &address[..at], link::presented(&address[at..]))
}

/// An HTML frame that embeds the page with this link.
pub fn frame(title: &str, address: &str) -> String {
    let at = address.find('#').unwrap_or(address.len());
    let address = format!("{}{}", &address[..at], link::embedded(&address[at..]));
    format!(
        "<iframe src=\"{}\" title=\"{}\" width=\"720\" height=\"480\" loading=\"lazy\" \
         sandbox=\"allow-scripts allow-same-origin allow-popups allow-popups-to-escape-sandbox \
         allow-downloads\"></iframe>",
        escape(&address),
        escape(title)
    )
}

/// Describes where a link of this length works.
pub fn reach(address: &str) -> String {
    let length = address.chars().count();
    let [counted, safe, usual] =
        [length, SAFE_LENGTH, USUAL_LENGTH].map(|it| text::count(it as u64));
    if length <= SAFE_LENGTH {
        format!("{counted} of {safe} characters: short enough for any tool.")
    } else if length <= USUAL_LENGTH {
        format!("{counted} of {usual} characters: some tools truncate links after {safe}.")
    } else {
        format!(
            "{counted} characters: many tools truncate links after {usual}. Send the file instead."
        )
    }
}

/// Opens the fragment of an address; the error says why that is impossible.
pub fn open(fragment: &str) -> Result<Opened, String> {
    open_among(fragment, &[])
}

/// The same for a link that may have been made from one of the user's `own` values: see [`with_own_base`].
pub fn open_among(fragment: &str, own: &[Entry]) -> Result<Opened, String> {
    let salvaged = salvage(fragment);
    let fragment = &*scenario::address::expand(&salvaged.fragment, catalogue::loaded())?;
    let link = Link::decode(fragment).map_err(|error| format!("{error}."))?;
    let scenario = Scenario::parse(&with_own_base(&link.text, own), catalogue::loaded())
        .map_err(|error| format!("This link does not contain a scenario: {error}."))?;
    let at = link.moment.as_ref().map_or(Time::ZERO, |moment| moment.at);
    let branch = link.moment.as_ref().and_then(|moment| moment.branch.as_deref());
    let branch = branch.map_or(Ok(BranchId::Trunk), |word| scenario.find(word));
    let mut session = Session::open_branch(scenario, branch.clone().unwrap_or_default(), at)?;
    let selected = link.moment.as_ref().and_then(|moment| moment.selected.as_deref());
    let selection = selected.map_or(Selection::Nothing, |name| find(name, session.sim().names()));
    let expected = Fingerprint::of_first(fragment).map(|fingerprint| Expected {
        fingerprint,
        link: Some(fragment.into()),
        second: false,
    });
    // The digest belongs to another branch, so it cannot be compared.
    let (warning, stamp) = match branch {
        Err(sentence) => (Some(Notice::alert(format!("{sentence}: this is the trunk"))), None),
        Ok(_) => compare(expected, &mut session),
    };
    let beside = linked::open(fragment, own, &session);
    let loss = salvaged.loss.map(|loss| Notice::info(&loss.to_string(), None));
    let warnings = loss.into_iter().chain(warning).collect();
    let context = Context::of_link(fragment, &link);
    let mut opened = Opened { session, selection, warnings, stamp, beside: None, context };
    opened.beside(beside);
    Ok(opened)
}

fn name_of(selection: Selection, names: &Names) -> Option<String> {
    match selection {
        Selection::Node(id) => Some(names.of(id).into()),
        Selection::Message(id) => Some(run::syntax::write_message(id, names)),
        // These are not part of links.
        Selection::Link(..) | Selection::NodeGroup(_) | Selection::Nothing => None,
    }
}

fn find(name: &str, names: &Names) -> Selection {
    let node = || names.find(name).map(Selection::Node);
    node().or_else(|| message(name, names)).unwrap_or_default()
}

/// Parses the name of a message, `n0>n1#17` or `n0>n1#17+1`.
fn message(name: &str, names: &Names) -> Option<Selection> {
    let (ends, suffix) = name.split_once('#')?;
    let (from, to) = ends.split_once('>')?;
    let (nth, copy) = suffix.split_once('+').unwrap_or((suffix, "0"));
    let (from, to) = (names.find(from)?, names.find(to)?);
    let id = kernel::ids::MessageId { from, to, nth: nth.parse().ok()?, copy: copy.parse().ok()? };
    Some(Selection::Message(id))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;

    use kernel::ids::{MessageId, NodeId};

    #[test]
    fn a_link_restores_the_selection() {
        let names = Names(vec!["n0".into(), "n1".into()]);
        let id = MessageId { from: NodeId(0), to: NodeId(1), nth: 17, copy: 1 };
        for selection in [Selection::Node(NodeId(1)), Selection::Message(id)] {
            let name = name_of(selection, &names).expect("a name");
            assert_eq!(find(&name, &names), selection);
        }
        assert_eq!(find("<script>", &names), Selection::Nothing);
    }

    #[test]
    fn a_link_opens_the_branch_that_was_shared() {
        let text = "faultline 1\npattern raft\nseed 1\nuntil 3s\nbranch A from 1s\n\
                    at 1s crash n0\nbranch B from 2s\nat 2s crash n1\n";
        let scenario = parse(text);
        let mut session = Session::open_branch(scenario, BranchId::Branch(1), Time(2_500_000));
        let session = session.as_mut().expect("a run");
        let link = fragment(session, Selection::Nothing).expect("short");
        let opened = open(&link).expect("a link");
        assert_eq!((opened.session.branch(), opened.warnings), (BranchId::Branch(1), Vec::new()));
        let opened = open(&link.replace("&b=2", "&b=7")).expect("still a link");
        assert_eq!(opened.session.branch(), BranchId::Trunk);
        assert!(opened.warnings[0].text.starts_with("There is no branch “7”"));
    }

    #[test]
    fn a_link_to_the_start_shows_the_branch_too() {
        let text = "faultline 1\npattern raft\nuntil 3s\nbranch A from 1s\nat 1s crash n0\n";
        let scenario = parse(text);
        let session = Session::open_branch(scenario, BranchId::Branch(0), Time(1_500_000));
        let session = session.expect("a run");
        let opened = open(&to_the_start(&session).expect("short")).expect("a link");
        assert_eq!(
            (opened.session.branch(), opened.session.now()),
            (BranchId::Branch(0), Time::ZERO)
        );
    }

    #[test]
    fn a_title_stays_text_in_documents() {
        let title = "<b>\"x\"</b> [y](z) & `w`";
        let link = markdown(title, "https://here/#1abcz&t=1s");
        assert_eq!(link, "[\\<b\\>\"x\"\\</b\\> \\[y\\](z) \\& \\`w\\`](https://here/#1abcz&t=1s)");
        let frame = frame(title, "https://here/#1abcz&t=1s");
        assert!(frame.contains("src=\"https://here/#1abcz&amp;embed=1&amp;t=1s\""), "{frame}");
        assert!(frame.contains("title=\"&lt;b&gt;&quot;x&quot;&lt;/b&gt; [y](z) &amp; `w`\""));
    }

    #[test]
    fn slides_are_asked_for_in_documents_too() {
        let address = as_slides("https://here/#1abcz&t=1s");
        assert_eq!(address, "https://here/#1abcz&present=1&t=1s");
        let frame = frame("A", &address);
        assert!(frame.contains("#1abcz&amp;embed=1&amp;present=1&amp;t=1s"), "{frame}");
    }

    #[test]
    fn a_long_link_is_reported() {
        for (length, expected) in [(600, "600 of 2,000"), (2_001, "of 8,000"), (9_000, "the file")]
        {
            let described = reach(&"x".repeat(length));
            assert!(described.contains(expected), "{described}");
        }
    }

    #[test]
    fn another_digest_of_the_same_engine_is_reported_without_a_release() {
        let link =
            format!("#faultline%201%0Apattern%20raft&t=1s&e={}&d={:016x}", kernel::REVISION, 1);
        let warnings = open(&link).expect("a link").warnings;
        assert!(warnings[0].text.contains("differs from the one") && warnings[0].release.is_none());
    }
}
