//! Keeps the shares of the cluster, the figure and the state machine in a pane's scene. [`view::stage::split`] computes them.

use crate::session::Session;
use crate::session::runs::same_start;
use crate::stage::Stage;
use scenario::Scenario;
use std::rc::Rc;
use view::stage::split::{Needs, Split};

/// The room of a pane's cluster and cards.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SceneRoom {
    /// Its width and height.
    pub size: (f64, f64),
    /// Whether users can scroll it. That of an embedded page is inert.
    pub can_scroll: bool,
}

/// How a room is shared.
pub struct Scene {
    room: SceneRoom,
    /// A scenario whose start has these needs. No action changes them, so nothing moves under the pointer.
    scenario: Rc<Scenario>,
    needs: Needs,
    /// Where the parts are.
    split: Split,
}

impl Scene {
    /// The scene of a session. The diagram of a design has all of it, until `provide` is called.
    pub fn new(session: &Session, room: SceneRoom) -> Scene {
        let needs = match session.stage() {
            Stage::Cluster => Needs::of(session.run()),
            Stage::Design => Needs::default(),
        };
        let split = Split::of(room.size, &needs, room.can_scroll);
        Scene { room, scenario: Rc::clone(session.scenario()), needs, split }
    }

    pub fn split(&self) -> Split {
        self.split
    }

    /// Shares a room of another size; false if that is the same, or hidden.
    pub fn resize(&mut self, size: (f64, f64)) -> bool {
        if size == self.room.size || size.0 < 1.0 || size.1 < 1.0 {
            return false;
        }
        self.room.size = size;
        self.split = Split::of(size, &self.needs, self.room.can_scroll);
        true
    }

    /// Shares the room for the needs of a design; false if it had those.
    pub(crate) fn provide(&mut self, needs: &Needs) -> bool {
        if self.needs == *needs {
            return false;
        }
        self.needs = needs.clone();
        self.split = Split::of(self.room.size, needs, self.room.can_scroll);
        true
    }

    /// Shares the room again if the run has another pattern or other settings.
    pub fn follow(&mut self, session: &Session) {
        let stays_design =
            session.stage().is_design() && Stage::of(self.scenario.pattern).is_design();
        if !stays_design && !same_start(&self.scenario, session.scenario()) {
            *self = Scene::new(session, self.room);
        }
    }
}
