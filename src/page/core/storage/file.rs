//! Saved scenarios as `.faultline` files: the text of the scenario, followed by comments with the
//! other saved data.
//!
//! ```text
//! faultline 1
//! pattern raft
//! until 3s
//! # at 1.5s in trunk
//! # engine 2 digest 0123456789abcdef
//! # beside right both #1eNp…
//! ```
//!
//! The digest is that of the run up to that time. `beside` is the right pane of a comparison, encoded like a link. Because the rest is in
//! comments, every parser of scenarios accepts such a file. Before [`super::format`] existed, the
//! page stored this text, with the time of the last change in a comment `# kept`. This module uses
//! no browser and no run.

use kernel::time::Time;
use scenario::limits;
use scenario::link::{Link, LinkTarget};

use super::saved::{SavedPane, SavedScenario, SavedStamp};

const AT: &str = "# at ";
const ENGINE: &str = "# engine ";
const BESIDE: &str = "# beside ";
const KEPT: &str = "# kept ";
const TRUNK: &str = "trunk";

/// Writes a file. It lacks the right pane of a comparison that is too large for one.
pub fn write(saved: &SavedScenario) -> String {
    write_all(saved).into_iter().next().unwrap_or_default()
}

/// Writes one file, or one for each pane of a comparison that is too large for one.
pub fn write_all(saved: &SavedScenario) -> Vec<String> {
    let at = Time(saved.at_us);
    let files: Vec<String> = saved.panes.iter().map(|pane| write_pane(pane, at)).collect();
    let ([left, _], [_, right]) = (&files[..], &saved.panes[..]) else { return files };

    let branch = (right.branch != TRUNK).then(|| right.branch.clone());
    let moment = LinkTarget { at, branch, selected: None, stamp: right.stamp.map(Into::into) };
    let link = Link { text: right.scenario.clone(), moment: Some(moment) }.encode_for_file();
    let active = if saved.active == 1 { "right" } else { "left" };
    let faults = if saved.faults_to_both { "both" } else { "one" };
    match link.map(|link| format!("{left}{BESIDE}{active} {faults} {link}\n")) {
        // A text that is longer than the limit for scenarios could not be read again.
        Ok(both) if both.len() <= limits::TEXT_BYTES => vec![both],
        Ok(_) | Err(_) => files,
    }
}

fn write_pane(pane: &SavedPane, at: Time) -> String {
    // A link that was written by hand may lack the last line break.
    let scenario = pane.scenario.strip_suffix('\n').unwrap_or(&pane.scenario);
    let mut text = format!("{scenario}\n{AT}{at} in {}\n", pane.branch);
    if let Some(SavedStamp { engine, digest }) = pane.stamp {
        text += &format!("{ENGINE}{engine} digest {digest:016x}\n");
    }
    text
}

/// Reads the output of [`write()`], or any other scenario. It never fails: errors in the scenario
/// are reported when it is opened.
pub fn read(text: &str) -> SavedScenario {
    let position = comment(text, AT).unwrap_or_default();
    let (at, branch) = position.split_once(" in ").unwrap_or((position, TRUNK));
    let stamp = comment(text, ENGINE).and_then(stamp);
    let pane = SavedPane { stamp, ..SavedPane::new(without_comments(text), branch) };
    let mut saved = SavedScenario::new(pane);
    saved.at_us = at.parse().unwrap_or(Time::ZERO).0;
    saved.edited_ms = saved_ms(text);
    if let Some(line) = comment(text, BESIDE) {
        let mut words = line.splitn(3, ' ');
        saved.active = (words.next() == Some("right")).into();
        saved.faults_to_both = words.next() != Some("one");
        saved.panes.push(right_pane(words.next().unwrap_or_default()));
    }
    saved
}

/// The time of the last change in milliseconds since 1970; 0 if the text does not contain it.
pub fn saved_ms(text: &str) -> u64 {
    comment(text, KEPT).and_then(|it| it.parse().ok()).unwrap_or(0)
}

/// Reads `2 digest 0123456789abcdef`.
fn stamp(words: &str) -> Option<SavedStamp> {
    let (engine, digest) = words.split_once(" digest ")?;
    Some(SavedStamp { engine: engine.parse().ok()?, digest: u64::from_str_radix(digest, 16).ok()? })
}

/// Decodes the right pane. A damaged link is kept in place of the scenario, so that it is not lost.
fn right_pane(link: &str) -> SavedPane {
    match Link::decode(link) {
        Ok(Link { text, moment }) => {
            let (branch, stamp) = moment.map(|it| (it.branch, it.stamp)).unwrap_or_default();
            let stamp = stamp.map(|it| SavedStamp { engine: it.engine, digest: it.digest });
            SavedPane {
                scenario: text,
                branch: branch.unwrap_or_else(|| TRUNK.into()),
                stamp,
                story: None,
            }
        }
        Err(_) => SavedPane::new(link, TRUNK),
    }
}

/// The rest of the comment that begins with `mark`, among the comments at the end of a text.
fn comment<'a>(text: &'a str, mark: &str) -> Option<&'a str> {
    let comments = text.lines().rev().take_while(|line| line.starts_with('#'));
    comments.filter_map(|line| line.strip_prefix(mark)).next()
}

/// The text without the comments that [`write()`] put at its end.
fn without_comments(text: &str) -> &str {
    let mut rest = text;
    while let Some(line) = rest.lines().next_back()
        && [AT, ENGINE, BESIDE, KEPT].iter().any(|mark| line.starts_with(mark))
    {
        let end = rest.trim_end_matches(['\n', '\r']);
        rest = &end[..end.len() - line.len()];
    }
    rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const RAFT: &str = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";

    #[test]
    fn comments_after_the_scenario_are_ignored() {
        let text = format!("# Ours\n{RAFT}# A last word\n# at 1.5s in Crash in time\n# kept 17\n");
        let saved = read(&text);
        assert_eq!(saved.panes[0].scenario, format!("# Ours\n{RAFT}# A last word\n"));
        assert_eq!(saved.panes[0].branch, "Crash in time");
        assert_eq!((saved.at_us, saved.edited_ms), (1_500_000, 17));
    }

    #[test]
    fn a_file_without_comments_is_at_the_start_of_the_trunk() {
        for text in [RAFT, RAFT.trim_end(), "", "nonsense", "\u{0}\u{fffd}"] {
            let saved = read(text);
            assert_eq!((saved.panes.len(), saved.at_us, saved.edited_ms), (1, 0, 0));
            assert_eq!((&*saved.panes[0].scenario, &*saved.panes[0].branch), (text, "trunk"));
        }
        // The output of the first versions, with and without a final line break.
        for text in [
            format!("{RAFT}# at 1.5s\n"),
            format!("{RAFT}# at 1.5s"),
            format!("{RAFT}# at 1.5s\r\n"),
        ] {
            let saved = read(&text);
            assert_eq!((&*saved.panes[0].scenario, saved.at_us), (RAFT, 1_500_000));
        }
    }

    #[test]
    fn a_damaged_right_pane_is_not_lost() {
        for (line, kept) in [("", ""), ("right", ""), ("right one #1eM", "#1eM")] {
            let saved = read(&format!("{RAFT}# beside {line}\n"));
            assert_eq!(saved.panes[0].scenario, RAFT);
            assert_eq!(saved.panes[1].scenario, kept);
        }
    }

    #[test]
    fn a_comparison_that_is_too_large_for_one_file_gets_two() {
        let long = format!("{RAFT}# {}\nseed 2\n", "x".repeat(limits::TEXT_BYTES - 100));
        let mut saved = SavedScenario::new(SavedPane::new(&*long, TRUNK));
        saved.panes.push(SavedPane::new(RAFT, TRUNK));
        let panes = write_all(&saved).into_iter().flat_map(|text| read(&text).panes);
        assert!(panes.eq(saved.panes));
    }

    fn panes() -> impl Strategy<Value = SavedPane> {
        let branches = vec!["trunk", "2", "Crash in time", "Ü #1 100% & more"];
        let seeds = (0..1_000_u32).prop_map(|seed| RAFT.replace("seed 1", &format!("seed {seed}")));
        let stamps = any::<Option<(u32, u64)>>()
            .prop_map(|it| it.map(|(engine, digest)| SavedStamp { engine, digest }));
        (seeds, prop::sample::select(branches), stamps).prop_map(|(scenario, branch, stamp)| {
            SavedPane { scenario, branch: branch.into(), stamp, story: None }
        })
    }

    proptest! {
        #[test]
        fn what_is_written_is_read(
            at_us in 0..600_000_000_u64,
            panes in prop::collection::vec(panes(), 1..3),
            right in any::<bool>(),
            one in any::<bool>(),
        ) {
            let mut saved = SavedScenario::new(panes[0].clone());
            saved.at_us = at_us;
            if let Some(pane) = panes.get(1) {
                saved.panes.push(pane.clone());
                saved.active = right.into();
                saved.faults_to_both = !one;
            }
            prop_assert_eq!(read(&write(&saved)), saved);
        }
    }
}
