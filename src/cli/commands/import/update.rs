//! Reads the design that `--update` names, merges an import into it, and saves it with a backup.

use std::fs;
use std::io;
use std::path::Path;

use crate::context::{Context, Exit, Failure};
use ::import::Options;
use ::import::merge::{self, CONFLICT, Importer, Merged};
use ::run::syntax::shown;
use kernel::prose::count;
use operations::document::is_scenario;
use operations::files::read_text;
use operations::save::{Backups, save, with_line_ends_of};
use operations::source;
use scenario::Scenario;
use scenario::limits::TEXT_BYTES;

/// The file of a design, which need not exist yet.
pub struct Design<'a> {
    name: &'a str,
    text: Option<String>,
    statements: Vec<String>,
}

impl<'a> Design<'a> {
    /// Refuses whatever is no design, so that a slip cannot overwrite another file.
    pub fn open(name: &'a str, cx: &Context) -> Result<Design<'a>, Failure> {
        let path = Path::new(name);
        let refusal = |reason: &str| {
            Err(format!("--update needs the file of a design, and {name} {reason}").into())
        };
        if name == "-" || path.exists() && !path.is_file() {
            return refusal("is no file");
        } else if !path.exists() {
            return Ok(Design { name, text: None, statements: Vec::new() });
        }

        let text = read_text(name, &mut io::empty(), TEXT_BYTES as u64, "a scenario can be")?;
        if text.trim().is_empty() {
            return refusal(
                "is empty: a redirection with > empties it, so restore it or remove it",
            );
        } else if !is_scenario(&text) {
            return refusal("has something else");
        }
        let scenario = source::parse(&text, name, 0, cx.catalogue.entries())?;
        if scenario.pattern.language().is_none() {
            return refusal("has another pattern");
        }
        Ok(Design { name, text: Some(text), statements: scenario.setup.statements })
    }

    pub fn corrections(&self) -> Vec<String> {
        merge::corrections(&self.statements)
    }

    /// Brings the file up to an import, which was made with these options, and says what has changed. It fails
    /// while the design disagrees with the import, whichever run found that.
    pub fn update(
        &self,
        import: &str,
        options: &Options,
        importer: Importer,
        cx: &mut Context,
    ) -> Result<Exit, Failure> {
        let name = self.name;
        let parse = |text: &str| {
            Scenario::parse(text, cx.catalogue.entries()).map_err(|error| error.message)
        };
        let merged = match &self.text {
            Some(text) => merge::update(text, import, options, importer, &parse),
            None => Ok(Merged { text: merge::with_base(import), sentences: Vec::new() }),
        };
        let Merged { text, mut sentences } =
            merged.map_err(|reason| format!("{name} was not written. {reason}"))?;
        sentences.push(match &self.text {
            Some(old) if *old == text => format!("{name} is up to date"),
            _ => match write(name, &text)? {
                Some(backup) => format!("Updated {name}. Its old text is in {backup}"),
                None => format!("Wrote {name}"),
            },
        });

        let conflicts = text.lines().filter(|line| line.trim_start().starts_with(CONFLICT)).count();
        if conflicts > 0 {
            sentences.push(format!(
                "{name} lists {}. To resolve one, set the value that you want and delete its comment",
                count(conflicts, "conflict")
            ));
        }
        let statements = parse(&text)?.setup.statements;
        let is_contradicted =
            options.arrows.iter().any(|arrow| merge::is_contradicted(arrow, &statements));

        sentences.iter().try_for_each(|sentence| writeln!(cx.err, "{}", shown(sentence)))?;
        Ok(Exit::failed_if(conflicts > 0 || is_contradicted))
    }
}

/// Writes a design with the line ends of the one that it replaces. Returns the name of the backup.
fn write(name: &str, text: &str) -> Result<Option<String>, String> {
    let text = fs::read_to_string(name).map_or(text.into(), |old| with_line_ends_of(&old, text));
    if text.len() > TEXT_BYTES {
        return Err(format!("{name} was not written. It would be longer than a scenario can be"));
    }
    save(name, Backups::Bak, |out| out.write_all(text.as_bytes()))
        .map_err(|error| format!("{name} cannot be written: {error}"))
}
