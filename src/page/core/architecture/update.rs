//! Handles pointers and commands on the diagram of a design.

use crate::architecture::drops::of_main_side;
use crate::architecture::{Diagram, FIND_BLOCK};
use crate::command::{Command, Edit, Selection};
use crate::design::command::CanvasCommand;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::stage::command::{CardsCommand, StageCommand};
use crate::stage::hold::{Drag, Gesture, Hold};
use crate::stage::pointer::{Pointer, Target};
use crate::stage::target::selection;
use pattern::editor::Part;
use run::frame::is_cut_off;
use view::geometry::{Point, Rect};
use view::layout::DragTarget;

/// How far beside a card a wire can be dropped, such as on its handle.
const REACH: f64 = 14.0;
/// The size of the corner of a card that unfolds its replicas.
const CORNER: (f64, f64) = (34.0, 26.0);

/// The rectangle that a stroke selects on the canvas.
pub fn marquee(stroke: &[Point]) -> Option<Rect> {
    Some(Rect::spanned(*stroke.first()?, *stroke.last()?))
}

impl Diagram {
    /// The edge whose label is at a point.
    fn labelled(&self, at: Point) -> Option<Selection> {
        let mut routes = self.drawn_routes();
        let (index, _) =
            routes.find(|(_, route)| route.label.is_some_and(|label| label.contains(at)))?;
        let (from, to) = self.ends(index);
        Some(Selection::Link(from, to))
    }

    /// The corner at which a click unfolds the replicas of a card, if it has several.
    pub fn corner(&self, card: usize) -> Option<Rect> {
        let card = self.plan.cards.get(card)?;
        let Rect { top, right, .. } = card.area;
        let corner = Rect { left: right - CORNER.0, bottom: top + CORNER.1, ..card.area };
        (card.blocks.len() == 1 && card.nodes.len() > 1).then_some(corner)
    }

    /// The card that a wire from another one would connect to at a point.
    pub fn wired(&self, from: usize, at: Point) -> Option<usize> {
        let within =
            |reach| self.plan.cards.iter().position(|card| card.area.grown(reach).contains(at));
        within(0.0).or_else(|| within(REACH)).filter(|card| *card != from)
    }
}

impl Model {
    /// Carries out a command that means something else on a diagram than on single nodes; `None` for all others.
    pub(crate) fn intercept_on_diagram(&mut self, command: &Command) -> Option<bool> {
        let pane = self.panes.active_mut();
        let (diagram, frame) = (pane.diagram.as_mut()?, pane.session.frame());
        match *command {
            Command::Open(Selection::NodeGroup(index), _)
            | Command::Select(Selection::NodeGroup(index))
                if diagram.plan.cards.get(index).is_some_and(|it| it.blocks.len() > 1) =>
            {
                let card = &diagram.plan.cards[index];
                diagram.folding.opened.push(card.title.clone());
                let first = card.nodes[0];
                pane.select(Selection::Node(first));
                self.close_menu();
                self.emit(Effect::FocusNode(first));
            }
            Command::Open(group @ Selection::NodeGroup(index), at) => {
                let selected = diagram.selection(group);
                let at = diagram
                    .plan
                    .cards
                    .get(index)
                    .map_or(at, |card| card.area.centre() * diagram.scale());
                self.open_menu(group, at);
                self.panes.active_mut().select(selected);
            }
            Command::Select(group @ Selection::NodeGroup(_)) => {
                let selected = diagram.selection(group);
                self.execute(Command::Select(selected));
            }
            Command::Isolate(grip) => self.regroup(grip, None, None),
            Command::Stage(StageCommand::Join(grip, side)) => {
                let chosen = side.and_then(|side| frame.partition.get(side)).map(|side| side[0]);
                let beside = chosen.or(of_main_side(frame))?;
                self.regroup(grip, Some(beside), None);
            }
            // Sides are not drawn next to each other, so either key partitions it, or brings it back.
            Command::Stage(StageCommand::MoveSideways(grip, _)) => {
                let is_apart = diagram.nodes(grip).iter().all(|node| is_cut_off(frame, *node));
                let beside = if is_apart { of_main_side(frame) } else { None };
                self.regroup(grip, beside, None);
            }
            Command::Stage(StageCommand::Unfold(node)) => {
                diagram.unfolded = (diagram.unfolded != Some(node)).then_some(node);
                self.close_menu();
            }
            Command::Stage(StageCommand::Fold) => {
                diagram.folding = Default::default();
                pane.select(Selection::Nothing);
                self.put_in_focus(String::new());
            }
            Command::Stage(StageCommand::FindBlock(ref query)) => {
                diagram.query = query.trim().into()
            }
            Command::Stage(StageCommand::Focus(ref name)) => self.put_in_focus(name.clone()),
            Command::Unselect => {
                diagram.unfolded = None;
                diagram.selected.clear();
                return None;
            }
            Command::Canvas(CanvasCommand::Delete(_)) if !diagram.selected.is_empty() => {
                self.execute_cards(CardsCommand::Delete);
            }
            // They may renumber the nodes and the cards.
            Command::Undo | Command::Redo => {
                pane.select(Selection::Nothing);
                self.close_menu();
                return None;
            }
            Command::ToggleCutTool => {
                self.show_view(crate::views::View::Break);
                return None;
            }
            Command::Escape if diagram.hold.is_busy() => {
                drop(diagram.hold.point(Pointer::Cancel, false))
            }
            _ => return None,
        }
        Some(true)
    }

    /// Handles Escape: folds the replicas, or else ends the selection or the focus. False if there is none of these.
    pub(crate) fn escape_diagram(&mut self) -> bool {
        let Some(diagram) = &mut self.panes.active_mut().diagram else { return false };
        let has_focus = !diagram.query.is_empty();
        diagram.unfolded.take().is_some()
            || !std::mem::take(&mut diagram.selected).is_empty()
            || has_focus && {
                self.put_in_focus(String::new());
                true
            }
    }

    fn put_in_focus(&mut self, name: String) {
        self.close_menu();
        self.emit(Effect::SetField(FIND_BLOCK, name.clone()));
        self.execute(Command::Stage(StageCommand::FindBlock(name)));
    }

    /// Handles a pointer event on a diagram; true if a gesture is complete.
    pub(crate) fn point_at_diagram(&mut self, pointer: Pointer) -> bool {
        let is_canvas = self.designs();
        let pane = self.panes.active_mut();
        let Some(diagram) = &mut pane.diagram else { return false };
        let scale = diagram.scale();
        let has_shift = matches!(diagram.hold, Hold::Pressed(_, _, true));
        let cards = |command| Command::Stage(StageCommand::Cards(command));

        let was_busy = diagram.hold.is_busy();
        if !was_busy {
            diagram.picked_up = None;
        }

        let command =
            match diagram.hold.point(pointer.scaled(1.0 / scale), pane.picture.is_cutting()) {
                None => {
                    if !was_busy && !diagram.is_arranging {
                        diagram.pick_replica(&pane.session);
                    }
                    // The popover would hide the cards that a drag is aimed at.
                    if diagram.hold.is_busy() {
                        self.close_menu();
                    }
                    return false;
                }
                // A reader only looks at the canvas.
                Some(_) if diagram.is_arranging && !is_canvas => None,
                Some(Gesture::Click(Target::Fault, _)) => Some(Command::Heal),
                Some(Gesture::Click(Target::NodeGroup(card), _)) if is_canvas && has_shift => {
                    Some(cards(CardsCommand::Toggle(card)))
                }
                Some(Gesture::Click(Target::NodeGroup(card), at))
                    if matches!(pointer, Pointer::Up(_) | Pointer::Tap(..))
                        && diagram.corner(card).is_some_and(|corner| corner.contains(at)) =>
                {
                    Some(Command::Stage(StageCommand::Unfold(diagram.plan.cards[card].nodes[0])))
                }
                Some(Gesture::Click(target, at)) => Some(
                    selection(target)
                        .or_else(|| diagram.labelled(at))
                        .map_or(Command::Unselect, |it| Command::Open(it, at * scale)),
                ),
                Some(Gesture::Wire(card, at)) => {
                    self.drop_wire(card, at);
                    None
                }
                Some(Gesture::Drop(Drag { grip: DragTarget::NodeGroup(card), from, at }))
                    if diagram.is_arranging =>
                {
                    Some(Command::Canvas(CanvasCommand::Move(card, at - from)))
                }
                Some(Gesture::Stroke(points, adds)) if is_canvas && !pane.picture.is_cutting() => {
                    marquee(&points).map(|area| cards(CardsCommand::Marquee { area, adds }))
                }
                // Nothing on the canvas injects a fault.
                Some(_) if diagram.is_arranging => None,
                Some(Gesture::Stroke(points, one_way)) => {
                    diagram.cut(&points, !one_way).map(|it| Command::Edit(Edit::Act(it)))
                }
                Some(Gesture::Drop(drag)) => {
                    self.drop_on_diagram(drag);
                    None
                }
            };
        command.into_iter().for_each(|it| _ = self.execute(it));
        true
    }

    /// Adds a call from a card to the one at a point.
    fn drop_wire(&mut self, from: usize, at: Point) {
        let Some(diagram) = self.panes.active().diagram.as_ref() else { return };
        let Some(to) = diagram.wired(from, at) else { return };
        let exists = diagram.plan.routes.iter().any(|route| (route.from, route.to) == (from, to));

        // Another request may use the edge that the chosen one lacks.
        let chosen = self.panes.active().flow.as_ref();
        let extends_request = |from: &str, to: &str| {
            chosen.is_some_and(|flow| !flow.hops().any(|hop| hop.from == from && hop.to == to))
        };

        match [from, to].map(|card| self.part_of(Selection::NodeGroup(card))) {
            [Some(Part::Block(from)), Some(Part::Block(to))]
                if exists && !extends_request(&from, &to) =>
            {
                self.notify(Notice::alert(format!("{from} is already connected to {to}")));
            }
            [Some(Part::Block(from)), Some(Part::Block(to))] => self.connect(from, to),
            // A group opens, so that the next wire can reach one of its blocks.
            _ => _ = self.execute(Command::Select(Selection::NodeGroup(to))),
        }
    }
}
