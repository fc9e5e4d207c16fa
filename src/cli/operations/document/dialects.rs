//! What documents have beyond CommonMark: the tabs and admonitions of MkDocs, and the conflicts of git.

use std::ops::Range;

/// The starts of lines whose content MkDocs expects four columns further right.
const CONTAINERS: [&str; 6] = ["=== \"", "===+ \"", "===! \"", "!!! ", "??? ", "???+ "];

/// The start of a list item, whose content CommonMark expects in the same column.
const ITEM: &str = "-   ";

/// The text with a list item for each tab and admonition, so that their content is not taken for indented code, and
/// with spaces for the markers of conflicts, which would end a list. All other bytes keep their positions.
pub fn as_commonmark(text: &str) -> String {
    let conflicts = conflicts(text.split_inclusive(['\n', '\r']));
    let mut converted = String::with_capacity(text.len());
    for (index, line) in text.split_inclusive(['\n', '\r']).enumerate() {
        let title = line.trim();
        let conflict =
            conflicts.get(conflicts.partition_point(|earlier| earlier.lines.end <= index));
        if conflict.is_some_and(|conflict| conflict.is_neither_side(index)) {
            converted += &line.replacen(title, &" ".repeat(title.len()), 1);
        } else if CONTAINERS.iter().any(|start| title.starts_with(start)) {
            let item = ITEM.to_string() + &"x".repeat(title.len() - ITEM.len());
            converted += &line.replacen(title, &item, 1);
        } else {
            converted += line;
        }
    }
    converted
}

/// An unresolved merge conflict, as indices of lines.
pub struct Conflict {
    /// All of it, with git's markers and the common ancestor.
    pub lines: Range<usize>,
    /// Ours and theirs.
    pub sides: [Range<usize>; 2],
}

impl Conflict {
    fn is_neither_side(&self, line: usize) -> bool {
        self.lines.contains(&line) && !self.sides.iter().any(|side| side.contains(&line))
    }
}

/// The conflicts that git has left in these lines, in any of its styles.
pub fn conflicts<'a>(lines: impl IntoIterator<Item = &'a str>) -> Vec<Conflict> {
    let mut conflicts = Vec::new();
    let (mut start, mut ancestor, mut middle) = (None, None, None);
    for (index, line) in lines.into_iter().enumerate() {
        match line.get(..7) {
            Some("<<<<<<<") => (start, ancestor, middle) = (Some(index), None, None),
            Some("|||||||") => ancestor = ancestor.or(Some(index)),
            Some("=======") => middle = middle.or(Some(index)),
            Some(">>>>>>>") => {
                if let Some((start, middle)) = start.take().zip(middle) {
                    let sides = [start + 1..ancestor.unwrap_or(middle), middle + 1..index];
                    conflicts.push(Conflict { lines: start..index + 1, sides });
                }
            }
            _ => {}
        }
    }
    conflicts
}
