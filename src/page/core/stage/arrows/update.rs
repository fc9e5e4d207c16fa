//! Renews the list and places its numbers: only when the page is rendered, and only if the run or the layout has changed.

use crate::cached::Cached;
use crate::command::Selection;
use crate::model::Model;
use crate::pane::Pane;
use crate::present::own_run;
use crate::shared::ByAddress;
use crate::stage::arrows::Arrows;
use scenario::captions;
use std::rc::Rc;
use view::arrows::place;
use view::cluster::arrows::reserved;
use view::explanation::{Explanation, Place, explain};

/// While the run plays, a list stays for this wall time, so that it can be read.
const READING_MS: f64 = 700.0;

/// It also stays this many times as long as it took to make it, which limits that to 2 % of the time.
const REST_FACTOR: f64 = 49.0;

impl Model {
    /// Brings the lists up to date, just before the page is rendered.
    pub(crate) fn follow_arrows(&mut self) {
        let is_moving = self.playback.is_playing() || self.until.is_searching();
        for pane in self.panes.iter_mut() {
            let is_own_run =
                || captions::own_run_from(pane.session.scenario()) <= pane.session.now();
            if pane.stage().is_design() {
                // Its request has the numbers.
                pane.arrows = Arrows::default();
            } else if self.present.is_some() && is_own_run() {
                pane.explain_whole_run();
            } else {
                pane.explain(is_moving, self.browser.clock);
            }
            pane.place_numbers();
        }
    }

    /// Goes to the moment of an event, and selects its message or its node for the inspector.
    pub(crate) fn visit_event(&mut self, index: usize) {
        let pane = self.panes.active();
        let Some(event) = pane.arrows.explanation.events.get(index) else { return };
        let (at, selection) = match &event.place {
            // An event has the time of the sending, from which on its message can be inspected.
            Place::Arrows(arrows) => (event.at, Selection::Message(arrows[0].id)),
            Place::Nodes(nodes) => (event.at, Selection::Node(nodes[0])),
            Place::Partition | Place::Nowhere => (event.at, Selection::Nothing),
        };

        self.set_playing(false);
        self.seek(at);
        let pane = self.panes.active_mut();
        pane.select(selection);
        pane.arrows.visited = Some(at);
    }
}

impl Pane {
    fn explain(&mut self, is_moving: bool, clock: fn() -> f64) {
        let (sim, run) = (self.session.run(), (self.generation(), self.session.edition()));
        let is_visiting = self.arrows.visited == Some(self.session.goal().unwrap_or(sim.now()));
        let is_on_its_way = self.session.goal().is_some() && !is_moving && !is_visiting;
        if is_on_its_way || self.arrows.run != run || self.arrows.is_whole {
            self.arrows = Arrows { run, ..Arrows::default() };
        } else if is_visiting {
            return;
        }

        let arrows = &mut self.arrows;
        arrows.visited = None;
        let cursor = (sim.position(), sim.now());
        let began_ms = clock();
        let may_lag = is_moving && began_ms < arrows.renew_ms;
        let suffices =
            |known| known == cursor && (is_moving || arrows.is_exact) || may_lag && known < cursor;
        if is_on_its_way || arrows.cursor.is_some_and(suffices) {
            return;
        }

        let Some(story) = &self.account.story else { return };
        let explanation = explain(self.session.scenario(), sim, story, &mut arrows.cache);
        arrows.show(explanation);
        (arrows.cursor, arrows.is_exact) = (Some(cursor), !is_moving);
        arrows.renew_ms = began_ms + READING_MS.max((clock() - began_ms) * REST_FACTOR);
    }

    /// Slides go through one list, so its numbers must not change with the cursor.
    fn explain_whole_run(&mut self) {
        let run = (self.generation(), self.session.edition());
        if self.arrows.run != run || !self.arrows.is_whole {
            self.arrows = Arrows { run, is_whole: true, ..Arrows::default() };
            self.arrows.show(own_run::ending(self.session.scenario(), self.session.run(), None).0);
        }
    }

    fn place_numbers(&mut self) {
        let has_no_place = self.picture.dragged().is_some() || self.picture.is_gliding();
        if has_no_place || self.arrows.explanation.events.is_empty() {
            self.arrows.placed = Cached::default();
            return;
        }
        self.follow_owners();
        let layout = self.picture.shown();
        let avoided = reserved(layout, self.session.frame(), self.owners());
        let Arrows { explanation, placed, .. } = &mut self.arrows;
        let key =
            (ByAddress(Rc::clone(explanation)), ByAddress(Rc::clone(layout)), avoided.clone());
        placed.get(key, || Rc::new(place(layout, &explanation.events, &avoided)));
    }
}

impl Arrows {
    fn show(&mut self, explanation: Explanation) {
        if explanation != *self.explanation {
            self.explanation = Rc::new(explanation);
        }
    }
}
