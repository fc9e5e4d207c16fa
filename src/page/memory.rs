//! The memory of the program.
//!
//! The allocator lets it grow in steps of 64 kB. Each step takes as long as a large one, and makes the
//! browser collect garbage sooner. So the page asks for larger steps before it needs them.

/// It is 3 kB lighter than the standard library's allocator, and as fast.
#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// The bytes that the page has from the start. Most stories need no more.
pub const FIRST: usize = 8 << 20;

/// The bytes by which the memory grows while a run does.
pub const STEP: usize = 4 << 20;

/// Lets the memory grow by so many bytes, unless they are free.
pub fn reserve(bytes: usize) {
    drop(std::hint::black_box(Vec::<u8>::with_capacity(bytes)));
}
