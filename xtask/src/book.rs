//! Builds the manual with mdBook, and puts it into the page as `manual/`.
//!
//! `faultline mdbook` runs the examples, so the manual needs the native program, which the page does not. It is therefore
//! built by itself into `target/manual`, from where every build of the page copies it.

use std::path::{Path, PathBuf};
use std::{fs, io};

use site::Files;

use crate::policy::{self, Extracted};
use crate::sh::{self, Result};
use crate::{docs, handbook, page, tools};

/// Stands in for a manual that is not built yet.
const PLACEHOLDER: &str = include_str!("../no-manual.html");

fn folder() -> PathBuf {
    sh::target().join("manual")
}

/// A manual left by a version without the handbook does not count, because the page links into that.
pub fn is_built() -> bool {
    folder().join("handbook").is_dir()
}

/// Builds the manual. `program` is a `faultline` of these sources; without it, one is compiled.
pub fn build(program: Option<&Path>) -> Result<()> {
    let mut mdbook = sh::command(tools::MDBOOK.ensure()?);
    let program = match program {
        Some(path) => fs::canonicalize(path).map_err(sh::error_at(path)),
        None => compile_program(),
    }?;

    let mut sources = read(&sh::root().join("docs"))?;
    // mdBook would publish everything that is not a chapter, including the manual's crate.
    sources.retain(|name, _| !["Cargo.toml", "lib.rs"].contains(&name.as_str()));
    sh::timed("Writing the handbook", || handbook::add(&mut sources, &program))?;
    let scratch = sh::temporary_folder()?;
    let [input, output] = ["docs", "book"].map(|name| scratch.path().join(name));
    replace(&input, &sources)?;

    mdbook.arg("build").arg(input).arg("--dest-dir").arg(&output).env("MDBOOK_LOG", "warn");
    mdbook.env("MDBOOK_PREPROCESSOR__FAULTLINE__COMMAND", preprocessor(&program));
    sh::timed("Building the manual", || sh::run(&mut mdbook))?;

    let mut files = read(&output)?;
    apply_policy(&mut files)?;
    replace(&folder(), &files)
}

/// Builds the manual, and puts it into the pages that are built already.
pub fn update(program: Option<&Path>) -> Result<()> {
    build(program)?;
    let pages = [page::dist(), page::served()];
    pages.iter().filter(|page| page.is_dir()).try_for_each(|page| collect(page))
}

/// Copies the manual that was built last into the folder of a page.
pub fn collect(page: &Path) -> Result<()> {
    let files = if is_built() { read(&folder())? } else { placeholders()? };
    replace(&page.join("manual"), &files)
}

/// The placeholder at each address to which the page links.
fn placeholders() -> Result<Files> {
    let mut files = Files::from([("index.html".into(), PLACEHOLDER.into())]);
    let nested = PLACEHOLDER.replace("src=\"../", "src=\"../../");
    for folder in docs::folders()? {
        files.insert(format!("handbook/{}.html", docs::id(&folder)), nested.clone().into());
    }
    Ok(files)
}

/// The release profile is shared with `cargo install --path` and the archive. A debug build would also lock the folder
/// in which `serve` runs this tool after each edit.
fn compile_program() -> Result<PathBuf> {
    let build = ["build", "--quiet", "--locked", "--release", "--package", "faultline"];
    let step = "Compiling the program that runs the manual's examples (several minutes at first)";
    sh::timed(step, || sh::run(sh::cargo().args(build)))?;
    Ok(sh::program("release"))
}

/// The preprocessor's command, which mdBook splits like a POSIX shell on every system.
fn preprocessor(program: &Path) -> String {
    format!("'{}' mdbook", program.to_string_lossy().replace('\'', r"'\''"))
}

/// Hosts send the page's policy with every file, so the chapters have to comply with it too.
fn apply_policy(files: &mut Files) -> Result<()> {
    let mut extracted = Extracted::default();
    for (name, bytes) in files.iter_mut().filter(|(name, _)| name.ends_with(".html")) {
        let root = "../".repeat(name.matches('/').count());
        let html = extracted.take_from(&String::from_utf8_lossy(bytes), &root);
        *bytes = policy::declare(&html)?.into();
    }

    files.extend(extracted.0.into_iter().map(|(name, code)| (name, code.into())));
    Ok(())
}

fn read(folder: &Path) -> Result<Files> {
    site::read(folder).map_err(sh::error_at(folder))
}

/// Makes a folder hold exactly these files. It is never there with only some of them.
fn replace(folder: &Path, files: &Files) -> Result<()> {
    let staged = folder.with_extension("new");
    let write = || -> io::Result<()> {
        let _ = fs::remove_dir_all(&staged);
        for (name, bytes) in files {
            let path = staged.join(name);
            fs::create_dir_all(path.with_file_name(""))?;
            fs::write(path, bytes)?;
        }

        let _ = fs::remove_dir_all(folder);
        fs::rename(&staged, folder)
    };
    write().map_err(sh::error_at(folder))
}
