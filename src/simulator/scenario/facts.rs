//! The facts that make the notes of stories true, as the file `notes.txt` beside a pattern's `doc.md` has them.
//!
//! The conformance tests check them at the time of their note. The page takes a caption away when one of its standing
//! facts, a state or a variable, no longer holds.

use kernel::host::Status;
use run::Sim;

/// A note in `notes.txt`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof<'a> {
    /// The title of its story.
    pub title: &'a str,
    /// Its line in the story.
    pub note: &'a str,
    /// Its facts, each the name of a node and some words.
    pub facts: Vec<&'a str>,
}

/// The notes of such a file. A fact that is not below a note is read as a note.
pub fn proofs(text: &str) -> Vec<Proof<'_>> {
    let mut proofs: Vec<Proof> = Vec::new();
    let mut title = "";
    for line in text.lines().filter(|line| !line.is_empty()) {
        if let Some(name) = line.strip_prefix("title ") {
            title = name;
        } else if let Some((fact, proof)) = line.strip_prefix("  ").zip(proofs.last_mut()) {
            proof.facts.push(fact);
        } else {
            proofs.push(Proof { title, note: line, facts: Vec::new() });
        }
    }
    proofs
}

/// The state and the variables of the node with this name at the cursor, a line for each.
pub fn state(sim: &dyn Sim, name: &str) -> Vec<String> {
    let Some(id) = sim.names().find(name) else { return Vec::new() };
    let node = sim.node(id);
    let states = sim.info().roles[usize::from(node.role)].diagram.states;
    let mut lines = vec![match node.status {
        Status::Up => format!("is {}", states[usize::from(node.state)].name),
        Status::Paused => "is paused".into(),
        Status::Down => "is down".into(),
    }];
    lines.extend(node.view.fields.iter().map(|it| format!("{} {}", it.name, it.value)));
    lines
}

/// Whether a fact is true of the state at the cursor. One that reports an event never is.
pub fn stands(sim: &dyn Sim, fact: &str) -> bool {
    let (name, words) = fact.split_once(' ').unwrap_or((fact, ""));
    state(sim, name).iter().any(|line| find(line, words).is_some())
}

/// Where a line has these words, and not only a part of a word or number.
pub fn find(line: &str, words: &str) -> Option<usize> {
    let inside = |it: Option<char>| it.is_some_and(char::is_alphanumeric);
    line.match_indices(words).map(|(at, _)| at).find(|at| {
        let (before, after) = (&line[..*at], &line[at + words.len()..]);
        !inside(before.chars().next_back()) && !inside(after.chars().next())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_read_the_same_when_saved_on_windows() {
        let text = "title A\n\nat 1s note n0 It leads\n  n0 is Leader\n";
        let expected =
            [Proof { title: "A", note: "at 1s note n0 It leads", facts: vec!["n0 is Leader"] }];
        assert_eq!(proofs(text), expected);
        assert_eq!(proofs(&text.replace('\n', "\r\n")), expected);
    }
}
