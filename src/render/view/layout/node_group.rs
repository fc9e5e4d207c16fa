//! Node groups: roles with too many nodes to draw individually. A box shows the number of nodes in
//! each state, and a few members as examples.
//!
//! This module decides which roles are node groups, how large their boxes are, which members are
//! drawn as examples, and which messages are drawn if there are too many. [`super::planner`]
//! positions the boxes.

use super::formation::{Measures, NodeShape};
use crate::cluster::state;
use crate::drawing::{Path, colours};
use crate::geometry::{Point, Rect, point};
use crate::shape::{Anchor, Ink, LETTERS, dot, frame, line};
use crate::text;
use crate::widgets::Piece;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::prose;
use kernel::time::Duration;
use pattern::declare::{Info, Role, Tone};
use run::frame::{DETAILED, Frame, NodeFrame};

/// The nodes of a role on one side of a partition.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeGroup {
    /// Their role.
    pub role: u8,
    /// All of them.
    pub members: Vec<NodeId>,
    /// The members that are not drawn individually.
    pub hidden: Vec<NodeId>,
    /// The area of the box.
    pub area: Rect,
    /// The number of lines with counts that fit.
    pub lines: usize,
    /// How much larger than usual its text is.
    pub scale: f64,
}

/// The size of a box, and of its content.
#[derive(Clone, Copy, Debug)]
pub struct BoxSize {
    /// The box, relative to its centre.
    pub foot: Rect,
    /// The number of lines with counts.
    lines: usize,
    /// The number of examples below them.
    slots: usize,
    /// The area of an example, relative to its centre.
    slot: Rect,
    /// How much larger than usual its text is.
    scale: f64,
}

/// The number of nodes with one status and state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Count {
    /// Whether they are running.
    pub status: Status,
    /// Their state, if they are running.
    pub state: u8,
    /// The number of nodes.
    pub count: usize,
}

/// Up to this many nodes are always drawn individually.
pub const FEW: usize = 4;
/// The maximum numbers of individually drawn nodes on a large stage: in total, and of one role.
const DRAWN: usize = 30;
/// The height of the title.
const TITLE: f64 = 24.0;
/// The height of a line with a count.
const LINE: f64 = 16.0;
/// The width of a character in these lines.
const LETTER: f64 = 7.5;
/// The font sizes of the lines and of the title.
const SIZES: (f64, f64) = (LETTERS, 14.0);
/// The maximum number of examples in a box.
const SLOTS: usize = 3;
/// The roles that are drawn as node groups on a stage of this size. Partitions do not change this.
pub fn grouped_roles(info: &Info, roles: &[u8], (width, height): (f64, f64)) -> Vec<u8> {
    let mut counts = vec![0; info.roles.len()];
    for role in roles {
        if let Some(count) = counts.get_mut(usize::from(*role)) {
            *count += 1;
        }
    }
    // A whole stage, the half that a figure leaves on a desktop, or less.
    let (each, all) = match width * height {
        area if area > 500_000.0 => (DETAILED, DRAWN),
        area if area > 220_000.0 => (DETAILED, DRAWN * 2 / 3),
        _ => (DETAILED - 3, DRAWN / 2),
    };
    let mut node_groups: Vec<u8> =
        (0..counts.len()).filter(|role| counts[*role] > each).map(|role| role as u8).collect();
    let drawn = |node_groups: &[u8]| {
        let others = (0..counts.len()).filter(|role| !node_groups.contains(&(*role as u8)));
        others.map(|role| counts[role]).sum::<usize>()
    };
    while drawn(&node_groups) > all {
        let others = (0..counts.len()).filter(|role| !node_groups.contains(&(*role as u8)));
        let Some(largest) = others.max_by_key(|role| counts[*role]) else { break };
        if counts[largest] <= FEW {
            break;
        }
        node_groups.push(largest as u8);
    }
    node_groups
}

impl BoxSize {
    /// The box for this many nodes of a role.
    pub fn of(role: &Role, build: NodeShape, measures: Measures, members: usize) -> BoxSize {
        let states = role.diagram.states;
        // One line for each state, and two for nodes that are not running.
        let lines = states.len().clamp(1, 6) + 2;
        let slot = measures.footprint(Point::default(), build).grown(8.0);
        let bar = if measures.scale >= 0.5 { 56.0 } else { 0.0 };
        let digits = group_digits(members).len() as f64;
        let scale = measures.text_scale();
        let counts = 24.0 + name_width(role) + 8.0 + bar + digits * LETTER + 14.0;
        let title = title(role, members).chars().count() as f64 * 8.6 + 24.0;
        let least = (scale * counts.max(title)).max(150.0 * measures.scale);
        let fitting = ((340.0 * measures.scale).max(least) - 12.0) / slot.width();
        let slots = if measures.badges { (fitting as usize).min(SLOTS) } else { 0 };
        let width = least.max(slots as f64 * slot.width() + 12.0);
        let examples = if slots > 0 { slot.height() + 4.0 } else { 0.0 };
        let height = scale * (TITLE + lines as f64 * LINE + 6.0) + examples;
        BoxSize { foot: Rect::around(Point::default(), width, height), lines, slots, slot, scale }
    }

    /// A box of this size at a point. `preferred` has the members that are preferred as examples. The
    /// position of each member, hidden or not, is passed to `place`.
    pub fn node_group(
        self,
        (role, members): (u8, &[NodeId]),
        at: Point,
        preferred: &[NodeId],
        mut place: impl FnMut(NodeId, Point),
    ) -> NodeGroup {
        let area = Rect::around(at, self.foot.width(), self.foot.height());
        let slots = self.slots.min(members.len() - 1);
        let first = preferred.iter().filter(|id| members.contains(id));
        let mut shown: Vec<NodeId> = Vec::with_capacity(slots);
        for id in first.chain(members.iter().take(slots)) {
            if shown.len() < slots && !shown.contains(id) {
                shown.push(*id);
            }
        }
        by_key(&mut shown, |id| u64::from(id.0));
        let pitch = area.width() / slots.max(1) as f64;
        for (index, id) in shown.iter().enumerate() {
            let x = area.left + (index as f64 + 0.5) * pitch;
            let y = area.bottom - 4.0 - self.slot.height() / 2.0;
            place(*id, point(x, y) - self.slot.centre());
        }
        let hidden: Vec<NodeId> =
            members.iter().copied().filter(|id| !shown.contains(id)).collect();
        for id in &hidden {
            place(*id, scattered_position(area, *id));
        }
        NodeGroup {
            role,
            members: members.to_vec(),
            hidden,
            area,
            lines: self.lines,
            scale: self.scale,
        }
    }
}

impl NodeGroup {
    /// A box in any area, without examples, as the last resort.
    pub fn squeezed(
        (role, members): (u8, &[NodeId]),
        area: Rect,
        mut place: impl FnMut(NodeId, Point),
    ) -> NodeGroup {
        for id in members {
            place(*id, scattered_position(area, *id));
        }
        let lines = ((area.height() - TITLE - 4.0) / LINE).max(0.0) as usize;
        NodeGroup {
            role,
            members: members.to_vec(),
            hidden: members.to_vec(),
            area,
            lines,
            scale: 1.0,
        }
    }

    /// The hidden member that represents all of them.
    pub fn representative(&self) -> Option<NodeId> {
        self.hidden.first().copied()
    }

    /// The position of a line: its left end, at half its height.
    pub fn line_at(&self, line: usize) -> Point {
        point(self.area.left, self.area.top + self.scale * (TITLE + (line as f64 + 0.5) * LINE))
    }

    /// The x coordinates of the bar for the largest possible count; `None` if there is no space for
    /// bars.
    pub fn bar(&self, role: &Role) -> Option<(f64, f64)> {
        let digits = group_digits(self.members.len()).len() as f64;
        let (left, right) = (
            self.area.left + self.scale * (24.0 + name_width(role) + 8.0),
            self.area.right - self.scale * (14.0 + digits * LETTER),
        );
        (right - left >= 24.0).then_some((left, right))
    }

    /// The number of members in each state, and of those that are not running. Limited to the lines
    /// that fit.
    pub fn counts(&self, role: &Role, frame: &Frame) -> Vec<Count> {
        let mut up = vec![0; state::all(role).count()];
        let (mut paused, mut down) = (0, 0);
        for node in self.members.iter().filter_map(|id| frame.nodes.get(id.index())) {
            match node.status {
                Status::Up => {
                    if let Some(count) = up.get_mut(usize::from(state::index(role, node))) {
                        *count += 1;
                    }
                }
                Status::Paused => paused += 1,
                Status::Down => down += 1,
            }
        }
        let states = up.into_iter().enumerate();
        let mut list: Vec<Count> = states
            .filter(|(state, count)| *state < role.diagram.states.len() || *count > 0)
            .map(|(state, count)| Count { status: Status::Up, state: state as u8, count })
            .collect();
        let others = [(Status::Paused, paused), (Status::Down, down)];
        list.extend(
            others
                .map(|(status, count)| Count { status, state: 0, count })
                .iter()
                .filter(|it| it.count > 0),
        );
        // States without members are left out first.
        while list.len() > self.lines
            && let Some(empty) = list.iter().rposition(|it| it.count == 0)
        {
            list.remove(empty);
        }
        list.truncate(self.lines);
        list
    }
}

/// Draws a box with its counts. All boxes of a role use the same scale.
pub fn pieces(node_group: &NodeGroup, role: &Role, counts: &[Count]) -> Vec<Piece> {
    let (area, scale) = (node_group.area, node_group.scale);
    let ground =
        Piece { class: "crowd-box", title: String::new(), elements: vec![frame(area, 9.0)] };
    let edges = (area.left + 10.0 * scale, area.right - 8.0 * scale);
    let (foot, size) = (area.top + 17.0 * scale, SIZES.1 * scale);
    let words = title(role, node_group.members.len());
    let representative = line(&words, edges, foot, Anchor::Start, size, Ink::Label);
    let representative = Piece {
        class: "title",
        title: String::new(),
        elements: representative.into_iter().collect(),
    };
    let lines = counts.iter().enumerate().map(|(at, count)| {
        let mut elements = Vec::with_capacity(4);
        let (name, tone) = name_of(role, count);
        let middle = node_group.line_at(at);
        let (foot, size) = (middle.y + 3.9 * scale, SIZES.0 * scale);
        elements.push(dot(point(middle.x + 15.0 * scale, middle.y), 4.0 * scale, tone));
        let number = group_digits(count.count);
        let taken = number.len() as f64 * LETTER;
        let most = area.right - (12.0 + taken) * scale;
        let names =
            (area.left + 24.0 * scale, node_group.bar(role).map_or(most, |bar| bar.0 - 4.0));
        elements.extend(line(&name, names, foot, Anchor::Start, size, Ink::Label));
        let numbers = (area.left, area.right - 9.0 * scale);
        elements.extend(line(&number, numbers, foot, Anchor::End, size, Ink::Value));
        if let Some((left, right)) = node_group.bar(role) {
            let share = count.count as f64 / node_group.members.len().max(1) as f64;
            let (top, bottom) = (middle.y - 3.5 * scale, middle.y + 3.5 * scale);
            let whole = Rect { left, top, right, bottom };
            elements.push(frame(whole, 2.0));
            if count.count > 0 {
                let right = (left + share * (right - left)).max(left + 1.5);
                let level = Path::rounded(Rect { right, ..whole }, 2.0).tinted(colours::tone(tone));
                elements.push(level.stroked(colours::tone(tone), 1.0).into());
            }
        }
        Piece { class: "count", title: format!("{number} {name}"), elements }
    });
    [ground, representative].into_iter().chain(lines).collect()
}

/// Describes a node group for screen readers.
pub fn words(node_group: &NodeGroup, role: &Role, counts: &[Count]) -> String {
    let counts = counts.iter().filter(|it| it.count > 0);
    let counts = counts.map(|it| format!("{} {}", group_digits(it.count), name_of(role, it).0));
    format!("{}: {}", title(role, node_group.members.len()), counts.collect::<Vec<_>>().join(", "))
}

/// The name of a count, and its tone.
pub fn name_of(role: &Role, count: &Count) -> (String, Tone) {
    match count.status {
        Status::Paused => ("paused".into(), Tone::Quiet),
        Status::Down => ("down".into(), Tone::Bad),
        Status::Up => match state::all(role).nth(count.state.into()) {
            Some((name, tone)) => (text::words(name), tone),
            None => (String::new(), Tone::Quiet),
        },
    }
}

/// The maximum number of characters of a state's name.
const NAME_MAX: usize = 32;

fn name_width(role: &Role) -> f64 {
    let names = state::all(role).map(|(name, _)| text::words(name).chars().count());
    names.max().unwrap_or(0).clamp(6, NAME_MAX) as f64 * LETTER
}

/// The title of a box, such as `1,000 clients`.
pub fn title(role: &Role, members: usize) -> String {
    format!("{} {}", prose::number(members), prose::plural(role.name))
}

/// A number with separators, such as `1,000`.
pub fn group_digits(number: usize) -> String {
    prose::number(number)
}

/// The members of node groups that are preferred as examples: the selected one, then those in
/// unusual states.
pub fn examples(frame: &Frame, grouped_roles: &[u8], selected: Option<NodeId>) -> Vec<NodeId> {
    if grouped_roles.is_empty() {
        return Vec::new();
    }
    let cut = frame.cuts.iter().flat_map(|(from, to, _)| [*from, *to]);
    let shaped = frame.links.iter().flat_map(|(link, _)| [link.from, link.to]);
    let linked: Vec<NodeId> = cut.chain(shaped).take(2 * PREFERRED_MAX).collect();
    let differs = |node: &&NodeFrame| {
        node.status != Status::Up
            || node.slow > Duration::ZERO
            || node.clock.is_some()
            || frame.clogged.first().is_some_and(|_| frame.clogged.contains(&node.id))
            || linked.contains(&node.id)
    };
    let node_group = frame.nodes.iter().filter(|node| grouped_roles.contains(&node.role));
    let others = node_group.filter(differs).map(|node| node.id).take(PREFERRED_MAX);
    selected.into_iter().chain(others).collect()
}

/// The maximum number of unusual members that are searched, because only a few are drawn.
const PREFERRED_MAX: usize = 32;

/// The position of a hidden member in its box, from which its messages are sent.
fn scattered_position(area: Rect, id: NodeId) -> Point {
    let number = f64::from(id.0);
    let scatter = |step: f64| 0.1 + 0.8 * (number * step).fract();
    // Multiples of irrational numbers are distributed evenly.
    let (x, y) = (scatter(0.754_877_666), scatter(0.569_840_291));
    point(area.left + x * area.width(), area.top + y * area.height())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{DESKTOP, INFO, roles};

    #[test]
    fn a_role_with_many_nodes_is_a_node_group() {
        assert!(grouped_roles(&INFO, &roles(9, 4), DESKTOP).is_empty());
        assert!(grouped_roles(&INFO, &roles(9, 4), (390.0, 420.0)).is_empty());
        assert_eq!(grouped_roles(&INFO, &roles(5, 13), DESKTOP), [1]);
        assert_eq!(grouped_roles(&INFO, &roles(5, 10), (390.0, 420.0)), [1]);
        assert_eq!(grouped_roles(&INFO, &roles(10_000, 0), DESKTOP), [0]);
    }

    #[test]
    fn titles_are_in_words_and_thousands() {
        assert_eq!(title(&Role::CLIENT, 10_000), "10,000 clients");
        assert_eq!(title(&Role { name: "registry", ..Role::NODE }, 13), "13 registries");
        assert_eq!(title(&Role { name: "relay", ..Role::NODE }, 999), "999 relays");
    }
}
