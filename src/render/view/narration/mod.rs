//! Tells a run that no story tells: its actions in words, and a sentence about its state.
//!
//! The caption line, slides and exports share these sentences. Each caller says what nodes are called.

mod reason;
mod title;

use crate::stage::impairments;
use kernel::action::{Action, Link, LinkChange, Order, Timed};
use kernel::clock::ClockChange;
use kernel::demand::Demand;
use kernel::ids::{MessageId, Names, NodeId};
use kernel::prose::{self, list_at_most};
use kernel::time::{Duration, Time};
use language::input::{Fault, Input};
use language::input_of;
use pattern::sides::Sides;
pub use reason::{Chip, chips, fault_lines, faults, reason, tested_reason};
use run::Sim;
use run::entry::Entry;
use run::faults;
use run::idle::idle;
use scenario::Scenario;
pub use title::title;

/// A longer list of nodes or links ends with the number of the rest.
const LISTED_MAX: usize = 5;

/// An action in words, or the same action on several nodes or links at once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Narrated {
    /// When it happens.
    pub at: Time,
    /// What happens.
    pub text: String,
    /// Whether it is a fault or the end of one, rather than a request.
    pub is_fault: bool,
}

/// The actions of a scenario up to a time. Those that have had no effect in its run say so.
pub fn actions(scenario: &Scenario, sim: &dyn Sim, to: Time) -> Vec<Narrated> {
    let narrator = Narrator::of(scenario, sim.names());
    let idle = idle(sim, Time::NEVER);
    let past = &sim.actions()[..sim.actions().partition_point(|timed| timed.at <= to)];

    let mut narrated = Vec::new();
    let mut indexes = 0..0;
    for batch in past.chunk_by(are_one_action) {
        indexes = indexes.end..indexes.end + batch.len();
        let mut text = narrator.batch(batch);
        if let Some(missed) = idle.iter().find(|action| indexes.contains(&action.index)) {
            text += &format!(" (no effect: {})", missed.why);
        }
        let is_fault = !faults::is_request(&batch[0].action, &sim.fault_model());
        narrated.push(Narrated { at: batch[0].at, text, is_fault });
    }
    narrated
}

/// The actions of a scenario with their times, without running it.
pub fn clauses(scenario: &Scenario) -> Vec<(Time, String)> {
    let Ok(names) = scenario.names() else { return Vec::new() };
    let narrator = Narrator::of(scenario, &names);
    let batches = scenario.setup.actions.chunk_by(are_one_action);
    batches.map(|batch| (batch[0].at, narrator.batch(batch))).collect()
}

/// A line that names a group becomes an input for each node, or a change of each link.
fn are_one_action(a: &Timed, b: &Timed) -> bool {
    let is_alike = match (&a.action, &b.action) {
        (Action::Input(one, text), Action::Input(next, same)) => one < next && text == same,
        (Action::Shape(_, change), Action::Shape(_, same)) => change == same,
        (Action::Clock(one, change), Action::Clock(next, same)) => one < next && change == same,
        _ => false,
    };
    a.at == b.at && is_alike
}

/// Puts actions into words.
pub struct Narrator<'a> {
    names: &'a Names,
    sides: Sides,
    /// The pattern of a design, which can read its inputs.
    pattern: Option<&'static Entry>,
}

impl<'a> Narrator<'a> {
    /// The narrator of a scenario with these nodes.
    pub fn of(scenario: &Scenario, names: &'a Names) -> Narrator<'a> {
        Narrator {
            names,
            sides: scenario::sides::with_groups(scenario),
            pattern: Some(scenario.pattern),
        }
    }

    /// The narrator of a run of a pattern, for sentences.
    pub(crate) fn of_pattern(sim: &'a dyn Sim) -> Narrator<'a> {
        Narrator { names: sim.labels().nouns(), sides: sim.labels().sides.clone(), pattern: None }
    }

    /// A clause for each action, or for the same action on several nodes or links.
    pub(crate) fn clauses(&self, actions: &[Timed]) -> Vec<String> {
        actions.chunk_by(are_one_action).map(|batch| self.batch(batch)).collect()
    }

    /// Some nodes with the verb that agrees with them, such as `n0 is`.
    pub(crate) fn are(&self, nodes: &[NodeId]) -> String {
        self.clause(nodes, "is", "are")
    }

    /// An action as a clause: `n0 and n1 crash`.
    pub fn action(&self, Timed { at, action }: &Timed) -> String {
        match action {
            Action::Crash(nodes) => self.clause(nodes, "crashes", "crash"),
            Action::Restart(nodes) => self.clause(nodes, "restarts", "restart"),
            Action::Pause(nodes) => self.clause(nodes, "pauses", "pause"),
            Action::Resume(nodes) => self.clause(nodes, "resumes", "resume"),
            Action::Wipe(nodes) => self.clause(nodes, "loses its", "lose their") + " data on disk",
            Action::Slow(nodes, Duration(0)) => self.are(nodes) + " no longer slow",
            Action::Slow(nodes, by) => {
                let time = prose::exact_duration(*by);
                format!("{} down to {time} per event", self.clause(nodes, "slows", "slow"))
            }
            Action::Partition(sides) => self.partition(*at, sides),
            Action::Cut(links) => self.links(links, "is cut", "are cut"),
            Action::Heal(links) if links.is_empty() => "the network heals".into(),
            Action::Heal(links) => self.links(links, "is restored", "are restored"),
            Action::Shape(link, change) => self.shape(&[*link], change),
            Action::Drop(id) => format!("{} is dropped", self.message(id)),
            Action::Delay(id, by) => {
                format!("{} is delayed by {}", self.message(id), prose::exact_duration(*by))
            }
            Action::Duplicate(id) => format!("{} is duplicated", self.message(id)),
            Action::Deliver(id) => format!("{} is delivered immediately", self.message(id)),
            Action::Input(node, text) => self.input(&[*node], text),
            Action::Clock(node, change) => self.clock(&[*node], change),
            Action::Fire(node, timer) => {
                format!("the {timer} timer of {} fires early", self.names.of(*node))
            }
            Action::Clog(nodes) => format!("messages to and from {} are held", self.list(nodes)),
            Action::Unclog(nodes) => {
                format!("messages to and from {} are released", self.list(nodes))
            }
            Action::Swizzle(nodes, over) => format!(
                "messages to and from {} are held and released in random order over {over}",
                self.list(nodes)
            ),
        }
    }

    /// Actions that [`are_one_action`].
    fn batch(&self, batch: &[Timed]) -> String {
        let mut nodes = Vec::new();
        let mut links = Vec::new();
        for timed in batch {
            match timed.action {
                Action::Input(node, _) | Action::Clock(node, _) => nodes.push(node),
                Action::Shape(link, _) => links.push(link),
                _ => {}
            }
        }

        match &batch[0].action {
            Action::Input(_, text) => self.input(&nodes, text),
            Action::Shape(_, change) => self.shape(&links, change),
            Action::Clock(_, change) => self.clock(&nodes, change),
            _ => self.action(&batch[0]),
        }
    }

    fn partition(&self, at: Time, sides: &[Vec<NodeId>]) -> String {
        if sides.len() != 2 && !self.sides.is_clear(at, sides) {
            let text = format!("the network splits into {}", prose::count(sides.len(), "group"));
            if sides.len() > LISTED_MAX {
                return text;
            }
            let lists: Vec<String> = sides.iter().map(|side| self.list(side)).collect();
            return format!("{text}: {}", lists.join("; "));
        }

        let names = self.terms(&self.sides.cut_off(at, sides));
        let is_one = names.len() == 1;
        let mut text = format!("{} {} cut off", joined(names), if is_one { "is" } else { "are" });
        // A node on no side reaches all of them.
        let is_complete = sides.concat().len() == self.names.0.len();
        if !is_complete {
            text += &format!(" from {}", self.list(&sides[self.sides.main(at, sides)]));
        } else if !is_one {
            text += " from the others";
        }
        if sides.len() > 2 {
            text += &format!(", in {} separate groups", sides.len() - 1);
        }
        text
    }

    fn input(&self, nodes: &[NodeId], text: &str) -> String {
        match Demand::of(text) {
            Some(demand) if demand.is_on() => {
                let [every, deadline] = [demand.every, demand.deadline].map(prose::duration);
                return format!(
                    "a user arrives at {} every {every}, with a deadline of {deadline}",
                    self.list(nodes)
                );
            }
            Some(_) => return format!("the traffic at {} stops", self.list(nodes)),
            None => {}
        }
        let typed = self.pattern.and_then(|pattern| input_of(pattern, text));
        (typed.and_then(|input| self.input_of_design(nodes, &input)))
            .unwrap_or_else(|| format!("{} told to {text}", self.clause(nodes, "is", "are")))
    }

    fn input_of_design(&self, nodes: &[NodeId], input: &Input) -> Option<String> {
        let clause = |singular, plural| self.clause(nodes, singular, plural);
        let who = self.list(nodes);
        Some(match input {
            Input::Fault(fault, operation) => {
                let scope =
                    operation.as_ref().map(|name| format!(" for {name}")).unwrap_or_default();
                let told = match fault {
                    Fault::Latency(delay) => {
                        format!("{} {delay} per step", clause("now takes", "now take"))
                    }
                    Fault::Errors(share, _) => {
                        format!("{} {share} of the requests", clause("now fails", "now fail"))
                    }
                    Fault::Limit(rate) => {
                        format!("{} only {rate}", clause("now admits", "now admit"))
                    }
                };
                told + &scope
            }
            Input::Step(fault) => format!("a fault waits for the next request at {who}: {fault}"),
            Input::Rate(rate) => format!("requests from {who} now arrive at {rate}"),
            Input::Traffic(by) => {
                format!("traffic from {who} is now {} times the usual", by.number())
            }
            Input::ReadOnly => clause("turns read-only", "turn read-only"),
            Input::Reset => clause("is back to normal", "are back to normal"),
            Input::Flush => clause("is flushed", "are flushed"),
            Input::Deploy => format!("a rolling deploy of {who} begins"),
            Input::Scale(replicas) => {
                format!("{who} is scaled to {}", prose::count(*replicas, "replica"))
            }
            Input::Promote => clause("is promoted to primary", "are promoted to primary"),
            Input::Rebuild => format!("{who} is emptied, to be rebuilt from its log"),
            Input::Kill => clause("is killed", "are killed"),
            Input::Start => clause("starts again", "start again"),
            Input::Request => clause("sends one request", "each send one request"),
            Input::Stop => clause("stops sending requests", "stop sending requests"),
            Input::Warm => return None,
        })
    }

    fn clock(&self, nodes: &[NodeId], change: &ClockChange) -> String {
        let offset = change.offset.map(|offset| format!("an offset of {offset}"));
        let drift = change.drift.map(|drift| format!("a drift of {}", impairments::rate(drift)));
        let settings = joined(offset.into_iter().chain(drift).collect());
        let (clocks, have) = if nodes.len() == 1 { ("clock", "has") } else { ("clocks", "have") };
        format!("the {clocks} of {} now {have} {settings}", self.list(nodes))
    }

    fn shape(&self, links: &[Link], change: &LinkChange) -> String {
        if let LinkChange { loss: Some(share), latency: None, duplication: None, order: None } =
            change
        {
            return match share.0 {
                0 => self.links(links, "stops", "stop") + " losing messages",
                _ => format!("{} losing {share} of messages", self.links(links, "starts", "start")),
            };
        }
        let settings = [
            change
                .latency
                .map(|latency| format!("a latency of {}", faults::latency_in_words(latency))),
            change.loss.map(|share| format!("{share} loss")),
            change.duplication.map(|share| format!("{share} duplication")),
            change.order.map(|order| match order {
                Order::Any => "unordered delivery".into(),
                Order::Fifo => "FIFO delivery".into(),
            }),
        ];
        let settings = joined(settings.into_iter().flatten().collect());
        format!("{} {settings}", self.links(links, "now has", "now have"))
    }

    fn message(&self, id: &MessageId) -> String {
        format!("a message from {} to {}", self.names.of(id.from), self.names.of(id.to))
    }

    /// Links with the verb that agrees with them. Those from all of one group to all of another are named together.
    fn links(&self, links: &[Link], singular: &str, plural: &str) -> String {
        let way = |from: &str, to: &str, both: bool| match both {
            true => format!("between {from} and {to}"),
            false => format!("from {from} to {to}"),
        };
        let ends = |end: fn(&Link) -> NodeId| -> Vec<NodeId> {
            self.names.ids().filter(|id| links.iter().any(|link| end(link) == *id)).collect()
        };
        let (senders, receivers) = (ends(|link| link.from), ends(|link| link.to));
        let is_complete = senders.len() * receivers.len() == links.len()
            && links.iter().all(|link| link.both == links[0].both);

        let single = |link: &Link| way(self.names.of(link.from), self.names.of(link.to), link.both);
        let ways = match (&self.terms(&senders)[..], &self.terms(&receivers)[..]) {
            ([from], [to]) if is_complete => way(from, to, links[0].both),
            ([from], to) if is_complete && !links[0].both => way(from, &joined(to.to_vec()), false),
            ([from], _) if is_complete => format!("connecting {from} to {}", self.list(&receivers)),
            _ => joined(links.iter().map(single).collect()),
        };
        match links {
            [_] => format!("the link {ways} {singular}"),
            _ => format!("the links {ways} {plural}"),
        }
    }

    /// Nodes with the verb that agrees with them.
    fn clause(&self, nodes: &[NodeId], singular: &str, plural: &str) -> String {
        let terms = self.terms(nodes);
        let verb = if terms.len() == 1 { singular } else { plural };
        format!("{} {verb}", joined(terms))
    }

    fn list(&self, nodes: &[NodeId]) -> String {
        joined(self.terms(nodes))
    }

    /// The names of nodes, or of the largest groups that they form.
    fn terms(&self, nodes: &[NodeId]) -> Vec<String> {
        self.sides.terms(nodes, self.names)
    }
}

/// `a, b and c`.
fn joined(items: Vec<String>) -> String {
    list_at_most(&items, LISTED_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each case is an action and its words, with `=>` between them.
    fn check(header: &str, cases: &str) {
        for case in cases.lines() {
            let (action, expected) = case.trim().split_once(" => ").expect("a case");
            let text = format!("faultline 2\n{header}\nat 1ms {action}\n");
            let scenario = Scenario::parse(&text, catalogue::ALL).expect("a scenario");
            let mut sim = scenario.start().expect("a run");
            sim.seek(Time(2_000)).expect("in range");

            let narrated = actions(&scenario, &*sim, sim.now());
            let texts: Vec<&str> = narrated.iter().map(|action| &*action.text).collect();
            assert_eq!(texts, [expected]);
        }
    }

    #[test]
    fn faults_are_told_in_words() {
        check(
            "pattern raft nodes=7",
            "crash n0 => n0 crashes
             pause n0 n1 n2 => n0, n1 and n2 pause
             crash n0 n1 n2 n3 n4 n5 => n0, n1, n2, n3 and 2 more crash
             restart n0 => n0 restarts (no effect: n0 is not down)
             partition n1 | n0 n2 n3 n4 n5 n6 c0 => n1 is cut off
             partition n2 n3 n4 n5 n6 c0 | n0 n1 => n0 and n1 are cut off from the others
             partition n0 | n1 n2 => n0 is cut off from n1 and n2
             partition c0 | n0 => c0 is cut off from n0
             partition n0 | c0 => c0 is cut off from n0
             partition n0 | n1 n2 | n3 => n0 and n3 are cut off from n1 and n2, in 2 separate groups
             partition n0 | n1 n2 | n3 n4 => the network splits into 3 groups: n0; n1 and n2; n3 and n4
             partition n0 | n1 | n2 | n3 | n4 | n5 => the network splits into 6 groups
             cut n0>n1 => the link from n0 to n1 is cut
             cut n0-n1 n0-n2 => the links connecting n0 to n1 and n2 are cut
             cut n0-n1 n2>n3 => the links between n0 and n1 and from n2 to n3 are cut
             link n0-n1 loss=5% => the link between n0 and n1 starts losing 5% of messages
             slow n0 by 10ms => n0 slows down to 10 ms per event",
        );
    }

    #[test]
    fn the_faults_of_a_design_name_its_blocks() {
        check(
            "pattern design\nload users open 1/s\n  do api.get\n\
             service api replicas=3\n  on get: pay.charge\n\
             service pay replicas=2\n  on charge: work 1ms",
            "crash api => api crashes
             crash api1 pay => api1 and pay crash
             isolate api => api is cut off
             isolate api pay => api and pay are cut off from the others
             isolate users api => users and api are cut off from the others
             partition pay | users api => pay is cut off
             partition api pay0 | users pay1 => api and pay0 are cut off from the others
             input pay latency 2s => pay now takes 2s per step
             input pay errors 50% on charge => pay now fails 50% of the requests for charge
             link api>pay latency=1s => the links from api to pay now have a latency of 1 s",
        );
    }
}
