//! Keeps the state machine of a pane up to date with its run.

use crate::machine::{Choice, DrawnMachine, Latest, Subject};
use crate::pane::Pane;
use crate::shared::{ByAddress, Declared};
use view::diagram::moves::{Move, last_move};
use view::diagram::roles::{machine_of, machines, names};
use view::diagram::{Graph, Heading, Machine, focus};

/// The room for the list of roles at the end of the heading.
const LIST_WIDTH: f64 = 116.0;

/// A function that draws the machine. Only [`Pane::allow_machine`] names it, which keeps it out of the page's main file.
pub(super) type Painter = fn(&mut Pane) -> bool;

impl Pane {
    /// Lets it draw its state machine. Until then, the card is empty.
    pub fn allow_machine(&mut self) {
        self.machine_painter = Some(Pane::paint_machine);
    }

    /// Draws the machine at the cursor, in the colours that the figure gives to owners. Returns whether it looks different.
    pub(crate) fn draw_machine(&mut self) -> bool {
        self.machine_painter.is_some_and(|paint| paint(self))
    }

    /// Shows the machine of a role.
    pub fn choose_machine(&mut self, role: u8) {
        let (pattern, selected) = (Declared(self.session.info()), self.selection.node());
        self.machine.choice = Some(Choice { pattern, selected, role });
    }

    fn paint_machine(&mut self) -> bool {
        let (info, split) = (self.session.info(), self.scene.split);
        let roles = split.machine.map_or(Vec::new(), |_| machines(self.session.run()));
        let Some((card, role)) =
            split.machine.and_then(|card| Some((card, self.machine_role(&roles)?)))
        else {
            return self.machine.drawn.take().is_some();
        };
        let last = self.lit_move(role);

        let (sim, room) = (self.session.run(), split.drawing_size(card));
        let heading =
            if roles.len() > 1 { Heading::BeforeList(LIST_WIDTH) } else { Heading::Titled };
        let graph = Graph::of(sim, role);
        let subject = Subject { generation: self.generation, role, graph, heading, room };
        self.machine.layout.take_if(|(known, _)| *known != subject);
        let (_, machine) = self.machine.layout.get_or_insert_with(|| {
            let graph = subject.graph.clone();
            (subject, Machine::new(info, sim.roles(), role, graph, room, heading))
        });

        let named = |role: u8| (role, names(info, self.session.run().roles(), role).join(", "));
        let roles: Vec<(u8, String)> = roles.into_iter().map(named).collect();
        let frame = self.session.frame();
        let picture = machine.draw(frame, &self.owners, last);
        if self
            .machine
            .drawn
            .as_ref()
            .is_some_and(|drawn| *drawn.picture == picture && drawn.roles == roles)
        {
            return false;
        }
        self.machine.drawn = Some(DrawnMachine { picture: ByAddress::new(picture), role, roles });
        true
    }

    /// Among some roles, the one that the user has chosen, or else that of the selected node, or else the one that the step is about.
    fn machine_role(&mut self, roles: &[u8]) -> Option<u8> {
        let (sim, selected) = (self.session.run(), self.selection.node());
        let now = (Declared(sim.info()), selected);
        self.machine.choice.take_if(|choice| (choice.pattern, choice.selected) != now);

        let chosen = self.machine.choice.map(|choice| choice.role);
        let of_selected = selected.and_then(|node| sim.roles().get(node.index()));
        let of_selected = of_selected.map(|role| machine_of(sim.info(), *role));
        let wanted = chosen.into_iter().chain(of_selected).find(|role| roles.contains(role));
        wanted.or_else(|| {
            let story = self.account.story.as_ref()?;
            focus::machine(sim, &self.session.scenario().notes, &self.session.verdicts(), story)
        })
    }

    /// The last move of a role. While the cursor moves on, only the new records are read.
    fn lit_move(&mut self, role: u8) -> Option<Move> {
        let (sim, edition) = (self.session.run(), self.session.edition());
        let records = sim.position();
        let is_valid = |known: &Latest| {
            (known.edition, known.role) == (edition, role) && known.records <= records
        };
        let known = self.machine.latest.filter(is_valid);
        let newer = last_move(sim, role, known.map_or(0, |known| known.records as usize));
        let found = newer.or(known.and_then(|known| known.found));
        self.machine.latest = Some(Latest { edition, role, records, found });

        let is_passed = sim.next_at() != Some(sim.now());
        let visited = self.machine.visited.filter(|(visited, of)| {
            (visited.at, visited.transition.role, *of) == (sim.now(), role, edition) && is_passed
        });
        visited.map(|(visited, _)| visited).or(found)
    }
}
