//! Opens each gallery card as a visitor does, and does what it invites: a drag with the pointer, or a press of a button.
//!
//! `drags.txt` has a paragraph for each card: its id, what its sources say must happen, the act (`drag` with the names of
//! nodes, or `press` with the label of a button), and words that the page `says` only after the act. If no number can tell
//! what users suffer without the safeguard, `harm` names the property whose violation is that harm.

use super::controls::Controls;
use super::faults;
use super::lesson::Lesson;
use crate::account::Tone;
use crate::architecture::tests::{drag, grip};
use crate::command::{Command, Edit};
use crate::gallery::find::SearchHit;
use crate::model::Model;
use crate::stage::pointer::Target;
use crate::startup::update::StartupSources;
use crate::testing::{open_from, seek};
use crate::update::update;
use catalogue::{CARDS, Card};
use kernel::ids::NodeId;
use kernel::time::Duration;
use view::geometry::point;

pub(crate) struct Expectation {
    pub id: &'static str,
    dragged: Vec<&'static str>,
    pressed: Option<&'static str>,
    words: &'static str,
    pub harm: Option<&'static str>,
}

pub(crate) fn expectations() -> impl Iterator<Item = Expectation> {
    include_str!("drags.txt").split("\n\n").map(|paragraph| {
        let line = |keyword| paragraph.lines().find_map(|line| line.strip_prefix(keyword));
        Expectation {
            id: paragraph.lines().next().unwrap(),
            dragged: line("drag ").unwrap_or_default().split_whitespace().collect(),
            pressed: line("press "),
            words: line("says ").unwrap(),
            harm: line("harm "),
        }
    })
}

pub(crate) fn press(card: &'static Card) -> Model {
    let mut model = open_from(&StartupSources::default());
    update(&mut model, SearchHit::of(card).command());
    model
}

pub(crate) fn card(id: &str) -> &'static Card {
    CARDS.iter().find(|card| card.id == id).expect(id)
}

/// Seeks instead of playing, by the simulated time that `seconds` of playback cover.
pub(crate) fn watch(model: &mut Model, seconds: f64) {
    let passed = Duration((seconds * model.playback.rate() * 1e6) as u64);
    let to = model.panes.active().session.now() + passed;
    seek(model, to);
}

pub(crate) fn headline(model: &Model) -> (Tone, String) {
    let headline = model.panes.active().account.headline.as_ref().unwrap();
    (headline.tone, format!("{}{}", headline.lead, headline.detail))
}

fn served(model: &Model) -> u64 {
    model.panes.active().account.report.as_ref().map_or(0, |report| report.service.succeeded)
}

/// Drags the nodes to the edge of the stage, or back to the others.
fn move_nodes(model: &mut Model, expected: &Expectation, is_away: bool) {
    if model.panes.active().stage().is_design() {
        let (index, at) = grip(model, expected.dragged[0]);
        let load = model.panes.active().names().of(NodeId(0)).to_string();
        let to = if is_away { at + point(0.0, 900.0) } else { grip(model, &load).1 };
        return drag(model, Target::NodeGroup(index), at, to);
    }

    for name in &expected.dragged {
        let node = &model.panes.active().names().find(name).expect(name);
        let layout = model.panes.active().picture.shown().clone();
        let from = layout.at(*node);
        // A second node joins the first one, and each returns to the side that it is not on.
        if let Some(group) = layout.groups.iter().find(|group| !group.contains(node)) {
            drag(model, Target::Node(*node), from, layout.at(group[0]) + point(10.0, 10.0));
        } else if is_away {
            // Some corner is far enough from all other nodes.
            let (right, bottom) = (layout.size.0 - 8.0, layout.size.1 - 8.0);
            let others = layout.drawn.iter().filter(|other| *other != node);
            let room = |at| {
                others.clone().map(|other| layout.at(*other).distance(at)).fold(f64::MAX, f64::min)
            };
            let corners = [(8.0, 8.0), (right, 8.0), (8.0, bottom), (right, bottom)]
                .map(|(x, y)| point(x, y));
            let to = corners.into_iter().max_by(|a, b| room(*a).total_cmp(&room(*b))).unwrap();
            drag(model, Target::Node(*node), from, to);
        }
    }
}

/// The buttons below the stage, by their labels.
fn buttons(model: &Model) -> Vec<(String, Command)> {
    let pane = model.panes.active();
    let (session, declaration) = (&pane.session, pane.sandbox.declaration.as_ref().unwrap());
    let nodes = &session.frame().nodes;
    let requests = Controls::of(session.scenario(), declaration, session.info(), nodes).buttons;
    let requests = requests.iter().map(|button| {
        let text = format!("input {} {}", nodes[button.node.index()].name, button.input);
        (button.label(), Command::Edit(Edit::ActFromText(text)))
    });
    let faults = faults::buttons(session.scenario(), declaration, session.now());
    let faults = faults.into_iter().map(|button| (button.label, Command::Inject(button.script)));
    faults.chain(requests).collect()
}

/// Does what the card invites, at the cursor. A button may skip ahead, and may schedule the end of its fault.
pub(crate) fn perform(model: &mut Model, expected: &Expectation) {
    let Some(pressed) = expected.pressed else { return move_nodes(model, expected, true) };
    let (_, command) =
        buttons(model).into_iter().find(|(label, _)| label == pressed).expect(pressed);
    update(model, command);
}

/// Watches for five seconds after a drag, and for as long as the longest script after a press.
fn watch_consequence(model: &mut Model, expected: &Expectation) {
    let seconds = if expected.pressed.is_some() { 3.5 / model.playback.rate() } else { 5.0 };
    watch(model, seconds);
}

/// Drags the nodes back, or presses the button that repairs the fault, if there is one.
fn repair(model: &mut Model, expected: &Expectation) {
    let pane = model.panes.active();
    let (session, declaration) = (&pane.session, pane.sandbox.declaration.as_ref().unwrap());
    let buttons = faults::buttons(session.scenario(), declaration, session.now());
    match buttons.into_iter().find(|button| button.is_repair) {
        Some(button) => _ = update(model, Command::Inject(button.script)),
        None if expected.pressed.is_none() => move_nodes(model, expected, false),
        None => {}
    }
}

/// Does what the card invites after `seconds` of playback, and repairs it when its consequence has been seen.
fn try_act(expected: &Expectation, seconds: f64) -> Result<(), String> {
    let caption = |model: &Model| model.panes.active().narration.caption().text.clone();
    let check = |is_right: bool, what: &str, model: &Model| {
        let place = format!("{} after {seconds} s", expected.id);
        let said = format!("{} / {}", headline(model).1, caption(model));
        is_right.then_some(()).ok_or_else(|| format!("{place}: {what}: {said}"))
    };
    let is_split = |model: &Model| !model.panes.active().session.frame().partition.is_empty();
    let invitation = expected.pressed.map_or("Drag ".into(), |label| format!("Press “{label}”"));
    let has_words = |model: &Model| {
        let chips = model.panes.active().account.chips.iter().map(|chip| chip.text.clone());
        chips.chain([headline(model).1, caption(model)]).any(|said| said.contains(expected.words))
    };

    let mut model = press(card(expected.id));
    watch(&mut model, seconds);
    let is_calm = !matches!(headline(&model).0, Tone::Warning | Tone::Harm) && !has_words(&model);
    check(is_calm, "not healthy", &model)?;
    check(caption(&model).starts_with(&invitation), "no invitation", &model)?;

    let was_serving = served(&model) > 0;
    perform(&mut model, expected);
    check(is_split(&model) || expected.pressed.is_some(), "no partition", &model)?;
    watch_consequence(&mut model, expected);
    check(has_words(&model), "no consequence", &model)?;
    check(!caption(&model).starts_with(&invitation), "still inviting", &model)?;

    let served_before = served(&model);
    repair(&mut model, expected);
    check(!is_split(&model), "not healed", &model)?;
    watch(&mut model, 15.0);
    let is_blocked = model.snapshot.blockages.iter().any(Option::is_some);
    check(!is_blocked && (served(&model) > served_before || !was_serving), "no recovery", &model)
}

fn check_acts(seconds: f64) {
    let wrong: Vec<String> =
        expectations().filter_map(|expected| try_act(&expected, seconds).err()).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_early_act_has_its_consequence_and_its_recovery() {
    check_acts(3.0);
}

#[test]
fn so_has_an_act_midway() {
    check_acts(11.0);
}

#[test]
fn so_has_a_late_act() {
    check_acts(30.0);
}

#[test]
fn the_lessons_lead_through_every_live_run() {
    let mut model = press(card("raft"));
    let mut visited = Vec::new();
    for _ in expectations() {
        let lesson = Lesson::of(model.panes.active()).expect("a lesson");
        assert!(
            lesson.sentence.ends_with('.') && lesson.sentence.chars().count() <= 135,
            "{lesson:?}"
        );
        visited.push(lesson.next.id);
        update(&mut model, lesson.open_next());
    }
    visited.sort_unstable();
    let mut all = Vec::from_iter(expectations().map(|expected| expected.id));
    all.sort_unstable();
    assert_eq!(visited, all);
}

#[test]
fn each_pattern_opens_a_live_run_at_its_own_address() {
    for card in CARDS {
        let model = press(card);
        let pane = model.panes.active();
        let is_expected = expectations().any(|expected| expected.id == card.id);
        assert_eq!(pane.is_live(), is_expected, "{}", card.id);
        assert!(is_expected || pane.stage().is_design(), "{}", card.id);

        if is_expected {
            assert_eq!(super::address(&pane.session), Some(format!("#{}/live", card.id)));
            assert_eq!(pane.live_speed(), Some(model.playback.speed()), "{}", card.id);
        }
    }
}

/// What the page says of each card: before the invited act, after it, and after the repair.
#[test]
fn the_acts_say_what_the_golden_file_has() {
    let mut said = String::new();
    for expected in expectations() {
        let mut model = press(card(expected.id));
        let mut tell = |model: &Model| {
            let pane = model.panes.active();
            said += &format!("{}: {}\n", expected.id, pane.account.headline.as_ref().unwrap());
            for chip in pane.account.chips.iter() {
                said +=
                    &format!("    [{}] {}\n", chip.mark.map_or("", |mark| mark.word()), chip.text);
            }
            if !pane.narration.caption().text.is_empty() {
                said += &format!("    {}.\n", pane.narration.caption().text);
            }
            for (number, event) in (1..).zip(&pane.arrows.explanation().events) {
                said += &format!("    {number} {}\n", event.sentence);
            }
        };

        watch(&mut model, 11.0);
        tell(&model);
        perform(&mut model, &expected);
        watch_consequence(&mut model, &expected);
        tell(&model);
        repair(&mut model, &expected);
        watch(&mut model, 15.0);
        tell(&model);
        said.push('\n');
    }

    compare_with_golden("sandbox/said.txt", &said);
}

pub(crate) fn compare_with_golden(file: &str, said: &str) {
    let path = format!("{}/{file}", env!("CARGO_MANIFEST_DIR"));
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::write(&path, said).unwrap();
    }
    let golden = std::fs::read_to_string(path).unwrap();
    let difference = said.lines().zip(golden.lines()).find(|(now, before)| now != before);
    assert!(said.lines().eq(golden.lines()), "{difference:#?}; UPDATE_GOLDEN=1 accepts it");
}
