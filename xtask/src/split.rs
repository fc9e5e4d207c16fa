//! Splits the page's program into a main file, and parts that the page fetches when it needs them.
//!
//! The macro `wasm_split` marks the functions at which the program is split. A marked function and
//! everything that only it uses become a part. A tool by the authors of the macro splits the
//! program after linking and before wasm-bindgen. [`crate::tree`] says where code goes that several parts
//! use. Trunk has no step between the two, but finds
//! wasm-bindgen on the search path. So this program is copied there under that name, splits the
//! program, and then runs the real wasm-bindgen.

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use crate::hashed::hash;
use crate::sh::{self, Result};
use crate::tools;
use crate::tree::{self, SHARED};

/// The version of the tool. It has to fit the version of the macro in Cargo.toml.
const SPLITTER: &str = "0.2.4";
/// The environment variables with the paths of the programs that the replacement runs.
const REAL: &str = "FAULTLINE_WASM_BINDGEN";
const SPLIT: &str = "FAULTLINE_WASM_SPLIT";
/// The name of the program that is replaced.
const BINDGEN: &str = "wasm-bindgen";
/// The name of the module from which the tool imports the functions that load parts.
const LOADER: &str = "./__wasm_split.js";
/// The beginning of the names of functions that load a part; the part's name follows.
const LOAD: &str = "__wasm_split_load_";
/// The source of the loader.
const TEMPLATE: &str = include_str!("../templates/parts.js");

/// The folder with this program as a replacement for wasm-bindgen, and the environment variables
/// that it reads.
pub struct StandIn {
    /// The folder, which has to be the first one on the search path.
    pub folder: PathBuf,
    /// The environment variables.
    pub variables: [(&'static str, PathBuf); 2],
}

/// Prepares this program as a replacement for wasm-bindgen; fetches the splitter if it is missing.
pub fn stand_in(home: &Path, bindgen: PathBuf) -> Result<StandIn> {
    let folder = home.join("stand-in");
    let program = folder.join(format!("{BINDGEN}{}", env::consts::EXE_SUFFIX));
    let own = env::current_exe().map_err(|error| format!("This program is not found: {error}."))?;
    // It is copied under another name first, because the existing file may be running.
    let copy = folder.join("new");
    fs::create_dir_all(&folder)
        .and_then(|()| fs::copy(own, &copy))
        .and_then(|_| fs::rename(&copy, &program))
        .map_err(|error| format!("{}: {error}.", program.display()))?;
    Ok(StandIn { folder, variables: [(REAL, bindgen), (SPLIT, splitter(home)?)] })
}

/// Whether this program was started as wasm-bindgen.
pub fn is_standing_in() -> bool {
    let own = env::args_os().next().map(PathBuf::from);
    own.is_some_and(|it| it.file_stem().is_some_and(|name| name == BINDGEN))
}

/// Splits the program, and runs wasm-bindgen on the main file with Trunk's arguments.
pub fn split(args: &[&str]) -> Result<()> {
    let variable = |name| env::var_os(name).ok_or(format!("{name} is not set."));
    let mut bindgen = sh::command(variable(REAL)?);
    let Some(input) = args.iter().find(|arg| arg.ends_with(".wasm")) else {
        return sh::run(bindgen.args(args));
    };
    let value = |key: &str| args.iter().find_map(|arg| arg.strip_prefix(key));
    let out = Path::new(value("--out-dir=").ok_or("wasm-bindgen is given no folder.")?);
    let name = value("--out-name=").ok_or("wasm-bindgen is given no name.")?;
    // For profiles of the page, and during development, nothing is made smaller.
    let keeps_names =
        out.ends_with("debug") || env::var("CARGO_PROFILE_WEB_STRIP").is_ok_and(|it| it == "none");
    let folder = sh::target().join("parts");
    let _ = fs::remove_dir_all(&folder);
    sh::run(sh::command(variable(SPLIT)?).arg(input).arg(&folder).args(["--out-name", name]))?;
    let main = folder.join(format!("{name}.wasm"));
    bindgen.args(args.iter().filter(|arg| *arg != input)).arg(&main);
    // The parts use functions, the table and the memory of the main file.
    bindgen.args(["--keep-lld-exports", "--remove-producers-section"]);
    if !keeps_names {
        bindgen.arg("--remove-name-section");
    }
    sh::run(&mut bindgen)?;
    let parts = name_parts(&folder)?;
    let script = out.join(format!("{name}.js"));
    let binary = out.join(format!("{name}_bg.wasm"));
    if !keeps_names {
        let parts = parts.iter().map(|(_, file)| folder.join(file));
        for file in parts.chain([binary.clone()]) {
            sh::run(sh::command(variable(SPLIT)?).args([&file, &file]))?;
        }
    }
    let mut files = [sh::bytes(&script)?, sh::bytes(&binary)?];
    if !keeps_names {
        number_functions(&mut files);
    }
    let text = with_loader(&String::from_utf8_lossy(&files[0]), &parts)?;
    fs::write(&script, text).map_err(|error| format!("{}: {error}.", script.display()))?;
    fs::write(&binary, &files[1]).map_err(|error| format!("{}: {error}.", binary.display()))
}

/// Copies the parts to the page that Trunk is building, and lists them in the page. The page then
/// starts to load the first part early, and the service worker caches all parts.
pub fn collect(page: &Path) -> Result<()> {
    let (from, to) = (sh::target().join("parts"), page.join("parts"));
    sh::copy(&from, &to).map_err(|error| format!("{}: {error}.", to.display()))?;
    let mut names: Vec<String> = fs::read_dir(&to)
        .map_err(|error| format!("{}: {error}.", to.display()))?
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .collect();
    names.sort();
    let parts: Vec<String> = names.iter().map(|file| format!("./parts/{file}")).collect();
    let index = page.join("index.html");
    let html = sh::read(&index)?;
    let named = format!(" data-parts=\"{}\" data-wasm=", parts.join(" "));
    let named = html.replacen(" data-wasm=", &named, 1);
    fs::write(&index, named).map_err(|error| format!("{}: {error}.", index.display()))
}

/// Gives each part a name that changes with any file of the program, because parts only fit each other and
/// browsers keep them for ever. Removes all other files. Returns the names of the parts and of their files.
fn name_parts(folder: &Path) -> Result<Vec<(String, String)>> {
    let unreadable = |error| format!("{}: {error}.", folder.display());
    let mut files: Vec<PathBuf> =
        fs::read_dir(folder).map_err(unreadable)?.flatten().map(|entry| entry.path()).collect();
    files.sort();
    let contents: Vec<Vec<u8>> = files.iter().map(|file| sh::bytes(file)).collect::<Result<_>>()?;
    let hash = hash(&contents.concat());
    let mut parts = Vec::new();
    for file in files {
        let stem = file.file_stem().and_then(|it| it.to_str()).unwrap_or_default();
        if let Some(name) = stem.strip_prefix("split_") {
            let renamed = format!("{name}-{hash}.wasm");
            fs::rename(&file, folder.join(&renamed)).map_err(unreadable)?;
            parts.push((name.to_string(), renamed));
        } else if stem.starts_with("chunk_") {
            return Err(format!("{stem} belongs to several parts."));
        } else {
            fs::remove_file(&file).map_err(unreadable)?;
        }
    }
    parts.sort();
    Ok(parts)
}

/// wasm-bindgen's module with the loader of the parts, which it would otherwise import.
fn with_loader(script: &str, parts: &[(String, String)]) -> Result<String> {
    let (imports, others): (Vec<&str>, Vec<&str>) =
        script.lines().partition(|line| line.starts_with("import ") && line.contains(LOADER));
    let file_of = |part: &str| parts.iter().find(|(name, _)| name == part).map(|(_, file)| file);
    let mut loaders = String::new();
    for (name, _) in parts.iter().filter(|(name, _)| name != SHARED) {
        let files: Vec<&String> = tree::path(name).into_iter().filter_map(file_of).collect();
        loaders += &format!("  {LOAD}{name}: part({files:?}),\n");
    }
    let mut text = format!("{TEMPLATE}const parts = {{\n{loaders}}};\n");
    for import in &imports {
        let name = import.strip_prefix("import * as ").and_then(|it| it.split(' ').next());
        let name = name.ok_or_else(|| format!("Nobody can load parts for this line: {import}"))?;
        text += &format!("const {name} = parts;\n");
    }
    if imports.is_empty() {
        return Err("wasm-bindgen's module loads no parts.".into());
    }
    Ok(lean(text.lines().chain(others)))
}

/// A script without comments and indentation, which would be an eighth of the download.
pub fn lean<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let is_code = |line: &&str| !["/**", "*", "*/", "//"].iter().any(|it| line.starts_with(it));
    let code = lines.map(str::trim_start).filter(is_code);
    code.collect::<Vec<_>>().join("\n") + "\n"
}

/// The beginning of the names of functions that the module of wasm-bindgen passes to the program.
const IMPORTED: &[u8] = b"__wbg_";
/// The length of the hash at the end of such a name, in hexadecimal digits.
const HASH: usize = 16;

/// Replaces the names of the functions that the program imports by numbers of the same length, in the
/// module and in the program. Names with hashes can hardly be compressed, and are 8 kB of the download.
fn number_functions(files: &mut [Vec<u8>; 2]) {
    let mut known: BTreeMap<Vec<u8>, usize> = BTreeMap::new();
    for file in files {
        let mut at = 0;
        while let Some(start) = find(&file[at..], IMPORTED).map(|it| at + it + IMPORTED.len()) {
            let is_name = |byte: &&u8| byte.is_ascii_alphanumeric() || **byte == b'_';
            at = start + file[start..].iter().take_while(is_name).count();
            let name = &mut file[start..at];
            let hash = name.len().checked_sub(HASH).map_or(&[][..], |it| &name[it..]);
            if !hash.is_empty() && hash.iter().all(u8::is_ascii_hexdigit) {
                let next = known.len();
                let number = *known.entry(name.to_vec()).or_insert(next);
                name.copy_from_slice(format!("{number:00$}", name.len()).as_bytes());
            }
        }
    }
}

/// The place of some bytes in others.
fn find(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes.windows(wanted.len()).position(|it| it == wanted)
}

/// The tool that splits programs, compiled from its source with our changes.
fn splitter(home: &Path) -> Result<PathBuf> {
    let changes = changes();
    let texts =
        changes.iter().map(|(.., new)| *new).chain(MODULES.map(|it| it.1)).collect::<String>();
    let root = home.join(format!("wasm-split-{SPLITTER}-{}", hash(texts.as_bytes())));
    let program = root.join("bin").join(format!("wasm-split-cli{}", env::consts::EXE_SUFFIX));
    if program.is_file() {
        return Ok(program);
    }
    sh::say(&format!("Fetching wasm-split {SPLITTER} (first time only, about 1 minute)"));
    let source = tools::source(&root, "wasm_split_cli_support", SPLITTER)?.join("src");
    let write = |file: &str, text: &str| {
        fs::write(source.join(file), text).map_err(|error| format!("{file}: {error}."))
    };
    for (file, text) in MODULES {
        write(file, text)?;
    }
    for (file, line, new) in &changes {
        let text = sh::read(&source.join(file))?;
        if text.matches(line).count() != 1 {
            return Err(format!("wasm-split {SPLITTER} is not the source that the project knows."));
        }
        write(file, &text.replace(line, &format!("{line}\n{new}")))?;
    }
    let path = source.with_file_name("").to_string_lossy().into_owned();
    tools::install(&root, &["--path", &path, "--features", "build-binary"])?;
    tools::drop_build(&root);
    Ok(program)
}

/// Our modules for the tool.
const MODULES: [(&str, &str); 3] = [
    ("alike.rs", include_str!("alike.rs")),
    ("lean.rs", include_str!("../templates/lean.rs")),
    ("tree.rs", include_str!("tree.rs")),
];

/// The changes of the tool's source: a file, a line of it, and what we add after that line.
///
/// The original tool makes a file for each set of parts that share code: more than a hundred small files.
/// If its input is its output, the tool only makes that file smaller.
fn changes() -> [(&'static str, &'static str, &'static str); 3] {
    let belongs = "
        if let (Self::Split(one), Self::Split(other)) = (&*self, other) {
            *self = crate::tree::common(one, other).map_or(Self::Main, |it| Self::Split(it.into()));
            return;
        }";
    let smaller = "
    if args.input == args.output {
        let smaller = this::lean::lean(&std::fs::read(&args.input)?)?;
        return Ok(std::fs::write(&args.input, smaller)?);
    }";
    [
        (
            "split_point.rs",
            "pub(crate) fn also_in(&mut self, other: &SplitModuleIdentifier) {",
            belongs,
        ),
        ("bin/wasm-split-cli.rs", "let args = Cli::parse();", smaller),
        ("lib.rs", "mod js;", "mod alike; pub mod lean; mod tree;"),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_gets_another_name_if_only_it_has_changed() {
        let folder = env::temp_dir().join(format!("faultline-parts-{}", std::process::id()));
        let named = |code: &str| {
            fs::create_dir_all(&folder).unwrap();
            fs::write(folder.join("web.wasm"), "main").unwrap();
            fs::write(folder.join("split_bully.wasm"), code).unwrap();
            let parts = name_parts(&folder).unwrap();
            fs::remove_dir_all(&folder).unwrap();
            parts
        };
        assert_eq!(named("old"), named("old"));
        assert_ne!(named("old"), named("new"));
    }

    #[test]
    fn a_function_has_the_same_number_in_the_module_and_in_the_program() {
        let module =
            "__wbg_now_463ac581d2fc7ea3: f, __wbg_Error_208446807d0d1e30: g, __wbg_get_imports";
        let program = "\u{1a}__wbg_Error_208446807d0d1e30\0__wbg_now_463ac581d2fc7ea3\0";
        let mut files = [module.as_bytes().to_vec(), program.as_bytes().to_vec()];
        number_functions(&mut files);
        let [module, program] = files.map(|it| String::from_utf8(it).expect("text"));
        assert_eq!(
            module,
            "__wbg_00000000000000000000: f, __wbg_0000000000000000000001: g, __wbg_get_imports"
        );
        assert_eq!(program, "\u{1a}__wbg_0000000000000000000001\0__wbg_00000000000000000000\0");
    }
}
