//! Prints the parts of reports as JSON Lines.

use std::io::{self, Write};

use serde::Serialize;

/// Prints a value, with its fields in the order of their declaration.
pub fn line(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer(&mut *out, value)?;
    writeln!(out)
}

/// Prints a value with its fields in alphabetical order, as `review` and `why` do.
pub fn sorted_line(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    line(out, &serde_json::to_value(value)?)
}
