//! Carries out the commands of the traffic bar.

use crate::command::Edit;
use crate::model::Model;
use crate::traffic::command::{TrafficChange, TrafficCommand};
use crate::traffic::schedule::Schedule;
use kernel::time::Duration;

/// After this long the cards show the new traffic.
const UNTIL_VISIBLE: Duration = Duration::secs(2);

impl Model {
    pub(crate) fn execute_traffic(&mut self, command: TrafficCommand) {
        let pane = self.panes.active_mut();
        match command {
            TrafficCommand::Hold(multiplier) => pane.traffic.held = multiplier,
            TrafficCommand::Change(TrafficChange::Spike)
                if pane.traffic.schedule.is_spiking(pane.session.now()) => {}
            TrafficCommand::Change(change) => {
                pane.traffic.held = None;
                if self.edit(Edit::Traffic(change)) && !self.playback.is_playing() {
                    self.show_new_traffic();
                }
            }
        }
    }

    /// Lets time pass, without which no card would change.
    fn show_new_traffic(&mut self) {
        if self.browser.reduced_motion {
            self.seek(self.panes.active().session.now() + UNTIL_VISIBLE);
        } else {
            self.set_playing(true);
        }
    }

    /// Keeps the schedules up to date with the panes.
    pub(crate) fn follow_traffic(&mut self) {
        for pane in self.panes.iter_mut() {
            pane.traffic
                .schedule
                .get(pane.session.edition(), || Schedule::of(pane.session.scenario()));
        }
    }
}
