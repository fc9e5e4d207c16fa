//! Reads the changed files and their earlier versions through the `git` program. Nothing in the repository is changed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Component, Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// Why the working tree cannot be compared with a revision.
pub enum Error {
    /// The text cannot be the name of a revision.
    NotARevision,
    /// The program `git` cannot be started.
    NoGit(io::Error),
    /// The current folder is not in a repository.
    NoRepository,
    /// The repository does not have the revision.
    UnknownRevision,
    /// The revision and `HEAD` have no commit in common.
    Unrelated,
    /// The clone is shallow, and does not have the revision.
    ShallowWithoutRevision,
    /// The clone is shallow, and does not have the merge base.
    ShallowWithoutMergeBase,
    /// A command of git has failed, as this sentence says.
    Failed(String),
}

/// The repository around the current folder, and the commit with which its working tree is compared.
pub struct Repository {
    /// The top of the working tree. All paths are relative to it, with `/` as the separator.
    pub(super) root: PathBuf,
    /// The commit that the revision names.
    tip: String,
    /// The merge base of the revision and `HEAD`.
    pub(super) commit: String,
    /// The regular files of that commit.
    pub(super) files: BTreeMap<String, Blob>,
    /// The files that were changed, added or deleted since that commit, whether or not this is committed. A renamed
    /// file has both its paths.
    pub(super) changed: BTreeSet<String>,
}

/// A file of a commit.
pub(super) struct Blob {
    id: String,
    pub size: u64,
}

impl Repository {
    /// Finds the repository, and the merge base of a revision and `HEAD`.
    pub fn open(revision: &str) -> Result<Repository, Error> {
        if revision.is_empty() || revision.starts_with(['-', '^']) {
            return Err(Error::NotARevision);
        }

        let found =
            execute(Path::new("."), &["rev-parse", "--show-toplevel"]).map_err(Error::NoGit)?;
        if line(&found.stderr).contains("not a git repository") {
            return Err(Error::NoRepository);
        }
        let root = PathBuf::from(line(&printed("rev-parse", found).map_err(Error::Failed)?));
        let root = root.canonicalize().unwrap_or(root);

        let ask = |args: &[&str]| git(&root, args).map(|output| line(&output));
        let is_shallow =
            ask(&["rev-parse", "--is-shallow-repository"]).map_err(Error::Failed)? == "true";
        let tip = ask(&["rev-parse", "--verify", "--quiet", &format!("{revision}^{{commit}}")])
            .map_err(|_| {
                if is_shallow { Error::ShallowWithoutRevision } else { Error::UnknownRevision }
            })?;
        let commit = ask(&["merge-base", &tip, "HEAD"]).map_err(|_| {
            if is_shallow { Error::ShallowWithoutMergeBase } else { Error::Unrelated }
        })?;

        let listing = git(&root, &["ls-tree", "-r", "-l", "-z", &commit]).map_err(Error::Failed)?;
        let file = |entry: String| {
            let (details, path) = entry.split_once('\t')?;
            // Other modes are symbolic links and submodules.
            let ["100644" | "100755", _, id, size] =
                details.split_whitespace().collect::<Vec<_>>()[..]
            else {
                return None;
            };
            Some((path.into(), Blob { id: id.into(), size: size.parse().ok()? }))
        };
        let files = entries(&listing).filter_map(file).collect();
        let changed = changed_since(&root, &commit).map_err(Error::Failed)?;
        Ok(Repository { root, tip, commit, files, changed })
    }

    /// Whether the change has touched a file, or a symbolic link or submodule on the way to it.
    pub(super) fn has_touched(&self, file: &Path) -> bool {
        let real = self.path_of(&self.root.join(file).to_string_lossy());
        let paths = [normalised(file), real];
        let mut steps = paths.iter().flatten().flat_map(|path| ancestors(path));
        steps.any(|step| self.changed.contains(step))
    }

    /// A file of the revision itself, which may be later than the merge base.
    pub(super) fn read_from_revision(&self, path: &str) -> Option<Vec<u8>> {
        git(&self.root, &["cat-file", "blob", &format!("{}:{path}", self.tip)]).ok()
    }

    pub(super) fn read(&self, blob: &Blob) -> Result<Vec<u8>, String> {
        git(&self.root, &["cat-file", "blob", &blob.id])
    }

    /// The path in the repository of a file or folder, which need not exist; `None` if it is outside.
    pub(super) fn path_of(&self, given: &str) -> Option<String> {
        let absolute = std::path::absolute(given).ok()?;
        let resolve = |existing: &Path| {
            Some(existing.canonicalize().ok()?.join(absolute.strip_prefix(existing).ok()?))
        };
        let path = absolute.ancestors().find_map(resolve)?;
        let parts = path.strip_prefix(&self.root).ok()?.iter().map(|it| it.to_string_lossy());
        Some(parts.collect::<Vec<_>>().join("/"))
    }
}

/// A path as git writes it; `None` if it leaves the repository.
pub(super) fn normalised(path: &Path) -> Option<String> {
    let mut names = Vec::new();
    for component in path.components() {
        match component {
            Component::Normal(name) => names.push(name.to_str()?),
            Component::ParentDir => _ = names.pop()?,
            Component::CurDir => {}
            Component::RootDir | Component::Prefix(_) => return None,
        }
    }
    Some(names.join("/"))
}

/// A path of the repository and each folder above it. The top is the empty path.
pub(super) fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    Path::new(path).ancestors().filter_map(Path::to_str)
}

fn changed_since(root: &Path, commit: &str) -> Result<BTreeSet<String>, String> {
    let diff = git(root, &["diff", "--name-only", "--no-renames", "-z", commit, "--"])?;
    let untracked = git(root, &["ls-files", "--others", "--exclude-standard", "-z"])?;
    Ok(entries(&diff).chain(entries(&untracked)).collect())
}

/// What git prints. The error has the first line of its own message.
fn git(folder: &Path, args: &[&str]) -> Result<Vec<u8>, String> {
    let output =
        execute(folder, args).map_err(|error| format!("git cannot be started: {error}"))?;
    printed(args[0], output)
}

fn execute(folder: &Path, args: &[&str]) -> io::Result<Output> {
    let mut command = Command::new("git");
    command.current_dir(folder).args(args).stdin(Stdio::null());
    command.env("LC_ALL", "C").env("GIT_OPTIONAL_LOCKS", "0");
    command.output()
}

fn printed(command: &str, Output { status, stdout, stderr }: Output) -> Result<Vec<u8>, String> {
    if status.success() {
        return Ok(stdout);
    }
    Err(format!("git {command} failed: {}", line(&stderr).trim_start_matches("fatal: ")))
}

fn line(output: &[u8]) -> String {
    String::from_utf8_lossy(output).lines().next().unwrap_or_default().into()
}

fn entries(output: &[u8]) -> impl Iterator<Item = String> {
    let entries = output.split(|it| *it == 0).filter(|it| !it.is_empty());
    entries.map(|it| String::from_utf8_lossy(it).into_owned())
}
