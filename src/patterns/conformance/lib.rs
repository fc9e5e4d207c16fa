//! The tests that every pattern must pass, for Faultline's own patterns and for those of other programs.

mod clients;
mod declarations;
mod diagrams;
mod figures;
mod notes;
mod pictures;
mod properties;
mod ranges;
mod safeguards;
mod settings;
mod stories;
mod sweep;
mod workload;

use std::fmt;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

use pattern::bugs::Planted;
use run::Sim;
use run::entry::Entry;
use scenario::Scenario;

type CheckFn = fn(&Conformance, &mut Failures);

macro_rules! checks {
    ($($(#[$doc:meta])* $check:ident => $function:expr,)*) => {
        /// One of the tests that every pattern must pass.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Check {
            $($(#[$doc])* $check,)*
        }

        impl Check {
            /// All checks.
            pub const ALL: &'static [Check] = &[$(Check::$check),*];

            fn function(self) -> CheckFn {
                match self {
                    $(Check::$check => $function,)*
                }
            }
        }
    };
}

checks! {
    /// Ids, help texts, state diagrams, charts and the documentation are complete and consistent.
    Declarations => declarations::complete,
    /// The example of each input is accepted, and nonsense is rejected in one sentence.
    Inputs => declarations::inputs,
    /// Each parameter runs at both ends of its range, or an error explains why not.
    ParameterRanges => ranges::ends_can_be_run,
    /// Each transition of the state diagrams occurs in a golden run; without golden runs, in a story. None occurs
    /// with settings that rule it out, which [`Check::RandomSettings`] requires too.
    Transitions => diagrams::transitions_occur,
    /// Each property has a subject, is exercised, and catches a planted bug.
    Properties => |suite, failures| (suite.check_properties)(suite, failures),
    /// With all safeguards on, a search finds no violation.
    SafeguardsSuffice => safeguards::are_sufficient,
    /// Without a safeguard, a search finds a violation of its property, which shrinks to a few actions.
    SafeguardsAreNeeded => safeguards::are_necessary,
    /// With random legal settings and faults, every run ends, and nothing breaks inside the fault model.
    RandomSettings => sweep::random_settings,
    /// There are three stories or more, in canonical form, each with a note and a lesson.
    StoryForm => stories::are_canonical,
    /// Each action of a story has an effect.
    StoryActions => stories::have_no_idle_actions,
    /// A story violates a property only without its safeguard.
    StoryVerdicts => stories::violate_only_without_safeguards,
    /// A story shows the same with other seeds.
    StorySeeds => stories::hold_for_other_seeds,
    /// Each safeguard and each known limitation has a story.
    StoryCoverage => stories::cover_safeguards_and_limitations,
    /// Each note of a story is true of its run: see [`Conformance::notes`].
    Notes => notes::are_true,
    /// Badges and widgets are short enough to be drawn.
    LabelsFit => pictures::texts_fit,
    /// At the last note of a story, the stage shows what it is about.
    PointIsVisible => pictures::show_the_point,
    /// The last note of a story comes when its verdict is shown.
    VerdictIsNoted => pictures::last_note_shows_the_verdict,
    /// Each verdict of a story concerns a node.
    VerdictsMarkNodes => pictures::verdicts_mark_nodes,
    /// No node overlaps another or leaves the stage, on a desktop, a tablet and a phone.
    NothingOverlaps => pictures::nothing_overlaps,
    /// The automatic workload is declared, and can be switched off.
    WorkloadSwitch => workload::can_be_switched_off,
    /// A run has the same requests, however its cursor was moved.
    WorkloadReplay => workload::is_independent_of_seeking,
    /// Each request of the workload can be given as an input.
    WorkloadInputs => workload::has_inputs,
    /// Stories that have ids have short titles, a set-up and short captions; one works, one breaks and one is fixed.
    Narration => stories::are_narrated,
    /// In each story the figure, if there is one, fits every size, and no text in it is cut or lies over another.
    Figure => figures::can_be_drawn,
    /// In no story do clients suffer a harm, such as a lost write, while the property that denies it holds.
    /// [`Check::RandomSettings`] requires the same of its runs.
    Clients => clients::agree_in_stories,
}

/// The checks that are about an entry of the catalogue, and not about the code of its pattern.
const OF_VARIANTS: &[Check] = &[
    Check::Declarations,
    Check::StoryForm,
    Check::Narration,
    Check::StoryActions,
    Check::StorySeeds,
    Check::Notes,
    Check::LabelsFit,
    Check::PointIsVisible,
    Check::VerdictIsNoted,
    Check::VerdictsMarkNodes,
    Check::NothingOverlaps,
];

/// The tests of one pattern. Call [`Conformance::check_all`] in a `#[test]`.
#[derive(Clone)]
pub struct Conformance {
    entry: &'static Entry,
    /// The pattern alone, as scenarios are read with it.
    catalogue: &'static [&'static Entry],
    is_variant: bool,
    check_properties: CheckFn,
    notes: String,
    golden_runs: Vec<String>,
    effort: u64,
    settings: Option<Range<u64>>,
}

impl Conformance {
    /// The tests of a pattern.
    pub fn of<P: Planted>() -> Conformance {
        Conformance::of_entry::<P>(const { &Entry::of::<P>() })
    }

    /// The same for a pattern that has an entry already, whose code is not compiled again then.
    #[doc(hidden)]
    pub fn of_entry<P: Planted>(entry: &'static Entry) -> Conformance {
        assert_eq!(entry.info.id, P::INFO.id, "the entry is that of another pattern");
        let check_properties = properties::check::<P>;
        Conformance { is_variant: false, check_properties, ..Conformance::of_variant(entry) }
    }

    /// The tests of a variant: those of its documentation, stories and pictures. The other checks are about
    /// the code that it shares with its pattern, and are skipped.
    #[doc(hidden)]
    pub fn of_variant(entry: &'static Entry) -> Conformance {
        Conformance {
            entry,
            catalogue: vec![entry].leak(),
            is_variant: true,
            check_properties: |_, _| {},
            notes: String::new(),
            golden_runs: Vec::new(),
            effort: 25,
            settings: None,
        }
    }

    /// Sets the facts that make the notes of the stories true, usually the file `notes.txt`. It repeats the
    /// title and the notes of each story, with indented facts below each note. A fact is a node and words that
    /// the run shows of it: its state, a variable, or an event of the second before.
    ///
    /// ```text
    /// title The leader crashes and another takes over
    /// at 1.1s note n0 n0 leads term 1
    ///   n0 is Leader
    ///   n0 currentTerm 1
    /// ```
    ///
    /// For a note without facts, [`Check::Notes`] lists those to choose from.
    #[must_use]
    pub fn notes(mut self, facts: &str) -> Conformance {
        self.notes = facts.replace("\r\n", "\n");
        self
    }

    /// Adds the text of a scenario for [`Check::Transitions`].
    #[must_use]
    pub fn golden_run(mut self, scenario: &str) -> Conformance {
        self.golden_runs.push(scenario.into());
        self
    }

    /// Sets how many seeds are tried, in percent. With the default of 25, a search tries 250 schedules, each
    /// story 13 seeds, and the sweep 30 settings. Above 100 the sweep is wider, and violations are shrunk to
    /// the end.
    #[must_use]
    pub fn effort(mut self, percent: u64) -> Conformance {
        self.effort = percent.max(1);
        self
    }

    /// Chooses the settings of [`Check::RandomSettings`] by their numbers, to repeat one that has failed.
    #[must_use]
    pub fn settings(mut self, numbers: Range<u64>) -> Conformance {
        self.settings = Some(numbers);
        self
    }

    /// Runs one check. A panic of the pattern is a failure too.
    pub fn check(&self, check: Check) -> Result<(), Failures> {
        self.check_each(&[check])
    }

    /// Runs all checks, and reports the failures of all.
    pub fn check_all(&self) -> Result<(), Failures> {
        self.check_each(Check::ALL)
    }

    fn check_each(&self, checks: &[Check]) -> Result<(), Failures> {
        let mut messages = Vec::new();
        for check in checks.iter().filter(|it| !self.is_variant || OF_VARIANTS.contains(it)) {
            let mut failures = Failures { messages: Vec::new() };
            if let Err(panic) =
                catch_unwind(AssertUnwindSafe(|| check.function()(self, &mut failures)))
            {
                failures.add(run::panic::message(panic.as_ref()));
            }
            let id = self.entry.info.id;
            let first = failures.messages.iter().take(MESSAGES_MAX);
            messages.extend(first.map(|message| format!("{id}, {check:?}: {message}")));
        }
        if messages.is_empty() { Ok(()) } else { Err(Failures { messages }) }
    }

    /// A scenario of the pattern. The first line, with the version, may be missing.
    fn scenario(&self, lines: &str) -> Scenario {
        let has_version = lines.lines().any(|line| line.starts_with("faultline "));
        let version =
            if has_version { String::new() } else { format!("faultline {}\n", scenario::VERSION) };
        let parsed = Scenario::parse(&format!("{version}{lines}"), self.catalogue);
        parsed.unwrap_or_else(|error| panic!("{error}\n{lines}"))
    }

    /// The stories in the pattern's documentation.
    fn stories(&self) -> Vec<Scenario> {
        let parsed = scenario::stories::stories(self.entry.info.doc, self.catalogue);
        let stories: Vec<_> =
            parsed.map(|it| it.unwrap_or_else(|error| panic!("{error}"))).collect();
        assert!(!stories.is_empty(), "its documentation has no stories");
        stories
    }

    /// How many of `most` seeds to try.
    fn seeds(&self, most: u64) -> u64 {
        (most * self.effort).div_ceil(100)
    }

    fn is_thorough(&self) -> bool {
        self.effort > 100
    }
}

fn run_to_end(scenario: &Scenario) -> Box<dyn Sim> {
    let mut sim = scenario.start().expect("the scenario starts");
    sim.seek(scenario.until).expect("nothing runs away");
    sim
}

/// The most failures that one check reports.
const MESSAGES_MAX: usize = 50;

/// What is wrong with a pattern.
#[derive(Clone, PartialEq, Eq)]
pub struct Failures {
    messages: Vec<String>,
}

impl Failures {
    /// Each failure, after the id of the pattern and the name of the check.
    pub fn messages(&self) -> &[String] {
        &self.messages
    }

    fn add(&mut self, failure: String) {
        self.messages.push(failure);
    }

    fn require(&mut self, holds: bool, failure: impl FnOnce() -> String) {
        if !holds {
            self.add(failure());
        }
    }
}

impl fmt::Display for Failures {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&self.messages.join("\n"))
    }
}

/// Like `Display`, so that a test which returns or unwraps them is readable.
impl fmt::Debug for Failures {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "\n{self}")
    }
}

impl std::error::Error for Failures {}
