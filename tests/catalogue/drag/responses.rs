//! The responses that users got, read from the history or from the table of events. Nothing here uses the ledger.

use kernel::history::{Call, Operation, Outcome};
use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;

/// How a request has ended for its user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// With the real response, which may be no.
    Served,
    /// With an error, a timeout, a rejection or a fallback.
    Unserved,
    /// In a way that can fairly be called either, such as a serialization failure.
    Debatable,
}

#[derive(Clone, Copy, Debug)]
pub struct Response {
    pub client: NodeId,
    pub record: RecordId,
    pub ending: Ending,
    /// When its request began, to a millisecond, if the records say so.
    pub began: Option<Time>,
    /// Only the history says this.
    pub is_read: Option<bool>,
}

/// A kind of record, with the start of its text.
#[derive(Clone, Copy)]
pub enum Signal {
    Sends(&'static str),
    Receives(&'static str),
    Measures(&'static str),
    Notes(&'static str),
    Invokes,
}

impl Signal {
    /// The rest of the text of a line that matches.
    pub fn strip(self, line: &Line) -> Option<&str> {
        match (self, line.data.what) {
            (Signal::Sends(start), EventKind::Sent { copy: 0, .. })
            | (Signal::Receives(start), EventKind::Delivered { .. })
            | (Signal::Measures(start), EventKind::Measured { .. })
            | (Signal::Notes(start), EventKind::Noted(_)) => line.text.strip_prefix(start),
            (Signal::Invokes, EventKind::Invoked(_)) => Some(&line.text),
            _ => None,
        }
    }
}

/// Where the responses of a pattern are.
#[derive(Clone, Copy)]
pub enum Source {
    /// The operations of the history with such a call. Those that begin and end together are one request.
    History(fn(&Call) -> bool),
    /// Records at the client.
    Events { served: &'static [Signal], unserved: &'static [Signal] },
    /// A replica applies each request itself, immediately.
    Local,
    /// Clients ask again until they are served, so the records do not distinguish a new request from a retry.
    Polling { asks: Signal, served: Signal },
    /// No user waits for anything, as in an election.
    Nothing,
}

impl Source {
    pub fn of(sim: &dyn Sim) -> Source {
        use Signal::{Measures, Notes, Receives, Sends};
        let events = |served, unserved| Source::Events { served, unserved };
        let polling = |asks, served| Source::Polling { asks, served };

        match if sim.language().is_some() { "design" } else { sim.info().id } {
            "causal" | "crdt" | "eventual" => Source::Local,
            "circuit-breaker" => events(
                &[Measures("served")],
                &[
                    Measures("fallbacks"),
                    Measures("failed"),
                    Measures("turned away"),
                    Measures("not answered"),
                ],
            ),
            // A node reads each write back, for the checks.
            "clocks" => Source::History(|call| !matches!(call, Call::Read(_))),
            "design" | "tracing" => events(&[Measures("answered")], &[Measures("failed")]),
            "fencing" => events(&[Sends("Release")], &[Notes("is fenced off")]),
            "kraft" => polling(Sends("Read"), Receives("Records")),
            "lease" => polling(Sends("Request"), Receives("Granted")),
            "load-balancer" => {
                events(&[Measures("requests served")], &[Measures("requests with an error")])
            }
            "paxos" => polling(Sends("Prepare"), Measures("informed: 1")),
            "rate-limiter" => events(&[Receives("Admitted")], &[Receives("Rejected")]),
            "redis-lock" => {
                events(&[Measures("increments done")], &[Notes("gives up"), Notes("is fenced off")])
            }
            "redlock" => events(&[Measures("holders: 0")], &[Notes("stops")]),
            "service-discovery" => {
                events(&[Measures("calls answered")], &[Measures("calls failed")])
            }
            "sharding" => events(&[Measures("latency of a")], &[]),
            "split-brain" => events(&[Notes("commits")], &[Notes("gives up")]),
            // Plain writes open the accounts.
            "strong" => Source::History(|call| !matches!(call, Call::Write(..))),
            _ if sim.history().is_empty() => Source::Nothing,
            _ => Source::History(|_| true),
        }
    }

    /// The responses up to the cursor.
    pub fn responses(self, sim: &mut dyn Sim) -> Vec<Response> {
        match self {
            Source::History(is_request) => in_history(sim, is_request),
            Source::Events { served, unserved } => in_events(&lines(sim), served, unserved),
            Source::Polling { served, .. } => in_events(&lines(sim), &[served], &[]),
            Source::Local => {
                let requests = sim.workload().iter();
                requests
                    .map(|request| response(request.node, request.record, Ending::Served))
                    .collect()
            }
            Source::Nothing => Vec::new(),
        }
    }
}

pub fn lines(sim: &mut dyn Sim) -> Vec<Line> {
    sim.lines(0..sim.position())
}

/// The record of each request that a client has made without an input. Those of polling clients include retries.
pub fn automatic_requests(sim: &mut dyn Sim, source: Source) -> Vec<RecordId> {
    let signal = match (source, sim.info().id) {
        (Source::Nothing, _) => return Vec::new(),
        (Source::Polling { asks, .. }, _) => asks,
        // Each of the limiters that run side by side gets its own request.
        (_, "rate-limiter") => Signal::Sends("Request"),
        // A client also calls when its connection is reset.
        (_, "retry") => Signal::Invokes,
        _ => return sim.workload().iter().map(|request| request.record).collect(),
    };

    let lines = lines(sim);
    let is_input = |line: &Line| {
        lines
            .get(line.data.cause.index())
            .is_some_and(|cause| matches!(cause.data.what, EventKind::Acted(_)))
    };
    lines
        .iter()
        .filter(|line| signal.strip(line).is_some() && !is_input(line))
        .map(|line| line.record)
        .collect()
}

fn response(client: NodeId, record: RecordId, ending: Ending) -> Response {
    Response { client, record, ending, began: None, is_read: None }
}

fn in_history(sim: &dyn Sim, is_request: fn(&Call) -> bool) -> Vec<Response> {
    let record = |id: RecordId| sim.records()[id.index()];
    let mut operations: Vec<&Operation> =
        sim.history().iter().filter(|operation| is_request(&operation.call)).collect();
    operations.dedup_by_key(|operation| {
        let end = operation.answer.as_ref().map(|(id, _)| record(*id).cause);
        (operation.client, record(operation.invoked).cause, end)
    });

    let answered = operations.into_iter().filter_map(|operation| {
        let (id, outcome) = operation.answer.as_ref()?;
        let ending = match outcome {
            Outcome::Refused if sim.info().id == "isolation" => Ending::Debatable,
            Outcome::Done(_) | Outcome::Listed(_) | Outcome::Refused => Ending::Served,
            Outcome::Failed | Outcome::Unknown => Ending::Unserved,
        };
        Some(Response {
            began: Some(record(operation.invoked).at),
            is_read: Some(matches!(operation.call, Call::Read(_))),
            ..response(operation.client, *id, ending)
        })
    });
    answered.collect()
}

fn in_events(lines: &[Line], served: &[Signal], unserved: &[Signal]) -> Vec<Response> {
    let responses = lines.iter().filter_map(|line| {
        let is_among =
            |signals: &[Signal]| signals.iter().any(|signal| signal.strip(line).is_some());
        let is_served = is_among(served);
        if !is_served && !is_among(unserved) {
            return None;
        }

        // A node that boots reports its totals again.
        let cause = lines
            .get(line.data.cause.index())
            .filter(|cause| cause.data.what != EventKind::Booted)?;
        // A design's own answer, such as “sold out”, travels as an error.
        let is_declined = matches!(cause.text.as_str(), "error rejected" | "error duplicate key");
        let ending = if is_served || is_declined { Ending::Served } else { Ending::Unserved };

        Some(Response {
            began: began(lines, line),
            ..response(line.data.node, line.record, ending)
        })
    });
    let mut responses: Vec<Response> = responses.collect();

    // Work that is cut short is noted, and then ends like any other.
    responses.dedup_by(|later, earlier| {
        let [later, earlier] = [later.record, earlier.record].map(|id| lines[id.index()].data);
        later.cause == earlier.cause && matches!(earlier.what, EventKind::Noted(_))
    });
    responses
}

/// When the request of a response began: by the latency that the client measures next, or by the message's label.
fn began(lines: &[Line], response: &Line) -> Option<Time> {
    if matches!(response.data.what, EventKind::Delivered { .. }) {
        let (_, label) = response.text.split_once(' ')?;
        let mut earlier = lines[..response.record.index()].iter();
        let request = earlier.rfind(|line| {
            line.data.node == response.data.node
                && Signal::Sends("Request ").strip(line) == Some(label)
        });
        return request.map(|line| line.at);
    }

    let next = lines.get(response.record.index() + 1)?;
    let metrics = ["latency: ", "time of a request: "];
    let latency = metrics.into_iter().find_map(|name| Signal::Measures(name).strip(next))?;
    Some(response.at - latency.parse::<Duration>().ok()?)
}
