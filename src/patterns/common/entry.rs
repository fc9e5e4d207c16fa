//! Compiles a pattern's entry of the catalogue in the pattern's own crate.

/// Declares the module `entry`, through which the catalogue lists a pattern.
///
/// The generic code that runs and explores a pattern is compiled where a static names it. In the catalogue, that of all
/// patterns would be compiled on one core, and again after each edit. The calling crate must depend on `run`, and
/// natively on `explore`.
#[macro_export]
macro_rules! entry {
    ($pattern:ty) => {
        /// The pattern as the catalogue lists it. Unit tests do without, so they compile only what they call.
        #[cfg(not(test))]
        pub mod entry {
            #[allow(unused_imports, reason = "the pattern may be given by its full path")]
            use super::*;

            /// The type of the pattern.
            pub type Listed = $pattern;

            /// The pattern without its types.
            pub static ENTRY: ::run::entry::Entry = ::run::entry::Entry::of::<Listed>();

            /// Its exploration, which needs threads.
            #[cfg(not(target_arch = "wasm32"))]
            pub static EXPLORER: ::explore::coverage::Explorer = ::explore::explore::<Listed>;
        }
    };
}
