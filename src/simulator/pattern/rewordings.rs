//! The notes of built-in patterns whose digests have other words.
//!
//! A run's digest includes the texts of its notes, and published links have digests. So a reworded note is hashed in the
//! words that those links have. To reword a note, add a row here; `tests/links` fails without it.

use kernel::effect::{REWORDED, Report};

/// The text of a note today, and in digests. `{}` stands for a value.
type Rewording = (&'static str, &'static str);

#[rustfmt::skip]
const BY_PATTERN: &[(&str, &[Rewording])] = &[
    ("bully", &[
        ("suspects that its leader has failed", "misses its leader"),
    ]),
    ("cap", &[
        ("ignores the input: only clients make requests", "asks for nothing: clients do"),
    ]),
    ("crdt", &[
        ("cannot {}: its data type is {}", "cannot {}: it has a {}"),
    ]),
    ("event-sourcing", &[
        ("ignores the input: only services handle commands", "only stores events: services handle commands"),
    ]),
    ("fencing", &[
        ("is fenced off: a later holder has written", "is refused: a later holder has written"),
    ]),
    ("idempotency", &[
        ("ignores the input: only a server can fail a request", "works on no requests: only a server can fail at one"),
        ("ignores the input: only clients make payments", "makes no payments: ask a client"),
        ("reassigns key {}: its claim has expired", "gives key {} to another: its claim has run out"),
        ("rejects a charge: the claim on key {} is gone", "refuses a charge: key {} is another's"),
    ]),
    ("kraft", &[
        ("truncates its log by {} to match the leader", "removes {} records that the leader does not have"),
    ]),
    ("raft", &[
        ("a client is not a leader", "a client leads nobody"),
        ("starts an election for term {}", "stands for term {}"),
        ("{}: {} rejected", "{}: {} refused"),
        ("no response to {}: its outcome is unknown", "no answer to {}: nobody knows whether it took effect"),
        ("rejected: another membership change is in progress", "one change of the members at a time: refused"),
        ("steps down: is no longer a member", "steps down: is no member any more"),
        ("is the leader, and has no election timeout", "leads: it waits for no election timeout"),
        ("steps down: its term has another leader", "gives way to another leader of its own term"),
        ("installs a snapshot up to index {}", "takes over a snapshot up to index {}"),
        ("is not the leader, so it has nothing to transfer", "does not lead: it has nothing to hand over"),
        ("hands over to {}, and accepts no more commands", "hands over to {}, and takes no more commands"),
        ("remains the leader: {} has not taken over", "leads on: {} has not taken over"),
    ]),
    ("redis-lock", &[
        ("takes over: the master is silent", "takes over: it does not hear from the master"),
        ("is fenced off: another worker has held the lock since", "is refused: somebody has had the lock since"),
    ]),
    ("redlock", &[
        ("stops: its validity time is over", "stops: its lock is not valid any more"),
        ("gives up: the responses came too late", "gives up: the answers have taken too long"),
    ]),
    ("retry", &[
        ("is already restarting", "is restarting already"),
    ]),
    ("service-discovery", &[
        ("is already in that state", "does that already"),
        ("is still waiting for the response to its last call", "waits for the answer to its last call"),
    ]),
    ("sharding", &[
        ("cannot {}: {}", "does not {}: {}"),
    ]),
    ("split-brain", &[
        ("gives up: another primary has written {}", "gives up: somebody has written {}"),
    ]),
    ("strong", &[
        ("ignores the input: only clients make transfers", "moves no money: clients do"),
    ]),
];

/// The rewordings of a pattern. This runs at compile time, so that a chunk of the page has only its own.
pub(crate) const fn of(id: &str) -> &'static [Rewording] {
    let mut index = 0;
    while index < BY_PATTERN.len() {
        let (pattern, rewordings) = BY_PATTERN[index];
        if pattern.eq_ignore_ascii_case(id) {
            return rewordings;
        }
        index += 1;
    }
    &[]
}

/// Adds the words of its digest to a note that has any, in the form that the kernel hashes.
pub(crate) fn apply(rewordings: &[Rewording], report: Option<&mut Report>) {
    let Some(Report::Note(text)) = report else { return };
    if let Some(released) = rewordings.iter().find_map(|rewording| released(text, *rewording)) {
        text.push(REWORDED);
        text.push_str(&released);
    }
}

fn released(text: &str, (today, then): Rewording) -> Option<String> {
    let mut parts = today.split("{}").zip(then.split("{}")).peekable();
    let (start, released_start) = parts.next()?;
    let mut rest = text.strip_prefix(start)?;
    let mut released = released_start.to_owned();
    while let Some((words, released_words)) = parts.next() {
        // The last value reaches as far as it can, and the others up to the next words.
        let (value, after) = match parts.peek() {
            Some(_) => rest.split_once(words)?,
            None => (rest.strip_suffix(words)?, ""),
        };
        released.extend([value, released_words]);
        rest = after;
    }
    rest.is_empty().then_some(released)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_carry_over_and_other_notes_stay() {
        let rewording = ("cannot {}: its data type is {}", "cannot {}: it has a {}");
        let reworded = released("cannot add A: its data type is g-counter", rewording);
        assert_eq!(reworded.as_deref(), Some("cannot add A: it has a g-counter"));
        assert_eq!(released("cannot add A", rewording), None);
        assert_eq!(released("steps down again", ("steps down", "gives way")), None);
    }
}
