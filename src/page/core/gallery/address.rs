//! The addresses of the gallery and its pages: `#gallery`, `#guide/consistency`, `#table/elections`.
//!
//! They name no scenario. The gallery lies over whatever run is open, which stays as it is.

use compare::measured::TABLES;
use run::syntax::unknown_name_error;

const CARDS: &str = "gallery";
const GUIDE: &str = "guide";
const TABLE: &str = "table";

/// What a guide is called. Its content is in a later chunk.
#[derive(Debug)]
pub struct GuideName {
    /// In its address.
    pub id: &'static str,
    /// In its heading.
    pub title: &'static str,
}

/// The names of the guides, in the order of their pages.
pub const GUIDE_NAMES: [GuideName; 2] = [
    GuideName { id: "problems", title: "Patterns by problem" },
    GuideName { id: "consistency", title: "Which consistency?" },
];

/// The index of the page *Patterns by problem*. The guides come after the tables.
pub const PROBLEMS_PAGE: usize = TABLES.len();

/// Whether a fragment leads into the gallery, even if to a page that does not exist.
pub fn is_address(fragment: &str) -> bool {
    let (section, _) = split(fragment);
    [CARDS, GUIDE, TABLE].iter().any(|known| known.eq_ignore_ascii_case(section))
}

/// The index of the page at an address of the gallery; `None` for the cards.
pub fn page_at(fragment: &str) -> Result<Option<usize>, String> {
    let fragment = fragment.to_ascii_lowercase();
    let (section, id) = split(&fragment);
    let (first, ids): (usize, Vec<&str>) = match section {
        _ if id.is_empty() => return Ok(None),
        TABLE => (0, TABLES.iter().map(|table| table.id).collect()),
        GUIDE => (TABLES.len(), GUIDE_NAMES.iter().map(|guide| guide.id).collect()),
        _ => return Ok(None),
    };

    match ids.iter().position(|known| *known == id) {
        Some(index) => Ok(Some(first + index)),
        None => Err(unknown_name_error(section, id, ids)),
    }
}

/// The address of a page, or of the cards.
pub fn fragment(page: Option<usize>) -> String {
    match page {
        None => format!("#{CARDS}"),
        Some(index) if index < TABLES.len() => format!("#{TABLE}/{}", TABLES[index].id),
        Some(index) => format!("#{GUIDE}/{}", GUIDE_NAMES[index - TABLES.len()].id),
    }
}

/// The heading of a page, or of the cards.
pub fn title(page: Option<usize>) -> &'static str {
    match page {
        None => "Patterns",
        Some(index) if index < TABLES.len() => TABLES[index].name,
        Some(index) => GUIDE_NAMES[index - TABLES.len()].title,
    }
}

fn split(fragment: &str) -> (&str, &str) {
    let path =
        fragment.trim_start_matches('#').trim_end_matches(|c: char| c.is_ascii_punctuation());
    path.split_once('/').unwrap_or((path, ""))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gallery::advice::pages;

    #[test]
    fn every_page_has_an_address_of_its_own() {
        for (index, (name, _)) in pages().enumerate() {
            let address = fragment(Some(index));
            assert!(is_address(&address), "{address}");
            assert_eq!((page_at(&address), title(Some(index))), (Ok(Some(index)), name));
        }
        assert_eq!(page_at("#guide/problems)."), Ok(Some(PROBLEMS_PAGE)));
        assert_eq!(page_at("#Guide/Problems/"), Ok(Some(PROBLEMS_PAGE)));
        assert_eq!([page_at(&fragment(None)), page_at("#guide")], [Ok(None), Ok(None)]);
    }

    #[test]
    fn no_story_and_no_link_is_taken_for_the_gallery() {
        for card in catalogue::CARDS {
            assert!(!is_address(&format!("#{}/gallery", card.id)), "{}", card.id);
        }
        for fragment in ["", "#", "#1eNoz&t=1s", "#faultline%201/guide", "#guides", "#é/table"] {
            assert!(!is_address(fragment), "{fragment}");
        }
    }
}
