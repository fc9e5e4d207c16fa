//! Reads histories and test vectors of other projects, which are not in this repository.
//!
//! `FAULTLINE_CORPORA` names their folder; CONTRIBUTING.md lists their sources. A test that reads
//! them is marked as ignored, so that it counts as skipped unless it is asked for. Then a missing
//! file fails it.

use std::path::Path;

use serde_json::Value;

/// The text of a file, by its path in the corpora.
pub fn text(path: &str) -> String {
    let folder = std::env::var_os("FAULTLINE_CORPORA")
        .expect("FAULTLINE_CORPORA must name the folder of the corpora (see CONTRIBUTING.md)");
    let path = Path::new(&folder).join(path);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A JSON file, by its path in the corpora.
pub fn json(path: &str) -> Value {
    serde_json::from_str(&text(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// A value that must be an integer.
pub fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not an integer"))
}
