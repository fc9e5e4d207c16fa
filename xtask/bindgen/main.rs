//! Stands in for `wasm-bindgen` where its makers' build cannot be downloaded.
//!
//! Their package also has a test runner with a web server, which takes longer to compile than the rest. This program
//! calls the same library, and accepts only the arguments that Trunk and `xtask/src/split.rs` pass.

use std::error::Error;
use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

/// The version of the library, which Trunk compares with that of the page's.
const VERSION: &str = "0.2.132";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    if args == ["--version"] {
        println!("wasm-bindgen {VERSION}");
        return ExitCode::SUCCESS;
    }

    match generate(&args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("wasm-bindgen: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn generate(args: &[String]) -> Result<(), Box<dyn Error>> {
    let mut bindgen = Bindgen::new();
    // Here the defaults of the library differ from those of the command line.
    bindgen.typescript(true).omit_default_module_path(false);

    let mut folder = None;
    for arg in args {
        match arg.split_once('=').unwrap_or((arg, "")) {
            ("--out-dir", path) => folder = Some(path),
            ("--out-name", name) => _ = bindgen.out_name(name),
            ("--target", "web") => _ = bindgen.web(true)?,
            ("--no-typescript", _) => _ = bindgen.typescript(false),
            ("--keep-lld-exports", _) => _ = bindgen.keep_lld_exports(true),
            ("--remove-name-section", _) => _ = bindgen.remove_name_section(true),
            ("--remove-producers-section", _) => _ = bindgen.remove_producers_section(true),
            _ if arg.starts_with('-') => {
                return Err(
                    format!("{arg} needs the full program: install wasm-bindgen-cli").into()
                );
            }
            _ => _ = bindgen.input_path(arg),
        }
    }
    Ok(bindgen.generate(folder.ok_or("--out-dir is missing")?)?)
}
