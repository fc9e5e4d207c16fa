//! Sharing: links, pictures and exports, in one dialog.
//!
//! The link is copied when the user asks for the dialog, and again whenever it changes. The file of another tab is created when the tab is
//! opened.

use std::rc::Rc;

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notes::command::NoteEdit;
use crate::notices::Notice;
use crate::share::command::{
    Copied, CopyTarget, HtmlRequest, HtmlStatus, ReviewDraft, ShareCommand, ShareTab,
};
use crate::share::hosting::Audience;
use crate::share::releases::{self};
use crate::share::{
    RefusedNote, SAVE_HTML, SHARE_LINK, ShareContent, export_file, link, time_range,
};
use crate::shared::AttrValue;
use crate::storage::command::StorageCommand;
use compare::Side;
use scenario::link::{ComparedScenario, LinkError};
use scenario::{Note, checkpoints};

impl Model {
    /// The address that shared links begin with.
    pub fn link_base(&self) -> &str {
        self.sharing.hosting.site.as_deref().unwrap_or(&self.browser.address)
    }

    /// Completes the fragment of a link with the right pane of a comparison, and with the checkpoint
    /// digests. `now` says whether the link opens the current moment; then the digest of the right run
    /// is added.
    pub fn complete_link(&mut self, mut fragment: String, now: bool) -> Result<String, LinkError> {
        let left = self.panes.active().session.now();
        if let Some([_, right]) = self.panes.both_mut() {
            let right = &mut right.session;
            // While the right run is still being computed, it has no digest.
            let digest =
                (now && right.goal().is_none() && right.now() == left).then(|| right.settle());
            let (text, branch) =
                (right.document().to_text(), right.document().link_parameter(right.branch()));
            fragment = ComparedScenario { text, branch, digest }.add_to(&fragment)?;
        }
        if self.has_views() {
            fragment = scenario::link::in_view(&fragment, self.view());
        }
        let fragment = self.as_reply(fragment);
        Ok(self.with_finding(checkpoints::add(&fragment, catalogue::loaded())))
    }

    /// Fetches the list of releases if a notice has begun to wait for it.
    pub fn request_releases(&mut self) {
        if self.notices.request_releases() {
            self.emit(Effect::FetchReleases(releases::list_address(&self.browser.address)));
        }
    }

    /// Makes the left pane active, because a link has its time and selection.
    pub fn activate_left_pane(&mut self) {
        if self.panes.side() == Side::B {
            self.switch_pane();
        }
    }

    /// Pauses, and returns the fragment of a link to this moment.
    fn link_to_moment(&mut self) -> Result<String, LinkError> {
        self.set_playing(false);
        self.activate_left_pane();
        let pane = self.panes.active_mut();
        let selection = pane.selection();
        let fragment = link::fragment(&mut pane.session, selection)?;
        self.complete_link(fragment, true)
    }

    /// Copies the link while the dialog is still being loaded, because WebKit only allows that during the click.
    pub fn copy_link_early(&mut self) {
        if self.sharing.hosting.audience(self.link_base()) == Audience::ThisFile {
            return;
        }
        // `share` reports the error.
        let Ok(fragment) = self.link_to_moment() else { return };
        let address = format!("{}{fragment}", self.link_base());
        self.sharing.copied = None;
        self.sharing.copied_early = Some(fragment);
        self.emit(Effect::Copy(address, Copied::Shared(CopyTarget::Link)));
    }

    /// Copies a link to the current moment, and opens the dialog.
    pub fn share(&mut self) {
        self.open_share(None);
    }

    /// `before` has the options that the user has chosen in the open dialog.
    fn open_share(&mut self, before: Option<&ShareContent>) {
        let copied_early = self.sharing.copied_early.take();
        let both = self.link_to_moment().and_then(|here| {
            let start = link::to_the_start(&self.panes.active().session)?;
            Ok((here, self.complete_link(start, false)?))
        });
        let (here, start) = match both {
            Ok(both) => both,
            Err(error) => return self.notify(Notice::alert(error.to_string())),
        };
        let is_copied = copied_early.as_ref() == Some(&here);
        self.emit(Effect::SetFragment(Some(here.clone())));
        self.sharing.is_linked = true;
        let addresses = [here, start].map(|it| format!("{}{it}", self.link_base()));
        let audience = self.sharing.hosting.audience(self.link_base());
        let noted = self.panes.iter().any(|pane| !pane.session.scenario().notes.is_empty());
        let pane = self.panes.active_mut();
        let time_range = time_range::around(&mut pane.session, pane.timeline.moments());
        // A reply adds its note to those that it has got.
        let is_received = |note: &Note| {
            pane.sent().is_some_and(|sent| {
                sent.run_ids().filter_map(|id| sent.branch(id)).any(|run| run.notes.contains(note))
            })
        };
        let is_for_recipient = |(_, note): &(usize, &Note)| {
            note.at == pane.session.now() && note.node.is_none() && !is_received(note)
        };
        let note =
            pane.own_notes().find(is_for_recipient).map(|(index, note)| (index, note.text.clone()));
        self.sharing.shared = Some(ShareContent {
            note,
            refused_note: None,
            addresses,
            audience,
            html: None,
            stage: pane.stage(),
            review: ReviewDraft::default(),
            from_start: before.is_some_and(|before| before.from_start),
            slides: before.is_some_and(|before| before.slides),
            noted,
            at: pane.session.now(),
            is_reply: pane.was_sent(),
            time_range: time_range.map(|it| it.to_string()),
            dark: self.browser.dark,
            export_file: None,
        });
        self.sharing.page = ShareTab::Link;
        self.sharing.copied = self.sharing.copied.filter(|_| is_copied);
        if audience == Audience::ThisFile {
            return self.emit(Effect::Focus(SAVE_HTML.into()));
        }
        if !is_copied {
            self.copy(CopyTarget::Link);
        }
        self.emit(Effect::Focus(SHARE_LINK.into()));
    }

    /// Carries out a command in the dialog; true if the page has to be rendered.
    pub fn execute_share(&mut self, command: ShareCommand) -> bool {
        if command == ShareCommand::OpenWhole {
            return self.open_whole();
        }
        if let ShareCommand::Note(text) = &command {
            self.write_shared_note(text.trim());
            return true;
        }
        if command == ShareCommand::Scenario {
            return self.execute(Command::Storage(StorageCommand::Download));
        }
        if let ShareCommand::HtmlDone(HtmlStatus::Failed(sentence)) = &command
            && !self.sharing.is_open()
        {
            self.notify(Notice::alert(sentence.clone()));
            return true;
        }
        let sharing = &mut self.sharing;
        if let ShareCommand::Copied(what, taken) = command {
            sharing.copied = Some((what, taken));
        }
        let Some(shared) = &mut sharing.shared else { return false };
        let mut stale = false;
        match command {
            ShareCommand::Close => {
                sharing.shared = None;
                self.emit(Effect::WithdrawFile);
            }
            ShareCommand::Turn(page) => {
                shared.html.take_if(|status| *status != HtmlStatus::Packing);
                (sharing.page, stale) = (page, true);
            }
            ShareCommand::FromStart(from_start) => {
                shared.from_start = from_start;
                self.copy_changed_link();
            }
            ShareCommand::Slides(slides) => {
                shared.slides = slides;
                self.copy_changed_link();
            }
            ShareCommand::SaveHtml => self.save_html(),
            ShareCommand::HtmlDone(status) => shared.html = Some(status),
            ShareCommand::Copy(what) => self.copy(what),
            ShareCommand::TimeRange(end, text) => {
                (shared.time_range[end.min(1)], stale) = (text, true)
            }
            ShareCommand::Offered(offer) => {
                let pane = self.panes.active_mut();
                let time_range = offer.time_range(&mut pane.session, pane.timeline.moments());
                (shared.time_range, stale) = (time_range.map(|it| it.to_string()), true);
            }
            ShareCommand::Format(index) => (sharing.format, stale) = (Some(index), true),
            ShareCommand::Dark(dark) => (shared.dark, stale) = (dark, true),
            ShareCommand::FileOffered(url) => {
                if let Some(Ok(export_file)) = &mut shared.export_file {
                    export_file.url = url.into();
                }
            }
            ShareCommand::Drawn(url) => {
                if let Some(Ok(export_file)) = &mut shared.export_file {
                    export_file.pixels = url.map(AttrValue::from);
                }
            }
            ShareCommand::OpenPerfetto => {
                if let Some(Ok(export_file)) = &shared.export_file {
                    let title = self.panes.active().title();
                    let bytes = Rc::clone(&export_file.bytes);
                    self.emit(Effect::OpenPerfetto(bytes, title));
                }
            }
            ShareCommand::NoPerfetto => sharing.copied = Some((CopyTarget::Trace, false)),
            ShareCommand::Note(_)
            | ShareCommand::Copied(..)
            | ShareCommand::Scenario
            | ShareCommand::OpenWhole => {}
        }
        if stale {
            self.sharing.copied = None;
            self.create_export_file();
        }
        true
    }

    /// Changes the note of the shared moment, and copies the link again, since the note is a part of it.
    fn write_shared_note(&mut self, text: &str) {
        let Some(mut before) = self.sharing.shared.take() else { return };
        let note = Note { at: before.at, node: None, text: text.into() };
        let notes = &self.panes.active().session.scenario().notes;
        let end_of_moment = notes.partition_point(|other| other.at <= note.at);
        let (edit, index) = match (&before.note, text.is_empty()) {
            (None, true) => (None, None),
            (None, false) => (Some(NoteEdit::Write(note)), Some(end_of_moment)),
            (Some((index, _)), true) => (Some(NoteEdit::Remove(*index)), None),
            (Some((index, _)), false) => (Some(NoteEdit::Rewrite(*index, note)), Some(*index)),
        };
        if let Some(edit) = edit {
            if let Err(reason) = self.change_here(Edit::Note(edit)) {
                before.refused_note = Some(RefusedNote { text: text.into(), reason });
                self.sharing.shared = Some(before);
                return;
            }
            self.changed();
        }
        self.panes.active_mut().read_script(&self.docs);
        self.open_share(Some(&before));

        // The field stays with its own note, even if the moment has others.
        let notes = &self.panes.active().session.scenario().notes;
        if let Some(shared) = &mut self.sharing.shared {
            shared.note = index.and_then(|index| Some((index, notes.get(index)?.text.clone())));
        }
    }

    /// Replaces what the clipboard and the dialog have of the link before an option changed it.
    fn copy_changed_link(&mut self) {
        self.sharing.copied = None;
        let Some(shared) = &mut self.sharing.shared else { return };
        shared.html.take_if(|status| *status != HtmlStatus::Packing);
        if shared.audience != Audience::ThisFile {
            self.copy(CopyTarget::Link);
        }
    }

    /// Asks for a standalone file that opens what the link opens, or that has the review.
    fn save_html(&mut self) {
        let Some(shared) = &mut self.sharing.shared else { return };
        if shared.html.replace(HtmlStatus::Packing) == Some(HtmlStatus::Packing) {
            return;
        }

        let link = scenario::link::fragment(&shared.address()).unwrap_or_default().to_string();
        let review = shared.review.report.clone().filter(|_| self.sharing.page == ShareTab::Review);
        let ending = if review.is_some() { "-review.html" } else { ".html" };
        let pane = self.panes.active();
        let scenario = pane.session.document();
        let title = if pane.is_live() { &pane.title() } else { &scenario.title };
        let name = export_file::file_name(title, scenario.pattern.info.id) + ending;
        let site = self.public_page().map(String::from);
        self.emit(Effect::SaveHtml(Box::new(HtmlRequest { name, link, site, review })));
    }

    /// The address of a page that everyone can reach.
    fn public_page(&self) -> Option<&str> {
        (self.sharing.shared.as_ref()?.audience == Audience::Everyone).then(|| self.link_base())
    }

    /// Creates the file of the open tab.
    fn create_export_file(&mut self) {
        let (page, format) = (self.sharing.page, self.sharing.format());
        let Some(shared) = &mut self.sharing.shared else { return };
        // Frees the previous file first, because it can be large.
        shared.export_file = None;
        self.effects.push(Effect::WithdrawFile);
        let Some(exporter) = self.sharing.exporter else { return };
        let Some(format) = format.and_then(|index| exporter.formats.get(index)) else { return };
        let export_file = match self.panes.both_mut() {
            Some(both) if page == ShareTab::Picture => {
                let sessions = both.map(|pane| (&mut pane.session, pane.overtaken.is_edited));
                (exporter.create_pair)(sessions, format, shared.dark)
            }
            _ => {
                let pane = self.panes.active_mut();
                (exporter.create)(
                    (&mut pane.session, pane.overtaken.is_edited),
                    format,
                    &shared.time_range,
                    shared.dark,
                )
            }
        };
        if let Ok(export_file) = &export_file {
            self.effects.push(Effect::OfferFile(Rc::clone(&export_file.bytes), export_file.mime));
            if page == ShareTab::Picture {
                self.effects.push(Effect::DrawPixels);
            }
        }
        shared.export_file = Some(export_file);
    }

    fn copy(&mut self, what: CopyTarget) {
        let Some(shared) = &self.sharing.shared else { return };
        let title = self.panes.active().title();
        let text = match what {
            CopyTarget::Link => shared.address(),
            CopyTarget::Markdown => link::markdown(&title, &shared.address()),
            CopyTarget::Frame => link::frame(&title, &shared.address()),
            CopyTarget::Text | CopyTarget::Picture => match &shared.export_file {
                Some(Ok(export_file)) if what == CopyTarget::Text => {
                    export_file.text().into_owned()
                }
                Some(Ok(_)) => return self.emit(Effect::CopyPicture),
                Some(Err(_)) | None => return,
            },
            CopyTarget::Review => match self.sharing.exporter.zip(shared.review.report.as_ref()) {
                Some((exporter, report)) => (exporter.comment)(report, self.public_page()),
                None => return,
            },
            CopyTarget::Trace => return,
        };
        self.emit(Effect::Copy(text, Copied::Shared(what)));
    }

    /// Opens the full page at the current moment, in another tab.
    fn open_whole(&mut self) -> bool {
        let pane = self.panes.active_mut();
        let selection = pane.selection();
        let fragment = link::fragment(&mut pane.session, selection);
        if let Ok(fragment) = fragment.and_then(|it| self.complete_link(it, true)) {
            self.emit(Effect::OpenTab(format!("{}{fragment}", self.browser.address)));
        }
        false
    }
}
