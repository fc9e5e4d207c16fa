//! `cargo xtask dist`: packs the program, with the page inside, into an archive for this machine.

use std::collections::BTreeMap;
use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::sh::{self, Result};
use crate::{hashed, page};

/// The project's files that go into the archive.
const DOCUMENTS: [&str; 4] = ["README.md", "CHANGELOG.md", "LICENSE-APACHE", "LICENSE-MIT"];

/// Each shell, and the name under which it looks for completions.
const COMPLETIONS: [(&str, &str); 4] = [
    ("bash", "faultline.bash"),
    ("zsh", "_faultline"),
    ("fish", "faultline.fish"),
    ("powershell", "_faultline.ps1"),
];

/// Cargo does not know about the code that mdBook puts into the manual.
const MANUAL_NOTICE: &str = "
==== mdBook

The manual contains scripts and styles of mdBook, which are licensed under MPL-2.0; their source is at
https://github.com/rust-lang/mdBook. The libraries that it bundles have their notices in their files.
";

/// How the archive is made.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// A page that is built already.
    page: Option<PathBuf>,
    /// Whether the program is compiled in the faster profile for development.
    dev: bool,
}

impl Options {
    /// Reads `[--page DIR] [--dev]`.
    pub fn parse(args: &[&str]) -> Result<Options> {
        match args {
            [] => Ok(Options::default()),
            ["--dev", rest @ ..] => Ok(Options { dev: true, ..Options::parse(rest)? }),
            ["--page", folder, rest @ ..] => {
                let page = std::path::absolute(folder).map_err(|it| format!("--page: {it}."))?;
                Ok(Options { page: Some(page), ..Options::parse(rest)? })
            }
            [other, ..] => Err(format!("Expected `--page DIR` or `--dev`, not `{other}`.")),
        }
    }
}

/// Makes the archive and its checksum in `target/dist`, and returns the archive's path.
pub fn build(options: &Options) -> Result<PathBuf> {
    let page = options.page.clone().map_or_else(|| page::build_with_manual(None), Ok)?;
    sh::say("Building the program with the page inside");
    let (profile, folder) = if options.dev { ("dev", "debug") } else { ("release", "release") };
    let mut cargo = sh::cargo();
    cargo.args(["rustc", "--locked", "--package", "faultline", "--bin", "faultline"]);
    // Unlike a profile of its own, this flag does not compile the dependencies again.
    cargo.args(["--profile", profile, "--", "-C", "strip=symbols"]);
    sh::run(cargo.env("FAULTLINE_PAGE", page))?;

    let host = sh::answer(sh::command("rustc").args(["--print", "host-tuple"]));
    let host = host.ok_or("`rustc --print host-tuple` failed.")?;
    let name = format!("faultline-{}-{host}", env!("CARGO_PKG_VERSION"));
    let out = sh::target().join("dist");
    let contents = out.join(&name);
    let _ = fs::remove_dir_all(&contents);
    assemble(&sh::program(folder), &contents)?;
    let archive = pack(&out, &name)?;
    let _ = fs::remove_dir_all(&contents);
    println!("The archive is {}, and its checksum is beside it.", archive.display());
    Ok(archive)
}

/// The file name of the program.
pub fn program_name() -> String {
    format!("faultline{EXE_SUFFIX}")
}

/// Writes the contents of the archive to a folder.
fn assemble(program: &Path, folder: &Path) -> Result<()> {
    let unwritable = |error| format!("{}: {error}.", folder.display());
    for subfolder in ["man", "completions"] {
        fs::create_dir_all(folder.join(subfolder)).map_err(unwritable)?;
    }
    fs::copy(program, folder.join(program_name())).map_err(unwritable)?;
    for document in DOCUMENTS {
        fs::copy(sh::root().join(document), folder.join(document)).map_err(unwritable)?;
    }
    fs::write(folder.join("THIRD-PARTY-LICENSES.txt"), licences()?).map_err(unwritable)?;
    sh::run(sh::command(program).args(["man", "--dir"]).arg(folder.join("man")))?;
    for (shell, name) in COMPLETIONS {
        let file = fs::File::create(folder.join("completions").join(name)).map_err(unwritable)?;
        sh::run(sh::command(program).args(["completions", shell]).stdout(file))?;
    }
    Ok(())
}

/// The licences of all dependencies, each text once, below the packages that have it.
fn licences() -> Result<String> {
    let metadata = sh::answer(sh::cargo().args(["metadata", "--locked", "--format-version", "1"]));
    let metadata: Value = metadata
        .and_then(|json| serde_json::from_str(&json).ok())
        .ok_or("`cargo metadata` failed.")?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let mut by_text: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for package in packages.filter(|it| !it["source"].is_null()) {
        let field = |name: &str| package[name].as_str().unwrap_or_default();
        let mut texts = licence_files(&Path::new(field("manifest_path")).with_file_name(""));
        if texts.is_empty() {
            texts.push(format!(
                "Licensed under {}; see {}\n",
                field("license"),
                field("repository")
            ));
        }
        for text in texts {
            by_text.entry(text).or_default().push(format!(
                "{} {}",
                field("name"),
                field("version")
            ));
        }
    }
    let sections =
        by_text.iter().map(|(text, packages)| format!("\n==== {}\n\n{text}", packages.join(", ")));
    let introduction = "The licences of the packages that Faultline is built with or contains.\n";
    Ok(introduction.to_string() + MANUAL_NOTICE + &sections.collect::<String>())
}

/// The texts of the licences and notices in a package's folder.
fn licence_files(folder: &Path) -> Vec<String> {
    let is_licence = |entry: &fs::DirEntry| {
        let name = entry.file_name().to_string_lossy().to_uppercase();
        ["LICEN", "COPYING", "NOTICE"].iter().any(|start| name.starts_with(start))
    };
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter(is_licence).filter_map(|entry| fs::read_to_string(entry.path()).ok()).collect()
}

/// Packs the folder `name` in `out`, and writes the checksum in the format of `sha256sum`.
fn pack(out: &Path, name: &str) -> Result<PathBuf> {
    let file = format!("{name}.{}", if cfg!(windows) { "zip" } else { "tar.gz" });
    sh::run(sh::tar().current_dir(out).args(["-a", "-cf", &file, name]))?;
    let archive = out.join(&file);
    let bytes = sh::bytes(&archive)?;
    let checksum = out.join(format!("{file}.sha256"));
    sh::write(&checksum, format!("{}  {file}\n", hashed::sha256(&bytes)))?;
    Ok(archive)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_come_in_any_order() {
        let options = Options::parse(&["--page", "built", "--dev"]).unwrap();
        assert!(options.dev && options.page.as_ref().is_some_and(|it| it.is_absolute()));
        assert_eq!(Options::parse(&["--dev", "--page", "built"]), Ok(options));
        assert!(Options::parse(&["--page"]).is_err());
    }

    #[test]
    #[ignore = "needs tar"]
    fn an_archive_unpacks_to_one_folder_and_has_a_checksum() {
        let (out, unpacked) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        fs::create_dir(out.path().join("a-1.0")).unwrap();
        fs::write(out.path().join("a-1.0/file"), "text").unwrap();
        let archive = pack(out.path(), "a-1.0").unwrap();
        sh::run(sh::tar().current_dir(unpacked.path()).arg("-xf").arg(&archive)).unwrap();
        assert_eq!(sh::read(&unpacked.path().join("a-1.0/file")), Ok("text".into()));
        let name = archive.file_name().unwrap().to_string_lossy();
        let expected = format!("{}  {name}\n", hashed::sha256(&fs::read(&archive).unwrap()));
        assert_eq!(sh::read(&out.path().join(format!("{name}.sha256"))), Ok(expected));
    }
}
