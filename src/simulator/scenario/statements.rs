//! Passes the statements that only one pattern has to that pattern, and locates its errors.

use super::diagnostics::{Diagnostic, Errors};
use super::line::{Mistake, Statement, texts};
use super::script::Context;
use pattern::declare::StatementSpec;
use pattern::diagnostic::Located;
use pattern::language::{Language, StandIn};
use run::entry::Entry;
use run::syntax::Tokens;

/// The canonical form of a pattern's statements in a text of some version. `keywords` are the others that the
/// text can have. Invalid statements give a stand-in, if their nodes are known.
pub fn read(
    entry: &Entry,
    statements: &[Statement],
    context: Context,
    keywords: &[&str],
    errors: &mut Errors,
) -> Result<Vec<String>, Option<StandIn>> {
    let Some(language) = entry.language() else {
        return read_plain(entry, statements, keywords, errors);
    };
    let statements = complete(entry, language, statements, context);
    let lines = texts(&statements);

    (entry.read)(&lines).map_err(|first| {
        let mut diagnosis = language.diagnose(&lines, keywords);
        if diagnosis.errors.is_empty() {
            diagnosis.errors.push(Located::from_statement_error(first));
        }
        for error in diagnosis.errors {
            errors.push(locate(error, &statements));
        }
        diagnosis.stand_in
    })
}

/// The same for a pattern without a language.
fn read_plain(
    entry: &Entry,
    statements: &[Statement],
    keywords: &[&str],
    errors: &mut Errors,
) -> Result<Vec<String>, Option<StandIn>> {
    let earlier_errors = errors.count();
    for statement in statements {
        if errors.gives_up() {
            return Err(None);
        }
        errors.report(check_keyword(statement, entry.statements, keywords));
    }
    if errors.count() > earlier_errors {
        // Only statements of the pattern's own could have declared nodes.
        let stand_in = StandIn { statements: Vec::new(), doubtful: Vec::new() };
        return Err(entry.statements.is_empty().then_some(stand_in));
    }

    let canonical = (entry.read)(&texts(statements)).map_err(Located::from_statement_error);
    errors.report(canonical.map_err(|error| locate(error, statements))).ok_or(None)
}

/// Checks that a statement is one of the known ones. `others` are further keywords that it may mean.
pub fn check_keyword(
    statement: &Statement,
    known: &[StatementSpec],
    others: &[&str],
) -> Result<(), Diagnostic> {
    let word = Tokens::of(&statement.text).word("a statement");
    let word = word.map_err(|mistake| statement.mistaken(mistake))?;
    if known.iter().any(|spec| spec.word() == word.text) {
        return Ok(());
    }
    let keywords = others.iter().copied().chain(known.iter().map(|spec| spec.word()));
    Err(statement.mistaken(Mistake::unknown(word, "statement", keywords)))
}

/// The statements in the current version. If there are only comments, the default statements are added.
fn complete<'a>(
    entry: &Entry,
    language: &dyn Language,
    statements: &[Statement<'a>],
    context: Context,
) -> Vec<Statement<'a>> {
    let mut all = statements.to_vec();
    if statements.iter().all(Statement::is_comment) {
        let defaults = (entry.read)(&[]).unwrap_or_default().into_iter();
        let defaults = defaults.map(|text| Statement { line: 1, text: text.into() });
        let above = all.iter().position(Statement::is_empty_comment).map_or(0, |it| it + 1);
        all.splice(above..above, defaults);
        return all;
    }
    if context.version == 1 {
        all = rewritten(&all, language.upgrade_version_1(&texts(&all)));
    }
    if context.version <= 2 {
        all = rewritten(&all, language.upgrade_version_2(&texts(&all), &texts(context.actions)));
    }
    all
}

/// Statements with other texts. Further ones count as part of the last line.
fn rewritten<'a>(statements: &[Statement], texts: Vec<String>) -> Vec<Statement<'a>> {
    let lines = statements.iter().chain(statements.last().into_iter().cycle());
    lines.zip(texts).map(|(old, text)| Statement { line: old.line, text: text.into() }).collect()
}

fn locate(error: Located, statements: &[Statement]) -> Diagnostic {
    match statements.get(error.statement).or(statements.last()) {
        Some(statement) => statement.error(error.at, error.message),
        None => Diagnostic::at_start(error.message),
    }
}
