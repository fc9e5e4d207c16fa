//! The tools, each with its version and the places where it can be had.

use super::prebuilt::{Archive, Release};
use super::{Tool, compile};

/// The bundler. Its version is also in Trunk.toml.
pub const TRUNK: Tool = Tool {
    is_on_conda_forge: true,
    release: Some(Release {
        url: "https://github.com/trunk-rs/trunk/releases/download/v0.21.14",
        archives: &[
            Archive {
                host: "linux-x86_64",
                file: "trunk-x86_64-unknown-linux-gnu.tar.gz",
                sha256: "f2b4680cd239693a646a2795e4633c625328d7b2a044fbe749fa3a2fe9e7036b",
            },
            Archive {
                host: "linux-aarch64",
                file: "trunk-aarch64-unknown-linux-gnu.tar.gz",
                sha256: "b1d8e60e454f7fc182d9a4d95d1506ffbae947d8ba90f8f6f02da93b60f980f9",
            },
            Archive {
                host: "macos-x86_64",
                file: "trunk-x86_64-apple-darwin.tar.gz",
                sha256: "f1ba0e3bbe24e0ae219c6d22c33e24e2825c1608dd27c2556e323495110f1a95",
            },
            Archive {
                host: "macos-aarch64",
                file: "trunk-aarch64-apple-darwin.tar.gz",
                sha256: "764e299dd50d89442a4e96a236349f57961984b701e74d3dbdb39cd1c9f5101e",
            },
            Archive {
                host: "windows-x86_64",
                file: "trunk-x86_64-pc-windows-msvc.zip",
                sha256: "cd6ac15b9daff0365e5695036791ef2ce3c63f61c014f5a8c532363266e4569c",
            },
        ],
    }),
    compile_time: "about 4 minutes",
    ..Tool::new("trunk", "0.21.14")
};

/// Generates the page's JavaScript. It must have the version of the library in Cargo.toml.
pub const WASM_BINDGEN: Tool = Tool {
    compile: compile::wasm_bindgen,
    compile_time: "about 1 minute",
    ..Tool::new("wasm-bindgen", "0.2.132")
};

pub const CARGO_DENY: Tool = Tool::new("cargo-deny", "0.20.2");

pub const CARGO_FUZZ: Tool = Tool::new("cargo-fuzz", "0.13.2");

/// Builds the manual.
pub const MDBOOK: Tool = Tool {
    is_on_conda_forge: true,
    release: Some(Release {
        url: "https://github.com/rust-lang/mdBook/releases/download/v0.5.2",
        archives: &[
            Archive {
                host: "linux-x86_64",
                file: "mdbook-v0.5.2-x86_64-unknown-linux-musl.tar.gz",
                sha256: "8e9d802bbecea34380aabfc65bec4fdba23c07453ef2c7e06fa34c282082e2c4",
            },
            Archive {
                host: "linux-aarch64",
                file: "mdbook-v0.5.2-aarch64-unknown-linux-musl.tar.gz",
                sha256: "fb229bfdc68dd6c93692e64c502a67a8d3d2fc35c37c61fc72768843e6476add",
            },
        ],
    }),
    compile: compile::mdbook,
    ..Tool::new("mdbook", "0.5.2")
};
