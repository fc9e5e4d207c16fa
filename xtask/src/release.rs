//! `cargo xtask release VERSION`: makes a commit and a tag for a release.
//!
//! It sets the version of the workspace, moves the unreleased entries of the changelog under the
//! new version, and records a link that later versions must open.
//! It never pushes.

use std::ops::Range;
use std::path::Path;

use crate::lock;
use crate::sh::{self, Result};

const MANIFEST: &str = "Cargo.toml";
const LOCK: &str = "Cargo.lock";
const CHANGELOG: &str = "CHANGELOG.md";
/// Links from released versions, one file each.
const LINKS: &str = "tests/links/v1";
/// The document with the scenario for these links; it contains every action.
const LANGUAGE: &str = "docs/reference/scenarios.md";
const TITLE: &str = "Every action of the language";

const UNRELEASED: &str = "## [Unreleased]";

/// Releases the project as it is checked out.
pub fn run(version: &str) -> Result<()> {
    let root = sh::root();
    release(&root, version, &jiff::Timestamp::now().strftime("%F").to_string(), link)?;
    println!(
        "Version {version} is committed on main and has the tag v{version}. Nothing was pushed.\n\n\
         Look at it:     git show v{version}\n\
         Test it:        cargo xtask test && cargo xtask soak\n\
         Publish it:     git push origin main v{version}\n\
         Then:           publish the draft of the release; see docs/guides/releasing.md\n\
         Take it back:   git tag --delete v{version} && git reset --hard HEAD~1"
    );
    Ok(())
}

/// Releases the project in `root`. `link` makes a link from the text of a scenario.
fn release(
    root: &Path,
    version: &str,
    date: &str,
    link: impl FnOnce(&str) -> Result<String>,
) -> Result<()> {
    let read = |file: &str| sh::read(&root.join(file));
    let manifest = bumped(&read(MANIFEST)?, version)?;
    let changelog = moved(&read(CHANGELOG)?, version, date)?;
    let tag = format!("v{version}");
    ready(root, &tag)?;
    let scenario = scenario(&read(LANGUAGE)?)?;
    // This comes before any file is written, because it fails if the project does not compile.
    let link = format!(
        "# {TITLE}, with the digest of its run in version {version}.\n# title {TITLE}\n{}\n",
        link(&scenario)?.trim()
    );
    let recorded = format!("{LINKS}/{tag}.txt");
    let files = [(MANIFEST, manifest), (CHANGELOG, changelog), (&recorded, link)];
    let committed = files.iter().try_for_each(|(file, text)| sh::write(&root.join(file), text));
    let committed = committed.and_then(|()| {
        sh::run(sh::cargo().current_dir(root).args(["update", "--quiet", "--workspace"]))?;
        same_version(&read(LOCK)?, version)?;
        git(root, &["add", MANIFEST, LOCK, CHANGELOG, &recorded])?;
        git(root, &["commit", "--quiet", "--message", &format!("Release {version}")])
    });
    committed.map_err(|sentence| {
        format!("{sentence}\nNothing was committed. `git stash --include-untracked` puts away what was written.")
    })?;
    git(root, &["tag", "--annotate", &tag, "--message", &format!("Faultline {version}")]).map(drop)
}

/// Fails unless the branch is main, there are no changes, and the tag is new.
fn ready(root: &Path, tag: &str) -> Result<()> {
    let branch = git(root, &["branch", "--show-current"])?;
    if branch != "main" {
        return Err(format!("A release is made on main, and this is “{branch}”."));
    }
    let changes = git(root, &["status", "--porcelain"])?;
    if !changes.is_empty() {
        return Err(format!("Commit these changes first, or stash them:\n{changes}"));
    }
    if !git(root, &["tag", "--list", tag])?.is_empty() {
        return Err(format!("There is a tag {tag} already."));
    }
    Ok(())
}

/// The output of a git command.
fn git(root: &Path, args: &[&str]) -> Result<String> {
    let output = sh::command("git").current_dir(root).args(args).output();
    let output = output.map_err(|error| format!("git could not be started: {error}."))?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_string();
    if output.status.success() {
        Ok(text(&output.stdout))
    } else {
        Err(format!("`git {}` failed: {}", args.join(" "), text(&output.stderr)))
    }
}

/// The manifest of the workspace with the new version. It may have that version already, because
/// a change of the engine raises the version before the release.
fn bumped(manifest: &str, version: &str) -> Result<String> {
    let wanted = site::version_numbers(version)
        .ok_or_else(|| format!("“{version}” is no version: write three numbers, like 0.2.0."))?;
    let span = version_span(manifest)?;
    let current = &manifest[span.clone()];
    if site::version_numbers(current) > Some(wanted) {
        return Err(format!("{version} is earlier than {current}, the version in {MANIFEST}."));
    }
    let manifest = format!("{}{version}{}", &manifest[..span.start], &manifest[span.end..]);
    // The crates depend on each other by version too.
    let lines = manifest.split_inclusive('\n').map(|line| match line.contains("path = \"") {
        true => {
            line.replace(&format!("version = \"{current}\""), &format!("version = \"{version}\""))
        }
        false => line.into(),
    });
    Ok(lines.collect())
}

/// Where the manifest of the workspace has its version.
pub fn version_span(manifest: &str) -> Result<Range<usize>> {
    let section = "[workspace.package]\n";
    let missing = || format!("{MANIFEST} has no version below [workspace.package].");
    let start = manifest.find(section).ok_or_else(missing)? + section.len();
    let end = manifest[start..].find("\n[").map_or(manifest.len(), |length| start + length);
    let field = "version = \"";
    let lines = &manifest[start..end];
    let at = if lines.starts_with(field) {
        Some(0)
    } else {
        lines.find("\nversion = \"").map(|at| at + 1)
    };
    let from = start + at.ok_or_else(missing)? + field.len();
    let current = manifest[from..].split('"').next().unwrap_or_default();
    Ok(from..from + current.len())
}

/// The changelog with its unreleased entries under the version and the date.
fn moved(changelog: &str, version: &str, date: &str) -> Result<String> {
    if changelog.contains(&format!("\n## [{version}]")) {
        return Err(format!("{version} is released already, as {CHANGELOG} says."));
    }
    let (before, rest) = changelog
        .split_once(&format!("\n{UNRELEASED}\n"))
        .ok_or_else(|| format!("{CHANGELOG} has no section “{UNRELEASED}”."))?;
    let end = rest.find("\n## ").map_or(rest.len(), |at| at + 1);
    let (entries, older) = rest.split_at(end);
    if !entries.lines().any(|line| line.starts_with("- ")) {
        return Err(format!("{CHANGELOG} lists nothing below “{UNRELEASED}”."));
    }
    Ok(format!("{before}\n{UNRELEASED}\n\n## [{version}] - {date}\n{entries}{older}"))
}

/// Fails if a package of the workspace has another version.
fn same_version(lock: &str, version: &str) -> Result<()> {
    let own = lock::packages(lock).into_iter().filter(|it| it.source.is_none());
    // That is the number of a package without a version, such as the example.
    let versioned = own.filter(|it| it.version != "0.0.0");
    let other: Vec<&str> = versioned.filter(|it| it.version != version).map(|it| it.name).collect();
    if other.is_empty() {
        return Ok(());
    }
    Err(format!("Write `version.workspace = true` in the Cargo.toml of {}.", other.join(", ")))
}

/// The scenario with every action, from the description of the language.
fn scenario(document: &str) -> Result<String> {
    let title = format!("title {TITLE}");
    stories(document)
        .find(|block| block.lines().any(|line| line == title))
        .map(str::to_string)
        .ok_or_else(|| format!("{LANGUAGE} has no scenario with the line “{title}”."))
}

/// A link to the end of a scenario, made by the command line of this checkout.
fn link(scenario: &str) -> Result<String> {
    let file = sh::target().join("release.faultline");
    sh::write(&file, scenario)?;
    let end = scenario.lines().find_map(|line| line.strip_prefix("until "));
    let end = end.ok_or_else(|| format!("The scenario in {LANGUAGE} has no end."))?;
    let mut program = sh::cargo();
    program.args(["run", "--quiet", "--bin", "faultline", "--", "link"]).arg(&file);
    sh::answer(program.args(["--at", end])).ok_or_else(|| "`faultline link` failed.".to_string())
}

/// The texts of the `faultline` blocks in a document.
pub fn stories(document: &str) -> impl Iterator<Item = &str> {
    let blocks = document.split("```faultline").skip(1);
    blocks.filter_map(|it| it.split_once('\n')?.1.split("```").next())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;
    use tempfile::TempDir;

    const WORKSPACE: &str = "[package]\nname = \"top\"\nversion.workspace = true\n\n\
        [workspace]\nmembers = [\"part\"]\n\n[workspace.package]\nedition = \"2024\"\n\
        version = \"0.1.0\"\n\n[workspace.dependencies]\npart = { path = \"part\" }\n";
    const LOG: &str = "# Changelog\n\n## [Unreleased]\n\n### Added\n\n- Something.\n\n\
        ## [0.1.0] - 2026-11-21\n\n- The first.\n";

    #[test]
    fn only_the_version_of_the_workspace_is_changed() {
        let wanted = WORKSPACE.replace("0.1.0", "0.2.0");
        assert_eq!(bumped(WORKSPACE, "0.2.0"), Ok(wanted));
        let own = "[workspace.package]\nversion = \"0.1.0\"\n[a]\nb = { path = \"b\", version = \"0.1.0\" }\n";
        assert_eq!(bumped(own, "0.2.0"), Ok(own.replace("0.1.0", "0.2.0")));
        let first = "[workspace.package]\nversion = \"1.9.0\"\n[x]\nversion = \"1.9.0\"\n";
        let wanted = "[workspace.package]\nversion = \"1.10.0\"\n[x]\nversion = \"1.9.0\"\n";
        assert_eq!(bumped(first, "1.10.0"), Ok(wanted.into()));
        let elsewhere = "[workspace.package]\nedition = \"2024\"\n[x]\nversion = \"1.9.0\"\n";
        assert!(bumped(elsewhere, "2.0.0").is_err_and(|it| it.contains("no version below")));
    }

    #[test]
    fn a_version_is_three_numbers_and_not_earlier_than_the_current_one() {
        for version in
            ["", "1", "0.2", "v0.2.0", "0.2.0-rc.1", "0.2.x", "0.02.0", "0.+2.0", "1.2.3.4"]
        {
            assert!(
                bumped(WORKSPACE, version).is_err_and(|it| it.contains("is no version")),
                "{version}"
            );
        }
        assert!(bumped(WORKSPACE, "0.0.9").is_err_and(|it| it.contains("is earlier")));
    }

    #[test]
    fn unreleased_entries_go_below_the_version() {
        let wanted = LOG.replace("[Unreleased]\n", "[Unreleased]\n\n## [0.2.0] - 2026-12-01\n");
        assert_eq!(moved(LOG, "0.2.0", "2026-12-01"), Ok(wanted.clone()));
        let again = moved(&wanted, "0.3.0", "2026-12-02");
        assert!(again.is_err_and(|it| it.contains("lists nothing")));
        assert!(moved("# Changelog\n", "0.2.0", "").is_err_and(|it| it.contains("no section")));
    }

    #[test]
    fn the_changelog_of_the_project_has_the_section_that_a_release_moves() {
        let changelog = sh::read(&sh::root().join(CHANGELOG)).unwrap();
        let with_entry = changelog.replace(UNRELEASED, &format!("{UNRELEASED}\n\n- An entry."));
        let moved = moved(&with_entry, "999.0.0", "2026-12-01").unwrap();
        assert!(moved.contains("\n## [999.0.0] - 2026-12-01\n\n- An entry.\n"), "{moved}");
    }

    #[test]
    fn the_language_has_the_scenario_that_a_release_records() {
        let scenario = scenario(&sh::read(&sh::root().join(LANGUAGE)).unwrap()).unwrap();
        assert!(scenario.starts_with("faultline 1\n"), "{scenario}");
        assert!(scenario.lines().any(|line| line.starts_with("until ")), "{scenario}");
    }

    /// A repository with a workspace of two packages.
    struct Repository(TempDir);

    impl Repository {
        fn new() -> Repository {
            let root = TempDir::new().unwrap();
            let part = "[package]\nname = \"part\"\nversion.workspace = true\nedition = \"2024\"\n";
            let language = format!("```faultline\nfaultline 1\ntitle {TITLE}\nuntil 1s\n```\n");
            for (file, text) in [
                (MANIFEST, WORKSPACE),
                ("src/lib.rs", ""),
                ("part/Cargo.toml", part),
                ("part/src/lib.rs", ""),
                (CHANGELOG, LOG),
                (LANGUAGE, &language),
                ("tests/links/v1/first.txt", ""),
            ] {
                let file = root.path().join(file);
                fs::create_dir_all(file.parent().unwrap()).unwrap();
                fs::write(file, text).unwrap();
            }
            let repository = Repository(root);
            let mut cargo = sh::cargo();
            cargo.current_dir(repository.0.path()).args([
                "generate-lockfile",
                "--quiet",
                "--offline",
            ]);
            sh::run(&mut cargo).unwrap();
            repository.git(&["init", "--quiet", "--initial-branch", "main"]);
            for (key, value) in [
                ("user.name", "Tester"),
                ("user.email", "tester@example.org"),
                ("commit.gpgsign", "false"),
                ("tag.gpgsign", "false"),
            ] {
                repository.git(&["config", key, value]);
            }
            repository.git(&["add", "."]);
            repository.git(&["commit", "--quiet", "--message", "Begin"]);
            repository
        }

        fn git(&self, args: &[&str]) -> String {
            git(self.0.path(), args).unwrap()
        }

        fn release(&self, version: &str) -> Result<()> {
            release(self.0.path(), version, "2026-12-01", |scenario| {
                assert!(scenario.contains(TITLE), "{scenario}");
                Ok("#1abcz&t=1s&e=1&d=0\n".into())
            })
        }
    }

    #[test]
    fn a_release_is_one_commit_and_one_annotated_tag() {
        let repository = Repository::new();
        repository.release("0.2.0").unwrap();
        assert_eq!(repository.git(&["status", "--porcelain"]), "");
        assert_eq!(repository.git(&["log", "--format=%s"]), "Release 0.2.0\nBegin");
        assert_eq!(repository.git(&["cat-file", "-t", "v0.2.0"]), "tag");
        assert_eq!(
            repository.git(&["rev-parse", "v0.2.0^{}"]),
            repository.git(&["rev-parse", "HEAD"])
        );
        let changed = repository.git(&["show", "--format=", "--name-only"]);
        assert_eq!(changed, "CHANGELOG.md\nCargo.lock\nCargo.toml\ntests/links/v1/v0.2.0.txt");
        let lock = repository.git(&["show", "HEAD:Cargo.lock"]);
        let packages: Vec<_> =
            lock::packages(&lock).iter().map(|it| format!("{} {}", it.name, it.version)).collect();
        assert_eq!(packages, ["part 0.2.0", "top 0.2.0"]);
        let link = repository.git(&["show", "HEAD:tests/links/v1/v0.2.0.txt"]);
        assert!(link.ends_with("\n# title Every action of the language\n#1abcz&t=1s&e=1&d=0"));
        assert!(repository.release("0.2.0").is_err_and(|it| it.contains("released already")));
        assert!(repository.release("0.3.0").is_err_and(|it| it.contains("lists nothing")));
    }

    #[test]
    fn the_current_version_is_released_unless_the_changelog_has_it() {
        let repository = Repository::new();
        assert!(repository.release("0.1.0").is_err_and(|it| it.contains("released already")));
        fs::write(repository.0.path().join(MANIFEST), WORKSPACE.replace("0.1.0", "0.2.0")).unwrap();
        repository.git(&["commit", "--quiet", "--all", "--message", "Another engine"]);
        repository.release("0.2.0").unwrap();
        assert_eq!(repository.git(&["describe"]), "v0.2.0");
    }

    #[test]
    fn nothing_is_released_from_a_changed_tree_another_branch_or_under_a_tag_that_exists() {
        let repository = Repository::new();
        let refused = |expected: &str| {
            let error = repository.release("0.2.0").unwrap_err();
            assert!(error.contains(expected), "{error}");
            assert_eq!(repository.git(&["log", "--format=%s"]), "Begin");
        };
        fs::write(repository.0.path().join("new.txt"), "").unwrap();
        refused("new.txt");
        fs::remove_file(repository.0.path().join("new.txt")).unwrap();
        repository.git(&["switch", "--quiet", "--create", "topic"]);
        refused("topic");
        repository.git(&["switch", "--quiet", "main"]);
        repository.git(&["tag", "v0.2.0"]);
        refused("already");
        assert_eq!(repository.git(&["status", "--porcelain"]), "");
    }

    #[test]
    fn a_package_with_a_version_of_its_own_is_named() {
        let lock = "[[package]]\nname = \"a\"\nversion = \"0.2.0\"\n\n\
                    [[package]]\nname = \"b\"\nversion = \"0.1.0\"\n\n\
                    [[package]]\nname = \"example\"\nversion = \"0.0.0\"\n\n\
                    [[package]]\nname = \"c\"\nversion = \"1.0.0\"\nsource = \"registry\"\n";
        let error = same_version(lock, "0.2.0").unwrap_err();
        assert!(error.ends_with("Cargo.toml of b."), "{error}");
        assert_eq!(same_version(&lock.replace("0.1.0", "0.2.0"), "0.2.0"), Ok(()));
    }
}
