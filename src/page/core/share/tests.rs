//! A link of another engine says from when its run differs, flags its notes, and offers the release
//! that made it. An export without content is refused.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::notes::outdated::Outdated;
use crate::present::command::PresentCommand;
use crate::share::command::{Copied, CopyTarget, ShareCommand, ShareTab};
use crate::share::export_file::EXPORTER;
use crate::share::releases::ReleaseOffer;
use crate::testing::{link_to, visit};
use crate::update::{settle, update};
use kernel::REVISION;

const STORY: &str =
    "faultline 1\npattern raft\nseed 1\nat 1s note - Early\nat 3s note - Late\nuntil 4s\n";
const PREVIOUS: u32 = REVISION - 1;
const FLAGGED: Option<Outdated> = Some(Outdated::Unverified);

/// The page of a release, opened with a link, and the addresses that it fetches.
fn open(fragment: &str) -> (Model, Vec<String>) {
    let browser = Browser {
        embedded: scenario::link::is_embedded(fragment),
        address: "https://here/site/v/0.9.0/".into(),
        ..Browser::still()
    };
    let mut model = Model::open(&visit(fragment), browser);
    model.finish_opening();
    let mut effects = settle(&mut model, true, false);
    while model.panes.active().session.goal().is_some() {
        effects.extend(update(&mut model, Command::Frame(0.0)));
    }
    effects.extend(update(&mut model, Command::Frame(0.0)));
    let fetched = effects.into_iter().filter_map(|effect| match effect {
        Effect::FetchReleases(address) => Some(address),
        _ => None,
    });
    (model, fetched.collect())
}

/// The links to a time and to the start of the story, as the page shares them if the previous engine
/// gives the story the run of `run`.
fn shared(run: &str, at: &str) -> [String; 2] {
    let (mut model, _) = open(&format!("{}&t={at}", link_to(run)));
    update(&mut model, Command::Share);
    model.sharing.shared.expect("the dialog").addresses.map(|address| {
        let parameters = &address[address.find("&k=").expect("checkpoints")..];
        let parameters = parameters.replace(&format!("&k={REVISION}"), &format!("&k={PREVIOUS}"));
        link_to(STORY) + &parameters.replace(&format!("&e={REVISION}"), &format!("&e={PREVIOUS}"))
    })
}

fn diverging(at: &str) -> [String; 2] {
    shared(&STORY.replace("until", "at 2.5s crash n0\nuntil"), at)
}

fn message(model: &Model) -> &str {
    assert_eq!(model.notices.len(), 1, "{:?}", &*model.notices);
    &model.notices[0].text
}

#[test]
fn a_link_says_from_when_it_differs_whatever_time_it_opens() {
    let expected = format!(
        "This link was made with engine {PREVIOUS}, and this page has engine {REVISION}. The run is \
         the same until 2.4s and diverges by 2.6s, so notes after 2.4s may no longer be true."
    );
    for fragment in diverging("1s").into_iter().chain(diverging("3s")) {
        let (model, fetched) = open(&fragment);
        assert_eq!(message(&model), expected);
        assert_eq!(model.panes.active().overtaken.notes, [None, FLAGGED]);
        assert_eq!(fetched, ["https://here/site/releases.json"]);
    }
}

#[test]
fn a_link_to_a_distant_time_is_compared_on_arrival() {
    let (model, fetched) = open(&diverging("100s")[0]);
    assert!(message(&model).contains("in the first 10s, so its notes"), "{}", message(&model));
    assert_eq!((&model.panes.active().overtaken.notes[..], fetched.len()), (&[FLAGGED; 2][..], 1));
}

#[test]
fn another_engine_with_the_same_run_goes_unmentioned() {
    for fragment in shared(STORY, "2s") {
        let (model, fetched) = open(&fragment);
        assert_eq!((model.notices.len(), fetched.len()), (0, 0));
        assert_eq!(model.panes.active().overtaken.notes, [None, None]);
    }
}

#[test]
fn an_older_link_says_only_what_its_one_digest_shows() {
    let without_checkpoints = |[fragment, _]: [String; 2]| {
        fragment.split('&').filter(|it| !it.starts_with("k=")).collect::<Vec<_>>().join("&")
    };
    let (model, _) = open(&without_checkpoints(diverging("3s")));
    assert!(message(&model).contains("diverges at some point in the first 3s"));
    assert!(model.notices[0].alert && model.panes.active().overtaken.notes == [FLAGGED; 2]);
    let (model, _) = open(&without_checkpoints(diverging("2s")));
    assert!(message(&model).contains("the same until 2s and cannot be checked after that"));
    assert!(!model.notices[0].alert && model.panes.active().overtaken.notes == [None, FLAGGED]);
}

#[test]
fn the_newest_release_of_that_engine_is_offered_if_the_site_has_one() {
    let list = format!(
        r#"[{{"version":"0.9.0","engine":{REVISION}}},{{"version":"0.1.1","engine":{PREVIOUS},"new":[]}},
            {{"version":"0.1.0","engine":{PREVIOUS}}}]"#
    );
    let [plain, _] = diverging("3s");
    for fragment in [scenario::link::embedded(&plain), plain] {
        let offer = |list: Option<&str>| {
            let (mut model, _) = open(&fragment);
            update(&mut model, Command::Releases(list.map(str::to_string)));
            assert!(message(&model).contains(&format!("made with engine {PREVIOUS}")));
            model.notices[0].release.clone()
        };
        let address = format!("https://here/site/engine/{PREVIOUS}/{fragment}");
        let available = ReleaseOffer::Available { version: "0.1.1".into(), address };
        assert_eq!(offer(Some(&list)), Some(available));
        for useless in [None, Some("[]"), Some("<!doctype html>"), Some(&list[..20])] {
            assert_eq!(offer(useless), None, "{useless:?}");
        }
    }
}

#[test]
fn the_flags_stay_with_their_scenario_and_appear_on_slides() {
    let (mut model, _) = open(&diverging("3s")[0]);
    update(&mut model, Command::Edit(Edit::Title("Mine".into())));
    update(&mut model, Command::FragmentChanged(link_to(&STORY.replace("seed 1", "seed 2"))));
    assert_eq!(model.panes.active().overtaken.notes, [None, None]);
    update(&mut model, Command::Undo);
    update(&mut model, Command::Present(PresentCommand::Start));
    let slides = &model.present.as_ref().expect("a presentation").slides;
    let texts: Vec<&str> = slides.iter().map(|slide| slide.words.as_str()).collect();
    assert_eq!(texts, ["Mine", "Early", "May no longer be true: Late"]);
}

#[test]
fn before_the_first_request_there_is_no_history_to_export() {
    let (mut model, _) = open(&format!("{}&t=0.05s", link_to(STORY)));
    model.sharing.exporter = Some(&EXPORTER);
    let jepsen = EXPORTER.formats.iter().position(|format| format.id == "jepsen");
    update(&mut model, Command::Share);
    for command in [
        ShareCommand::Turn(ShareTab::Export),
        ShareCommand::Format(jepsen.expect("a format")),
        ShareCommand::TimeRange(1, "1ms".into()),
    ] {
        update(&mut model, Command::Sharing(command));
    }
    let file = model.sharing.shared.expect("the dialog").export_file;
    let refusal = file.and_then(Result::err).expect("a refusal");
    assert!(refusal.starts_with("The run records no operation of a client"), "{refusal}");
}

#[test]
fn a_link_that_changes_is_copied_again() {
    let (mut model, _) = open(&format!("{}&t=1s", link_to(STORY)));
    update(&mut model, Command::Share);
    for change in [
        ShareCommand::Slides(true),
        ShareCommand::FromStart(true),
        ShareCommand::Note("New".into()),
    ] {
        update(&mut model, Command::Sharing(ShareCommand::Copied(CopyTarget::Link, true)));
        let effects = update(&mut model, Command::Sharing(change));
        let shown = model.sharing.shared().expect("the dialog").address();
        assert!(effects.contains(&Effect::Copy(shown, Copied::Shared(CopyTarget::Link))));
        assert_eq!(model.sharing.copied(), None);
    }
}
