//! Keeps overtaken captions out of the document, so that nothing that is shown, saved or shared can have one.
//!
//! They are set aside for this visit, and return when an edit makes them true again, such as removing the fault.

use crate::session::Version;
use scenario::Scenario;
use scenario::captions::Caption;
use std::rc::Rc;

impl Version {
    /// Sets aside the captions that `remove` takes out of the document; true if there were any.
    pub(super) fn set_aside(&mut self, remove: fn(&mut Scenario) -> Vec<Caption>) -> bool {
        let mut document = Scenario::clone(&self.document);
        let removed = remove(&mut document);
        if removed.is_empty() {
            return false;
        }

        self.document = Rc::new(document);
        self.overtaken.retain(|caption| !removed.contains(caption));
        self.overtaken.extend(removed);
        true
    }

    /// Brings back the captions that hold in the shown branch, and did not before an edit.
    pub(super) fn restore_captions(&mut self, before: &Scenario) {
        let returns =
            |caption: &&Caption| caption.holds_in(self.shown()) && !caption.holds_in(before);
        let returning: Vec<&Caption> = self.overtaken.iter().filter(returns).collect();
        if returning.is_empty() {
            return;
        }

        // They stay away from a trial, and if the user's notes have taken all the room.
        let _ = Rc::make_mut(&mut self.document).edit_branch(self.branch, |scenario| {
            returning.iter().for_each(|caption| caption.restore(scenario));
            Ok(())
        });
    }
}
