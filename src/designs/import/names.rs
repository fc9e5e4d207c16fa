//! Splits texts into words, and derives valid names from them.

use language::limits;

/// The longest name of a region that leaves room for the `-a` of its zones.
pub const MAX_REGION: usize = limits::NAME - 2;

/// Latin letters with marks, after what replaces them.
const LETTERS: &str = "aàáâãäåāăą cçćĉċč dďđð eèéêëēĕėęě gĝğġģ hĥħ iìíîïĩīĭįı jĵ kķ lĺļľŀł nñńņň oòóôõöøōŏő rŕŗř \
                       sśŝşšș tţťŧț uùúûüũūŭůűų wŵ yýÿŷ zźżž aeæ oeœ ssß thþ";

/// Whether a word is in a space-separated list.
pub fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|it| it == word)
}

/// Whether one of the words of a text is in a space-separated list. Unlike [`crate::words::has_word`], it knows no plurals.
pub fn has_exact_word(text: &str, list: &str) -> bool {
    split(text).iter().any(|word| is_one_of(word, list))
}

/// Whether a text has a part that looks like a token, a hash or an id.
pub fn is_generated(text: &str) -> bool {
    /// A name has a number or a port at most, and rarely any digit in a word of this length.
    const MAX_DIGITS: usize = 5;
    const TOKEN_LENGTH: usize = 16;
    text.split(|c: char| !c.is_alphanumeric()).any(|part| {
        let digits = part.bytes().filter(u8::is_ascii_digit).count();
        digits > MAX_DIGITS || digits > 0 && part.len() >= TOKEN_LENGTH
    })
}

/// Whether a word of the text starts with one of the space-separated prefixes.
pub fn has_word_prefix(text: &str, prefixes: &str) -> bool {
    let words = split(text);
    prefixes.split(' ').any(|start| words.iter().any(|word| word.starts_with(start)))
}

/// The words of a text in lower case, and Latin letters without their marks: `GetCart` has two.
pub fn split(text: &str) -> Vec<String> {
    let (mut words, mut word) = (Vec::new(), String::new());
    // Combining marks belong to the letter before them.
    let chars: Vec<char> = text.chars().filter(|c| !('\u{300}'..'\u{370}').contains(c)).collect();
    for (at, c) in chars.iter().enumerate() {
        let after = chars.get(at + 1).is_some_and(|it| it.is_lowercase());
        let inner = at > 0 && chars[at - 1].is_lowercase();
        if !c.is_alphanumeric() || c.is_uppercase() && inner && after {
            words.push(std::mem::take(&mut word));
        }
        for c in c.to_lowercase().filter(|it| it.is_alphanumeric()) {
            match LETTERS.split(' ').find(|letters| !c.is_ascii() && letters.contains(c)) {
                Some(letters) => word.extend(letters.chars().filter(char::is_ascii)),
                None => word.push(c),
            }
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}

/// A valid name for a block or an operation: as many words of the text as fit. A text in another script has none.
pub fn name(text: &str) -> Option<String> {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_' || c == '-';
    let mut name = match text.chars().all(is_plain) {
        true => text.trim_matches(['-', '_']).to_string(),
        false => split(text).join("-"),
    };
    if name.is_empty() || !name.is_ascii() {
        return None;
    }
    if name.starts_with(|c: char| c.is_ascii_digit()) {
        name.insert(0, 'n');
    }
    let end = match name.get(..=limits::NAME) {
        Some(too_long) => too_long.rfind('-').unwrap_or(limits::NAME),
        None => name.len(),
    };
    Some(name[..end].trim_end_matches('-').into())
}

/// A name without the number or letter that tells replicas apart, if it has one: `app-server` of `app-server-2`.
pub fn stem(name: &str) -> Option<&str> {
    let unnumbered = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let stem = match name.rsplit_once(['-', '_']) {
        _ if unnumbered.len() < name.len() => unnumbered,
        Some((stem, letter)) if letter.len() == 1 => stem,
        _ => return None,
    };
    Some(stem.trim_end_matches(['-', '_']))
}

/// What the spellings of a name in different files have in common: `cart` of `CartService` and of `cart-svc`.
pub fn key(text: &str) -> String {
    let key = split(text).concat();
    let short = ["service", "svc"].iter().find_map(|suffix| key.strip_suffix(suffix));
    short.filter(|it| !it.is_empty()).unwrap_or(&key).into()
}

/// The name of a region's zone with this index: `eu-west-1a`, or `east-a`.
pub fn zone_name(region: &str, index: u8) -> String {
    let dash = if region.ends_with(|c: char| c.is_ascii_digit()) { "" } else { "-" };
    format!("{region}{dash}{}", char::from(b'a' + index))
}

/// A text in one line of at most so many characters.
pub fn one_line(text: &str, most: usize) -> String {
    let words =
        text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|it| !it.is_empty());
    let line = words.collect::<Vec<_>>().join(" ");
    match line.chars().count() > most {
        true => line.chars().take(most - 1).chain(['…']).collect(),
        false => line,
    }
}

/// The names that are taken.
#[derive(Default)]
pub struct Names(Vec<String>);

impl Names {
    /// Takes a name as it is, if it is valid and free.
    pub fn keep(&mut self, name: &str) -> Option<String> {
        let is_valid = name.starts_with(|c: char| c.is_ascii_alphabetic())
            && name.len() <= limits::NAME
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-');
        let name = Some(name.to_string()).filter(|it| is_valid && !self.0.contains(it));
        self.0.extend(name.clone());
        name
    }

    /// A unique name, derived from the first text that gives a valid one.
    pub fn choose(&mut self, texts: &[&str]) -> String {
        let name = texts.iter().find_map(|text| name(text)).unwrap_or_else(|| "block".into());
        // There is room for four digits.
        let base = name[..name.len().min(limits::NAME - 5)].trim_end_matches('-');
        let (mut chosen, mut number) = (name.clone(), 1);
        while self.0.contains(&chosen) {
            number += 1;
            chosen = format!("{base}-{number}");
        }
        self.0.push(chosen.clone());
        chosen
    }
}
