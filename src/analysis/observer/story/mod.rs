//! The story of a run: what came of it, which faults that needs, and how it came about.
//!
//! A [`Story`] is the one place where that is decided. It has no sentences: the headline, the line below it, the numbered
//! list and its marks only print it. For a primary that is cut off while a replica crashes, it has:
//!
//! | part | example | from |
//! |---|---|---|
//! | `outcomes` | 8 acknowledged writes are lost; no request succeeded for 1 s | the ledger, the history and the properties |
//! | `result` | n1 took over after 1 s, if nothing graver has happened | the pattern's declarations (`results`) |
//! | `attribution` | the cut is the cause, and the crash has no effect | `reruns` without each fault |
//! | [`Story::steps`] | the cut, the lost copy, the promotion, the loss, the heal | the records, back from the deciding one |

mod affected;
mod outcomes;
pub mod past;
mod price;
mod reruns;
mod results;
pub mod sentences;
mod steps;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::mem::discriminant;

use kernel::action::Action;
use kernel::host::Status;
use kernel::ids::{NodeId, RecordId};
use kernel::time::Time;
use pattern::clients::{Breach, Glossary};
use pattern::declare::Outline;
use pattern::figure::Figure;
use pattern::ledger::{self, Ledger};
use pattern::statistics::{Counted, Counter, Statistics, counters};
use run::Sim;
use run::assessment::{Assessment, PropertyResult, ongoing_results};
use run::faults::injected::{Fault, injected};
use run::faults::{self, Episode};
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::{Scenario, drain};

use crate::{Count, Harm, Report, Service};
pub use affected::Affected;
pub(crate) use outcomes::{Fact, MANY_MIN, Outcome, Purpose};
pub use outcomes::{Kind, Tone};
pub(crate) use price::Price;
pub use reruns::{Attribution, Mark, Reruns};
pub use results::{Declared, Shown, Trigger, declared_results, declared_safeguards};
pub use steps::{STEPS_MAX, Step, StepKind};

/// A run up to its cursor.
#[derive(Clone)]
pub struct Story {
    pub now: Time,
    /// What the users got, the gravest first. There is at least one.
    pub(crate) outcomes: Vec<Outcome>,
    /// The result that the pattern exists to show, unless data was harmed or a promise is broken.
    pub result: Option<Shown>,
    pub tone: Tone,
    /// The gravest broken property.
    pub broken: Option<Broken>,
    pub attribution: Attribution,
    /// What the pattern has found to keep requests from being served now.
    pub obstacle: Option<&'static str>,
    pub(crate) service: Service,
    /// The metrics of the blocks and edges of a design, under their labels.
    pub(crate) parts: Vec<Statistics>,
    pub(crate) durability: Durability,
    /// What the faults have cost the requests that succeeded.
    pub(crate) price: Option<Price>,
    /// Whether a request was served under all faults in force, or there are no requests.
    pub(crate) is_withstood: bool,
}

#[derive(Clone)]
pub struct Broken {
    /// Its index among the assessments of which the story was made.
    pub index: usize,
    pub assessment: Assessment,
    /// The nodes that its violation names. If those all lead, any further leaders follow them.
    pub nodes: Vec<NodeId>,
    /// How often it was broken, if it is a promise of a design about data.
    pub times: u64,
    /// What that means, if it is a promise of a design.
    pub(crate) breach: Option<Breach>,
    /// The pattern's sentence for it.
    pub(crate) declared: Option<Shown>,
}

/// What is known about acknowledged data, apart from counted losses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Durability {
    /// All of it was found.
    NothingLost,
    /// Some of it could not be read, or nothing checks what a lost disk held.
    Unknown,
    NoClaim,
}

/// What a story is made from.
struct Evidence<'a> {
    sim: &'a dyn Sim,
    assessments: &'a [Assessment],
    report: Option<&'a Report>,
    ledger: &'a Ledger,
    service: &'a Service,
    parts: &'a [Statistics],
    episodes: &'a [Episode],
    broken: Option<&'a Broken>,
}

impl Story {
    /// The story at the cursor with its cause, for a caller that can wait for the reruns.
    pub fn tested(sim: &dyn Sim, assessments: &[Assessment]) -> Story {
        let mut story = Story::of(sim, assessments, report_of(sim).as_ref());
        Reruns::default().test(&mut story, sim, u32::MAX);
        story
    }

    /// The story before any rerun, which blames no fault. Only the counts of harms are taken from `report`, because they
    /// are expensive; while a run plays it may be a little older.
    pub fn of(sim: &dyn Sim, assessments: &[Assessment], report: Option<&Report>) -> Story {
        let testimony = sim.testimony();
        let ledger = ledger::of(&testimony);
        let service = Service::of(sim, ledger);
        let glossary = testimony.glossary.as_deref();
        let parts = labelled_parts(sim, glossary);
        let episodes = faults::of(sim);
        let declared = declared_results(sim.info());
        let mut broken = Broken::of(sim, assessments, &parts, ledger, glossary);
        if let Some(broken) = &mut broken {
            broken.declared =
                Shown::of_property(&declared, &broken.assessment, &broken.nodes, sim.now());
        }
        let evidence = Evidence {
            sim,
            assessments,
            report,
            ledger,
            service: &service,
            parts: &parts,
            episodes: &episodes,
            broken: broken.as_ref(),
        };

        let outcomes = outcomes::of(&evidence, testimony.detection, &declared);
        let result = results::shown(&evidence, &outcomes, declared);
        let durability = evidence.durability();
        Story {
            now: sim.now(),
            tone: evidence.tone(&outcomes, result.as_ref(), durability),
            price: Price::of(&evidence),
            is_withstood: evidence.is_served_under_faults() || service.requests == 0,
            attribution: Attribution::unknown(injected(sim)),
            obstacle: testimony.obstacle,
            outcomes,
            result,
            broken,
            service,
            parts,
            durability,
        }
    }

    /// The kind of the gravest outcome.
    pub fn kind(&self) -> Kind {
        self.outcomes[0].kind
    }

    /// Whether the fact of any outcome fits.
    fn has(&self, is_meant: fn(&Fact) -> bool) -> bool {
        self.outcomes.iter().any(|outcome| is_meant(&outcome.fact))
    }

    /// The outcome that the headline is about.
    pub(crate) fn lead(&self) -> &Outcome {
        let find = |is_meant: fn(&Fact) -> bool| self.outcomes.iter().find(|it| is_meant(&it.fact));
        let first = &self.outcomes[0];
        // “3 reads were stale” says more than the guarantee that they break.
        let is_its_count = |it: &&Outcome| match (&first.fact, &it.fact, &self.broken) {
            (Fact::Broken, Fact::Harmed(count), Some(broken)) => broken.denies(count),
            _ => false,
        };
        if let Some(counted) = self.outcomes.iter().find(is_its_count) {
            return counted;
        }

        // A promise about requests is a limit on what the tally measures, and that says more.
        let is_limit = matches!(first.fact, Fact::Broken)
            && self.broken.as_ref().is_some_and(|broken| match broken.breach {
                Some(Breach::Objective { .. }) => true,
                Some(Breach::Event(_)) => broken.times == 0 && broken.assessment.is_stuck(),
                _ => false,
            });
        let felt = find(|fact| {
            matches!(fact, Fact::Failures | Fact::Outage(_) | Fact::Waiting { .. } | Fact::Late(..))
        });
        let lead = felt.filter(|_| is_limit).unwrap_or(first);
        if !is_limit && !matches!(lead.fact, Fact::Failures) {
            return lead;
        }

        // Callers that wait forever have few failures to count.
        let is_rival = |it: &&Outcome| matches!(it.fact, Fact::Waiting { .. } | Fact::Late(..));
        let largest = self.outcomes.iter().filter(is_rival).max_by_key(|it| it.size);
        largest.filter(|it| it.size > lead.size).unwrap_or(lead)
    }

    /// The result, if the headline states it: there is no harm, or the result is that harm.
    pub(crate) fn headline_result(&self) -> Option<&Shown> {
        let lead = self.lead();
        let is_harmless = lead.kind >= Kind::Blocked
            || lead.tone > Tone::Warning
            || matches!(lead.fact, Fact::Backlog(_, true));
        self.result.as_ref().filter(|result| is_harmless || result.repeats(lead))
    }

    /// Whether the headline states only what users got, because the gravest outcome is work that waits for a dead node.
    pub(crate) fn hides_backlog(&self) -> bool {
        self.result.is_none()
            && self.is_withstood
            && matches!(self.lead().fact, Fact::Backlog(_, true))
    }

    /// Whether both state the same thing under the same faults, apart from numbers and tense.
    pub fn is_like(&self, other: &Story) -> bool {
        let result =
            |story: &Story| story.result.as_ref().map(|result| result.declared.trigger.clone());
        let property = |story: &Story| story.broken.as_ref().map(|broken| broken.index);
        self.attribution.faults == other.attribution.faults
            && (result(self), property(self)) == (result(other), property(other))
            && discriminant(&self.lead().fact) == discriminant(&other.lead().fact)
    }

    /// The faults that it is about: those that its headline or its result needs, or else all.
    pub fn faults(&self) -> &[Fault] {
        self.attribution.needed.as_ref().unwrap_or(&self.attribution.faults)
    }

    /// The nodes that those faults have struck.
    fn struck(&self, sim: &dyn Sim) -> Vec<NodeId> {
        self.faults().iter().flat_map(|fault| fault.struck(sim)).collect()
    }

    /// Whether it has faults, and all of them and their harm have ended.
    pub fn is_over(&self) -> bool {
        let faults = self.faults();
        let is_repaired = |fault: &Fault| fault.until.is_some_and(|until| until > fault.from());
        !faults.is_empty()
            && faults.iter().all(is_repaired)
            && !self.outcomes.iter().any(|outcome| outcome.is_ongoing())
            && self.result.as_ref().is_none_or(|result| !result.is_current)
    }

    /// Whether some requests are not being served now.
    pub fn is_unserved(&self) -> bool {
        self.outcomes.iter().any(Outcome::is_unserved)
    }

    /// The broken property, if that is what it is about.
    pub fn violated(&self) -> Option<&Broken> {
        let is_subject = match &self.result {
            Some(result) => result.declared.trigger.is_property(),
            // A counted harm has no record of its own, but the property that denies it has.
            None => self.kind() <= Kind::Anomaly || matches!(self.outcomes[0].fact, Fact::Broken),
        };
        self.broken.as_ref().filter(|_| is_subject)
    }

    /// The node at which its result came about, and when.
    pub fn subject(&self, sim: &dyn Sim) -> Option<(Time, NodeId)> {
        let record = sim.records().get(self.result.as_ref()?.record?.index())?;
        Some((record.at, record.node))
    }

    /// The time whose request the figure keeps on screen. A result that holds now needs none, because its request is open.
    pub fn figure_subject(&self, sim: &dyn Sim) -> Option<Time> {
        if self.faults().is_empty() || self.result.as_ref()?.is_current {
            return None;
        }
        self.subject(sim).map(|(at, _)| at)
    }

    /// The pattern's figure at the cursor, with the request that this story follows.
    pub fn figure(&self, sim: &dyn Sim) -> Option<Figure> {
        sim.figure_about(self.figure_subject(sim))
    }
}

/// The metrics of a design's blocks and edges, each under the label that pictures give it.
fn labelled_parts(sim: &dyn Sim, glossary: Option<&dyn Glossary>) -> Vec<Statistics> {
    let mut parts = sim.statistics();
    for (part, label) in parts.iter_mut().zip(glossary.map_or(Vec::new(), Glossary::labels)) {
        part.name = label;
    }
    // The only node of a block can have been given a name of its own.
    for (part, role) in parts.iter_mut().zip(0..sim.info().roles.len()) {
        let nodes = sim.names().ids().filter(|id| usize::from(sim.roles()[id.index()]) == role);
        if let [only] = Vec::from_iter(nodes)[..]
            && let Some(label) = sim.labels().other_than_name(only)
        {
            part.name = label.into();
        }
    }
    parts
}

/// What clients have seen. A design counts its damage itself.
pub fn report_of(sim: &dyn Sim) -> Option<Report> {
    if sim.language().is_some() { None } else { crate::observe(sim) }
}

/// The results of the properties of a run that is not continued. A design's open obligations are decided as `check` does.
pub fn final_results(scenario: &Scenario, sim: &dyn Sim) -> Vec<Assessment> {
    let mut results = ongoing_results(sim);
    if sim.language().is_some() {
        let ended = Scenario { until: sim.now(), ..scenario.clone() };
        for (result, decided) in results.iter_mut().zip(drain::obligations(&ended, sim)) {
            if decided.result.is_broken() {
                *result = decided;
            }
        }
    }
    results
}

pub fn is_client(sim: &dyn Sim, node: NodeId) -> bool {
    let role = sim.roles().get(node.index());
    role.is_some_and(|role| sim.info().roles[usize::from(*role)].outline == Outline::Square)
}

/// The index of the broken property that the story of a run is about.
pub fn gravest_property(sim: &dyn Sim, assessments: &[Assessment]) -> Option<usize> {
    gravest(assessments, &Breaches::of(sim, &sim.statistics()))
}

/// The broken property with the gravest result. Of those, one that has harmed data comes first, and then the earliest.
fn gravest(assessments: &[Assessment], breaches: &Breaches) -> Option<usize> {
    let broken = assessments.iter().enumerate().filter(|(_, found)| found.result.is_broken());
    let gravest = broken.min_by_key(|(_, found)| {
        let spares_data = breaches.count(found) == 0;
        (Reverse(found.result), has_ended(found), spares_data, found.broken_at())
    });
    gravest.map(|(index, _)| index)
}

impl Broken {
    fn of(
        sim: &dyn Sim,
        assessments: &[Assessment],
        parts: &[Statistics],
        ledger: &Ledger,
        glossary: Option<&dyn Glossary>,
    ) -> Option<Broken> {
        let breaches = Breaches::of(sim, parts);
        let index = gravest(assessments, &breaches)?;
        let assessment = &assessments[index];

        let mut nodes =
            assessment.violation.as_ref().map_or(Vec::new(), |found| found.nodes.clone());
        let leaders = ledger.leadership().leaders();
        if nodes.len() > 1 && nodes.iter().all(|node| leaders.contains(node)) {
            let others = leaders.iter().filter(|leader| !nodes.contains(leader));
            nodes.extend(Vec::from_iter(others));
        }

        Some(Broken {
            index,
            assessment: assessment.clone(),
            nodes,
            times: breaches.count(assessment),
            // The caller may have left out other assessments.
            breach: glossary.and_then(|glossary| {
                let is_it = |known: &PropertyFrame| known.id == assessment.property.id;
                let property = sim.properties().iter().position(is_it)?;
                Some(glossary.breach(property, &|block| parts[block].name.clone()))
            }),
            declared: None,
        })
    }

    /// Whether the property rules out a counted harm.
    pub(crate) fn denies(&self, count: &Count) -> bool {
        count.properties.contains(&self.assessment.property.id)
    }

    /// Whether it is a limitation that has ended.
    pub fn is_past(&self) -> bool {
        has_ended(&self.assessment)
    }

    pub fn record(&self) -> Option<RecordId> {
        match &self.assessment.property.status {
            PropertyStatus::Violated(violation) => Some(violation.record),
            _ => None,
        }
    }
}

/// Whether a property is a known limitation that no longer shows.
fn has_ended(assessment: &Assessment) -> bool {
    assessment.result == PropertyResult::Limitation && assessment.property.over
}

/// How often a design has broken each promise about its data, by the promise's id.
struct Breaches(Vec<(&'static str, u64)>);

impl Breaches {
    fn of(sim: &dyn Sim, parts: &[Statistics]) -> Breaches {
        let properties = LazyCell::new(|| sim.properties());
        let breach = |counter: &Counter| match counter.subject {
            Counted::Violations(index) => Some((properties.get(index)?.id, counter.total)),
            _ => None,
        };
        Breaches(parts.iter().take(1).flat_map(counters).filter_map(breach).collect())
    }

    fn count(&self, promise: &Assessment) -> u64 {
        self.0.iter().find(|(id, _)| *id == promise.property.id).map_or(0, |(_, times)| *times)
    }
}

impl Evidence<'_> {
    fn lasting(&self) -> impl Iterator<Item = &Episode> + Clone {
        self.episodes.iter().filter(|episode| episode.until.is_none())
    }

    fn has_lasting_fault(&self) -> bool {
        self.lasting().next().is_some()
    }

    fn has_wipe(&self) -> bool {
        let is_wipe = |episode: &Episode| {
            matches!(self.sim.actions()[episode.action].action, Action::Wipe(_))
        };
        self.episodes.iter().any(is_wipe)
    }

    /// Whether a request has been served that was wanted after all faults in force had begun.
    fn is_served_under_faults(&self) -> bool {
        let latest = self.lasting().map(|episode| episode.from).max();
        let mut slots = self.ledger.series().slots();
        latest.is_some_and(|from| slots.any(|(at, slot)| at >= from && slot.served > 0))
    }

    fn durability(&self) -> Durability {
        let counts = self.report.map_or(&[][..], |report| &report.counts);
        let losses = || counts.iter().filter(|count| count.harm == Harm::Lost);
        // The page makes no report for a design, whose requests are in the ledger all the same.
        let has_users = self.report.is_some() || self.service.requests > 0;
        let is_unchecked = self.has_wipe() && has_users && losses().next().is_none();
        if is_unchecked || losses().any(|count| count.is_partial) {
            Durability::Unknown
        } else if losses().next().is_some() && losses().all(Count::is_none_seen) {
            Durability::NothingLost
        } else {
            Durability::NoClaim
        }
    }

    fn tone(&self, outcomes: &[Outcome], result: Option<&Shown>, durability: Durability) -> Tone {
        let gravest = outcomes.iter().map(|outcome| outcome.tone).min().unwrap_or(Tone::Neutral);

        // Nothing shows that the system still works if nobody asks any longer, or if nothing has been served under the
        // faults and a request already waits longer than any before.
        let Service { requests, longest_open_wait, longest_wait, .. } = *self.service;
        let is_stalling = requests > 0
            && !self.is_served_under_faults()
            && longest_open_wait > longest_wait.max(ledger::OVERDUE_MIN.0);
        let is_deserted =
            self.ledger.clients().all(|client| self.sim.node(client).status != Status::Up);
        let is_in_doubt = self.has_lasting_fault() && (is_stalling || is_deserted)
            || durability == Durability::Unknown
            || result.is_some_and(|result| result.is_current && result.declared.trigger.is_state());
        if is_in_doubt { gravest.min(Tone::Neutral) } else { gravest }
    }
}
