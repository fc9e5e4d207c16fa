//! The results that a pattern exists to show, as the `sandbox` fence of its document declares them.
//!
//! ```text
//! result state p Blocked => {nodes} {is|are} blocked / {nodes} {was|were} blocked
//! result takeover n Leader => {node} takes over / {node} took over after {time}
//! ```
//!
//! The left side says when a run has the result, and the right side has its sentence in both tenses. The first result that
//! holds now wins, or else the first that has held. `src/patterns/README.md` lists the triggers.

use kernel::host::Status;
use kernel::ids::{NodeId, RecordId};
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use pattern::declare::Info;
use pattern::statistics::Statistics;
use pattern::telemetry::Reason;
use run::Sim;
use run::assessment::Assessment;
use run::faults::Episode;
use scenario::sandbox::Declaration;
use scenario::wording::captures;

use super::past::Past;
use super::{Evidence, Fact, Kind, Outcome, Purpose, Tone};

/// The records after this many of the latest faults are searched.
const SEARCHED_MAX: usize = 4;
/// How far back the state of a node is looked for. A small cluster makes this many records in ten minutes.
const STATE_SEARCH_MAX: u32 = 524_288;

#[derive(Clone, Debug)]
pub struct Declared {
    pub trigger: Trigger,
    pub present: String,
    pub past: String,
}

/// When a run has a result. Roles, states and metrics are given by their indexes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The property with this id is the gravest broken one, and its violation is a state that can end.
    Broken(String),
    /// The same for a violation that is an event, and so always past.
    Violated(String),
    /// The same for a known limitation that is the very point of the pattern, and so no alarm.
    Expected(String),
    /// A node of a role is in one of these states, or has been after a fault.
    State(u8, Vec<u8>),
    /// It has entered one after a fault. It may leave it at once, so this is always past.
    Entered(u8, Vec<u8>),
    /// A node that no fault has struck has left one after a fault.
    Left(u8, Vec<u8>),
    /// A fault has struck the node of a role that was in this state, and another one has entered it.
    Takeover(u8, u8),
    /// A node has made this note after a fault.
    Noted(String),
    /// A node has sent a message of this kind after a fault.
    Sent(u8),
    /// This metric has fallen after a fault.
    Fell(u8),
    /// Requests are served, and none has failed, although some nodes of this role are out.
    Without(u8),
    /// No request has succeeded for some time.
    Outage,
    Backlog,
    /// A healthy system has rejected requests.
    Limited,
    /// The circuit breaker of this edge of a design has opened. No document declares this.
    Breaker(usize),
}

/// A result that a run has.
#[derive(Clone, Debug)]
pub struct Shown {
    pub declared: Declared,
    /// Whether it holds at the cursor.
    pub is_current: bool,
    pub nodes: Vec<NodeId>,
    /// After a takeover: the node that was replaced, if it does not know that yet.
    pub deposed: Option<NodeId>,
    /// How long it has taken or lasted.
    pub time: Duration,
    /// The record at which it first held, if it has one.
    pub record: Option<RecordId>,
    /// The time from which on a rerun must have it to count as the same.
    pub(crate) since: Time,
}

/// The results of a pattern, in their order. A line that names nothing is left out, which a test notices.
pub fn declared_results(info: &Info) -> Vec<Declared> {
    let parse = |line: &str| {
        let (head, sentences) = line.split_once(" => ")?;
        let (present, past) = sentences.split_once(" / ")?;
        Some(Declared {
            trigger: Trigger::parse(head, info)?,
            present: present.into(),
            past: past.into(),
        })
    };
    Declaration::in_document(info.doc).lines("result").filter_map(parse).collect()
}

/// The events in which a pattern's safeguards act.
pub fn declared_safeguards(info: &Info) -> Vec<Trigger> {
    let declaration = Declaration::in_document(info.doc);
    declaration.lines("safeguard").filter_map(|line| Trigger::parse(line, info)).collect()
}

impl Trigger {
    fn parse(head: &str, info: &Info) -> Option<Trigger> {
        let (keyword, rest) = head.split_once(' ').unwrap_or((head, ""));
        let role =
            |prefix: &str| Some(info.roles.iter().position(|role| role.prefix == prefix)? as u8);
        let states = || {
            let (prefix, names) = rest.split_once(' ')?;
            let role = role(prefix)?;
            let all = info.roles[usize::from(role)].diagram.states;
            let state = |name| Some(all.iter().position(|state| state.name == name)? as u8);
            Some((role, names.split(',').map(state).collect::<Option<Vec<u8>>>()?))
        };
        Some(match keyword {
            "broken" => Trigger::Broken(rest.into()),
            "violated" => Trigger::Violated(rest.into()),
            "expected" => Trigger::Expected(rest.into()),
            "state" => states().map(|(role, states)| Trigger::State(role, states))?,
            "entered" => states().map(|(role, states)| Trigger::Entered(role, states))?,
            "left" => states().map(|(role, states)| Trigger::Left(role, states))?,
            "takeover" => states().map(|(role, states)| Trigger::Takeover(role, states[0]))?,
            "noted" => Trigger::Noted(rest.into()),
            "sent" => Trigger::Sent(info.messages.iter().position(|kind| kind.name == rest)? as u8),
            "fell" => {
                Trigger::Fell(info.metrics.iter().position(|metric| metric.name == rest)? as u8)
            }
            "without" => Trigger::Without(role(rest)?),
            "outage" => Trigger::Outage,
            "backlog" => Trigger::Backlog,
            "limited" => Trigger::Limited,
            _ => return None,
        })
    }

    pub fn is_property(&self) -> bool {
        matches!(self, Trigger::Broken(_) | Trigger::Violated(_) | Trigger::Expected(_))
    }

    pub(super) fn is_state(&self) -> bool {
        matches!(self, Trigger::State(..))
    }

    /// The records with which it comes about in a run, from some times on. Other triggers than these have none.
    pub(super) fn records<'a>(
        &'a self,
        sim: &'a dyn Sim,
        times: &[Time],
    ) -> Vec<(RecordId, &'a Record)> {
        let past = Past::of(sim);
        let has_role = |record: &Record, role: &u8| sim.roles()[record.node.index()] == *role;
        let is_hit = |(id, record): &(RecordId, &Record)| match (self, record.what) {
            (
                Trigger::State(role, states) | Trigger::Entered(role, states),
                EventKind::Moved { to, .. },
            ) => has_role(record, role) && states.contains(&to),
            (Trigger::Left(role, states), EventKind::Moved { from, .. }) => {
                has_role(record, role) && states.contains(&from)
            }
            (Trigger::Takeover(role, state), EventKind::Moved { to, .. }) => {
                has_role(record, role) && to == *state
            }
            (Trigger::Noted(pattern), EventKind::Noted(note)) => {
                sim.notes().get(note as usize).is_some_and(|note| captures(pattern, note).is_some())
            }
            (Trigger::Sent(wanted), EventKind::Sent { kind, .. }) => *wanted == kind,
            (Trigger::Fell(wanted), EventKind::Measured { metric, value }) if *wanted == metric => {
                let previous =
                    past.before(*id, STATE_SEARCH_MAX).find_map(|earlier| match earlier.what {
                        EventKind::Measured { metric, value }
                            if metric == *wanted && earlier.node == record.node =>
                        {
                            Some(value)
                        }
                        _ => None,
                    });
                previous > Some(value)
            }
            _ => false,
        };

        let mut searched = 0;
        let mut found = Vec::new();
        for time in times {
            let range = past.onwards(past.index_at(*time));
            found.extend(past.latest(range.start.max(searched)..range.end).filter(is_hit));
            searched = range.end;
        }
        found
    }
}

impl Shown {
    /// The result that is about a broken property, unless its violation is still to come.
    pub(crate) fn of_property(
        all: &[Declared],
        found: &Assessment,
        nodes: &[NodeId],
        now: Time,
    ) -> Option<Shown> {
        let declared = all.iter().find(|result| {
            matches!(&result.trigger, Trigger::Broken(id) | Trigger::Violated(id) | Trigger::Expected(id)
                if id == found.property.id)
        })?;
        Some(Shown {
            is_current: !found.property.over && !matches!(declared.trigger, Trigger::Violated(_)),
            nodes: nodes.to_vec(),
            time: found.lasted.unwrap_or_default(),
            since: found.broken_at().filter(|since| *since <= now)?,
            ..Shown::of(declared)
        })
    }

    fn of(declared: &Declared) -> Shown {
        Shown {
            declared: declared.clone(),
            is_current: true,
            nodes: Vec::new(),
            deposed: None,
            time: Duration::ZERO,
            record: None,
            since: Time::ZERO,
        }
    }

    /// Whether it states an outcome in the pattern's own words.
    pub(crate) fn repeats(&self, outcome: &Outcome) -> bool {
        match (&self.declared.trigger, &outcome.fact) {
            (trigger, Fact::Broken) => trigger.is_property(),
            (Trigger::Outage, Fact::Outage(_))
            | (Trigger::Backlog, Fact::Backlog(..) | Fact::Stall { .. })
            | (Trigger::Takeover(..), Fact::Vacancy { since: None, .. }) => true,
            _ => false,
        }
    }
}

/// The result of a run with these outcomes.
pub(super) fn shown(
    run: &Evidence,
    outcomes: &[Outcome],
    declared: Vec<Declared>,
) -> Option<Shown> {
    let first = &outcomes[0];
    let is_grave =
        |outcome: &Outcome| matches!(outcome.fact, Fact::Broken) && outcome.tone == Tone::Harm;
    // How long a detector took says more than the verdict of one of its nodes.
    let is_detected =
        matches!(first.fact, Fact::Kept { purpose: Some(Purpose::Watched(_, Some(_))), .. });
    if first.kind == Kind::Data || is_detected {
        return None;
    }

    // A property that is declared has its place among the results. Any other one outranks them, if it is the gravest outcome.
    let is_news =
        matches!((&first.fact, first.kind), (Fact::Broken, Kind::Guarantee) | (_, Kind::Anomaly));
    if is_news && run.broken.is_none_or(|broken| broken.declared.is_none()) {
        return None;
    }

    let has_grave = outcomes.iter().any(is_grave);
    let candidates = declared.into_iter().chain(run.breaker());
    let mut found: Vec<Shown> = candidates
        .filter(|result| result.trigger.is_property() || !has_grave)
        .filter_map(|result| run.find(&result, outcomes))
        .collect();

    // A takeover is no answer to an outage that has come after it.
    let is_outage = |outcome: &Outcome| outcome.kind == Kind::Outage && outcome.is_ongoing();
    found.retain(|result| {
        !matches!(result.declared.trigger, Trigger::Takeover(..)) || !outcomes.iter().any(is_outage)
    });
    // What the faults in force have done counts as holding now.
    let oldest = run.lasting().map(|episode| episode.from).min();
    let is_fresh = |result: &Shown| match result.declared.trigger {
        Trigger::Expected(_) => false,
        Trigger::Broken(_) | Trigger::Violated(_) if !result.is_current => {
            oldest.is_some_and(|from| from <= result.since)
        }
        _ => {
            result.is_current
                || result.record.is_some() && oldest.is_some_and(|from| from <= result.since)
        }
    };
    let index = found.iter().position(is_fresh).unwrap_or(0);
    found.into_iter().nth(index)
}

impl Evidence<'_> {
    fn find(&self, declared: &Declared, outcomes: &[Outcome]) -> Option<Shown> {
        let plain = Shown::of(declared);
        let mut facts = outcomes.iter().map(|outcome| &outcome.fact);
        match &declared.trigger {
            Trigger::Broken(_) | Trigger::Violated(_) | Trigger::Expected(_) => {
                self.broken?.declared.clone().filter(|own| own.declared.trigger == declared.trigger)
            }
            Trigger::Takeover(role, state) => self.takeover(*role, *state, plain),
            Trigger::State(..)
            | Trigger::Entered(..)
            | Trigger::Left(..)
            | Trigger::Noted(_)
            | Trigger::Sent(_)
            | Trigger::Fell(_) => self.event(plain),
            Trigger::Without(role) => self.without(*role, outcomes, plain),
            Trigger::Outage => facts.find_map(|fact| match fact {
                Fact::Outage(gap) if gap.is_of_all_requests() => Some(Shown {
                    is_current: gap.is_ongoing,
                    time: Duration(gap.duration),
                    ..plain.clone()
                }),
                _ => None,
            }),
            Trigger::Backlog => facts.find_map(|fact| match fact {
                Fact::Backlog(backlog, _) if backlog.is_of_accepted_work => {
                    let nodes =
                        Vec::from_iter(backlog.furthest_replica.map(|(replica, _)| replica));
                    Some(Shown { nodes, ..plain.clone() })
                }
                Fact::Stall { length, .. } => {
                    Some(Shown { is_current: false, time: *length, ..plain.clone() })
                }
                _ => None,
            }),
            Trigger::Limited => {
                self.is_only_limited(std::slice::from_ref(declared)).then_some(plain)
            }
            Trigger::Breaker(_) => Some(Shown { is_current: false, ..plain }),
        }
    }

    /// When the latest faults began. Without any, the whole run is meant.
    fn onsets(&self) -> Vec<Time> {
        let mut times: Vec<Time> = self.episodes.iter().map(|episode| episode.from).collect();
        times.dedup();
        times.drain(..times.len().saturating_sub(SEARCHED_MAX));
        if times.is_empty() { vec![Time::ZERO] } else { times }
    }

    fn event(&self, plain: Shown) -> Option<Shown> {
        let (sim, trigger) = (self.sim, &plain.declared.trigger);
        let onsets = self.onsets();
        let found = trigger.records(sim, &onsets);

        // A node that is cut off sees all others fail, so the view of the others says more.
        let struck: Vec<NodeId> =
            self.episodes.iter().flat_map(|episode| episode.struck(sim)).collect();
        let own = found.first().filter(|_| !matches!(trigger, Trigger::Left(..)));
        let (id, record) = *found.iter().find(|(_, it)| !struck.contains(&it.node)).or(own)?;
        let since = onsets.into_iter().rfind(|onset| *onset <= record.at)?;

        let mut nodes = vec![record.node];
        let mut is_current = false;
        if let Trigger::State(role, states) = trigger {
            let is_in_state = |id: &NodeId| {
                let node = sim.node(*id);
                node.role == *role && node.status != Status::Down && states.contains(&node.state)
            };
            nodes = sim.names().ids().filter(is_in_state).collect();
            is_current = !nodes.is_empty();
            if !is_current {
                nodes = sim
                    .names()
                    .ids()
                    .filter(|id| found.iter().any(|(_, record)| record.node == *id))
                    .collect();
            }
        }
        Some(Shown { is_current, nodes, record: Some(id), since, ..plain })
    }

    /// The takeover after the latest fault that has struck a node in the leading state.
    fn takeover(&self, role: u8, leading: u8, plain: Shown) -> Option<Shown> {
        let (sim, past) = (self.sim, Past::of(self.sim));
        let has_led = |node: NodeId, at: Time| {
            let mut earlier = past.before(RecordId(past.index_at(at)), STATE_SEARCH_MAX);
            let state = earlier.find_map(|record| match record.what {
                EventKind::Moved { to, .. } if record.node == node => Some(to),
                _ => None,
            });
            state.unwrap_or_else(|| sim.first_states()[node.index()]) == leading
        };

        let onsets = self.onsets();
        // A wrong clock takes nobody out, so a later handover may be routine.
        let is_recent =
            |fault: &&Episode| onsets.contains(&fault.from) && !fault.kind.is_of_clock();
        let mut recent = self.episodes.iter().rev().filter(is_recent);
        recent.find_map(|fault| {
            let struck = fault.struck(sim);
            let promotions = plain.declared.trigger.records(sim, &[fault.from]);
            let (id, record) =
                promotions.into_iter().find(|(_, record)| !struck.contains(&record.node))?;
            // An election that a short fault has set off can end after it.
            let is_timely =
                fault.until.is_none_or(|until| record.at <= until + until.since(fault.from));
            let mut peers = struck.into_iter().filter(|node| sim.roles()[node.index()] == role);
            let leader = peers.find(|node| has_led(*node, fault.from))?;
            let state = sim.node(leader);
            let is_stale =
                fault.until.is_none() && state.status != Status::Down && state.state == leading;
            // A leader that was cut off and then crashes has been missed since the first of these.
            let strikes_it =
                |earlier: &&Episode| earlier.lasts_at(fault.from) && earlier.takes_out(sim, leader);
            let from = self.episodes.iter().find(strikes_it).map_or(fault.from, |first| first.from);
            is_timely.then(|| Shown {
                deposed: is_stale.then_some(leader),
                is_current: false,
                nodes: vec![record.node],
                time: record.at.since(from),
                record: Some(id),
                since: from,
                ..plain.clone()
            })
        })
    }

    fn without(&self, role: u8, outcomes: &[Outcome], plain: Shown) -> Option<Shown> {
        let is_current = self.has_lasting_fault();
        let faults: Vec<&Episode> =
            self.episodes.iter().filter(|episode| !is_current || episode.until.is_none()).collect();

        let mut slots = self.ledger.series().slots();
        let has_worked = slots
            .any(|(at, slot)| slot.served > 0 && faults.iter().all(|fault| fault.lasts_at(at)));
        let is_struck =
            |node: &NodeId| faults.iter().any(|fault| fault.struck(self.sim).contains(node));
        let nodes: Vec<NodeId> = self.sim.names().ids().filter(is_struck).collect();

        let holds = matches!(outcomes[0].fact, Fact::Served)
            && has_worked
            && !nodes.is_empty()
            && faults.iter().all(|fault| nodes.iter().any(|node| fault.takes_out(self.sim, *node)))
            && nodes.iter().all(|node| self.sim.roles()[node.index()] == role);
        holds.then_some(Shown { is_current, nodes, ..plain })
    }

    /// The result of a design whose breaker has opened. Its callers pass that error on, so it is the last such edge.
    fn breaker(&self) -> Option<Declared> {
        Some(Declared {
            trigger: Trigger::Breaker(self.parts.iter().rposition(has_opened_breaker)?),
            present: "The circuit breaker on {edge} opens".into(),
            past: "The circuit breaker on {edge} opened".into(),
        })
    }
}

/// Whether a part is an edge whose circuit breaker has rejected a call.
pub(super) fn has_opened_breaker(part: &Statistics) -> bool {
    part.kind == "edge"
        && part.errors.iter().any(|(reason, _)| *reason == Reason::CircuitOpen.word())
}
