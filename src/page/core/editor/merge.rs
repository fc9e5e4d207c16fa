//! Carries a change of the running design over into a draft that does not run.
//!
//! ```text
//! before   service web              on show: read db
//! draft    service web              on show: read dbb
//! after    service web replicas=2   on show: read db via cache
//! result   service web replicas=2   on show: read dbb via cache
//! ```
//!
//! A draft may not parse, so this is a three-way merge of texts: by lines, and by words where both have changed a line.
//! If both have changed a word, the design's lines win because they are newer, and the draft's remain as comments.

use similar::DiffTag;
use similar::algorithms::{Capture, Replace, myers};
use std::ops::Range;

/// Begins the comment with a line of the draft that has lost a conflict.
const OVERRULED: &str = "# You typed: ";

/// The draft with the change from `before` to `after`.
pub(super) fn merge(before: &str, draft: &str, after: &str) -> String {
    // Each line begins with its line break, so that the last one is like the others.
    let texts = [before, draft, after].map(|text| format!("\n{text}"));
    let by_words = |conflict: [&[&str]; 3]| {
        let texts = conflict.map(|lines| lines.concat());
        let merged = merge_pieces(texts.each_ref().map(|text| words(text)), &|_| None);
        merged.or_else(|| Some(overrule(conflict)))
    };
    let merged =
        merge_pieces(texts.each_ref().map(|text| lines(text)), &by_words).unwrap_or_default();
    merged.strip_prefix('\n').unwrap_or(&merged).into()
}

fn lines(text: &str) -> Vec<&str> {
    let starts = text.match_indices('\n').map(|(start, _)| start);
    let ends = starts.clone().skip(1).chain([text.len()]);
    starts.zip(ends).map(|(start, end)| &text[start..end]).collect()
}

/// Splits a text into words, separators, line breaks with their indentation, other spaces, and whole comments.
fn words(mut text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    while !text.is_empty() {
        let spaces = |from: usize| text.len() - text[from..].trim_start_matches(' ').len();
        let length = if text.starts_with('\n') {
            spaces(1)
        } else if is_comment(text) {
            text.find('\n').unwrap_or(text.len())
        } else if text.starts_with(' ') {
            spaces(0)
        } else {
            text.find([' ', '\n', ';', ':', ',']).unwrap_or(text.len()).max(1)
        };
        let (word, rest) = text.split_at(length);
        words.push(word);
        text = rest;
    }
    words
}

fn is_comment(piece: &str) -> bool {
    piece.trim_start_matches(' ').starts_with('#')
}

/// The design's lines of a conflict, after the typed ones as comments.
fn overrule([before, draft, after]: [&[&str]; 3]) -> String {
    let typed = draft.iter().filter(|line| !before.contains(line) && !after.contains(line));
    let comments = typed.filter(|line| !line.trim().is_empty()).map(|line| {
        let (indentation, code) = line.split_at(line.len() - line.trim_start().len());
        format!("{indentation}{OVERRULED}{code}")
    });
    comments.collect::<String>() + &after.concat()
}

/// Some pieces of the common text, and what one side has in their place.
struct Hunk {
    old: Range<usize>,
    new: Range<usize>,
    /// 0 for the draft, 1 for the design.
    side: usize,
}

fn hunks(old: &[&str], new: &[&str], side: usize) -> impl Iterator<Item = Hunk> + use<> {
    let mut hook = Replace::new(Capture::new());
    let Ok(()) = myers::diff(&mut hook, old, 0..old.len(), new, 0..new.len());

    // Only the lengths of an operation are reliable on the side that it does not touch.
    let (mut old_end, mut new_end) = (0, 0);
    hook.into_inner().into_ops().into_iter().filter_map(move |operation| {
        let old = old_end..old_end + operation.old_range().len();
        let new = new_end..new_end + operation.new_range().len();
        (old_end, new_end) = (old.end, new.end);
        (operation.tag() != DiffTag::Equal).then_some(Hunk { old, new, side })
    })
}

/// Gives the text for the three versions of some pieces that both sides have changed, if there is one.
type Resolve<'a> = &'a dyn Fn([&[&str]; 3]) -> Option<String>;

/// Merges lines or words; `None` if a conflict remains.
fn merge_pieces([before, draft, after]: [Vec<&str>; 3], resolve: Resolve) -> Option<String> {
    let sides = [&draft, &after];
    let mut all = Vec::from_iter(hunks(&before, &draft, 0).chain(hunks(&before, &after, 1)));
    kernel::order::by_key(&mut all, |hunk| {
        2 * hunk.old.start as u64 + u64::from(!hunk.old.is_empty())
    });

    let mut merged = String::new();
    let mut done = 0;
    let mut all = all.into_iter().peekable();
    while let Some(first) = all.next() {
        let mut old = first.old.clone();
        let mut group = vec![first];
        while let Some(hunk) = all.next_if(|hunk| hunk.old.start < old.end) {
            old.end = old.end.max(hunk.old.end);
            group.push(hunk);
        }
        merged += &before[done..old.start].concat();
        done = old.end;

        // What a side has in place of the group's pieces, if it has changed any of them.
        let version = |side: usize| {
            let first = group.iter().find(|hunk| hunk.side == side)?;
            let last = group.iter().rfind(|hunk| hunk.side == side)?;
            let start = first.new.start - (first.old.start - old.start);
            Some(&sides[side][start..last.new.end + (old.end - last.old.end)])
        };
        merged += &match [version(0), version(1)] {
            [Some(_), Some(_)] if group.iter().all(|hunk| hunk.new.is_empty()) => String::new(),
            [Some(typed), Some(changed)] if typed != changed => {
                resolve([&before[old.clone()], typed, changed])?
            }
            [typed, changed] => {
                let pieces = typed.or(changed).unwrap_or_default();
                match all.next_if(|next| next.old == (old.end..old.end)) {
                    Some(next) => splice(&before[old.clone()], pieces, &sides[next.side][next.new]),
                    None => pieces.concat(),
                }
            }
        };
    }
    Some(merged + &before[done..].concat())
}

/// One side has replaced `old` by `new`, and the other has added pieces right after it. Those continue the line or the
/// block of `old`, so they come before any comment, line or block that `new` goes on to begin.
fn splice(old: &[&str], new: &[&str], added: &[&str]) -> String {
    if new.ends_with(added) {
        return new.concat();
    }
    let successor = old.last().and_then(|last| {
        let likeness =
            |piece: &str| piece.bytes().zip(last.bytes()).take_while(|(a, b)| a == b).count();
        (0..new.len()).rev().max_by_key(|index| likeness(new[*index]))
    });
    let start = successor.map_or(0, |index| index + 1);
    let outer = (start..new.len()).find(|index| depth(new[*index]) < depth(added[0]));
    let (head, tail) = new.split_at(outer.unwrap_or(new.len()));
    [head, added, tail].concat().concat()
}

/// How deeply a piece is nested: lines by their indentation, then a line's comment, then its words.
fn depth(piece: &str) -> usize {
    match piece.strip_prefix('\n') {
        Some(line) => line.len() - line.trim_start().len(),
        None => usize::MAX - usize::from(is_comment(piece)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The design before, the draft, the design after, and the result. `/` stands for a line break.
    const CASES: [[&str; 4]; 11] = [
        // Neighbouring lines.
        [
            "service web/  on show: read db/store db",
            "service web/  on show: read dbb/store db",
            "service web replicas=2/  on show: read db/store db/cache hot",
            "service web replicas=2/  on show: read dbb/store db/cache hot",
        ],
        // One line, which the design also breaks up.
        [
            "service web/  on show: work 3ms; api.get",
            "service web/  on show: work 3ms; apii.get",
            "service web/  on show:/    work 3ms/    api.get/    read hot",
            "service web/  on show:/    work 3ms/    apii.get/    read hot",
        ],
        ["store db", "stor db", "store db replicas=2", "stor db replicas=2"],
        ["store db", "store db  # slow/x", "store db replicas=2", "store db replicas=2  # slow/x"],
        // A new operation stays in its block, whichever side adds it.
        ["service a", "service a/servce b", "service a/  on x: y", "service a/  on x: y/servce b"],
        ["service a", "service a/  on x y", "service a/store b", "service a/  on x y/store b"],
        [
            "service a/  on w: v",
            "service a/  on w: vv/service b/  on z: v",
            "service a/  on w: v/  on x: y",
            "service a/  on w: vv/  on x: y/service b/  on z: v",
        ],
        // Both make the same change.
        ["store a", "stre a/store b", "store a/store b", "stre a/store b"],
        ["store a/store b/store c", "store c/x", "store b/store c", "store c/x"],
        // Conflicts.
        [
            "store a replicas=2/store b",
            "store a replicas=x/store b",
            "store a replicas=3/store b",
            "# You typed: store a replicas=x/store a replicas=3/store b",
        ],
        [
            "store a/service b/  on x: read a",
            "store a/service b/  on x: read ä",
            "store a",
            "store a/  # You typed: on x: read ä",
        ],
    ];

    #[test]
    fn a_draft_takes_the_change_and_keeps_what_was_typed() {
        for case in CASES {
            let [before, draft, after, result] = case.map(|text| text.replace('/', "\n"));
            assert_eq!(merge(&before, &draft, &after), result, "{case:?}");
        }
    }

    proptest::proptest! {
        #[test]
        fn a_change_of_one_side_is_taken_as_it_is(
            texts in proptest::array::uniform3("[abä #;\n]{0,24}"),
        ) {
            let [before, changed, other] = &texts;
            proptest::prop_assert_eq!(&merge(before, changed, before), changed);
            proptest::prop_assert_eq!(&merge(before, before, changed), changed);
            proptest::prop_assert_eq!(&merge(before, changed, changed), changed);
            merge(before, changed, other);
        }
    }
}
