//! What remains of a design without the names that its author chose.

use std::collections::BTreeSet;

use language::text::tree::{Block, Tree};
use language::text::{self, print};

/// The syntax tree of a design, and the names that it declares.
pub struct Structure {
    pub tree: Tree,
    names: BTreeSet<String>,
}

impl Structure {
    /// Reads the statements of a design among these lines, and passes over the others.
    pub fn of<'a>(lines: impl Iterator<Item = &'a str>) -> Structure {
        let (mut tree, _) = text::parse(&lines.collect::<Vec<_>>(), &[]);

        let mut names = BTreeSet::new();
        tree.each_fact(&mut |fact| _ = names.insert(fact.text.clone()));
        names.extend(tree.regions.iter().map(|region| region.name.text.clone()));
        for block in &tree.blocks {
            names.insert(block.name.text.clone());
            names.extend(block.operations.iter().map(|operation| operation.name.text.clone()));
        }
        Structure { tree, names }
    }

    /// The words of a line, without its names and its comment.
    fn anonymous(&self, line: &str) -> String {
        let code = line.split('#').next().unwrap_or_default();
        let words = code.split(|letter| " .,:;=[]".contains(letter));
        let kept = words.filter(|word| !word.is_empty() && !self.names.contains(*word));
        kept.collect::<Vec<_>>().join(" ")
    }

    /// All its lines in that form.
    pub fn lines(&self) -> Vec<String> {
        self.lines_of(&self.tree)
    }

    /// Those of one block.
    pub fn block(&self, block: &Block) -> Vec<String> {
        self.lines_of(&Tree { blocks: vec![block.clone()], ..Tree::default() })
    }

    fn lines_of(&self, tree: &Tree) -> Vec<String> {
        let lines =
            scenario::pins::unpinned(&print(tree)).into_iter().map(|line| self.anonymous(&line));
        lines.filter(|line| !line.is_empty()).collect()
    }
}

/// The percentage of their lines that two lists share, in any order.
pub fn similarity(earlier: &[String], later: &[String]) -> usize {
    let mut unmatched = later.to_vec();
    for line in earlier {
        if let Some(index) = unmatched.iter().position(|other| other == line) {
            unmatched.swap_remove(index);
        }
    }
    200 * (later.len() - unmatched.len()) / (earlier.len() + later.len()).max(1)
}
