//! The requests that wait, and the totals of those that have ended.

use std::collections::VecDeque;
use std::mem::take;

use kernel::effect::Report;
use kernel::history::{self, Call};
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::time::{Duration, Time};

use super::{
    Backlog, Class, Event, Failures, Gaps, InputRequests, Leadership, Outcome, Outcomes, Series,
};
use crate::statistics::Histogram;

/// The most waiting requests that are remembered, which are 8 MB. Beyond that, a new request displaces an old one of
/// its client, which then counts as waiting forever.
pub(super) const REMEMBERED_MAX: u64 = 200_000;
/// A request is overdue after this many times the median latency, which is beyond the spread of the default network.
const OVERDUE_FACTOR: u64 = 4;
/// Where requests are slow and vary little, it is overdue sooner: after this many times the slowest success.
const SLOWEST_FACTOR: u64 = 2;
/// No request is overdue sooner, so that a single retry or an election raises no alarm.
pub const OVERDUE_MIN: Duration = Duration::millis(500);

/// A request without an outcome.
#[derive(Clone, Copy, Debug)]
pub struct Waiting {
    pub client: NodeId,
    pub class: Class,
    /// When it was wanted.
    pub since: Time,
    /// Its number among all requests.
    serial: u64,
    key: u64,
    /// The index of the input that made it.
    input: Option<u32>,
    /// Whether it was entered in its client's [`Attended`] requests. It only waits while it is there.
    is_attended: bool,
}

/// Begun requests in the order of their keys. Keys mostly ascend, so changes are near the ends.
#[derive(Clone, Default)]
struct Begun(VecDeque<Waiting>);

impl Begun {
    fn find(&self, key: u64) -> Result<usize, usize> {
        if self.0.back().is_none_or(|last| last.key < key) {
            return Err(self.0.len());
        }
        self.0.binary_search_by_key(&key, |request| request.key)
    }

    fn remove(&mut self, key: u64) -> Option<Waiting> {
        self.0.remove(self.find(key).ok()?)
    }

    /// Adds a request, and returns whether another one was forgotten for it.
    fn insert(&mut self, request: Waiting, is_full: bool) -> bool {
        // The first one stays, because it has the longest wait.
        let can_forget = |second: &Waiting| !second.is_attended;
        let has_forgotten =
            is_full && self.0.get(1).is_some_and(can_forget) && self.0.remove(1).is_some();
        let (Ok(index) | Err(index)) = self.find(request.key);
        self.0.insert(index, request);
        has_forgotten
    }
}

/// The requests that a node with a demand has taken, and whose users have not given up, the oldest first. The node's own
/// lists have another order, so a deadline would have to search them.
#[derive(Clone, Default)]
pub(super) struct Attended(VecDeque<Waiting>);

impl Attended {
    fn find(&self, request: &Waiting) -> Result<usize, usize> {
        self.0.binary_search_by_key(&request.serial, |other| other.serial)
    }

    fn insert(&mut self, request: Waiting) {
        let (Ok(index) | Err(index)) = self.find(&request);
        self.0.insert(index, request);
    }

    /// False if its user has given up.
    fn remove(&mut self, request: &Waiting) -> bool {
        self.find(request).is_ok_and(|index| self.0.remove(index).is_some())
    }

    /// Removes a request that was wanted at this time.
    pub(super) fn remove_wanted_at(&mut self, since: Time) -> Option<Waiting> {
        self.0.remove(self.0.binary_search_by_key(&since, |request| request.since).ok()?)
    }
}

#[derive(Clone, Default)]
pub(super) struct Client {
    /// The users of a demand who wait for their turn.
    pub(super) arrived: VecDeque<Waiting>,
    /// Since when some user has waited there without a break.
    pub(super) queue_since: Time,
    /// `None` until the first user of a demand arrives.
    pub(super) attended: Option<Attended>,
    queued: VecDeque<Waiting>,
    begun: Begun,
    /// How many requests it has queued or begun, here or among the operations.
    pub(super) unfinished: u32,
    /// When it began its first request after its last outcome.
    unanswered_since: Option<Time>,
    survives_crashes: bool,
    pub(super) has_asked: bool,
}

/// The requests of all users of a run.
#[derive(Clone)]
pub struct Ledger {
    /// The event that is being handled, its index among the inputs, and how many of its reports have been read.
    pub(super) event: Event,
    input: Option<u32>,
    reports_read: usize,
    /// Whether the next request of the event is that of a user who has arrived.
    pub(super) is_turn: bool,

    pub(super) clients: Vec<Client>,
    /// These are not kept by client, because any node can complete an operation.
    operations: Begun,
    forgotten: u64,

    outcomes: Outcomes,
    failures: Option<Failures>,
    first_success: Option<Event>,
    latency: Histogram,
    last_slow_success: Option<Time>,
    oldest_slow: Option<(Waiting, Time)>,
    allowed_latency: Duration,
    gaps: [Gaps; Class::ALL.len()],
    inputs: Vec<InputRequests>,
    request_backlog: Backlog,
    backlogs: Vec<Backlog>,
    series: Series,
    pub(crate) leadership: Leadership,
    pub(crate) is_closed_loop: bool,
}

impl Default for Ledger {
    fn default() -> Ledger {
        Ledger {
            event: Event { node: NodeId(0), at: Time::ZERO, record: RecordId(0) },
            input: None,
            reports_read: 0,
            is_turn: false,
            clients: Vec::new(),
            operations: Begun::default(),
            forgotten: 0,
            outcomes: Outcomes::default(),
            failures: None,
            first_success: None,
            latency: Histogram::default(),
            last_slow_success: None,
            oldest_slow: None,
            allowed_latency: Duration::ZERO,
            gaps: Default::default(),
            inputs: Vec::new(),
            request_backlog: Backlog::of("waiting request"),
            backlogs: Vec::new(),
            series: Series::default(),
            leadership: Leadership::default(),
            is_closed_loop: false,
        }
    }
}

impl Ledger {
    pub fn outcomes(&self) -> Outcomes {
        self.outcomes
    }

    pub fn failures(&self) -> Option<Failures> {
        self.failures
    }

    /// The event in which a request was first served.
    pub fn first_success(&self) -> Option<Event> {
        self.first_success
    }

    /// When a request was last served after more than [`OVERDUE_MIN`].
    pub fn last_slow_success(&self) -> Option<Time> {
        self.last_slow_success
    }

    /// The oldest of those requests, and when it was served.
    pub fn oldest_slow(&self) -> Option<(Waiting, Time)> {
        self.oldest_slow
    }

    /// The latencies of the requests that were served.
    pub fn latency(&self) -> &Histogram {
        &self.latency
    }

    /// The requests that wait, apart from the [`forgotten`](Ledger::forgotten) ones.
    pub fn waiting(&self) -> impl Iterator<Item = &Waiting> {
        let clients = self.clients.iter();
        let lists = clients.flat_map(|client| [&client.begun.0, &client.queued, &client.arrived]);
        lists.chain([&self.operations.0]).flatten().filter(|request| {
            let attended = self.clients[request.client.index()].attended.as_ref();
            !request.is_attended || attended.is_some_and(|list| list.find(request).is_ok())
        })
    }

    pub fn series(&self) -> &Series {
        &self.series
    }

    pub fn leadership(&self) -> &Leadership {
        &self.leadership
    }

    /// Whether nodes have made requests by themselves. Such a workload stops while its node waits or is down.
    pub fn is_closed_loop(&self) -> bool {
        self.is_closed_loop
    }

    /// How many old requests were still waiting when the ledger had no more room for them.
    pub fn forgotten(&self) -> u64 {
        self.forgotten
    }

    /// How long a request can wait and still be merely in flight.
    pub fn overdue_after(&self) -> Duration {
        let median = self.latency.quantile(500).unwrap_or_default();
        let unusual = (median * OVERDUE_FACTOR).min(self.latency.max() * SLOWEST_FACTOR);
        unusual.max(OVERDUE_MIN).max(self.allowed_latency)
    }

    /// The longest latency that a handler has declared to be normal.
    pub fn allowed_latency(&self) -> Duration {
        self.allowed_latency
    }

    /// Since when a node has asked without any outcome, if a response is overdue.
    pub fn unanswered_since(&self, node: NodeId, now: Time) -> Option<Time> {
        let since = self.clients.get(node.index())?.unanswered_since?;
        let waited = now.since(since);
        (waited > OVERDUE_MIN && waited > self.overdue_after()).then_some(since)
    }

    /// The gaps of reads, of writes, or of all requests.
    pub fn gaps(&self, class: Class) -> &Gaps {
        &self.gaps[class as usize]
    }

    /// All inputs that nodes have handled, in order.
    pub fn inputs(&self) -> &[InputRequests] {
        &self.inputs
    }

    /// The nodes that have begun a request.
    pub fn clients(&self) -> impl Iterator<Item = NodeId> {
        let nodes = self.clients.iter().enumerate().filter(|(_, client)| client.has_asked);
        nodes.map(|(index, _)| NodeId(index as u16))
    }

    /// The number of waiting requests over time.
    pub fn request_backlog(&self) -> &Backlog {
        &self.request_backlog
    }

    /// The backlogs that handlers report.
    pub fn backlogs(&self) -> &[Backlog] {
        &self.backlogs
    }

    /// Takes the event whose handler makes the next entries.
    #[inline]
    pub(crate) fn begin_event(&mut self, event: Event) {
        self.event = event;
        self.input = None;
        self.reports_read = 0;
    }

    /// Notes that this event is an input. Those of a demand have no end, so they are not listed.
    pub(crate) fn begin_input(&mut self) {
        if self.is_turn {
            return;
        }
        self.input = Some(self.inputs.len() as u32);
        let outcomes = Outcomes::default();
        self.inputs.push(InputRequests { handled: self.event, begun: None, outcomes, ended: None });
    }

    /// Enters the operations among the handler's reports, each once.
    pub(crate) fn read_operations(&mut self, reports: &[Report]) {
        for report in reports.iter().skip(self.reports_read) {
            match report {
                Report::Invoke(operation, call) => {
                    let request = self.begin(operation.0.into(), call.into());
                    self.forgotten += u64::from(self.operations.insert(request, self.is_full()));
                }
                Report::Complete(operation, outcome) => {
                    self.close_operation(*operation, outcome.into());
                }
                _ => {}
            }
        }
        self.reports_read = reports.len();
    }

    /// Fails the requests that the node of this event loses in a crash.
    pub(crate) fn crash(&mut self) {
        let node = self.event.node;
        self.leadership.set(self.event.at, node, false);
        let Some(client) = self.clients.get_mut(node.index()) else { return };

        let mut lost = take(&mut client.queued);
        if !client.survives_crashes {
            lost.append(&mut client.begun.0);
            lost.extend(self.operations.0.iter().filter(|request| request.client == node));
            self.operations.0.retain(|request| request.client != node);
        }
        lost.into_iter().for_each(|request| self.end(request, Outcome::Failed));
    }

    /// Drops the work that a node has lost with its disk.
    pub(crate) fn wipe(&mut self, node: NodeId) {
        self.backlogs.iter_mut().for_each(|backlog| backlog.drop_held_by(self.event.at, node));
    }

    pub(super) fn skip_next_report(&mut self) {
        self.reports_read += 1;
    }

    pub(super) fn survive_crashes(&mut self) {
        self.client().survives_crashes = true;
    }

    pub(super) fn allow(&mut self, latency: Duration) {
        self.allowed_latency = self.allowed_latency.max(latency);
    }

    pub(super) fn time_out(&mut self, deadline: Duration) {
        let now = self.event.at;
        let is_late = |request: &mut Waiting| now.since(request.since) >= deadline;
        // Giving up is no answer, so the node's wait for one goes on.
        let unanswered_since = self.client().unanswered_since;
        while let Some(request) = self.client().begun.0.pop_front_if(is_late) {
            self.end(request, Outcome::Failed);
        }
        self.client().unanswered_since = unanswered_since;
    }

    pub(super) fn enqueue(&mut self, class: Class) {
        let request = self.want(class);
        self.client().queued.push_back(request);
    }

    pub(super) fn open(&mut self, key: u64, class: Class) {
        if self.client().begun.find(key).is_err() {
            self.open_another(key, class);
        }
    }

    pub(super) fn open_another(&mut self, key: u64, class: Class) {
        let request = self.begin(key, class);
        let is_full = self.is_full();
        self.forgotten += u64::from(self.client().begun.insert(request, is_full));
    }

    pub(super) fn immediate(&mut self, class: Class, outcome: Outcome) {
        let request = self.begin(0, class);
        self.end(request, outcome);
    }

    pub(super) fn close(&mut self, client: NodeId, key: u64, outcome: Outcome) {
        let client = self.clients.get_mut(client.index());
        if let Some(request) = client.and_then(|client| client.begun.remove(key)) {
            self.end(request, outcome);
        }
    }

    pub(super) fn close_operation(&mut self, operation: OpId, outcome: Outcome) {
        if let Some(request) = self.operations.remove(operation.0.into()) {
            self.end(request, outcome);
        }
    }

    pub(super) fn backlog_mut(&mut self, noun: &'static str) -> &mut Backlog {
        match self.backlogs.iter().position(|backlog| backlog.noun == noun) {
            Some(index) => &mut self.backlogs[index],
            None => self.backlogs.push_mut(Backlog::of(noun)),
        }
    }

    /// The gaps in which a request of this class counts.
    fn gaps_with(&mut self, class: Class) -> impl Iterator<Item = &mut Gaps> {
        let all = self.gaps.iter_mut().zip(Class::ALL);
        all.filter_map(move |(gaps, of)| (of == class || of == Class::Request).then_some(gaps))
    }

    fn is_full(&self) -> bool {
        self.outcomes.waiting() - self.forgotten > REMEMBERED_MAX
    }

    /// The node of the event.
    pub(super) fn client(&mut self) -> &mut Client {
        let index = self.event.node.index();
        if self.clients.len() <= index {
            self.clients.resize_with(index + 1, Client::default);
        }
        &mut self.clients[index]
    }

    /// The request that the node takes on: that of the user whose turn it is, or else a new one.
    fn want(&mut self, class: Class) -> Waiting {
        let is_turn = take(&mut self.is_turn);
        let client = self.client();
        client.unfinished += 1;
        let queue_since = client.queue_since;
        let mut request = match client.arrived.pop_front_if(|_| is_turn) {
            Some(request) => {
                // Until now, it was only known to be some request. The users before it may have given up without a
                // turn, so the wait of its class began with theirs.
                if class != Class::Request {
                    self.gaps[class as usize].want(queue_since, request.serial);
                }
                Waiting { class, ..request }
            }
            None => self.count(class),
        };

        if let Some(attended) = &mut self.client().attended {
            request.is_attended = true;
            attended.insert(request);
        }
        request
    }

    /// Counts a new request.
    pub(super) fn count(&mut self, class: Class) -> Waiting {
        let Event { node, at, .. } = self.event;
        let serial = self.outcomes.requests;
        self.outcomes.requests += 1;
        self.gaps_with(class).for_each(|gaps| gaps.want(at, serial));
        self.request_backlog.resize(at, self.outcomes.waiting());
        self.series.want(at);

        if let Some(index) = self.input {
            let input = &mut self.inputs[index as usize];
            input.outcomes.requests += 1;
            input.ended = None;
        }
        let input = self.input;
        Waiting { client: node, class, since: at, serial, key: 0, input, is_attended: false }
    }

    /// The request that the node begins: the oldest in its queue, or else a new one.
    fn begin(&mut self, key: u64, class: Class) -> Waiting {
        let now = self.event.at;
        let client = self.client();
        client.has_asked = true;
        client.unanswered_since.get_or_insert(now);
        let queued = client.queued.pop_front();
        let request = queued.unwrap_or_else(|| self.want(class));
        if let Some(index) = request.input {
            self.inputs[index as usize].begun.get_or_insert(self.event);
        }
        Waiting { key, ..request }
    }

    /// The node has finished a request.
    fn end(&mut self, request: Waiting, outcome: Outcome) {
        let client = &mut self.clients[request.client.index()];
        client.unfinished -= 1;
        client.unanswered_since = None;
        // A user who has given up was counted as failed, however the node finishes the request.
        let attended = client.attended.as_mut();
        if !request.is_attended || attended.is_some_and(|list| list.remove(&request)) {
            self.settle(request, outcome);
        }
    }

    /// Counts the outcome that the user of a request has got.
    pub(super) fn settle(&mut self, request: Waiting, outcome: Outcome) {
        let now = self.event.at;
        self.outcomes.add(outcome);
        self.series.end(request.since, now, outcome);
        if outcome.is_served() {
            let latency = now.since(request.since);
            self.latency.record(latency);
            self.first_success.get_or_insert(self.event);
            if latency > OVERDUE_MIN {
                self.last_slow_success = Some(now);
                let older = self.oldest_slow.filter(|(other, _)| other.since <= request.since);
                self.oldest_slow = older.or(Some((request, now)));
            }
        }
        if !matches!(outcome, Outcome::Succeeded | Outcome::Declined) {
            let first = Failures {
                first_wanted: request.since,
                first_client: request.client,
                first_outcome: outcome,
                first_event: self.event,
                last: now,
            };
            self.failures.get_or_insert(first).last = now;
        }
        for gaps in self.gaps_with(request.class) {
            gaps.end(now, request.serial, outcome.is_served());
        }
        self.request_backlog.resize(now, self.outcomes.waiting());

        if let Some(index) = request.input {
            let input = &mut self.inputs[index as usize];
            input.outcomes.add(outcome);
            input.ended = (input.outcomes.waiting() == 0).then_some(self.event);
        }
    }
}

impl From<&Call> for Class {
    fn from(call: &Call) -> Class {
        match call {
            Call::Read(_) => Class::Read,
            Call::Acquire(_) | Call::Release(_) | Call::Dequeue(_) => Class::Request,
            Call::Write(..)
            | Call::CompareAndSet(..)
            | Call::Append(..)
            | Call::Enqueue(..)
            | Call::Add(..) => Class::Write,
        }
    }
}

impl From<&history::Outcome> for Outcome {
    fn from(outcome: &history::Outcome) -> Outcome {
        match outcome {
            history::Outcome::Done(_) | history::Outcome::Listed(_) => Outcome::Succeeded,
            history::Outcome::Refused => Outcome::Declined,
            history::Outcome::Failed | history::Outcome::Unknown => Outcome::Failed,
        }
    }
}
