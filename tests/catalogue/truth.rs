//! Every story is true of its run: live runs and the gallery's designs, with one to three random faults and changed settings.
//!
//! The checks share no code with the story. They rerun by deleting lines of text, and find ancestors by Lamport's happens-before.

use catalogue::ALL;
use kernel::ids::{NodeId, Seed};
use kernel::record::{EventKind, Record};
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use observer::story::sentences::Sentences;
use observer::story::{Mark, Step, StepKind, declared_results, declared_safeguards};
use observer::{Headline, Kind, Story, Tone};
use pattern::ledger;
use run::Sim;
use run::assessment::PropertyResult::{Pending, Stuck};
use run::entry::Entry;
use run::faults::injected::Fault;
use run::frame::PropertyStatus;
use scenario::Scenario;
use scenario::sandbox::{Declaration, Mode};
use view::explanation::{Cache, Event, Place, explain};

use crate::common::{scenario, seeds};
use crate::is_tested;

/// A scenario whose faults can be deleted one by one.
struct Case {
    base: Scenario,
    /// The lines of each fault and its repair, after its time.
    faults: Vec<(Time, String)>,
}

/// A run at its end.
struct Told {
    scenario: Scenario,
    sim: Box<dyn Sim>,
    story: Story,
    headline: Headline,
}

impl Case {
    fn random(entry: &'static Entry, seed: u64, rng: &mut Rng) -> Case {
        let mut base = live(entry);
        (base.until, base.setup.seed) = (Time(8_000_000), Seed(seed));
        let base = with_changed_setting(base, rng);

        // The faults strike different nodes, and at most one is a partition.
        let names = base.names().unwrap();
        let mut spared: Vec<&str> = names.ids().map(|node| names.of(node)).collect();
        let mut faults = Vec::new();
        for nth in 0..(1 + rng.below(3)).min(spared.len() as u64) {
            let node = spared.swap_remove(rng.below(spared.len() as u64) as usize);
            let others = Vec::from_iter(
                names.ids().map(|other| names.of(other)).filter(|other| *other != node),
            );
            let [fault, repair] = match rng.below(if nth == 0 { 5 } else { 3 }) {
                0 => ["crash", "restart"].map(|verb| format!("{verb} {node}")),
                1 => ["pause", "resume"].map(|verb| format!("{verb} {node}")),
                2 => {
                    let other = others[rng.below(others.len() as u64) as usize];
                    // It has no repair, because the usual latency differs between the live runs.
                    [format!("link {node}>{other} latency=300ms"), String::new()]
                }
                _ => [format!("partition {} | {node}", others.join(" ")), "heal".into()],
            };
            let millis = 2_000 + 700 * nth + rng.below(600);
            let mut lines = format!("at {millis}ms {fault}\n");
            if rng.below(2) == 0 && !repair.is_empty() {
                lines += &format!("at {}ms {repair}\n", millis + 1 + rng.below(3_000));
            }
            faults.push((Time(millis * 1_000), lines));
        }
        Case { base, faults }
    }

    fn without(&self, removed: &[Fault]) -> Told {
        let kept =
            self.faults.iter().filter(|(at, _)| removed.iter().all(|gone| gone.from() != *at));
        let lines: String = kept.map(|(_, lines)| lines.as_str()).collect();
        let text = self.base.to_text().replace("\nuntil ", &format!("\n{lines}until "));
        Told::of(Scenario::parse(&text, ALL).unwrap())
    }
}

/// A third of the runs lack a safeguard, and another third has one of the values that the page offers for a setting.
fn with_changed_setting(base: Scenario, rng: &mut Rng) -> Scenario {
    let safeguards = (base.pattern.safeguards)();
    let declaration = Declaration::of(base.pattern);
    let settings = declaration.lines("setting").filter_map(|line| line.split_once(' '));
    let choices = Vec::from_iter(
        settings.flat_map(|(key, values)| values.split(' ').map(move |value| (key, value))),
    );
    let mut changed = base.clone();
    let mut pattern = format!("pattern {}", base.info().id);
    match rng.below(3) {
        0 if !safeguards.is_empty() => {
            changed.setup.without.push(safeguards[rng.below(safeguards.len() as u64) as usize].id)
        }
        1 if !choices.is_empty() => {
            let (key, value) = choices[rng.below(choices.len() as u64) as usize];
            changed.setup.params.retain(|(other, _)| *other != key);
            pattern += &format!(" {key}={value}");
        }
        _ => {}
    }
    // A change can remove a node that the live run names.
    let text = changed.to_text().replacen(&format!("pattern {}", base.info().id), &pattern, 1);
    Scenario::parse(&text, ALL).ok().filter(|changed| changed.start().is_ok()).unwrap_or(base)
}

impl Told {
    fn of(scenario: Scenario) -> Told {
        let mut sim = scenario.start().unwrap();
        sim.monitor().unwrap();
        sim.seek(scenario.until).unwrap();
        let story = Story::tested(&*sim, &sim.assess());
        let headline = story.headline(&*sim);
        Told { scenario, sim, story, headline }
    }

    fn events(&self) -> Vec<Event> {
        explain(&self.scenario, &*self.sim, &self.story, &mut Cache::default()).events
    }

    fn last_step(&self) -> Option<StepKind> {
        self.story.steps(&*self.sim, &Sentences::of(self.sim.info())).pop().map(|step| step.kind)
    }

    fn unserved(&self) -> u64 {
        let outcomes = ledger::of(&self.sim.testimony()).outcomes();
        outcomes.failed + outcomes.rejected + outcomes.degraded
    }

    fn record(&self, index: usize) -> &Record {
        self.sim.records().get(index).unwrap()
    }

    /// For each node, its last record that happens before one of some records.
    fn causal_past(&self, anchors: &[(NodeId, usize)]) -> Vec<Option<usize>> {
        let mut last = vec![None; self.sim.roles().len()];
        anchors
            .iter()
            .for_each(|(node, index)| last[node.index()] = last[node.index()].max(Some(*index)));
        for index in (0..=anchors.iter().map(|(_, index)| *index).max().unwrap()).rev() {
            let record = self.record(index);
            if let EventKind::Delivered { from, .. } = record.what
                && last[record.node.index()] >= Some(index)
            {
                last[from.index()] = last[from.index()].max(Some(record.cause.index()));
            }
        }
        last
    }

    /// Whether a record happens after what a node has done at some time.
    fn follows(&self, index: usize, node: NodeId, since: Time) -> bool {
        let before = self.causal_past(&[(self.record(index).node, index)])[node.index()];
        before.is_some_and(|last| self.record(last).at >= since)
    }

    /// The records that decide the result of a step. There are none if it is a state, such as a backlog.
    fn deciding(&self, step: &Step) -> Vec<(NodeId, usize)> {
        let at = |index: usize| (self.record(index).node, index);
        let last = self.sim.records().partition_point(|record| record.at <= step.at) - 1;
        if let Some(PropertyStatus::Violated(violation)) =
            self.story.violated().map(|broken| &broken.assessment.property.status)
        {
            // A check sees all nodes, so what it blames need not be connected by messages.
            let blamed = violation
                .blame
                .iter()
                .map(|blamed| (self.record(blamed.index()).node, violation.record.index()));
            return blamed.chain([at(violation.record.index())]).collect();
        }
        let is_state = self.story.result.is_none() && self.unserved() == 0;
        match step.kind {
            StepKind::Change(_) if is_state => Vec::new(),
            StepKind::Change(record) | StepKind::Result(record) => vec![at(record.index())],
            StepKind::FirstFailure(failures) => {
                vec![(failures.first_client, last), (failures.first_event.node, last)]
            }
            _ => Vec::new(),
        }
    }

    /// A step that is neither a fault, an ancestor of the result, what a safeguard has made of it, nor the recovery.
    fn stray_step(&self) -> Option<Time> {
        let steps = self.story.steps(&*self.sim, &Sentences::of(self.sim.info()));
        let is_injected = |step: &&Step| {
            matches!(step.kind, StepKind::Faults(..) | StepKind::Repairs(_) | StepKind::Recovery(_))
                || matches!(step.kind, StepKind::Safeguard(_))
        };
        // A fault after the result has a step of its own, which is about the count.
        let mut chain: Vec<&Step> = steps.iter().filter(|step| !is_injected(step)).collect();
        let last_fault = self.story.faults().last()?.from();
        if chain.len() > 1
            && chain[chain.len() - 2].at < last_fault
            && matches!(chain[chain.len() - 1].kind, StepKind::Unserved | StepKind::Message(_))
        {
            chain.pop();
        }
        let anchors = chain.last().map_or(Vec::new(), |last| self.deciding(last));
        if anchors.is_empty() {
            return None;
        }

        let past = self.causal_past(&anchors);
        let is_before = |index: usize| past[self.record(index).node.index()] >= Some(index);
        // A lost or delayed message has no delivery before the result, so happens-before cannot order it. It counts if the
        // result's causal past includes its receiver, or a node whose earlier event caused it to be sent.
        let onset = self.story.faults()[0].from();
        let waits =
            |node: NodeId| past[node.index()].is_some_and(|last| self.record(last).at >= onset);
        let is_ancestor = |step: &Step| match step.kind {
            // What a struck node does meanwhile, such as giving up its lease, is the safeguard's part.
            StepKind::Change(record) => {
                let record = self.record(record.index());
                is_before(record.cause.index())
                    || self
                        .story
                        .faults()
                        .iter()
                        .any(|fault| fault.struck(&*self.sim).contains(&record.node))
            }
            StepKind::Timeout(expiry) => is_before(expiry.index()),
            StepKind::Message(message) => {
                let end = self.record(message.end.index());
                let is_held = matches!(end.what, EventKind::Sent { .. });
                let sending = if is_held { message.end.index() } else { end.cause.index() };
                let is_slow = end.at.since(self.record(sending).at).0 >= 300_000;
                let is_asked = self
                    .sim
                    .names()
                    .ids()
                    .any(|node| waits(node) && self.follows(sending, node, Time::ZERO));
                is_before(self.record(sending).cause.index())
                    || (is_held || is_slow || message.is_lost())
                        && (waits(message.course.to) || is_asked)
            }
            _ => false,
        };
        chain[..chain.len() - 1].iter().find(|step| !is_ancestor(step)).map(|step| step.at)
    }

    /// The sentence of an event whose number sits on a node that it does not name.
    fn misplaced_mark(&self) -> Option<String> {
        let is_named = |event: &Event, node: &NodeId| {
            let sentence = event.sentence.to_lowercase();
            let label = self.sim.labels().of(*node).to_lowercase();
            // “Servers 0, 1 and 2” names Server 1.
            let is_listed = label.rsplit_once(' ').is_some_and(|(role, number)| {
                let list = sentence.split_once(&format!("{role}s ")).map_or("", |(_, list)| list);
                list.split([' ', ',', '.']).any(|word| word == number)
            });
            sentence.contains(&label)
                || is_listed
                || sentence.contains(" others")
                || sentence.contains(" more")
        };
        let is_right = |event: &Event| match &event.place {
            Place::Nodes(nodes) => nodes.iter().all(|node| is_named(event, node)),
            Place::Arrows(arrows) => arrows
                .iter()
                .all(|arrow| is_named(event, &arrow.id.from) || is_named(event, &arrow.id.to)),
            Place::Partition | Place::Nowhere => true,
        };
        self.events().into_iter().find(|event| !is_right(event)).map(|event| event.sentence)
    }

    /// Whether the title's `4 of 16 requests …` and `12 requests succeeded` are the ledger's numbers.
    fn has_true_counts(&self) -> bool {
        let outcomes = ledger::of(&self.sim.testimony()).outcomes();
        let title = self.headline.to_string().replace(',', "");
        let words: Vec<&str> = title.split([' ', ';']).collect();
        let number = |word: &str| word.parse::<u64>().ok();
        let shares = words.windows(6).all(|window| match window {
            [part, "of", all, "requests", verb, next]
                if number(part).is_some() && *verb != "from" =>
            {
                let expected = match (*verb, *next) {
                    ("failed", "or") => outcomes.failed + outcomes.rejected,
                    ("failed", _) => outcomes.failed,
                    ("got", _) => outcomes.degraded,
                    _ => outcomes.rejected,
                };
                (number(part), number(all)) == (Some(expected), Some(outcomes.requests))
            }
            _ => true,
        });
        let ends_with_failures =
            |count| title.ends_with(&format!("{count} of {} requests failed", outcomes.requests));
        let successes = words.windows(3).all(|window| match window {
            [count, "requests" | "request", "succeeded"] => {
                number(count).is_none_or(|count| count == outcomes.succeeded)
            }
            _ => true,
        });
        shares
            && successes
            && (!title.ends_with("requests failed") || ends_with_failures(outcomes.failed))
    }
}

/// What is untrue in the story of a case, and whether it has blamed and excused any fault.
fn untruths(case: &Case) -> (Vec<String>, [bool; 2]) {
    let told = case.without(&[]);
    let found = &told.story.attribution;
    let mut wrong = Vec::new();

    let marked = |mark: Mark| {
        let all = found.faults.iter().zip(&found.marks);
        Vec::from_iter(all.filter(|(_, own)| **own == Some(mark)).map(|(fault, _)| fault.clone()))
    };
    let (causes, removed) = (marked(Mark::Cause), marked(Mark::NoEffect));
    let is_blamed = !causes.is_empty();
    for cause in causes {
        let calmer = case.without(&[cause]);
        let are_only_failures = told.story.result.is_none()
            && told.unserved() > 0
            && told.headline.detail.is_empty()
            && told.headline.kind == Kind::Failures;
        if calmer.headline == told.headline
            || are_only_failures && calmer.unserved() >= told.unserved()
        {
            wrong.push(format!("without the cause: {}", calmer.headline));
        }
    }
    if !removed.is_empty() {
        let rerun = case.without(&removed);
        let tally = |told: &Told| {
            let trigger = told.story.result.as_ref().map(|result| result.declared.trigger.clone());
            (trigger, told.headline.kind, told.unserved())
        };
        // A fault that lasts keeps a property pending, so that only the rerun can be stuck.
        let is_only_stuck = rerun.story.violated().is_some_and(|broken| {
            let mut own = told.sim.assess().into_iter();
            let own = own.find(|own| own.property.id == broken.assessment.property.id);
            (own.unwrap().result, broken.assessment.result) == (Pending, Stuck)
                && rerun.unserved() == told.unserved()
        });
        if tally(&rerun) != tally(&told) && !is_only_stuck
            || rerun.headline.tone == Tone::Good && told.headline.tone <= Tone::Warning
        {
            wrong.push(format!("without what has no effect: {}", rerun.headline));
        }
    }

    wrong.extend(told.stray_step().map(|at| format!("the step at {at} is no ancestor")));
    wrong.extend(told.misplaced_mark().map(|sentence| format!("a misplaced mark: {sentence}")));
    wrong.extend((!told.has_true_counts()).then(|| "a wrong count".into()));

    let list = Vec::from_iter(told.events().into_iter().map(|event| event.sentence)).join(" ");
    let context = format!("{}{}\n{list}", told.scenario.to_text(), told.headline.lead);
    (
        wrong.into_iter().map(|what| format!("{context}\n=> {what}\n")).collect(),
        [is_blamed, !removed.is_empty()],
    )
}

#[test]
fn causes_steps_counts_and_marks_are_true() {
    let (mut wrong, mut blamed, mut excused) = (Vec::new(), 0, 0);
    for (index, entry) in (0..).zip(ALL.iter().filter(|entry| is_tested(entry))) {
        for seed in 0..seeds(60) {
            let mut rng = Rng::stream(Seed(seed * 1_000 + index), Purpose::Faults);
            let (untruths, [has_blamed, has_excused]) =
                untruths(&Case::random(entry, seed, &mut rng));
            wrong.extend(untruths);
            blamed += usize::from(has_blamed);
            excused += usize::from(has_excused);
        }
    }
    assert!(wrong.is_empty(), "{} of {blamed} and {excused}:\n{}", wrong.len(), wrong.join("\n"));
    assert!(
        std::env::var_os("PATTERN").is_some() || blamed > 60 && excused > 10,
        "{blamed}, {excused}"
    );
}

#[test]
fn every_pattern_declares_results_that_name_its_own_states_and_properties() {
    for entry in ALL.iter().filter(|entry| entry.editor.is_none()) {
        let results = declared_results(entry.info);
        assert!(!results.is_empty(), "{}", entry.info.id);
        assert_eq!(
            results.len(),
            Declaration::of(entry).lines("result").count(),
            "{}",
            entry.info.id
        );

        let safeguards = Declaration::of(entry).lines("safeguard").count();
        assert_eq!(declared_safeguards(entry.info).len(), safeguards, "{}", entry.info.id);

        let properties = Scenario::new(entry).start().unwrap().properties();
        for property in &properties {
            let is_told = |line: &str| line.split(' ').nth(1) == Some(property.id);
            let has_sentence = Declaration::of(entry).lines("result").any(is_told);
            assert!(has_sentence, "{}: no `result` line for {}", entry.info.id, property.id);
        }
        for line in Declaration::of(entry).lines("result") {
            let words: Vec<&str> = line.split(' ').collect();
            let is_about_property = ["broken", "violated", "expected"].contains(&words[0]);
            assert!(
                !is_about_property || properties.iter().any(|property| property.id == words[1]),
                "{}: {line}",
                entry.info.id
            );
        }
    }
}

/// The live run of a pattern, or the first story of a design.
fn live(entry: &'static Entry) -> Scenario {
    Mode::Live.text(entry).map_or_else(|| Scenario::new(entry), |text| scenario(&text))
}

/// A live run in which a node is cut off.
fn cut_off(entry: &'static Entry, node: &str, end: &str) -> Told {
    let mut base = live(entry);
    base.until = Time(12_000_000);
    let names = base.names().unwrap();
    let others = Vec::from_iter(names.ids().map(|id| names.of(id)).filter(|other| *other != node));
    let lines = format!("at 3.13s partition {} | {node}\n{end}", others.join(" "));
    Told::of(scenario(&base.to_text().replace("until 12s", &lines)))
}

#[test]
fn a_heal_adds_a_step_and_removes_none() {
    let mut wrong = Vec::new();
    let mut compared = 0;
    let mut faded = 0;
    for entry in ALL.iter().filter(|entry| is_tested(entry)) {
        // The first node of each role stands for the others.
        let sim = live(entry).start().unwrap();
        let mut nodes = Vec::from_iter(sim.names().ids());
        nodes.dedup_by_key(|node| sim.roles()[node.index()]);

        for node in nodes.into_iter().map(|node| sim.names().of(node)) {
            let broken = cut_off(entry, node, "until 7s");
            let healed = cut_off(entry, node, "at 7s heal\nuntil 12s");
            // A heal can have a result of its own, such as the loss of a write when replicas merge. It is then a part of the chain.
            let is_recovery = matches!(healed.last_step(), Some(StepKind::Recovery(parts)) if matches!(parts[0].kind, StepKind::Repairs(_)));
            // Of two limitations, the one that is not over has the list.
            if !is_recovery
                || broken
                    .headline
                    .property
                    .zip(healed.headline.property)
                    .is_some_and(|(one, other)| one != other)
            {
                continue;
            }
            compared += 1;

            let [before, after] = [&broken, &healed].map(Told::events);
            let sentences = |events: &[Event]| {
                Vec::from_iter(events.iter().map(|event| event.sentence.clone()))
            };
            let [kept, expected] = [&after[..after.len() - 1], &before].map(sentences);
            faded += usize::from(after.iter().all(|event| event.is_past));
            if kept != expected || before.iter().any(|event| event.is_past) {
                wrong.push(format!(
                    "{} without {node}:\n{expected:?}\n{:?}",
                    entry.info.id,
                    sentences(&after)
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {compared}:\n{}", wrong.len(), wrong.join("\n"));
    assert!(
        std::env::var_os("PATTERN").is_some() || compared > 180 && faded > 150,
        "{compared}, {faded}"
    );
}

#[test]
fn the_breaker_of_a_design_closes_in_the_recovery() {
    let entry = ALL.iter().find(|entry| entry.info.id == "api-resilience").unwrap();
    let closes = |end: &str| match cut_off(entry, "pricing", end).last_step() {
        Some(StepKind::Recovery(parts)) => {
            parts.iter().any(|part| matches!(part.kind, StepKind::BreakerCloses))
        }
        _ => panic!("no recovery: {end}"),
    };
    assert!(closes("at 7s heal\nuntil 12s"));
    assert!(!closes("at 7s heal\nuntil 7.01s"));
}

#[test]
fn a_recovery_long_after_its_repair_is_a_step_of_its_own() {
    // The requests of the outage hang until they time out, after 30 s.
    let told = Told::of(scenario(
        "faultline 3\npattern design\nload users closed 3\n  do api.get\nservice api\n  on get: work 40ms\n\
         at 2s crash api\nat 7s restart api\nuntil 45s\n",
    ));
    let Some(StepKind::Recovery(parts)) = told.last_step() else { panic!("no recovery") };
    assert!(matches!(parts[..], [Step { kind: StepKind::ServedAgain { do_succeed: true }, .. }]));
    assert!(told.story.broken.is_some_and(|broken| broken.assessment.property.over));
}
