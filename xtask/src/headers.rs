//! The headers of responses, for static hosts that read them from a file of the page.
//!
//! The page contains its policy, but browsers follow `frame-ancestors` in a header only.

use std::path::Path;

use crate::sh::{self, Result};

/// Files that keep their names when their content changes.
const UNHASHED: [&str; 3] = ["", "index.html", "sw.js"];

/// Writes `_headers` for Netlify and Cloudflare Pages, and `.htaccess` for Apache.
pub fn write(page: &Path, policy: &str) -> Result<()> {
    sh::write(&page.join("_headers"), lines(policy))?;
    sh::write(&page.join(".htaccess"), apache(policy))
}

/// The headers of all files.
fn common(policy: &str) -> [(&'static str, String); 3] {
    [
        ("Content-Security-Policy", format!("{}; frame-ancestors 'self'", policy.trim())),
        ("X-Content-Type-Options", "nosniff".into()),
        ("Referrer-Policy", "no-referrer".into()),
    ]
}

fn lines(policy: &str) -> String {
    let common = common(policy).map(|(name, value)| format!("  {name}: {value}\n")).concat();
    let fresh = UNHASHED.map(|file| format!("/{file}\n  Cache-Control: no-cache\n")).concat();
    format!("/*\n{common}{fresh}")
}

fn apache(policy: &str) -> String {
    let common = common(policy).map(|(name, value)| format!("Header set {name} \"{value}\"\n"));
    format!(
        "AddType application/wasm .wasm\n<IfModule mod_headers.c>\n{}\
         <FilesMatch \"^(index\\.html|sw\\.js)$\">\nHeader set Cache-Control \"no-cache\"\n\
         </FilesMatch>\n</IfModule>\n",
        common.concat()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_files_restrict_embedding_and_caching() {
        let policy = "default-src 'none'; frame-ancestors 'self'";
        for text in [lines("default-src 'none'\n"), apache("default-src 'none'\n")] {
            assert!(text.contains(policy) && text.contains("no-cache"), "{text}");
        }
        assert!(lines("").ends_with("/sw.js\n  Cache-Control: no-cache\n"));
    }
}
