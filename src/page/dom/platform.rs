//! What differs between systems and browsers, and cannot be detected as a feature.

use js_sys::Reflect;

/// The key that shortcuts are shown with. The page accepts both everywhere.
pub fn command_key() -> &'static str {
    let system = navigator_text("platform");
    if system.starts_with("Mac") || system.starts_with("iP") { "⌘" } else { "Ctrl" }
}

/// Whether this is Safari or another WebKit, such as the other browsers on an iPhone.
pub fn is_webkit() -> bool {
    navigator_text("vendor").starts_with("Apple")
}

/// Whether the browser decides on persistent storage by itself. Firefox asks the user.
pub fn persists_without_prompt() -> bool {
    is_webkit() || navigator_text("vendor").starts_with("Google")
}

fn navigator_text(property: &str) -> String {
    let read = || Reflect::get(&web_sys::window()?.navigator(), &property.into()).ok()?.as_string();
    read().unwrap_or_default()
}
