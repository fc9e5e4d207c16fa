//! Turns the bytes of a file into text. The tables of encodings are large, so this is a chunk of its own.

// The macro links chunks by functions that the compiler cannot check.
#![allow(unsafe_code)]

use catalogue::{LoadError, chunk};
use scenario::encoding;

/// The error is a sentence without its subject.
pub type Decode = fn(&[u8]) -> Result<String, String>;

chunk! {
    /// Loads the chunk.
    pub fn decoder() -> Result<Decode, LoadError> {
        Ok(encoding::decode)
    }
}
