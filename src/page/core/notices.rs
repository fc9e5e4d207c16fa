//! Notices over the stage: one sentence each, perhaps with a button.

use crate::chunk::Chunk;
use crate::command::Command;
use crate::share::releases::ReleaseOffer;
use crate::shared::readable;
use run::syntax::shown;
use view::text::capital;

/// A notice to the user.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    /// Whether it reports an error.
    pub alert: bool,
    /// One clear sentence.
    pub text: String,
    /// The label of a button, and its command.
    pub action: Option<(&'static str, Command)>,
    /// The release in which a link runs as it did for its maker.
    pub release: Option<ReleaseOffer>,
    /// Whether it names the user's next step, and so is stale once that is taken.
    pub is_hint: bool,
    /// What it is about, if its feature has to find it again.
    pub topic: Option<Topic>,
}

/// What a notice is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The browser has refused to store work.
    RefusedWork,
    /// A whole scenario was pasted onto the canvas.
    PastedScenario,
    /// A chunk could not be fetched.
    NotLoaded(Chunk),
}

impl Notice {
    /// Whether its button sends this command.
    pub(crate) fn offers(&self, command: &Command) -> bool {
        self.action.as_ref().is_some_and(|(_, own)| own == command)
    }

    /// Reports an error. The text gets a capital letter and a full stop.
    pub fn alert(text: impl Into<String>) -> Notice {
        Notice { alert: true, ..Notice::info(&shown(&text.into()), None) }
    }

    /// Gives information.
    pub fn info(text: &str, action: Option<(&'static str, Command)>) -> Notice {
        Notice {
            alert: false,
            text: sentence(text),
            action,
            release: None,
            is_hint: false,
            topic: None,
        }
    }

    /// One notice with the texts of two. A first sentence that both have is not repeated.
    pub fn join(self, next: Notice) -> Notice {
        let repeated = next.text.split_once(". ").filter(|(first, _)| self.text.starts_with(first));
        Notice {
            alert: self.alert || next.alert,
            text: format!(
                "{} {}",
                self.text,
                repeated.map_or(next.text.as_str(), |(_, rest)| rest)
            ),
            action: self.action.or(next.action),
            release: self.release.or(next.release),
            is_hint: self.is_hint && next.is_hint,
            topic: self.topic.or(next.topic),
        }
    }
}

/// The notices that are shown.
pub struct Notices {
    shown: Vec<Notice>,
}

readable!(Notices.shown: [Notice]);

impl Notices {
    pub(crate) fn new(shown: Vec<Notice>) -> Notices {
        Notices { shown }
    }

    /// Shows a notice, unless it is already visible. Only one without a button is shown at a time.
    pub(crate) fn show(&mut self, notice: Notice) {
        if !self.shown.iter().any(|other| other.text == notice.text) {
            self.shown.retain(|other| other.action.is_some() || notice.action.is_some());
            self.shown.push(notice);
        }
    }

    pub fn withdraw(&mut self, is_outdated: impl Fn(&Notice) -> bool) {
        self.shown.retain(|notice| !is_outdated(notice));
    }

    pub(crate) fn dismiss(&mut self, index: usize) {
        if index < self.shown.len() {
            self.shown.remove(index);
        }
    }

    /// Whether a notice has begun to wait for the list of releases. Returns true once for each.
    pub(crate) fn request_releases(&mut self) -> bool {
        let mut offers = self.shown.iter_mut().filter_map(|notice| notice.release.as_mut());
        offers.any(ReleaseOffer::request)
    }

    /// Offers the releases that notices wait for, as far as the list has them.
    pub(crate) fn offer_releases(&mut self, list: Option<&str>, address: &str) {
        for notice in &mut self.shown {
            notice.release = notice.release.take().and_then(|offer| offer.resolve(list, address));
        }
    }
}

/// Adds a capital letter and a full stop.
fn sentence(text: &str) -> String {
    kernel::prose::with_full_stop(&capital(text.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_message_is_a_sentence() {
        assert_eq!(Notice::alert("“x” is not a seed").text, "“x” is not a seed.");
        assert_eq!(Notice::alert("there is none. ").text, "There is none.");
    }

    #[test]
    fn joined_notices_name_a_common_cause_once() {
        let [left, right] = ["Old. Left differs", "Old. Right differs"].map(Notice::alert);
        assert_eq!(left.join(right).text, "Old. Left differs. Right differs.");
    }
}
