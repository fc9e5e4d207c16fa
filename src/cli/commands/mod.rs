//! The commands, one file or folder each: arguments and output.
//!
//! The doc comments of a command's arguments are its help. `DESCRIPTION` is printed above them, and
//! `NOTES` below.

mod capacity;
mod check;
mod check_history;
mod compare;
mod completions;
mod digest;
mod explore;
mod export;
mod fix;
mod import;
mod linearizable;
mod link;
mod man;
mod map;
mod mcp;
mod mdbook;
mod measure;
mod new;
mod open;
mod render;
mod review;
mod run;
mod search;
mod show;
mod shrink;
mod site;
mod standalone;
mod when;
mod why;

use crate::context::{Context, Exit, Failure};

/// Faultline runs distributed systems on a deterministic simulator, and breaks them
#[derive(clap::Parser)]
#[command(name = "faultline", after_help = NOTES)]
pub enum Command {
    Open(open::Args),
    Site(site::Args),
    List(show::ListArgs),
    Show(show::ShowArgs),
    Measure(measure::Args),
    Run(run::Args),
    Check(check::Args),
    Compare(compare::Args),
    Map(map::Args),
    Digest(digest::Args),
    Search(search::Args),
    Explore(explore::Args),
    Shrink(shrink::Args),
    When(when::Args),
    Link(link::LinkArgs),
    Unlink(link::UnlinkArgs),
    Export(export::Args),
    Render(render::Args),
    Mdbook(mdbook::Args),
    New(new::Args),
    Import(import::Args),
    Review(review::Args),
    Why(why::Args),
    Fix(fix::Args),
    Capacity(capacity::Args),
    Mcp(mcp::Args),
    Linearizable(linearizable::Args),
    CheckHistory(check_history::Args),
    Completions(completions::Args),
    Man(man::Args),
}

const NOTES: &str = "
A scenario is given as a FILE, as a LINK of the page (put it in quotation marks), as the address
of a story, such as raft/split-brain, or as - to read its text from the standard input.
The shortest one is two lines:

    faultline 1
    pattern raft

The id, title or abbreviation of a pattern, such as raft or 2PC, stands for its first story. A file
of that name comes first, and a path such as ./raft or raft.faultline is never a pattern.

A FILE or the standard input can also be a Markdown document with scenarios in faultline code
fences. FILE#NAME selects one of them.

--set changes a scenario and all its branches for one command, and leaves its file as it is.
--set without=A,B replaces the list of removed safeguards, and without=none restores them all.

-o FILE is written only once the output is complete, and is never an input of the command. Its
extension .html, .md, .json or .jsonl stands for --html, --markdown or --json where a command has
that flag, except in `fix`, which writes a scenario. A scenario file is replaced only by another
scenario, and a document with faultline fences never.

A command that replaces a scenario, or a Markdown, HTML, Mermaid, PlantUML or YAML file, keeps the
old file as FILE.~1~, FILE.~2~ and so on, unless it is Faultline's HTML of the same scenario.
`render` replaces only its own output, and keeps no backup.

If a link's run differs from the one that it was made with, a warning on the standard error says
so.

In a terminal, lists and verdicts are laid out for reading. In a pipe or a file, each is one
line. FAULTLINE_LAYOUT=terminal or plain chooses either, and NO_COLOR turns colours off.

If the standard error is a terminal, a command that takes longer than half a second shows its
progress there. Otherwise it writes a line that begins with “progress:” every 10 seconds; the
variable FAULTLINE_PROGRESS gives other seconds, or off.

`faultline show raft` lists the parameters; `faultline COMMAND --help` explains a command.

Exit status: 0 success; 1 something was found (a property is violated, two runs differ, a history
is invalid), or the result is inconclusive; 2 an error in the command or its input, or a bug in
Faultline, reported in one sentence each. Commands that only show a run exit with 0 even if it
violates a property: run, map, when, shrink, measure, digest, link, export and render. `run` exits
with 1 only if the condition that should end the run never comes true, and `fix` only if it finds
no repair. To fail a build on a violation, use `check`.";

impl Command {
    /// `definition` makes that of the whole command line, for completions and man pages.
    pub fn run(
        &self,
        definition: fn() -> clap::Command,
        cx: &mut Context,
    ) -> Result<Exit, Failure> {
        match self {
            Command::Open(args) => open::open(args, cx),
            Command::Site(args) => site::site(args, cx),
            Command::List(args) => show::list(args, cx),
            Command::Show(args) => show::show(args, cx),
            Command::Measure(args) => measure::measure(args, cx),
            Command::Run(args) => run::run(args, cx),
            Command::Check(args) => check::check(args, cx),
            Command::Compare(args) => compare::compare(args, cx),
            Command::Map(args) => map::map(args, cx),
            Command::Digest(args) => digest::digest(args, cx),
            Command::Search(args) => search::search(args, cx),
            Command::Explore(args) => explore::explore(args, cx),
            Command::Shrink(args) => shrink::shrink(args, cx),
            Command::When(args) => when::when(args, cx),
            Command::Review(args) => review::review(args, cx),
            Command::Why(args) => why::why(args, cx),
            Command::Fix(args) => fix::fix(args, cx),
            Command::Capacity(args) => capacity::capacity(args, cx),
            Command::Mcp(args) => mcp::mcp(args, cx),
            Command::Link(args) => link::link(args, cx),
            Command::Unlink(args) => link::unlink(args, cx),
            Command::Export(args) => export::export(args, cx),
            Command::Render(args) => render::render(args, cx),
            Command::Mdbook(args) => mdbook::mdbook(args, cx),
            Command::New(args) => new::new(args, cx),
            Command::Import(args) => import::import(args, cx),
            Command::Linearizable(args) => linearizable::linearizable(args, cx),
            Command::CheckHistory(args) => check_history::check_history(args, cx),
            Command::Completions(args) => completions::completions(args, definition(), cx),
            Command::Man(args) => man::man(args, definition(), cx),
        }
    }
}
