//! Tests which gestures fingers, buttons and wheels produce.

use crate::stage::gestures::Gestures;
use crate::stage::pointer::{Pointer, PointerInput, Press, Target};
use kernel::ids::NodeId;
use view::geometry::{Point, point};
use view::stage::zoom::Zoom;

const NODE: Target = Target::Node(NodeId(2));

const LINK: Target = Target::Link(NodeId(0), NodeId(1));

fn gestures() -> Gestures {
    let mut gestures = Gestures::default();
    gestures.resize((1_000.0, 600.0));
    gestures
}

fn finger(id: i32, target: Target, at: Point) -> PointerInput {
    PointerInput::Down(Press { id, touch: true, mouse: false, button: 0, target, at, shift: false })
}

fn mouse(button: i16, target: Target, at: Point) -> PointerInput {
    PointerInput::Down(Press { id: 1, touch: false, mouse: true, button, target, at, shift: true })
}

#[test]
fn a_mouse_points_and_draws_in_the_stages_own_coordinates() {
    let mut gestures = gestures();
    let at = point(500.0, 300.0);
    gestures.handle(PointerInput::Wheel { at, by: point(0.0, -320.0), nearer: true }, false);
    assert!((gestures.zoom().scale - std::f64::consts::E).abs() < 1e-9);
    let down = gestures.handle(mouse(0, Target::Ground, at), false);
    assert!(
        matches!(down, Some(Pointer::Down(Target::Ground, from, true)) if from.distance(at) < 1e-9)
    );
    let Some(Pointer::Move(to)) =
        gestures.handle(PointerInput::Move(1, point(500.0, 400.0)), false)
    else {
        panic!("it draws");
    };
    assert!((to.y - 300.0 - 100.0 / std::f64::consts::E).abs() < 1e-9);
}

#[test]
fn the_middle_button_and_the_space_bar_scroll_the_stage() {
    let mut gestures = gestures();
    assert_eq!(gestures.handle(mouse(1, NODE, point(10.0, 10.0)), false), None);
    assert_eq!(gestures.handle(PointerInput::Move(1, point(40.0, 30.0)), false), None);
    assert_eq!(gestures.zoom().shift, point(30.0, 20.0));
    assert_eq!(gestures.handle(PointerInput::Up(1, point(40.0, 30.0)), false), None);
    // If Space was used to scroll the stage, releasing it does not start the playback.
    gestures.hold_space(true);
    gestures.handle(mouse(0, NODE, point(10.0, 10.0)), false);
    gestures.handle(PointerInput::Move(1, point(0.0, 10.0)), false);
    gestures.handle(PointerInput::Up(1, point(0.0, 10.0)), false);
    assert_eq!((gestures.zoom().shift, gestures.hold_space(false)), (point(20.0, 20.0), false));
    gestures.hold_space(true);
    assert!(gestures.hold_space(false));
}

#[test]
fn a_finger_drags_nodes_scrolls_the_background_and_taps() {
    let mut gestures = gestures();
    assert!(matches!(
        gestures.handle(finger(7, NODE, point(10.0, 10.0)), false),
        Some(Pointer::Down(..))
    ));
    gestures.handle(PointerInput::Up(7, point(10.0, 10.0)), false);
    assert_eq!(gestures.handle(finger(8, LINK, point(10.0, 10.0)), false), None);
    let tap = gestures.handle(PointerInput::Up(8, point(12.0, 10.0)), false);
    assert_eq!(tap, Some(Pointer::Tap(LINK, point(12.0, 10.0))));
    gestures.handle(finger(9, LINK, point(10.0, 10.0)), false);
    gestures.handle(PointerInput::Move(9, point(60.0, 10.0)), false);
    assert_eq!(gestures.handle(PointerInput::Up(9, point(60.0, 10.0)), false), None);
    assert_eq!(gestures.zoom().shift, point(50.0, 0.0));
    // With the cut tool, a finger draws.
    let down = gestures.handle(finger(10, Target::Ground, point(10.0, 10.0)), true);
    assert!(matches!(down, Some(Pointer::Down(Target::Ground, ..))));
}

#[test]
fn a_second_finger_cancels_the_drag_and_pinches() {
    let mut gestures = gestures();
    gestures.handle(finger(1, NODE, point(400.0, 300.0)), false);
    assert_eq!(
        gestures.handle(finger(2, Target::Ground, point(500.0, 300.0)), false),
        Some(Pointer::Cancel)
    );
    let held = gestures.zoom().back(point(400.0, 300.0));
    gestures.handle(PointerInput::Move(1, point(350.0, 300.0)), false);
    gestures.handle(PointerInput::Move(2, point(550.0, 300.0)), false);
    assert!((gestures.zoom().scale - 2.0).abs() < 1e-9);
    // The same point of the stage stays under each finger.
    assert!(gestures.zoom().onto(held).distance(point(350.0, 300.0)) < 1e-6);
    // The remaining finger continues to scroll.
    assert_eq!(gestures.handle(PointerInput::Up(1, point(350.0, 300.0)), false), None);
    let before = gestures.zoom().shift;
    gestures.handle(PointerInput::Move(2, point(560.0, 310.0)), false);
    assert!((gestures.zoom().shift - before).distance(point(10.0, 10.0)) < 1e-9);
    assert_eq!(gestures.handle(PointerInput::Up(2, point(560.0, 310.0)), false), None);
}

#[test]
fn a_finger_that_stays_asks_for_the_menu_once_and_does_nothing_else() {
    let mut gestures = gestures();
    let at = point(10.0, 10.0);
    gestures.handle(finger(1, NODE, at), false);
    assert!(gestures.is_waiting());
    assert_eq!((gestures.tick(1_000.0), gestures.tick(1_400.0)), (None, None));
    gestures.handle(PointerInput::Move(1, point(12.0, 10.0)), false);
    assert_eq!(gestures.tick(1_500.0), Some(Pointer::Menu(NODE, at)));
    assert_eq!(
        (gestures.handle(PointerInput::Up(1, at), false), gestures.is_waiting()),
        (None, false)
    );
    // A press that moves becomes a drag instead.
    gestures.handle(finger(1, NODE, at), false);
    gestures.handle(PointerInput::Move(1, point(60.0, 10.0)), false);
    assert!(!gestures.is_waiting());
}

#[test]
fn a_cancelled_pointer_ends_its_drag() {
    let mut gestures = gestures();
    gestures.handle(finger(1, NODE, point(10.0, 10.0)), false);
    assert_eq!(gestures.handle(PointerInput::Cancel(1), false), Some(Pointer::Cancel));
    // This happens when the browser begins to scroll the page.
    gestures.handle(finger(2, LINK, point(10.0, 10.0)), false);
    assert_eq!(gestures.handle(PointerInput::Cancel(2), false), None);
    assert!(!gestures.is_pushing() && !gestures.is_waiting());
}

#[test]
fn zooming_is_animated_and_fast_clicks_add_up() {
    let mut gestures = gestures();
    gestures.nearer(2.0, false);
    gestures.tick(0.0);
    gestures.tick(80.0);
    let on_the_way = gestures.zoom().scale;
    assert!(1.0 < on_the_way && on_the_way < 2.0);
    gestures.nearer(2.0, false);
    gestures.tick(100.0);
    gestures.tick(300.0);
    assert_eq!((gestures.zoom().scale, gestures.is_waiting()), (4.0, false));
    gestures.fit(true);
    assert_eq!(gestures.zoom(), Zoom::FIT);
}
