//! Decodes a chunk and encodes it again, which makes it smaller without changing its code.
//!
//! The linker pads every relocatable index and address to five bytes, and the splitter keeps that
//! padding. Re-encoding writes the shortest form. wasm-bindgen does the same for the main module.

use std::convert::Infallible;

use wasm_encoder::Module;
use wasm_encoder::reencode::{Error, Reencode};
use wasmparser::{CustomSectionReader, Parser};

/// The module without padding and without custom sections, such as the names of functions.
pub fn reencode(module: &[u8]) -> Result<Vec<u8>, Error> {
    let mut encoded = Module::new();
    WithoutCustomSections.parse_core_module(&mut encoded, Parser::new(0), module)?;
    Ok(encoded.finish())
}

struct WithoutCustomSections;

impl Reencode for WithoutCustomSections {
    type Error = Infallible;

    fn parse_custom_section(
        &mut self,
        _: &mut Module,
        _: CustomSectionReader,
    ) -> Result<(), Error> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The header, the type `() -> ()`, and one function of that type.
    const START: &[u8] = b"\0asm\x01\0\0\0\x01\x04\x01\x60\0\0\x03\x02\x01\0";

    #[test]
    fn padding_and_custom_sections_are_removed() {
        // The function's body is `call 0`.
        let padded = [10, 10, 1, 8, 0, 0x10, 0x80, 0x80, 0x80, 0x80, 0, 0x0b];
        let shortest = [10, 6, 1, 4, 0, 0x10, 0, 0x0b];
        let custom = [0, 3, 1, b'x', 7];
        let encoded = reencode(&[START, &padded, &custom].concat()).unwrap();
        assert_eq!(encoded, [START, &shortest].concat());
    }

    #[test]
    fn a_truncated_module_is_an_error() {
        assert!(reencode(&START[..START.len() - 1]).is_err());
    }
}
