//! Embeds the built page in the program, if `FAULTLINE_PAGE` names its folder.

mod files;

use std::path::{Path, PathBuf};
use std::{env, fs};

use files::PAGE_VARIABLE;

fn main() {
    println!("cargo::rerun-if-env-changed={PAGE_VARIABLE}");
    if let Err(sentence) = embed() {
        println!("cargo::error={PAGE_VARIABLE}: {sentence}");
    }
}

/// Writes the table of embedded files, which is empty without the variable.
fn embed() -> Result<(), String> {
    let mut rows = String::new();
    if let Some(folder) = env::var_os(PAGE_VARIABLE).filter(|it| !it.is_empty()) {
        // Cargo runs this script in the crate's folder; `PWD` is where the user ran Cargo.
        let folder = Path::new(&env::var_os("PWD").unwrap_or_default()).join(folder);
        println!("cargo::rerun-if-changed={}", folder.display());
        for (name, path) in files::of_page(&folder)? {
            rows += &format!("({name:?}, include_bytes!({path:?})),\n");
        }
    }
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("Cargo has not set OUT_DIR")?);
    fs::write(out.join("embedded.rs"), format!("&[{rows}]")).map_err(|error| error.to_string())
}
