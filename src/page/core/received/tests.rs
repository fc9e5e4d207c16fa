//! Opens links to edited stories, sandboxes and branches, and reads their summaries.

use crate::command::{Command, Edit};
use crate::model::Model;
use crate::received::Place;
use crate::share::command::ShareCommand;
use crate::testing::{act, link_to, open};
use crate::update::update;
use kernel::time::Time;
use scenario::BranchId;

const COMMIT: &str = "#two-phase-commit/all-vote-yes&t=0s";

/// Opens a link to what an address shows, with a replacement in its text.
fn edited(address: &str, from: &str, to: &str) -> Model {
    let text = open(address).panes.active().session.opened().to_text();
    assert!(text.contains(from), "{text}");
    open(&link_to(&text.replace(from, to)))
}

fn changes(model: &Model) -> Vec<&str> {
    let summary = model.received().expect("a summary");
    summary.changes.iter().map(|change| change.text.as_str()).collect()
}

#[test]
fn a_plain_story_has_no_summary_even_after_an_edit() {
    for address in [COMMIT, "#raft/sandbox", "#payment"] {
        let mut model = open(address);
        assert!(model.received().is_none(), "{address}");
        update(&mut model, Command::Edit(Edit::Seed("77".into())));
        assert!(model.received().is_none(), "{address}");
    }
}

#[test]
fn only_what_differs_from_the_origin_is_a_change() {
    let model = edited("#raft/sandbox", "\nuntil", "\nat 1s crash n0\nuntil");
    assert_eq!(changes(&model), ["n0 crashes"]);

    let model = edited(COMMIT, "request_every=0ms", "request_every=0ms participants=4");
    assert_eq!(changes(&model), ["participants: 3 → 4"]);

    let model = edited(COMMIT, "at 0.1s input c0 begin a b c\n", "");
    assert!(matches!(changes(&model)[..], [only] if only.starts_with("removed: ")));
}

#[test]
fn notes_of_all_branches_count_once_and_leave_with_their_document() {
    let noted = "at 0.3s note p1 Why?\nuntil 1s\nbranch Other from 0.5s\nat 0.6s note - Here";
    let mut model = edited(COMMIT, "until 1s", noted);
    let summary = model.received().expect("a summary");
    let places: Vec<Place> = summary.notes.iter().map(|note| note.place).collect();
    let elsewhere = Place::OtherBranch(BranchId::Branch(0), Time(600_000));
    assert_eq!(places, [Place::Moment(Time(300_000)), elsewhere]);
    assert!(summary.changes.is_empty());

    update(&mut model, Command::OpenPattern("fencing", 0));
    assert!(model.received().is_none());
}

/// The link that Share copies.
fn share(model: &mut Model) -> String {
    update(model, Command::Share);
    let address = model.sharing.shared().expect("a dialog").address();
    scenario::link::fragment(&address).expect("a fragment").into()
}

fn add_note(model: &mut Model, text: &str) {
    update(model, Command::Share);
    update(model, Command::Sharing(ShareCommand::Note(text.into())));
}

#[test]
fn a_reply_marks_only_what_it_has_added() {
    for (address, first, second, title, added) in [
        ("#circuit-breaker/live", "crash d0", "crash a0", "Payments crashes", "checkout crashes"),
        (
            "#api-resilience/live",
            "crash pricing",
            "pause catalog",
            "pricing crashes",
            "catalog pauses",
        ),
    ] {
        let mut author = open(address);
        assert!(!author.replies());
        update(&mut author, Command::Seek(Time(1_000_000)));
        act(&mut author, first);
        add_note(&mut author, "Is this safe?");

        let mut reviewer = open(&share(&mut author));
        assert!(reviewer.replies() && reviewer.news().is_empty());
        assert_eq!(reviewer.panes.active().title(), title);
        act(&mut reviewer, second);
        add_note(&mut reviewer, "Not now");

        let reply = share(&mut reviewer);
        let returned = open(&reply);
        let news = Vec::from_iter(returned.news().iter().map(|entry| entry.text.as_str()));
        assert_eq!(news, [added, "Note: Not now"]);
        assert_eq!(returned.panes.active().session.scenario().notes.len(), 2);

        // The marks are an extra, which must not keep a link from opening.
        let damaged = open(&reply.replace("&re=", "&re=x"));
        assert!(damaged.replies() && damaged.news().is_empty() && damaged.notices.is_empty());
    }
}
