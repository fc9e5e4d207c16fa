//! The panel Request of a page without a browser.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::panels::tab::Tab;
use crate::request::command::{Kind, RequestCommand};
use crate::review::command::ReviewCommand;
use crate::review::update::REVIEWER;
use crate::startup::update::StartupSources;
use crate::update::update;
use kernel::time::Time;
use scenario::link::Link;
use std::cell::Cell;

const DESIGN: &str = "faultline 3
pattern design
load users open 500/s
  do pay.charge
service pay workers=500
  on charge: fact charged; work 10ms
edge users -> pay timeout=100ms retries=1
promise charged at most once
at 2s input pay latency 150ms
until 4s";

/// A clock on which each look takes a millisecond.
fn clock() -> f64 {
    thread_local!(static NOW: Cell<f64> = const { Cell::new(0.0) });
    NOW.replace(NOW.get() + 1.0)
}

/// Carries out a command, and returns the number of frames until the page is at rest.
fn press(model: &mut Model, command: Command) -> usize {
    let mut effects = update(model, command);
    let mut frames = 0;
    while effects.contains(&Effect::Frame) {
        (effects, frames) = (update(model, Command::Frame(clock())), frames + 1);
    }
    frames
}

fn request(model: &mut Model, command: RequestCommand) -> usize {
    press(model, Command::Review(ReviewCommand::Request(command)))
}

fn number(model: &Model) -> Option<u32> {
    let shown = model.snapshot.request.waterfall.as_ref().map(|it| it.request.number);
    assert_eq!(shown, model.panes.active().request.followed.as_ref().map(|it| it.request));
    shown
}

#[test]
fn the_panel_suggests_a_request_until_the_user_chooses_one() {
    let browser = Browser { clock, ..Browser::still() };
    let fragment = Link { text: DESIGN.into(), moment: None }.encode().ok();
    let model =
        &mut Model::open(&StartupSources { fragment, stored: Vec::new(), tab: None }, browser);
    model.finish_opening();
    model.reviewer = Some(&REVIEWER);
    press(model, Command::Seek(Time(1_500_000)));
    assert_eq!(number(model), None);
    press(model, Command::Tab(Tab::Request));
    assert!(number(model).is_some() && model.snapshot.request.kind == Some(Kind::Typical));

    press(model, Command::Seek(Time(3_000_000)));
    let culprit = number(model).expect("a request");
    let reason = model.snapshot.assessments[1].property.reason().expect("it is violated");
    assert!(reason.starts_with(&format!("request {culprit} ")), "{reason}");
    assert!(request(model, RequestCommand::Step(true)) > 0, "it replays in several frames");
    assert_eq!(number(model), Some(culprit + 1));

    press(model, Command::Tab(Tab::Events));
    assert!(model.panes.active().request.followed.is_none());
    press(model, Command::Tab(Tab::Request));
    assert_eq!(number(model), Some(culprit + 1));

    press(model, Command::Edit(Edit::Remove(0)));
    request(model, RequestCommand::Choose(Kind::Failed));
    assert_eq!(number(model), None);
    assert_eq!(model.snapshot.request.message.as_deref(), Some("No request has failed so far."));
}
