//! The file that `--output` names. It is replaced atomically, so a command that fails or is killed leaves it as
//! it was.

use std::io::{self, ErrorKind, Write};
use std::path::Path;

use crate::context::Failure;
use operations::{contents, document, files};
use same_file::Handle;

/// A file to write.
pub struct OutputFile<'a>(&'a str);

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
        let regular =
            |path: &str| Path::new(path).is_file().then(|| Handle::from_path(path).ok())?;
        let input = if input == "-" { Handle::stdin().ok() } else { regular(input) };
        if input.is_some() && input == regular(path) {
            return Err(format!("{path} is the input of this command: name another output").into());
        }
        Ok(OutputFile(path))
    }

    /// Writes the whole file.
    pub fn write(
        &self,
        content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<(), Failure> {
        files::write(Path::new(self.0), content).map_err(|error| match error.kind() {
            ErrorKind::BrokenPipe => Failure::Output(error),
            _ => format!("{} cannot be written: {error}", self.0).into(),
        })
    }
}
