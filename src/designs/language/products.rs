//! Which edits the products of a design can carry out, and how to configure them.
//!
//! Each function takes the design before its edits. A product can only do what its [profile](crate::profiles) lists.
//! Other settings are possible if they are up to the application or the deployment.

use crate::edit::{self, Edit, Effect, Rewrite, Target};
use crate::keys::{self, key_name};
use crate::profiles::{Control, Freedom, Subject};
use crate::text::settings::{Setting, Value};
use crate::text::tree::{Kind, Position, Request, Step, Tree};
use crate::text::values;
use kernel::lists::PushNew;

/// Why a product cannot carry out an edit, as a sentence.
pub fn obstacle(tree: &Tree, edit: &Edit) -> Option<String> {
    let refusal = |target: &Target, key: &str, value: &str| {
        let (subject, setting) = resolve(tree, target, key, value)?;
        let Some((_, control)) = subject.control(&setting) else {
            let product = subject.responsible_for(&setting)?.product;
            return Some(format!(
                "The profile of {product} lists no way to change “{key}”, so that is up to the application or another component."
            ));
        };

        let is_only_observed = control.freedom == Freedom::Fixed && control.bounds.is_some();
        if is_only_observed || !control.admits(&setting, &subject.settings) {
            return Some(control.refusal.into());
        }

        let Target::Edge { to, .. } = target else { return None };
        let retries_less = key == key_name::RETRIES
            && value.parse().ok() <= subject.settings.optional(keys::RETRIES);
        (!control.refusal_for_writes.is_empty() && !retries_less && writes(tree, to))
            .then(|| control.refusal_for_writes.into())
    };
    match &edit.effect {
        Effect::Set(target, change) => refusal(target, &change.key, &change.value),
        // A store without isolation levels has no row locks either.
        Effect::Rewrite(_, Rewrite::Transaction { stores }) => stores.iter().find_map(|store| {
            refusal(&Target::Block(Kind::Store, store.clone()), key_name::ISOLATION, "serializable")
        }),
        _ => None,
    }
}

/// The edit if it is possible, or else one with the nearest value that is.
pub fn nearest(tree: &Tree, edit: &Edit) -> Option<Edit> {
    if obstacle(tree, edit).is_none() {
        return Some(edit.clone());
    }
    let Effect::Set(target, change) = &edit.effect else { return None };
    let (subject, setting) = resolve(tree, target, &change.key, &change.value)?;
    let (_, control) = subject.control(&setting)?;

    let value = values::print(setting.spec.syntax, &control.nearest(&setting.value));
    edit::setting(target.clone(), &subject.settings, &change.key, &value)
        .filter(|bounded| obstacle(tree, bounded).is_none())
}

/// How to configure edits that belong together, in one text for each product and place.
pub fn configuration(tree: &Tree, edits: &[Edit]) -> Vec<String> {
    let changes = edits.iter().filter_map(|edit| match &edit.effect {
        Effect::Set(target, change) if obstacle(tree, edit).is_none() => Some((target, change)),
        _ => None,
    });

    let mut groups: Vec<(String, Vec<Instruction>)> = Vec::new();
    for (target, change) in changes.clone() {
        let Some((subject, setting)) = resolve(tree, target, &change.key, &change.value) else {
            continue;
        };
        let Some((profile, control)) = subject.control(&setting) else { continue };
        let scaled =
            changes.clone().find(|(of, other)| *of == target && other.key == key_name::REPLICAS);
        let replicas = scaled.map_or(subject.settings.optional(keys::REPLICAS), |(_, replicas)| {
            replicas.value.parse().ok()
        });

        let name = control.name_for(&setting, replicas.unwrap_or(1));
        if name.is_empty() && control.caveat.is_empty() {
            continue;
        }
        let instruction = Instruction { control, name, lines: control.lines(&setting) };

        let place = match target {
            Target::Edge { from, to } => &format!("{from} → {to}"),
            Target::Block(_, name) => name,
            Target::Operation(path) => &path.block,
        };
        let heading = format!("{}, for {place}:", profile.product);
        match groups.iter_mut().find(|(known, _)| *known == heading) {
            Some((_, instructions)) => instructions.push(instruction),
            None => groups.push((heading, vec![instruction])),
        }
    }
    groups
        .iter()
        .map(|(heading, instructions)| format!("{heading} {}", wording(instructions)))
        .collect()
}

/// A control with the value that an edit gives it.
struct Instruction {
    control: &'static Control,
    name: String,
    lines: Vec<String>,
}

/// The tried lines come first, each with its caveat. The other settings share their sentence and their links.
fn wording(instructions: &[Instruction]) -> String {
    let mut sentences = Vec::new();
    let (mut names, mut caveats, mut links) = (Vec::new(), Vec::new(), Vec::new());
    for Instruction { control, name, lines } in instructions {
        match control.recipe.as_ref().filter(|_| !lines.is_empty()) {
            Some(recipe) => sentences.push(format!(
                "`{}` {}. {}",
                lines.join("` and `"),
                recipe.apply,
                control.caveat
            )),
            None => {
                push_once(&mut names, name);
                push_once(&mut caveats, control.caveat);
                push_once(&mut links, control.source);
            }
        }
    }

    if !names.is_empty() {
        sentences.push(format!("Set {}.", names.join("; ")));
    }
    sentences.extend(caveats.into_iter().map(String::from));
    if !links.is_empty() {
        sentences.push(format!("See {}", links.join(" and ")));
    }
    sentences.join(" ")
}

fn push_once<'a>(texts: &mut Vec<&'a str>, text: &'a str) {
    if !text.is_empty() {
        texts.push_new(text);
    }
}

/// Whether a call of a block can write, publish or state a fact, there or further down.
fn writes(tree: &Tree, block: &str) -> bool {
    // Each block with the operation that is called, or with `None` for all of them.
    let mut reached: Vec<(&str, Option<&str>)> = vec![(block, None)];
    let mut next = 0;
    while let Some(&(block, called)) = reached.get(next) {
        next += 1;
        for block in tree.with_backends(block) {
            let operations = block.operations.iter().filter(|operation| {
                operation.broker.is_none() && called.is_none_or(|name| name == operation.name.text)
            });
            let steps: Vec<&Step> =
                operations.flat_map(|operation| operation.all_steps()).collect();
            let has_effect =
                |step: &&Step| step.facts().next().is_some() || step.act.writes().next().is_some();
            if block.kind == Kind::Broker || steps.iter().any(has_effect) {
                return true;
            }

            for request in steps.into_iter().flat_map(|step| step.act.requests()) {
                if let Request::Operation(call) | Request::Broadcast(call) = request {
                    let callee = (call.block.text.as_str(), Some(call.operation.text.as_str()));
                    reached.push_new(callee);
                }
            }
        }
    }
    false
}

/// What an edit changes, and the setting that this has afterwards.
fn resolve(tree: &Tree, target: &Target, key: &str, value: &str) -> Option<(Subject, Setting)> {
    let subject = match target {
        Target::Edge { from, to } => Subject::edge(tree, from, to),
        Target::Block(_, name) => Subject::block(tree.block(name)?),
        Target::Operation(path) => {
            let (block, operation) = path.find(tree)?;
            Subject::operation(tree, block, operation)
        }
    };
    let spec = values::lookup(subject.settings.table, key)?;
    let value = match (value, subject.settings.of_profile(spec.about.key)) {
        ("", _) if spec.can_be_off() => Value::Flag(false),
        ("", Some(figure)) => figure.value.clone(),
        ("", None) => spec.default_value()?,
        _ => spec.parse(value).ok()?,
    };
    Some((subject, Setting { spec, value, position: Position::default() }))
}
