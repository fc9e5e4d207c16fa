//! Reads files up to a limit, and replaces them atomically.

use std::fs::{self, File, Permissions};
use std::io::{self, BufWriter, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};

use scenario::encoding;
use tempfile::NamedTempFile;

/// The most symbolic links that are followed, as in Linux.
const SYMLINKS_MAX: usize = 40;

/// The text of a file or of `-`, of at most `bytes` bytes; `limit` describes that size in the error.
pub fn read_text(
    argument: &str,
    input: &mut dyn Read,
    bytes: u64,
    limit: &str,
) -> Result<String, String> {
    decode(argument, &read_bytes(argument, input, bytes)?, bytes, limit)
}

/// The bytes of a file or of `-`, up to the first one beyond a limit.
pub(crate) fn read_bytes(
    argument: &str,
    input: &mut dyn Read,
    bytes: u64,
) -> Result<Vec<u8>, String> {
    let mut text = Vec::new();
    let read = if argument == "-" {
        input.take(bytes + 1).read_to_end(&mut text)
    } else if Path::new(argument).is_dir() {
        return Err(format!("{argument} is a folder: name a file in it"));
    } else {
        let file = File::open(argument);
        let file = file.map_err(|error| format!("{argument} cannot be opened: {error}"))?;
        file.take(bytes + 1).read_to_end(&mut text)
    };
    read.map_err(|error| format!("{argument} cannot be read: {error}"))?;
    Ok(text)
}

/// The text in what [`read_bytes`] has read; the arguments are those of [`read_text`].
pub(crate) fn decode(
    argument: &str,
    text: &[u8],
    bytes: u64,
    limit: &str,
) -> Result<String, String> {
    if text.len() as u64 > bytes {
        return Err(format!("{argument} is longer than {limit}"));
    }
    encoding::decode(text).map_err(|cause| format!("{argument} {cause}"))
}

/// The file behind a symbolic link; any other path as it is.
pub(crate) fn followed(path: &Path) -> PathBuf {
    path.canonicalize().ok().filter(|_| path.is_symlink()).unwrap_or_else(|| path.into())
}

/// Writes a whole file. If that fails, or the process is killed, a regular file stays as it was.
pub(crate) fn write(
    path: &Path,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let fill = |file: &File| {
        let mut out = BufWriter::new(file);
        content(&mut out).and_then(|()| out.flush())
    };
    match replaceable(path)? {
        Some(target) => replace(&target, fill),
        None => fill(&File::options().append(true).open(path)?),
    }
}

/// Whether writing to a path replaces a file. An open descriptor is appended to, even if it leads to one.
pub fn is_replaced(path: &Path) -> bool {
    path.is_file() && replaceable(path).is_ok_and(|target| target.is_some())
}

/// The regular file to which a path leads through symbolic links, whether it exists or not. `None` for what has to
/// be written in place: a device, a pipe, or an open descriptor such as `/dev/stdout`.
fn replaceable(path: &Path) -> io::Result<Option<PathBuf>> {
    if fs::metadata(path).is_ok_and(|it| !it.is_file()) {
        return Ok(None);
    }
    let mut path = std::path::absolute(path)?;
    for _ in 0..SYMLINKS_MAX {
        let folder = path.parent().unwrap_or(&path).canonicalize()?;
        if folder.starts_with("/proc") || folder.starts_with("/dev/fd") {
            break;
        }
        match fs::read_link(&path) {
            Ok(target) => path = folder.join(target),
            Err(_) => return Ok(Some(path)),
        }
    }
    Ok(None)
}

/// Fills a temporary file beside the target, and renames it.
fn replace(target: &Path, fill: impl FnOnce(&File) -> io::Result<()>) -> io::Result<()> {
    // Renaming alone would replace a file that is write-protected.
    let permissions = match File::options().write(true).open(target) {
        Ok(old) => Some(old.metadata()?.permissions()),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    filled_beside(target, permissions, fill)?.persist(target)?;
    Ok(())
}

/// Writes a file that does not exist yet. It appears whole or not at all.
pub(crate) fn create(path: &Path, bytes: &[u8], permissions: Permissions) -> io::Result<()> {
    let path = std::path::absolute(path)?;
    filled_beside(&path, Some(permissions), |mut file| file.write_all(bytes))?
        .persist_noclobber(&path)?;
    Ok(())
}

/// A temporary file in the target's folder, whose content has reached the disk.
fn filled_beside(
    target: &Path,
    permissions: Option<Permissions>,
    fill: impl FnOnce(&File) -> io::Result<()>,
) -> io::Result<NamedTempFile> {
    let folder = target.parent().unwrap_or(target);
    // `NamedTempFile::new_in` would create a file that only its owner can read.
    let new = tempfile::Builder::new().make_in(folder, |path| File::create_new(path))?;
    permissions.map_or(Ok(()), |it| new.as_file().set_permissions(it))?;
    fill(new.as_file())?;
    new.as_file().sync_all()?;
    Ok(new)
}
