//! Passes the statements that only one pattern has to that pattern, and locates its errors.

use super::line::{Statement, texts};
use super::script::ScriptError;
use pattern::declare::{StatementError, StatementSpec};
use pattern::language::Language;
use run::entry::Entry;
use run::syntax;
use run::syntax::Tokens;

/// The canonical form of a pattern's statements in a text of some version. `keywords` are the others that the
/// text can have.
pub fn read(
    entry: &Entry,
    statements: &[Statement],
    version: u32,
    keywords: &[&str],
) -> Result<Vec<String>, ScriptError> {
    let Some(language) = entry.language() else {
        check_keywords(statements, entry.statements, keywords)?;
        return (entry.read)(&texts(statements)).map_err(|error| locate(error, statements));
    };
    let statements = complete(entry, language, statements, version);
    let lines = texts(&statements);
    (entry.read)(&lines).map_err(|first| {
        let errors = language.errors(&lines, keywords).into_iter();
        let errors: Vec<_> = errors.map(|error| locate(error, &statements)).collect();
        ScriptError::of_all(&errors, true).unwrap_or_else(|| locate(first, &statements))
    })
}

/// Fails at the first statement that is none of these.
pub fn check_keywords(
    statements: &[Statement],
    known: &[StatementSpec],
    others: &[&str],
) -> Result<(), ScriptError> {
    for statement in statements {
        let word = Tokens::of(&statement.text).word("a statement");
        let word = word.map_err(|mistake| statement.mistaken(mistake))?;
        if known.iter().all(|spec| spec.word() != word.text) {
            let keywords = others.iter().copied().chain(known.iter().map(|spec| spec.word()));
            return Err(statement.mistaken(syntax::unknown(word, "statement", keywords)));
        }
    }
    Ok(())
}

/// The statements in the current version. If there are only comments, the default statements are added.
fn complete<'a>(
    entry: &Entry,
    language: &dyn Language,
    statements: &[Statement<'a>],
    version: u32,
) -> Vec<Statement<'a>> {
    let mut all = statements.to_vec();
    if statements.iter().all(Statement::is_comment) {
        let defaults = (entry.read)(&[]).unwrap_or_default().into_iter();
        let defaults = defaults.map(|text| Statement { line: 1, text: text.into() });
        let above = all.iter().position(Statement::is_empty_comment).map_or(0, |it| it + 1);
        all.splice(above..above, defaults);
        return all;
    }
    if version == 1 {
        for (statement, text) in all.iter_mut().zip(language.upgrade(&texts(statements))) {
            statement.text = text.into();
        }
    }
    all
}

fn locate(error: StatementError, statements: &[Statement]) -> ScriptError {
    match statements.get(error.statement).or(statements.last()) {
        Some(statement) => statement.error(error.at, error.message),
        None => ScriptError::at_start(error.message),
    }
}
