//! Lets the user drag the cluster apart while the interactive chunk is still being loaded.
//!
//! This is a chunk of its own, so it must not call `Model::execute`, which reaches every command.

use crate::command::{Command, Edit};
use crate::model::Model;
use crate::startup::first_visit;
use kernel::action::Action;

/// What has become of a command.
#[derive(Debug, PartialEq)]
pub enum Handled {
    /// It is carried out; true if the page has to be rendered.
    Done(bool),
    /// This command has to wait for the interactive chunk: the same one, or what a gesture stands for.
    Waits(Command),
}

/// Carries out the gestures that partition, cut and heal, and whatever the first picture can do.
pub fn update(model: &mut Model, command: Command) -> Handled {
    let can_drag = first_visit::has_usual_layout(model)
        && !model.browser.embedded
        && !model.panes.active().stage().is_design();
    let played = first_visit::update(model, &command);

    let pane = model.panes.active_mut();
    let was_busy = pane.picture.is_busy();
    let pointer = match command {
        Command::Pointer(input) if can_drag => pane.gestures.handle(input, false),
        Command::Frame(stamp_ms) => pane.gestures.tick(stamp_ms),
        _ => return played.map_or(Handled::Waits(command), Handled::Done),
    };

    let Some(command) = pointer.and_then(|pointer| pane.picture.point(pointer)) else {
        return Handled::Done(played == Some(true) || was_busy || pane.picture.is_busy());
    };
    let moved: crate::command::Move = match &command {
        Command::Edit(Edit::Act(action)) => action.clone().into(),
        Command::Edit(Edit::Drop(moved)) => moved.clone(),
        Command::Heal => Action::Heal(Vec::new()).into(),
        _ => return Handled::Waits(command),
    };
    let action = moved.action.clone();
    let Ok(before) = pane.session.gesture(moved) else {
        // The interactive chunk can read stories, or says why it is impossible.
        return Handled::Waits(command);
    };

    pane.follow_stage();
    pane.remember();
    model.history.record(before.map(|version| (pane.id(), version)).into_iter().collect());
    model.opening.early_actions.extend(action);
    Handled::Done(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Selection;
    use crate::effect::Effect;
    use crate::model::Browser;
    use crate::stage::pointer::{PointerInput, Press, Target};
    use crate::startup::update::StartupSources;
    use crate::storage::command::StorageCommand;
    use kernel::ids::NodeId;
    use view::geometry::{Point, point};

    const NODE: NodeId = NodeId(0);

    fn first_picture() -> Model {
        first_visit::open(&StartupSources::default(), Browser::still())
    }

    /// Presses the node, and releases it at a point or where it is. Returns what has become of the release.
    fn press(model: &mut Model, release_at: Option<Point>) -> Handled {
        let at = model.panes.active().picture.shown().at(NODE);
        let to = release_at.unwrap_or(at);
        let target = Target::Node(NODE);
        let press = Press { id: 1, touch: false, mouse: true, button: 0, target, at, shift: false };
        for input in [PointerInput::Down(press), PointerInput::Move(press.id, to)] {
            assert!(matches!(update(model, Command::Pointer(input)), Handled::Done(_)));
        }
        update(model, Command::Pointer(PointerInput::Up(press.id, to)))
    }

    #[test]
    fn an_early_drag_partitions_and_is_saved_and_undone_later() {
        let mut model = first_picture();
        assert_eq!(press(&mut model, Some(point(2.0, 2.0))), Handled::Done(true));
        assert!(!model.panes.active().session.frame().partition.is_empty());

        model.finish_opening();
        let saves = |effect: &Effect| matches!(effect, Effect::ReadStored(StorageCommand::Save));
        assert!(model.effects.iter().any(saves));
        crate::update::update(&mut model, Command::Undo);
        assert!(model.panes.active().session.frame().partition.is_empty());
    }

    #[test]
    fn an_early_click_opens_its_menu_later() {
        let handled = press(&mut first_picture(), None);
        assert!(matches!(handled, Handled::Waits(Command::Open(Selection::Node(NODE), _))));
    }
}
