//! Compares two versions of a scenario: its promises, its single faults and its metrics; then explains what broke,
//! and looks for a fix.
//!
//! **The chain** is computed for up to three promises of a design. **The fix** is for the first of them, under the
//! fault that the chain names. Its search has a quarter of the budget of `faultline fix`.
//!
//! | case | status |
//! |---|---|
//! | a promise that is unchanged or weakened newly breaks | 1 |
//! | it broke under some seeds before, but now clearly more often, and also under the scenario's own | 1 |
//! | a single fault rarely broke it before, and now does so clearly more often | 1 |
//! | a single fault broke it for a while before, and now does far more damage | 1 |
//! | the scenario's actions are edited, and it newly breaks under the earlier ones | 1 |
//! | the failure of a new block or edge breaks a promise that survived every single fault before | 1 |
//! | a new node or zone is a promise's first single point of failure: it survived the loss of each before, and the same fault of each | 1 |
//! | a promise is edited or removed, and its earlier claim newly breaks | 1 |
//! | the settings give a new finding about data | 1 |
//! | a new or stricter promise, or one of a new design or branch, breaks as written or without any fault | 1 |
//! | a single fault breaks such a promise by damaging data, other than in a new branch | 1 |
//! | a new scenario violates an implied property under its own seed, or a new design stays stuck after its faults | 1 |
//! | no run exercises any of its promises, or it needs an old default, unlike the base | 1 |
//! | the change resolves a finding, and what newly breaks under single faults is no graver, and not about data | 0, with a warning |
//! | the design accepts the finding, and the base did not have it with the same reason | 0 |
//! | `expect=` names the promise, or the block has `expect=violation` and the promise breaks as written | 0 |
//! | single faults break a new or stricter promise in any other way | 0, with a warning if it is stricter |
//! | any other failure of a new block or edge breaks a promise that single faults broke before | 0 |
//! | a promise is weakened, removed, undecided or no longer exercised, or breaks more often | 0, with a warning |
//! | success rate or p99 moves, and all promises hold | 0 |

use super::decisions::Decisions;
use super::faults::{self, Difference};
use super::findings::{Chain, Design, FaultChange, Fix, PromiseChange, Step};
use super::lab::Lab;
use super::noise::Trend;
use super::promises::{self, Edit, Match, Promise};
use super::seeds::{self, Sample, reseeded, tally};
use super::versions::Version;
use crate::environment::Environment;
use crate::fix::{self, words};
use crate::link;
use crate::problems::Problems;
use kernel::time::Time;
use review::faults::workload;
use review::why;
use scenario::{Scenario, drain};

/// The most promises of a design that are explained.
const CHAINS: usize = 3;
/// The fresh seeds that confirm a fix, and the records that its search may take: a quarter of those of `fix`.
const FIX: (u64, u64) = (50, 30_000_000);

/// A run that breaks a promise.
struct Example {
    promise: Promise,
    fault: Option<String>,
    after: Scenario,
    before: Option<Scenario>,
    is_regression: bool,
}

/// The runs of both versions as they are written; the earlier one has none if the design is new.
type Samples = [Vec<Sample>; 2];

impl Lab<'_> {
    /// Fills in the review of a design. Single faults are tried only if `tries_faults`.
    pub fn compare(
        &self,
        design: &mut Design,
        version: &Version,
        (before, after): (Option<&Scenario>, &Scenario),
        tries_faults: bool,
    ) -> Result<(), Problems> {
        let model = language::model_of(after.pattern, &after.setup);
        design.caveat = model.and_then(|model| review::guesses::caveat(model.assumed()));

        let (matches, mut examples) = self.judge(design, version, (before, after), tries_faults)?;
        // What held before still has to, whatever the same change does to its promise.
        if let Some(restored) = promises::with_earlier_claims(after, &matches) {
            let mut other = Design { branch: design.branch.clone(), ..Design::default() };
            let (_, mut found) =
                self.judge(&mut other, version, (before, &restored), tries_faults)?;
            other.promises.retain(|earlier| earlier.regression && !earlier.is_new_claim);
            for earlier in other.promises {
                let edited = design.promises.iter_mut().find(|promise| {
                    promise.edit != Edit::Unchanged && promise.claims[0] == earlier.claims[0]
                });
                let Some(promise) =
                    edited.filter(|promise| !promise.expected && !promise.regression)
                else {
                    continue;
                };
                let id = earlier.property;
                design.faults.retain(|it| it.property != id);
                design.faults.extend(other.faults.extract_if(.., |it| it.property == id));
                examples.retain(|it| it.promise.id != id);
                examples.extend(found.extract_if(.., |it| it.promise.id == id));
                other.notes.retain(|note| !design.notes.contains(note));
                design.notes.append(&mut other.notes);
                let (edit, line, claims) = (promise.edit, promise.line, promise.claims.clone());
                *promise = PromiseChange { edit, line, claims, ..earlier };
            }
        }
        design.faults.sort_by_key(|it| (!it.regression, it.trend));
        design.link = self.link(before, after, None);
        examples.sort_by_key(|it| !it.is_regression);
        examples.truncate(CHAINS);
        if self.explains && after.architecture().is_some() {
            let chains =
                self.each(0..examples.len() as u64, |it| self.chain(&examples[it as usize]))?;
            design.chains = chains.into_iter().flatten().collect();
            if let Some(first) = examples.first() {
                self.repair(design, first)?;
            }
        }
        Ok(())
    }

    /// Fills in the results of the promises, and returns them with a run for each that has become worse.
    fn judge(
        &self,
        design: &mut Design,
        version: &Version,
        (before, after): (Option<&Scenario>, &Scenario),
        tries_faults: bool,
    ) -> Result<(Vec<Match>, Vec<Example>), Problems> {
        let earlier = before.map(promises::of).unwrap_or_default();
        let matches = promises::matched(earlier, promises::of(after));
        let mut samples = self.measure(design, before, after)?;
        let mut examples = Vec::new();
        for it in &matches {
            self.confirm(&mut samples, before, after, it)?;
            let promise = as_written(it, &samples, version, design.branch.is_none());
            let is_news = matches!(promise.trend, Trend::Broke | Trend::Worse) && !promise.expected;
            if let Some(written) = it.after.clone().filter(|_| is_news) {
                let sample = samples[1].iter().find(|it| it.breaks(written.index));
                examples.extend(sample.map(|sample| Example {
                    promise: written,
                    fault: None,
                    after: reseeded(after, sample.seed),
                    before: before.map(|it| reseeded(it, sample.seed)),
                    is_regression: promise.regression,
                }));
            }
            design.promises.push(promise);
        }

        let trials = (tries_faults && after.architecture().is_some())
            .then(|| self.trials(before.filter(|old| old.architecture().is_some()), after))
            .transpose()?;
        let decisions =
            trials.as_ref().map(|(old, new)| Decisions::of(old.as_ref(), new)).transpose()?;
        for (index, pair) in matches.iter().enumerate() {
            if let Some((decisions, written)) = decisions.as_ref().zip(pair.after.as_ref())
                && design.promises[index].regression
                && decisions.allows_as_written(written.index, design)
            {
                design.promises[index].regression = false;
                design.promises[index].accepted = true;
                examples.retain(|example| example.promise.index != written.index);
            }
        }

        if let Some(before) = before {
            let [old, _] = samples;
            for difference in self.retell(before, after, old, &matches)? {
                self.add_difference(design, difference, None, &matches, &mut examples);
            }
        }
        if let Some(((old, new), mut decisions)) = trials.zip(decisions) {
            if let Some(sentence) = new.plan.nothing_ran() {
                // The scenario's own actions may start a load, and then it has run as written.
                if workload(after).setup.actions == after.setup.actions {
                    return Err(Problems::from(sentence).about(self.name));
                }
                design.notes.push("Without the scenario's actions nothing runs, so the single faults show nothing.".into());
            }
            design.single_faults = Some(faults::count(old.as_ref(), &new, &matches));
            let differences = self.differences(old.as_ref(), &new, &matches)?;
            decisions.weigh(&differences);
            for it in differences {
                self.add_difference(design, it, Some(&decisions), &matches, &mut examples);
            }
            decisions.report(design);
            self.note_guesses(design, &new)?;
        }
        Ok((matches, examples))
    }

    /// The promises that newly break under the earlier version's actions, so that editing those hides nothing.
    fn retell(
        &self,
        before: &Scenario,
        after: &Scenario,
        old: Vec<Sample>,
        matches: &[Match],
    ) -> Result<Vec<Difference>, Problems> {
        let Some(retold) = seeds::with_earlier_story(before, after) else { return Ok(Vec::new()) };
        // A longer story may be more than the new design can simulate, which is no error of the change.
        let new = self.offsets(&retold).and_then(|offsets| self.samples(&retold, offsets));
        let mut samples = [old, new.unwrap_or_default()];

        let mut found = Vec::new();
        for (promise, pair) in matches.iter().enumerate() {
            let (Some(old), Some(new)) = (&pair.before, &pair.after) else { continue };
            let breach = samples[1].iter().find(|sample| sample.breaks(new.index));
            let Some(&Sample { seed, .. }) = breach else { continue };
            self.confirm(&mut samples, Some(before), &retold, pair)?;

            let (earlier, later) = (tally(&samples[0], old.index), tally(&samples[1], new.index));
            found.extend((earlier.broken == 0).then(|| Difference {
                promise,
                experiment: None,
                fault: Some("the base's scenario".into()),
                trend: Trend::Broke,
                before: Some(earlier),
                after: later,
                held: true,
                is_graver: false,
                run: None,
                example: Some((reseeded(&retold, seed), Some(reseeded(before, seed)))),
            }));
        }
        Ok(found)
    }

    /// Runs both versions as they are written, and compares their metrics with and without their faults.
    fn measure(
        &self,
        design: &mut Design,
        before: Option<&Scenario>,
        after: &Scenario,
    ) -> Result<Samples, Problems> {
        let offsets = self.offsets(after)?;
        let samples = |it: &Scenario| self.samples(it, offsets.clone());
        let new = samples(after)?;
        let Some(before) = before else { return Ok([Vec::new(), new]) };
        let old = samples(before)?;
        if after.architecture().is_some() {
            let calm = [before, after].map(workload);
            let has_faults = calm[0].setup.actions != before.setup.actions
                || calm[1].setup.actions != after.setup.actions;
            design.metrics = seeds::metrics(&old, &new, has_faults);
            if has_faults {
                design.metrics.extend(seeds::metrics(
                    &samples(&calm[0])?,
                    &samples(&calm[1])?,
                    false,
                ));
            }
        }
        let actions = |it: &Scenario| it.write_actions(&it.setup.actions);
        if actions(before) != actions(after) || before.until != after.until {
            let note =
                "The scenario's actions or its end have changed, which also affects its results.";
            design.notes.push(note.into());
        }
        Ok([old, new])
    }

    /// If only one version has broken a promise, runs the other under further seeds.
    fn confirm(
        &self,
        samples: &mut Samples,
        before: Option<&Scenario>,
        after: &Scenario,
        promise: &Match,
    ) -> Result<(), Problems> {
        let (Some(before), Some(old), Some(new)) = (before, &promise.before, &promise.after) else {
            return Ok(());
        };
        let first = self.options.seeds.as_ref().map_or(0, |it| it.start);
        for (side, scenario) in [before, after].into_iter().enumerate() {
            let tallies = [tally(&samples[0], old.index), tally(&samples[1], new.index)];
            let further = [tallies[side].runs, tallies[side].runs_needed(tallies[1 - side])];
            let [start, end] = further.map(|it| first.saturating_add(it));
            samples[side].extend(self.samples(scenario, start..end)?);
        }
        Ok(())
    }

    fn add_difference(
        &self,
        design: &mut Design,
        difference: Difference,
        decisions: Option<&Decisions>,
        matches: &[Match],
        examples: &mut Vec<Example>,
    ) {
        let decided = decisions.zip(matches[difference.promise].after.as_ref());
        let broken = if difference.trend == Trend::Broke { decided } else { None };
        let accepted =
            broken.is_some_and(|(decisions, own)| decisions.allows(&difference, own.index, design));
        let is_price =
            broken.is_some_and(|(decisions, own)| decisions.is_price(&difference, own.index));
        // Most designs have single faults that cost them requests, so a new promise may admit to those. A new branch
        // shows an option, or has the weaknesses of its trunk.
        let damages_data = || {
            decided.is_some_and(|(decisions, own)| decisions.damages_data(&difference, own.index))
        };
        let is_binding = match design.promises[difference.promise] {
            PromiseChange { expected: true, .. } => false,
            PromiseChange { is_new_claim: false, .. } => difference.held,
            _ => difference.fault.is_none() || !design.is_new_branch() && damages_data(),
        };
        let Difference { promise: index, fault, trend, before, after, is_graver, example, .. } =
            difference;
        let (promise, Some(written)) = (&mut design.promises[index], &matches[index].after) else {
            return;
        };
        let is_vacuous = promise.no_longer_exercised && trend >= Trend::Fixed;
        // A scenario without faults has just said the same.
        let is_repeated = fault.is_none() && trend == promise.trend;
        if is_vacuous || is_repeated {
            return;
        }
        let is_new_break = is_binding && trend == Trend::Broke && !accepted;
        let regression = is_new_break && !is_price;
        let link = example.as_ref().and_then(|it| self.link(it.1.as_ref(), &it.0, None));
        if let Some((after, before)) = example.filter(|_| regression && !promise.regression) {
            examples.retain(|it| it.promise.index != written.index);
            let (promise, fault) = (written.clone(), fault.clone());
            examples.push(Example { promise, fault, after, before, is_regression: true });
        }
        promise.regression |= regression;
        if is_graver {
            let note = format!(
                "Some of these faults broke “{}” before too, but only for a while. For those, a run counts as broken if the harm is permanent or lasts far longer.",
                written.name
            );
            design.notes.retain(|earlier| *earlier != note);
            design.notes.push(note);
        }
        let (property, name, runs) = (written.id, written.name, [before, Some(after)]);
        design.faults.push(FaultChange {
            fault,
            property,
            name,
            trend,
            runs,
            regression,
            accepted,
            price: is_new_break && is_price,
            link,
        });
    }

    fn chain(&self, example: &Example) -> Result<Option<Chain>, String> {
        let Example { promise, fault, after, before, .. } = example;
        let step = |it: why::Step| Step { at: it.at.0, text: it.text, detail: it.detail };
        Ok(why::explanation(after, promise.index)?.map(|it| Chain {
            property: promise.id,
            name: promise.name,
            fault: fault.clone(),
            why: it.symptom,
            cause: it.chain.cause,
            is_circular: fault.is_some() && it.restates_fault,
            totals: export::verdict::harm(after, promise.index),
            steps: it.chain.steps.into_iter().map(step).collect(),
            link: {
                let shown = |scenario| drain::spelled_out(scenario, it.at);
                self.link(before.as_ref().map(shown).as_ref(), &shown(after), Some(it.at))
            },
        }))
    }

    /// Looks for a fix of an example's promise.
    fn repair(&self, design: &mut Design, example: &Example) -> Result<(), Problems> {
        let scenario = &example.after;
        let property = Some(example.promise.index);
        let options = fix::Options { runs: FIX.0, budget: FIX.1, property, ..Default::default() };
        let environment = Environment::quiet(self.patterns, self.threads);
        let report = fix::run(&fix::Request { scenario, options }, &environment)?.found;

        let is_relevant = report.broken.as_ref().is_some_and(|broken| broken.is_as_written);
        design.fix = report.repairs.first().filter(|_| is_relevant).map(|repair| Fix {
            headline: repair.headline(),
            changes: repair.lines(),
            diff: words::difference(scenario, &repair.scenario),
            warning: repair.warning(),
            price: [words::consequences(repair), words::evidence(repair), words::range(repair)]
                .concat(),
            story: repair.story.as_ref().map(|story| format!("{}#{story}", self.page)),
        });
        if design.fix.is_none() {
            let cure = report.cure.as_ref().filter(|_| is_relevant);
            design.notes.push(cure.map_or("No known cure was confirmed.".into(), |cure| {
                format!("The usual cure, which was not confirmed here: {}", cure.advice())
            }));
        }
        Ok(())
    }

    /// The link that opens both versions side by side, or the only one; `None` if it would be too long.
    fn link(
        &self,
        before: Option<&Scenario>,
        after: &Scenario,
        at: Option<Time>,
    ) -> Option<String> {
        let titled = |scenario: &Scenario, title: &str| Scenario {
            title: title.into(),
            ..reseeded(scenario, scenario.setup.seed)
        };
        let at =
            at.map(|at| before.into_iter().chain([after]).map(|it| it.until).fold(at, Time::min));
        let fragment = match before {
            None => link::fragment(&titled(after, &after.title), None, at),
            Some(before) => {
                link::fragment(&titled(before, "Before"), Some(&titled(after, "After")), at)
            }
        };
        Some(format!("{}{}", self.page, fragment.ok()?))
    }
}

/// What became of a promise in the scenario as it is written.
fn as_written(it: &Match, samples: &Samples, version: &Version, is_trunk: bool) -> PromiseChange {
    let sides = [(&it.before, &samples[0]), (&it.after, &samples[1])];
    let sides = sides.map(|(promise, samples)| promise.as_ref().map(|it| (it.index, samples)));
    let runs = sides.map(|it| it.map(|(index, samples)| tally(samples, index)));
    let is_exercised =
        sides.map(|side| side.map(|(index, samples)| samples.iter().any(|it| it.exercises(index))));
    let no_longer_exercised = is_exercised == [Some(true), Some(false)];
    let trend = match runs {
        [before, Some(after)] if !no_longer_exercised => {
            Trend::of(before.unwrap_or_default(), after)
        }
        _ => Trend::Same,
    };
    let (property, name) =
        it.after.iter().chain(&it.before).next().map_or(("", ""), |it| (it.id, it.name));
    let position = it.after.as_ref().and_then(Promise::position).filter(|_| is_trunk);
    let line = position.and_then(|it| version.lines_of_promises().get(it).copied());
    // `expect=violation` is about the scenario as it is written, and says nothing about the promises that hold there.
    let is_broken = runs[1].is_some_and(|it| it.broken > 0);
    let expected =
        version.expected().iter().any(|it| *it == property || *it == "violation" && is_broken);
    let mut promise = PromiseChange {
        property,
        name,
        line: line.unwrap_or(version.line()),
        edit: it.edit,
        claims: [&it.before, &it.after].map(|it| it.as_ref().map(Promise::claim)),
        runs,
        trend,
        no_longer_exercised,
        is_new_claim: it.edit.claims_more(),
        is_untested: position.is_some() && is_exercised == [None, Some(false)],
        expected: expected && it.after.is_some(),
        accepted: false,
        regression: false,
    };
    // The first seed is the scenario's own, with which `check` passed.
    let breaks_first = sides.map(|it| it.is_some_and(|(index, samples)| samples[0].breaks(index)));
    let is_clear = trend == Trend::Worse || runs[0].is_some_and(|it| it.broken == 0);
    let is_new = match &it.after {
        Some(claim) if promise.is_new_claim && claim.is_stated() => is_broken,
        // As in `check`: a story is written for one seed, and may show what a lasting fault or an expected violation blocks.
        Some(claim) if promise.is_new_claim => {
            let stays_stuck = |sample: &Sample| sample.must_recover && sample.breaks(claim.index);
            samples[1][0].violates(claim.index)
                || version.expected().is_empty() && samples[1].iter().any(stays_stuck)
        }
        _ => trend == Trend::Broke || is_clear && breaks_first == [false, true],
    };
    if is_new {
        promise.trend = Trend::Broke;
    }
    promise.regression = is_new && !promise.expected;
    promise
}
