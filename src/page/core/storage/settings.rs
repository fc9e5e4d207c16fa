//! The settings that the browser stores, each under its own key.

/// `light` or `dark`; absent if the system decides.
pub const THEME: &str = "faultline.theme";
/// The steps of the tour that the user has done.
pub const GUIDE: &str = "faultline.guide";
/// `off` when single-key shortcuts are switched off.
pub const KEYS: &str = "faultline.keys";
/// The layout of the side panel.
pub const PANELS: &str = "faultline.panels";
/// What the keys of drafts begin with: see [`crate::editor::kept`].
pub const DRAFT: &str = "faultline.draft";
/// `open` while the legend is unfolded.
pub const LEGEND: &str = "faultline.legend";
/// Whether the timeline is a `line`, or has `lanes` or the `space-time` diagram; and the height of that.
pub const TIMELINE: &str = "faultline.strip";
/// Whether time slows down around interesting moments.
pub const PACE: &str = "faultline.pace";
/// The speed that the user chose last for a saved scenario, after the key of that scenario.
pub const SPEED: &str = "faultline.speed";
/// The name with which the user signs notes.
pub const AUTHOR: &str = "faultline.author";
/// The findings of the last review, packed.
pub const RECAP: &str = "faultline.recap";
