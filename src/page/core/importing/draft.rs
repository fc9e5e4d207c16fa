//! An import that the user can still change: its files, the choices, and the result.

use import::merge::{self, Merged};
use import::{ArrowKind, Connection, File, Kind, Options, Part, Report, import_files};
use kernel::lists::PushNew;
use run::syntax::shown;
use scenario::Scenario;
use std::rc::Rc;

/// The function that runs the import. Only the import's chunk may refer to [`IMPORTER`].
#[derive(Debug)]
pub struct Importer(pub fn(&mut Draft, Change));

/// See [`Importer`].
pub static IMPORTER: Importer = Importer(Draft::apply);

/// A file, or a pasted text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The name of the file; empty for a pasted text.
    pub name: String,
    /// Its text, or why it has none, as a sentence without its subject.
    pub text: Result<Rc<str>, String>,
}

/// A change to a draft.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// Adds the sources that it does not have yet.
    Add(Vec<Source>),
    /// Removes a source, by its index.
    Remove(usize),
    /// Chooses a diagram, by its index.
    Diagram(usize),
    /// Activates or deactivates a Compose profile.
    Profile(String, bool),
    /// Sets the kind of a part.
    Kind(String, Kind),
    /// Sets the kind of an arrow, which is given as the dialog shows it.
    Arrow(Connection, ArrowKind),
    /// Adds an arrow that no file has, from the first part to the second.
    Connect(String, String),
    /// Whether the import is merged into the design that is open.
    Update(bool),
}

/// An import that has not been opened yet.
#[derive(Default)]
pub struct Draft {
    /// What is imported.
    pub sources: Vec<Source>,
    /// What the user has chosen.
    pub options: Options,
    /// The result. After an error, it keeps what the user needs to take their choice back.
    pub report: Report,
    /// Why there is no design.
    pub error: Option<String>,
    /// Why the last correction of an arrow was not made, or an earlier one was dropped.
    pub refusal: Option<String>,
    /// The number of changes so far, including those that were refused.
    pub changes: u32,
    /// The parts before any correction.
    guesses: Vec<Part>,
    /// The design that is open, if an import could keep something of it.
    pub open_design: Option<OpenDesign>,
    /// Whether the result is that design, with the import merged into it.
    pub is_update: bool,
}

/// A design that came from an import.
pub struct OpenDesign {
    /// The trunk with its branches, or the branch that is shown, since that is where the user's edits are.
    pub scenario: Scenario,
    /// The names of its blocks, without the loads.
    pub blocks: Vec<String>,
    /// Whether the import updates it, if the user has said so.
    pub is_updated: Option<bool>,
}

impl Draft {
    /// The text of the design, if there is one.
    pub fn scenario(&self) -> Option<&str> {
        (self.error.is_none() && !self.sources.is_empty()).then_some(&self.report.scenario)
    }

    /// The kind that the user has chosen for a part.
    pub fn correction(&self, part: &Part) -> Option<Kind> {
        self.options.kinds.iter().find(|(name, _)| *name == part.name).map(|(_, kind)| *kind)
    }

    /// Whether the user has chosen the kind of an arrow.
    pub fn has_corrected(&self, arrow: &Connection) -> bool {
        self.options.arrows.iter().any(|chosen| is_same(chosen, arrow))
    }

    fn apply(&mut self, change: Change) {
        self.changes += 1;
        self.refusal = None;
        match change {
            Change::Arrow(arrow, kind) => return self.correct_arrow(&arrow, kind),
            Change::Connect(from, to) => {
                let missing = Connection::new(from, to, ArrowKind::Omitted);
                return self.correct_arrow(&missing, ArrowKind::Required);
            }
            Change::Update(is_updated) => {
                self.open_design.iter_mut().for_each(|open| open.is_updated = Some(is_updated));
            }
            Change::Kind(name, kind) => return self.correct(name, kind),
            Change::Add(sources) => self.sources.extend_new(sources),
            Change::Remove(index) if index < self.sources.len() => {
                self.sources.remove(index);
                return self.guess_with_fewer_files();
            }
            Change::Remove(_) => return,
            Change::Diagram(index) => self.options.diagram = Some(index),
            Change::Profile(name, is_active) => {
                self.options.profiles.retain(|it| *it != name);
                self.options.profiles.extend(is_active.then_some(name));
            }
        }
        self.guess();
    }

    /// Sets the kind of a part. Choosing what the import would guess takes the correction back.
    fn correct(&mut self, name: String, kind: Kind) {
        self.options.kinds.retain(|it| it.0 != name);
        let has_kind = |parts: &[Part]| parts.iter().any(|it| it.name == name && it.kind == kind);
        if has_kind(&self.guesses) {
            self.import();
            if self.error.is_some() || has_kind(&self.report.parts) {
                return;
            }
        }
        self.options.kinds.push((name, kind));
        self.import();
    }

    /// The same for an arrow. A correction that the import refuses leaves everything as it was.
    fn correct_arrow(&mut self, arrow: &Connection, kind: ArrowKind) {
        let before = self.options.arrows.clone();
        let wanted = Connection::new(&arrow.from, &arrow.to, kind);
        self.options.arrows.retain(|chosen| !is_same(chosen, arrow));
        let has = |report: &Report, arrow| report.arrows.iter().any(|other| is_same(other, arrow));
        let is_guessed =
            self.run().is_ok_and(|report| has(&report, &wanted) && !has(&report, arrow));
        self.options.arrows.extend((!is_guessed).then_some(wanted));

        match self.run() {
            Ok(report) => (self.report, self.error) = (report, None),
            Err(sentence) => (self.options.arrows, self.refusal) = (before, Some(sentence)),
        }
    }

    /// Imports again after a file was removed, which may have had the chosen diagram or profiles.
    fn guess_with_fewer_files(&mut self) {
        if self.sources.is_empty() {
            *self = Draft { open_design: self.open_design.take(), ..Draft::default() };
            return;
        }
        let diagrams = std::mem::take(&mut self.report).diagrams;
        let chosen = self.options.diagram.take().and_then(|index| diagrams.get(index));
        let mut profiles = std::mem::take(&mut self.options.profiles);
        self.import_uncorrected();
        // After an error, it is not known which profiles are left.
        profiles.retain(|it| self.error.is_some() || self.report.profiles.contains(it));
        self.options.profiles = profiles;
        self.options.diagram = self.report.diagrams.iter().position(|it| Some(it) == chosen);
        self.guess();
    }

    /// Imports again when the parts may be others. Those that remain keep their corrections.
    fn guess(&mut self) {
        self.import_uncorrected();
        if self.error.is_some() && self.options.kinds.is_empty() {
            self.report.parts.clear();
        } else if self.error.is_none() {
            self.options.kinds.retain(|(name, _)| self.guesses.iter().any(|it| it.name == *name));
        }
        if !self.options.kinds.is_empty() || !self.options.arrows.is_empty() {
            self.import();
        }
    }

    fn import_uncorrected(&mut self) {
        let kinds = std::mem::take(&mut self.options.kinds);
        let arrows = std::mem::take(&mut self.options.arrows);
        self.options.previous.clear();
        self.is_update = false;
        self.import();
        if let Some(open) =
            self.open_design.as_ref().filter(|open| open.is_updated_by(&self.report))
        {
            self.options.previous = merge::corrections(&open.scenario.setup.statements);
            self.is_update = true;
            self.import();
        }

        (self.options.kinds, self.options.arrows) = (kinds, arrows);
        self.guesses = if self.error.is_none() { self.report.parts.clone() } else { Vec::new() };
    }

    fn import(&mut self) {
        match self.run().or_else(|sentence| self.run_with_fewer_arrows().ok_or(sentence)) {
            Ok(report) => (self.report, self.error) = (report, None),
            Err(sentence) => {
                self.report.remarks.clear();
                self.error = Some(sentence);
            }
        }
    }

    /// Drops the corrections of arrows whose ends are gone or of another kind, if nothing else is wrong.
    fn run_with_fewer_arrows(&mut self) -> Option<Report> {
        let arrows = std::mem::take(&mut self.options.arrows);
        let Some(Ok(mut report)) = (!arrows.is_empty()).then(|| self.run()) else {
            self.options.arrows = arrows;
            return None;
        };

        for arrow in arrows {
            let dropped =
                format!("Your choice for {} → {} no longer applies", arrow.from, arrow.to);
            self.options.arrows.push(arrow);
            if let Ok(corrected) = self.run() {
                report = corrected;
            } else {
                self.options.arrows.pop();
                self.refusal = Some(dropped);
            }
        }
        Some(report)
    }

    fn run(&self) -> Result<Report, String> {
        let file = |source: &Source| match &source.text {
            Ok(text) => Ok(File::new(source.name.as_str(), &**text)),
            Err(cause) => Err(format!("{} {cause}", source.name)),
        };
        // Compose files apply in their order, but a file dialog sorts `compose.prod.yaml` before `compose.yaml`.
        let is_overlay = |source: &&Source| {
            source.name.contains(".override.")
                || source.name.contains("compose") && source.name.matches('.').count() > 1
        };
        let (overlays, bases): (Vec<_>, Vec<_>) = self.sources.iter().partition(is_overlay);
        let files: Result<Vec<File>, String> =
            bases.into_iter().chain(overlays).map(file).collect();
        files
            .and_then(|files| self.report_of(&files))
            .map_err(|sentence| shown(&sentence).to_string())
    }

    fn report_of(&self, files: &[File]) -> Result<Report, String> {
        // The page has no other files. The import finds those that are referred to among the given ones.
        let importer = |options: &Options| import_files(files, options, &|_| None);
        let mut report = importer(&self.options)?;
        let Some(open) = self.open_design.as_ref().filter(|_| self.is_update) else {
            report.scenario = merge::with_base(&report.scenario);
            return Ok(report);
        };

        let parse =
            |text: &str| Scenario::parse(text, catalogue::loaded()).map_err(|error| error.message);
        let design = open.scenario.to_text();
        let Merged { text, sentences } =
            merge::update(&design, &report.scenario, &self.options, &importer, &parse)?;
        report.remarks.extend(sentences);
        merge::follow_edits(&mut report, text);
        Ok(report)
    }
}

impl OpenDesign {
    /// Unless the user says otherwise, an import with most of the same blocks is of the same system.
    fn is_updated_by(&self, report: &Report) -> bool {
        let is_imported = |name: &&String| report.parts.iter().any(|part| part.block == **name);
        let shared = self.blocks.iter().filter(is_imported).count();
        self.is_updated.unwrap_or(2 * shared > self.blocks.len())
    }
}

fn is_same(one: &Connection, other: &Connection) -> bool {
    (&one.from, &one.to, one.kind) == (&other.from, &other.to, other.kind)
}
