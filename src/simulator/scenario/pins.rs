//! Compares designs apart from their pins, which say where cards are drawn, and their decisions about findings. Neither
//! changes a run.
//!
//! Statements are in their canonical form, so this needs no parser, which the page loads later.

use super::{Scenario, places};
use run::entry::Setup;

/// How the setting begins.
const PIN: &str = " pin=";

/// What a statement has before its pin, and after it. A pin is its last setting.
fn around_pin(statement: &str) -> [&str; 2] {
    // An indented line has steps, in which `pin` can be a variable.
    if statement.starts_with([' ', '#']) {
        return [statement, ""];
    }

    let mut is_quoted = false;
    for (at, character) in statement.char_indices() {
        is_quoted ^= character == '"';
        if !is_quoted && statement[at..].starts_with("  #") {
            return [&statement[..at], &statement[at..]];
        }
        if !is_quoted && let Some(value) = statement[at..].strip_prefix(PIN) {
            return [&statement[..at], value.trim_start_matches(|character| character != ' ')];
        }
    }
    [statement, ""]
}

/// Whether a statement accepts a finding, or comments on one.
pub fn is_decision(statement: &str) -> bool {
    (statement.starts_with("accept ") || statement.starts_with("comment "))
        && statement.contains('"')
}

/// The statements that are decisions.
pub fn decisions(statements: &[String]) -> impl Iterator<Item = &String> {
    statements.iter().filter(|statement| is_decision(statement))
}

/// Statements without their pins and decisions, and without the places of dropped nodes.
pub fn unpinned(statements: &[String]) -> Vec<String> {
    let others = statements
        .iter()
        .filter(|statement| !places::is_place(statement) && !is_decision(statement));
    others.map(|statement| around_pin(statement).concat()).collect()
}

/// Whether two lists of statements differ in nothing but pins and decisions.
pub fn same_design(a: &[String], b: &[String]) -> bool {
    a == b || unpinned(a) == unpinned(b)
}

/// Whether two setups differ in nothing but pins and decisions.
pub fn same_setup(a: &Setup, b: &Setup) -> bool {
    a == b
        || same_design(&a.statements, &b.statements)
            && *a == Setup { statements: a.statements.clone(), ..b.clone() }
}

/// If an edit of a branch has only moved cards: the document in which they have moved in all branches. So these keep
/// one layout, and the part of the run that they share.
pub fn moved_everywhere(
    document: &Scenario,
    before: &Scenario,
    after: &Scenario,
) -> Option<Scenario> {
    let (old, new) = (&before.setup.statements, &after.setup.statements);
    if old == new
        || old.len() != new.len()
        || !same_design(old, new)
        || decisions(old).ne(decisions(new))
    {
        return None;
    }
    let mut rest = after.alone();
    rest.setup.statements.clone_from(old);
    if rest != before.alone() {
        return None;
    }

    let mut moved_document = document.clone();
    let Scenario { setup, branches, .. } = &mut moved_document;
    for (_, moved) in old.iter().zip(new).filter(|(old, new)| old != new) {
        copy_pin(moved, setup);
        branches.iter_mut().for_each(|branch| copy_pin(moved, &mut branch.scenario.setup));
    }
    moved_document.follow_design(document);
    Some(moved_document)
}

/// Gives the pin of a statement, or its lack of one, to the block of the same kind and name.
fn copy_pin(source: &str, setup: &mut Setup) {
    let [before, after] = around_pin(source);
    let pin = &source[before.len()..source.len() - after.len()];
    for statement in &mut setup.statements {
        if statement.split(' ').take(2).eq(source.split(' ').take(2)) {
            *statement = around_pin(statement).join(pin);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A design with every kind of block, each with these settings.
    fn parse(settings: &str) -> Result<Scenario, String> {
        let text = "faultline 3\npattern design\nload users open 50/s @\n  do lb.get\n\
                    cron job every 1s @\n  do bank.pay\nbalancer lb to=api @\nservice api @\n  \
                    on get: read db via hot; publish events.seen\nstore db @\ncache hot @\n\
                    broker events @\nexternal bank @\nuntil 2s\n";
        Scenario::parse(&text.replace('@', settings), catalogue::ALL)
            .map_err(|error| error.to_string())
    }

    #[test]
    fn pins_are_kept_in_the_text_and_change_no_run() {
        let [plain, pinned] =
            ["", "pin = 480, -120 / 0,7"].map(|settings| parse(settings).unwrap());
        assert_eq!(pinned.to_text().matches(" pin=480,-120/0,7\n").count(), 8);
        assert!(same_setup(&plain.setup, &pinned.setup));
        assert!(!same_setup(
            &Setup { seed: kernel::ids::Seed(99), ..plain.setup.clone() },
            &pinned.setup
        ));

        let digest = |scenario: &Scenario| {
            let mut sim = scenario.start().unwrap();
            sim.seek(scenario.until).unwrap();
            sim.digest()
        };
        assert_eq!(digest(&plain), digest(&pinned));
    }

    #[test]
    fn a_card_moves_in_all_branches() {
        let document = |pin: &str| {
            let mut document = parse(&format!("{pin} # why")).unwrap();
            document.fork(kernel::time::Time(1_000), crate::BranchId::Trunk, "Later").unwrap();
            document
                .adopt("Other", parse(&format!("{pin} label=x assumed=kind")).unwrap())
                .unwrap();
            document
        };
        for (old, new) in [("", "pin=1,2"), ("pin=1,2", "pin=3,4"), ("pin=3,4", "")] {
            let [before, after] = [old, new].map(document);
            let moved = moved_everywhere(&before, &before, &after).unwrap();
            assert_eq!(moved.to_text(), after.to_text());

            let renamed = Scenario { title: "More than a pin".into(), ..after };
            assert!(moved_everywhere(&before, &before, &renamed).is_none());
        }
    }

    #[test]
    fn labels_and_comments_are_no_pins() {
        let same = |a, b| same_setup(&parse(a).unwrap().setup, &parse(b).unwrap().setup);
        assert!(same("pin=1,2 label=\"no #1\" # why", "label=\"no #1\" # why"));
        assert!(!same("label=\"a pin=1,2 b\"", "label=\"a pin=3,4 b\""));
        assert!(!same("# a pin=1,2", "# a pin=3,4"));
    }

    #[test]
    fn a_wrong_pin_says_what_is_expected() {
        let many = format!("pin=0,0{}", "/0,0".repeat(16));
        for (pin, expected) in [
            ("pin=480", "as in 480,-120"),
            ("pin=1.5,2", "a whole number"),
            ("pin=1,2/", "a whole number"),
            ("pin=0,10000", "from -9999 to 9999"),
            (&many, "one position for each region"),
        ] {
            let error = parse(pin).err().unwrap_or_default();
            assert!(error.contains(expected), "{pin}: {error}");
        }
    }
}
