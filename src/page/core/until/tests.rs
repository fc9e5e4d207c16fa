//! Conditions that the run never meets, or that are invalid.

use crate::command::Command;
use crate::review::tests::Page;
use kernel::time::Time;

#[test]
fn a_condition_that_is_never_true_gives_a_message_and_the_cursor_stays() {
    let mut page = Page::with("faultline 1\npattern raft\nseed k3f9\nuntil 3s\n");
    page.press(Command::Seek(Time(1_000_000)));
    page.press(Command::OpenUntil(true));
    for (condition, message) in [
        ("anything is broken or 2s", "“anything is broken” does not become true by 2.000 s."),
        ("n9 is Leader", "There is no node “n9”"),
    ] {
        page.press(Command::RunUntil(condition.into()));
        page.press(Command::Frame(0.0));
        assert!(page.model.until.result.contains(message), "{}", page.model.until.result);
        assert_eq!(page.model.panes.active().session.now(), Time(1_000_000));
    }

    assert!(page.model.until.open);
    page.press(Command::Escape);
    assert!(!page.model.until.open);
}
