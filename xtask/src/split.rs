//! Splits the page's WebAssembly into a main module and chunks that are loaded on demand.
//!
//! The macro `wasm_split` marks the split points. A marked function and everything that only it
//! uses become a chunk; [`crate::tree`] decides where common code goes. The splitter must run after
//! the linker and before wasm-bindgen. Trunk has no hook between the two, but it finds wasm-bindgen
//! on the search path. So xtask puts a copy of itself there under that name: this shim runs the
//! splitter, and then the real wasm-bindgen.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use crate::hashed::hash;
use crate::reencode::reencode;
use crate::sh::{self, Result};
use crate::tools::{Folder, compile};
use crate::tree::{self, SHARED};

/// The version of the splitter. It must be compatible with the macro's version in Cargo.toml.
const SPLITTER_VERSION: &str = "0.2.4";
/// The environment variables with the paths of the programs that the shim runs.
const BINDGEN_VARIABLE: &str = "FAULTLINE_WASM_BINDGEN";
const SPLITTER_VARIABLE: &str = "FAULTLINE_WASM_SPLIT";
/// The name of the program that the shim replaces.
const BINDGEN: &str = "wasm-bindgen";
/// The JavaScript module from which the main module imports the functions that load chunks.
const LOADER_MODULE: &str = "./__wasm_split.js";
/// The prefix of those functions; the chunk's name follows.
const LOADER_PREFIX: &str = "__wasm_split_load_";
/// The source of the loader, which defines `part`.
const LOADER: &str = include_str!("../templates/parts.js");

/// What Trunk needs to run the shim instead of wasm-bindgen.
pub struct Shim {
    /// The shim's folder, which must come first on the search path.
    pub folder: PathBuf,
    /// The environment variables that the shim reads.
    pub variables: [(&'static str, PathBuf); 2],
}

/// A chunk of the page.
#[derive(Debug, PartialEq, Eq)]
struct Chunk {
    /// The name of its split point.
    name: String,
    /// The name of its published file.
    file: String,
}

/// Installs this program as the shim, and fetches the splitter if it is missing.
pub fn install_shim(bindgen: PathBuf) -> Result<Shim> {
    let folder = sh::target().join("shim");
    let program = folder.join(format!("{BINDGEN}{}", env::consts::EXE_SUFFIX));
    let own = sh::xtask()?;
    // It is copied under another name first, because the existing file may be running.
    let copy = folder.join("new");
    fs::create_dir_all(&folder)
        .and_then(|()| fs::copy(own, &copy))
        .and_then(|_| fs::rename(&copy, &program))
        .map_err(sh::error_at(&program))?;
    let variables = [(BINDGEN_VARIABLE, bindgen), (SPLITTER_VARIABLE, splitter()?)];
    Ok(Shim { folder, variables })
}

/// Whether this program was started as wasm-bindgen.
pub fn is_shim() -> bool {
    let own = env::args_os().next().map(PathBuf::from);
    own.is_some_and(|it| it.file_stem().is_some_and(|name| name == BINDGEN))
}

/// Splits the linked module, and runs wasm-bindgen on the main module with Trunk's arguments.
pub fn split(args: &[&str]) -> Result<()> {
    let variable = |name| env::var_os(name).ok_or(format!("{name} is not set."));
    let mut bindgen = sh::command(variable(BINDGEN_VARIABLE)?);
    let Some(input) = args.iter().find(|arg| arg.ends_with(".wasm")) else {
        return sh::run(bindgen.args(args));
    };
    let value = |key: &str| args.iter().find_map(|arg| arg.strip_prefix(key));
    let out = Path::new(value("--out-dir=").ok_or("wasm-bindgen was called without --out-dir.")?);
    let name = value("--out-name=").ok_or("wasm-bindgen was called without --out-name.")?;
    // Debuggers and profilers need the names of functions.
    let keeps_names = env::var("CARGO_PROFILE_WEB_STRIP").is_ok_and(|it| it == "none");
    let folder = chunks_folder();
    let _ = fs::remove_dir_all(&folder);
    let mut splitter = sh::command(variable(SPLITTER_VARIABLE)?);
    sh::run(splitter.arg(input).arg(&folder).args(["--out-name", name]))?;
    let main = folder.join(format!("{name}.wasm"));
    bindgen.args(args.iter().filter(|arg| *arg != input)).arg(&main);
    // The chunks import the table, the memory and the globals of the main module.
    bindgen.args(["--keep-lld-exports", "--remove-producers-section"]);
    if !keeps_names {
        bindgen.arg("--remove-name-section");
    }
    sh::run(&mut bindgen)?;
    let chunks = name_chunks(&folder)?;
    if !keeps_names {
        for file in chunks.iter().map(|chunk| folder.join(&chunk.file)) {
            let module = reencode(&sh::bytes(&file)?);
            sh::write(&file, module.map_err(sh::error_at(&file))?)?;
        }
    }
    let script = out.join(format!("{name}.js"));
    sh::write(&script, with_loader(&sh::read(&script)?, &chunks)?)
}

/// Where the shim leaves the chunks for [`collect`].
fn chunks_folder() -> PathBuf {
    sh::target().join("chunks")
}

/// Copies the chunks into the page that Trunk is building, and lists them in its `index.html`, so
/// that the page can preload them and the service worker can cache them.
pub fn collect(page: &Path) -> Result<()> {
    // Without the shim, the page is one file.
    if env::var_os(SPLITTER_VARIABLE).is_none() {
        return Ok(());
    }

    let to = page.join("parts");
    sh::copy(&chunks_folder(), &to).map_err(sh::error_at(&to))?;
    let mut urls: Vec<String> = fs::read_dir(&to)
        .map_err(sh::error_at(&to))?
        .filter_map(|entry| Some(format!("./parts/{}", entry.ok()?.file_name().display())))
        .collect();
    urls.sort();
    let index = page.join("index.html");
    let attributes = format!(" data-parts=\"{}\" data-wasm=", urls.join(" "));
    sh::write(&index, sh::read(&index)?.replacen(" data-wasm=", &attributes, 1))
}

/// Adds a hash to the name of each chunk, and removes the splitter's other files. The hash covers
/// all files, because browsers cache chunks forever and those of different builds cannot be mixed.
fn name_chunks(folder: &Path) -> Result<Vec<Chunk>> {
    let unreadable = |error| format!("{}: {error}.", folder.display());
    let mut files: Vec<PathBuf> =
        fs::read_dir(folder).map_err(unreadable)?.flatten().map(|entry| entry.path()).collect();
    files.sort();
    let contents: Vec<Vec<u8>> = files.iter().map(|file| sh::bytes(file)).collect::<Result<_>>()?;
    let hash = hash(&contents.concat());
    let mut chunks = Vec::new();
    for file in files {
        let stem = file.file_stem().and_then(|it| it.to_str()).unwrap_or_default();
        if let Some(name) = stem.strip_prefix("split_") {
            let chunk = Chunk { name: name.into(), file: format!("{name}-{hash}.wasm") };
            fs::rename(&file, folder.join(&chunk.file)).map_err(unreadable)?;
            chunks.push(chunk);
        } else if stem.starts_with("chunk_") {
            return Err(format!("The splitter wrote {stem}, which is not in the tree of chunks."));
        } else {
            fs::remove_file(&file).map_err(unreadable)?;
        }
    }
    Ok(chunks)
}

/// wasm-bindgen's JavaScript module, with the chunk loader inlined instead of imported.
fn with_loader(script: &str, chunks: &[Chunk]) -> Result<String> {
    let is_import = |line: &&str| line.starts_with("import ") && line.contains(LOADER_MODULE);
    let (imports, others): (Vec<&str>, Vec<&str>) = script.lines().partition(is_import);
    if imports.is_empty() {
        return Err("wasm-bindgen's module does not import the chunk loader.".into());
    }
    let file_of = |name: &str| chunks.iter().find(|it| it.name == name).map(|it| &it.file);
    let mut text = format!("{LOADER}const loaders = {{\n");
    for Chunk { name, .. } in chunks.iter().filter(|it| it.name != SHARED) {
        let files: Vec<&String> = tree::path(name).into_iter().filter_map(file_of).collect();
        text += &format!("  {LOADER_PREFIX}{name}: part({files:?}),\n");
    }
    text += "};\n";
    for import in imports {
        let name = import.strip_prefix("import * as ").and_then(|it| it.split(' ').next());
        let name = name.ok_or_else(|| format!("Unexpected import of the loader: {import}"))?;
        text += &format!("const {name} = loaders;\n");
    }
    Ok(text + &others.join("\n") + "\n")
}

/// The function of the splitter's `split_point.rs` that merges the owners of common code.
const PATCH_AFTER: &str = "pub(crate) fn also_in(&mut self, other: &SplitModuleIdentifier) {";

/// Makes that function follow [`crate::tree`]. Unpatched, it creates a file for each combination of
/// chunks with common code, and it has no option to change that.
const PATCH: &str = r#"
        #[path = "tree.rs"]
        mod tree;
        if let (Self::Split(one), Self::Split(other)) = (&*self, other) {
            *self = tree::common_ancestor(one, other).map_or(Self::Main, |it| Self::Split(it.into()));
            return;
        }"#;

/// The path of the patched splitter, which is compiled if it is missing.
fn splitter() -> Result<PathBuf> {
    let tree = include_str!("tree.rs");
    let version = format!("{SPLITTER_VERSION}-{}", hash([PATCH, tree].concat().as_bytes()));
    let folder = Folder::lock(&format!("wasm-split-{version}"))?;
    let program = folder.program("wasm-split-cli");
    if !program.is_file() {
        let step = format!(
            "Compiling wasm-split {SPLITTER_VERSION} (once; about 30 seconds on two cores)"
        );
        sh::timed(&step, || compile_splitter(&folder.path, tree))?;
    }
    Ok(program)
}

fn compile_splitter(home: &Path, tree: &str) -> Result<()> {
    let source = compile::source(home, "wasm_split_cli_support", SPLITTER_VERSION)?;
    let file = source.join("src/split_point.rs");
    let original = sh::read(&file)?;
    if original.matches(PATCH_AFTER).count() != 1 {
        return Err(format!("The patch does not apply to wasm-split {SPLITTER_VERSION}."));
    }
    sh::write(&file, original.replace(PATCH_AFTER, &format!("{PATCH_AFTER}{PATCH}")))?;
    sh::write(&source.join("src/tree.rs"), tree)?;
    compile::install(home, &["--path", &source.to_string_lossy(), "--features", "build-binary"])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_chunk_changes_with_any_file() {
        let chunks = |main: &str, chunk: &str| {
            let folder = tempfile::tempdir().unwrap();
            fs::write(folder.path().join("web.wasm"), main).unwrap();
            fs::write(folder.path().join("split_bully.wasm"), chunk).unwrap();
            name_chunks(folder.path()).unwrap()
        };
        assert_eq!(chunks("old", "old"), chunks("old", "old"));
        assert_ne!(chunks("old", "old"), chunks("old", "new"));
        assert_ne!(chunks("old", "old"), chunks("new", "old"));
    }

    #[test]
    fn a_chunk_is_loaded_after_its_ancestors() {
        let chunk = |name: &str| Chunk { name: name.into(), file: format!("{name}-1.wasm") };
        let chunks = ["bully", "shared"].map(chunk);
        let script = with_loader("import * as a from \"./__wasm_split.js\"\nrun(a);", &chunks);
        let expected = "const loaders = {\n  \
                        __wasm_split_load_bully: part([\"shared-1.wasm\", \"bully-1.wasm\"]),\n};\n\
                        const a = loaders;\nrun(a);\n";
        assert_eq!(script, Ok(format!("{LOADER}{expected}")));
        assert!(with_loader("run();", &chunks).is_err());
    }
}
