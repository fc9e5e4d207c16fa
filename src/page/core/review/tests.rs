//! A review in the page, with workers that answer in turn.

use std::collections::VecDeque;

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::reruns::Question;
use crate::reruns::command::RerunsCommand;
use crate::review::command::ReviewCommand;
use crate::review::crew::Status;
use crate::review::shown::{FaultTable, ReviewPanel};
use crate::review::update::REVIEWER;
use crate::search::command::SearchCommand;
use crate::startup::update::StartupSources;
use crate::testing::{link_to, open_from, parse, setting};
use crate::update::update;
use crate::views::View;
use crate::workers::messages::Response;
use crate::workers::pool::{Job, PAGE, WorkerEvent};
use crate::workers::task::Task;
use crate::workers::testing::transmit;
use review::faults::Mode;
use review::findings::{Basis, Harm};
use review::stages::Review;
use scenario::Scenario;

/// While pay is slow, the retry charges again.
const DESIGN: &str = "faultline 3
pattern design
load users every 200ms
  do api.order
service api
  on order: pay.charge
service pay
  on charge: fact charged; work 10ms
edge users -> api timeout=2s
edge api -> pay timeout=100ms retries=1
promise charged at most once
at 1s input pay latency 150ms
until 3s
";

/// A page, and the events that its workers have yet to report.
pub struct Page {
    pub model: Model,
    events: VecDeque<(Job, WorkerEvent)>,
    /// The ids of the workers that the browser starts.
    workers: Vec<u32>,
}

impl Page {
    fn open(workers: Vec<u32>) -> Page {
        Page::at(Some(link_to(DESIGN)), workers)
    }

    pub fn with(text: &str) -> Page {
        Page::at(Some(link_to(text)), vec![0, 1])
    }

    /// A page whose review has all its findings.
    pub fn reviewed(text: &str) -> Page {
        let mut page = Page::with(text);
        page.press(Command::View(View::Compare));
        page.finish_findings();
        page
    }

    /// The fragment that Share copies.
    pub fn link(&mut self) -> String {
        self.press(Command::Share);
        let address = self.model.sharing.shared().expect("a link").addresses[0].clone();
        self.press(Command::Escape);
        scenario::link::fragment(&address).expect("a fragment").into()
    }

    /// The page of someone who gets that.
    pub fn shared(&mut self) -> Page {
        Page::at(Some(self.link()), vec![0])
    }

    /// This tab after a reload.
    pub fn reloaded(&mut self) -> Page {
        self.model.show_address();
        self.model.remember_tab();
        let mut sources = StartupSources::default();
        for effect in std::mem::take(&mut self.model.effects) {
            match effect {
                Effect::SetFragment(fragment) => sources.fragment = fragment,
                Effect::RememberTab(tab) => sources.tab = Some(tab),
                _ => {}
            }
        }
        Page::of(&sources, vec![0])
    }

    pub fn at(fragment: Option<String>, workers: Vec<u32>) -> Page {
        Page::of(&StartupSources { fragment, stored: Vec::new(), tab: None }, workers)
    }

    fn of(sources: &StartupSources, workers: Vec<u32>) -> Page {
        let mut model = open_from(sources);
        model.reviewer = Some(&REVIEWER);
        let mut page = Page { model, events: VecDeque::new(), workers };
        page.press(Command::Frame(0.0));
        page
    }

    pub fn press(&mut self, command: Command) {
        for effect in update(&mut self.model, command) {
            match effect {
                Effect::StartWorkers(job, most) => {
                    self.events.retain(|it| it.0 != job);
                    let ids: Vec<u32> = self.workers.iter().copied().take(most).collect();
                    self.events.push_back((job, WorkerEvent::Started(ids.clone())));
                    let ready = |id| (job, WorkerEvent::Responded(id, Response::Ready));
                    self.events.extend(ids.into_iter().map(ready));
                }
                Effect::AskWorker(job, id, request) => {
                    let request = transmit(request);
                    let response = Task::begin(request).expect("it is valid").work(&|| false);
                    let response = transmit(response);
                    self.events.push_back((job, WorkerEvent::Responded(id, response)));
                }
                Effect::DismissWorkers(job) => self.events.retain(|it| it.0 != job),
                _ => {}
            }
        }
    }

    pub fn review(&mut self, command: ReviewCommand) {
        self.press(Command::Review(command));
    }

    /// Delivers at most so many events.
    pub fn work(&mut self, most: usize) {
        for _ in 0..most {
            let Some((job, event)) = self.events.pop_front() else { return };
            match job {
                Job::Search => self.press(Command::Search(SearchCommand::Workers(event))),
                _ => self.review(ReviewCommand::Workers(job, event)),
            }
        }
    }

    pub fn finish_findings(&mut self) {
        self.press(Command::View(View::Compare));
        while self.panel().faults.as_ref().is_none_or(|table| table.status != Status::Done) {
            assert!(!self.events.is_empty());
            self.work(1);
        }
    }

    pub fn set(&mut self, block: &str, key: &str, value: &str) {
        self.press(Command::Design(setting(block, key, value)));
    }

    fn experiments(&self) -> &Review {
        let study = self.model.review.study.as_ref().expect("a design");
        &study.faults.as_ref().expect("a table").work
    }

    pub fn panel(&self) -> &ReviewPanel {
        self.model.review.panel.as_ref().expect("a design is open")
    }

    pub fn table(&self) -> &FaultTable {
        self.panel().faults.as_ref().expect("a table")
    }

    pub fn document(&self) -> &Scenario {
        self.model.panes.active().session.document()
    }
}

#[test]
fn the_chain_comes_in_any_tab_and_goes_with_its_run() {
    let mut page = Page::open(vec![0, 1]);
    page.work(usize::MAX);
    let chain = page.model.panes.active().review.chain.clone().expect("a chain");
    assert!(page.panel().faults.is_none());
    page.press(Command::SeekEnd);
    let caption = page.model.panes.active().narration.caption();
    let (when, cause) = caption.text.split_once(" s: ").expect(&caption.text);
    assert!(when.starts_with("Why it broke at ") && cause == chain.cause, "{}", caption.text);
    page.press(Command::Edit(Edit::Remove(0)));
    assert!(page.model.panes.active().review.chain.is_none());
    page.work(usize::MAX);
    assert!(page.model.panes.active().review.chain.is_none());
}

#[test]
fn recovery_has_a_chain_only_once_the_run_is_long_enough_to_be_stuck() {
    let mut page = Page::open(vec![0]);
    let without_promise =
        DESIGN.replace("promise charged at most once\n", "").replace("150ms", "5s");
    let scenario = parse(&without_promise);
    page.press(Command::Edit(Edit::Replace(scenario.into())));
    page.work(usize::MAX);
    assert!(page.model.panes.active().review.chain.is_none());
    page.press(Command::Seek(kernel::time::Time(15_000_000)));
    page.work(usize::MAX);
    assert_eq!(page.model.panes.active().review.chain.as_ref().map(|it| it.property), Some(0));
}

#[test]
fn a_chain_that_arrives_after_an_edit_is_not_shown() {
    let mut page = Page::open(vec![0]);
    page.work(2);
    page.press(Command::Edit(Edit::Remove(0)));
    while !page.events.is_empty() {
        page.work(1);
        assert!(page.model.panes.active().review.chain.is_none());
    }
}

#[test]
fn a_stopped_table_continues_and_stays_while_its_cells_are_opened() {
    let mut page = Page::open(vec![0, 1]);
    page.press(Command::Edit(Edit::Remove(0)));
    page.press(Command::View(View::Compare));
    page.work(24);
    page.review(ReviewCommand::Stop(Job::Faults));
    assert!(page.events.is_empty() && page.table().progress.is_some_and(|it| it.0 < it.1));
    page.review(ReviewCommand::Start(Job::Faults));
    page.work(usize::MAX);
    assert_eq!(page.table().status, Status::Done);
    assert!(page.table().findings.headline.ends_with("from 21 single faults."));
    let finding = page.table().findings.cards[0].cell.unwrap();
    page.review(ReviewCommand::Open(finding));
    assert!(page.model.panes.active().session.assessments()[1].result.is_broken());
    assert_eq!((page.document().branches.len(), &page.table().status), (0, &Status::Done));
    assert_eq!(&parse(&page.document().to_text()), page.document());
}

#[test]
fn a_review_that_loses_its_workers_repeats_the_interrupted_trials() {
    let mut page = Page::with(&without_fault());
    page.press(Command::View(View::Compare));
    page.work(24);
    while page.table().status != Status::Done {
        page.review(ReviewCommand::Stop(Job::Faults));
        page.review(ReviewCommand::Start(Job::Faults));
        // Three events set up the two workers, and the fourth is the outcome of one of their trials.
        page.work(4);
    }

    let uninterrupted = Page::reviewed(&without_fault());
    assert_eq!(page.experiments().findings(), uninterrupted.experiments().findings());
}

#[test]
fn a_finding_gets_its_cause_and_opens_its_run() {
    let mut page = Page::open(vec![0, 1]);
    page.press(Command::Edit(Edit::Remove(0)));
    page.press(Command::View(View::Compare));
    page.work(usize::MAX);
    let findings = &page.experiments().findings().expect("findings").list;
    assert!(findings.iter().all(|finding| finding.why.is_some()));
    assert_eq!(findings[0].harm, Harm::Data);

    page.review(ReviewCommand::Open(page.table().findings.cards[0].cell.unwrap()));
    assert_eq!(page.model.view(), View::Break);
    assert!(page.model.panes.active().session.assessments()[1].result.is_broken());
}

#[test]
fn the_chain_is_about_the_promise_of_the_opened_cell() {
    let mut page = Page::open(vec![0, 1]);
    let two_promises =
        DESIGN.replace("at 1s input pay latency 150ms", "promise 99% of users succeed");
    let scenario = parse(&two_promises);
    page.press(Command::Edit(Edit::Replace(scenario.into())));
    page.press(Command::View(View::Compare));
    page.work(usize::MAX);

    let table = page.experiments().table().expect("a table");
    let mut broken = (0..table.singles()).map(|experiment| table.broken_by(Some(experiment)));
    for cell in broken.find(|cells| cells.len() == 2).expect("a fault that breaks both") {
        page.review(ReviewCommand::Open(cell));
        // The chain comes first, and the search for fixes is not needed.
        while page.model.panes.active().review.chain.is_none() && !page.events.is_empty() {
            page.work(1);
        }
        let chain = page.model.panes.active().review.chain.as_ref();
        assert_eq!(chain.map(|chain| chain.property), cell.property);
    }
}

#[test]
fn the_capacity_is_measured_on_request_and_goes_with_its_design() {
    let mut page = Page::open(vec![0, 1]);
    page.press(Command::Edit(Edit::Remove(0)));
    page.press(Command::View(View::Compare));
    page.work(usize::MAX);
    assert!(page.panel().capacity.is_none());
    page.review(ReviewCommand::Start(Job::Capacity));
    page.work(usize::MAX);
    let capacity = page.panel().capacity.as_ref().expect("a capacity");
    assert!(capacity.status == Status::Done && capacity.plot.is_some() && !capacity.is_exceeded);

    let slower = parse(&DESIGN.replace("work 10ms", "work 5s"));
    page.press(Command::Edit(Edit::Typed(slower.into())));
    assert!(page.panel().capacity.is_none());
}

#[test]
fn a_map_of_loads_stays_while_its_cells_are_opened_and_goes_with_its_design() {
    let mut page = Page::open(Vec::new());
    page.press(Command::Reruns(RerunsCommand::Ask(Question::Map)));
    page.press(Command::Reruns(RerunsCommand::Open(0)));
    assert!(page.model.search.reruns.is_some());

    let slower = parse(&DESIGN.replace("work 10ms", "work 5s"));
    page.press(Command::Edit(Edit::Typed(slower.into())));
    assert!(page.model.panes.active().session.scenario().to_text().contains("work 5s"));
    assert!(page.model.search.reruns.is_none());
}

#[test]
fn the_page_itself_never_does_the_work() {
    let mut page = Page::open(vec![PAGE]);
    page.press(Command::View(View::Compare));
    page.work(usize::MAX);
    assert!(matches!(&page.table().status, Status::Failed(it) if it.contains("web workers")));
}

fn without_fault() -> String {
    DESIGN.replace("at 1s input pay latency 150ms\n", "")
}

#[test]
fn an_edit_starts_the_review_again_and_a_pin_or_an_undo_does_not() {
    let mut page = Page::reviewed(&without_fault());
    let singles = |page: &Page| page.experiments().table().expect("a table").singles();
    page.set("api", "pin", "300,200");
    assert!(page.document().to_text().contains("pin=300,200"));
    assert!(page.table().status == Status::Done);

    page.set("api", "replicas", "2");
    assert!(page.panel().faults.is_none());
    page.finish_findings();
    assert!(singles(&page) > 21);

    page.press(Command::Undo);
    assert_eq!((&page.table().status, singles(&page)), (&Status::Done, 21));
}

#[test]
fn an_answer_makes_a_possible_finding_certain_or_removes_it() {
    let guessed = "faultline 3\npattern design\nload users every 100ms\n  do api.get\n\
        service api\n  on get: ads.get\nservice ads\n  on get: work 1ms\n\
        edge api -> ads timeout=100ms assumed=call\npromise 99% of users succeed\n";
    let basis_for_ads = |page: &Page| {
        let mut findings = page.experiments().findings().expect("findings").unfolded().into_iter();
        findings.find(|finding| finding.blocks.contains(&2)).map(|finding| finding.basis)
    };

    let mut page = Page::reviewed(guessed);
    for (choice, stays) in [(0, true), (1, false)] {
        assert_eq!(basis_for_ads(&page), Some(Basis::Depends));
        let answer = &page.panel().questions[0].choices[choice].answer;
        page.review(ReviewCommand::Answer(answer.clone()));
        page.finish_findings();
        assert!(page.panel().questions.is_empty());
        assert_eq!(basis_for_ads(&page).is_some(), stays);
        page.press(Command::Undo);
    }
}

#[test]
fn questions_are_answered_in_a_row_without_waiting_for_the_review() {
    let mut page = Page::reviewed(
        "faultline 3\npattern design\nload users every 100ms\n  do api.get\n\
        service api\n  on get: ads.get; tax.get\nservice ads\n  on get: work 1ms\nservice tax\n  on get: work 1ms\n\
        edge api -> ads timeout=100ms assumed=call\nedge api -> tax timeout=100ms assumed=call\n\
        promise 99% of users succeed\n",
    );
    for left in [1, 0] {
        page.review(ReviewCommand::Answer(page.panel().questions[0].choices[0].answer.clone()));
        assert_eq!(page.panel().questions.len(), left);
    }
    assert!(!page.document().to_text().contains("assumed="));
}

#[test]
fn the_story_is_reviewed_as_written_whatever_is_opened_or_done_on_the_stage() {
    let story = |page: &Page| {
        let table = page.experiments().table().expect("a table");
        let mut cells = (0..table.singles()).filter_map(|index| table.cell(Some(index), None));
        let cell = cells.find(|cell| table.faults(cell.experiment)[0].mode == Mode::Story)?;
        let mut actions = table.example(&cell)?.0.setup.actions;
        actions.retain(|timed| !matches!(&timed.action, kernel::action::Action::Input(_, text) if text == "stop"));
        Some((cell, actions.len()))
    };
    for (text, actions) in [(DESIGN.into(), Some(1)), (without_fault(), None)] {
        let mut page = Page::reviewed(&text);
        let finding = page.table().findings.cards[0].cell.unwrap();
        for command in [
            Command::Review(ReviewCommand::Open(story(&page).map_or(finding, |(cell, _)| cell))),
            Command::Review(ReviewCommand::Open(finding)),
            Command::ShowBranch(scenario::BranchId::Trunk),
            Command::Seek(kernel::time::Time(8_000_000)),
            Command::Edit(Edit::ActFromText("crash pay".into())),
        ] {
            page.press(command);
            assert_eq!(page.table().status, Status::Done);
        }
        page.set("api", "pin", "300,200");
        assert_eq!(page.table().status, Status::Done);

        page.set("api", "replicas", "2");
        page.finish_findings();
        assert_eq!(story(&page).map(|(_, actions)| actions), actions);
    }

    let mut page = Page::reviewed(DESIGN);
    page.press(Command::Edit(Edit::Remove(0)));
    page.finish_findings();
    assert_eq!(story(&page), None);
}

#[test]
fn the_recipient_of_a_link_sees_the_open_finding() {
    let promises = without_fault().replace("until", "promise 99% of users succeed\nuntil");
    let mut page = Page::reviewed(&promises);
    let cells: Vec<_> = page.table().findings.cards.iter().filter_map(|card| card.cell).collect();
    assert!(cells.len() > 1);
    for cell in cells {
        page.review(ReviewCommand::Open(cell));
        let recipient = page.shared();
        let [sent, got] = [&page, &recipient].map(|page| &page.model.panes.active().session);
        assert_eq!((got.finding(), got.question()), (cell.property, sent.question()));
        assert!(got.document().branches.is_empty() && !got.question().is_empty());
    }
}
