//! Compares a received run with its origin, and collects its notes.

use crate::command::Command;
use crate::model::Model;
use crate::pane::Pane;
use crate::panels::command::PanelCommand;
use crate::received::news::{self, changed_actions, changed_settings};
use crate::received::{Context, Contribution, Exchange, Place, Summary};
use crate::shared::ByAddress;
use compare::Side;
use kernel::time::Time;
use scenario::link::{self, View};
use scenario::{BranchId, Scenario, captions, pins, sandbox, titles};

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

    /// Whether the page hides its tools, because the user has got the run to read. The side panel brings them back.
    pub fn is_reading(&self) -> bool {
        let exchange = self.panes.active().exchange();
        exchange.is_some_and(|exchange| exchange.is_for_reading)
            && self.replies()
            && self.panels.layout.hidden
            && !self.panes.are_two()
    }

    pub(crate) fn stop_reading(&mut self) {
        let exchange = &mut self.panes.active_mut().received.exchange;
        exchange.iter_mut().for_each(|exchange| exchange.is_for_reading = false);
    }

    /// What the open reply has changed.
    pub fn news(&self) -> &[Contribution] {
        let is_shown = self.replies() && !self.panes.are_two();
        let exchange = self.panes.active().exchange().filter(|_| is_shown);
        exchange.map_or(&[], |exchange| &exchange.news)
    }

    /// Shows where a change or a note is.
    pub(crate) fn visit(&mut self, place: Place) {
        let run = Command::View(View::Break);
        let commands = match place {
            Place::Panel(tab) => vec![Command::Panels(PanelCommand::Turn(tab))],
            Place::Moment(at) => vec![run, Command::Seek(at)],
            Place::OtherBranch(id, at) => vec![run, Command::ShowBranch(id), Command::Seek(at)],
            Place::Table(_) => vec![Command::View(View::Compare)],
            Place::Design => vec![Command::View(View::Design)],
        };
        for command in commands {
            self.execute(command);
        }
    }

    /// A fragment with the scenario that it replies to, if the user has changed that.
    pub(crate) fn as_reply(&self, fragment: String) -> String {
        let pane = self.panes.active();
        let Some(sent) = pane.sent().filter(|_| self.replies()) else { return fragment };
        let document = pane.session.document();
        match news::of_reply(sent, document, pane.session.branch()).is_empty() {
            true => fragment,
            false => link::replying(&fragment, &document.to_text(), &sent.to_text()),
        }
    }

    /// Takes up what came with the open document.
    pub(crate) fn resume(&mut self, context: Context) {
        let session = &self.panes.active().session;
        let is_at_start = session.branch() == BranchId::Trunk
            && session.goal().unwrap_or(session.now()) == Time::ZERO;
        let is_about_table = is_at_start && session.document().proposal.has_table();
        let usual = if is_about_table { View::Compare } else { View::Break };
        self.views.turn_to(context.view.as_deref().and_then(View::of_word).unwrap_or(usual));

        let parse = |text: &String| Scenario::parse(text, catalogue::loaded()).ok();
        let Some(sent) = context.sent.as_ref().and_then(parse) else { return };
        let pane = self.panes.active_mut();
        pane.receive();
        let replied_to = context.replied_to.as_ref().and_then(parse);
        let shown = pane.session.branch();
        let mut news =
            replied_to.as_ref().map_or(Vec::new(), |old| news::of_reply(old, &sent, shown));
        for entry in &mut news {
            entry.text = pane.session.frame().labels.substitute(&entry.text);
        }
        let (document, is_for_reading) = (pane.session.document_id(), context.is_for_reading);
        pane.received.exchange =
            Some(Exchange { document, sent, replied_to, news, is_for_reading });
    }

    /// What has to be saved for [`Model::resume`].
    pub(crate) fn context(&self) -> Context {
        let exchange = self.panes.on(Side::A).and_then(Pane::exchange);
        Context {
            view: self.has_views().then(|| self.view().word().into()),
            sent: exchange.map(|exchange| exchange.sent.to_text()),
            replied_to: exchange.and_then(|own| own.replied_to.as_ref().map(Scenario::to_text)),
            is_for_reading: exchange.is_some_and(|exchange| exchange.is_for_reading),
        }
    }
}

impl Pane {
    fn exchange(&self) -> Option<&Exchange> {
        let exchange = self.received.exchange.as_ref();
        exchange.filter(|exchange| exchange.document == self.session.document_id())
    }

    /// The open document as it has arrived, if somebody has sent it.
    pub(crate) fn sent(&self) -> Option<&Scenario> {
        self.exchange().map(|exchange| &exchange.sent)
    }

    pub(crate) fn was_sent(&self) -> bool {
        self.exchange().is_some()
    }

    /// The link that the document came by was one of the user's own.
    pub(crate) fn recognise_as_own(&mut self) {
        self.received.exchange.take_if(|exchange| exchange.news.is_empty());
    }

    /// Treats the open document as one that has come from outside. If it has changes or notes, somebody has sent it.
    pub(crate) fn receive(&mut self) {
        let summary = self.summarize();
        self.received.summary.set(self.session.edition(), summary);
        // A plain story gets no summary later either, or the first drag would move the stage.
        self.received.document = self.received.summary.as_ref().map(|_| self.session.document_id());

        if let Some(document) = self.received.document.filter(|_| !self.was_sent()) {
            let (sent, news) = (self.session.opened().clone(), Vec::new());
            self.received.exchange =
                Some(Exchange { document, sent, replied_to: None, news, is_for_reading: false });
        }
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
        // The bar names the option and the question of a trial.
        if matches!(self.session.branch(), BranchId::Trial(_)) {
            return Vec::new();
        }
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
        // A reviewer's comments on findings come first: they ask for an answer.
        let comments = pins::decisions(&self.session.scenario().setup.statements);
        let comments = comments.filter_map(|statement| comment_text(statement));
        let mut notes: Vec<Contribution> =
            comments.map(|text| Contribution { text, place: Place::Table(None) }).collect();

        // Branches share their early notes, which are best read in the shown one.
        for (id, note) in news::notes(document, shown) {
            if !self.stories().iter().any(|story| captions::has_line(story, note)) {
                let text = self.session.frame().labels.substitute(&note.text);
                let at = note.at;
                let place =
                    if id == shown { Place::Moment(at) } else { Place::OtherBranch(id, at) };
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
