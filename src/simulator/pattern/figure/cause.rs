//! Why what a figure marks has happened.
//!
//! [`Figure`] and [`Panel`] are released with all their fields, and released traits carry nothing else from an
//! illustrator to the drawing. So the cause is stored after the title of the first panel. Only this module knows how.

use std::borrow::Cow;

use super::{Figure, Panel};

const SEPARATOR: char = '\n';

/// The figure with a cause, which is drawn below its panels. A cause is a clause without a full stop, derived from the
/// state of the run.
pub fn with_cause(mut figure: Figure, cause: Option<String>) -> Figure {
    if let (Some(panel), Some(cause)) = (figure.panels.first_mut(), cause) {
        panel.title = format!("{}{SEPARATOR}{cause}", title(panel));
    }
    figure
}

/// The cause that [`with_cause`] has given a figure.
pub fn cause_of(figure: &Figure) -> Option<&str> {
    figure.panels.first()?.title.split_terminator(SEPARATOR).nth(1)
}

/// The figure for a place that tells its cause elsewhere.
pub fn without_cause(figure: &Figure) -> Cow<'_, Figure> {
    let mut bare = Cow::Borrowed(figure);
    if cause_of(figure).is_some() {
        bare.to_mut().panels[0].title = title(&figure.panels[0]).into();
    }
    bare
}

/// The title of a panel, without the cause.
pub fn title(panel: &Panel) -> &str {
    panel.title.split(SEPARATOR).next().unwrap_or_default()
}
