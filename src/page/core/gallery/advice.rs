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
        summary: "Find your problem. The story next to it shows the failure or its fix.",
        answers: &[
            answer(
                "Customers are charged twice when a response is lost.",
                "Idempotency key: give each payment a key, and store the response with the charge.",
                "idempotency",
                "With a key: the response is lost, and the retry gets the stored one",
            ),
            answer(
                "A change is committed, but other services never hear about it.",
                "Transactional outbox: write the event in the same transaction, and publish it from there.",
                "outbox",
                "Dual write: a crash after the commit loses the event",
            ),
            answer(
                "One message that cannot be processed blocks the whole queue.",
                "Dead-letter queue: move the poison message aside after a few attempts.",
                "delivery",
                "A poison message becomes a dead letter, and the next one goes on",
            ),
            answer(
                "An order is paid, but there is nothing to ship.",
                "Saga: give each step a compensating action, and let an orchestrator run them.",
                "saga-orchestration",
                "No car: the hotel and the flight are cancelled in reverse order",
            ),
            answer(
                "Several databases must all commit, or all abort.",
                "Two-phase commit: all of them vote first. Rows stay locked until the coordinator decides.",
                "two-phase-commit",
                "Blocked: the coordinator fails after the votes were asked for",
            ),
            answer(
                "A slow dependency makes everything slow.",
                "Circuit breaker: fail fast while it is unhealthy, so threads stay free for other requests.",
                "circuit-breaker",
                "Cascading failure: threads pile up behind a slow dependency",
            ),
            answer(
                "A short outage becomes a long one.",
                "Retry budget: cap retries at a fraction of all calls to prevent a retry storm.",
                "retry",
                "A budget ends the storm: the server recovers in seconds",
            ),
            answer(
                "One client takes all the capacity.",
                "Rate limiter: cap each client’s request rate. The algorithms differ in the bursts they allow.",
                "rate-limiter",
                "The same burst, six answers",
            ),
            answer(
                "Two workers hold the same lock.",
                "Fencing token: each grant of the lock has a higher number, and storage rejects older ones.",
                "fencing",
                "The holder is paused past its lease, and its late write is refused",
            ),
            answer(
                "After a partition there were two primaries.",
                "Majority quorum: only one side can have a majority, which prevents split brain.",
                "split-brain",
                "With a quorum the smaller side stops, and nothing is lost",
            ),
            answer(
                "Servers must agree on the order of changes, even after crashes.",
                "Consensus with Raft: replicate a log, and commit what a majority has stored.",
                "raft",
                "Leader election: the leader crashes and another takes over",
            ),
            answer(
                "Healthy servers are declared dead.",
                "Heartbeats: wait for several misses, and declare nobody dead while the registry is overloaded.",
                "heartbeat",
                "An overloaded registry declares live workers dead",
            ),
            answer(
                "Calls fail whenever a new version is released.",
                "Graceful shutdown: deregister the instance first, and stop it once cached lists have expired.",
                "service-discovery",
                "An instance stops, and no call is lost",
            ),
            answer(
                "The data no longer fits on one server.",
                "Sharding with consistent hashing: a new server takes a share of the keys from each existing one.",
                "sharding",
                "Growing from four shards to five: the new one takes its share of the ring",
            ),
            answer(
                "Reporting queries slow down order processing.",
                "CQRS: serve queries from a read model that is updated from the events.",
                "cqrs",
                "A read model answers the same queries, and the queue is gone",
            ),
            answer(
                "Nobody knows why an account has this balance.",
                "Event sourcing: store every change as an event, and derive the balance from the events.",
                "event-sourcing",
                "What was the balance at 0.5 s?",
            ),
            answer(
                "A request is slow, and nobody knows where.",
                "Distributed tracing: propagate the trace context with every call.",
                "tracing",
                "The slow span: the database is found to be the cause",
            ),
        ],
    },
    Guide {
        name: "Which consistency?",
        summary: "Read from the top and stop at your first yes. Models further down are cheaper \
                  and guarantee less.",
        answers: &[
            answer(
                "Do several values have to change together, such as two balances?",
                "Strong consistency with transactions. Transactions wait for each other’s locks.",
                "strong",
                "Without locks, one transfer overwrites the other, and money appears",
            ),
            answer(
                "Would it cost money if somebody read a stale value, such as a seat that is already sold?",
                "Linearizable reads and writes. In a partition, the minority side rejects requests.",
                "cap",
                "Both sides sell the last seat",
            ),
            answer(
                "Do users have to see their own changes immediately?",
                "Session guarantees, such as read-your-writes. Other users may see a change later.",
                "session",
                "Without sessions: a profile edit vanishes on refresh",
            ),
            answer(
                "Would it be confusing to see a reply before the message it replies to?",
                "Causal consistency. Replicas hold a write back until they have its dependencies.",
                "causal",
                "Without the dependency check a reply appears before its parent",
            ),
            answer(
                "Do people change the same thing at the same time, or offline?",
                "Conflict-free replicated data types (CRDTs). All replicas merge changes in the same way.",
                "crdt",
                "Two people type into one text on both sides of a partition",
            ),
            answer(
                "Is a stale read acceptable, but not a lost write?",
                "Leaderless quorums. The quorum sizes R and W determine how often a read is stale.",
                "quorum",
                "R + W > N: a read meets the last write at a replica",
            ),
            answer(
                "Is it enough that all replicas eventually agree?",
                "Eventual consistency. It is always available, and needs no coordination.",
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
