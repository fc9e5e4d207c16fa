//! The command line: runs, checks, searches and exports scenarios without the page, so that a
//! project can have scenarios among its tests. [`run()`] is the whole program.
//!
//! A command turns its arguments into a request, usually for the crate `operations`, and prints the result. It is
//! compiled natively only.

mod args;
mod commands;
mod context;
mod flags;
mod help;
mod json;
mod layout;
mod lookup;
mod metrics;
mod output;
mod overrides;
mod pipe;
mod progress;
mod redirect;
mod runs;
mod source;
mod synopses;
#[cfg(test)]
mod tests;
mod verdict;

use std::io::{self, BufWriter, Read, Write};
use std::process::ExitCode;

use args::Request;
use context::{Context, Exit, Failure};
use layout::Layout;
use operations::crash;
pub use operations::crash::silence_panics;
use operations::progress::Progress;
use pipe::Pipe;
use progress::Terminal;

use catalogue::Catalogue;

/// The streams that a command reads and writes.
pub struct Io<'a> {
    /// The standard input, which is read for `-`.
    pub input: &'a mut dyn Read,
    /// The standard output.
    pub out: &'a mut dyn Write,
    /// The standard error.
    pub err: &'a mut dyn Write,
}

/// The whole program: runs the command in the arguments of the process on its standard streams.
///
/// A program with its own patterns calls this from `main`. It also calls [`silence_panics`],
/// and shows the progress of long commands on the standard error.
pub fn run(catalogue: &Catalogue) -> ExitCode {
    silence_panics();
    // An argument that is not UTF-8 matches no name, and is rejected like any other unknown one.
    let args: Vec<String> =
        std::env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect();
    let terminal = Terminal::on_stderr();
    let out = &mut BufWriter::new(terminal.guard_stdout());
    let err = &mut terminal.guard(io::stderr());
    // The streams are not locked, because `mcp` uses them from other threads.
    let mut io = Io { input: &mut io::stdin(), out, err };
    ExitCode::from(execute(catalogue, Some(terminal.progress()), &args, &mut io))
}

/// Runs a command with the built-in patterns, like [`main_with`].
pub fn main(args: &[String], io: &mut Io) -> u8 {
    main_with(&Catalogue::builtin(), args, io)
}

/// Runs a command with the patterns of a catalogue, and returns the exit status. The arguments do not
/// include the program's name. It shows no progress, and refuses `mcp`, which needs [`run()`].
pub fn main_with(catalogue: &Catalogue, args: &[String], io: &mut Io) -> u8 {
    execute(catalogue, None, args, io)
}

/// `progress` is that of the process, if the command is the whole process.
fn execute(catalogue: &Catalogue, progress: Option<Progress>, args: &[String], io: &mut Io) -> u8 {
    let (is_process, progress) = (progress.is_some(), progress.unwrap_or_default());
    let (out, err) = (&mut Pipe::new(io.out), &mut Pipe::new(io.err));
    let layout = if is_process { Layout::of_stdout() } else { Layout::Plain };
    let is_out_file = is_process && output::is_stdout_a_file();
    let cx = &mut Context {
        catalogue,
        progress,
        layout,
        is_process,
        is_out_file,
        input: io.input,
        out,
        err,
    };
    let result = dispatch(args, cx).and_then(|exit| pipe::is_closed(cx.out).map(|_| exit));
    match result {
        Ok(Exit::Passed) => 0,
        Ok(Exit::Failed | Exit::Inconclusive) => 1,
        // A command without a verdict has stopped early, as in `faultline digest … | head`.
        Err(Failure::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => 0,
        Err(failure) => {
            // If this fails, there is still the exit status.
            let _ = cx.out.flush();
            let _ = match failure {
                Failure::Messages(errors) => writeln!(cx.err, "{errors}"),
                Failure::Reported => Ok(()),
                Failure::Output(error) => writeln!(cx.err, "The output cannot be written: {error}"),
            };
            2
        }
    }
}

fn dispatch(args: &[String], cx: &mut Context) -> Result<Exit, Failure> {
    match args::parse(args)? {
        Request::Print(text) => {
            write!(cx.out, "{text}")?;
            Ok(Exit::Passed)
        }
        Request::Run { command, operands, redirect } => {
            let names: Vec<String> = operands.iter().map(|operand| source::name(operand)).collect();
            let run = |cx: &mut Context| {
                crash::catch(|| command.run(args::definition, cx))
                    .map_err(|reason| crash::problem(&names.join(" and "), &reason))?
            };
            match redirect {
                Some(redirect) => redirect.capture(&operands, cx, run),
                None => run(cx),
            }
        }
    }
}
