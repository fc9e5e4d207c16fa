//! The story that a document tells: its trunk, without what the user has done on the stage or the traffic bar since.

use crate::command::Edit;
use crate::session::{Session, Version};
use scenario::Scenario;
use std::rc::Rc;

impl Session {
    /// The scenario as written. After a gesture, it no longer follows edits of the design.
    pub fn written(&self) -> &Scenario {
        &self.version.written
    }

    /// Its text, if it is a design whose document has other actions by now.
    pub fn story_to_save(&self) -> Option<String> {
        let written = self.written();
        let differs = written.setup.actions != self.document().setup.actions;
        (differs && self.stage().is_design()).then(|| written.alone().to_text())
    }

    /// Takes that text back after a reload. If it cannot be read, the document is its own story.
    pub fn restore_story(&mut self, text: Option<&str>) {
        let story = text.and_then(|text| Scenario::parse(text, catalogue::loaded()).ok());
        if let Some(story) =
            story.filter(|story| std::ptr::eq(story.pattern, self.document().pattern))
        {
            self.version.written = Rc::new(story);
        }
    }
}

impl Version {
    /// Completes an edit that has led here.
    pub(super) fn follow_written(&mut self, before: &Version, edit: &Edit) {
        let [written, old, new] =
            [&self.written, &before.document, &self.document].map(|scenario| &scenario.setup);
        let is_rewritten = match edit {
            _ if edit.acts() => false,
            Edit::Remove(_) | Edit::Retime(..) | Edit::Actions(_) => !written.actions.is_empty(),
            _ => old.actions == written.actions,
        };
        if is_rewritten && old != new {
            // Playing a run extends it, but not its story.
            let until = new.actions.iter().map(|timed| timed.at).fold(self.written.until, Ord::max);
            self.written = Rc::new(Scenario { until, ..Scenario::clone(&self.document) });
        }
    }
}
