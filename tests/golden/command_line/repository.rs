//! A temporary git repository with a design, for the tests of pull requests.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use tempfile::TempDir;

/// Retries are safe because the charge is idempotent. The scenario has no fault of its own.
pub const SHOP: &str = "\
faultline 3
pattern design
load users every 200ms
  do api.order
service api
  on order: bank.charge
external bank
  on charge:
    wait 20ms
    fact paid
edge users -> api timeout=2s
edge api -> bank timeout=200ms retries=2 idempotent
promise paid at most once
promise 99% of users succeed
until 5s
";

/// A document with one block, whose fence is on line 3.
pub fn document(attributes: &str, scenario: &str) -> String {
    format!("# Shop\n\n```faultline {attributes}\n{scenario}```\n")
}

/// The exit status, the output, and the error output.
pub type Printed = (Option<i32>, String, String);

pub struct Repository(pub TempDir);

impl Repository {
    /// A repository with these files on `main`, in which the branch `topic` is checked out.
    pub fn with(files: &[(&str, &str)]) -> Repository {
        let repository = Repository(tempfile::tempdir().expect("a folder"));
        repository.git(&["init", "--initial-branch=main"]);
        files.iter().for_each(|(path, text)| repository.write(path, text));
        repository.commit();
        repository.git(&["checkout", "-b", "topic"]);
        repository
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }

    pub fn write(&self, path: &str, text: &str) {
        let path = self.path().join(path);
        fs::create_dir_all(path.parent().expect("a folder")).expect("it can be made");
        fs::write(path, text).expect("it can be written");
    }

    pub fn commit(&self) {
        self.git(&["add", "--all"]);
        self.git(&[
            "-c",
            "user.name=A",
            "-c",
            "user.email=a@example.org",
            "commit",
            "-m",
            "Change",
        ]);
    }

    #[track_caller]
    pub fn git(&self, args: &[&str]) {
        let (status, _, err) = printed(command("git", self.path()).args(args));
        assert_eq!(status, Some(0), "git {args:?}: {err}");
    }

    /// Reviews the working tree against `main`.
    pub fn review(&self, args: &[&str]) -> Printed {
        review_in(self.path(), &[&["--base", "main"], args].concat())
    }
}

pub fn review_in(folder: &Path, args: &[&str]) -> Printed {
    printed(command(env!("CARGO_BIN_EXE_faultline"), folder).arg("review").args(args))
}

/// The variables that programs need in order to start, and to find a temporary folder, on Linux, macOS and Windows.
const INHERITED: [&str; 6] = ["PATH", "TMPDIR", "DEVELOPER_DIR", "SystemRoot", "TEMP", "TMP"];

/// A command that sees neither the user's configuration of git, nor a repository around the temporary folder.
pub fn command(program: &str, folder: &Path) -> Command {
    let mut command = Command::new(program);
    let inherited = INHERITED.iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
    command.current_dir(folder).env_clear().envs(inherited);
    command.env("GIT_CONFIG_NOSYSTEM", "1").env("GIT_CEILING_DIRECTORIES", std::env::temp_dir());
    command.env("FAULTLINE_PROGRESS", "off");
    command
}

pub fn printed(command: &mut Command) -> Printed {
    decoded(command.output().expect("the program starts"))
}

pub fn decoded(output: Output) -> Printed {
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code(), text(output.stdout), text(output.stderr))
}
