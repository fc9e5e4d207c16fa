//! The traffic bar, in a page with workers.

use crate::command::{Command, Edit};
use crate::review::capacity::Ceiling;
use crate::review::command::ReviewCommand;
use crate::review::tests::Page;
use crate::traffic::bar::TrafficBar;
use crate::traffic::command::{TrafficChange, TrafficCommand};
use crate::workers::pool::Job;
use kernel::time::Time;
use language::quantity::Multiplier;

/// A design that serves at most 100 requests a second.
fn open(loads: &[&str]) -> Page {
    let loads: String = loads.iter().map(|load| format!("{load}\n  do api.get\n")).collect();
    let service = "service api workers=1\n  on get: work 10ms";
    Page::with(&format!("faultline 3\npattern design\n{loads}{service}\n"))
}

fn bar(page: &Page) -> TrafficBar {
    let pane = page.model.panes.active();
    TrafficBar::at(&pane.traffic, pane.session.now()).expect("a load")
}

fn change(page: &mut Page, change: TrafficChange) {
    page.review(ReviewCommand::Traffic(TrafficCommand::Change(change)));
}

fn multiply(page: &mut Page, percent: u32) {
    change(page, TrafficChange::Multiply(Multiplier(percent)));
}

fn measure(page: &mut Page) {
    page.review(ReviewCommand::Start(Job::Capacity));
    for _ in 0..1_000 {
        page.work(usize::from(bar(page).mark.is_none()));
    }
}

#[test]
fn all_loads_are_multiplied_and_a_link_keeps_that() {
    for (loads, doubled) in [
        (&["load a open 20/s", "load b every 100ms", "cron c every 1s"][..], "2× · 60/s"),
        (&["load a closed 5"], "2× · 10 users"),
        (&["load a open 1/s", "load b closed 1"], "2× · 2/s and 2 users"),
        (&["load a open 1/s ramp=9/s over 5s"], "2× · peak 18/s"),
    ] {
        let mut page = open(loads);
        multiply(&mut page, 200);
        assert_eq!([bar(&page).reading, bar(&page.shared()).reading], [doubled; 2]);
        page.press(Command::Undo);
        assert!(bar(&page).reading.starts_with("1×") && page.document().setup.actions.is_empty());
    }

    let page = open(&["cron c every 1s"]);
    assert_eq!(TrafficBar::at(&page.model.panes.active().traffic, Time::ZERO), None);
}

#[test]
fn a_slider_that_returns_leaves_no_action() {
    let mut page = open(&["load a open 20/s"]);
    for (percent, actions) in [(120, 1), (150, 1), (100, 0)] {
        page.press(Command::Edit(Edit::Traffic(TrafficChange::Multiply(Multiplier(percent)))));
        assert_eq!(page.document().setup.actions.len(), actions);
    }
}

#[test]
fn a_spike_returns_to_the_multiplier_and_does_not_add_up() {
    let mut page = open(&["load a open 2/s"]);
    multiply(&mut page, 200);
    assert_eq!(page.model.panes.active().session.now(), Time(2_000_000));
    for _ in 0..2 {
        change(&mut page, TrafficChange::Spike);
        assert_eq!((bar(&page).reading.as_str(), bar(&page).is_spiking), ("6× · 12/s", true));
    }
    page.press(Command::Seek(Time(7_000_000)));
    assert_eq!((bar(&page).reading.as_str(), bar(&page).is_spiking), ("2× · 4/s", false));
}

#[test]
fn the_mark_stays_with_the_traffic_and_goes_with_the_design() {
    let mut page = open(&["load a open 30/s"]);
    measure(&mut page);
    for (percent, holds) in [(250, true), (400, false)] {
        multiply(&mut page, percent);
        let TrafficBar { stops, stop, mark, ceiling, .. } = bar(&page);
        let thumb = (stop * 1_000 / (stops.len() - 1)) as u64;
        assert_eq!(mark.map(|mark| thumb < mark), Some(holds));
        assert!(
            matches!(ceiling, Ceiling::Measured(limit) if limit.label.starts_with("holds up to"))
        );
    }
    assert_eq!(page.model.panes.active().review.bottleneck(), Some(1));

    page.set("api", "assumed", "times");
    assert_eq!((bar(&page).ceiling, bar(&page).mark), (Ceiling::Unknown, None));
    measure(&mut page);
    let Ceiling::Measured(limit) = bar(&page).ceiling else { panic!("no capacity") };
    assert!(!limit.is_certain && limit.label.ends_with("as guessed"));
    assert_eq!(page.model.panes.active().review.bottleneck(), None);
}
