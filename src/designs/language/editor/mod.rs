//! Changes a design without writing it. Each change is made to the syntax tree, which is then printed and
//! checked. So a change can do no more than a person who writes the design.

pub mod assumptions;
mod balancers;
mod caches;
pub mod calls;
mod connect;
pub mod derived;
pub(crate) mod flow;
pub mod forms;
pub mod graph;
mod mix;
pub mod offers;
mod operations;
mod regions;
mod remove;
pub(crate) mod sweeper;
mod zones;

#[cfg(test)]
mod drawing_tests;
#[cfg(test)]
mod tests;

use pattern::diagnostic::Located;
use pattern::editor::{AnswerTimes, Change, Editor, Part};

use crate::keys;
use crate::model::check;
use crate::quantity::{Multiplier, Rate};
use crate::text::settings::Value;
use crate::text::tree::{Arrivals, Block, Claim, Kind, Tree};
use crate::text::{self, print};
use crate::{limits, origins, promises};

/// The editor of designs.
pub static EDITOR: Editor = Editor {
    kinds: &[
        ("service", "works, and calls others"),
        ("store", "a database"),
        ("cache", "keeps answers"),
        ("broker", "delivers events"),
        ("external", "somebody else's"),
        ("balancer", "spreads calls over replicas"),
        ("load", "sends requests"),
    ],
    form: |lines, part| {
        let tree = &mut read(lines).ok()?;
        let mut form = forms::form(tree, part)?;
        form.settings.extend(derived::settings(tree, part));
        Some(form)
    },
    callable: |lines, name| {
        read(lines).map(|mut tree| connect::callable(&mut tree, name)).unwrap_or_default()
    },
    promises: |lines| read(lines).map(|tree| offers::promises(&tree)).unwrap_or_default(),
    measured,
    change,
};

/// What was done, or a sentence that says why it is impossible.
type Done<T = ()> = Result<T, String>;

pub(crate) fn first_message(errors: Vec<Located>) -> String {
    errors.into_iter().next().map(|it| it.message.to_string()).unwrap_or_default()
}

fn read(lines: &[&str]) -> Done<Tree> {
    let (tree, errors) = text::parse(lines, &[]);
    if errors.is_empty() { Ok(tree) } else { Err(first_message(errors)) }
}

/// The index of a block.
fn find(tree: &Tree, name: &str) -> Done<usize> {
    let found = tree.blocks.iter().position(|block| block.name.text == name);
    found.ok_or_else(|| format!("There is no block “{name}” any more"))
}

fn measured(lines: &[&str]) -> Vec<(String, AnswerTimes)> {
    let blocks = read(lines).map(|tree| tree.blocks).unwrap_or_default();
    blocks
        .into_iter()
        .filter_map(|it| Some((it.name.text, it.settings.optional(keys::MEASURED)?)))
        .collect()
}

fn change(lines: &[&str], change: &Change) -> Done<Vec<String>> {
    let before = read(lines)?;
    let tree = &mut before.clone();
    assumptions::settle_before(tree, change)?;
    match change {
        Change::Add(kind, caller) => connect::add(tree, kind, caller.as_deref(), None)?,
        Change::Connect(from, to) => {
            connect::connect(tree, find(tree, from)?, find(tree, to)?, None)?
        }
        Change::Disconnect(from, to) => {
            remove::disconnect(tree, find(tree, from)?, find(tree, to)?)?
        }
        Change::Remove(name) => match regions::named(tree, name) {
            Some(region) => regions::remove(tree, region),
            None => remove::remove(tree, find(tree, name)?)?,
        },
        Change::Rename(name, new) => match regions::named(tree, name) {
            Some(region) => regions::rename(tree, region, valid_name(new)?)?,
            None => rename(tree, name, &valid_name(new)?)?,
        },
        Change::Set { part: Part::Edge(from, to), key, value, .. } if key == "distance" => {
            regions::set_distance(tree, [from, to], value.trim())?
        }
        Change::Set { part, key, value, .. } if derived::has(key) => {
            derived::set(tree, part, key, value.trim())?
        }
        Change::Load(percent) => tree.blocks.iter_mut().for_each(|block| multiply(block, *percent)),
        Change::Set { part, key, value, everywhere } => {
            forms::set(tree, part, key, value.trim(), *everywhere)?
        }
        Change::Operations(name, text) => operations::replace(tree, find(tree, name)?, text)?,
        Change::Promise(old, new) => promise(tree, old, new)?,
    }
    origins::withdraw(&before, tree);
    finish(tree, matches!(change, Change::Remove(_) | Change::Disconnect(..)))
}

/// Prints and checks a changed tree. A change that removes something takes the promises about it along.
pub(crate) fn finish(tree: &mut Tree, removes: bool) -> Done<Vec<String>> {
    text::normalise(tree);
    let mut lines = print(tree);
    let Err(errors) = check(&lines) else { return Ok(lines) };
    if !removes {
        return Err(first_message(errors));
    }
    // The model knows best which promises need what is gone.
    let printed: Vec<&str> = lines.iter().map(String::as_str).collect();
    let promises = promises::lines(&printed).into_iter();
    let mut is_wrong = promises.map(|line| errors.iter().any(|it| it.statement == line));
    tree.promises.retain(|_| is_wrong.next() != Some(true));
    lines = print(tree);
    check(&lines).map(|()| lines).map_err(first_message)
}

/// The valid name that is most similar to a text.
fn valid_name(new: &str) -> Done<String> {
    let words = new.split(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '-');
    let mut valid = words.filter(|it| !it.is_empty()).collect::<Vec<_>>().join("-");
    valid.truncate(limits::NAME);
    let new = Some(valid.trim_end_matches('-')).filter(|it| !it.is_empty()).unwrap_or(new);
    text::check_name(new).map(|()| new.into()).map_err(|message| message.to_string())
}

/// The first of `name`, `name-b`, `name-c` and so on that is not taken.
fn free_name(name: &str, is_taken: &dyn Fn(&str) -> bool) -> Done<String> {
    let stem: String = name.chars().take(limits::NAME - "-aa".len()).collect();
    let pairs = ('a'..='z').flat_map(|a| ('a'..='z').map(move |b| format!("{a}{b}")));
    let others =
        ('b'..='z').map(String::from).chain(pairs).map(|suffix| format!("{stem}-{suffix}"));
    let free = [name.to_string()].into_iter().chain(others).find(|name| !is_taken(name));
    free.ok_or_else(|| format!("Too many names begin with “{name}”"))
}

fn rename(tree: &mut Tree, old: &str, new: &str) -> Done {
    let block = find(tree, old)?;
    if find(tree, new).is_ok_and(|other| other != block) {
        return Err(format!("There is a block “{new}” already"));
    }
    tree.blocks[block].name.text = new.into();
    tree.references(&mut |name, _| {
        if name.text == old {
            name.text = new.into();
        }
    });
    Ok(())
}

/// Multiplies the requests of a load by this many per cent. A cron job keeps its schedule.
fn multiply(block: &mut Block, percent: u32) {
    let Some(arrivals) = block.arrivals.as_mut().filter(|_| block.kind == Kind::Load) else {
        return;
    };
    let times = |number: u64, most: u64| (number * u64::from(percent) / 100).clamp(1, most);
    let scale = |rate: &mut Rate| *rate = Multiplier(percent).rate(*rate);
    match arrivals {
        Arrivals::Open(rate) => scale(rate),
        Arrivals::Every(span) => *span = Multiplier(percent.max(1)).interval(*span),
        Arrivals::Closed(users) => *users = times((*users).into(), limits::COUNT.into()) as u16,
        Arrivals::Once(_) => {}
    }
    for setting in &mut block.settings.given {
        match &mut setting.value {
            Value::RateOver((rate, _)) => scale(rate),
            Value::Burst(burst) => scale(&mut burst.rate),
            _ => {}
        }
    }
}

/// Replaces a promise by another one, which keeps its place and its comments. Either can be empty.
fn promise(tree: &mut Tree, old: &str, new: &str) -> Done {
    let index = tree.promises.iter().position(|it| print::claim(&it.claim) == old);
    let mut made = match new.trim() {
        "" => None,
        new => read(&[&format!("promise {new}")])?.promises.pop(),
    };
    // A design has one time for its recovery.
    let recovers = |claim: &Claim| matches!(claim, Claim::Recovers(_));
    let is_recovery = made.as_ref().is_some_and(|it| recovers(&it.claim));
    let recovery = tree.promises.iter().position(|it| is_recovery && recovers(&it.claim));
    if let Some(place) = recovery.or(index)
        && let Some(made) = made.take()
    {
        tree.promises[place].claim = made.claim;
        tree.promises[place].comments.append(made.comments);
        if index == Some(place) {
            return Ok(());
        }
    }
    if let Some(index) = index {
        tree.promises.remove(index);
    }
    tree.promises.extend(made);
    Ok(())
}
