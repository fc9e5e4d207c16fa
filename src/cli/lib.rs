//! The command line: runs and checks scenarios and converts them to links without the page, so that
//! a project can have scenarios among its tests.
//!
//! It is compiled natively only.

mod args;
mod commands;
mod compat;
mod crash;
mod json;
mod output;
mod parallel;
mod pipe;
pub mod report;
mod source;
mod stamp;

use std::io::{self, BufWriter, Read, Write};
use std::process::ExitCode;

use args::Args;
use commands::{
    check, check_history, compare, explore, export, import, linearizable, link, map, measure, run,
    search, show, shrink, when,
};
pub use crash::silence_panics;
use pipe::Pipe;

use ::run::syntax::{shown, there_is_no};
use catalogue::Catalogue;
use kernel::REVISION;

/// The streams that a command reads and writes.
pub struct Io<'a> {
    /// The standard input, which is read for `-`.
    pub input: &'a mut dyn Read,
    /// The standard output.
    pub out: &'a mut dyn Write,
    /// The standard error.
    pub err: &'a mut dyn Write,
}

/// What a command works with: the patterns and the streams.
struct Context<'a> {
    catalogue: &'a Catalogue,
    input: &'a mut dyn Read,
    out: &'a mut dyn Write,
    err: &'a mut dyn Write,
}

/// The result of a command that did not fail.
enum Outcome {
    /// Everything is as it should be.
    Passed,
    /// A property is violated, or another check failed.
    Failed,
}

/// Why a command failed.
enum Failure {
    /// An error message that is still to be printed.
    Message(String),
    /// The error messages were printed already.
    Reported,
    /// The output cannot be written, or was flushed after its reader had closed it: see [`pipe`].
    Output(io::Error),
}

/// A command of the command line.
struct Command {
    name: &'static str,
    usage: &'static str,
    summary: &'static str,
    help: &'static str,
    /// Its flags, and whether each has a value.
    flags: &'static [(&'static str, bool)],
    run: fn(&Args, &mut Context) -> Result<Outcome, Failure>,
}

/// The commands, grouped by purpose.
const COMMANDS: &[(&str, &[Command])] = &[
    ("Patterns", &[show::LIST, show::SHOW, measure::MEASURE]),
    ("Runs", &[run::RUN, check::CHECK, compare::COMPARE, map::MAP, check::DIGEST]),
    ("Searching for violations", &[search::SEARCH, explore::EXPLORE, shrink::SHRINK, when::WHEN]),
    ("Sharing", &[link::LINK, link::UNLINK, export::EXPORT]),
    ("Your own system", &[import::IMPORT]),
    ("Histories of other systems", &[linearizable::LINEARIZABLE, check_history::CHECK_HISTORY]),
];

const INTRODUCTION: &str = "\
faultline runs distributed-system patterns as real protocols on one deterministic simulator.

Usage: faultline COMMAND [ARGUMENTS]
";

const SOURCES: &str = "
A scenario is given as a FILE, as a LINK of the page (put it in quotation marks), or as - to read
its text from the standard input. The shortest one is two lines:

    faultline 1
    pattern raft

If a link's run differs from the one that it was made with, a warning on the standard error says so.

`faultline show raft` lists the parameters; `faultline COMMAND --help` explains a command.

Exit status: 0 all is well; 1 something was found: a property is violated, two runs differ, a
history cannot be; 2 a mistake in the command or in what it reads, or a bug in Faultline, reported in
one sentence.
";

/// The whole program: runs the command in the arguments of the process on its standard streams.
///
/// A program with its own patterns calls this from `main`. It also calls [`silence_panics`].
pub fn run(catalogue: &Catalogue) -> ExitCode {
    silence_panics();
    // An argument that is not UTF-8 matches no name, and is rejected like any other unknown one.
    let args: Vec<String> =
        std::env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect();
    let mut out = BufWriter::new(io::stdout().lock());
    let mut io = Io { input: &mut io::stdin().lock(), out: &mut out, err: &mut io::stderr() };
    ExitCode::from(main_with(catalogue, &args, &mut io))
}

/// Runs a command with the built-in patterns, like [`main_with`].
pub fn main(args: &[String], io: &mut Io) -> u8 {
    main_with(&Catalogue::builtin(), args, io)
}

/// Runs a command with the patterns of a catalogue, and returns the exit status. The arguments do not
/// include the program's name.
pub fn main_with(catalogue: &Catalogue, args: &[String], io: &mut Io) -> u8 {
    let (out, err) = (&mut Pipe::new(io.out), &mut Pipe::new(io.err));
    let cx = &mut Context { catalogue, input: io.input, out, err };
    let ended = dispatch(args, cx).and_then(|verdict| pipe::is_closed(cx.out).map(|_| verdict));
    match ended {
        Ok(Outcome::Passed) => 0,
        Ok(Outcome::Failed) => 1,
        // A command without a verdict has stopped early, as in `faultline digest … | head`.
        Err(Failure::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => 0,
        Err(failure) => {
            // If this fails, there is still the exit status.
            let _ = cx.out.flush();
            let _ = match failure {
                Failure::Message(sentence) => writeln!(cx.err, "{}", shown(&sentence)),
                Failure::Reported => Ok(()),
                Failure::Output(error) => writeln!(cx.err, "The output cannot be written: {error}"),
            };
            2
        }
    }
}

fn dispatch(args: &[String], cx: &mut Context) -> Result<Outcome, Failure> {
    let name = args.first().map(String::as_str).unwrap_or("--help");
    match name {
        "--help" | "-h" | "help" => {
            if let Some(name) = args.get(1) {
                return help(find(name)?, cx);
            }
            overview(cx)
        }
        "--version" | "-V" => {
            writeln!(cx.out, "faultline {}, engine {REVISION}", env!("CARGO_PKG_VERSION"))?;
            Ok(Outcome::Passed)
        }
        _ => {
            let command = find(name)?;
            let args = Args::parse(&args[1..], command.flags)?;
            if args.has("--help") {
                return help(command, cx);
            }
            let name = || match args.rest.as_slice() {
                [] => command.name.into(),
                given => given.iter().map(|it| source::name(it)).collect::<Vec<_>>().join(" and "),
            };
            crash::guard(name, || (command.run)(&args, cx))
        }
    }
}

fn commands() -> impl Iterator<Item = &'static Command> {
    COMMANDS.iter().flat_map(|(_, commands)| *commands)
}

fn find(name: &str) -> Result<&'static Command, Failure> {
    commands().find(|command| command.name == name).ok_or_else(|| {
        Failure::Message(there_is_no("command", name, commands().map(|command| command.name)))
    })
}

fn overview(cx: &mut Context) -> Result<Outcome, Failure> {
    write!(cx.out, "{INTRODUCTION}")?;
    for (purpose, commands) in COMMANDS {
        writeln!(cx.out, "\n{purpose}")?;
        for command in *commands {
            writeln!(cx.out, "  {:<13} {}", command.name, command.summary)?;
        }
    }
    write!(cx.out, "{SOURCES}")?;
    Ok(Outcome::Passed)
}

fn help(command: &Command, cx: &mut Context) -> Result<Outcome, Failure> {
    writeln!(cx.out, "{}\n\nUsage: faultline {}", command.summary, command.usage)?;
    write!(cx.out, "\n{}", command.help)?;
    Ok(Outcome::Passed)
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Failure {
        Failure::Output(error)
    }
}

impl From<String> for Failure {
    fn from(sentence: String) -> Failure {
        Failure::Message(sentence)
    }
}
