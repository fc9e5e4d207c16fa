//! The colours of SVG documents, and the escaping of their text.

use run::syntax::refused;

/// The colours of a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Palette {
    /// The background.
    pub paper: &'static str,
    /// Text.
    pub ink: &'static str,
    /// Links and outlines.
    pub line: &'static str,
    /// The areas of connected nodes.
    pub island: &'static str,
    /// Faults.
    pub fault: &'static str,
    /// Properties that are violated or stuck.
    pub violation: &'static str,
    /// The colours of the tones: quiet, leading, trying, good, bad.
    pub tones: [&'static str; 5],
}

/// The light theme.
pub const LIGHT: Palette = Palette {
    paper: "#FBFAF7",
    ink: "#1C2024",
    line: "#D9D5CA",
    island: "#EFECE4",
    fault: "#D1440C",
    violation: "#A3195B",
    tones: ["#5E6B78", "#0072B2", "#D98200", "#00805F", "#D1440C"],
};

/// The dark theme.
pub const DARK: Palette = Palette {
    paper: "#14171A",
    ink: "#E9E6DF",
    line: "#30363C",
    island: "#1E2328",
    fault: "#FF7A45",
    violation: "#F58FC0",
    tones: ["#93A0AD", "#58B0EA", "#F0A93B", "#3CC29A", "#FF7A45"],
};

/// Escapes a text for SVG.
pub fn escape(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => safe.push_str("&amp;"),
            '<' => safe.push_str("&lt;"),
            '>' => safe.push_str("&gt;"),
            '"' => safe.push_str("&quot;"),
            // XML cannot represent some of these.
            c if c.is_control() || refused(c) => safe.push(' '),
            c => safe.push(c),
        }
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::cluster::svg::picture;
    use crate::layout::Layout;
    use kernel::action::{Action, Timed};
    use kernel::ids::NodeId;
    use kernel::time::Time;
    use run::entry::Setup;

    /// Pictures of all patterns with a partition.
    fn pictures() -> impl Iterator<Item = String> {
        catalogue::ALL.iter().map(|entry| {
            let (near, far) = (vec![NodeId(0), NodeId(1)], vec![NodeId(2)]);
            let action = Action::Partition(vec![near, far]);
            let actions = vec![Timed { at: Time(900_000), action }];
            let setup = Setup { actions, ..Setup::default() };
            let mut run = (entry.start)(&setup).expect("the defaults start");
            run.seek(Time(1_000_000)).expect("a second is short");
            let frame = run.frame();
            let layout = Layout::of(run.info(), run.roles(), &frame.partition, (1096.0, 671.0));
            picture(&*run, &layout, (&frame, &[]), &Default::default(), &LIGHT)
        })
    }

    #[test]
    fn a_picture_has_a_partition_line_and_all_nodes() {
        for picture in pictures() {
            assert!(picture.starts_with("<svg xmlns=") && picture.ends_with("</svg>\n"));
            assert_eq!(picture.matches("<g ").count(), picture.matches("</g>").count());
            assert!(picture.contains(LIGHT.fault) && !picture.contains("NaN"));
        }
    }

    #[test]
    fn text_cannot_become_markup() {
        assert_eq!(escape("a<b>&\"c\"\u{1}"), "a&lt;b&gt;&amp;&quot;c&quot; ");
    }
}
