//! The dark and the light theme. The system decides until the user chooses one.

use crate::dom::storage;

/// Applies the stored choice, if there is one.
pub fn restore() {
    if let Some(theme) = storage::read(page_core::storage::settings::THEME) {
        // Other texts under this key are ignored.
        if theme == "light" || theme == "dark" {
            apply(&theme);
        }
    }
}

/// Switches to the dark or the light theme.
pub fn set(dark: bool) {
    let theme = if dark { "dark" } else { "light" };
    apply(theme);
    storage::write(page_core::storage::settings::THEME, theme);
}

/// Whether the dark theme is active.
pub fn is_dark() -> bool {
    match root().and_then(|root| root.get_attribute("data-theme")).as_deref() {
        Some("dark") => true,
        Some("light") => false,
        // Without a choice, the style sheet follows the system.
        _ => prefers("(prefers-color-scheme: dark)"),
    }
}

/// Whether the user prefers reduced motion.
pub fn reduced_motion() -> bool {
    prefers("(prefers-reduced-motion: reduce)")
}

/// Whether the user points with a finger.
pub fn is_touched() -> bool {
    prefers("(pointer: coarse)")
}

fn prefers(query: &str) -> bool {
    let list = web_sys::window().and_then(|window| window.match_media(query).ok().flatten());
    list.is_some_and(|list| list.matches())
}

fn apply(theme: &str) {
    if let Some(root) = root() {
        let _ = root.set_attribute("data-theme", theme);
    }
}

fn root() -> Option<web_sys::Element> {
    web_sys::window()?.document()?.document_element()
}
