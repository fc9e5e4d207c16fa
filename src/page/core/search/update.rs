//! Searches for violations: sends requests to workers, takes in their answers, and shows the
//! result.

use std::ops::Range;
use std::rc::Rc;

use crate::effect::Effect;
use crate::model::Model;
use crate::onboarding::command::{OnboardingStep, TourCommand};
use crate::search::command::SearchCommand;
use crate::search::panel::{SearchPanel, Searching};
use crate::search::seed_queue::SLICE;
use crate::search::state::{SearchPhase, SearchState};
use crate::share::command::Copied;
use crate::workers::messages::Response;
use crate::workers::pool::{Job, WorkerEvent, WorkerPool};
use scenario::Scenario;
use scenario::link::Link;
use search::stretch::Stretch;

/// The minimum wall time between two renderings of the progress.
const DRAWN_MS: f64 = 100.0;

impl Model {
    /// Carries out a command for the search; true if the page has to be rendered.
    pub fn execute_search(&mut self, command: SearchCommand) -> bool {
        match command {
            SearchCommand::Schedules(typed) => self.search_panel().schedules = typed,
            SearchCommand::Lasts(typed) => self.search_panel().lasts = Some(typed),
            SearchCommand::Property(id) => self.search_panel().property = id,
            SearchCommand::Begin => {
                let scenario = Rc::clone(self.panes.active().session.scenario());
                let read = self.search.read(&scenario);
                self.search_panel().mistake = read.as_ref().err().cloned();
                if let Ok((base, count)) = read {
                    self.execute_tour(TourCommand::Done(OnboardingStep::Searched));
                    let property = self.search.property(&scenario).map(str::to_string);
                    let is_length_fixed = self.search.lasts.is_some();
                    self.begin_search(base, property, is_length_fixed, 0..count);
                }
            }
            SearchCommand::More => {
                if let Some(Searching { state, base, .. }) = self.search_panel().search.take() {
                    let Range { start, end } = state.seed_queue().seeds();
                    let seeds = end..end.saturating_add(end - start);
                    self.begin_search(base, state.property, state.is_length_fixed, seeds);
                }
            }
            SearchCommand::Stop => {
                self.search_panel().search.iter_mut().for_each(|it| {
                    (it.stopped, it.pool) = (true, None);
                });
                self.emit(Effect::DismissWorkers(Job::Search));
            }
            SearchCommand::Open => {
                let example = self.search.search.as_ref().and_then(|it| it.example.as_ref());
                if let Some(scenario) = example.map(|it| Rc::clone(&it.scenario)) {
                    // The scenario ends at the violation, where a note explains it.
                    let end = scenario.until;
                    self.open_counter_example(scenario, end);
                }
            }
            SearchCommand::Copy => {
                let example = self.search.search.as_ref().and_then(|it| it.example.as_ref());
                let Some(text) = example.map(|it| it.found.text.clone()) else { return false };
                match (Link { text, moment: None }).encode() {
                    Ok(fragment) => {
                        let fragment = scenario::checkpoints::add(&fragment, catalogue::loaded());
                        let address = format!("{}{fragment}", self.link_base());
                        self.emit(Effect::Copy(address, Copied::CounterExample));
                    }
                    Err(_) => return self.execute_search(SearchCommand::Copied(false)),
                }
            }
            SearchCommand::Copied(copied) => {
                self.search_panel().search.iter_mut().for_each(|it| it.copied = Some(copied));
            }
            SearchCommand::Workers(WorkerEvent::Started(ids)) => {
                let pool = WorkerPool::starting(ids);
                self.search_panel().search.iter_mut().for_each(|it| {
                    (it.workers, it.pool) = (pool.workers(), Some(pool.clone()));
                });
            }
            SearchCommand::Workers(event) => return self.receive(event),
        }
        true
    }

    /// The panel, to be changed. Rendered copies stay as they are.
    pub fn search_panel(&mut self) -> &mut SearchPanel {
        Rc::make_mut(&mut self.search.0)
    }

    /// Drops the all-clear of a finished search if the open design is no longer the searched one.
    pub fn drop_outdated_search(&mut self) {
        let design = &self.panes.active().session.scenario().setup.statements;
        let is_outdated = self.search.search.as_ref().is_some_and(|search| {
            let is_all_clear = search.pool.is_none() && search.example.is_none();
            is_all_clear && !scenario::pins::same_design(&search.base.setup.statements, design)
        });
        if is_outdated {
            self.search_panel().search = None;
        }
    }

    /// Starts a search with these seeds.
    fn begin_search(
        &mut self,
        base: Scenario,
        property: Option<String>,
        is_length_fixed: bool,
        seeds: Range<u64>,
    ) {
        let slices =
            usize::try_from((seeds.end - seeds.start).div_ceil(SLICE)).unwrap_or(usize::MAX);
        let mut state = SearchState::new(base.to_text(), property, seeds);
        state.is_length_fixed = is_length_fixed;
        let stretch = Stretch::of(&base, is_length_fixed.then_some(base.until));
        self.search_panel().search = Some(Searching {
            state,
            pool: None,
            workers: 0,
            base,
            stretch,
            stopped: false,
            began_ms: None,
            lasted_ms: 0.0,
            drawn_ms: 0.0,
            example: None,
            copied: None,
        });
        self.emit(Effect::StartWorkers(Job::Search, slices));
    }

    /// Handles a message about the workers, and sends new requests to idle ones; true if the page
    /// has to be rendered.
    fn receive(&mut self, event: WorkerEvent) -> bool {
        let now = (self.browser.clock)();
        let Some(search) = &mut self.search_panel().search else { return false };
        let Some(pool) = &mut search.pool else { return false };
        let state = &mut search.state;
        let phase = std::mem::discriminant(state.phase());
        if let WorkerEvent::Responded(_, response) = &event {
            if *response == Response::Ready {
                search.began_ms.get_or_insert(now);
            }
            if *state.phase() == SearchPhase::Trying {
                search.lasted_ms = now - search.began_ms.unwrap_or(now);
            }
        }
        let mut effects = pool.drive(Job::Search, state, event);
        search.workers = pool.workers();

        let turned = phase != std::mem::discriminant(state.phase());
        if !state.is_running() {
            search.pool = None;
            effects.push(Effect::DismissWorkers(Job::Search));
        }
        let drawn = turned || now - search.drawn_ms >= DRAWN_MS;
        if drawn {
            search.drawn_ms = now;
            search.prepare_example();
        }
        self.effects.append(&mut effects);
        drawn
    }
}
