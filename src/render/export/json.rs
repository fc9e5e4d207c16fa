//! Composes a JSON object from fields that several functions contribute, such as those of
//! [`crate::jsonl`]. All values are written by `serde_json`.

use serde::Serialize;
use std::io::{self, Write};

/// Writes any value.
pub fn value(out: &mut dyn Write, value: &(impl Serialize + ?Sized)) -> io::Result<()> {
    Ok(serde_json::to_writer(out, value)?)
}

/// An object that is being written.
pub struct Object<'a> {
    out: &'a mut dyn Write,
    empty: bool,
}

/// Writes an object; `body` writes its fields.
pub fn object(
    out: &mut dyn Write,
    body: impl FnOnce(&mut Object) -> io::Result<()>,
) -> io::Result<()> {
    out.write_all(b"{")?;
    body(&mut Object { out, empty: true })?;
    out.write_all(b"}")
}

/// Writes an object on a line of its own.
pub fn line(
    out: &mut dyn Write,
    body: impl FnOnce(&mut Object) -> io::Result<()>,
) -> io::Result<()> {
    object(out, body)?;
    writeln!(out)
}

/// Writes a line with an object whose first field is its type.
pub fn row(
    out: &mut dyn Write,
    kind: &str,
    body: impl FnOnce(&mut Object) -> io::Result<()>,
) -> io::Result<()> {
    line(out, |row| row.text("type", kind).and_then(|()| body(row)))
}

impl Object<'_> {
    /// Writes a field with a string.
    pub fn text(&mut self, name: &str, value: &str) -> io::Result<()> {
        self.value(name, value)
    }

    /// Writes a field with a number.
    pub fn number(&mut self, name: &str, number: impl Into<u64>) -> io::Result<()> {
        value(self.field(name)?, &number.into())
    }

    /// Writes a field with any value; `None` is null.
    pub fn value(&mut self, name: &str, content: impl Serialize) -> io::Result<()> {
        value(self.field(name)?, &content)
    }

    /// Writes a field with an object.
    pub fn object(
        &mut self,
        name: &str,
        body: impl FnOnce(&mut Object) -> io::Result<()>,
    ) -> io::Result<()> {
        object(self.field(name)?, body)
    }

    /// Writes a field with an array.
    pub fn array<T>(
        &mut self,
        name: &str,
        items: impl IntoIterator<Item = T>,
        mut each: impl FnMut(&mut dyn Write, T) -> io::Result<()>,
    ) -> io::Result<()> {
        let out = self.field(name)?;
        out.write_all(b"[")?;
        for (index, item) in items.into_iter().enumerate() {
            if index > 0 {
                out.write_all(b",")?;
            }
            each(out, item)?;
        }
        out.write_all(b"]")
    }

    /// Writes a field with an array of objects.
    pub fn objects<T>(
        &mut self,
        name: &str,
        items: impl IntoIterator<Item = T>,
        each: impl Fn(&mut Object, T) -> io::Result<()>,
    ) -> io::Result<()> {
        self.array(name, items, |out, item| object(out, |fields| each(fields, item)))
    }

    /// Writes the name of a field. The caller has to write its value.
    pub fn field(&mut self, name: &str) -> io::Result<&mut dyn Write> {
        if !self.empty {
            self.out.write_all(b",")?;
        }
        self.empty = false;
        value(self.out, name)?;
        self.out.write_all(b":")?;
        Ok(self.out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objects_and_arrays_nest() {
        let mut out = Vec::new();
        object(&mut out, |it| {
            it.text("a", "\u{1}\"\\\n")?;
            it.value("b", None::<u64>)?;
            it.array("c", [0_u32, 1], |out, n| write!(out, "{n}"))?;
            it.array("d", [(); 0], |_, ()| Ok(()))?;
            it.object("e", |it| it.value("f", true))?;
            it.object("g", |_| Ok(()))
        })
        .expect("memory can be written");
        let expected = r#"{"a":"\u0001\"\\\n","b":null,"c":[0,1],"d":[],"e":{"f":true},"g":{}}"#;
        assert_eq!(String::from_utf8(out).expect("text"), expected);
    }
}
