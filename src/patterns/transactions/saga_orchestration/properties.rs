//! What an orchestrated saga guarantees, and that it has no isolation.
//!
//! The safety properties are the parts of Garcia-Molina and Salem's "either the sequence T1, T2, … Tn or the sequence
//! T1, T2, … Tj, Cj, … C2, C1" (section 2). The checks read effects from the services' ledgers, and everything else
//! from what nodes report about an event. A set of steps is a `u8` with one bit for each.

use super::{Cluster, Kind, Node, Saga, SagaOrchestration, THE_ORCHESTRATOR, Timer, in_words};
use common::checked::Checked;
use kernel::vec_map::VecMap;
use pattern::odds::{self, not};
use pattern::prelude::*;

/// What a node reports about its latest event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Began(Saga),
    /// The orchestrator has ended a saga, or its client was told so; true if it has completed.
    Ended(Saga, bool),
    /// True if there was something to undo.
    Compensated(Saga, bool),
    /// A client has read a saga, and seen this set of steps in effect.
    Looked(Saga, u8),
}

const NO_COMPENSATION: &str = "no step has been compensated";

properties! {
    pub const ALL: [Property<SagaOrchestration>];

    /// Atomicity: a finished saga is in effect at all of its steps or at none, as reported
    "all-or-nothing" from "Garcia-Molina and Salem 1987, section 2": always(all_or_nothing)
        .exercised_when(|_, _, cluster, id| ended(cluster, id).next().is_some()).until_then("no saga has ended")
        .after_crashes();

    /// Exactly once: no step takes effect twice, and none is compensated twice
    "exactly-once" from "Garcia-Molina and Salem 1987, section 5; Helland 2007":
        always(exactly_once)
        .exercised_when(|_, audit, _, _| !audit.entries.is_empty()).until_then("no step has taken effect");

    /// Reverse order: a step is compensated only after all later steps
    "reverse-order" from "Garcia-Molina and Salem 1987, section 2": always(reverse_order)
        .exercised_when(|_, audit, _, _| audit.entries.iter().any(|entry| entry.undoes)).until_then(NO_COMPENSATION);

    /// No step takes effect after a compensation of its saga
    "no-late-step" from "Garcia-Molina and Salem 1987, section 2": always(no_late_step)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Compensated)).until_then(NO_COMPENSATION);

    /// Termination: every saga is completed or compensated
    "ends" from "Garcia-Molina and Salem 1987, sections 5 and 6":
        each(outstanding: open_sagas, sentence: describe_open_saga, within: time_to_end, backlog: retry_time);

    /// Isolation: no client sees a saga half done
    "isolation" from "Garcia-Molina and Salem 1987, section 1; Richardson 2018, 4.3":
        always(isolation)
        .exercised_when(|_, _, cluster, id| looked(cluster, id).is_some()).until_then("no client has read a saga"),
        limitation "every step commits on its own and is visible immediately: a saga gives up isolation to avoid locks";

    /// Pivot: once its pivot has committed, a saga is not compensated
    "pivot-stands" from "Richardson 2018, 4.3.2": always(pivot_stands)
        .only_if("only with a pivot", |params| params.pivot > 0)
        .exercised_when(|params, audit, _, id| is_pivot(params, id) && !audit.entries.is_empty())
        .until_then("no pivot has committed");

    /// Sagas keep completing, unless services reject them
    "progress" from "Garcia-Molina and Salem 1987, section 2":
        eventually(
            unmet: |_, audit: &Audit, _| audit.failed,
            sentence: awaited_success,
            within: time_to_succeed,
            backlog: further_time_to_succeed,
        )
        .only_if("only with its own workload, and without a failing step", |params| {
            params.request_every > Duration::ZERO && params.failing_step == 0
        })
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Completed)).until_then("no saga has completed")
        .assumes(retries_outlast_a_step);
}

/// What the checks remember of the run, even if a disk is lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    sagas: VecMap<Saga, SagaAudit>,
    open: VecMap<Saga, ()>,
    /// How much of each service's ledger was read.
    ledgers: VecMap<NodeId, Checked>,
    /// What the latest event has added to a ledger.
    entries: Vec<Entry>,
    /// The sagas whose steps the latest event has lost with a disk.
    lost: Vec<Saga>,
    /// The saga that has ended or timed out last, if it has failed and no random rejection excuses that.
    failed: Option<Saga>,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct SagaAudit {
    /// The steps that are in effect.
    visible: u8,
    /// The steps that were ever executed, and those that were ever undone.
    ever: [u8; 2],
    /// A compensation counts here even if it had nothing to undo.
    first_compensation: Option<RecordId>,
    /// Whether it has completed, and the record of its end.
    ended: Option<(bool, RecordId)>,
}

/// An entry of a service's ledger.
#[derive(Clone, Copy, Debug, Hash)]
struct Entry {
    saga: Saga,
    undoes: bool,
    is_repeated: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &SagaOrchestration, cluster: &Cluster, id: NodeId) {
        self.entries.clear();
        self.lost.clear();
        if let Some(step) = params.step_of(id) {
            self.read_ledger(cluster, id, step);
        }

        for report in reports(cluster, id) {
            match *report {
                Step::Began(saga) => _ = self.open.insert(saga, ()),
                Step::Compensated(saga, _) => {
                    self.saga_mut(saga).first_compensation.get_or_insert(cluster.record);
                }
                Step::Ended(saga, completed) => {
                    self.open.remove(&saga);
                    self.saga_mut(saga).ended = Some((completed, cluster.record));
                    let is_excused = params.refusals.0 > 0 && was_rejected(params, cluster, saga);
                    self.failed = if completed || is_excused { None } else { Some(saga) };
                }
                Step::Looked(..) => {}
            }
        }

        // `expired` compares only the kind of timer, so this is the timeout of any saga.
        if let Some(Node::Client(client)) = cluster.node(id)
            && cluster.expired(Timer::Request(Saga(0)))
        {
            self.failed = client.given_up.0;
        }
    }

    /// Takes in the new entries of the service that runs `step`. If it has lost its disk, that step is in effect
    /// nowhere.
    fn read_ledger(&mut self, cluster: &Cluster, id: NodeId, step: u8) {
        let bit = 1 << step;
        let ledger = &cluster.disk(id).ledger;
        let checked = self.ledgers.get_or_insert_with(id, Checked::default);
        let is_disk_lost = ledger.is_empty() && *checked != Checked::default();

        for &(saga, undoes) in checked.new_items(ledger) {
            let SagaAudit { visible, ever: [executed, undone], .. } = self.saga_mut(saga);
            *visible = if undoes { *visible & !bit } else { *visible | bit };
            // An entry is a repetition if this step was already executed, or already undone, for the saga.
            let ever = if undoes { undone } else { executed };
            let is_repeated = *ever & bit != 0;
            *ever |= bit;
            self.entries.push(Entry { saga, undoes, is_repeated });
        }

        if is_disk_lost {
            let affected = self.sagas.iter().filter(|(_, audit)| audit.visible & bit != 0);
            self.lost = collect(affected.map(|(saga, _)| *saga));
            for saga in self.lost.clone() {
                self.saga_mut(saga).visible &= !bit;
            }
        }
    }

    fn saga(&self, saga: Saga) -> SagaAudit {
        self.sagas.get(&saga).copied().unwrap_or_default()
    }

    fn saga_mut(&mut self, saga: Saga) -> &mut SagaAudit {
        self.sagas.get_or_insert_with(saga, SagaAudit::default)
    }
}

fn reports<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Step] {
    cluster.node(id).map_or(&[], |node| node.reports())
}

/// The sagas that the latest event has ended.
fn ended<'a>(cluster: &'a Cluster, id: NodeId) -> impl Iterator<Item = Saga> + 'a {
    reports(cluster, id).iter().filter_map(|report| match *report {
        Step::Ended(saga, _) => Some(saga),
        _ => None,
    })
}

/// The saga that a client has just read, and the steps that it has seen.
fn looked(cluster: &Cluster, id: NodeId) -> Option<(Saga, u8)> {
    reports(cluster, id).iter().find_map(|report| match *report {
        Step::Looked(saga, visible) => Some((saga, visible)),
        _ => None,
    })
}

fn services(params: &SagaOrchestration) -> impl Iterator<Item = NodeId> {
    (0..params.length()).map(|step| params.service(step))
}

pub(super) fn was_rejected(params: &SagaOrchestration, cluster: &Cluster, saga: Saga) -> bool {
    services(params).any(|id| cluster.disk(id).effect(saga).refused)
}

/// The set of the first `count` steps.
fn first_steps(count: u8) -> u8 {
    (1 << count) - 1
}

/// Whether a service runs the *pivot*, the step after which a saga must complete. `pivot` counts from 1; 0 is none.
fn is_pivot(params: &SagaOrchestration, id: NodeId) -> bool {
    params.pivot > 0 && id == params.service(params.pivot as u8 - 1)
}

/// Names the services of some steps, and adds them to the nodes that a violation concerns.
fn blame(params: &SagaOrchestration, cluster: &Cluster, steps: u8) -> String {
    for step in (0..params.length()).filter(|step| steps & (1 << step) != 0) {
        cluster.blame(params.service(step));
    }
    in_words(params, steps)
}

/// Checks each saga that has just ended, or whose effects have just changed.
fn all_or_nothing(
    params: &SagaOrchestration,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let changed = audit.entries.iter().map(|entry| entry.saga).chain(audit.lost.iter().copied());
    for saga in changed.chain(ended(cluster, id)) {
        let SagaAudit { visible, ended, .. } = audit.saga(saga);
        let Some((completed, record)) = ended else { continue };
        let expected = if completed { first_steps(params.length()) } else { 0 };
        if visible != expected {
            let differing_steps = visible ^ expected;
            let wrong = blame(params, cluster, differing_steps);
            let reason = if completed {
                format!("{saga} completed with steps missing ({wrong})")
            } else {
                format!("{saga} was rolled back, but left steps in effect ({wrong})")
            };
            return cluster.violation_since(reason, Some(record));
        }
    }
    Ok(())
}

fn exactly_once(
    params: &SagaOrchestration,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(step) = params.step_of(id) else { return Ok(()) };
    cluster.violation_if(audit.entries.iter().find(|entry| entry.is_repeated), |entry| {
        let action = params.words(step).action(entry.undoes);
        format!("{} executed “{action}” twice for {}", cluster.name(id), entry.saga)
    })
}

fn reverse_order(
    params: &SagaOrchestration,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(step) = params.step_of(id) else { return Ok(()) };
    let later_steps = |saga| audit.saga(saga).visible & !first_steps(step + 1);
    let early = audit.entries.iter().find(|entry| entry.undoes && later_steps(entry.saga) != 0);
    cluster.violation_if(early, |&Entry { saga, .. }| {
        let name = cluster.name(id);
        let later = blame(params, cluster, later_steps(saga));
        format!("{name} compensated {saga} out of order, before later steps ({later})")
    })
}

fn no_late_step(
    _: &SagaOrchestration,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    for &Entry { saga, undoes, .. } in &audit.entries {
        if !undoes && let Some(compensation) = audit.saga(saga).first_compensation {
            let name = cluster.name(id);
            let reason = format!("{name} executed its step of {saga} after compensation had begun");
            return cluster.violation_since(reason, Some(compensation));
        }
    }
    Ok(())
}

fn pivot_stands(
    params: &SagaOrchestration,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let undone = audit.entries.iter().find(|entry| entry.undoes && is_pivot(params, id));
    cluster.violation_if(undone, |entry| {
        format!("{} compensated the pivot of {}", cluster.name(id), entry.saga)
    })
}

fn isolation(params: &SagaOrchestration, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let all_steps = first_steps(params.length());
    let partial = looked(cluster, id).filter(|(_, seen)| *seen != 0 && *seen != all_steps);
    cluster.violation_if(partial, |(saga, seen)| {
        let name = cluster.name(id);
        let done = in_words(params, seen);
        let missing = in_words(params, all_steps & !seen);
        format!("dirty read: {name} sees {saga} half done (done: {done}; missing: {missing})")
    })
}

fn open_sagas(_: &SagaOrchestration, audit: &Audit, _: &Cluster) -> Vec<Saga> {
    collect(audit.open.iter().map(|(saga, ())| *saga))
}

fn describe_open_saga(params: &SagaOrchestration, cluster: &Cluster, saga: Saga) -> String {
    let done = services(params).filter(|id| cluster.disk(*id).effect(saga).is_visible());
    let names = join(done.map(|id| cluster.name(id)), ", ");
    let done = if names.is_empty() { "nothing is done".into() } else { format!("done: {names}") };
    format!("{} has not ended {saga}; {done}", cluster.name(THE_ORCHESTRATOR))
}

fn awaited_success(_: &SagaOrchestration, cluster: &Cluster, saga: Saga) -> String {
    format!("no saga completes at {}: {saga} was the last to fail", cluster.name(THE_ORCHESTRATOR))
}

fn retries_outlast_a_step(params: &SagaOrchestration, network: Network) -> Result<(), String> {
    let step = params.service_time.1 + network.round_trip();
    let share = Duration(step.0 / (u64::from(params.retries) + 1));
    longer("step_timeout", params.step_timeout, "a step takes, divided by its attempts", share)
}

/// An allowance for the sagas of the run, and at least for those with the model's own number of steps.
fn allowance(params: &SagaOrchestration, time: fn(&SagaOrchestration) -> Duration) -> Duration {
    time(params).max(time(&SagaOrchestration { services: 0, ..*params }))
}

fn time_to_end(params: &SagaOrchestration) -> Duration {
    allowance(params, saga_time)
}

fn time_to_succeed(params: &SagaOrchestration) -> Duration {
    allowance(params, success_time)
}

/// Whole sagas fail when messages are lost or a service is unavailable, and their client has to begin another.
fn further_time_to_succeed(params: &SagaOrchestration, cluster: &Cluster) -> Duration {
    let length = params.length();
    let all_respond = (0..length).fold(Ppm::ONE, |odds, _| odds::both(odds, params.availability));
    let messages = 2 * u16::from(length) + 1;
    let failed_sagas = cluster.network().retries(messages) + odds::attempts(all_respond) - 1;
    client_cycle(params) * failed_sagas + retry_time(params, cluster)
}

/// Time for one attempt at a step or a compensation.
fn attempt_time(params: &SagaOrchestration) -> Duration {
    params.step_timeout.max(ms(40)) + params.service_time.1
}

/// Time for each step once, for each compensation twice in case it fails, and for a running timeout.
fn saga_time(params: &SagaOrchestration) -> Duration {
    attempt_time(params) * (3 * u64::from(params.length()) + 2)
}

/// Requests are retried when they are lost or dropped, and steps after the pivot also when they are rejected.
fn retry_time(params: &SagaOrchestration, cluster: &Cluster) -> Duration {
    let accepted = if params.pivot > 0 { not(params.refusals) } else { percent(100) };
    let failed = odds::attempts(odds::both(accepted, params.availability)) - 1;
    let dropped = if params.has_outages() { failed * u64::from(params.length()) } else { 0 };
    attempt_time(params) * ((cluster.network().retries(2) + failed) * 2 + dropped)
}

/// The longest time from the beginning of a client's saga to that of its next one.
fn client_cycle(params: &SagaOrchestration) -> Duration {
    params.request_every + params.client_timeout()
}

/// The running sagas may fail, and so may one for each service that an input has told to reject. The next succeeds.
fn success_time(params: &SagaOrchestration) -> Duration {
    let rejected = params.request_every + attempt_time(params) * 2;
    client_cycle(params) + rejected * u64::from(params.length()) + saga_time(params)
}
