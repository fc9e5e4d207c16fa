//! Sets the names of blocks off from the prose around them, so that “one node of `messages` is down” reads as meant.

use review::report::Report;

/// A name never follows these words, so after them it is an ordinary word: “the search ended”.
const DETERMINERS: [&str; 8] = ["a", "an", "the", "its", "their", "no", "each", "this"];

/// The names of a design's blocks and nodes.
pub struct Names(Vec<String>);

impl Names {
    pub fn of(report: &Report) -> Names {
        let blocks = report.design.architecture().unwrap_or_default().blocks;
        let nodes = report.design.names().map_or(Vec::new(), |names| names.0.to_vec());
        let nodes = nodes.iter().map(|name| name.to_string());
        Names(blocks.into_iter().map(|block| block.name).chain(nodes).collect())
    }

    /// A text in some markup, given that of plain text and that of a name. Quotations are set off as they are.
    pub fn mark(&self, text: &str, plain: fn(&str) -> String, name: fn(&str) -> String) -> String {
        let is_gap = |letter: char| !letter.is_alphanumeric() && !"_-".contains(letter);
        let (mut marked, mut prose) = (String::new(), String::new());
        let (mut previous, mut is_quoted) = ("", false);
        for piece in text.split_inclusive(is_gap) {
            let word = piece.trim_end_matches(is_gap);
            let is_counted =
                !previous.is_empty() && previous.bytes().all(|byte| byte.is_ascii_digit());
            let is_noun = is_counted || DETERMINERS.contains(&&*previous.to_lowercase());
            // A block may be called “a”, which is far more often the article.
            let is_ordinary = is_noun || DETERMINERS.contains(&word);
            if !is_quoted && !is_ordinary && self.0.iter().any(|known| known == word) {
                marked += &(plain(&std::mem::take(&mut prose)) + &name(word));
                prose += &piece[word.len()..];
            } else if piece == "->" && !is_quoted {
                prose += "→";
            } else {
                prose += piece;
            }
            is_quoted = piece.ends_with('“') || is_quoted && !piece.ends_with('”');
            previous = if piece.ends_with(' ') { word } else { "" };
        }
        marked + &plain(&prose)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_marked_but_not_the_same_words_in_prose_or_quotations() {
        let names = Names(["search", "requests", "db0"].map(String::from).into());
        let text = "The search found that 3 requests from search fail “at search” with db0 down.";
        assert_eq!(
            names.mark(text, str::to_string, |name| format!("<{name}>")),
            "The search found that 3 requests from <search> fail “at search” with <db0> down."
        );
    }
}
