//! Starts and stops the runs behind the bands of charts, and opens the run that deviates most.

use crate::charts::command::ChartsCommand;
use crate::charts::{ChartRuns, RUNS, SLICE};
use crate::command::Edit;
use crate::effect::Effect;
use crate::model::Model;
use crate::workers::pool::{Job, WorkerEvent, WorkerPool};
use kernel::ids::Seed;
use scenario::Scenario;
use std::rc::Rc;
use view::charts::bands::Bands;

impl Model {
    /// Carries out a command about charts of many runs; true if the page has to be rendered.
    pub fn execute_charts(&mut self, command: ChartsCommand) -> bool {
        match command {
            ChartsCommand::Run => {
                let runs = ChartRuns::new(self.panes.active().session.scenario());
                self.search_panel().charts = Some(runs);
                self.emit(Effect::StartWorkers(Job::Charts, (RUNS / SLICE) as usize));
            }
            ChartsCommand::Stop => {
                self.search_panel().charts = None;
                self.emit(Effect::DismissWorkers(Job::Charts));
            }
            ChartsCommand::OpenUnusual(chart) => {
                let seed = self.bands().and_then(|it| it.charts.get(chart)?.furthest());
                if let Some(seed) = seed {
                    let shown = self.panes.active().session.scenario();
                    let mut scenario = Scenario::clone(shown);
                    scenario.setup.seed = Seed(seed);
                    // The notes describe the run under the original seed.
                    scenario.notes.clear();
                    scenario = scenario.alone();
                    self.edit(Edit::Adopt("Unusual run".into(), Rc::new(scenario)));
                }
            }
            ChartsCommand::Workers(event) => return self.on_chart_workers(event),
        }
        true
    }

    fn on_chart_workers(&mut self, event: WorkerEvent) -> bool {
        let Some(runs) = &self.search.charts else { return false };
        // The scenario has changed, so these runs are no longer needed.
        if !self.panes.iter().any(|pane| runs.are_of(pane.session.scenario())) {
            return self.execute_charts(ChartsCommand::Stop);
        }
        let Some(runs) = &mut self.search_panel().charts else { return false };
        if let WorkerEvent::Started(ids) = event {
            runs.pool = Some(WorkerPool::starting(ids));
            return false;
        }
        let Some(mut pool) = runs.pool.take() else { return false };
        let before = runs.finished();
        let mut effects = pool.drive(Job::Charts, runs, event);
        let changed = runs.finished() != before || !runs.is_running();
        if runs.is_running() {
            runs.pool = Some(pool);
        } else {
            effects.push(Effect::DismissWorkers(Job::Charts));
        }
        self.effects.append(&mut effects);
        changed
    }

    /// Where most runs of the shown scenario are in its charts, if that is known.
    pub fn bands(&self) -> Option<Rc<Bands>> {
        let runs = self.search.charts.as_ref()?;
        let bands = runs.bands.as_ref()?;
        runs.are_of(self.panes.active().session.scenario()).then(|| Rc::clone(bands))
    }
}
