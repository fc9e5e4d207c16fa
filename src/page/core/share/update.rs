//! Sharing: links, pictures and exports, in one dialog.
//!
//! The link is copied when the dialog opens. The file of another tab is created when the tab is
//! opened.

use std::rc::Rc;

use crate::command::Command;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::share::command::{Copied, Page, ShareCommand, What};
use crate::share::{SHARE_LINK, Shared, export_file, link, stamp, time_range, title};
use crate::shared::AttrValue;
use crate::storage::command::SavedWorkCommand;
use compare::Side;
use scenario::link::{ComparedScenario, LinkError};

impl Model {
    /// Adds the right pane of a comparison to the fragment of a link. `now` says whether the link
    /// opens the current moment; then the digest of the right run is added.
    pub fn with_beside(&mut self, fragment: String, now: bool) -> Result<String, LinkError> {
        let left = self.panes.active().session.now();
        let Some([_, right]) = self.panes.both_mut() else { return Ok(fragment) };
        let right = &mut right.session;
        // While the right run is still being computed, it has no digest.
        let digest = (now && right.goal().is_none() && right.now() == left).then(|| right.settle());
        let (text, branch) = (right.document().to_text(), stamp::number_of(right.branch()));
        ComparedScenario { text, branch, digest }.add_to(&fragment)
    }

    /// Makes the left pane active, because a link has its time and selection.
    pub fn turn_left(&mut self) {
        if self.panes.side() == Side::B {
            self.turn();
        }
    }

    /// Copies a link to the current moment, and opens the dialog.
    pub fn share(&mut self) {
        self.set_playing(false);
        self.turn_left();
        let pane = self.panes.active_mut();
        let start = link::to_the_start(&pane.session);
        let here = link::fragment(&mut pane.session, pane.selection);
        let start = start.and_then(|it| self.with_beside(it, false));
        let both = here.and_then(|it| Ok((self.with_beside(it, true)?, start?)));
        let (here, start) = match both {
            Ok(both) => both,
            Err(error) => return self.say(Notice::alert(error.to_string())),
        };
        self.ask(Effect::SetFragment(Some(here.clone())));
        self.linked = true;
        let addresses = [here, start].map(|it| format!("{}{it}", self.browser.address));
        let noted = self.panes.iter().any(|pane| !pane.session.scenario().notes.is_empty());
        let pane = self.panes.active_mut();
        let time_range = time_range::around(&mut pane.session, pane.timeline.moments());
        self.sharing.shared = Some(Shared {
            addresses,
            from_start: false,
            slides: false,
            noted,
            at: pane.session.now(),
            digest: pane.session.frame().digest,
            time_range: time_range.map(|it| it.to_string()),
            dark: self.browser.dark,
            made: None,
        });
        self.sharing.page = Page::Link;
        self.sharing.copied = None;
        self.copy(What::Link);
        self.ask(Effect::Focus(SHARE_LINK.into()));
    }

    /// Carries out a command in the dialog; true if the page has to be rendered.
    pub fn sharing(&mut self, act: ShareCommand) -> bool {
        if act == ShareCommand::OpenWhole {
            return self.open_whole();
        }
        if act == ShareCommand::Scenario {
            return self.execute(Command::Keep(SavedWorkCommand::Download));
        }
        let sharing = &mut self.sharing;
        let Some(shared) = &mut sharing.shared else { return false };
        let mut made = false;
        match act {
            ShareCommand::Close => {
                sharing.shared = None;
                self.ask(Effect::WithdrawFile);
            }
            ShareCommand::Turn(page) => (sharing.page, made) = (page, true),
            ShareCommand::FromStart(from_start) => shared.from_start = from_start,
            ShareCommand::Slides(slides) => shared.slides = slides,
            ShareCommand::Copy(what) => self.copy(what),
            ShareCommand::Copied(what, taken) => sharing.copied = Some((what, taken)),
            ShareCommand::TimeRange(end, text) => {
                (shared.time_range[end.min(1)], made) = (text, true)
            }
            ShareCommand::Offered(offer) => {
                let pane = self.panes.active_mut();
                let time_range = offer.time_range(&mut pane.session, pane.timeline.moments());
                (shared.time_range, made) = (time_range.map(|it| it.to_string()), true);
            }
            ShareCommand::Format(place) => (sharing.format, made) = (Some(place), true),
            ShareCommand::Dark(dark) => (shared.dark, made) = (dark, true),
            ShareCommand::FileOffered(url) => {
                if let Some(Ok(made)) = &mut shared.made {
                    made.url = url.into();
                }
            }
            ShareCommand::Drawn(url) => {
                if let Some(Ok(made)) = &mut shared.made {
                    made.pixels = url.map(AttrValue::from);
                }
            }
            ShareCommand::OpenPerfetto => {
                if let Some(Ok(made)) = &shared.made {
                    let title = self.panes.active().session.document().title.clone();
                    let bytes = Rc::clone(&made.bytes);
                    self.ask(Effect::OpenPerfetto(bytes, title));
                }
            }
            ShareCommand::NoPerfetto => sharing.copied = Some((What::Trace, false)),
            ShareCommand::Scenario | ShareCommand::OpenWhole => {}
        }
        if made {
            self.sharing.copied = None;
            self.make();
        }
        true
    }

    /// Creates the file of the open tab.
    fn make(&mut self) {
        let (page, format) = (self.sharing.page, self.sharing.format());
        let Some(shared) = &mut self.sharing.shared else { return };
        // Frees the previous file first, because it can be large.
        shared.made = None;
        self.effects.push(Effect::WithdrawFile);
        let Some(format) = format.and_then(|place| self.sharing.formats.get(place)) else { return };
        let made = match self.panes.both_mut() {
            Some(both) if page == Page::Picture => {
                let sessions = both.map(|pane| (&mut pane.session, pane.edited));
                export_file::make_both(sessions, format, &shared.time_range, shared.dark)
            }
            _ => {
                let pane = self.panes.active_mut();
                export_file::make(
                    (&mut pane.session, pane.edited),
                    format,
                    &shared.time_range,
                    shared.dark,
                )
            }
        };
        if let Ok(made) = &made {
            self.effects.push(Effect::OfferFile(Rc::clone(&made.bytes), made.mime));
            if page == Page::Picture {
                self.effects.push(Effect::DrawPixels);
            }
        }
        shared.made = Some(made);
    }

    fn copy(&mut self, what: What) {
        let Some(shared) = &self.sharing.shared else { return };
        let title = title(&self.panes.active().session);
        let text = match what {
            What::Link => shared.address(),
            What::Markdown => link::markdown(&title, &shared.address()),
            What::Frame => link::frame(&title, &shared.address()),
            What::Text | What::Picture => match &shared.made {
                Some(Ok(made)) if what == What::Text => made.text().into_owned(),
                Some(Ok(_)) => return self.ask(Effect::CopyPicture),
                Some(Err(_)) | None => return,
            },
            What::Trace => return,
        };
        self.ask(Effect::Copy(text, Copied::Shared(what)));
    }

    /// Opens the full page at the current moment, in another tab.
    fn open_whole(&mut self) -> bool {
        let pane = self.panes.active_mut();
        let fragment = link::fragment(&mut pane.session, pane.selection);
        if let Ok(fragment) = fragment.and_then(|it| self.with_beside(it, true)) {
            self.ask(Effect::OpenTab(format!("{}{fragment}", self.browser.address)));
        }
        false
    }
}
