//! The tables that compare patterns: opens them in the gallery, and has their cells measured.

use crate::effect::Effect;
use crate::gallery::STAGE;
use crate::model::Model;
use crate::tables::Cell;
use crate::tables::command::TablesCommand;
use crate::workers::pool::{Job, WorkerEvent, WorkerPool};
use kernel::time::Duration;
use scenario::Scenario;
use std::rc::Rc;

/// How long before the fault a run opens.
const BEFORE: Duration = Duration::millis(500);

impl Model {
    /// Carries out a command for a table; true if the page has to be rendered.
    pub fn execute_tables(&mut self, command: TablesCommand) -> bool {
        match command {
            TablesCommand::Open(index) => self.open_gallery_page(index),
            TablesCommand::Close => self.close_gallery_page(),
            TablesCommand::OpenRun(cell) => {
                let open = self.gallery.as_ref().and_then(|it| it.table);
                let table = open.and_then(|index| self.tables.get(index));
                let Some(Cell::Known(_, text)) = table.and_then(|it| it.cells.get(cell)) else {
                    return false;
                };
                // This cannot fail: the worker is the same program.
                let Ok(scenario) = Scenario::parse(text, catalogue::loaded()) else { return false };
                self.leave_gallery();
                let fault = scenario.setup.actions.first().map(|timed| timed.at);
                self.open_story(Rc::new(scenario));
                self.emit(Effect::Focus(STAGE.into()));
                // Skips the uneventful time before the fault.
                if let Some(at) = fault {
                    self.seek(at - BEFORE);
                    self.set_playing(!self.browser.reduced_motion);
                }
            }
            TablesCommand::Answer(question, yes) => self.tables.needs.0[question] = yes,
            TablesCommand::Workers(event) => self.measure(event),
        }
        true
    }

    /// Stops the workers. What they were measuring is measured when the table is opened again.
    pub fn stop_measuring(&mut self) {
        self.tables.measured.iter_mut().for_each(|it| it.pause());
        if self.tables.pool.take().is_some() {
            self.emit(Effect::DismissWorkers(Job::Tables));
        }
    }

    /// Handles an event of the workers, and sends new requests to idle ones.
    fn measure(&mut self, event: WorkerEvent) {
        if let WorkerEvent::Started(ids) = event {
            self.tables.pool = Some(WorkerPool::starting(ids));
            return;
        }
        let open = self.gallery.as_ref().and_then(|it| it.table);
        let table = self.tables.measured.iter_mut().find(|it| Some(it.index) == open);
        let (Some(table), Some(pool)) = (table, &mut self.tables.pool) else { return };
        let mut effects = pool.drive(Job::Tables, table, event);
        let left = table.left();
        self.effects.append(&mut effects);
        if left == 0 {
            self.stop_measuring();
        }
    }
}
