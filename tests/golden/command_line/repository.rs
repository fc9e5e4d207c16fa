//! Temporary folders in which the program runs, and git repositories for the tests of pull requests.

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::ops::Deref;
use std::path::Path;
use std::process::{Child, Command};

use tempfile::TempDir;

use crate::common::program::{PROGRAM, Printed, decoded};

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

/// A temporary folder.
pub struct Folder(TempDir);

impl Folder {
    pub fn with(files: &[(&str, &str)]) -> Folder {
        let folder = Folder(tempfile::tempdir().expect("a folder"));
        files.iter().for_each(|(name, text)| folder.write(name, text));
        folder
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// The path of a file, as an argument for the program.
    pub fn file(&self, name: &str) -> String {
        self.path().join(name).display().to_string()
    }

    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.file(name)).expect(name)
    }

    pub fn write(&self, name: &str, text: &str) {
        self.save(name, text);
    }

    /// Writes a file and returns its path.
    pub fn save(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        let path = self.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("it can be made");
        fs::write(path, content).expect("it can be written");
        self.file(name)
    }

    /// The program in this folder.
    pub fn program(&self) -> Command {
        command(PROGRAM, self.path())
    }

    /// Runs the program with the words of a line.
    pub fn run(&self, line: &str) -> Printed {
        printed(self.program().args(line.split(' ')))
    }
}

pub struct Repository(Folder);

impl Deref for Repository {
    type Target = Folder;

    fn deref(&self) -> &Folder {
        &self.0
    }
}

impl Repository {
    /// A repository with these files on `main`, in which the branch `topic` is checked out.
    pub fn with(files: &[(&str, &str)]) -> Repository {
        let repository = Repository(Folder::with(files));
        repository.git(&["init", "--initial-branch=main"]);
        repository.commit();
        repository.git(&["checkout", "-b", "topic"]);
        repository
    }

    /// A repository in which the text of a file has changed since `main`.
    pub fn changed(name: &str, before: &str, after: &str) -> Repository {
        let repository = Repository::with(&[(name, before)]);
        repository.write(name, after);
        repository
    }

    pub fn commit(&self) {
        self.git(&["add", "--all"]);
        self.git(&["-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "-mChange"]);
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
    printed(command(PROGRAM, folder).arg("review").args(args))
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

/// Waits for a line of a program that would run on, and then stops it.
#[track_caller]
pub fn nth_line(stream: impl Read, index: usize, mut program: Child) -> String {
    let line = BufReader::new(stream).lines().nth(index);
    program.kill().and_then(|()| program.wait()).expect("it stops");
    line.expect("a line").expect("text")
}
