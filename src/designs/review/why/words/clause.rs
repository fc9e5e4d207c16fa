//! A text which can follow “because” or become a sentence.
//!
//! A sentence capitalises our words and leaves a user's name as it is. The text cannot tell which it begins with,
//! since a block may be called `requests`. So a clause knows that from how it was made.

use std::fmt;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clause {
    text: String,
    begins_with_name: bool,
}

/// Formats a clause. An argument at the start of the template counts as a name, so a clause that begins with another
/// one is written `clause!(first => " and more")`.
macro_rules! clause {
    ($template:literal $($arguments:tt)*) => {
        $crate::why::words::clause::Clause::new(
            format!($template $($arguments)*),
            const { $template.as_bytes()[0] == b'{' },
        )
    };
    ($first:expr => $($rest:tt)+) => {
        $first.followed_by(format_args!($($rest)+))
    };
}
pub(super) use clause;

impl Clause {
    pub fn new(text: String, begins_with_name: bool) -> Clause {
        Clause { text, begins_with_name }
    }

    pub fn followed_by(&self, rest: fmt::Arguments) -> Clause {
        Clause::new(format!("{self}{rest}"), self.begins_with_name)
    }

    /// It as a sentence, unless it is empty.
    pub fn sentence(&self) -> String {
        let mut letters = self.text.chars();
        match letters.next() {
            None => String::new(),
            Some(_) if self.begins_with_name => format!("{self}."),
            Some(first) => format!("{}{}.", first.to_ascii_uppercase(), letters.as_str()),
        }
    }
}

impl From<&'static str> for Clause {
    fn from(words: &'static str) -> Clause {
        Clause::new(words.into(), false)
    }
}

impl fmt::Display for Clause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
