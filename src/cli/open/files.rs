//! Lists the files of a folder. The build script uses this module too.

use std::io;
use std::path::{Path, PathBuf};

/// The environment variable that names a built page, at build time or at run time.
pub const PAGE_VARIABLE: &str = "FAULTLINE_PAGE";

/// A file's path below its folder, with `/` as the separator, and its full path.
pub type Listed = (String, PathBuf);

/// The regular files below `folder`, sorted. `skip` gets the name of each file and folder.
pub fn list(folder: &Path, skip: fn(&str) -> bool) -> io::Result<Vec<Listed>> {
    let mut files = Vec::new();
    for entry in folder.read_dir()? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if skip(&name) {
            continue;
        }
        let kind = entry.file_type()?;
        if kind.is_dir() {
            let below = list(&entry.path(), skip)?;
            files.extend(below.into_iter().map(|(rest, path)| (format!("{name}/{rest}"), path)));
        } else if kind.is_file() {
            files.push((name, entry.path()));
        }
    }
    files.sort();
    Ok(files)
}

/// The files of a built page, without compressed copies, and without hidden files but Apache's configuration.
pub fn of_page(folder: &Path) -> Result<Vec<Listed>, String> {
    let shown = folder.display();
    if let Some(name) = ["index.html", "_headers"].iter().find(|it| !folder.join(it).is_file()) {
        return Err(format!(
            "{shown} has no {name}, so it is not a page that `cargo xtask build` has built"
        ));
    }
    list(folder, |name| {
        (name.starts_with('.') && name != ".htaccess")
            || name.ends_with(".br")
            || name.ends_with(".gz")
    })
    .map_err(|error| format!("{shown} cannot be read: {error}"))
}
