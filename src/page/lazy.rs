//! Loads the lazy chunks once the page is interactive. A command that needs one earlier waits for
//! it, and is dropped if the user asks for something else meanwhile.

use wasm_bindgen_futures::spawn_local;

use crate::app::{App, Loaded, Msg};
use crate::chunks;
use crate::dom::standalone;
use crate::view::props::LazyChunks;
use page_core::chunk::Chunk;
use page_core::command::Command;
use page_core::importing::command::{ImportCommand, Origin};
use page_core::importing::draft::Source;
use page_core::loading;
use page_core::notices::Topic;
use page_core::shared::Declared;
use page_core::update::settle;

impl App {
    /// Loads all of them in the background.
    pub fn load_lazy_chunks(&self) {
        let inbox = self.inbox.clone();
        spawn_local(async move {
            inbox.emit(load(Chunk::Tools).await.unwrap_or_else(|| failure(Chunk::Tools)));
            // If this fails, the user learns it when they share.
            load(Chunk::Share).await.into_iter().for_each(|loaded| inbox.emit(loaded));
        });
    }

    /// Loads the text editor when it is opened.
    pub fn load_editor(&mut self) {
        let is_open = self.model.snapshot.editor.is_some();
        if !std::mem::replace(&mut self.services.editor, is_open)
            && is_open
            && self.lacks(Chunk::Editor)
        {
            self.load_chunk(Chunk::Editor);
        }
    }

    fn load_chunk(&self, chunk: Chunk) {
        let inbox = self.inbox.clone();
        spawn_local(async move { inbox.emit(load(chunk).await.unwrap_or_else(|| failure(chunk))) });
    }

    /// The command, if it can be carried out now. Otherwise it waits for its code.
    pub fn unless_awaited(&mut self, command: Command) -> Option<Command> {
        if self.awaited.extract_if(.., |it| loading::replaces(&command, it)).count() > 0 {
            self.model.sharing.forget_early_copy();
            self.inbox.emit(Msg::Changed);
        }
        if let Command::Import(import) = &command
            && standalone::is_on()
        {
            // The editor keeps what is pasted into it; the import would only have made an offer.
            let is_offer = matches!(import, ImportCommand::Add(_, Origin::Editor));
            return (!is_offer).then(|| Command::ReportError(standalone::lacks("The import")));
        }
        if let Command::Import(ImportCommand::Add(sources, origin)) = &command {
            self.wait(command.clone(), with_importer(sources.clone(), *origin));
            return None;
        }
        let missing = loading::missing(&command);
        if let Some(card) = missing.iter().find(|card| !standalone::has_pattern(card.id)) {
            return Some(Command::ReportError(standalone::lacks(card.name)));
        }
        if !missing.is_empty() {
            self.wait(command.clone(), async { catalogue::load(missing).await.map(|()| command) });
            return None;
        }
        self.unless_chunk_awaited(command)
    }

    /// Defers a command until `work` finishes, and then runs the command that `work` returns.
    fn wait(
        &mut self,
        command: Command,
        work: impl Future<Output = Result<Command, String>> + 'static,
    ) {
        self.awaited.push(command.clone());
        let inbox = self.inbox.clone();
        spawn_local(async move {
            let ready = work.await.unwrap_or_else(Command::ReportError);
            inbox.emit(Msg::Loaded(Loaded::For(Box::new((command, ready)))));
        });
    }

    /// The command, if the view that it opens is loaded.
    fn unless_chunk_awaited(&mut self, command: Command) -> Option<Command> {
        let chunk = loading::chunk(&command).filter(|chunk| self.lacks(*chunk));
        let Some(chunk) = chunk else { return Some(command) };
        self.load_chunk(chunk);
        match command {
            // A tab opens at once, and is filled later.
            Command::Tab(_) => return Some(command),
            Command::Share => {
                // The user wants to share this moment, not a later one.
                if self.model.playback.is_playing() {
                    self.run(Command::TogglePlay);
                }
                self.model.copy_link_early();
                self.carry_out_all();
            }
            _ => {}
        }
        self.awaited.push(command);
        None
    }

    /// Runs the command that was waiting for this code.
    pub fn loaded(&mut self, loaded: Loaded) {
        let ready = match loaded {
            Loaded::Chunk(chunks) => {
                let chunk = self.install(chunks);
                // The review of a design can begin now.
                self.model.effects = settle(&mut self.model, false, true);
                self.carry_out_all();
                self.stop_waiting(&|it| loading::chunk(it) == Some(chunk))
            }
            Loaded::For(both) => self.stop_waiting(&|it| *it == both.0).map(|_| both.1),
        };
        ready.into_iter().for_each(|command| _ = self.run(command));
    }

    fn stop_waiting(&mut self, is_ready: &dyn Fn(&Command) -> bool) -> Option<Command> {
        let index = self.awaited.iter().position(is_ready)?;
        Some(self.awaited.remove(index))
    }

    /// Installs a loaded chunk, and returns which one it is.
    fn install(&mut self, LazyChunks { tools, share, editor }: LazyChunks) -> Chunk {
        let known = self.chunks;
        self.chunks = LazyChunks {
            tools: tools.or(known.tools),
            share: share.or(known.share),
            editor: editor.or(known.editor),
        };
        self.model.reviewer = self.chunks.tools.map(|tools| tools.reviewer);
        self.model.sharing.install(self.chunks.share.map(|share| share.exporter));
        let chunk =
            tools.map(|_| Chunk::Tools).or(share.map(|_| Chunk::Share)).unwrap_or(Chunk::Editor);
        self.model.notices.withdraw(|notice| notice.topic == Some(Topic::NotLoaded(chunk)));
        chunk
    }

    /// Whether a chunk is still to be loaded. An embedded page needs none.
    fn lacks(&self, chunk: Chunk) -> bool {
        match chunk {
            _ if self.model.browser.embedded => false,
            Chunk::Tools => self.chunks.tools.is_none(),
            Chunk::Share => self.chunks.share.is_none(),
            Chunk::Editor => self.chunks.editor.is_none(),
        }
    }
}

async fn load(chunk: Chunk) -> Option<Msg> {
    let none = LazyChunks::default();
    Some(Msg::Loaded(Loaded::Chunk(match chunk {
        Chunk::Tools => LazyChunks { tools: Some(chunks::tools().await.ok()?), ..none },
        Chunk::Share => LazyChunks { share: Some(chunks::share().await.ok()?), ..none },
        Chunk::Editor => LazyChunks { editor: Some(chunks::editor().await.ok()?), ..none },
    })))
}

/// Loads the importer, and returns the command that imports these sources with it.
async fn with_importer(sources: Vec<Source>, origin: Origin) -> Result<Command, String> {
    let importer = chunks::import().await.map_err(|_| catalogue::not_loaded("The import"))?;
    Ok(Command::Import(ImportCommand::AddWith(Declared(importer), sources, origin)))
}

fn failure(chunk: Chunk) -> Msg {
    Msg::Do(Command::NotLoaded(chunk))
}
