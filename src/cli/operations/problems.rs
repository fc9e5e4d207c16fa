//! Errors for users, each with its place: a file or a run, and a line and a column in it.

use std::fmt;

use run::syntax::shown;
use scenario::diagnostics::{Diagnostic, Diagnostics};
use serde::{Serialize, Serializer};

/// One error. It is displayed and serialized as `subject:line:column: message`.
#[derive(Clone, Debug)]
pub struct Problem {
    subject: Option<String>,
    position: Option<Position>,
    message: String,
}

/// A place in a file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Position {
    /// From 1.
    pub line: u32,
    /// In characters, from 1.
    pub column: u32,
}

/// Errors, displayed one a line. A line break inside one, as in the name of a file, is replaced like other control
/// characters.
#[derive(Debug)]
pub struct Problems(pub Vec<Problem>);

impl Problem {
    pub(crate) fn at(file: &str, position: Position, message: String) -> Problem {
        Problem { subject: Some(file.into()), position: Some(position), message }
    }

    /// Its line in its file, if it has one.
    pub fn line(&self) -> Option<u32> {
        self.position.map(|position| position.line)
    }
}

impl Problems {
    /// The errors of a scenario. `in_file` turns a position in the scenario into one in its file.
    pub(crate) fn of_scenario(
        diagnostics: &Diagnostics,
        file: &str,
        in_file: impl Fn(Position) -> Position,
    ) -> Problems {
        let located = diagnostics.listed().iter().map(|Diagnostic { span, message, .. }| {
            let position = in_file(Position { line: span.line, column: span.column });
            Problem::at(file, position, message.to_string())
        });
        let omitted = diagnostics.omitted().map(|omitted| omitted.to_string().into());
        Problems(located.chain(omitted).collect()).about(file)
    }

    /// All values, or else the errors of all results.
    pub(crate) fn gather<T>(
        results: impl IntoIterator<Item = Result<T, Problems>>,
    ) -> Result<Vec<T>, Problems> {
        let (mut values, mut errors) = (Vec::new(), Vec::new());
        for result in results {
            match result {
                Ok(value) => values.push(value),
                Err(Problems(found)) => errors.extend(found),
            }
        }
        if errors.is_empty() { Ok(values) } else { Err(Problems(errors)) }
    }

    /// Attributes those that have no subject yet to a file or a run.
    pub fn about(mut self, subject: &str) -> Problems {
        for problem in &mut self.0 {
            problem.subject.get_or_insert_with(|| subject.into());
        }
        self
    }
}

impl From<String> for Problem {
    fn from(message: String) -> Problem {
        Problem { subject: None, position: None, message }
    }
}

impl From<String> for Problems {
    fn from(message: String) -> Problems {
        Problems(vec![message.into()])
    }
}

impl FromIterator<String> for Problems {
    fn from_iter<I: IntoIterator<Item = String>>(messages: I) -> Problems {
        Problems(messages.into_iter().map(Problem::from).collect())
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let message = &self.message;
        match (&self.subject, self.position) {
            (Some(file), Some(Position { line, column })) => {
                write!(f, "{file}:{line}:{column}: {message}")
            }
            (Some(subject), None) => write!(f, "{subject}: {message}"),
            (None, _) => f.write_str(message),
        }
    }
}

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let lines: Vec<String> = self.0.iter().map(|problem| shown(&problem.to_string())).collect();
        f.write_str(&lines.join("\n"))
    }
}

impl Serialize for Problem {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_problem_has_one_line_and_keeps_its_first_subject() {
        let located = Problem::at("a\nb", Position { line: 14, column: 9 }, "No block: db".into());
        let problems = Problems(vec![located, "Too long".to_string().into()]).about("shop");
        assert_eq!(problems.to_string(), "a\u{fffd}b:14:9: No block: db\nshop: Too long");
    }
}
