//! Guides: from a problem to the pattern that solves it, and from a need to a consistency model. Each answer
//! names the story that shows it.

use crate::gallery::find::titles;
use catalogue::CARDS;

/// A list of questions with answers.
#[derive(Debug)]
pub struct Guide {
    /// Its name.
    pub name: &'static str,
    /// How to read it.
    pub summary: &'static str,
    /// The answers.
    pub answers: &'static [Answer],
}

/// A question, and the story that answers it.
#[derive(Debug)]
pub struct Answer {
    /// The question or the problem.
    pub question: &'static str,
    /// The answer, with its reason.
    pub answer: &'static str,
    /// The id of the pattern.
    pub pattern: &'static str,
    /// The title of the story.
    pub story: &'static str,
}

impl Answer {
    /// The number of the story among those of its pattern; the first one until the pattern is loaded.
    pub fn number(&self) -> usize {
        let card = CARDS.iter().find(|card| card.id == self.pattern);
        let index = |card| titles(card).iter().position(|title| *title == self.story);
        card.and_then(index).unwrap_or(0)
    }
}

const fn answer(
    question: &'static str,
    answer: &'static str,
    pattern: &'static str,
    story: &'static str,
) -> Answer {
    Answer { question, answer, pattern, story }
}

/// All guides.
pub const GUIDES: &[Guide] = &[
    Guide {
        name: "Patterns by problem",
        summary: "Find your problem. The story beside it shows it, or how it is solved.",
        answers: &[
            answer(
                "Customers pay twice when an answer is lost.",
                "Give each payment a key, and store the response with the charge.",
                "idempotency",
                "With a key: the response is lost, and the retry gets the stored one",
            ),
            answer(
                "The database has a change that other services never hear of.",
                "Write the event in the same transaction, and publish it from there.",
                "outbox",
                "Dual write: a crash after the commit loses the event",
            ),
            answer(
                "A message that cannot be processed stops all others.",
                "Put it into a dead-letter queue after some attempts.",
                "delivery",
                "A poison message becomes a dead letter, and the next one goes on",
            ),
            answer(
                "An order is paid, but there is nothing to ship.",
                "Give each step one that undoes it, and let an orchestrator call them.",
                "saga-orchestration",
                "No car: the hotel and the flight are cancelled in reverse order",
            ),
            answer(
                "Several databases have to change together, or none of them.",
                "Ask all of them first. Rows stay locked until the coordinator has decided.",
                "two-phase-commit",
                "Blocked: the coordinator fails after the votes were asked for",
            ),
            answer(
                "A slow dependency makes everything slow.",
                "Stop calling it for a while, so that threads are free for other requests.",
                "circuit-breaker",
                "Cascading failure: threads pile up behind a slow dependency",
            ),
            answer(
                "A short outage becomes a long one.",
                "Limit retries to a share of the calls.",
                "retry",
                "A budget ends the storm: the server recovers in seconds",
            ),
            answer(
                "One client takes all the capacity.",
                "Limit its rate. The algorithms differ in the bursts that they admit.",
                "rate-limiter",
                "The same burst, six answers",
            ),
            answer(
                "Two workers hold the same lock.",
                "Number the locks, and let the storage refuse the older number.",
                "fencing",
                "The holder is paused past its lease, and its late write is refused",
            ),
            answer(
                "After a partition there were two primaries.",
                "A primary needs a majority, so there cannot be one on each side.",
                "split-brain",
                "With a quorum the smaller side stops, and nothing is lost",
            ),
            answer(
                "Servers have to agree on one order of changes, also after crashes.",
                "Replicate a log, and commit what a majority has stored.",
                "raft",
                "Leader election: the leader crashes and another takes over",
            ),
            answer(
                "Servers that work are declared dead.",
                "Count several missed heartbeats, and do not judge while the registry is overloaded.",
                "heartbeat",
                "An overloaded registry declares live workers dead",
            ),
            answer(
                "Calls fail whenever a new version is released.",
                "Take an instance off the list first, and stop it when nobody has an old list.",
                "service-discovery",
                "An instance stops, and no call is lost",
            ),
            answer(
                "The data no longer fits on one server.",
                "Distribute keys on a ring, so that a new server takes a share of each old one.",
                "sharding",
                "Growing from four shards to five: the new one takes its share of the ring",
            ),
            answer(
                "Reports slow down the orders.",
                "Answer queries from a copy that follows the events.",
                "cqrs",
                "A read model answers the same queries, and the queue is gone",
            ),
            answer(
                "Nobody knows why an account has this balance.",
                "Store what happened, and compute the balance from it.",
                "event-sourcing",
                "What was the balance at 0.5 s?",
            ),
            answer(
                "A request is slow, and nobody knows where.",
                "Pass the context of the trace on with each call.",
                "tracing",
                "The slow span: the database is found to be the cause",
            ),
        ],
    },
    Guide {
        name: "Which consistency?",
        summary: "Read from the top. The first question that you answer with yes decides: what comes later is \
                  cheaper, and promises less.",
        answers: &[
            answer(
                "Do several values have to change together, such as two balances?",
                "Strong consistency with transactions. Transactions wait for each other’s locks.",
                "strong",
                "Without locks, one transfer overwrites the other, and money appears",
            ),
            answer(
                "Would it cost money if somebody saw an old value, such as a seat that is sold?",
                "Linearizable reads and writes. In a partition, the side without a majority refuses.",
                "cap",
                "Both sides sell the last seat",
            ),
            answer(
                "Do users have to see their own changes at once?",
                "Session guarantees. Others may see a change later.",
                "session",
                "Without sessions: a profile edit vanishes on refresh",
            ),
            answer(
                "Would it be confusing to see an answer before its question?",
                "Causal consistency. Replicas hold an answer back until they have the question.",
                "causal",
                "Without the dependency check a reply appears before its parent",
            ),
            answer(
                "Do people change the same thing at the same time, or offline?",
                "Conflict-free data types. All replicas merge changes in the same way.",
                "crdt",
                "Two people type into one text on both sides of a partition",
            ),
            answer(
                "Is an old value harmless, but a lost write is not?",
                "Quorums without a leader. The numbers R and W decide how often a read is old.",
                "quorum",
                "R + W > N: a read meets the last write at a replica",
            ),
            answer(
                "Is it enough that all replicas agree at some time?",
                "Eventual consistency. It always answers, and needs no coordination.",
                "eventual",
                "Likes on both sides of a partition are added up",
            ),
        ],
    },
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_answer_has_its_story() {
        for answer in GUIDES.iter().flat_map(|guide| guide.answers) {
            let card = CARDS.iter().find(|card| card.id == answer.pattern);
            let titles = titles(card.unwrap_or_else(|| panic!("there is no {}", answer.pattern)));
            assert!(titles.contains(&answer.story), "{} has no “{}”", answer.pattern, answer.story);
        }
    }
}
