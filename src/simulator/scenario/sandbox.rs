//! The sandbox of a pattern: a run without automatic requests, faults and captions, at the address `#raft/sandbox`.
//!
//! A fenced `sandbox` block in the pattern's document says what the page offers in it. Without one, the page derives
//! that from the pattern's inputs and parameters. `src/patterns/README.md` describes the lines.
//!
//! ```text
//! params clients=2
//! pause 0.5s
//! request Write: c0 put x=#
//! request Read: c1 get x
//! setting nodes
//! setting heartbeat 20ms 50ms 200ms
//! ```

use run::entry::Entry;

/// Its name in addresses, and the language of the fenced block.
pub const ID: &str = "sandbox";

/// The title of its scenario.
pub const TITLE: &str = "Sandbox";

/// The fenced block of a pattern; empty if it has none.
#[derive(Debug, Default)]
pub struct Declaration(String);

impl Declaration {
    /// Finds the block in a pattern's document.
    pub fn of(entry: &Entry) -> Declaration {
        let mut fences = commonmark::fences(entry.info.doc).into_iter();
        Declaration(
            fences.find(|fence| fence.language() == ID).map(|fence| fence.text).unwrap_or_default(),
        )
    }

    /// Whether the document has no block.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// What follows the keyword in each line that begins with it.
    pub fn lines(&self, keyword: &'static str) -> impl Iterator<Item = &str> {
        self.0.lines().filter_map(move |line| {
            let (first, rest) = line.split_once(' ').unwrap_or((line, ""));
            (first == keyword).then_some(rest)
        })
    }
}

/// The text of the scenario. The page extends a run that reaches its end.
pub fn text(entry: &Entry) -> String {
    let (info, declaration) = (entry.info, Declaration::of(entry));
    // Only a design needs the latest version of the language.
    let version = if entry.statements.is_empty() { 1 } else { crate::VERSION };
    let params = declaration.lines("params").next().unwrap_or_default();

    let mut text = format!(
        "faultline {version}\ntitle {TITLE}\npattern {} {} {params}\n",
        info.id, info.workload
    );
    for input in declaration.lines("input") {
        text += &format!("at 0s input {input}\n");
    }
    text + "until 10s\n"
}
