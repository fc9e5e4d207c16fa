//! What a design keeps while its text or its settings are edited.

use crate::command::Command;
use crate::editor::command::EditorCommand;
use crate::review::tests::Page;

const SHOP: &str = "load users every 200ms
  do web.show
service web replicas=2  # one for each zone
  on show: work 30ms";

fn shop(actions: &str) -> Page {
    let mut page = Page::with(&format!("faultline 3\npattern design\n{SHOP}\n{actions}until 2s\n"));
    page.press(Command::Editor(EditorCommand::Open));
    page
}

#[test]
fn a_fault_outlives_a_text_in_between_that_lacks_its_node() {
    let mut page = shop("at 1s crash web1\n");
    for (replicas, removed) in [("replicas=1", 1), ("replicas=12", 0)] {
        page.press(Command::Editor(EditorCommand::Typed(SHOP.replace("replicas=2", replicas))));
        page.press(Command::Editor(EditorCommand::Paused { is_valid: true, part: None }));
        assert_eq!(page.model.editor_shown().expect("an open editor").removed, removed);
        assert_eq!(page.document().to_text().contains("crash web1"), removed == 0);
    }
}

#[test]
fn a_comment_survives_a_setting_and_a_link() {
    let mut page = shop("at 1s crash web1\n");
    page.set("web", "replicas", "3");
    let text = page.model.editor_shown().expect("an open editor").text;
    let commented = text.lines().find(|line| line.ends_with("# one for each zone"));
    assert!(commented.is_some_and(|line| line.contains("replicas=3")), "{text}");

    let mut recipient = page.shared();
    recipient.press(Command::Editor(EditorCommand::Open));
    assert_eq!(recipient.model.editor_shown().expect("an open editor").text, text);
    assert_eq!(recipient.document(), page.document());
}
