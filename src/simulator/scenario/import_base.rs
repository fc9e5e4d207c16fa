//! The comment in which an imported design records its last import: `# import base 1: ` and a packed text.
//!
//! `import::merge` needs it for the next update. Its author cannot read it, and it has every name that they have
//! removed since, so it stays in their own files and saved work. [`Link::encode`](crate::link::Link::encode) and
//! [`Scenario::to_shared_text`] leave it out.

use crate::Scenario;

/// What the comment begins with.
pub const PREFIX: &str = "# import base ";

/// The comment's parts.
pub struct ImportBase<'a> {
    /// The version of its format.
    pub version: u32,
    pub packed: &'a str,
}

/// Reads a line, if it is this comment.
pub fn parse(line: &str) -> Option<ImportBase<'_>> {
    let (version, packed) = line.trim().strip_prefix(PREFIX)?.split_once(": ")?;
    Some(ImportBase { version: version.parse().ok()?, packed })
}

/// Whether a line is this comment.
pub fn is_line(line: &str) -> bool {
    parse(line).is_some()
}

/// A text without the bases of its trunk and its branches.
pub fn without(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| !is_line(line)).collect()
}

/// A shared text with the bases of the text that it was made from. `None` if `original` is another scenario. The ends
/// of their runs may differ, because those move while a run is watched.
pub fn restore(shared: &str, original: &str) -> Option<String> {
    let is_end = |line: &&str| line.trim_start().starts_with("until ");
    let mut shared = shared.split_inclusive('\n').peekable();
    let mut restored = String::new();
    for line in original.split_inclusive('\n').filter(|line| !is_end(line)) {
        if !is_line(line) {
            restored.extend(shared.next_if(is_end));
            shared.next_if_eq(&line)?;
        }
        restored += line;
    }
    restored.extend(shared.next_if(is_end));
    shared.next().is_none().then_some(restored)
}

impl Scenario {
    /// The text for documents, reports and exports, which is the canonical one without the base of an import.
    pub fn to_shared_text(&self) -> String {
        without(&self.to_text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::{self, ComparedScenario, Link};

    const ORIGINAL: &str = "faultline 3\npattern design\nservice web\n# import base 1: eNoA\nseed 1\nuntil 2s\n\
                            branch Two from 0s\nservice web replicas=2\n# import base 1: eNoB\nuntil 2s\n";

    #[test]
    fn no_part_of_a_link_has_a_base() {
        let fragment = Link { text: ORIGINAL.into(), moment: None }.encode().expect("short");
        let second = ComparedScenario { text: ORIGINAL.into(), branch: None, digest: None };
        let earlier = ORIGINAL.replace("replicas=2", "replicas=3").replace("eNo", "eNp");
        let fragment =
            link::replying(&second.add_to(&fragment).expect("short"), ORIGINAL, &earlier);

        let shared = "faultline 3\npattern design\nservice web\nseed 1\nuntil 2s\n\
                      branch Two from 0s\nservice web replicas=2\nuntil 2s\n";
        assert_eq!(Link::decode(&fragment).expect("a link").text, shared);
        assert_eq!(ComparedScenario::read(&fragment).expect("a link").expect("two").text, shared);
        assert_eq!(link::replied_to(&fragment), Some(shared.replace("replicas=2", "replicas=3")));
    }

    #[test]
    fn only_the_same_scenario_gets_its_bases_back() {
        let shared = without(ORIGINAL);
        assert_eq!(restore(&shared, ORIGINAL).as_deref(), Some(ORIGINAL));
        assert_eq!(
            restore(&shared.replace("2s", "9s"), ORIGINAL),
            Some(ORIGINAL.replace("2s", "9s"))
        );

        let shorter = shared.split("branch").next().expect("a trunk");
        for other in
            [&shared.replace("web", "api"), shorter, &format!("{shared}seed 2\n"), ORIGINAL]
        {
            assert_eq!(restore(other, ORIGINAL), None, "{other}");
        }
    }
}
