//! Where imported files state the settings of a design. The last phrase of a statement's comment lists them:
//!
//! ```text
//! edge web -> db pool=20  # Service db; from: pool k8s/web.yaml:31, timeout k8s/web.yaml:33 (guess)
//! ```
//!
//! They are comments, so a line that moves changes no run and no setting.

use pattern::view::join;

use crate::text::settings::Settings;
use crate::text::tree::{Comments, Tree};
use crate::text::values;

const HEAD: &str = "from: ";
const GUESS: &str = " (guess)";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The key of the setting.
    pub key: String,
    /// `k8s/web.yaml:31`, or `line 31` in a text without a name.
    pub place: String,
    /// Whether the meaning of that line is a guess, as that of an application's own variable is.
    pub is_guess: bool,
}

/// The phrase for some origins; empty if there are none.
pub fn write(origins: &[Origin]) -> String {
    let entry = |Origin { key, place, is_guess }: &Origin| {
        let place = place.replace(", ", ",").replace("; ", ";");
        format!("{key} {place}{}", if *is_guess { GUESS } else { "" })
    };
    let head = if origins.is_empty() { "" } else { HEAD };
    format!("{head}{}", join(origins.iter().map(entry), ", "))
}

/// The origins in a comment.
pub fn read(comment: &str) -> Vec<Origin> {
    let phrase = comment.rsplit("; ").find_map(|phrase| phrase.strip_prefix(HEAD));
    let origin = |entry: &str| {
        let (key, place) = entry.trim_end_matches(GUESS).split_once(' ')?;
        let line = place.strip_prefix("line ").or(place.rsplit_once(':').map(|(_, line)| line));
        line?.parse::<u32>().ok()?;
        Some(Origin { key: key.into(), place: place.into(), is_guess: entry.ends_with(GUESS) })
    };
    phrase.unwrap_or_default().split(", ").filter_map(origin).collect()
}

/// Removes the origins of the settings that an edit has changed, since their files state another value.
pub(crate) fn withdraw(before: &Tree, after: &mut Tree) {
    for block in &mut after.blocks {
        if let Some(old) = before.blocks.iter().find(|old| old.name.text == block.name.text) {
            withdraw_changed(&mut block.comments, &old.settings, &block.settings);
        }
    }
    for edge in &mut after.edges {
        let ends = (&edge.from.text, &edge.to.text);
        if let Some(old) = before.edges.iter().find(|old| (&old.from.text, &old.to.text) == ends) {
            withdraw_changed(&mut edge.comments, &old.settings, &edge.settings);
        }
    }
}

fn withdraw_changed(comments: &mut Comments, before: &Settings, after: &Settings) {
    let Some(comment) = &comments.after else { return };
    let value = |settings: &Settings, key: &str| {
        settings.find(key).map(|setting| values::print(setting.spec.syntax, &setting.value))
    };
    let mut origins = read(comment);
    let cited = write(&origins);
    origins.retain(|origin| value(before, &origin.key) == value(after, &origin.key));
    let kept = write(&origins);

    if kept != cited {
        let phrases =
            comment.split("; ").map(|phrase| if phrase == cited { &kept } else { phrase });
        let edited = join(phrases.filter(|phrase| !phrase.is_empty()), "; ");
        comments.after = (!edited.is_empty()).then_some(edited);
    }
}

/// The origins of a design, each with the names of its edge's ends, or with that of its block and an empty one.
#[derive(Debug)]
pub struct Origins(Vec<([String; 2], Origin)>);

impl Origins {
    pub(crate) fn of(tree: &Tree) -> Origins {
        let mut all = Vec::new();
        let mut add = |names: [&str; 2], comments: &Comments| {
            let origins = read(comments.after.as_deref().unwrap_or_default());
            all.extend(origins.into_iter().map(|origin| (names.map(String::from), origin)));
        };
        tree.blocks.iter().for_each(|block| add([&block.name.text, ""], &block.comments));
        tree.edges.iter().for_each(|edge| add([&edge.from.text, &edge.to.text], &edge.comments));
        Origins(all)
    }

    pub fn of_block(&self, name: &str, key: &str) -> Option<&Origin> {
        self.of_edge(name, "", key)
    }

    pub fn of_edge(&self, from: &str, to: &str, key: &str) -> Option<&Origin> {
        let found = self.0.iter().find(|(names, origin)| *names == [from, to] && origin.key == key);
        found.map(|(_, origin)| origin)
    }
}
