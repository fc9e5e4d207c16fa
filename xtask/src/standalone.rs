//! Writes `standalone.json`, from which the page and the command line make standalone HTML files.
//!
//! It has the page's markup, styles and scripts in a form that needs no host, the content security
//! policy with their hashes, and the list of the other files. `src/render/export/html` packs all that, and
//! `templates/standalone.js` unpacks it.

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::sh::{self, Result};
use crate::{docs, styles};

const FILE: &str = "standalone.json";
const LOADER: &str = include_str!("../templates/standalone.js");
const COVER_STYLE: &str = include_str!("../templates/cover.css");
/// It is read at run time, because a package cannot include a file of another one.
const REVIEW_STYLE_PATH: &str = "src/render/export/report/document.css";

/// Adds the file to the page that Trunk is building.
pub fn collect(page: &Path) -> Result<()> {
    let review_style = sh::read(&sh::root().join(REVIEW_STYLE_PATH))?;
    // HTML parsers turn CRLF into LF, and browsers hash the result.
    let [loader, cover_style, review_style] =
        [LOADER, COVER_STYLE, &review_style].map(|text| text.replace('\r', ""));
    let read = |name: &str| sh::read(&page.join(name));

    let index = read("index.html")?;
    let between = |start: &str, end: &str| {
        let found = index.split_once(start).and_then(|(_, rest)| rest.split_once(end));
        found.map(|(inner, _)| inner).ok_or(format!("The built page has no {start}."))
    };
    let binary = between("data-wasm=\"./", "\"")?;
    let program = as_function(&read(between("data-js=\"./", "\"")?)?)?;
    let boot = read("static/boot.js")?;
    let style = styles::all(page, &index)?;

    // A page that is built in one piece has no chunks.
    let chunks = between("data-parts=\"", "\"").unwrap_or_default().replace("./", "");
    let patterns = docs::folders()?;
    let is_pattern = |name: &str| patterns.iter().any(|folder| folder.ends_with(name));
    let mut files = vec![json!({ "path": binary }), json!({ "path": docs::FILE })];
    files.extend(chunks.split_whitespace().filter_map(|path| chunk_entry(path, is_pattern)));

    let policy = format!(
        "default-src 'none'; script-src {} 'wasm-unsafe-eval'; style-src {}; img-src data: blob:; \
         worker-src blob:; base-uri 'none'; form-action 'none'",
        hashes(&[&loader, &program, &boot]),
        hashes(&[&cover_style, &review_style, &style]),
    );
    let shell = json!({
        "policy": policy,
        "icon": read("static/icon.svg")?,
        "cover_style": cover_style,
        "review_style": review_style,
        "loader": loader,
        "files": files,
        "body": format!("<template{}</main>", between("<template", "</main>")?),
        "style": style,
        "program": program,
        "boot": boot,
        "binary": binary,
    });
    sh::write(&page.join(FILE), shell.to_string())
}

/// Says which pattern needs a chunk, unless all do; `None` if no file has it.
fn chunk_entry(path: &str, is_pattern: impl Fn(&str) -> bool) -> Option<Value> {
    let (name, _hash) = path.strip_prefix("parts/")?.rsplit_once('-')?;
    let pattern = match name {
        // A reviewer needs neither the import, which would add a seventh to the file, nor other encodings than UTF-8.
        "import" | "decoder" => return None,
        "design" | "editor" => Some("design".into()),
        _ => is_pattern(name).then(|| name.replace('_', "-")),
    };
    Some(json!({ "path": path, "pattern": pattern }))
}

/// The sources of a content security policy that allow exactly these texts.
fn hashes(texts: &[&str]) -> String {
    let source = |text| format!("'sha256-{}'", STANDARD.encode(Sha256::digest(text)));
    texts.iter().map(source).collect::<Vec<_>>().join(" ")
}

/// Turns wasm-bindgen's module into a function that returns its exports. A module could only be
/// imported from an address, which a policy cannot allow by hash, and Chromium starts no module
/// workers from `file://`.
fn as_function(module: &str) -> Result<String> {
    let mut body = String::new();
    let mut exports = Vec::new();
    for line in module.replace("import.meta", "importMeta").lines() {
        let words: Vec<&str> = line.splitn(4, [' ', '(']).collect();
        match words[..] {
            ["export", "function" | "const" | "class", name, _] => {
                exports.push(name.to_string());
                body += &line["export ".len()..];
            }
            ["export", "{", ..] => {
                let list = line["export".len()..].trim_matches([' ', '{', '}', ';']);
                exports.extend(list.split(", ").map(|export| match export.split_once(" as ") {
                    Some((local, name)) => format!("{name}: {local}"),
                    None => export.into(),
                }));
            }
            ["export" | "import", ..] => {
                return Err(format!("A standalone file cannot have this statement: {line}"));
            }
            _ => body += line,
        }
        body.push('\n');
    }

    let exports = exports.join(", ");
    Ok(format!(
        "function faultlineProgram(importMeta) {{\n\"use strict\";\n{body}return {{ {exports} }};\n}}\n"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_becomes_a_function_that_returns_its_exports() {
        let module = "export const a = import.meta.url;\nexport function b(c) {}\nexport { d, e as default };";
        let function = as_function(module).unwrap();
        assert!(function.contains("\nconst a = importMeta.url;\nfunction b(c) {}\n"), "{function}");
        assert!(function.ends_with("return { a, b, d, default: e };\n}\n"), "{function}");
        assert!(as_function("import * as a from \"./a.js\";").is_err());
    }

    #[test]
    fn an_unknown_chunk_is_in_every_file() {
        let pattern_of =
            |path| Some(chunk_entry(path, |name| name == "redis_lock")?["pattern"].clone());
        assert_eq!(pattern_of("parts/new-1.wasm"), Some(Value::Null));
        assert_eq!(pattern_of("parts/redis_lock-1.wasm"), Some("redis-lock".into()));
        assert_eq!(pattern_of("parts/import-1.wasm"), None);
        assert_eq!(pattern_of("parts/decoder-1.wasm"), None);
    }
}
