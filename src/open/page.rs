//! The files of the built page, in memory. Requests are answered from here and never touch the
//! disk, so no path can lead outside the page.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Write;
use std::path::Path;
use std::{env, fs};

use crate::files::{self, PAGE_VARIABLE};
use crate::{Error, cache};

/// The files that the build script has embedded, by path.
const EMBEDDED: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/embedded.rs"));

/// A built page.
pub struct Page(BTreeMap<String, Cow<'static, [u8]>>);

impl Page {
    /// The page that the environment names, or the embedded one, or the one in the cache.
    pub fn find(err: &mut dyn Write) -> Result<Page, Error> {
        if let Some(folder) = env::var_os(PAGE_VARIABLE).filter(|it| !it.is_empty()) {
            return Page::read(Path::new(&folder))
                .map_err(|error| Error(format!("{PAGE_VARIABLE}: {error}")));
        }
        if EMBEDDED.is_empty() {
            return Page::read(&cache::page(err)?);
        }
        Ok(Page(EMBEDDED.iter().map(|&(name, bytes)| (name.into(), bytes.into())).collect()))
    }

    /// Reads the page in a folder.
    pub fn read(folder: &Path) -> Result<Page, Error> {
        let read = |(name, path): files::Listed| match fs::read(&path) {
            Ok(bytes) => Ok((name, bytes.into())),
            Err(error) => Err(Error(format!("{} cannot be read: {error}", path.display()))),
        };
        files::of_page(folder)
            .map_err(Error)?
            .into_iter()
            .map(read)
            .collect::<Result<_, _>>()
            .map(Page)
    }

    /// The content of a file.
    pub fn file(&self, name: &str) -> Option<&[u8]> {
        self.0.get(name).map(|bytes| &**bytes)
    }

    /// The security headers that the page asks its hosts to send with every file, as lines of HTTP.
    pub fn headers(&self) -> String {
        let rules = String::from_utf8_lossy(self.file("_headers").unwrap_or_default());
        let for_all = rules.lines().skip_while(|line| *line != "/*").skip(1);
        let headers = for_all.take_while(|line| line.starts_with(' '));
        headers.map(|line| format!("{}\r\n", line.trim())).collect()
    }
}
