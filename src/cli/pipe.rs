//! Output whose reader may leave early, as in `faultline check … | head -1`.
//!
//! A closed pipe must not change the exit status, so writing to one is no error: the command goes on to its
//! verdict. Flushing does fail. That is how a command with no verdict left to compute finds out that it can stop.

use std::io::{self, BufWriter, ErrorKind, Write};

use crate::context::Failure;

/// A stream that discards what is written after its reader has closed it.
pub struct Pipe<'a> {
    stream: &'a mut dyn Write,
    closed: bool,
}

impl Pipe<'_> {
    pub fn new(stream: &mut dyn Write) -> Pipe<'_> {
        Pipe { stream, closed: false }
    }
}

impl Write for Pipe<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !self.closed {
            match self.stream.write(bytes) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => self.closed = true,
                written => return written,
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.closed { Err(ErrorKind::BrokenPipe.into()) } else { self.stream.flush() }
    }
}

/// Flushes the output, and returns whether its reader has closed it.
pub fn is_closed(out: &mut dyn Write) -> Result<bool, Failure> {
    was_closed(out.flush())
}

/// Prints something long, and stops as soon as the reader has closed the output.
pub fn until_closed(
    out: &mut dyn Write,
    print: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> Result<(), Failure> {
    let mut out = BufWriter::new(Unbuffered(out));
    was_closed(print(&mut out).and_then(|()| out.flush())).map(drop)
}

fn was_closed(written: io::Result<()>) -> Result<bool, Failure> {
    match written {
        Ok(()) => Ok(false),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(true),
        Err(error) => Err(error.into()),
    }
}

/// Flushes after each write, so that writing to a closed [`Pipe`] fails.
struct Unbuffered<'a>(&'a mut dyn Write);

impl Write for Unbuffered<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write_all(bytes)?;
        self.flush().map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}
