//! The file that `--output` names. It is replaced atomically, so a command that fails or is killed leaves it as
//! it was.
//!
//! No output loses a scenario. A scenario file is replaced only by another scenario, and a document with `faultline`
//! fences never. Our own reports have no such fences, so they can be made again. [`save`] decides about backups.

use std::io::{self, ErrorKind, Write};
use std::path::Path;

use crate::context::Failure;
use operations::document::{self, is_scenario};
use operations::save::{Backups, save};
use operations::{contents, files};
use same_file::Handle;

pub fn is_stdout_a_file() -> bool {
    Handle::stdout().and_then(|out| out.as_file().metadata()).is_ok_and(|out| out.is_file())
}

/// A file to write.
pub struct OutputFile<'a> {
    path: &'a str,
    /// Whether writing replaces a file.
    pub exists: bool,
    has_scenario: bool,
}

impl OutputFile<'_> {
    /// Fails if the path is the command's input under any name. `input` is a file, `FILE#NAME`, a link, or `-`.
    pub fn new<'a>(path: &'a str, input: &str) -> Result<OutputFile<'a>, Failure> {
        if let (document, Some(_)) = contents::split(path)
            && Path::new(document).is_file()
            && document::has_extension(document)
        {
            return Err(
                format!("{path} is a fence of a document: name a file as the output").into()
            );
        }
        let (input, _) = contents::split(input);
        // Opening a named pipe would wait for its other end.
        let regular = |path: &Path| path.is_file().then(|| Handle::from_path(path).ok())?;
        let own = if input == "-" { Handle::stdin().ok() } else { regular(Path::new(input)) };
        let included = document::included_files(Path::new(input));
        let mut inputs = included.iter().filter_map(|file| regular(file)).chain(own);
        let target = Path::new(path);
        if regular(target).is_some_and(|output| inputs.any(|input| input == output)) {
            return Err(format!("{path} is the input of this command: name another output").into());
        }

        // A mistyped path is reported before the work, which can take minutes.
        if path.is_empty() {
            return Err("The name of the output file is empty".into());
        } else if path == "-" {
            return Err("The standard output has the report: name a file".into());
        } else if target.is_dir() {
            return Err(format!("{path} cannot be written: it is a folder").into());
        } else if !target.with_file_name(".").is_dir() {
            return Err(format!("{path} cannot be written: its folder does not exist").into());
        }

        let exists = files::is_replaced(target);
        let read = || files::read_text(path, &mut io::empty(), document::BYTES, "").ok();
        let old = exists.then(read).flatten();
        if old.as_deref().is_some_and(|old| !is_scenario(old) && document::has_blocks(old)) {
            return Err(format!("{path} is a document with scenarios: name another output").into());
        }
        Ok(OutputFile { path, exists, has_scenario: old.as_deref().is_some_and(is_scenario) })
    }

    /// Writes a text that may be a scenario, and names any backup on `err`.
    pub fn write_text(mut self, text: &str, err: &mut dyn Write) -> Result<(), Failure> {
        self.has_scenario &= !is_scenario(text);
        let notice = self.write(|out| out.write_all(text.as_bytes()))?;
        Ok(err.write_all(notice.as_bytes())?)
    }

    /// Writes the whole file, unless that would replace a scenario. Returns the line that names the backup, if any.
    pub fn write(
        &self,
        content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<String, Failure> {
        let path = self.path;
        if self.has_scenario {
            return Err(format!("{path} contains a scenario: name another output").into());
        }
        let backup =
            save(path, Backups::Numbered, content).map_err(|error| match error.kind() {
                ErrorKind::BrokenPipe => Failure::Output(error),
                _ => format!("{path} cannot be written: {error}").into(),
            })?;
        Ok(backup
            .map_or(String::new(), |backup| format!("What was in {path} is kept as {backup}.\n")))
    }
}
