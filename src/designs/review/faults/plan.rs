//! The faults of a review, and the scenario of each.
//!
//! Every design gets the basic faults below. `derive` adds those that follow from the design.
//!
//! | fault | of a block, a replica, a zone or a region | of an edge, in both directions |
//! |---|---|---|
//! | down | the machines crash | |
//! | slow | each step of work takes 3 s, or three times the block's median latency if that is more | each message takes 1 s |
//! | failing | half of the requests fail | 20 % of the messages are lost |
//! | cut off | a partition separates it from all other nodes | all messages are lost |
//! | restarted | the machines crash, and are back after 500 ms | |
//! | killed | the processes die, and their machines refuse connections; after the repair, a service still needs its `start` | |
//!
//! Of a block with several nodes, one fails alone as well: the primary or leader, if there is one, and one other. Loads
//! do not fail. An edge between more than 1,000 pairs of nodes is only cut off, and one between more than 10,000 is
//! left out.
//!
//! **A basic fault begins after about 2 s and lasts 5 s.** For a part that gets its first request later, as from a cron job,
//! it begins then. A job that is due later than the scenario's end is started by the review.
//!
//! **Pairs** of basic faults begin together and share no node. At most 2,000 are tried, those in the same block or in neighbouring
//! blocks first. A pair that is harmless under the first seed gets no others.

use std::ops::Range;
use std::sync::Arc;

use kernel::action::{Action, Timed};
use kernel::ids::{Names, NodeId, Seed};
use kernel::order::by_key;
use kernel::prose::{count, duration, exact_duration, list};
use kernel::time::{Duration, Time};
use language::assumptions::{Aspect, Aspects};
use language::model::{Claim, Kind, Model};
use language::promises::PromiseId;
use language::quantity::Multiplier;
use pattern::architecture::Architecture;
use scenario::{Scenario, drain, limits};

use super::fault::{Fault, LONGEST, Length, Mode, Target, growth, story, targets};
use super::run::Run;
use super::survey::{self, Options, Survey, with_jobs};
use super::toll;

/// The most pairs that are tried.
pub const PAIRS_MAX: usize = 2_000;
/// How long restarted machines are down.
const RESTART: Duration = Duration::millis(500);

/// A design, and the faults to try on it.
#[derive(Clone)]
pub struct Plan {
    /// The design with its workload.
    pub(crate) base: Scenario,
    pub(crate) design: Architecture,
    pub(crate) model: Arc<Model>,
    pub(super) names: Names,
    /// The seed that the scenario states.
    own_seed: u64,
    /// For each property, how long after a fault it can take to show a violation.
    pub(crate) deadlines: Vec<Duration>,
    /// What it does without faults.
    pub survey: Survey,
    /// The id and the name of each property: recovery, then the promises.
    pub properties: Vec<(&'static str, &'static str)>,
    /// The parts that can fail.
    pub targets: Vec<Target>,
    /// The single faults, the basic ones first.
    pub faults: Vec<Fault>,
}

impl Plan {
    /// Runs a design without faults, and plans its review.
    pub fn new(scenario: &Scenario, options: &Options) -> Result<Plan, String> {
        if options.seeds.as_ref().is_some_and(Range::is_empty) {
            return Err("A review needs at least one seed".into());
        }
        let outage = survey::outage(options)?;
        let first = options.seeds.as_ref().map_or(0, |it| it.start);
        let survey = Survey::begin(&with_jobs(scenario), first, outage, u32::MAX)?;
        let mut plan = Plan::from_survey(scenario, survey)?;
        let seeds = options.seeds.clone().unwrap_or_else(|| 0..plan.affordable_seeds());
        plan.survey.spares_seeds = options.seeds.is_none() && plan.is_costly(seeds.end);
        plan.survey.extend(&plan.base, &plan.model, seeds)?;
        plan.aim(plan.seeds())?;
        Ok(plan)
    }

    /// The same plan again, from its survey. This simulates nothing.
    pub fn from_survey(scenario: &Scenario, survey: Survey) -> Result<Plan, String> {
        let base = with_jobs(scenario);
        let (design, model) = survey::design_of(scenario)?;
        if survey.parts.len() != design.blocks.len() + design.edges.len() {
            return Err("The survey is of another design".into());
        }
        let names = base.names()?;
        let mut targets = targets(&design, &model, &names, &survey);
        targets.extend(story(scenario, &base, &model, &survey)?);
        let mut plan = Plan {
            own_seed: scenario.setup.seed.0,
            deadlines: survey::deadlines(&model),
            properties: (base.pattern.properties)(&base.setup),
            base,
            design,
            model,
            names,
            survey,
            targets,
            faults: Vec::new(),
        };

        let length = |mode| if mode == Mode::Restarted { RESTART } else { plan.outage() };
        let basic = |target| Mode::ALL.map(|mode| Fault::brief(target, mode, length(mode)));
        let mut tried = Vec::from_iter(0..plan.targets.len());
        tried.retain(|target| plan.representative(*target) == *target);
        let basic = tried.iter().copied().flat_map(basic).filter(|fault| plan.can_try(fault));
        plan.faults = basic.chain(tried.iter().flat_map(|target| plan.derive(*target))).collect();
        Ok(plan)
    }

    /// How long a brief fault lasts.
    pub fn outage(&self) -> Duration {
        Duration(self.survey.outage)
    }

    /// The seed of a run. The story's first run is the one that its file describes.
    pub(super) fn seed_for(&self, faults: &[Fault], seed: u64) -> u64 {
        let is_story = faults.iter().any(|fault| fault.mode == Mode::Story);
        let seeds = self.seeds();
        if is_story && seed == seeds.start && !seeds.contains(&self.own_seed) {
            self.own_seed
        } else {
            seed
        }
    }

    /// The seeds under which each fault runs.
    pub fn seeds(&self) -> Range<u64> {
        self.survey.seeds.clone()
    }

    /// The runs without any fault.
    pub fn baseline(&self) -> &[Run] {
        &self.survey.runs
    }

    /// Whether faults are tried against a property. One that breaks without any fault says nothing about them.
    pub fn counts(&self, property: usize) -> bool {
        property < self.properties.len()
            && self.baseline().iter().all(|run| run.broke(property).is_none())
    }

    /// The sentence that says why the review tests nothing, if that is so.
    pub fn nothing_ran(&self) -> Option<String> {
        let has_work = |block: &usize| self.survey.parts[*block].onset.is_some();
        let mut of_nodes = self.targets.iter().filter(|target| !target.nodes.is_empty());
        let breaks_anyway = self.baseline().iter().any(|run| !run.broken.is_empty());
        if breaks_anyway || of_nodes.any(|target| target.blocks.iter().any(has_work)) {
            None
        } else if self.faults.is_empty() {
            Some("Nothing ran: the design has no part that could fail.".into())
        } else {
            let end = duration(Duration(self.baseline()[0].end));
            Some(format!(
                "Nothing ran: in {end}, no request reached a block that could fail. Add a load, or raise its rate."
            ))
        }
    }

    /// The aspects that the design assumes anywhere.
    pub fn assumed(&self) -> Aspects {
        self.model.assumed()
    }

    /// The name of the block with an index.
    pub fn block_name(&self, block: usize) -> &str {
        &self.design.blocks[block].name
    }

    /// Faults in words: `db0 down and cache slow`.
    pub fn describe(&self, faults: &[Fault]) -> String {
        let words =
            |fault: &Fault| format!("{} {}", self.targets[fault.target].name, self.state(fault));
        faults.iter().map(words).collect::<Vec<_>>().join(" and ")
    }

    /// What a fault does to its target, and for how long unless it is brief: `down for 45s`.
    pub fn state(&self, fault: &Fault) -> String {
        let traffic = Multiplier(fault.traffic).number();
        let state = match (fault.mode, self.companion(fault)) {
            (Mode::Growing, _) => return format!("growing to {traffic}x"),
            (Mode::Surging, _) => format!("surging {traffic}x"),
            (Mode::Split, Some(caller)) => format!("cut off with {caller}"),
            (mode, _) => mode.name().into(),
        };
        match fault.length {
            Length::Brief => state,
            Length::Outlasting(_) => format!("{state} for {}", fault.duration()),
            Length::ForGood => format!("{state} for good"),
        }
    }

    /// The caller that is split off with a leader.
    pub(crate) fn companion(&self, fault: &Fault) -> Option<&str> {
        Some(self.names.of(self.targets[fault.target].sides.first()?[1]))
    }

    /// Sentences that say what the runs are, and what they leave out.
    pub fn remarks(&self) -> Vec<String> {
        let seeds = self.baseline().len();
        let mut remarks = vec![format!(
            "Each fault is undone after {} (a restart after {}), unless its name gives another time. It runs under {}{}.",
            exact_duration(self.outage()),
            exact_duration(RESTART),
            if self.survey.spares_seeds { "up to " } else { "" },
            count(seeds, "seed"),
        )];
        remarks.extend(self.remark_on_twins());
        let started = self.model.loads.iter().map(|load| self.model.block(*load));
        let started = Vec::from_iter(
            started.filter(|job| survey::is_due_late(job, &self.base)).map(|job| &job.name),
        );
        if !started.is_empty() {
            remarks.push(format!(
                "The review starts {} once, without waiting for the schedule.",
                list(&started)
            ));
        }
        let invented = self.model.blocks.iter().filter(|block| block.is_invented());
        let invented: Vec<&str> = invented.map(|block| block.name.as_str()).collect();
        if !invented.is_empty() {
            remarks.push(format!(
                "No file describes the nodes of {}, so they never fail here.",
                invented.join(", ")
            ));
        }
        for (property, (_, name)) in self.properties.iter().enumerate() {
            if !self.survey.exercised.contains(&property) {
                remarks.push(format!("“{name}” is not exercised without a fault."));
            }
        }
        remarks.extend(language::caveats::of_review(&self.model));
        remarks
    }

    /// When faults begin under a seed. The time differs a little, so that it meets a regular load in other phases.
    pub fn onset(&self, faults: &[Fault], seed: u64) -> Time {
        let onset = |fault: &Fault| {
            let target = &self.targets[fault.target];
            let is_aimed = fault.mode == Mode::Paused || fault.length == Length::ForGood;
            let mut holds = self.survey.holds.iter().filter(|hold| is_aimed && hold.seed == seed);
            let hold = holds.find(|hold| target.nodes == [NodeId(hold.node)]);
            // On a round time, a fault would follow right after each periodic timer, such as that of replication.
            let lead = seed % 500 * 137 % 500;
            let usual = Time(target.onset)
                - Duration::millis(if lead.is_multiple_of(5) { lead + 3 } else { lead });
            match fault.mode {
                Mode::Story => Time(target.onset),
                Mode::Flushed => usual + self.time_to_peak(),
                _ => hold.map_or(usual, |hold| Time(hold.at)),
            }
        };
        faults.iter().map(onset).max().unwrap_or_default()
    }

    /// When the loads reach their highest rate. A run begins with cold caches, so an earlier flush would show nothing new.
    fn time_to_peak(&self) -> Duration {
        let peaks = self.model.blocks.iter().filter_map(|block| {
            let Kind::Load(load) = &block.kind else { return None };
            load.ramp.map(|(_, over)| over).or(load.daily.map(|(_, day)| Duration(day.0 / 2)))
        });
        peaks.filter(|peak| *peak < LONGEST).max().unwrap_or_default()
    }

    /// When a fault is over; `None` if it never is.
    pub(super) fn repaired_at(&self, fault: &Fault, onset: Time) -> Option<Time> {
        let target = &self.targets[fault.target];
        let end = target.story.last().map_or(onset + fault.duration(), |last| last.at.max(onset));
        (fault.length != Length::ForGood && !target.is_left_broken)
            .then_some(end.min(limits::UNTIL))
    }

    /// For how long after their onset the timers that faults start may still change something.
    pub(super) fn horizon(&self, faults: &[Fault]) -> Duration {
        faults.iter().map(Fault::duration).fold(self.outage(), Duration::max)
    }

    /// The scenario of a run: faults that begin together, and their repairs.
    pub fn scenario(&self, faults: &[Fault], run: &Run) -> Scenario {
        let mut scenario = self.base.clone();
        let onset = self.onset(faults, run.seed);
        let (mut added, mut isolated) = (Vec::<Timed>::new(), Vec::new());
        for fault in faults {
            let target = &self.targets[fault.target];
            if fault.mode == Mode::Story {
                scenario.setup.actions.clone_from(&target.story);
            } else if fault.mode == Mode::Growing {
                let steps = growth(fault.traffic);
                let interval = Duration::millis(fault.micros / 1_000 / steps.len().max(1) as u64);
                added.extend((0..).zip(steps).map(|(step, traffic)| Timed {
                    at: (onset + interval * step).min(limits::UNTIL),
                    action: target.traffic(traffic),
                }));
            }

            let [causes, repairs] = target.actions(fault, scenario.setup.network);
            for action in causes {
                match action {
                    Action::Partition(sides) if sides.len() == 1 => isolated.extend(sides),
                    action => added.push(Timed { at: onset, action }),
                }
            }
            let Some(at) = self.repaired_at(fault, onset) else { continue };
            let repairs = repairs.into_iter().map(|action| Timed { at, action });
            let is_repeated =
                |it: &Timed| matches!(it.action, Action::Heal(_)) && added.contains(it);
            let repairs: Vec<Timed> = repairs.filter(|it| !is_repeated(it)).collect();
            added.extend(repairs);
        }
        // A split lists the leader's side first. That is cut off, even if its caller is the load.
        let mut main_side = faults.iter().any(|fault| fault.mode == Mode::Split).then_some(1);
        // A partition replaces the one before it, so all sides are in one.
        if !isolated.is_empty() {
            main_side = Some(0);
            let others = self.names.ids().filter(|id| isolated.iter().all(|it| !it.contains(id)));
            isolated.insert(0, others.collect());
            isolated.retain(|side| !side.is_empty());
            added.push(Timed { at: onset, action: Action::Partition(isolated) });
        }
        let last = added.iter().map(|it| it.at).max().unwrap_or_default();
        scenario.until = Time(run.end).max(last);
        let actions = &mut scenario.setup.actions;
        actions.retain(|it| it.at <= scenario.until);
        actions.append(&mut added);
        by_key(actions, |it| it.at.0);
        scenario.setup.seed = Seed(run.seed);
        if main_side.is_some() {
            scenario::sides::set_main(&mut scenario, onset, main_side);
        }
        scenario
    }

    /// When the window ends over which the error budgets of all cells are judged. It is the same for all basic faults.
    pub(super) fn window_end(&self, faults: &[Fault], seed: u64) -> Time {
        let length = |fault: &Fault| match (fault.mode, fault.length) {
            (Mode::Restarted, _) | (_, Length::ForGood) => self.outage(),
            _ => fault.duration(),
        };
        (self.onset(faults, seed) + faults.iter().map(length).max().unwrap_or(self.outage()))
            .min(limits::UNTIL)
    }

    /// The scenario in which a run breaks a property, possibly only when it is drained.
    pub fn scenario_for(&self, faults: &[Fault], run: &Run, property: usize) -> Scenario {
        self.scenario_like(faults, self, run, property)
    }

    /// The same for a run of another version of the design, whose plan numbers the properties.
    pub fn scenario_like(
        &self,
        faults: &[Fault],
        other: &Plan,
        run: &Run,
        property: usize,
    ) -> Scenario {
        let is_in_window = run.in_window.contains(&property);
        let end = if is_in_window { self.window_end(faults, run.seed).0 } else { run.end };
        let scenario = self.scenario(faults, &Run { seed: run.seed, end, ..Run::default() });

        // The run has to show the figure that its finding states.
        let counted = run.toll(property).map(|toll| Time(toll.counted_at));
        if let Some(counted) = counted.filter(|counted| *counted > scenario.until) {
            let end = counted.max(run.broke(property).unwrap_or_default());
            let has_deadline = other.deadlines[property] > Duration::ZERO;
            return toll::until_counted(&scenario, &self.model, end, has_deadline);
        }
        match run.broke(property) {
            Some(at) if run.after_draining.contains(&property) => drain::spelled_out(&scenario, at),
            _ => scenario,
        }
    }

    /// What a property claims; `None` for recovery.
    pub(crate) fn claim(&self, property: usize) -> Option<&Claim> {
        Some(&self.model.promise(PromiseId(property))?.claim)
    }

    /// Whether an import has made a promise up.
    pub(crate) fn is_placeholder(&self, property: usize) -> bool {
        matches!(self.claim(property), Some(Claim::Objective(objective))
            if objective.rto.is_none() && self.model.block(objective.load).assumed.has(Aspect::Promise))
    }

    /// The pairs of these faults whose targets have no node in common, and how many there are in all. At most
    /// [`PAIRS_MAX`] are returned: those in the same block first, then those in neighbouring blocks.
    pub(super) fn pairs(&self, faults: &[Fault]) -> (Vec<[Fault; 2]>, usize) {
        let faults = self.with_twins(faults);
        let count = self.design.blocks.len();
        let mut distances = vec![2; count * count];
        for edge in &self.design.edges {
            distances[edge.from * count + edge.to] = 1;
            distances[edge.to * count + edge.from] = 1;
        }
        (0..count).for_each(|block| distances[block * count + block] = 0);
        let (mut by_distance, mut total) = ([const { Vec::new() }; 3], 0);
        for (index, first) in faults.iter().enumerate() {
            for second in faults[..index].iter().filter(|it| it.target != first.target) {
                let (one, other) = (&self.targets[first.target], &self.targets[second.target]);
                if one.nodes.iter().any(|id| other.nodes.binary_search(id).is_ok()) {
                    continue;
                }
                let cells =
                    one.blocks.iter().flat_map(|a| other.blocks.iter().map(move |b| (a, b)));
                let distance = cells.map(|(a, b)| distances[a * count + b]).min().unwrap_or(2);
                let pairs: &mut Vec<[Fault; 2]> = &mut by_distance[distance];
                if pairs.len() < PAIRS_MAX {
                    pairs.push([*second, *first]);
                }
                total += 1;
            }
        }
        (by_distance.into_iter().flatten().take(PAIRS_MAX).collect(), total)
    }
}
