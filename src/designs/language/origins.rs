//! Where imported files state the settings of a design. The last phrase of a statement's comment lists them:
//!
//! ```text
//! edge web -> db pool=20 retries=2  # Service db; from: pool=20 k8s/web.yaml:31, retries=2 k8s/web.yaml:33
//! ```
//!
//! They are comments, so they only cite: a line that moves changes no run, no setting and no finding. Each repeats the
//! imported value, and is not cited once the setting has another one.

use pattern::view::join;

use crate::text::settings::Settings;
use crate::text::tree::{Comments, Tree};
use crate::text::values;

const HEAD: &str = "from: ";
/// Older imports wrote this after some places. It means nothing beside `assumed`.
const OLD_SUFFIX: &str = " (guess)";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The key of the setting.
    pub key: String,
    /// Its imported value. Older imports wrote none, and a readiness probe is no setting.
    pub value: Option<String>,
    /// `k8s/web.yaml:31`, or `line 31` in a text without a name.
    pub place: String,
}

impl Origin {
    fn parse(entry: &str) -> Option<Origin> {
        let entry = entry.trim_end_matches(OLD_SUFFIX);
        let (key, rest) = entry.split_at(entry.find([' ', '='])?);
        let (value, place) = match rest.strip_prefix("=\"") {
            Some(quoted) => quoted.split_once("\" ")?,
            None => rest.trim_start_matches('=').split_once(' ')?,
        };
        let line = place.strip_prefix("line ").or(place.rsplit_once(':').map(|(_, line)| line));
        line?.parse::<u32>().ok()?;

        let value = (!value.is_empty()).then(|| value.into());
        Some(Origin { key: key.into(), value, place: place.into() })
    }

    fn entry(&self) -> String {
        let (key, place) = (&self.key, without_separators(&self.place));
        match &self.value {
            Some(value) if value.contains(' ') => format!("{key}=\"{value}\" {place}"),
            Some(value) => format!("{key}={value} {place}"),
            None => format!("{key} {place}"),
        }
    }

    /// Whether the setting still has the imported value, as far as that is known.
    fn is_current(&self, settings: &Settings) -> bool {
        self.value.is_none() || self.value == value_of(settings, &self.key)
    }
}

fn without_separators(text: &str) -> String {
    text.replace(", ", ",").replace("; ", ";")
}

/// A setting or its default, as an origin repeats it.
fn value_of(settings: &Settings, key: &str) -> Option<String> {
    let spec = settings.table.iter().find(|spec| spec.about.key == key)?;
    Some(without_separators(&values::print(spec.syntax, &settings.value(key)?)))
}

/// The phrase for some origins; empty if there are none.
pub fn write(origins: &[Origin]) -> String {
    let head = if origins.is_empty() { "" } else { HEAD };
    format!("{head}{}", join(origins.iter().map(Origin::entry), ", "))
}

/// The origins in a comment.
pub fn read(comment: &str) -> Vec<Origin> {
    let phrase = comment.rsplit("; ").find_map(|phrase| phrase.strip_prefix(HEAD));
    phrase.unwrap_or_default().split(", ").filter_map(Origin::parse).collect()
}

/// Whether a phrase is a list of origins into which nobody has written anything else.
pub fn is_list(phrase: &str) -> bool {
    phrase.starts_with(HEAD) && write(&read(phrase)) == phrase.replace(OLD_SUFFIX, "")
}

/// Gives each origin of a new import the value of its setting.
pub(crate) fn add_values(tree: &mut Tree) {
    let blocks = tree.blocks.iter_mut().map(|block| (&mut block.comments, &block.settings));
    let edges = tree.edges.iter_mut().map(|edge| (&mut edge.comments, &edge.settings));
    for (comments, settings) in blocks.chain(edges) {
        rewrite(comments, &|origin| {
            Some(Origin { value: value_of(settings, &origin.key), ..origin })
        });
    }
}

/// Removes the origins of the settings that an edit has changed, since their files state another value.
pub(crate) fn withdraw(before: &Tree, after: &mut Tree) {
    for block in &mut after.blocks {
        if let Some(old) = before.block(&block.name.text) {
            withdraw_changed(&mut block.comments, &old.settings, &block.settings);
        }
    }
    for edge in &mut after.edges {
        if let Some(old) = before.edge(&edge.from.text, &edge.to.text) {
            withdraw_changed(&mut edge.comments, &old.settings, &edge.settings);
        }
    }
}

fn withdraw_changed(comments: &mut Comments, before: &Settings, after: &Settings) {
    rewrite(comments, &|origin| {
        (value_of(before, &origin.key) == value_of(after, &origin.key)).then_some(origin)
    });
}

/// Changes or removes each origin in the comment at the end of a line.
fn rewrite(comments: &mut Comments, change: &dyn Fn(Origin) -> Option<Origin>) {
    let Some(comment) = &comments.after else { return };
    let origins = read(comment);
    let changed = Vec::from_iter(origins.iter().cloned().filter_map(change));
    if changed == origins {
        return;
    }

    let list = write(&changed);
    let phrases = comment.split("; ").map(|phrase| if is_list(phrase) { &list } else { phrase });
    let edited = join(phrases.filter(|phrase| !phrase.is_empty()), "; ");
    comments.after = (!edited.is_empty()).then_some(edited);
}

/// The origins of a design, each with the names of its edge's ends, or with that of its block and an empty one.
#[derive(Debug)]
pub struct Origins(Vec<([String; 2], Origin)>);

impl Origins {
    pub(crate) fn of(tree: &Tree) -> Origins {
        let mut all = Vec::new();
        let mut add = |names: [&str; 2], comments: &Comments, settings: &Settings| {
            let mut origins = read(comments.after.as_deref().unwrap_or_default());
            origins.retain(|origin| origin.is_current(settings));
            all.extend(origins.into_iter().map(|origin| (names.map(String::from), origin)));
        };
        for block in &tree.blocks {
            add([&block.name.text, ""], &block.comments, &block.settings);
        }
        for edge in &tree.edges {
            add([&edge.from.text, &edge.to.text], &edge.comments, &edge.settings);
        }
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
