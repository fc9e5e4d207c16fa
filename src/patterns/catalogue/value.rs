//! The catalogue as a value, to which a program can add its own patterns. Native programs only.

use explore::coverage::Explorer;
use pattern::Pattern;
use run::entry::Entry;

/// The patterns that a program knows.
#[derive(Clone)]
pub struct Catalogue {
    /// Static, because the functions that read scenarios need that.
    entries: &'static [&'static Entry],
    /// The explorer of each entry.
    explorers: Vec<Option<Explorer>>,
}

impl Catalogue {
    /// Faultline's own patterns, in the order of the gallery.
    pub fn builtin() -> Catalogue {
        let explorers = crate::ALL.iter().map(|entry| crate::explorer(entry.info.id)).collect();
        Catalogue { entries: crate::ALL, explorers }
    }

    /// A catalogue without patterns.
    pub fn empty() -> Catalogue {
        Catalogue { entries: &[], explorers: Vec::new() }
    }

    /// Adds a pattern at the end, or replaces the one with the same id.
    ///
    /// Each call leaks the new list of entries, one pointer per pattern, so build a catalogue once.
    #[must_use]
    pub fn with<P: Pattern>(mut self) -> Catalogue {
        let entry: &'static Entry = const { &Entry::of::<P>() };
        let explorer: Option<Explorer> = Some(explore::explore::<P>);
        let mut entries = self.entries.to_vec();
        match self.index(P::INFO.id) {
            Some(index) => (entries[index], self.explorers[index]) = (entry, explorer),
            None => {
                entries.push(entry);
                self.explorers.push(explorer);
            }
        }
        Catalogue { entries: entries.leak(), ..self }
    }

    /// All patterns, as `Scenario::parse` takes them.
    pub fn entries(&self) -> &'static [&'static Entry] {
        self.entries
    }

    /// The pattern with this id.
    pub fn get(&self, id: &str) -> Option<&'static Entry> {
        self.index(id).map(|index| self.entries[index])
    }

    /// The function that explores the states of the pattern with this id.
    pub fn explorer(&self, id: &str) -> Option<Explorer> {
        self.explorers[self.index(id)?]
    }

    fn index(&self, id: &str) -> Option<usize> {
        self.entries.iter().position(|entry| entry.info.id == id)
    }
}
