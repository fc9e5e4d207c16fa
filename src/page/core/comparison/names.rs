//! The names of two panes, and the settings in which their scenarios differ.

use crate::pane::Pane;
use crate::session::Session;
use scenario::{BranchId, Difference, Scenario, differences, titles};

/// The title or the pattern of a session, with the name of the shown branch.
pub fn name(session: &Session, is_edited: bool) -> String {
    let document = session.document();
    let title = titles::heading(document, is_edited);
    match session.branch() {
        BranchId::Trunk => title,
        branch => format!("{title}: {}", document.branch_name(branch)),
    }
}

/// The settings in which two scenarios differ, the left value first.
pub fn settings(panes: [&Pane; 2]) -> Vec<Difference> {
    let [left, right] = panes.map(|pane| pane.session.scenario());
    let mut all = differences(left, right);
    all.retain(|it| it.what != "pattern");
    for Difference { what, sides } in &mut all {
        let off = sides.iter_mut().filter(|it| left.switches_off(&format!("{what}={it}")));
        off.for_each(|it| *it = "off".into());
    }
    // Of two designs, only the lines that the other one lacks.
    let own = |a: &Scenario, b: &Scenario| {
        let lines =
            scenario::places::without(a).iter().filter(|line| !b.setup.statements.contains(line));
        let lines = lines.filter(|line| !scenario::import_base::is_line(line));
        let lines: Vec<&str> = lines.map(|it| it.trim()).collect();
        if lines.is_empty() { "unchanged".to_string() } else { lines.join("; ") }
    };
    if let Some(design) = all.iter_mut().find(|it| it.what == "design") {
        design.sides = [own(left, right), own(right, left)];
    }
    all
}
