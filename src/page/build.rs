//! Tells the linker what the splitter needs, if the page is to be split into chunks.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        return;
    }

    // wasm-bindgen needs the target features, and the splitter the relocations. Neither is published.
    println!("cargo::rustc-link-arg=--keep-section=target_features");
    if cfg!(feature = "split") {
        println!("cargo::rustc-link-arg=--emit-relocs");
    }
}
