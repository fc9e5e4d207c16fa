//! Compares a received run with its origin, and collects its notes.

use crate::command::Command;
use crate::model::Model;
use crate::pane::Pane;
use crate::panels::command::PanelCommand;
use crate::panels::tab::Tab;
use crate::received::{Contribution, Place, Summary};
use crate::shared::ByAddress;
use kernel::time::Time;
use scenario::link::{self, Link};
use scenario::{Difference, Note, Scenario, captions, differences, pins, sandbox, titles};
use view::narration;

impl Model {
    /// The summary that the page shows. A comparison states its own differences.
    pub fn received(&self) -> Option<&ByAddress<Summary>> {
        let has_row = !self.browser.embedded && !self.panes.are_two();
        self.panes.active().received.summary.as_ref().filter(|_| has_row)
    }

    /// Whether sharing the run is a reply.
    pub fn replies(&self) -> bool {
        !self.browser.embedded && self.panes.active().was_sent()
    }

    /// What the open reply has added.
    pub fn news(&self) -> &[Contribution] {
        if self.replies() && !self.panes.are_two() {
            &self.panes.active().received.news
        } else {
            &[]
        }
    }

    /// Shows where a change or a note is.
    pub(crate) fn visit(&mut self, place: Place) {
        let commands = match place {
            Place::Panel(tab) => vec![Command::Panels(PanelCommand::Turn(tab))],
            Place::Moment(at) => vec![Command::Seek(at)],
            Place::OtherBranch(branch, at) => vec![Command::ShowBranch(branch), Command::Seek(at)],
        };
        for command in commands {
            self.execute(command);
        }
    }

    /// A fragment with the scenario that it replies to, if the user has added anything to that.
    pub(crate) fn as_reply(&self, fragment: String) -> String {
        let session = &self.panes.active().session;
        match self.replies() && !session.is_untouched() {
            true => link::replying(
                &fragment,
                &session.document().to_text(),
                &session.opened().to_text(),
            ),
            false => fragment,
        }
    }
}

impl Pane {
    pub(crate) fn was_sent(&self) -> bool {
        self.received.sent == Some(self.session.document_id())
    }

    /// The link that the document came by was one of the user's own.
    pub(crate) fn recognise_as_own(&mut self) {
        self.received.sent.take_if(|_| self.received.news.is_empty());
    }

    /// Treats the open document as one that somebody has sent: as a link with this fragment, or as a file.
    pub(crate) fn receive(&mut self, fragment: Option<&str>) {
        let summary = self.summarize();
        self.received.summary.set(self.session.edition(), summary);
        // A plain story gets no summary later either, or the first drag would move the stage.
        self.received.document = self.received.summary.as_ref().map(|_| self.session.document_id());

        // Only the page's own links to a moment have a digest.
        let shared = fragment.and_then(|fragment| Link::decode(fragment).ok()?.moment?.stamp);
        let is_sent = shared.is_some() || self.received.summary.is_some();
        self.received.sent = is_sent.then(|| self.session.document_id());
        let earlier = fragment
            .and_then(link::replied_to)
            .and_then(|text| Scenario::parse(&text, catalogue::loaded()).ok());
        self.received.news = earlier.map_or(Vec::new(), |earlier| self.added_to(&earlier));
    }

    /// The changes and then the notes that the shown branch has, and an earlier document has not.
    fn added_to(&self, earlier: &Scenario) -> Vec<Contribution> {
        let shown = self.session.scenario();
        let origin = earlier.branch(self.session.branch()).unwrap_or(earlier);
        if origin.pattern.info.id != shown.pattern.info.id {
            return Vec::new();
        }
        let notes = shown.notes.iter().filter(|note| !origin.notes.contains(note));
        let notes = notes.map(|note| Contribution {
            text: format!("Note: {}", note.text),
            place: Place::Moment(note.at),
        });
        self.changes_to(origin).into_iter().chain(notes).collect()
    }

    /// Updates the summary after an edit.
    pub(crate) fn follow_received(&mut self) {
        let is_open = self.received.document == Some(self.session.document_id());
        if !self.received.summary.is_for(&self.session.edition()) {
            let summary = if is_open { self.summarize() } else { None };
            self.received.summary.set(self.session.edition(), summary);
        }
    }

    fn summarize(&mut self) -> Option<ByAddress<Summary>> {
        self.load_stories();
        let (changes, notes) = (self.changes_to_origin(), self.written_notes());
        let is_empty = changes.is_empty() && notes.is_empty();
        (!is_empty).then(|| ByAddress::new(Summary { changes, notes }))
    }

    fn changes_to_origin(&self) -> Vec<Contribution> {
        let shown = self.session.scenario();
        let sandbox = self.original_sandbox();
        let origin = sandbox.as_ref().or(self.original_story()).unwrap_or(self.session.document());
        // A link to a story of an earlier release differs from today's, but nobody has edited it.
        if !titles::is_overtaken(origin, shown) {
            return Vec::new();
        }
        self.changes_to(origin)
    }

    fn changes_to(&self, origin: &Scenario) -> Vec<Contribution> {
        let shown = self.session.scenario();
        let mut changes = changed_settings(origin, shown);
        for (at, clause) in changed_actions(origin, shown) {
            let text = self.session.frame().labels.substitute(&clause);
            changes.push(Contribution { text, place: Place::Moment(at) });
        }
        changes
    }

    fn original_sandbox(&self) -> Option<Scenario> {
        let opened = self.session.opened();
        crate::sandbox::open(opened.pattern, sandbox::Mode::with_title(&opened.title)?)
    }

    /// A story that has got another title is known by its captions.
    fn original_story(&self) -> Option<&Scenario> {
        let opened = self.session.opened();
        let titled = self.stories().iter().position(|story| story.title == opened.title);
        let index = titled.or_else(|| captions::told_story(opened, self.stories()))?;
        Some(&self.stories()[index])
    }

    fn written_notes(&self) -> Vec<Contribution> {
        let (document, shown) = (self.session.document(), self.session.branch());
        let mut seen: Vec<&Note> = Vec::new();
        // A reviewer's comments on findings come first: they ask for an answer.
        let comments = pins::decisions(&self.session.scenario().setup.statements);
        let comments = comments.filter_map(|statement| comment_text(statement));
        let mut notes: Vec<Contribution> =
            comments.map(|text| Contribution { text, place: Place::Panel(Tab::Break) }).collect();

        // Branches share their early notes, which are best read in the shown one.
        for id in [shown].into_iter().chain(document.branch_ids()) {
            for note in document.branch(id).map_or(&[][..], |branch| &branch.notes) {
                let is_caption = self.stories().iter().any(|story| captions::has_line(story, note));
                if is_caption || seen.contains(&note) {
                    continue;
                }
                seen.push(note);
                let text = self.session.frame().labels.substitute(&note.text);
                let place = if id == shown {
                    Place::Moment(note.at)
                } else {
                    Place::OtherBranch(id, note.at)
                };
                notes.push(Contribution { text, place });
            }
        }
        notes
    }
}

/// The text of a `comment` statement. The design language is not loaded yet when a link opens.
fn comment_text(statement: &str) -> Option<String> {
    let (_ids, quoted) = statement.strip_prefix("comment ")?.split_once('"')?;
    let mut text = String::new();
    // A quotation mark in the text is doubled, and a single one ends it.
    for part in quoted.split("\"\"") {
        match part.split_once('"') {
            Some((last, _)) => return Some(text + last),
            None => text = text + part + "\"",
        }
    }
    None
}

fn changed_settings(origin: &Scenario, shown: &Scenario) -> Vec<Contribution> {
    let describe = |Difference { what, sides: [before, after] }| {
        let (text, tab) = match what.as_str() {
            "design" => (changed_design(origin, shown), Tab::Design),
            "require" => ("other requirements".into(), Tab::Watch),
            _ => (format!("{what}: {before} → {after}"), Tab::Setup),
        };
        Contribution { text, place: Place::Panel(tab) }
    };
    differences(origin, shown).into_iter().map(describe).collect()
}

/// The lines that only one of two designs has, the new ones first.
fn changed_design(origin: &Scenario, shown: &Scenario) -> String {
    let (before, after) = (scenario::places::without(origin), scenario::places::without(shown));
    let mut text = String::from("design");
    for (sign, lines, others) in [('+', after, before), ('−', before, after)] {
        for line in lines
            .iter()
            .filter(|line| !others.contains(line) && !scenario::import_base::is_line(line))
        {
            text += &format!("\n{sign} {}", line.trim());
        }
    }
    text
}

/// The added and the removed actions, in order of time.
fn changed_actions(origin: &Scenario, shown: &Scenario) -> Vec<(Time, String)> {
    // Clauses name their nodes, whereas the ids in actions shift with the size of the cluster.
    let mut changes = narration::clauses(shown);
    let mut removed = Vec::new();
    for original in narration::clauses(origin) {
        match changes.iter().position(|clause| *clause == original) {
            Some(index) => drop(changes.remove(index)),
            None => removed.push(original),
        }
    }

    for (at, clause) in removed {
        let index = changes.partition_point(|(other, _)| *other <= at);
        changes.insert(index, (at, format!("removed: {clause}")));
    }
    changes
}
