//! The flag `-o` of the commands that print a document. Unlike the shell's `>`, it touches the file only once the
//! document is complete, and never replaces an input.
//!
//! `export` and `fix` declare the flag themselves: an export is streamed, and `fix` prints a report besides its file.

use std::path::Path;

use clap::{Arg, ArgMatches};
use operations::document::is_scenario;

use crate::context::{Context, Exit, Failure};
use crate::layout::Layout;
use crate::output::OutputFile;

/// The id of the flag among the arguments.
pub const ID: &str = "redirect";

/// The extensions that choose a format, each with the flag of that format.
const FORMATS: [(&str, &str); 4] =
    [("html", "--html"), ("md", "--markdown"), ("json", "--json"), ("jsonl", "--json")];

/// The extensions of files that are useless with plain text in them.
const NOT_TEXT: [&str; 8] = ["html", "json", "csv", "svg", "mmd", "png", "jpg", "pdf"];

/// What a command prints.
#[derive(Clone, Copy, PartialEq)]
enum Product {
    /// A design that the user goes on to edit, so an existing file may hold their work.
    Design,
    /// A counterexample if the command finds one.
    Finding,
    /// A document that can be made again.
    Document,
}

impl Product {
    fn of(command: &str) -> Option<Product> {
        match command {
            "new" | "import" => Some(Product::Design),
            "search" | "explore" => Some(Product::Finding),
            "review" | "why" | "capacity" | "measure" | "map" | "compare" | "shrink" | "unlink"
            | "completions" => Some(Product::Document),
            _ => None,
        }
    }
}

/// Adds the flag to a command that prints a document.
pub fn with_flag(command: clap::Command) -> clap::Command {
    let help = match Product::of(command.get_name()) {
        None => return command,
        Some(Product::Design) => "Writes to this file, which must not exist yet",
        Some(Product::Finding) => {
            "Writes the finding to this file; without one, no file is written"
        }
        Some(Product::Document) => "Writes to this file instead of the standard output",
    };
    command.arg(Arg::new(ID).short('o').long("output").value_name("FILE").help(help))
}

/// The file that takes the place of the standard output.
pub struct Redirect {
    path: String,
    product: Product,
}

impl Redirect {
    pub fn of(command: &str, given: &ArgMatches) -> Option<Redirect> {
        let product = Product::of(command)?;
        let path = given.get_one::<String>(ID).filter(|path| *path != "-")?;
        Some(Redirect { path: path.clone(), product })
    }

    /// The flag that the file's extension stands for, if the command has it.
    pub fn format_flag(&self) -> Option<&'static str> {
        let extension = Path::new(&self.path).extension()?;
        FORMATS
            .iter()
            .find(|(known, _)| extension.eq_ignore_ascii_case(known))
            .map(|(_, flag)| *flag)
    }

    /// Fails if the file's extension promises a format for which the command has no flag.
    pub fn check_format(&self, command: &clap::Command) -> Result<(), String> {
        let extension = Path::new(&self.path).extension().unwrap_or_default();
        match NOT_TEXT.into_iter().find(|format| extension.eq_ignore_ascii_case(format)) {
            Some(format) if command.get_arguments().all(|arg| arg.get_long() != Some(format)) => {
                Err(format!(
                    "{} cannot write .{format} files: name another output",
                    command.get_name()
                ))
            }
            _ => Ok(()),
        }
    }

    /// Runs a command, and writes what it prints. `operands` has at least one element.
    pub fn capture(
        &self,
        operands: &[String],
        cx: &mut Context,
        run: impl FnOnce(&mut Context) -> Result<Exit, Failure>,
    ) -> Result<Exit, Failure> {
        let path = &self.path;
        let file = OutputFile::new(path, &operands[0])?;
        operands[1..].iter().try_for_each(|operand| OutputFile::new(path, operand).map(drop))?;
        if file.exists && self.product == Product::Design {
            return Err(
                format!("{path} already exists: name another output, or delete it first").into()
            );
        }

        let mut printed = Vec::new();
        let result = run(&mut Context {
            catalogue: cx.catalogue,
            progress: cx.progress.clone(),
            layout: Layout::Plain,
            is_process: cx.is_process,
            is_out_file: true,
            input: cx.input,
            out: &mut printed,
            err: cx.err,
        });
        let notice = match result {
            // What precedes an error can matter, such as the scenario on which a search has crashed.
            Err(_) => return cx.out.write_all(&printed).map_err(Failure::from).and(result),
            Ok(Exit::Passed | Exit::Inconclusive) if self.product == Product::Finding => {
                cx.out.write_all(&printed)?;
                Some(format!("Nothing was found, so {path} was not written."))
            }
            Ok(ref exit) => {
                let text = String::from_utf8_lossy(&printed);
                file.write_text(&text, cx.err)?;
                (cx.layout != Layout::Plain).then(|| self.confirmation(exit, &text))
            }
        };
        if let Some(notice) = notice {
            cx.out.flush().ok();
            writeln!(cx.err, "{notice}")?;
        }
        result
    }

    /// With the output in a file, nothing else on the screen explains a failure.
    fn confirmation(&self, exit: &Exit, text: &str) -> String {
        let path = &self.path;
        match exit {
            Exit::Passed => format!("Wrote {path}."),
            Exit::Failed if is_scenario(text) => format!(
                "Wrote {path}. Its run breaks a property, so the exit status is 1.\n`faultline run {path}` shows how."
            ),
            Exit::Failed | Exit::Inconclusive => {
                format!("Wrote {path}. It reports a failure, so the exit status is 1.")
            }
        }
    }
}
