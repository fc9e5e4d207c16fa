//! Marks where the page's program is split into chunks, with the feature `split`. Without it, the page is one
//! file, which needs no splitter and builds faster.

/// Why a chunk could not be loaded.
#[cfg(feature = "split")]
pub type LoadError = wasm_split_helpers::SplitLoaderError;

/// Why a chunk could not be loaded.
#[cfg(not(feature = "split"))]
#[derive(Debug)]
pub struct LoadError;

/// Declares an `async` function that loads the chunk of its name: its body, and all code that only that uses.
/// The calling crate needs a feature `split` that enables `wasm_split_helpers`.
#[macro_export]
macro_rules! chunk {
    ($(#[$doc:meta])* $vis:vis fn $name:ident() -> $result:ty $body:block) => {
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($name, fallible)]
        $(#[$doc])*
        $vis fn $name() -> $result $body

        #[cfg(not(feature = "split"))]
        $(#[$doc])*
        $vis async fn $name() -> $result $body
    };
}
