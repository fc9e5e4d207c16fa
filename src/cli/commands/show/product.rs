//! The profile of a product, as text and as JSON.

use std::io::{self, Write};

use language::profiles::{self, Control, Figure, Profile, Scope};
use language::text::{print, values};

use super::text::{Row, section};
use crate::layout::Layout;
use export::json;

/// Prints all products.
pub fn list(layout: Layout, out: &mut dyn Write) -> io::Result<()> {
    layout.hanging("", "A design takes the settings of a product with like=NAME. `faultline show NAME` prints them.", out)?;
    let row = |profile: &Profile| {
        Row::new(profile.name, format!("{} ({})", profile.product, profile.keywords().join(", ")))
    };
    section("Products", profiles::all().iter().map(row), layout, out)
}

/// Prints each setting with its meaning and its source.
pub fn show(profile: &Profile, layout: Layout, out: &mut dyn Write) -> io::Result<()> {
    layout.hanging("", &format!("{}: {}", profile.product, profile.about), out)?;

    writeln!(out, "\n{}", layout.bold("In a design, which can override each setting"))?;
    for keyword in profile.keywords() {
        let subject = if keyword == "edge" { "FROM -> TO" } else { "NAME" };
        writeln!(out, "  {keyword} {subject} like={}", profile.name)?;
    }

    let mut printed = Vec::new();
    for part in &profile.sections {
        let heading = match part.scope {
            Scope::Block(kind) => &format!("Settings of the {}", kind.keyword()),
            Scope::Operation => "Settings of its operations",
            Scope::EdgeIn => "Settings of the edges to it",
            Scope::EdgeOut => "Settings of the edges from it",
            Scope::Edge => "Settings of the edge",
        };
        let row = |Figure { setting, source }: &Figure| {
            let term = print::setting(setting);
            if printed.contains(&(term.clone(), *source)) {
                return Row::new(term, "As above.");
            }
            printed.push((term.clone(), *source));
            Row::new(term, setting.spec.about.help).and(Some(format!("Source: {source}")))
        };
        section(heading, part.figures.iter().map(row), layout, out)?;
    }

    let alike = |a: &Control, b: &Control| {
        (a.scope, a.freedom, note(a), a.name, &a.recipe, a.source)
            == (b.scope, b.freedom, note(b), b.name, &b.recipe, b.source)
    };
    section("What can be set", profile.controls.chunk_by(alike).map(control_row), layout, out)?;

    if !profile.differences.is_empty() {
        writeln!(out, "\n{}", layout.bold("Where the product differs"))?;
    }
    profile.differences.iter().try_for_each(|difference| layout.hanging("  ", difference, out))
}

/// One row for controls that differ only in their keys.
fn control_row(controls: &[Control]) -> Row {
    let term = |control: &Control| {
        let key = control.spec.about.key;
        control.value.map_or(key.into(), |value| format!("{key}={value}"))
    };
    let terms: Vec<String> = controls.iter().map(term).collect();
    let first = &controls[0];
    let name = match first.bare_name() {
        "" => String::new(),
        name => format!(": {name}"),
    };
    let text = format!("{} ({}){name}. {}", terms.join(", "), first.scope.heading(), note(first));
    let example = first.example().zip(first.recipe.as_ref()).map(|((setting, lines), recipe)| {
        format!("For {}: `{}` {}.", print::setting(&setting), lines.join("` and `"), recipe.apply)
    });
    Row::new(first.freedom.word(), text.trim_end())
        .and(example)
        .and(Some(format!("Source: {}", first.source)))
}

fn note(control: &Control) -> String {
    format!("{} {}", control.refusal, control.caveat).trim().into()
}

/// Writes all fields but the id, which a pattern can share.
pub fn write_fields(object: &mut json::Object, profile: &Profile) -> io::Result<()> {
    object.text("product", profile.product)?;
    object.text("about", profile.about)?;

    let figures = profile
        .sections
        .iter()
        .flat_map(|part| part.figures.iter().map(|figure| (part.scope, figure)));
    object.objects("settings", figures, |row, (scope, Figure { setting, source })| {
        let value = values::print(setting.spec.syntax, &setting.value);
        row.text("of", scope.heading())?;
        row.text("key", setting.spec.about.key)?;
        row.text("value", if value.is_empty() { "off" } else { &value })?;
        row.text("source", source)
    })?;
    object.objects("controls", &profile.controls, |row, control| {
        let lines = control.example().map(|(_, lines)| lines).unwrap_or_default();
        row.text("of", control.scope.heading())?;
        row.text("key", control.spec.about.key)?;
        row.value("value", control.value)?;
        row.text("freedom", control.freedom.word())?;
        row.value("name", Some(control.bare_name()).filter(|name| !name.is_empty()))?;
        row.text("note", &note(control))?;
        row.array("example", &lines, |out, line| json::value(out, line))?;
        row.value("apply", control.recipe.as_ref().map(|recipe| recipe.apply))?;
        row.text("source", control.source)
    })?;
    object.value("differences", &profile.differences)
}
