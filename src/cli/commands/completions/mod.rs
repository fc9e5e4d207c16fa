//! The command `completions`. Commands and flags are in a script that clap generates. For an operand, the script calls
//! this command again with the words typed so far, so it knows the stories of whichever version is installed.

use catalogue::Catalogue;
use clap::Arg;
use clap_complete::Shell;
use run::entry::Entry;

use super::show::declared::{self, Story};
use crate::context::{Context, Exit, Failure};

/// Prints a script that completes commands, flags and stories in a shell
#[derive(clap::Args)]
#[command(after_help = NOTES)]
pub struct Args {
    /// A shell
    shell: Shell,
    /// Prints the candidates for the last word of this command line instead
    #[arg(last = true, hide = true)]
    words: Vec<String>,
}

const NOTES: &str = r#"
Stories complete in bash, zsh and fish. Save the script where the shell looks for it:

    faultline completions bash > ~/.local/share/bash-completion/completions/faultline
    faultline completions fish > ~/.config/fish/completions/faultline.fish
    faultline completions zsh > "${fpath[1]}/_faultline""#;

/// The commands that take only designs.
const FOR_DESIGNS: [&str; 4] = ["review", "why", "fix", "capacity"];

struct Candidate {
    word: String,
    description: String,
}

pub fn completions(
    args: &Args,
    mut definition: clap::Command,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    let Some((typed, before)) = args.words.split_last() else {
        write!(cx.out, "{}", script(args.shell, &mut definition))?;
        return Ok(Exit::Passed);
    };

    let all = candidates(&definition, before, typed, cx.catalogue).unwrap_or_default();
    for Candidate { word, description } in all.iter().filter(|found| found.word.starts_with(typed))
    {
        match args.shell {
            Shell::Zsh => writeln!(cx.out, "{word}:{description}")?,
            Shell::Fish => writeln!(cx.out, "{word}\t{description}")?,
            _ => writeln!(cx.out, "{word}")?,
        }
    }
    Ok(Exit::Passed)
}

fn script(shell: Shell, definition: &mut clap::Command) -> String {
    let mut generated = Vec::new();
    clap_complete::generate(shell, definition, "faultline", &mut generated);
    let generated = String::from_utf8_lossy(&generated);

    // Our function takes the name under which the shell calls clap's.
    let wrapped = |wrapper: &str| {
        generated.replacen("_faultline() {", &format!("{wrapper}\n_faultline_flags() {{"), 1)
    };
    match shell {
        Shell::Bash => wrapped(include_str!("operands.bash")),
        Shell::Zsh => wrapped(include_str!("operands.zsh")),
        Shell::Fish => {
            let mut script = format!("{generated}{}", include_str!("operands.fish"));
            script.extend(definition.get_subcommands().filter_map(fish_values));
            script
        }
        _ => generated.into(),
    }
}

/// For fish, clap leaves out the fixed values of an operand, such as the templates of `new`.
fn fish_values(command: &clap::Command) -> Option<String> {
    let values = command.get_positionals().next()?.get_possible_values();
    let names = Vec::from_iter(values.iter().map(|value| value.get_name())).join(" ");
    let condition = format!("__fish_faultline_using_subcommand {}", command.get_name());
    (!names.is_empty()).then(|| format!("complete -c faultline -n '{condition}' -f -a '{names}'\n"))
}

/// The patterns, or after a slash the stories of one; `None` where the command line takes neither.
fn candidates(
    definition: &clap::Command,
    before: &[String],
    typed: &str,
    catalogue: &Catalogue,
) -> Option<Vec<Candidate>> {
    let command = definition.find_subcommand(before.first()?)?;
    let argument = argument_after(before.last()?, command)?;
    let describes = command.get_name() == "show";
    let takes_scenario = argument.get_value_names().is_some_and(|names| names[0].contains("LINK"));
    if !describes && !takes_scenario {
        return None;
    }

    let needs_design = FOR_DESIGNS.contains(&command.get_name());
    let mut patterns =
        catalogue.entries().iter().filter(|entry| !needs_design || entry.editor.is_some());
    if let Some((id, _)) = typed.split_once('/').filter(|_| !describes) {
        return patterns.find(|entry| entry.info.id == id).map(|entry| stories_of(entry));
    }

    // For these commands, `raft` is the pattern itself, while `raft/` would be its first story.
    let slash =
        if describes || matches!(command.get_name(), "search" | "explore") { "" } else { "/" };
    let pattern = |entry: &&Entry| Candidate {
        word: format!("{}{slash}", entry.info.id),
        description: entry.info.name.into(),
    };
    Some(patterns.map(pattern).collect())
}

/// The flag whose value follows a word, or else the operand.
fn argument_after<'a>(word: &str, command: &'a clap::Command) -> Option<&'a Arg> {
    // Bash makes words of these signs, as in `--set api:db.timeout=`.
    if matches!(word, "=" | ":") {
        return None;
    }
    let is_named = |arg: &&Arg| {
        let names = arg.get_long_and_visible_aliases().unwrap_or_default();
        word.strip_prefix("--").is_some_and(|long| names.contains(&long))
            || arg.get_short().is_some_and(|short| word == format!("-{short}"))
    };
    let flag = command.get_arguments().find(is_named).filter(|arg| arg.get_action().takes_values());
    flag.or(command.get_positionals().next())
}

fn stories_of(entry: &Entry) -> Vec<Candidate> {
    let candidate = |story: Story| Candidate {
        word: format!("{}/{}", entry.info.id, story.id),
        description: story.title().into(),
    };
    declared::stories(entry).into_iter().map(candidate).collect()
}
