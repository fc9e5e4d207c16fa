//! Begins an inquiry at a violation: chooses the request to follow, and words the last step.

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::model::{Claim, Facts};
use language::promises::PromiseId;
use pattern::architecture::Kind as Block;
use pattern::telemetry::{Reason, Witness};
use pattern::tracing::{Activity, Effect, Subject};
use run::assessment::Assessment;
use run::frame::PropertyStatus;

use super::Mechanism;
use super::calls::is_timeout;
use super::clause::{Clause, clause};
use super::effects::facts;
use super::findings::{Evidence, Finding, Inquiry};
use super::system::System;
use super::traces::{Kind, Mark, SpanRef, Trace};
use super::words::{self, duration};

/// How many of the last bad requests are followed, to find the most common cause.
const FOLLOWED: usize = 7;
/// From how many they are chosen.
const RECENT: usize = 50;
/// After how long a request of a load that has to recover counts as bad.
const OVERDUE: Duration = Duration::secs(1);

/// A broken promise.
#[derive(Clone, Debug)]
pub struct Symptom {
    /// The index of its property.
    pub property: usize,
    /// When it was violated, or when its time for recovery was up.
    pub at: Time,
    /// The node at which that was found.
    pub node: Option<NodeId>,
    pub message: String,
    pub subject: Subject,
    /// The load whose requests it is about, if any.
    pub load: Option<usize>,
    /// Empty until a replay has reported it.
    pub witness: Witness,
}

/// What an inquiry has found.
pub struct Diagnosis {
    /// The nearest to the violation first.
    pub findings: Vec<Finding>,
    /// The block at which the promise is broken.
    pub block: usize,
    /// What the last step adds to the violation.
    pub remark: Option<Clause>,
    /// The request that shows it.
    pub request: Option<u32>,
}

impl Symptom {
    /// That of a property that is broken.
    pub fn of(property: usize, assessment: &Assessment, system: &System) -> Option<Symptom> {
        let subject = system.subjects.get(property)?;
        let (at, node, message) = match (&assessment.property.status, subject) {
            (PropertyStatus::Violated(it), _) => (it.at, Some(it.node), it.why.clone()),
            (PropertyStatus::Stuck { awaited, since }, Subject::Recovery { within, .. }) => {
                (*since + *within, None, awaited.clone())
            }
            _ => return None,
        };

        let blamed = assessment.violation.as_ref().and_then(|violation| violation.nodes.first());
        let load = match subject {
            Subject::Objective { load, .. } => Some(*load),
            Subject::Recovery { loads, .. } => {
                blamed.map(|node| system.block_of(*node)).or(loads.first().copied())
            }
            _ => None,
        };
        let witness = Witness::default();
        Some(Symptom { property, at, node, message, subject: subject.clone(), load, witness })
    }

    /// Its message, which begins with a name if facts differ or a node has lost writes.
    pub fn clause(&self, system: &System) -> Clause {
        let promise = system.model.promise(PromiseId(self.property));
        let begins_with_name = match promise.map(|promise| &promise.claim) {
            Some(Claim::Facts(Facts::Equal(..)) | Claim::WritesStay(_)) => true,
            Some(Claim::ConstantSum(..)) => self.witness.request.is_none(),
            _ => false,
        };
        Clause::new(self.message.clone(), begins_with_name)
    }

    /// Whether a trace is needed to explain it, however old that is.
    pub fn concerns(&self, trace: &Trace) -> bool {
        let Witness { request, rival, key: blamed } = self.witness;
        let has_key = |mark: &Mark| match mark.effect {
            Effect::Wrote { key, .. } | Effect::Published { key, .. } => Some(key) == blamed,
            _ => false,
        };
        trace.request.is_some() && [request, rival].contains(&trace.request)
            || trace.marks.iter().any(has_key)
    }

    /// When the request of a load has counted against the promise, if it has.
    pub fn missed(&self, start: Time, end: Time, error: Option<Reason>) -> Option<Time> {
        let is_served = error.is_none_or(Reason::is_final);
        let (within, has_failed) = match self.subject {
            Subject::Objective { within, counts_errors, .. } => {
                (within, is_timeout(error) || counts_errors && !is_served)
            }
            _ => (Some(OVERDUE).filter(|_| end > self.at), !is_served),
        };
        let late = within.map(|it| start + it).filter(|it| *it < end);
        let late = if matches!(self.subject, Subject::Recovery { .. }) {
            late.map(|it| it.max(self.at))
        } else {
            late
        };
        late.or(has_failed.then_some(end)).filter(|it| *it <= self.at)
    }
}

pub fn diagnose(run: &Evidence, symptom: &Symptom) -> Diagnosis {
    let (system, at) = (&run.system, symptom.at);
    let mut block = symptom.node.map_or(0, |it| system.block_of(it));
    let Witness { mut request, rival, key } = symptom.witness;
    let traces: Vec<&Trace> =
        [request, rival].into_iter().filter_map(|number| run.traces.of(number?)).collect();
    let mut inquiry = Inquiry::new(run);

    match (&symptom.subject, traces.first().copied()) {
        (Subject::Recovery { .. } | Subject::Objective { .. }, _) => {
            return bad_requests(run, symptom);
        }
        (Subject::Level(watched), _) => {
            block = *watched;
            request = inquiry.level(block, symptom);
        }
        (Subject::Facts { first, second, within }, Some(trace)) => {
            inquiry.facts(trace, first.as_deref(), second, *within, at)
        }
        (Subject::Order(fact), _) if traces.len() > 1 => {
            inquiry.reordering(fact, [traces[0], traces[1]], at)
        }
        (Subject::Updates(store), _) => {
            request.zip(key).into_iter().for_each(|it| inquiry.race(*store, it.0, it.1, at))
        }
        (Subject::Sum(stores), Some(trace)) => inquiry.unbalanced(trace, stores, at),
        (Subject::Sum(_) | Subject::Durability(_), _) => {
            symptom.node.into_iter().for_each(|it| _ = inquiry.lost_writes(block, it, at))
        }
        (Subject::Fencing(store), _) => {
            request = inquiry.writes(*store, at).pop().and_then(|it| it.trace.request);
            inquiry.old_leader(*store, at);
        }
        (Subject::Reads(store), Some(trace)) => inquiry.stale_read(*store, trace, at),
        (Subject::Projection { view, source, within }, _) => {
            block = *view;
            request =
                key.and_then(|key| inquiry.projection((*view, *source), key, at - *within, at));
        }
        _ => {}
    }
    Diagnosis { findings: inquiry.findings, block, remark: inquiry.remark, request }
}

/// Follows some of the last bad requests of a load, and keeps the most common explanation.
fn bad_requests<'a>(run: &'a Evidence, symptom: &Symptom) -> Diagnosis {
    let system = &run.system;
    let roots = run.traces.all().filter_map(Trace::root);
    let mut bad: Vec<(Time, SpanRef)> =
        roots.filter_map(|it| Some((symptom.missed(it.start, it.end, it.error)?, it))).collect();
    let block = symptom.load.unwrap_or(0);
    bad.retain(|it| system.block_of(it.1.node) == block);
    by_key(&mut bad, |it| u64::MAX - it.0.0);
    let calm = run.causes.first().map_or(Time::ZERO, |it| it.at);
    bad.truncate(bad.iter().take(RECENT).filter(|it| it.0 >= calm).count().max(1));
    let follow = |&(at, root): &(Time, SpanRef<'a>)| {
        let mut inquiry = Inquiry::new(run);
        inquiry.trouble(root, at);
        Diagnosis {
            findings: inquiry.findings,
            block,
            remark: inquiry.remark,
            request: root.trace.request,
        }
    };
    let mut all: Vec<Diagnosis> =
        bad.iter().step_by(bad.len().div_ceil(FOLLOWED).max(1)).map(follow).collect();
    let outline = |it: &Diagnosis| -> Vec<(Mechanism, usize)> {
        it.findings.iter().filter(|it| it.weight > 2).map(|it| (it.mechanism, it.block)).collect()
    };
    let votes =
        |index: &usize| all.iter().filter(|it| outline(it) == outline(&all[*index])).count();
    match (0..all.len()).rev().max_by_key(votes) {
        Some(index) => all.swap_remove(index),
        None => Diagnosis { findings: Vec::new(), block, remark: None, request: None },
    }
}

impl<'a> Inquiry<'a> {
    /// Explains a queue or a lag, and returns the request that has waited longest.
    fn level(&mut self, block: usize, Symptom { at, node, .. }: &Symptom) -> Option<u32> {
        if self.system.kind(block) == Block::Broker {
            let events = self.traces.all().flat_map(|it| self.subscriptions(it, *at));
            let open = events
                .filter(|it| it.broker == block && self.commit(*it).is_none_or(|it| it.0 > *at));
            let oldest = open.min_by_key(|it| it.published.at)?;
            self.late_event(oldest, *at);
            return oldest.trace.request;
        }
        let (node, pool) = ((*node)?, self.main_pool((*node)?));
        let is_queued = |it: (Activity, Time, Time)| {
            it.0 == Activity::Queued(pool) && it.1 <= *at && *at < it.2
        };
        let waiting = self.traces.spans(&|it| it.node == node && it.phases().any(is_queued));
        let oldest = waiting.into_iter().min_by_key(|it| it.start)?;
        self.full_pool(oldest, pool, oldest.start, *at);
        self.remark = None;
        oldest.trace.request
    }

    fn facts(
        &mut self,
        trace: &'a Trace,
        first: Option<&str>,
        second: &str,
        within: Option<Duration>,
        at: Time,
    ) {
        let [a, b] =
            [first, Some(second)].map(|it| it.map(|it| facts(trace, it, at)).unwrap_or_default());
        let sum = |it: &[(_, i64)]| it.iter().fold(0_i64, |sum, it| sum.saturating_add(it.1));
        let is_now = b.last().is_some_and(|it| it.0.at == at);
        let (more, missing) = match first.filter(|_| sum(&b) > sum(&a) || is_now) {
            Some(first) => (&b, first),
            None if is_now => (&b, second),
            None => (&a, second),
        };
        match (&more[..], within) {
            ([.., one, other], _)
                if one.1.signum() == other.1.signum()
                    && (is_now || !b.is_empty() && !a.is_empty()) =>
            {
                self.repetition(trace, one.0, other.0);
            }
            (_, None) => {
                let mut both: Vec<_> =
                    a.last().into_iter().chain(b.last()).map(|it| it.0).collect();
                by_key(&mut both, |it| u64::MAX - it.at.0);
                let is_doubted = both.iter().any(|it| self.in_doubt(trace.at(0), it));
                if let Some(call) = trace.refs().find(|it| {
                    !is_doubted && it.callee().is_some() && it.error.is_some() && it.end <= at
                }) {
                    self.failed_call(call);
                }
                both.get(1).into_iter().for_each(|it| self.effect(trace, it));
            }
            (_, Some(within)) => {
                self.omission(
                    trace,
                    more.last().map(|it| it.0),
                    &format!("the fact {missing}"),
                    at,
                );
                let had = if missing == second { first } else { Some(second) };
                had.into_iter().for_each(|had| self.recurrence(trace, had, missing, within));
            }
        }
    }

    /// Remarks on the other requests that have one fact and lack another.
    fn recurrence(&mut self, trace: &'a Trace, had: &str, missing: &str, within: Duration) {
        let horizon = self.run.horizon;
        let lacks = |it: &&Trace| {
            let had = facts(it, had, horizon - within);
            had.iter().map(|it| it.1).sum::<i64>() != 0 && facts(it, missing, horizon).is_empty()
        };
        let key = |trace: &Trace| {
            trace.spans.iter().find_map(|it| {
                if let Kind::Service { key, .. } = it.kind { Some(key) } else { None }
            })
        };
        let others: Vec<&Trace> =
            self.traces.all().filter(lacks).filter(|it| it.request != trace.request).collect();
        let (count, until) =
            (words::count(others.len(), "more request"), words::time(horizon - within));
        self.remark = match others.len() {
            0 => None,
            2.. if others.iter().all(|it| key(it) == key(trace)) => Some(clause!(
                "the same key is {had} again by {count} until {until}, and none of them is {missing}"
            )),
            _ => Some(clause!("the same happens to {count} until {until}")),
        };
    }

    /// Explains why the changes of a request to some stores do not add up at a time.
    fn unbalanced(&mut self, trace: &'a Trace, stores: &[usize], at: Time) {
        let mut writes: Vec<_> = stores
            .iter()
            .flat_map(|it| self.writes(*it, at))
            .filter(|it| std::ptr::eq(it.trace, trace))
            .collect();
        by_key(&mut writes, |it| it.mark.at.0);
        let Some(&last) = writes.last() else { return };
        if writes.iter().any(|it| self.repeated_write(&writes, *it)) {
            return;
        } else if last.mark.at < at {
            return self.omission(trace, Some(last.mark), "the write that balances it", at);
        }
        let system = self.system;
        let (store, statement) =
            (system.block_of(last.mark.node), super::effects::span_of(trace, last.mark));
        let caller =
            statement.and_then(SpanRef::parent).map_or(store, |it| system.block_of(it.node));
        let all = stores.iter().flat_map(|it| self.writes(*it, self.run.horizon));
        let later = all
            .filter(|it| std::ptr::eq(it.trace, trace) && it.mark.at > at)
            .min_by_key(|it| it.mark.at);
        if later.is_some() || writes.len() == 1 {
            let text = clause!(
                "{} commits its write to {} on its own",
                system.block(caller),
                system.block(store)
            );
            let detail = later.map_or("no other write of the request balances it".into(), |it| {
                let (other, gap) =
                    (system.block(system.block_of(it.mark.node)), duration(it.mark.at.since(at)));
                clause!("its write to {other} follows {gap} later, in another commit")
            });
            self.find(Mechanism::Race, statement.map_or(at, |it| it.start), caller, text)
                .edge(caller, store)
                .detail(detail);
        } else {
            writes.iter().for_each(|it| {
                self.race(system.block_of(it.mark.node), trace.request.unwrap_or(0), it.key, at)
            });
        }
    }

    /// Explains why a key of a view has not followed the change of its source at a time. Returns the request of that.
    fn projection(
        &mut self,
        (view, source): (usize, usize),
        key: u32,
        changed: Time,
        at: Time,
    ) -> Option<u32> {
        let writes: Vec<_> = self.writes(view, at).into_iter().filter(|it| it.key == key).collect();
        let events =
            self.traces.all().flat_map(|trace| trace.marks.iter().map(move |it| (trace, it)));
        let is_change = |it: &Effect| matches!(it, Effect::Wrote { key: it, .. } | Effect::Published { key: it, .. } if *it == key);
        let mut changes: Vec<_> = events
            .filter(|(_, it)| {
                it.at <= changed && is_change(&it.effect) && self.system.block_of(it.node) == source
            })
            .collect();
        by_key(&mut changes, |it| u64::MAX - it.1.at.0);
        let is_applied = |trace: &Trace| writes.iter().any(|it| std::ptr::eq(it.trace, trace));
        if let Some((trace, mark)) = changes.iter().find(|it| !is_applied(it.0)) {
            self.omission(
                trace,
                Some(mark),
                &format!("the write to {}", self.system.block(view)),
                at,
            );
            return trace.request;
        } else if let Some(write) =
            writes.iter().rev().find(|it| self.repeated_write(&writes, **it))
        {
            return write.trace.request;
        }
        let last = writes.last()?;
        if !self.lost_writes(view, last.mark.node, at) {
            self.race(view, last.trace.request?, key, at);
            let newest = changes.first()?.0;
            let own = writes.iter().rfind(|it| std::ptr::eq(it.trace, newest))?;
            if self.findings.iter().all(|it| it.mechanism != Mechanism::Effect) {
                self.findings.clear();
            }
            if self.findings.is_empty()
                && changes.iter().skip(1).any(|it| std::ptr::eq(it.0, last.trace))
            {
                let (older, newer) = (last.trace.request?, newest.request?);
                let (name, gap) =
                    (self.system.block(view), duration(last.mark.at.since(own.mark.at)));
                let text = clause!(
                    "the write of request {older} reaches {name} {gap} after the newer one of request {newer}"
                );
                self.find(Mechanism::Reordering, last.mark.at, view, text)
                    .cause(clause!("two updates of one key reach {name} out of order"));
            }
        }
        last.trace.request
    }
}
