//! Where a file states something.

use std::rc::Rc;

use language::keys::Key;
use language::origins::Origin;

use crate::File;
use crate::names::one_line;

fn is_absolute(path: &str) -> bool {
    path.starts_with(['/', '\\', '~']) || matches!(path.as_bytes(), [_, b':', b'/' | b'\\', ..])
}

/// The deepest folder that has all files with an absolute path, with its last separator. It is empty if that is a root.
pub fn common_folder(files: &[File]) -> String {
    let paths =
        Vec::from_iter(files.iter().map(|file| &*file.name).filter(|path| is_absolute(path)));
    let first = paths.first().copied().unwrap_or_default();
    let mut folders = first.rmatch_indices(['/', '\\']).map(|(end, _)| &first[..=end]);
    let common = folders.find(|folder| paths.iter().all(|path| path.starts_with(folder)));
    common.filter(|folder| folder.matches(['/', '\\']).count() > 1).unwrap_or_default().into()
}

/// The path under which a design cites a file. An absolute one would reveal its author's name and folders.
pub fn cited<'a>(path: &'a str, folder: &str) -> &'a str {
    match path.strip_prefix(folder).unwrap_or(path) {
        outside if is_absolute(outside) => outside.rsplit(['/', '\\']).next().unwrap_or_default(),
        relative => relative.trim_start_matches("./"),
    }
}

/// A line of a file. The default is nowhere.
#[derive(Clone, Default)]
pub struct Place {
    file: Option<Rc<String>>,
    line: u32,
    /// Whether the line breaks of the text that begins here are those of the file.
    pub is_verbatim: bool,
    /// Whether only a name suggests what the line means.
    pub is_guess: bool,
}

impl Place {
    pub const NOWHERE: Place = Place { file: None, line: 0, is_verbatim: false, is_guess: false };

    pub fn top_of(file: &str) -> Place {
        let file = Some(Rc::new(one_line(file.trim_start_matches("./"), usize::MAX)));
        Place { file, line: 1, is_verbatim: true, is_guess: false }
    }

    /// The place of a later line of the text that begins here.
    pub fn below(&self, lines: usize) -> Place {
        Place { line: self.line + if self.is_verbatim { lines as u32 } else { 0 }, ..self.clone() }
    }

    pub fn line(&self) -> usize {
        self.line as usize
    }

    pub fn or(self, other: Place) -> Place {
        if self.file.is_some() { self } else { other }
    }

    pub fn guessed_if(&self, is_guess: bool) -> Place {
        Place { is_guess: self.is_guess || is_guess, ..self.clone() }
    }
}

/// The places of the settings of a block or an edge, by their keys in the design.
#[derive(Clone, Default)]
pub struct Places(Vec<(&'static str, Place)>);

/// Settings are the same wherever they are stated.
impl PartialEq for Places {
    fn eq(&self, _: &Places) -> bool {
        true
    }
}

impl Eq for Places {}

impl Places {
    pub fn set<T>(&mut self, key: Key<T>, place: Place) {
        self.0.retain(|(known, _)| *known != key.name);
        self.0.push((key.name, place));
    }

    fn get(&self, key: &str) -> Option<&Place> {
        self.0.iter().find(|(known, _)| *known == key).map(|(_, place)| place)
    }

    /// Adds the places of the keys that have none.
    pub fn extend(&mut self, other: &Places) {
        for (key, place) in &other.0 {
            self.0.extend(self.get(key).is_none().then(|| (*key, place.clone())));
        }
    }

    pub fn is_guess<T>(&self, key: Key<T>) -> bool {
        self.get(key.name).is_some_and(|place| place.is_guess)
    }

    /// The last phrase of a statement's comment. `folder` is the [`common_folder`] of the import.
    pub fn phrase(&self, folder: &str) -> String {
        let origin = |(key, Place { file, line, .. }): &(&str, Place)| {
            let place = match cited(file.as_ref()?, folder) {
                "" | "-" => format!("line {line}"),
                file => format!("{file}:{line}"),
            };
            Some(Origin { key: key.to_string(), value: None, place })
        };
        language::origins::write(&Vec::from_iter(self.0.iter().filter_map(origin)))
    }
}
