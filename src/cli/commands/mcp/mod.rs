//! The command `mcp`: a server of the Model Context Protocol, through which assistants use Faultline.
//!
//! `server` speaks the protocol, and checks the `arguments` of a call against the table of `tools`. It does none of
//! the work: each call runs in a `child` process of the same program, which can be killed at a limit.
//!
//! **A caller's text is never taken for the name of a file.** `src/cli/commands/mcp/subject.rs` decodes links and
//! documents, and the tools pass scenarios to the operations as values.

mod answer;
mod arguments;
mod call;
mod capacity;
mod child;
mod import;
mod picture;
mod reference;
mod review;
mod runs;
mod search;
mod server;
mod subject;
mod tools;

use std::time::Duration;

use crate::context::{Context, Exit, Failure};
use crate::flags;
use child::Launcher;
use operations::address::page_address;

/// Serves tools to AI assistants with the Model Context Protocol
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// Stops a call after this many seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 50)]
    #[arg(value_parser = flags::number_in(1..=86_400))]
    timeout: u32,
    /// Stops a call that uses more than this many MiB of memory; only on Linux
    #[arg(long, value_name = "MIB", default_value_t = 2048)]
    #[arg(value_parser = flags::number_in(16..=1 << 20))]
    memory: u32,
    /// The address of the page, for links; default: the one in faultline.toml, or else where
    /// `faultline open` serves it
    #[arg(long = "page", visible_alias = "base", value_name = "URL")]
    base: Option<String>,
    /// Answers one call for the server that started this process
    #[arg(long, hide = true)]
    child: bool,
}

const DESCRIPTION: &str = "
An assistant's client starts this command, and talks to it on the standard input and output.
The tools are reference, import, check, search, review, why, fix, capacity and picture. They take
text, never paths: they read no file, write none, and use no network.";

const NOTES: &str = r#"
The configuration for most clients:

    {"mcpServers": {"faultline": {"command": "faultline", "args": ["mcp"]}}}"#;

pub fn mcp(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    // Any other program would be started again without knowing what `--child` asks of it.
    if !cx.is_process {
        return Err("mcp needs its own process: call cli::run from main".into());
    }
    let base = page_address(flags::page(args.base.as_deref(), ".")?.as_deref())?;
    if args.child {
        child::answer_call(&base, cx)?;
    } else {
        let program = std::env::current_exe()
            .map_err(|error| format!("The path of this program is unknown: {error}"))?;
        let timeout = Duration::from_secs(args.timeout.into());
        server::serve(Launcher::new(program, base, timeout, args.memory.into()))?;
    }
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_help_lists_every_tool() {
        let names = Vec::from_iter(super::tools::TOOLS.iter().map(|tool| tool.name.to_string()));
        assert!(super::DESCRIPTION.contains(&kernel::prose::list(&names)));
    }
}
