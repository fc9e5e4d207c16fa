//! The commands `completions` and `man`, which are generated from the definitions of the commands.

use std::fs;
use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use clap_complete::Shell;

use crate::context::{Context, Exit, Failure};

/// Prints a script that completes commands and flags in a shell
#[derive(clap::Args)]
#[command(after_help = COMPLETIONS_NOTES)]
pub struct CompletionsArgs {
    /// A shell
    shell: Shell,
}

const COMPLETIONS_NOTES: &str = r#"
Save the script where the shell looks for it:

    faultline completions bash > ~/.local/share/bash-completion/completions/faultline
    faultline completions fish > ~/.config/fish/completions/faultline.fish
    faultline completions zsh > "${fpath[1]}/_faultline""#;

/// Prints the man page, or writes the pages of all commands
#[derive(clap::Args)]
#[command(after_help = MAN_NOTES)]
pub struct ManArgs {
    /// Writes faultline.1 and a page for each command into this directory, which is created if
    /// necessary
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

const MAN_NOTES: &str = "
For example:

    faultline man --dir ~/.local/share/man/man1
    man faultline-search";

pub fn completions(
    args: &CompletionsArgs,
    definition: clap::Command,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    let ids = PossibleValuesParser::new(cx.catalogue.entries().iter().map(|it| it.info.id));
    let mut definition =
        definition.mut_subcommand("show", |show| show.mut_arg("id", |id| id.value_parser(ids)));
    // The generator panics if it cannot write, so it gets a buffer.
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut definition, "faultline", &mut script);
    cx.out.write_all(&script)?;
    Ok(Exit::Passed)
}

pub fn man(args: &ManArgs, definition: clap::Command, cx: &mut Context) -> Result<Exit, Failure> {
    let definition = definition.disable_help_subcommand(true);
    match &args.dir {
        None => clap_mangen::Man::new(definition).render(cx.out)?,
        Some(dir) => fs::create_dir_all(dir)
            .and_then(|()| clap_mangen::generate_to(definition, dir))
            .map_err(|error| format!("{} cannot be written: {error}", dir.display()))?,
    }
    Ok(Exit::Passed)
}
