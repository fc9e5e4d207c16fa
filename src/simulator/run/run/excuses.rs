//! Tests excuses. A fault outside the fault model excuses a broken property only if the property survives without it.
//!
//! So a run has up to two control runs, which are inside the model: one lacks those faults, and the other has what
//! is tolerated of them. They are started when an excuse is first needed, and then follow the cursor. If the network
//! loses more than liveness assumes, a third one loses nothing.

use std::cell::{OnceCell, RefCell, RefMut};
use std::rc::Rc;

use super::Run;
use crate::Sim;
use crate::assessment::{Assessment, PropertyResult, loss};
use crate::frame::PropertyStatus;
use kernel::action::{LinkSettings, Ppm, Timed};
use kernel::time::{Duration, Time};
use pattern::fault_model::Treatment;
use pattern::scope::is_too_lossy;

/// How far a control run goes beyond a violation at least, since the removal of a drift shifts events a little.
const SHIFT: Duration = Duration::millis(100);

/// The control runs for the current actions. Copies of a run share them.
pub(super) type Controls = OnceCell<Rc<RefCell<ControlRuns>>>;

/// Those that have been needed so far.
#[derive(Default)]
pub(super) struct ControlRuns {
    without_faults: Option<Vec<Run>>,
    without_loss: Option<Run>,
}

impl Run {
    /// The result of a property, without an excuse that does not stand.
    pub(super) fn tested_result(&self, index: usize) -> Assessment {
        let mut found = self.result(index);
        if found.result != PropertyResult::OutsideFaultModel
            || self.is_excused_by_fault(index, &found)
        {
            return found;
        }

        found.reason = self.unmet_assumption(index);
        let is_liveness = found.is_stuck() || loss(&found.property).is_some();
        if is_liveness && is_too_lossy(self.here.world.links.usual()) {
            let mut controls = self.controls();
            let control = controls.without_loss.get_or_insert_with(|| self.lossless_control());
            if !control.is_broken_at(self.cursor, index) {
                return found;
            }
            found.reason = control.unmet_assumption(index);
        }
        if found.reason.is_some() {
            found.is_weak_configuration = true;
            return found;
        }

        found.property.beyond = false;
        found.result = match &mut found.property.status {
            PropertyStatus::Violated(breach) => {
                breach.beyond = false;
                PropertyResult::Violated
            }
            _ => PropertyResult::Stuck,
        };
        found
    }

    fn is_excused_by_fault(&self, index: usize, broken: &Assessment) -> bool {
        if !self.config.is_beyond(self.acted(index) as u32) {
            return false;
        }

        // A control run that reaches a limit is judged as far as it got.
        let breaks_too = |control: &mut Run| match &broken.property.status {
            PropertyStatus::Violated(breach) => {
                let until = self.cursor.max(breach.at + SHIFT);
                if control.cursor < until && control.here.world.verdicts.breach(index).is_none() {
                    let _ = control.seek(until);
                }
                control.here.world.verdicts.breach(index).is_some_and(|same| same.at <= until)
            }
            _ => control.is_broken_at(self.cursor, index),
        };
        let mut controls = self.controls();
        !controls
            .without_faults
            .get_or_insert_with(|| self.start_controls())
            .iter_mut()
            .any(breaks_too)
    }

    fn unmet_assumption(&self, index: usize) -> Option<String> {
        self.here.protocol.unmet_assumption(&self.here.world, index)
    }

    fn is_broken_at(&mut self, time: Time, index: usize) -> bool {
        let _ = self.seek(time);
        self.result(index).result.is_broken()
    }

    fn controls(&self) -> RefMut<'_, ControlRuns> {
        self.controls.get_or_init(Rc::default).borrow_mut()
    }

    fn lossless_control(&self) -> Run {
        let actions = self.fault_model.actions_within(&self.config.actions, Treatment::Weaken);
        self.control(actions, LinkSettings { loss: Ppm(0), ..self.here.world.links.usual() })
    }

    fn start_controls(&self) -> Vec<Run> {
        let removed = self.fault_model.actions_within(&self.config.actions, Treatment::Remove);
        let weakened = self.fault_model.actions_within(&self.config.actions, Treatment::Weaken);

        let network = self.here.world.links.usual();
        let mut controls = Vec::new();
        if weakened != removed {
            controls.push(self.control(weakened, network));
        }
        controls.push(self.control(removed, network));
        controls
    }

    fn control(&self, actions: Vec<Timed>, network: LinkSettings) -> Run {
        let mut control = self.clone();
        // It would otherwise keep itself alive.
        control.controls.take();
        control.config.actions = actions;
        control.config.beyond = None;
        control.config.forgets = true;
        control.config.is_only_judged = true;
        control.are_lines_read = false;

        control.reboot(self.fault_model.network_within(network));
        control.cursor = control.here.world.now;
        control.repeat_reseeds();
        control
    }
}
