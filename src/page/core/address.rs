//! The address bar and the tab's title, which describe what is open.
//!
//! An unchanged story has its short address, the opening scenario has none, and anything else has a link to
//! its start, which names the engine. A link that was opened or shared stays in the address bar until the scenario changes. While
//! the gallery is open, both describe that.

use crate::effect::Effect;
use crate::gallery;
use crate::model::Model;
use crate::pane::Pane;
use crate::share::link;
use crate::startup::opening;
use compare::Side;
use scenario::link::ComparedScenario;
use scenario::{BranchId, Scenario, address, checkpoints};

/// The name of the program.
const NAME: &str = "Faultline";

impl Model {
    /// The address bar has another address.
    pub fn follow_address(&mut self, fragment: &str) {
        if gallery::address::is_address(fragment) && !self.browser.embedded {
            self.follow_gallery_address(fragment);
        } else {
            self.follow_link(fragment);
        }
    }

    /// Replaces the address, because the scenario is no longer the one in its link.
    pub fn show_address(&mut self) {
        self.sharing.set_linked(false);
        if !self.browser.embedded {
            self.emit(Effect::SetFragment(self.fragment()));
        }
        self.show_title();
    }

    /// Sets the title of the tab.
    pub fn show_title(&mut self) {
        let session = &self.left_pane().session;
        let title = match (self.gallery.as_ref(), session.document().title.as_str()) {
            (Some(open), _) => format!("{} · {NAME}", gallery::address::title(open.table)),
            (None, opening::TITLE) => NAME.into(),
            (None, "") => format!("{} · {NAME}", session.info().name),
            (None, _) => format!("{} · {} · {NAME}", self.left_pane().title(), session.info().name),
        };
        self.emit(Effect::SetTitle(title));
    }

    fn left_pane(&self) -> &Pane {
        self.panes.on(Side::A).unwrap_or(self.panes.active())
    }

    /// The fragment for what is open; `None` for the opening scenario, and if it is too large for a link.
    fn fragment(&self) -> Option<String> {
        if let Some(open) = self.gallery.as_ref() {
            return Some(gallery::address::fragment(open.table));
        }
        let (left, right) = (self.left_pane(), self.panes.on(Side::B));
        let own = match unchanged_story(left) {
            Some(story) if story.title == opening::TITLE && right.is_none() => return None,
            story => story.and_then(|it| short_address(left, it)),
        };
        let own = own.or_else(|| crate::sandbox::address(&left.session));
        let own = own
            .or_else(|| Some(checkpoints::name_engine(&link::to_the_start(&left.session).ok()?)))?;
        let own = self.editor.with_file(left.session.document_id(), own);
        let Some(Pane { session, .. }) = right else { return Some(own) };
        let (text, branch) =
            (session.document().to_text(), session.document().link_parameter(session.branch()));
        ComparedScenario { text, branch, digest: None }.add_to(&own).ok()
    }
}

/// The story that a pane shows as it is written. Its end is ignored, because that moves while it is watched.
fn unchanged_story(pane: &Pane) -> Option<&Scenario> {
    let shown = pane.session.document();
    let story = pane.stories().iter().find(|it| it.title == shown.title)?;
    let is_same = Scenario { until: story.until, ..Scenario::clone(shown) } == **story;
    (is_same && pane.session.branch() == BranchId::Trunk).then_some(story)
}

fn short_address(pane: &Pane, story: &Scenario) -> Option<String> {
    let mut documented = pane.stories().iter().filter(|it| it.title != opening::TITLE);
    let index = documented.position(|it| it.title == story.title)?;
    let info = story.pattern.info;
    Some(format!("#{}/{}", info.id, address::ids(info.doc).get(index)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Command, Edit};
    use crate::startup::update::StartupSources;
    use crate::testing::{open, open_from, visit};
    use crate::update::update;
    use kernel::time::Time;

    fn shown(model: &Model) -> &Scenario {
        model.panes.active().session.document()
    }

    fn remembered_tab(model: &mut Model) -> Option<String> {
        model.remember_tab();
        model.effects.iter().find_map(|it| match it {
            Effect::RememberTab(text) => Some(text.clone()),
            _ => None,
        })
    }

    #[test]
    fn a_story_of_each_pattern_has_a_short_address_that_opens_it() {
        let mut model = open_from(&StartupSources::default());
        assert_eq!(model.fragment(), None);
        for entry in catalogue::loaded() {
            let effects = update(&mut model, Command::OpenPattern(entry.info.id, 1));
            let fragment = format!("#{}/{}", entry.info.id, address::ids(entry.info.doc)[1]);
            assert!(effects.contains(&Effect::SetFragment(Some(fragment.clone()))), "{fragment}");
            let title = format!("{} · {} · Faultline", shown(&model).title, entry.info.name);
            assert!(effects.contains(&Effect::SetTitle(title)), "{fragment}");
            assert_eq!(shown(&open(&fragment)), shown(&model));
        }
    }

    #[test]
    fn an_edited_story_has_a_link_until_the_edit_is_undone() {
        let mut model = open("#github-2018");
        update(&mut model, Command::Edit(Edit::Seed("77".into())));
        assert_eq!(shown(&open(&model.fragment().expect("a link"))), shown(&model));
        update(&mut model, Command::Undo);
        assert_eq!(model.fragment().as_deref(), Some("#github-2018/lost-writes"));
    }

    #[test]
    fn an_address_names_its_engine_so_that_another_one_can_warn() {
        for start in ["#raft/election", "#fencing/live"] {
            let mut model = open(start);
            update(&mut model, Command::Edit(Edit::Title("Mine".into())));
            let fragment = model.fragment().expect("a link");
            assert_eq!(*open(&fragment).notices, []);

            let earlier = kernel::REVISION - 1;
            let old =
                fragment.replace(&format!("&k={}-", kernel::REVISION), &format!("&k={earlier}-"));
            let text = &open(&old).notices[0].text;
            assert!(
                text.starts_with(&format!("This link was made with engine {earlier}, ")),
                "{text}"
            );
            assert!(text.contains("The run may differ"), "{text}");
        }
    }

    #[test]
    fn a_reload_keeps_the_time_unless_the_address_has_one() {
        for (opened, reloaded, at) in [
            ("#fencing", "#fencing", 300_000),
            ("#fencing", "#fencing&t=0.1s", 100_000),
            ("#fencing", "#lease", 0),
            ("#fencing/live", "#fencing/live", 300_000),
        ] {
            let mut model = open(opened);
            update(&mut model, Command::Seek(Time(300_000)));
            let tab = remembered_tab(&mut model);
            let again = open_from(&StartupSources { tab, ..visit(reloaded) });
            assert_eq!(again.panes.active().session.now(), Time(at), "{reloaded}");
        }
    }

    #[test]
    fn an_unknown_address_gets_a_sentence_and_stays() {
        for (fragment, sentence) in [
            (
                "#github-2018/lost-write",
                "There is no github-2018 story “lost-write”; did you mean “lost-writes”?",
            ),
            (
                "#github-2018/x",
                "There is no github-2018 story “x”; expected one of lost-writes, regional-failover.",
            ),
            ("#rafft/x", "There is no pattern “rafft”; did you mean “raft”?"),
            ("#nothing/x", "There is no pattern “nothing”."),
        ] {
            let model = open(fragment);
            assert_eq!(model.notices[0].text, sentence);
            assert!(!model.effects.iter().any(|it| matches!(it, Effect::SetFragment(_))));
        }
    }
}
