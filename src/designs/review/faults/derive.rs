//! The faults that follow from a design, and the promises that each can fairly be held against.
//!
//! A fault follows from a hazard and not from the protection against it: a leader is paused whether or not its store has
//! `fencing`. Each costs a run, so it is only planned where some promise could tell.

use kernel::time::Duration;
use language::model::{Block, BlockId, CallMode, Claim, Edge, Instruction, Kind, Rollout, Service};

use super::fault::{Fault, LONGEST, Length, Mode, SLOW_WORK, Scope, Target, Timer};
use super::plan::Plan;
use super::timers::{self, inbound, outbound, reached};

/// By how much a fault outlasts a timer, so that what the timer sets off can happen.
const MARGIN: Duration = Duration::secs(2);

impl Plan {
    /// Whether a property is judged in a run with these faults.
    pub fn judges(&self, faults: &[Fault], property: usize) -> bool {
        self.counts(property) && faults.iter().all(|fault| self.is_fair(fault, property))
    }

    /// Whether any design could keep a promise under a fault, and no basic fault tells the same.
    fn is_fair(&self, fault: &Fault, property: usize) -> bool {
        let (target, claim) = (&self.targets[fault.target], self.claim(property));
        let is_objective = matches!(claim, Some(Claim::Objective(_)));
        let is_backlog = matches!(claim, Some(Claim::LevelBelow(..) | Claim::AgeBelow(..)));
        let is_data = is_about_data(claim);
        let deadline = self.deadlines[property];
        let is_invariant = is_data && deadline == Duration::ZERO;
        let can_wait = is_invariant || is_data && fault.duration() <= tolerable(deadline);

        match (fault.mode, fault.length) {
            (Mode::Story, _) => claim.is_some() || !target.is_left_broken,
            (Mode::Split, _) => is_data,
            (Mode::Surging, _) => match claim {
                Some(Claim::Objective(own)) if usize::from(own.load) == target.blocks[0] => {
                    fault.is_shed && !own.counts_errors
                }
                _ if is_backlog => fault.is_shed,
                _ => is_invariant || !is_data,
            },
            (Mode::Growing, _) => true,
            (_, Length::Outlasting(Timer::Probe)) => claim.is_none() || is_objective,
            (Mode::Paused, _) | (_, Length::Outlasting(_)) => can_wait,
            (_, Length::ForGood) if self.is_irreplaceable(target) => {
                let has_rest = target.scope == Scope::Region && self.design.regions.len() > 1;
                is_objective || is_invariant && has_rest
            }
            (_, Length::ForGood) => {
                // A saga only resumes at the replica that began it, which is a limit of the model.
                let mut operations = self.blocks_of(target).flat_map(|block| &block.operations);
                let can_finish = !operations.any(|operation| operation.is_saga);
                claim.is_some() && (can_finish || is_invariant || !is_data)
            }
            (_, Length::Brief) => true,
        }
    }

    /// Whether a fault, which may be that of another version, suits its target.
    pub fn can_try(&self, fault: &Fault) -> bool {
        let target = &self.targets[fault.target];
        let block = &self.model.blocks[target.blocks[0]];
        match fault.mode {
            Mode::Story => target.scope == Scope::Story,
            Mode::Surging | Mode::Growing => target.scope == Scope::Load,
            Mode::Paused => target.scope == Scope::Node,
            Mode::Split => !target.sides.is_empty(),
            Mode::Deployed => self.is_whole(target) && block.keyword == "service",
            Mode::Flushed => self.is_whole(target) && matches!(block.kind, Kind::Cache(_)),
            mode => target.can_be(mode, self.model.node_blocks.len()),
        }
    }

    /// The faults of a target besides the basic ones.
    pub(super) fn derive(&self, index: usize) -> Vec<Fault> {
        let target = &self.targets[index];
        let has_work = target.blocks.iter().any(|block| self.survey.parts[*block].onset.is_some());
        let mut faults = match target.scope {
            Scope::Story => {
                let length = Duration(self.base.until.0.saturating_sub(target.onset));
                vec![Fault::brief(index, Mode::Story, length)]
            }
            _ if !has_work => Vec::new(),
            Scope::Load => self.surges(index),
            Scope::Edge => Vec::new(),
            Scope::Zone | Scope::Region => vec![self.loss(index)],
            Scope::Node => [self.of_node(index), self.of_block(index)].concat(),
            Scope::Block => self.of_block(index),
        };
        faults.retain(|fault| {
            self.can_try(fault)
                && (0..self.properties.len()).any(|property| self.is_fair(fault, property))
        });
        faults
    }

    fn of_node(&self, index: usize) -> Vec<Fault> {
        let (model, target) = (&*self.model, &self.targets[index]);
        let (block, part) = (&model.blocks[target.blocks[0]], &self.survey.parts[target.blocks[0]]);
        let mut faults = Vec::from_iter((!self.is_irreplaceable(target)).then(|| self.loss(index)));
        if timers::failover(block).is_some() && !self.survey.leads(target.nodes[0]) {
            return faults;
        }

        // A dead process refuses connections, so callers use up their retries before the failover.
        if self.survey.leads(target.nodes[0]) && !block.supervision.restarts_killed {
            faults.push(Fault { mode: Mode::Killed, ..self.loss(index) });
        }

        // The successor needs a request of its own before the old holder returns.
        let gap = Duration(self.baseline()[0].end / part.requests.max(1));
        let gap = if gap * 2 > MARGIN { gap * 2 } else { Duration::ZERO };
        let timers = [
            (Mode::Split, Timer::Failover, timers::failover(block)),
            (Mode::Paused, Timer::Failover, timers::failover(block)),
            (Mode::Paused, Timer::Lease, timers::lease(model, block)),
            (Mode::Paused, Timer::Session, timers::session(model, block)),
        ];
        for (mode, timer, length) in timers {
            let fault = length.map(|length| self.outlasting(index, mode, timer, length + gap));
            add_new(&mut faults, fault);
        }
        faults
    }

    fn of_block(&self, index: usize) -> Vec<Fault> {
        let target = &self.targets[index];
        if !self.is_whole(target) {
            return Vec::new();
        }

        let (id, block) = (target.blocks[0] as BlockId, &self.model.blocks[target.blocks[0]]);
        let mut faults = vec![Fault::brief(index, Mode::Flushed, self.outage())];
        if self.is_irreplaceable(target) && !self.is_plainly_needed(id) {
            faults.push(self.loss(index));
        }
        if let Kind::Service(service) = &block.kind
            && self.may_notice_deploy(id, service)
        {
            let length = (timers::rollout(service) + MARGIN).min(LONGEST);
            faults.push(Fault::brief(index, Mode::Deployed, length));
        }

        // Retries are often used up much sooner than they can be, so they also get the longest outage that is fair.
        let deadlines = (1..self.properties.len())
            .filter(|property| !matches!(self.claim(*property), Some(Claim::Objective(_))));
        let fair = deadlines.map(|property| tolerable(self.deadlines[property])).max();
        for (mode, timer, length) in self.timers_around(id) {
            let mut fault = self.outlasting(index, mode, timer, length);
            if let Some(fair) = fair.filter(|fair| timer == Timer::Retries && *fair > self.outage())
                && fair < fault.duration()
            {
                fault =
                    Fault { length: Length::Outlasting(Timer::Deadline), micros: fair.0, ..fault };
            }
            add_new(&mut faults, Some(fault).filter(|fault| !fault.is_basic()));
        }
        faults
    }

    /// For each kind of timer that runs while a block fails, the longest.
    fn timers_around(&self, id: BlockId) -> Vec<(Mode, Timer, Duration)> {
        let (model, block) = (&*self.model, self.model.block(id));
        let [mut probe, mut starved, mut retries, mut keys, mut backlog] = [None; 5];
        for (prober, other) in (0..).zip(model.declared_blocks()) {
            for (operation, length) in timers::probes(model, other) {
                if timers::callees(model, prober, operation).contains(&id) {
                    probe = probe.max(Some(length));
                } else if self.is_starved_by(prober, id) {
                    starved = starved.max(Some(length));
                }
            }
        }

        for edge in inbound(model, block) {
            let caller = model.block(edge.from);
            let patience = timers::patience(&edge.policy);
            let deliveries = || {
                inbound(model, caller)
                    .filter(|edge| matches!(model.block(edge.from).kind, Kind::Broker(_)))
            };
            // Brokers and outboxes only give up if the design says so, and a broker repeats what its consumer gives up.
            let gives_up = edge.policy.states_retries || edge.call.is_some();
            if gives_up && edge.policy.retries > 0 && deliveries().next().is_none() {
                retries = retries.max(Some(patience));
            }
            for delivery in deliveries().filter(|delivery| delivery.policy.states_retries) {
                retries = retries.max(Some(timers::patience(&delivery.policy)));
            }
            keys = keys.max(edge.policy.key_ttl.filter(|ttl| *ttl < LONGEST));

            if let Kind::Broker(broker) = &caller.kind {
                let room = broker.max_length.map(|(events, _)| events).or(broker.capacity);
                let events = self.survey.parts[usize::from(id)].requests.max(1);
                let fills =
                    room.map(|room| Duration(self.baseline()[0].end / events) * room.into());
                backlog = backlog.max(fills.filter(|time| *time < LONGEST));
            }
        }

        let timers = [
            (Mode::Down, Timer::Probe, probe),
            (Mode::Slow, Timer::Probe, starved.map(|length| length + SLOW_WORK)),
            (Mode::Down, Timer::Retries, retries),
            // Unlike a crash, this lets the requests in flight take effect, and loses their responses.
            (Mode::CutOff, Timer::KeyTtl, keys),
            (Mode::Down, Timer::Backlog, backlog),
        ];
        timers
            .into_iter()
            .filter_map(|(mode, timer, length)| Some((mode, timer, length?)))
            .collect()
    }

    /// A fault that outlasts a timer. It is a brief one if that is long enough.
    fn outlasting(&self, target: usize, mode: Mode, timer: Timer, length: Duration) -> Fault {
        let brief = Fault::brief(target, mode, self.outage());
        let micros = (length + MARGIN).min(LONGEST).0.next_multiple_of(1_000_000);
        if micros <= brief.micros {
            brief
        } else {
            Fault { length: Length::Outlasting(timer), micros, ..brief }
        }
    }

    /// The loss of a target for good, which is watched until the timers that it starts have run out.
    fn loss(&self, index: usize) -> Fault {
        let (model, target) = (&*self.model, &self.targets[index]);
        let mut lengths = Vec::new();
        for block in self.blocks_of(target) {
            lengths.extend(timers::failover(block));
            lengths.extend(timers::session(model, block));
            lengths.extend(timers::lease(model, block));
            for edge in inbound(model, block).filter(|edge| edge.call.is_some()) {
                lengths.push(timers::patience(&edge.policy));
                // A cache hides the loss of its source until the entries expire.
                for beside in outbound(model, model.block(edge.from)) {
                    if let Kind::Cache(cache) = &model.block(beside.to).kind
                        && beside.to != edge.to
                        && self.is_whole(target)
                    {
                        lengths.push(cache.ttl.allowance());
                    }
                }
            }
        }
        lengths.extend(model.promises.iter().filter_map(|promise| match promise.claim {
            Claim::AgeBelow(_, bound) | Claim::Staleness(_, bound) => Some(bound),
            Claim::Objective(objective) => objective.over.or(objective.rto),
            _ => None,
        }));

        let longest = lengths.into_iter().filter(|length| *length < LONGEST).max();
        let watched = longest.unwrap_or_default() + self.outage();
        Fault { length: Length::ForGood, ..Fault::brief(index, Mode::Down, watched) }
    }

    /// Whether a deploy is anything but a seamless handover to warm processes.
    fn may_notice_deploy(&self, id: BlockId, service: &Service) -> bool {
        let (block, lifecycle) = (self.model.block(id), &service.lifecycle);
        // A job of minutes has not ended in the run without faults.
        let is_call = |edge: &Edge| edge.call.is_some();
        let blocks =
            reached(&self.model, id, &is_call).into_iter().map(|block| self.model.block(block));
        let steps = blocks.flat_map(|block| block.steps()).filter_map(|step| match step {
            Instruction::Work(delay) | Instruction::Wait(delay) => Some(delay.allowance()),
            _ => None,
        });
        let slowest =
            steps.fold(Duration(self.survey.parts[usize::from(id)].slowest), Duration::max);

        // Twice the need, since these times may be random.
        let drains = lifecycle.drain.allowance() >= (lifecycle.discovery.allowance() + slowest) * 2;
        let is_seamless = lifecycle.rollout == Rollout::Surge
            && lifecycle.has_readiness
            && lifecycle.unavailable.floor_of(service.replicas) == 0;
        !(drains && is_seamless)
            || service.warmup.is_some()
            || block.operations.iter().any(|operation| operation.is_startup)
            || block.liveness().is_some_and(|(_, probe)| probe.delay.is_some())
    }

    /// Whether the calls of a service to a slow block can take all its workers, so that its probes get none.
    fn is_starved_by(&self, caller: BlockId, slow: BlockId) -> bool {
        let Kind::Service(service) = &self.model.block(caller).kind else { return false };
        let Some(edge) = self.model.edge_between(caller, slow) else { return false };
        let wait = timers::patience(&self.model.edge(edge).policy).min(SLOW_WORK * 2);
        let requests = self.survey.parts[usize::from(caller)].requests;
        let busy = (wait * requests).0 / self.baseline()[0].end.max(1);
        (1..=busy).contains(&(u64::from(service.threads.workers) * u64::from(service.replicas)))
    }

    /// Whether the only load cannot do without a block, so that a run would show nothing but that.
    fn is_plainly_needed(&self, id: BlockId) -> bool {
        let model = &*self.model;
        let is_cache = |edge: &Edge| matches!(model.block(edge.to).kind, Kind::Cache(_));
        let is_required = |edge: &Edge| {
            edge.call == Some(CallMode::Required)
                && !outbound(model, model.block(edge.from)).any(is_cache)
        };
        matches!(model.loads[..], [load] if reached(model, load, &is_required).contains(&id))
    }

    /// Whether more replicas would not help: the target is a whole block, or a node that stands for a cluster.
    fn is_irreplaceable(&self, target: &Target) -> bool {
        let is_lost = |block: &Block| block.ids().all(|node| target.nodes.contains(&node));
        let mut lost = self.blocks_of(target).filter(|block| is_lost(block));
        match target.scope {
            Scope::Block | Scope::Region => lost.next().is_some(),
            _ => lost.any(|block| {
                block.node_count() == 1 && matches!(block.keyword, "external" | "broker")
            }),
        }
    }

    fn is_whole(&self, target: &Target) -> bool {
        let nodes = self.model.blocks[target.blocks[0]].nodes.len();
        matches!(target.scope, Scope::Node | Scope::Block) && target.nodes.len() == nodes
    }

    fn blocks_of<'a>(&'a self, target: &'a Target) -> impl Iterator<Item = &'a Block> {
        target.blocks.iter().map(|block| &self.model.blocks[*block])
    }
}

/// Whether a claim is about facts or values, and not about success, latency or backlog.
pub fn is_about_data(claim: Option<&Claim>) -> bool {
    claim.is_some_and(|claim| {
        !matches!(claim, Claim::Objective(_) | Claim::LevelBelow(..) | Claim::AgeBelow(..))
    })
}

/// The longest outage that a deadline has to allow for, in whole seconds. The last third is left for catching up.
fn tolerable(deadline: Duration) -> Duration {
    Duration::secs(deadline.0 * 2 / 3_000_000)
}

/// Adds a fault, unless one with the same name is there.
fn add_new(faults: &mut Vec<Fault>, fault: Option<Fault>) {
    let name = |fault: &Fault| (fault.mode, fault.micros, fault.length == Length::ForGood);
    faults.extend(fault.filter(|new| faults.iter().all(|known| name(known) != name(new))));
}
