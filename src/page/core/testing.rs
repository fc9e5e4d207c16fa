//! What the tests of all features begin with.

use crate::command::{Command, Edit};
use crate::model::{Browser, Model};
use crate::session::Session;
use crate::startup::update::StartupSources;
use crate::update::update;
use kernel::time::Time;
use pattern::editor::{Change, Part};
use scenario::Scenario;
use scenario::link::Link;

pub fn parse(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::loaded()).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub fn session_at(text: &str, at: Time) -> Session {
    Session::open(parse(text), at).expect("a run")
}

/// The fragment of a link to the start of a scenario.
pub fn link_to(text: &str) -> String {
    Link { text: text.into(), moment: None }.encode().expect("short")
}

/// The page with the opening scenario, before [`Model::finish_opening`].
pub fn first_page(browser: Browser) -> Model {
    Model::open(&StartupSources::default(), browser)
}

/// What a browser has at its first visit to an address.
pub fn visit(fragment: &str) -> StartupSources {
    StartupSources { fragment: Some(fragment.into()), ..StartupSources::default() }
}

/// The page once it is interactive.
pub fn open_from(sources: &StartupSources) -> Model {
    let mut model = Model::open(sources, Browser::still());
    model.finish_opening();
    model
}

/// The interactive page at an address.
pub fn open(fragment: &str) -> Model {
    open_from(&visit(fragment))
}

/// Moves the cursor, and lets frames pass until it has arrived in all panes.
pub fn seek(model: &mut Model, to: Time) {
    update(model, Command::Seek(to));
    while model.panes.iter().any(|pane| pane.session.goal().is_some()) {
        update(model, Command::Frame(0.0));
    }
}

/// Adds an action at the cursor.
pub fn act(model: &mut Model, text: &str) {
    update(model, Command::Edit(Edit::ActFromText(text.into())));
}

/// The change of one setting of a block.
pub fn setting(block: &str, key: &str, value: &str) -> Change {
    crate::design::set(Part::Block(block.into()), key, value.into())
}
