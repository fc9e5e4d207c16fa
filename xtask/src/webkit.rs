//! Runs `tests/e2e/webkit.mjs` in Debian's WebKitGTK, on a virtual display.

use crate::browser;
use crate::sh::{self, Result};

/// The programs that it needs, each with its package.
const PROGRAMS: [(&str, &str); 4] = [
    ("WebKitWebDriver", "webkit2gtk-driver"),
    ("xvfb-run", "xvfb"),
    ("xauth", "xauth"),
    ("xclip", "xclip"),
];

pub fn missing_packages() -> Vec<&'static str> {
    let missing = PROGRAMS.iter().filter(|(program, _)| sh::on_path(program).is_none());
    missing.map(|(_, package)| *package).collect()
}

/// The page and the native program have to be built.
pub fn check() -> Result<()> {
    let mut display = sh::command("xvfb-run");
    display.args(["--auto-servernum", "--server-args=-screen 0 1600x1000x24"]);
    display.arg(browser::ensure_node()?).arg(sh::root().join("tests/e2e/webkit.mjs"));
    // On a Wayland desktop, GTK would ignore the virtual display, and use the user's clipboard.
    sh::run(display.env("GDK_BACKEND", "x11").env("FAULTLINE", sh::program("debug")))
}
