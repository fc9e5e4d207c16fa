//! Rewrites statements of version 1 for version 2, whose defaults differ.

use std::collections::BTreeSet;

use super::respell::respell;
use crate::keys::{self, key_name};
use crate::text::lines::comment_start;
use crate::text::tables::Mode;
use crate::text::tree::{Claim, Kind};
use crate::text::{normalise, reader};

/// The defaults of version 1 that can flatter a design: a cache always hits, replicas share the reads, and a forgotten
/// lock is soon released.
pub(super) const FLATTERING: [&str; 3] = ["keys=1", "reads=any", "transaction-timeout=5s"];

/// The comment that tells such a default from a value that the author has chosen.
pub(super) fn mark(setting: &str) -> String {
    format!("version 1 had {setting}")
}

/// Returns one line for each line. The spellings of version 1 are replaced, its defaults are appended, and of what was
/// said twice the last one stays. A line with an error gets no settings.
pub fn from_version_1(lines: &[&str]) -> Vec<String> {
    let old: Vec<&str> = lines.iter().map(|it| it[..comment_start(it)].trim_end()).collect();
    let names = old.iter().map(|it| it.split_whitespace());
    let caches: Vec<&str> =
        names.filter_map(|mut it| it.next().filter(|it| *it == "cache").and(it.next())).collect();
    let mut code: Vec<String> = old.iter().map(|it| respell(it, &caches)).collect();
    let respelled = code.clone();
    let reader::Reader { mut tree, errors, mut repeated, .. } =
        reader::read(&respelled.iter().map(String::as_str).collect::<Vec<_>>(), &[]);
    normalise::requests(&mut tree);

    repeated.sort_by_key(|it| (it.later.line, it.earlier.start));
    for all in repeated.chunk_by(|a, b| a.later.line == b.later.line) {
        let line = &mut code[all[0].later.line];
        let (mut kept, mut from) = (String::new(), 0);
        for it in all {
            kept += &line[from..it.earlier.start];
            from = it.earlier.end;
        }
        *line = kept + &line[from..];
    }
    let recoveries = tree.promises.iter().filter(|it| matches!(it.claim, Claim::Recovers(_)));
    recoveries.rev().skip(1).for_each(|it| code[it.position.line].clear());

    let wrong: BTreeSet<usize> = errors.iter().map(|it| it.statement).collect();
    let requests = tree.all_steps().flat_map(|it| it.act.requests());
    let locks = requests.filter(|request| request.is_lock());
    let locked: BTreeSet<&str> = locks.map(|it| it.block().text.as_str()).collect();
    let mut marks = vec![String::new(); code.len()];
    for block in tree.blocks.iter().filter(|it| !wrong.contains(&it.name.position.line)) {
        let (settings, is_store) = (&block.settings, block.kind == Kind::Store);
        let has_primary = settings.choice(keys::MODE) != Mode::Quorum;
        // A full cache evicted the entry that would expire first.
        let can_fill = block.kind == Kind::Cache && settings.written(keys::SIZE).is_some();
        for (applies, key, value) in [
            (can_fill && !settings.flag(keys::SLIDING), key_name::EVICT, "fifo"),
            (block.kind == Kind::Load, key_name::KEYS, "1"),
            (
                is_store && has_primary && settings.optional(keys::REPLICAS) > Some(1),
                key_name::READS,
                "any",
            ),
            (
                is_store && locked.contains(block.name.text.as_str()),
                key_name::TRANSACTION_TIMEOUT,
                "5s",
            ),
        ] {
            if applies && settings.stated(key).is_none() {
                let (line, setting) = (block.name.position.line, format!("{key}={value}"));
                code[line] += &format!(" {setting}");
                // Without a cache, a single key only adds contention.
                if FLATTERING.contains(&&*setting) && (is_store || !caches.is_empty()) {
                    marks[line] += &format!("  # {}", mark(&setting));
                }
            }
        }
    }
    code.into_iter()
        .zip(lines)
        .zip(old)
        .zip(marks)
        .map(|(((code, line), old), marks)| code + &line[old.len()..] + &marks)
        .collect()
}
