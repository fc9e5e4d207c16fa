//! What the syntax tree may lack because of errors. That something is missing there is no further error.

use std::collections::BTreeSet;

use pattern::diagnostic::Located;

use super::BlockId;
use crate::limits;
use crate::text::keyword_of;
use crate::text::tree::{Kind, Name, Position, Tree};

/// The statements that have nothing to do with the block above them.
const FREESTANDING: [&str; 6] = ["region", "distance", "edge", "promise", "accept", "comment"];

/// Where a text has errors.
pub struct Damage<'a> {
    /// The regions whose declaration has one, and the names on lines that could not be read.
    regions: BTreeSet<&'a str>,
    /// For each line, whether it has one.
    lines: Vec<bool>,
    /// For each block, whether its declaration or its operations have one.
    blocks: Vec<bool>,
}

impl<'a> Damage<'a> {
    pub fn of(text: &[&str], tree: &'a Tree, errors: &[Located]) -> Self {
        let mut lines = vec![false; text.len()];
        let declared = &tree.blocks[..tree.blocks.len().min(limits::BLOCKS)];
        let mut blocks = vec![false; declared.len()];

        for &Located { statement, .. } in errors {
            let Some(line) = text.get(statement) else { continue };
            let is_known = std::mem::replace(&mut lines[statement], true);
            if is_known || keyword_of(line).is_some_and(|keyword| FREESTANDING.contains(&keyword)) {
                continue;
            }

            let Some(above) = declared.iter().rfind(|block| block.name.position.line <= statement)
            else {
                // What stands before the first block can be meant for any.
                blocks.fill(true);
                continue;
            };
            for (is_damaged, block) in blocks.iter_mut().zip(declared) {
                // The edges from stores and brokers follow from the steps of other blocks.
                *is_damaged |= block.name.text == above.name.text
                    || matches!(block.kind, Kind::Store | Kind::Broker);
            }
        }

        let mut regions = BTreeSet::new();
        regions.extend(tree.unread.iter().map(String::as_str));
        let damaged = tree.regions.iter().filter(|region| lines[region.name.position.line]);
        regions.extend(damaged.map(|region| region.name.text.as_str()));
        Damage { regions, lines, blocks }
    }

    /// Whether the statement at a position may lack a setting.
    pub fn may_lack_settings(&self, position: Position) -> bool {
        self.lines.get(position.line) == Some(&true)
    }

    /// Whether a block may lack steps, and so edges.
    pub fn may_lack_steps(&self, block: BlockId) -> bool {
        self.blocks[usize::from(block)]
    }

    /// Whether a region or a zone may be declared on a line with an error.
    pub fn may_lack_place(&self, place: &Name) -> bool {
        // The name of a zone begins with that of its region.
        let mut prefixes = (1..=place.text.len()).filter_map(|end| place.text.get(..end));
        prefixes.any(|prefix| self.regions.contains(prefix))
    }
}
