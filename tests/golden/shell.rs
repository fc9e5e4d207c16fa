//! Runs the command lines that the manual shows and the program prints, without a shell, so on every system.
//!
//! It knows quotes, the operators `;`, `&&`, `|` and `>` between spaces, the programs `faultline` and `git`, and the simplest
//! forms of `cat`, `echo $?`, `grep`, `ls` and `tail`. Anything else fails the test.

use std::fs;
use std::io::Write;
use std::path::Path;

use crate::command_line::repository::{Folder, command};
use crate::common::program::{PROGRAM, Printed, decoded, start};

/// What a shell would interpret outside quotes.
const SPECIAL: [char; 12] = ['$', '*', '?', '<', '>', '|', '&', ';', '(', ')', '`', '~'];

/// A session in a folder that is empty at first.
pub struct Shell {
    pub folder: Folder,
    /// The environment of the programs, beyond the search path.
    pub variables: Vec<(String, String)>,
    /// The exit status of the last command, for `echo $?`.
    status: i32,
}

impl Shell {
    pub fn new() -> Shell {
        Shell { folder: Folder::with(&[]), variables: Vec::new(), status: 0 }
    }

    /// The exit status of the line's last command, and all that the line prints.
    pub fn run(&mut self, line: &str) -> (i32, String, String) {
        let mut out = String::new();
        let mut err = String::new();
        for list in line.split("; ") {
            for pipeline in list.split(" && ") {
                out += &self.pipeline(pipeline, &mut err);
                if self.status != 0 {
                    break;
                }
            }
        }
        (self.status, out, err)
    }

    /// Runs the commands one after the other, and returns the output that is not redirected.
    fn pipeline(&mut self, text: &str, err: &mut String) -> String {
        let (commands, file) = match text.split_once(" > ") {
            Some((commands, file)) => (commands, Some(file)),
            None => (text, None),
        };

        let mut piped = String::new();
        for text in commands.split(" | ") {
            let (status, out, errors) = self.execute(text, &piped);
            self.status = status.expect("the command ends by itself");
            piped = out;
            *err += &errors;
        }

        match file {
            None => return piped,
            Some("/dev/null") => {}
            Some(file) => fs::write(self.folder.file(file), piped).expect(file),
        }
        String::new()
    }

    fn execute(&self, text: &str, input: &str) -> Printed {
        let words = shlex::split(text).unwrap_or_else(|| panic!("a quote is not closed: {text}"));
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let read = |file: &str| self.folder.read(file);

        let out = match words[..] {
            ["echo", "$?"] => format!("{}\n", self.status),
            _ if has_unquoted_special(text) => panic!("this needs a real shell: {text}"),
            ["faultline", ref args @ ..] => {
                return self.spawn(PROGRAM, args, input);
            }
            ["git", ref args @ ..] => return self.spawn("git", args, input),
            ["grep", part] => return grep(part, input),
            ["grep", part, file] => return grep(part, &read(file)),
            ["cat", ref files @ ..] => files.iter().copied().map(read).collect(),
            ["ls", folder] => ls(&self.folder.path().join(folder)),
            ["tail", "-n", count] => tail(count, input),
            _ => panic!("tests/golden/shell.rs does not know this command: {text}"),
        };
        (Some(0), out, String::new())
    }

    fn spawn(&self, program: &str, args: &[&str], input: &str) -> Printed {
        let mut child =
            start(command(program, self.folder.path()).args(args).envs(self.variables.clone()));

        // The program may fill its output before it reads its input, or never read it.
        let mut stdin = child.stdin.take().expect("a pipe");
        std::thread::scope(|scope| {
            scope.spawn(move || stdin.write_all(input.as_bytes()));
            decoded(child.wait_with_output().expect("the program ends"))
        })
    }
}

fn has_unquoted_special(text: &str) -> bool {
    let mut open_quote = None;
    let mut chars = text.chars();
    while let Some(next) = chars.next() {
        match (open_quote, next) {
            (None | Some('"'), '\\') => _ = chars.next(),
            (None, '"' | '\'') => open_quote = Some(next),
            (Some(quote), _) if quote == next => open_quote = None,
            (Some('"'), '$' | '`') => return true,
            (None, _) if SPECIAL.contains(&next) => return true,
            _ => {}
        }
    }
    false
}

fn grep(part: &str, text: &str) -> Printed {
    let is_literal = !part.starts_with('-') && !part.contains(['^', '$', '.', '*', '[', '\\']);
    assert!(is_literal, "grep takes only literal text here: {part}");

    let lines: String = text.split_inclusive('\n').filter(|line| line.contains(part)).collect();
    (Some(lines.is_empty().into()), lines, String::new())
}

fn ls(folder: &Path) -> String {
    let entries = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry"));
    let mut lines: Vec<String> =
        entries.map(|entry| format!("{}\n", entry.file_name().display())).collect();
    lines.sort();
    lines.concat()
}

/// The last `count` lines, or with `+N` those from line N on.
fn tail(count: &str, text: &str) -> String {
    let number: usize = count.parse().expect("a number of lines");
    let skipped = if count.starts_with('+') {
        number - 1
    } else {
        text.lines().count().saturating_sub(number)
    };
    text.split_inclusive('\n').skip(skipped).collect()
}

#[test]
fn operators_and_filters_work_as_in_a_shell() {
    let mut shell = Shell::new();
    shell.folder.write("it's", "a 1\nb 2\na 3\n");
    for (line, status, out) in [
        (r#"cat "it's" | tail -n 1"#, 0, "a 3\n"),
        (r"cat 'it'\''s' | tail -n +2 > rest && grep 'a 3' rest", 0, "a 3\n"),
        ("grep c rest && cat rest", 1, ""),
        ("grep c rest > /dev/null; echo $?", 0, "1\n"),
        ("ls .", 0, "it's\nrest\n"),
    ] {
        assert_eq!(shell.run(line), (status, out.into(), String::new()), "{line}");
    }
}

#[test]
fn what_a_shell_would_expand_is_noticed() {
    assert!(["a *.md", "a b->c", r#"a "$b""#, "a 'b' 2>&1"].into_iter().all(has_unquoted_special));
    assert!(![r#"a "b -> c""#, "a '$b'", r"a 'b'\''*'"].into_iter().any(has_unquoted_special));
}
