//! Plays in the sandboxes as a user does.

use crate::command::{Command, Edit};
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::pane::Pane;
use crate::playback::SPEEDS;
use crate::sandbox::controls::{Button, Controls};
use crate::sandbox::transcript;
use crate::stage::Stage;
use crate::testing::visit;
use crate::update::{settle, update};
use kernel::action::Action;
use kernel::time::{Duration, Time};
use scenario::sandbox::Declaration;

/// So many buttons for requests fit into the row, beside those for the traffic and the settings.
const BUTTONS_MAX: usize = 4;

fn open_in(browser: Browser, fragment: &str) -> Model {
    let mut model = Model::open(&visit(fragment), browser);
    model.finish_opening();
    settle(&mut model, true, false);
    assert!(model.notices.is_empty(), "{fragment}: {}", model.notices[0].text);
    model
}

fn open(pattern: &str) -> Model {
    open_in(Browser::still(), &format!("#{pattern}/sandbox"))
}

fn now(model: &Model) -> Time {
    model.panes.active().session.now()
}

fn waiting(model: &Model) -> usize {
    waiting_in(model.panes.active())
}

/// The number of requests and statements that have no response at the cursor.
fn waiting_in(pane: &Pane) -> usize {
    let position = pane.session.run().position();
    pane.sandbox.tracker.requests.iter().filter(|request| request.waits_at(position)).count()
}

/// Carries out a command that has to be valid, and returns the sentence about the latest request.
fn act(model: &mut Model, command: Command) -> String {
    update(model, command.clone());
    while model.is_seeking() {
        update(model, Command::Frame(0.0));
    }
    let errors: Vec<&str> =
        model.notices.iter().filter(|notice| notice.alert).map(|notice| &*notice.text).collect();
    assert!(errors.is_empty(), "{command:?}: {errors:?}");
    model.panes.active().sandbox.response.clone()
}

fn type_action(model: &mut Model, text: &str) -> String {
    act(model, Command::Edit(Edit::ActFromText(text.into())))
}

fn enter(model: &mut Model, input: &str) -> String {
    type_action(model, &format!("input {input}"))
}

fn press(model: &mut Model, button: &Button) -> String {
    act(model, Command::Edit(Edit::Act(Action::Input(button.node, button.input.clone()))))
}

fn set(model: &mut Model, key: &'static str, value: &str) {
    act(model, Command::Edit(Edit::Param(key, value.into())));
}

fn controls_with(model: &Model, declaration: &Declaration) -> Controls {
    let session = &model.panes.active().session;
    Controls::of(session.scenario(), declaration, session.info(), &session.frame().nodes)
}

fn controls(model: &Model) -> Controls {
    controls_with(
        model,
        model.panes.active().sandbox.declaration.as_ref().expect("it is a sandbox"),
    )
}

fn labels(controls: &Controls) -> Vec<String> {
    controls.buttons.iter().map(Button::label).collect()
}

/// The transcript, with a line for each step.
fn steps(model: &Model) -> Vec<String> {
    let pane = model.panes.active();
    let line = |step: transcript::Step| {
        format!("{} {}: {}", pane.names().of(step.node), step.statement, step.result)
    };
    transcript::steps(pane).into_iter().map(line).collect()
}

/// The caption, which has the figure's sentence after the response.
fn caption(model: &Model) -> &str {
    &model.panes.active().narration.caption().text
}

#[test]
fn every_sandbox_is_quiet_and_each_of_its_controls_works() {
    for entry in catalogue::loaded() {
        let id = entry.info.id;
        let mut model = open(id);
        let Controls { buttons, settings } = controls(&model);
        let declaration = Declaration::of(entry);
        assert!(
            Stage::of(entry).is_design() || !declaration.is_empty(),
            "{id} declares no sandbox"
        );
        assert!(
            declaration.is_empty() || declaration.lines("setting").count() == settings.len(),
            "{id}"
        );
        let unconditional = declaration.lines("request").filter(|line| !line.contains(" when "));
        assert!(unconditional.count() <= buttons.len(), "{id}");
        assert!(!buttons.is_empty() || !settings.is_empty(), "{id}");

        let opened_at = now(&model);
        act(&mut model, Command::Seek(Time::ZERO + Duration::secs(9)));
        let session = &model.panes.active().session;
        assert!(session.run().workload().is_empty() && session.scenario().notes.is_empty(), "{id}");
        assert!(session.verdicts().is_empty(), "{id}");
        assert_eq!(super::address(session), Some(format!("#{id}/sandbox")));

        // A button can need the one before it, such as Recover, or be too late after it, such as a second proposal.
        let mut model = open(id);
        act(&mut model, Command::Seek(opened_at));
        for button in &buttons {
            let mut response = press(&mut model, button);
            if response.contains("no effect") {
                response = press(&mut open(id), button);
            }
            // The report of one incident holds its transaction open for longer than a request is played.
            if Stage::of(entry).is_design() && waiting(&model) > 0 {
                let later = now(&model) + Duration::secs(60);
                act(&mut model, Command::Seek(later));
            }
            assert!(
                response.contains(&button.label()) && !response.contains("no effect"),
                "{id}: {response}"
            );
            assert_eq!(waiting(&model), 0, "{id}: {response}");
        }

        let mut model = open(id);
        act(&mut model, Command::Seek(Time::ZERO));
        for setting in &settings {
            for value in setting.values.iter().chain([&setting.value]) {
                set(&mut model, setting.param.key, &value.to_string());
                assert!(controls(&model).buttons.len() <= BUTTONS_MAX, "{id} with {value}");
            }
        }
    }
}

#[test]
fn a_client_that_is_cut_off_gets_no_response() {
    for entry in catalogue::loaded() {
        let mut model = open(entry.info.id);
        let Some(button) = controls(&model).buttons.into_iter().next() else { continue };
        let pane = model.panes.active();
        let is_client = observer::story::is_client(pane.session.run(), button.node);
        let others = pane.names().ids().filter(|node| *node != button.node).collect();
        act(
            &mut model,
            Command::Edit(Edit::Act(Action::Partition(vec![vec![button.node], others]))),
        );

        let response = press(&mut model, &button);
        assert!(response.contains(&button.label()), "{}: {response}", entry.info.id);
        assert_eq!(
            waiting(&model),
            usize::from(
                response.ends_with("waits for a response") || response.ends_with("is queued")
            ),
            "{response}"
        );
        let is_served =
            ["succeeded", "returned", "got a response"].iter().any(|word| response.contains(word));
        assert!(!is_client || !is_served, "{}: {response}", entry.info.id);
    }
}

#[test]
fn a_request_waits_without_a_majority_and_the_next_one_queues() {
    let mut model = open("raft");
    assert!(enter(&mut model, "c0 put x=5").starts_with("“Write x=5” at c0 succeeded after "));
    assert!(enter(&mut model, "c0 get x").starts_with("“Read x” at c0 returned 5 after "));
    assert!(
        caption(&model).starts_with("“Read x” at the client returned 5"),
        "{}",
        caption(&model)
    );

    type_action(&mut model, "crash n0 n1 n2");
    assert_eq!(enter(&mut model, "c0 put x=6"), "“Write x=6” at c0 waits for a response");
    assert_eq!(enter(&mut model, "c0 get x"), "“Read x” at c0 is queued");
    assert_eq!(waiting(&model), 2);

    type_action(&mut model, "restart n0");
    assert!(enter(&mut model, "c0 get y").starts_with("“Read y” at c0 returned no value"));
    assert_eq!(waiting(&model), 0);
    assert!(model.panes.active().session.document().branches.is_empty());
}

#[test]
fn a_request_to_a_paused_or_crashed_node_says_so() {
    let mut model = open("raft");
    type_action(&mut model, "pause c0");
    assert_eq!(enter(&mut model, "c0 get x"), "“Read x” at c0 is queued");
    assert_eq!(type_action(&mut model, "resume c0"), "“Read x” at c0 waits for a response");
    assert_eq!(
        type_action(&mut model, "crash c0"),
        "“Read x” at c0 has no response, because c0 crashed"
    );
    assert!(
        enter(&mut model, "c0 get y").ends_with("had no effect: c0 is down and receives nothing")
    );
    assert_eq!(waiting(&model), 0);
}

#[test]
fn a_request_succeeds_only_when_all_of_it_has() {
    let response = enter(&mut open("fencing"), "w0 update");
    assert!(response.starts_with("“Lock and write” at w0 succeeded"), "{response}");

    let mut model = open("fencing");
    type_action(&mut model, "crash s0");
    let response = enter(&mut model, "w0 update");
    assert!(
        response.starts_with("“Lock and write” at w0") && !response.contains("succeeded"),
        "{response}"
    );
}

#[test]
fn a_burst_counts_its_outcomes() {
    let response = enter(&mut open("rate-limiter"), "c0 burst 20");
    assert!(
        response.contains(" succeeded and ") && response.ends_with(" were rejected"),
        "{response}"
    );
}

#[test]
fn the_same_input_is_named_after_the_button_that_made_it() {
    let mut model = open("idempotency");
    assert!(enter(&mut model, "c0 pay 1").starts_with("“Make payment 1”"));
    assert!(enter(&mut model, "c0 pay 1").starts_with("“Repeat payment 1”"));
}

#[test]
fn an_input_that_was_never_handled_does_not_take_the_outcome_of_the_next() {
    let mut model = open("raft");
    for action in ["pause c0", "input c0 put x=1", "crash c0", "input c0 put x=2", "restart c0"] {
        type_action(&mut model, action);
    }
    assert!(enter(&mut model, "c0 get x").starts_with("“Read x” at c0 returned no value"));
    assert_eq!(waiting(&model), 0);
}

#[test]
fn a_replica_that_is_cut_off_does_not_wait() {
    let mut model = open("crdt");
    type_action(&mut model, "partition n0 | n1 n2");
    assert_eq!(enter(&mut model, "n0 add A"), "“Add A” at n0 succeeded");
}

#[test]
fn a_request_plays_visibly_and_the_next_one_follows_it() {
    let mut model = open_in(Browser { reduced_motion: false, ..Browser::still() }, "#raft/sandbox");
    let begun = now(&model);
    assert!(!model.playback.is_playing());
    assert_eq!(enter(&mut model, "c0 put x=1"), "“Write x=1” at c0 waits for a response");
    assert!(model.playback.is_playing() && now(&model) == begun);

    assert_eq!(enter(&mut model, "c0 get x"), "“Read x” at c0 waits for a response");
    assert_eq!(waiting(&model), 1);
    let frames = (0..200).take_while(|frame| {
        update(&mut model, Command::Frame(f64::from(*frame) * 16.0));
        model.playback.is_playing()
    });
    assert!((20..160).contains(&frames.count()));
    assert!(
        caption(&model).contains("returned 1")
            && model.playback.rate() == SPEEDS[model.playback.speed()].0,
        "{}",
        caption(&model)
    );
}

#[test]
fn a_sandbox_waits_for_the_first_request_unless_its_pattern_runs_by_itself() {
    let moving = || Browser { reduced_motion: false, ..Browser::still() };
    assert!(open_in(moving(), "#lease/sandbox").playback.is_playing());

    let mut model = open_in(moving(), "#raft");
    update(&mut model, Command::OpenStoryById("redis-lock", "sandbox"));
    assert!(!model.playback.is_playing() && now(&model) == Time::ZERO);
    enter(&mut model, "w0 increment");
    assert!(model.panes.active().session.document().branches.is_empty());
}

#[test]
fn a_fault_on_the_way_blocks_a_request_that_plays() {
    let mut model = open_in(Browser { reduced_motion: false, ..Browser::still() }, "#raft/sandbox");
    enter(&mut model, "c0 put x=1");
    type_action(&mut model, "crash n0 n1 n2");
    for frame in 0..200 {
        update(&mut model, Command::Frame(f64::from(frame) * 16.0));
    }
    assert!(!model.playback.is_playing() && waiting(&model) == 1, "{}", caption(&model));
}

#[test]
fn a_request_in_a_comparison_is_answered_on_both_sides() {
    let mut model = open("raft");
    let slow = "faultline 1\npattern raft request_every=0ms\nnetwork latency=40ms\n";
    act(&mut model, Command::Comparison(ComparisonCommand::Open(CompareWith::Text(slow.into()))));
    enter(&mut model, "c0 put x=1");
    let responses: Vec<&str> = model.panes.iter().map(|pane| &*pane.sandbox.response).collect();
    assert!(model.panes.are_two() && responses[1].contains("succeeded"), "{responses:?}");
    assert!(model.panes.iter().all(|pane| waiting_in(pane) == 0));
}

#[test]
fn a_request_in_a_story_runs_among_those_of_the_workload() {
    let mut model = open_in(Browser::still(), "#raft&t=0.7s");
    assert!(enter(&mut model, "c0 put w=7").starts_with("“Write w=7” at c0 succeeded"));
    assert!(enter(&mut model, "c0 get w").starts_with("“Read w” at c0 returned 7"));
}

#[test]
fn a_button_counts_and_repeats_the_latest_node_and_key() {
    let mut model = open("quorum");
    assert_eq!(labels(&controls(&model)), ["Write x=1", "Read x"]);
    enter(&mut model, "c1 put y=7");
    assert_eq!(labels(&controls(&model)), ["Write y=8", "Read x"]);
    assert_eq!(model.panes.active().names().of(controls(&model).buttons[0].node), "c1");

    let effects = update(&mut model, Command::Undo);
    assert_eq!(labels(&controls(&model)), ["Write x=1", "Read x"]);
    assert!(effects.contains(&Effect::SetFragment(Some("#quorum/sandbox".into()))));
}

#[test]
fn a_pattern_that_declares_nothing_offers_its_first_inputs_and_parameters() {
    let mut model = open("multi-paxos");
    let derived = controls_with(&model, &Declaration::default());
    assert_eq!(labels(&derived), ["Put x=1", "Get x"]);
    assert_eq!(
        derived.settings.iter().map(|setting| setting.param.key).collect::<Vec<_>>(),
        ["servers", "clients"]
    );
    assert!(press(&mut model, &derived.buttons[0]).contains("at c0 succeeded"));
}

#[test]
fn a_sandbox_keeps_its_consoles_under_another_title() {
    let mut model = open("isolation");
    let effects = update(&mut model, Command::Edit(Edit::Title("Mine".into())));
    let link = effects.into_iter().find_map(|effect| match effect {
        Effect::SetFragment(link) => link,
        _ => None,
    });
    assert!(open_in(Browser::still(), &link.expect("a link")).panes.active().has_consoles());
    assert!(!open_in(Browser::still(), "#isolation").panes.active().has_consoles());
}

#[test]
fn transactions_that_are_typed_one_after_the_other_are_serial() {
    let mut model = open("isolation");
    set(&mut model, "level", "snapshot");
    enter(&mut model, "c0 get x y, put x=0, commit");
    enter(&mut model, "c1 get x y, put y=0, commit");
    assert_eq!(steps(&model)[2..4], ["c0 commit: committed", "c1 get x y: x=0 y=20"]);
    assert!(model.panes.active().session.verdicts().is_empty());
}

#[test]
fn a_write_skew_by_hand_is_prevented_at_the_next_level() {
    let mut model = open("isolation");
    set(&mut model, "level", "snapshot");
    for input in ["c0 get x y", "c1 get x y", "c0 put x=0", "c1 put y=0", "c0 commit", "c1 commit"]
    {
        enter(&mut model, input);
    }
    assert!(caption(&model).contains("Write skew"), "{}", caption(&model));

    set(&mut model, "level", "serializable");
    assert!(steps(&model)[5].starts_with("c1 commit: aborted: "), "{:?}", steps(&model));
    assert!(model.panes.active().session.verdicts().is_empty());
}

#[test]
fn a_statement_blocks_on_a_lock_and_resumes_with_a_lost_update() {
    let mut model = open("isolation");
    for input in ["c0 get x", "c1 get x", "c0 put x=11"] {
        enter(&mut model, input);
    }
    assert_eq!(enter(&mut model, "c1 put x=12"), "“put x=12” at c1 is blocked");
    enter(&mut model, "c1 commit");
    assert_eq!(steps(&model)[3..], ["c1 put x=12: blocked", "c1 commit: queued"]);
    assert_eq!(waiting(&model), 2);

    enter(&mut model, "c0 commit");
    let resumed = [
        "c1 put x=12: blocked",
        "c0 commit: committed",
        "c1 put x=12: resumed: x=12",
        "c1 commit: committed",
    ];
    assert_eq!(steps(&model)[3..], resumed);
    assert_eq!(waiting(&model), 0);
    assert!(caption(&model).contains("Lost update"), "{}", caption(&model));
}

#[test]
fn an_aborted_transaction_skips_its_statements_even_if_messages_are_duplicated() {
    let mut model = open("isolation");
    let network = model.panes.active().session.scenario().setup.network;
    let duplication = kernel::action::Ppm::ONE;
    act(
        &mut model,
        Command::Edit(Edit::Network(kernel::action::LinkSettings { duplication, ..network })),
    );
    for input in
        ["c0 put x=1", "c1 put y=2", "c0 put y=3", "c1 put x=4", "c1 get x, rollback, get y"]
    {
        enter(&mut model, input);
    }
    let expected = [
        "c0 put y=3: blocked",
        "c1 put x=4: aborted: deadlock",
        "c0 put y=3: resumed: y=3",
        "c1 get x: skipped",
        "c1 rollback: rolled back",
        "c1 get y: y=20",
    ];
    assert_eq!(steps(&model)[2..], expected);
}
