//! Packs a cover and the files of the page into one document.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use serde::Deserialize;
use view::image::svg::escape;

use super::cover::{Cover, svg_address};
use super::{MARK, VERSION};

/// The file of the built page that packing begins with. `xtask/src/standalone.rs` writes it.
pub const SHELL: &str = "standalone.json";

/// The documentation of all patterns, and what precedes the id of each.
const DOCS: &str = "docs.md";
const DOCS_MARK: &str = "\n%% ";

/// zlib's default.
const COMPRESSION: u8 = 6;

#[derive(Deserialize)]
struct Shell {
    policy: String,
    icon: String,
    cover_style: String,
    loader: String,
    files: Vec<PageFile>,
}

#[derive(Deserialize)]
struct PageFile {
    path: String,
    /// The only pattern that needs it.
    pattern: Option<String>,
}

/// A file that is being written. The caller fetches each of [`Packer::paths`] from the built page,
/// and [adds](Packer::add) it.
pub struct Packer {
    shell: Shell,
    /// The ids of the scenarios' patterns.
    patterns: Vec<&'static str>,
    html: String,
}

impl Packer {
    /// Begins a file, given the content of [`SHELL`].
    pub fn new(cover: &Cover, shell_json: &[u8]) -> Result<Packer, String> {
        let shell =
            str::from_utf8(shell_json).ok().and_then(|json| serde_json::from_str(json).ok());
        let mut shell: Shell = shell.ok_or(format!("The page's file {SHELL} is damaged"))?;
        shell.files.retain(|file| file.pattern.as_deref().is_none_or(|id| cover.needs(id)));

        let site = cover.site.as_deref().map(escape);
        let site = site.map(|site| format!("<meta name=\"faultline-page\" content=\"{site}\">\n"));
        let patterns = cover.patterns();
        let html = format!(
            "<!doctype html>\n\
             <html lang=\"en\" data-patterns=\"{patterns}\">\n\
             <head>\n\
             <meta charset=\"utf-8\">\n\
             <meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">\n\
             <script type=\"text/plain\" {MARK}=\"{VERSION}\">{link}</script>\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             {site}\
             <title>{title} · Faultline</title>\n\
             <link rel=\"icon\" href=\"{icon}\">\n\
             <style>{style}</style>\n\
             </head>\n\
             <body>\n\
             {cover}",
            patterns = patterns.join(" "),
            policy = shell.policy,
            // Entities mean nothing inside a script element, and only `<` can end one.
            link = cover.link.replace('<', "%3C"),
            site = site.unwrap_or_default(),
            title = escape(&cover.title()),
            icon = svg_address(shell.icon.as_bytes()),
            style = shell.cover_style,
        );

        let mut packer = Packer { shell, patterns, html };
        packer.add(SHELL, shell_json);
        Ok(packer)
    }

    /// The files of the page that the scenarios need.
    pub fn paths(&self) -> Vec<String> {
        self.shell.files.iter().map(|file| file.path.clone()).collect()
    }

    /// Adds a file of the page.
    pub fn add(&mut self, path: &str, content: &[u8]) {
        let docs =
            (path == DOCS).then(|| docs_of(&self.patterns, &String::from_utf8_lossy(content)));
        let content = docs.as_ref().map_or(content, String::as_bytes);

        self.html += &format!("<script type=\"text/plain\" data-path=\"{path}\">");
        self.html += &STANDARD.encode(compress_to_vec_zlib(content, COMPRESSION));
        self.html += "</script>\n";
    }

    /// The whole document.
    pub fn finish(self) -> String {
        format!("{}<script>{}</script>\n</body>\n</html>\n", self.html, self.shell.loader)
    }
}

/// The sections of the documentation that are about these patterns.
fn docs_of(patterns: &[&str], all: &str) -> String {
    let is_wanted =
        |section: &&str| section.split_whitespace().next().is_some_and(|id| patterns.contains(&id));
    let all = format!("\n{all}");
    let sections = all.split(DOCS_MARK).filter(is_wanted);
    sections.flat_map(|section| [DOCS_MARK, section]).collect::<String>().trim_start().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_documentation_of_the_scenarios_is_packed() {
        let all = "%% raft\n# Raft\n%% raft facts\nat 1s\n%% raft-kv-shards\n# Shards\n";
        let own = docs_of(&["raft"], all);
        assert_eq!(own, "%% raft\n# Raft\n%% raft facts\nat 1s");
        assert_eq!(docs_of(&["raft"], &own), own);
    }
}
