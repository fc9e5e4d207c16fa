//! Loads the parts of the program that come after the page can be used. If the user asks for something
//! in them earlier, their last request is carried out when its part is there.

use wasm_bindgen_futures::spawn_local;

use crate::app::{App, Msg};
use crate::parts;
use crate::view::props::Later;
use page_core::command::Command;
use page_core::loading::{self, Part};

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

    /// The command, if it can be carried out now. Otherwise it waits for its part.
    pub fn unless_awaited(&mut self, command: Command) -> Option<Command> {
        let part = loading::part(&command);
        if part.is_some() || matches!(command, Command::Escape | Command::Refuse(_)) {
            self.awaited.take().into_iter().for_each(|_| self.inbox.emit(Msg::Changed));
        }
        let Some(part) = part.filter(|part| self.lacks(*part)) else { return Some(command) };
        let inbox = self.inbox.clone();
        spawn_local(async move { inbox.emit(load(part).await.unwrap_or_else(|| failure(part))) });
        match command {
            // A tab opens at once, and is filled later.
            Command::Tab(_) => return Some(command),
            // The user wants to share this moment, not a later one.
            Command::Share if self.model.playback.playing => drop(self.run(Command::TogglePlay)),
            _ => {}
        }
        self.awaited = Some(command);
        None
    }

    /// Takes in a part, and carries out what has waited for it.
    pub fn loaded(&mut self, Later { tools, share }: Later) {
        self.later = Later { tools: tools.or(self.later.tools), share: share.or(self.later.share) };
        self.model.sharing.formats = self.later.share.map_or(&[], |share| share.formats);
        let part = if tools.is_some() { Part::Tools } else { Part::Share };
        self.model.notices.retain(|notice| !notice.text.starts_with(&part.not_loaded()));
        if let Some(command) = self.awaited.take_if(|it| loading::part(it) == Some(part)) {
            self.run(command);
        }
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
    Some(Msg::Loaded(match part {
        Part::Tools => Later { tools: Some(parts::tools().await.ok()?), share: None },
        Part::Share => Later { tools: None, share: Some(parts::share().await.ok()?) },
    }))
}

fn failure(part: Part) -> Msg {
    Msg::Do(Command::Refuse(part.not_loaded()))
}
