//! Tests which commands gestures become: drags become partitions, strokes become cuts, clicks open
//! menus.

use crate::command::{Command, Edit, Selection};
use crate::session::Session;
use crate::stage::picture::{Picture, USUAL_SIZE};
use crate::stage::pointer::Pointer;
use crate::stage::pointer::Target;
use crate::testing::{parse, session_at};

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::Time;
use view::geometry::{Point, point};

fn at_one_second(pattern: &str) -> (Session, Picture) {
    let text = format!("faultline 1\npattern {pattern}\nseed k3f9\nuntil 3s\n");
    let session = session_at(&text, Time(1_000_000));
    let picture = Picture::new(&session, USUAL_SIZE);
    (session, picture)
}

/// Presses, moves in two steps, and releases.
fn drag(
    picture: &mut Picture,
    target: Target,
    from: Point,
    to: Point,
    shift: bool,
) -> Option<Command> {
    picture.point(Pointer::Down(target, from, shift));
    picture.point(Pointer::Move(from.towards(to, 0.5)));
    picture.point(Pointer::Move(to));
    picture.point(Pointer::Up(to))
}

fn act(session: &mut Session, picture: &mut Picture, command: Option<Command>) {
    let Some(Command::Edit(edit)) = command else { panic!("an edit, not {command:?}") };
    session.edit(edit).expect("can be done");
    picture.follow(session);
}

const N: [NodeId; 5] = [NodeId(0), NodeId(1), NodeId(2), NodeId(3), NodeId(4)];

#[test]
fn dragging_a_node_away_partitions_it_and_back_heals_it() {
    let (mut session, mut picture) = at_one_second("raft");
    let edge = point(40.0, picture.shown().at(N[4]).y);
    pull(&mut session, &mut picture, N[4], edge);
    assert_eq!(session.frame().partition, [vec![N[4]], vec![N[0], N[1], N[2], N[3]]]);
    // A second node is dragged to the partition of the first.
    let island = picture.rest.islands[0].centre;
    pull(&mut session, &mut picture, N[3], island);
    assert_eq!(session.frame().partition, [vec![N[3], N[4]], vec![N[0], N[1], N[2]]]);
    // Both are dragged back.
    for node in [N[3], N[4]] {
        let others = picture.rest.islands[1].centre;
        pull(&mut session, &mut picture, node, others);
        if session.frame().partition.is_empty() {
            break;
        }
    }
    assert!(session.frame().partition.is_empty());
}

#[test]
fn a_partition_line_appears_during_the_drag() {
    let (_, mut picture) = at_one_second("raft");
    let from = picture.shown().at(N[4]);
    picture.point(Pointer::Down(Target::Node(N[4]), from, false));
    picture.point(Pointer::Move(point(from.x - 20.0, from.y)));
    assert!(picture.shown().faults.is_empty());
    picture.point(Pointer::Move(point(40.0, from.y)));
    assert_eq!(picture.shown().faults.len(), 1);
    assert!(picture.shown().at(N[4]).distance(point(40.0, from.y)) < 1e-9);
    picture.point(Pointer::Cancel);
    assert!(picture.shown().faults.is_empty());
}

#[test]
fn a_press_without_a_move_opens_a_menu() {
    let (_, mut picture) = at_one_second("raft");
    let at = picture.shown().at(N[0]);
    picture.point(Pointer::Down(Target::Node(N[0]), at, false));
    picture.point(Pointer::Move(point(at.x + 2.0, at.y)));
    let command = picture.point(Pointer::Up(at));
    assert_eq!(command, Some(Command::Open(Selection::Node(N[0]), at)));
}

#[test]
fn a_stroke_between_servers_partitions_them_and_a_short_one_cuts_a_link() {
    let (mut session, mut picture) = at_one_second("raft");
    let (width, height) = picture.size();
    let (top, bottom) = (point(width / 2.0 + 60.0, 0.0), point(width / 2.0 + 60.0, height));
    let command = drag(&mut picture, Target::Ground, top, bottom, false);
    act(&mut session, &mut picture, command);
    assert_eq!(session.frame().partition.len(), 2);
    let session = after_short_stroke(false);
    assert!(session.frame().partition.is_empty());
    let cuts: Vec<_> = session.frame().cuts.iter().map(|(a, b, _)| (*a, *b)).collect();
    assert_eq!(cuts, [(N[0], N[1]), (N[1], N[0])]);
}

#[test]
fn with_shift_a_stroke_cuts_one_way() {
    assert_eq!(after_short_stroke(true).frame().cuts.len(), 1);
}

/// Draws across the link between the first two servers.
fn after_short_stroke(shift: bool) -> Session {
    let (mut session, mut picture) = at_one_second("raft");
    let middle = picture.shown().at(N[0]).towards(picture.shown().at(N[1]), 0.5);
    let across = point(8.0, -8.0);
    let command = drag(&mut picture, Target::Ground, middle - across, middle + across, shift);
    act(&mut session, &mut picture, command);
    session
}

#[test]
fn the_cut_tool_draws_over_nodes_too() {
    let (_, mut picture) = at_one_second("raft");
    picture.cut_tool = true;
    let at = picture.shown().at(N[0]);
    picture.point(Pointer::Down(Target::Node(N[0]), at, false));
    picture.point(Pointer::Move(point(at.x + 30.0, at.y)));
    assert!(picture.stroke().is_some() && picture.dragged().is_none());
}

const CORNER: Point = point(130.0, 90.0);

fn pull(session: &mut Session, picture: &mut Picture, node: NodeId, to: Point) {
    let command = drag(picture, Target::Node(node), picture.rest.at(node), to, false);
    act(session, picture, command);
}

fn heal() -> Option<Command> {
    Some(Command::Edit(Edit::Act(Action::Heal(Vec::new()))))
}

#[test]
fn a_place_is_in_the_text_and_lasts_as_long_as_its_partition() {
    let (mut session, mut picture) = at_one_second("raft");
    let home = picture.rest.at(N[4]);
    let reopened = |session: &Session, millis: u64| {
        let parsed = parse(&session.document().to_text());
        assert!(parsed.eq(session.document()));
        let shown = parsed.branch(session.branch()).expect("a branch").clone();
        Picture::new(&Session::open(shown, Time(millis * 1_000)).expect("a run"), USUAL_SIZE)
            .rest
            .at(N[4])
    };
    pull(&mut session, &mut picture, N[4], CORNER + point(9.0, 0.0));
    let digest = session.settle();
    pull(&mut session, &mut picture, N[4], CORNER);
    assert_eq!(session.settle(), digest);

    session.edit(Edit::Require("election-safety", true)).expect("a property");
    session.edit(Edit::Retime(0, Time(800_000))).expect("an action");
    session.set_presented(true);
    act(&mut session, &mut picture, heal());
    session.edit(Edit::ActFromText("partition n4 | n0 n1 n2 n3".into())).expect("an action");
    assert!(reopened(&session, 900).distance(CORNER) < 1.0);
    assert_eq!([700, 1_100].map(|millis| reopened(&session, millis)), [home; 2]);

    session.edit(Edit::Remove(0)).expect("an action");
    assert!(!session.scenario().to_text().contains("# place"));
}

#[test]
fn nodes_glide_to_new_places_and_never_jump() {
    let (mut session, mut picture) = at_one_second("raft");
    pull(&mut session, &mut picture, N[4], CORNER);
    let before = picture.shown().nodes.clone();
    act(&mut session, &mut picture, heal());
    assert_eq!(picture.shown().nodes, before);
    assert!(picture.tick(1_000.0) && picture.is_gliding());
    assert!(picture.tick(1_100.0));
    let between = picture.shown().at(N[4]);
    assert!(between.distance(before[4]) > 1.0 && between.distance(picture.rest.at(N[4])) > 1.0);
    picture.tick(1_300.0);
    assert_eq!((picture.is_gliding(), &picture.shown().nodes), (false, &picture.rest.nodes));
}

#[test]
fn with_reduced_motion_nodes_are_at_once_where_they_belong() {
    let (mut session, mut picture) = at_one_second("raft");
    picture.instant = true;
    pull(&mut session, &mut picture, N[4], CORNER);
    act(&mut session, &mut picture, heal());
    assert!(!picture.is_gliding());
    assert_eq!(picture.shown().nodes, picture.rest.nodes);
}

#[test]
fn a_node_group_is_dragged_with_all_its_members() {
    let (mut session, mut picture) = at_one_second("retry clients=100");
    let from = picture.shown().node_groups[0].area.centre() + point(20.0, 10.0);
    // The centre keeps its distance from the pointer.
    picture.point(Pointer::Down(Target::NodeGroup(0), from, false));
    picture.point(Pointer::Move(point(60.0, 60.0)));
    let held = picture.shown().node_groups[0].area.centre();
    assert!(held.distance(point(40.0, 50.0)) < 0.01);
    let command = picture.point(Pointer::Up(point(60.0, 30.0)));
    act(&mut session, &mut picture, command);
    let sides = &session.frame().partition;
    assert_eq!(sides.iter().map(Vec::len).collect::<Vec<_>>(), [100, 1]);
    assert_eq!(picture.rest.islands.len(), 2);
}

#[test]
fn a_selected_member_of_a_node_group_is_drawn() {
    let (session, mut picture) = at_one_second("retry clients=100");
    let hidden = picture.rest.node_groups[0].hidden[50];
    picture.select(&session, Some(hidden));
    assert!(picture.rest.drawn.contains(&hidden) && picture.examples().contains(&hidden));
    assert!(!picture.is_gliding());
    picture.select(&session, None);
    assert!(!picture.rest.drawn.contains(&hidden));
}
