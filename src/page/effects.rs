//! Carries out the core's effects in the browser. This code is in the interactive chunk, which
//! is loaded once the run is visible.

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::app::App;
use crate::dom::focus::FocusKeeper;
use crate::dom::workers::web_workers::WebWorkers;
use crate::dom::{
    browser, clipboard, crash_guard, docs, embed, files, focus, hint, history, listen, perfetto,
    standalone, storage, table, theme, transfer,
};
use crate::view::panels::edge;
use page_core::charts::command::ChartsCommand;
use page_core::command::Command;
use page_core::effect::Effect;
use page_core::notes::command::NoteCommand;
use page_core::present::command::PresentCommand;
use page_core::request::command::RequestCommand;
use page_core::reruns::command::RerunsCommand;
use page_core::review::command::ReviewCommand;
use page_core::search::command::SearchCommand;
use page_core::session::journal;
use page_core::share::command::{Copied, CopyTarget, ShareCommand};
use page_core::storage::command::StorageCommand;
use page_core::storage::{convert, file};
use page_core::tables::command::TablesCommand;
use page_core::update::{settle, update};
use page_core::whatif::command::WhatIfCommand;
use page_core::workers::messages::Response;
use page_core::workers::pool::{Job, WorkerEvent};
use web_sys::Element;

impl App {
    /// Starts to listen, loads the documentation, and carries out the effects that had to wait.
    pub fn begin(&mut self) {
        journal::install(|scenario, branch, at| {
            crash_guard::trying(&file::write(&convert::unrun(scenario, branch, at)));
        });
        self.model.sharing.set_hosting(standalone::hosting());
        let run = &self.send.run;
        self.services.keeper = Some(FocusKeeper::new());
        self.services.listeners.extend(listen::listeners(run));
        self.services.listeners.extend(transfer::listeners(run));
        listen::catch_up();
        // An embedded page shows no tools.
        if !embed::is_on() {
            self.load_lazy_chunks();
            docs::load_patterns_later(run.reform(|()| Command::PatternLoaded));
        }
        let open_gallery = self.model.finish_opening();
        // Of the documentation, it needs only the lesson and the facts of a story.
        if !embed::is_on() || self.model.panes.iter().any(|it| it.story().is_some()) {
            docs::fetch(self.send.run.reform(Command::Docs));
        }
        // The panels are shown now.
        self.model.effects = settle(&mut self.model, true, false);
        self.carry_out_all();
        if let Some(command) = open_gallery {
            self.run(command);
        }
    }

    /// Carries out a command and its effects; true if the page has to be rendered.
    pub fn run_interactive(&mut self, command: Command) -> bool {
        // The note has to be stored before the command replaces its scenario.
        let has_closed = self.model.notes.closes_before(&command)
            && self.run(Command::Notes(NoteCommand::Close));
        let Some(command) = self.unless_awaited(command) else { return true };
        if !matches!(command, Command::Frame(_)) {
            self.model.browser.set_dark(theme::is_dark());
        }
        self.model.effects = update(&mut self.model, command);
        self.carry_out_all() || has_closed
    }

    /// Carries out the effects that had to wait until the page is rendered.
    pub fn rendered_interactive(&mut self) {
        let dialogs = self.model.dialogs();
        let open = dialogs.iter().any(|(_, open)| *open);
        if std::mem::replace(&mut self.services.dialog, open) || open {
            dialogs.into_iter().for_each(|(id, open)| browser::set_dialog(id, open));
        }
        for effect in std::mem::take(&mut self.services.after) {
            match effect {
                Effect::Focus(id) => browser::select(&id),
                Effect::FocusNode(node) => focus::node(node),
                Effect::FocusPanelButton(panel, down) => focus::panel_button(panel, down),
                Effect::ShowPanels => edge::bring_up(),
                Effect::Scroll(id, top) => {
                    browser::element::<web_sys::Element>(id)
                        .inspect(|list| list.set_scroll_top(top));
                }
                _ => {}
            }
        }
        self.services.keeper.iter().for_each(FocusKeeper::mend);
        self.load_editor();
        let sight = &mut self.services.table;
        if self.model.events.is_visible()
            && sight.as_ref().is_none_or(table::VisibilityObserver::is_outdated)
        {
            *sight = table::VisibilityObserver::observe(self.send.run.clone());
        }
        // Which cards of the gallery are visible is known now, and some may need pictures.
        let pictures = self.model.gallery.is_some() && !self.model.thumbnails.is_busy();
        if table::settle(&mut self.model.events) || pictures {
            self.frames.request();
        }
    }

    /// Begins the picture of a card in the gallery; true if the page has to be rendered. If its pattern
    /// cannot be loaded, the card has no picture, and the user learns it when they choose it.
    fn picture_card(&mut self, id: &'static str) -> bool {
        let missing = catalogue::missing_pattern(id);
        if missing.is_empty() {
            return self.run(Command::PictureCard(id));
        }
        let run = self.send.run.clone();
        spawn_local(async move {
            let _ = catalogue::load(missing).await;
            run.emit(Command::PictureCard(id));
        });
        false
    }

    /// Carries out all effects; true if the page has to be rendered.
    pub fn carry_out_all(&mut self) -> bool {
        let mut render = false;
        while !self.model.effects.is_empty() {
            for effect in std::mem::take(&mut self.model.effects) {
                render |= self.carry_out(effect);
            }
        }
        render
    }

    /// Carries out an effect; true if the page has to be rendered.
    fn carry_out(&mut self, effect: Effect) -> bool {
        match effect {
            Effect::Render => {
                table::scroll_ahead(&mut self.model.events);
                return true;
            }
            Effect::Frame => self.frames.request(),
            Effect::Focus(_)
            | Effect::FocusNode(_)
            | Effect::FocusPanelButton(..)
            | Effect::Scroll(..)
            | Effect::ShowPanels => {
                self.services.after.push(effect);
            }
            Effect::MoveFocus(from, to) => {
                if focus::is_within(from) {
                    self.services.after.push(Effect::Focus(to.into()));
                }
            }
            Effect::SetField(id, text) => browser::set_field(id, &text),
            Effect::SetFragment(fragment) => history::set_fragment(fragment),
            Effect::SetTitle(title) => browser::set_title(&title),
            Effect::OpenTab(address) => browser::open_tab(address, "noopener", drop),
            Effect::Copy(text, of) => clipboard::copy_text(&text, self.copied(of)),
            Effect::CopyPicture => {
                let copied = self.copied(Copied::Shared(CopyTarget::Picture));
                self.services.files.copy(copied);
            }
            Effect::OfferFile(bytes, kind) => {
                let url = self.services.files.offer(&bytes, kind);
                return self.run(Command::Sharing(ShareCommand::FileOffered(url)));
            }
            Effect::WithdrawFile => self.services.files.withdraw(),
            Effect::DrawPixels => {
                let drawn = |url| Command::Sharing(ShareCommand::Drawn(url));
                self.services.files.draw(self.send.run.reform(drawn));
            }
            Effect::OpenPerfetto(bytes, title) => {
                let failed = |()| Command::Sharing(ShareCommand::NoPerfetto);
                perfetto::open(&bytes, &title, self.send.run.reform(failed));
            }
            // Settings are not important enough to report a failure.
            Effect::Store(key, text) => drop(storage::write(key, &text)),
            Effect::ReadStored(command) => {
                let command = StorageCommand::Stored(storage::all(), Box::new(command));
                return self.run(Command::Storage(command));
            }
            Effect::Save(saving) => {
                let stored = storage::write(&saving.entry.key, &saving.entry.value);
                if stored {
                    saving.in_place_of.as_deref().into_iter().for_each(storage::forget);
                    if !std::mem::replace(&mut self.services.has_saved, true) {
                        storage::request_persistence(self.persistence_known());
                    }
                }
                return self.run(Command::Storage(StorageCommand::Saved(saving, stored)));
            }
            Effect::RemoveStored(key) => storage::forget(&key),
            Effect::RememberTab(text) => {
                storage::set_of_tab(&text);
                history::set_visit(text);
            }
            Effect::Showing(file) => crash_guard::showing(&file),
            Effect::PushHistory => history::push(),
            Effect::GoBack(entries) => history::go_back(entries),
            Effect::AskBeforeLeaving(on) => {
                self.services.asking = on.then(transfer::ask_before_leaving).flatten();
            }
            Effect::ChooseFile => transfer::ask(),
            Effect::Download(name, text) => {
                files::download(&name, text.as_bytes(), "text/plain;charset=utf-8")
            }
            Effect::DownloadArchive(name, bytes) => {
                files::download(&name, &bytes, "application/zip")
            }
            Effect::CheckPersistence => storage::check_persistence(self.persistence_known()),
            Effect::SaveHtml(request) => {
                let done = |status| Command::Sharing(ShareCommand::HtmlDone(status));
                if let Some(share) = self.chunks.share {
                    (share.save_html)(*request, self.send.run.reform(done));
                }
            }
            Effect::StartWorkers(job, most) => {
                // Stops the previous workers first, to free the processors.
                self.services.dismiss_workers(job);
                let command = move |event| match job {
                    Job::Search => Command::Search(SearchCommand::Workers(event)),
                    Job::Tables => Command::Tables(TablesCommand::Workers(event)),
                    Job::Reruns => Command::Reruns(RerunsCommand::Workers(event)),
                    Job::WhatIf => Command::WhatIf(WhatIfCommand::Workers(event)),
                    Job::Charts => Command::Charts(ChartsCommand::Workers(event)),
                    _ => Command::Review(ReviewCommand::Workers(job, event)),
                };
                let report = self.send.run.reform(command);
                let web_workers = WebWorkers::start(most, &mut self.services.spares, report);
                let started = WorkerEvent::Started(web_workers.ids());
                self.services.web_workers.push((job, web_workers));

                let mut has_changed = self.run(command(started));
                // Spare workers get their requests before the page is rendered.
                while let Some(id) =
                    self.services.workers_of(job).and_then(|it| it.unannounced.pop())
                {
                    has_changed |= self.run(command(WorkerEvent::Responded(id, Response::Ready)));
                }
                return has_changed;
            }
            Effect::AskWorker(job, worker, request) => {
                let web_workers = self.services.workers_of(job);
                web_workers.into_iter().for_each(|it| it.ask(worker, request.clone()));
            }
            Effect::StopWorker(job, worker) => {
                let web_workers = self.services.workers_of(job);
                web_workers.into_iter().for_each(|it| it.dismiss(worker));
            }
            Effect::DismissWorkers(job) => {
                self.services.dismiss_workers(job);
                // Work on a design is a series of short jobs.
                if job.is_of_design() && self.services.web_workers.is_empty() {
                    self.services.spares.fill();
                }
            }
            Effect::PictureNextCard => {
                let Some((cards, width)) = self.chunks.tools.and_then(|it| (it.cards_in_sight)())
                else {
                    return false;
                };
                self.model.thumbnails.match_card_width(width);
                let next = cards.into_iter().find(|id| self.model.thumbnails.lacks(id));
                return next.is_some_and(|id| self.picture_card(id));
            }
            Effect::OpenBestMatch(query) => {
                let command =
                    self.chunks.tools.and_then(|it| (it.best_match)(&query, &self.model.docs));
                return command.is_some_and(|it| self.run(it));
            }
            Effect::Theme(dark) => theme::set(dark),
            Effect::FullScreen(on) => browser::full_screen(on),
            Effect::PanelWidth(width) => self.fit_panels(width),
            Effect::ScrollEvents(to) => table::scroll(to),
            Effect::TimelineHint { active, at } => {
                let side = self.model.panes.side();
                let side = if active { side } else { side.other() };
                let timeline = self.refs.timelines[side.index()].cast::<Element>();
                if let (Some(pane), Some(timeline)) = (self.model.panes.on(side), timeline) {
                    hint::show(&timeline, pane, at);
                }
            }
            Effect::LoadPatterns => {
                docs::load_patterns(self.send.run.reform(|()| Command::PatternLoaded));
            }
            Effect::FetchReleases(address) => {
                browser::fetch(&address, self.send.run.reform(Command::Releases))
            }
            Effect::FetchDocs => docs::fetch(self.send.run.reform(Command::Docs)),
        }
        false
    }

    /// Reports whether the browser's storage is persistent.
    fn persistence_known(&self) -> Callback<bool> {
        self.send.run.reform(|is_granted| Command::Storage(StorageCommand::Persistent(is_granted)))
    }

    /// Reports whether something was copied.
    fn copied(&self, of: Copied) -> Callback<bool> {
        self.send.run.reform(move |taken| match of {
            Copied::Shared(what) => Command::Sharing(ShareCommand::Copied(what, taken)),
            Copied::Blocks if taken => Command::CloseMenu,
            Copied::Blocks => Command::ReportError(
                "The browser refused to copy: use the Paste button instead".into(),
            ),
            Copied::Request => {
                Command::Review(ReviewCommand::Request(RequestCommand::Copied(taken)))
            }
            Copied::WhatIf => Command::WhatIf(WhatIfCommand::Copied(taken)),
            Copied::Slides => Command::Present(PresentCommand::Copied(taken)),
            Copied::CounterExample => Command::Search(SearchCommand::Copied(taken)),
        })
    }
}
