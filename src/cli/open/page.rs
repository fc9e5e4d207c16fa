//! The files of the built page, in memory. Requests are answered from here and never touch the
//! disk, so no path can lead outside the page.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::Path;
use std::{env, fs};

use hyper::HeaderMap;
use hyper::body::Bytes;

use crate::files::{self, PAGE_VARIABLE};
use crate::{Error, cache};

/// The files that the build script has embedded, by path.
const EMBEDDED: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/embedded.rs"));

/// A built page.
pub struct Page(BTreeMap<String, Bytes>);

impl Page {
    /// The page that the environment names, or the embedded one, or the one in the cache.
    pub fn find(err: &mut dyn Write) -> Result<Page, Error> {
        Page::built()?.map_or_else(|| Page::read(&cache::page(err)?), Ok)
    }

    /// The page that the environment names or the program contains; `None` if it would have to come from the sources.
    pub fn built() -> Result<Option<Page>, Error> {
        if let Some(folder) = env::var_os(PAGE_VARIABLE).filter(|it| !it.is_empty()) {
            let page = Page::read(Path::new(&folder));
            return page.map(Some).map_err(|error| Error(format!("{PAGE_VARIABLE}: {error}")));
        }
        let files = EMBEDDED.iter().map(|&(name, bytes)| (name.into(), bytes.into()));
        Ok((!EMBEDDED.is_empty()).then(|| Page(files.collect())))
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
    pub fn file(&self, name: &str) -> Option<Bytes> {
        self.0.get(name).cloned()
    }

    /// The names of all files, sorted, with `/` between folders.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Makes the links that the page shares lead to another address than its own.
    pub(crate) fn share_at(&mut self, address: &str) {
        let meta = format!("<meta name=\"faultline-page\" content=\"{}\">", attribute(address));
        if let Some(html) = self.0.get_mut("index.html") {
            *html = with_in_head(html, &meta).into();
        }
    }

    /// The security headers that the page asks its hosts to send with every file.
    pub(crate) fn headers(&self) -> Result<HeaderMap, Error> {
        let file = self.file("_headers").unwrap_or_default();
        let rules = String::from_utf8_lossy(&file);
        let for_all = rules.lines().skip_while(|line| *line != "/*").skip(1);
        let lines = for_all.take_while(|line| line.starts_with(' ')).map(str::trim);

        let parse = |line: &str| {
            let (name, value) = line.split_once(':')?;
            Some((name.parse().ok()?, value.trim().parse().ok()?))
        };
        let invalid =
            |line| Error(format!("The page's file _headers has an invalid header: {line}"));
        lines.map(|line| parse(line).ok_or_else(|| invalid(line))).collect()
    }
}

/// A document with one more element at the end of its head.
pub fn with_in_head(html: &[u8], element: &str) -> Vec<u8> {
    String::from_utf8_lossy(html).replacen("</head>", &format!("{element}</head>"), 1).into_bytes()
}

/// A text as the value of an attribute in double quotes.
pub fn attribute(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;")
}
