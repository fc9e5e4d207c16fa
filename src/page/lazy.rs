//! Loads the parts of the program that come after the page can be used. If the user asks for something
//! in them earlier, that waits for its part, unless they ask for something else meanwhile.

use wasm_bindgen_futures::spawn_local;

use crate::app::{App, Loaded, Msg};
use crate::chunks;
use crate::view::props::Later;
use ::import::Imported;
use page_core::command::Command;
use page_core::loading::{self, Part};
use page_core::storage::command::SavedWorkCommand;

impl App {
    /// Loads all of them in the background.
    pub fn load_later_parts(&self) {
        let inbox = self.inbox.clone();
        spawn_local(async move {
            inbox.emit(load(Part::Tools).await.unwrap_or_else(|| failure(Part::Tools)));
            // If this fails, the user learns it when they share.
            load(Part::Share).await.into_iter().for_each(|loaded| inbox.emit(loaded));
        });
    }

    /// The command, if it can be carried out now. Otherwise it waits for its code.
    pub fn unless_awaited(&mut self, command: Command) -> Option<Command> {
        if self.awaited.extract_if(.., |it| loading::replaces(&command, it)).count() > 0 {
            self.inbox.emit(Msg::Changed);
        }
        if let Some(text) = loading::to_import(&command) {
            self.wait(command.clone(), import(text.to_string()));
            return None;
        }
        let missing = loading::missing(&command);
        if !missing.is_empty() {
            self.wait(command.clone(), async { catalogue::load(missing).await.map(|()| command) });
            return None;
        }
        self.unless_part_awaited(command)
    }

    /// Lets a command wait for work that says what to carry out in its place.
    fn wait(
        &mut self,
        command: Command,
        work: impl Future<Output = Result<Command, String>> + 'static,
    ) {
        self.awaited.push(command.clone());
        let inbox = self.inbox.clone();
        spawn_local(async move {
            let ready = work.await.unwrap_or_else(Command::Refuse);
            inbox.emit(Msg::Loaded(Loaded::For(Box::new((command, ready)))));
        });
    }

    /// The command, if the view that it opens is loaded.
    fn unless_part_awaited(&mut self, command: Command) -> Option<Command> {
        let part = loading::part(&command).filter(|part| self.lacks(*part));
        let Some(part) = part else { return Some(command) };
        let inbox = self.inbox.clone();
        spawn_local(async move { inbox.emit(load(part).await.unwrap_or_else(|| failure(part))) });
        match command {
            // A tab opens at once, and is filled later.
            Command::Tab(_) => return Some(command),
            // The user wants to share this moment, not a later one.
            Command::Share if self.model.playback.playing => drop(self.run(Command::TogglePlay)),
            _ => {}
        }
        self.awaited.push(command);
        None
    }

    /// Carries out what has waited for something that is loaded now.
    pub fn loaded(&mut self, loaded: Loaded) {
        let ready = match loaded {
            Loaded::Part(later) => {
                let part = self.take_in(later);
                self.stop_waiting(&|it| loading::part(it) == Some(part))
            }
            Loaded::For(both) => self.stop_waiting(&|it| *it == both.0).map(|_| both.1),
        };
        ready.into_iter().for_each(|command| _ = self.run(command));
    }

    fn stop_waiting(&mut self, is_ready: &dyn Fn(&Command) -> bool) -> Option<Command> {
        let place = self.awaited.iter().position(is_ready)?;
        Some(self.awaited.remove(place))
    }

    /// Takes in a part, and says which one it is.
    fn take_in(&mut self, Later { tools, share }: Later) -> Part {
        self.later = Later { tools: tools.or(self.later.tools), share: share.or(self.later.share) };
        self.model.sharing.formats = self.later.share.map_or(&[], |share| share.formats);
        let part = if tools.is_some() { Part::Tools } else { Part::Share };
        self.model.notices.retain(|notice| !notice.text.starts_with(&part.not_loaded()));
        part
    }

    /// Whether a part is still to be loaded. An embedded page needs none.
    fn lacks(&self, part: Part) -> bool {
        match part {
            _ if self.model.browser.embedded => false,
            Part::Tools => self.later.tools.is_none(),
            Part::Share => self.later.share.is_none(),
        }
    }
}

async fn load(part: Part) -> Option<Msg> {
    Some(Msg::Loaded(Loaded::Part(match part {
        Part::Tools => Later { tools: Some(chunks::tools().await.ok()?), share: None },
        Part::Share => Later { tools: None, share: Some(chunks::share().await.ok()?) },
    })))
}

/// Makes a design of another tool's text, and returns the command that opens it.
async fn import(text: String) -> Result<Command, String> {
    let import = chunks::import().await.map_err(|_| catalogue::not_loaded("The import"))?;
    let Imported { scenario, remarks } = import(&text)?;
    Ok(Command::Keep(SavedWorkCommand::Imported(scenario, remarks)))
}

fn failure(part: Part) -> Msg {
    Msg::Do(Command::Refuse(part.not_loaded()))
}
