//! The rules on small histories, each from both sides.

use crate::history::History;
use crate::{Report, Totals, count};
use kernel::history::{Call, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::time::Time;
use pattern::clients::{Item, Rule, Sighting, Testimony};

const X: Key = Key(b'x');

/// The report on a history with one step each second. A step is a client's letter and what happens there: `w1` and `r`
/// are requests; `.`, `=12`, `!` and `?` are success, values read, failure and timeout; `>12` replaces 1 by 2; `<12` drops
/// 1 for 2.
fn report(steps: &str, rule: Rule) -> Report {
    let mut testimony = Testimony::default();
    let mut operations: Vec<Operation> = Vec::new();
    let mut now = Time::ZERO;
    for step in steps.split(' ').map(str::as_bytes) {
        now = Time(now.0 + 1_000_000);
        let [client, kind, digits @ ..] = step else { continue };
        let client = NodeId((*client).into());
        let values: Vec<u32> = digits.iter().map(|digit| (digit - b'0').into()).collect();

        let sighting = match kind {
            b'>' => Sighting::Replaced { key: X, old: Some(values[0]), new: values[1] },
            b'<' => Sighting::Outranked { key: X, loser: values[0], winner: values[1] },
            b'w' | b'r' => {
                let call = values.first().map_or(Call::Read(X), |value| Call::Write(X, *value));
                operations.push(Operation { client, call, invoked: RecordId(0), answer: None });
                Sighting::Invoked(OpId(operations.len() as u32 - 1))
            }
            _ => {
                let outcome = match kind {
                    b'.' => Outcome::Done(None),
                    b'=' => Outcome::Listed(values),
                    b'!' => Outcome::Failed,
                    _ => Outcome::Unknown,
                };
                let is_open = |op: &Operation| op.client == client && op.answer.is_none();
                let index = operations.iter().position(is_open).unwrap();
                operations[index].answer = Some((RecordId(0), outcome));
                Sighting::Completed(OpId(index as u32))
            }
        };
        testimony.journal.add(now, client, sighting);
    }

    testimony.count("write", rule, &[]);
    let history = History::new(&testimony, &operations);
    Report { counts: Vec::from_iter(count(&testimony.measures[0], &history)), ..Report::default() }
}

/// The count, if the report states one.
fn counted(steps: &str, rule: Rule) -> Option<u32> {
    let found = report(steps, rule).counts.pop()?;
    (found.count > 0 || found.is_none_seen()).then_some(found.count)
}

fn list(values: &[u32]) -> Vec<Item> {
    values.iter().map(|value| (X, *value)).collect()
}

#[test]
fn only_an_acknowledged_item_can_be_lost() {
    let lost = |steps, held| counted(steps, Rule::LostItems(Some(list(held))));
    assert_eq!(lost("aw1 a. aw2 a. aw3 a.", &[3, 1, 3]), Some(1));
    assert_eq!(lost("aw1 a. aw2 a? aw3 a! aw4", &[1]), Some(0));
    assert_eq!(lost("aw1 a. aw1 a.", &[1]), Some(1));
    assert_eq!(lost("aw1 a?", &[]), None);
    assert_eq!(counted("aw1 a.", Rule::LostItems(None)), None);
}

#[test]
fn an_item_that_was_sent_twice_is_no_duplicate() {
    let duplicated = |steps, held| counted(steps, Rule::Duplicated(vec![list(held), list(held)]));
    assert_eq!(duplicated("aw1 a.", &[1, 1, 1]), Some(1));
    assert_eq!(duplicated("aw1 a? aw1 a.", &[1, 1]), Some(0));
    assert_eq!(duplicated("aw1 a! aw1 a.", &[1, 1]), Some(1));
    assert_eq!(counted("aw1 a. ar a=11", Rule::DuplicatedInReads), Some(1));
}

#[test]
fn concurrent_items_of_two_clients_have_no_order() {
    let reordered = |steps, held| counted(steps, Rule::Reordered(vec![list(held)]));
    assert_eq!(reordered("aw1 bw2 a. b.", &[2, 1]), Some(0));
    assert_eq!(reordered("aw1 a. bw2 b.", &[2, 1]), Some(1));
    assert_eq!(reordered("aw1 aw2 a. a.", &[2, 1]), Some(1));
    assert_eq!(reordered("aw1 a. aw2 a.", &[1, 2, 1]), Some(0));
    assert_eq!(reordered("aw1 a? aw2 a.", &[2, 1]), None);
}

#[test]
fn a_read_is_stale_only_if_no_order_explains_it() {
    let stale = |steps| counted(steps, Rule::StaleValues { tombstone: Some(0) });
    assert_eq!(stale("aw1 a. aw2 a. br b=1 br b= br b=12"), Some(2));
    assert_eq!(stale("aw1 a. aw2 br a. b=1"), Some(0));
    assert_eq!(stale("aw1 bw2 a. b. br b=1"), Some(0));
    assert_eq!(stale("aw1 a? aw2 a. br b=1"), Some(0));
    assert_eq!(stale("aw1 a. aw2 a. br aw1 b=1"), Some(0));
    assert_eq!(stale("aw1 a. aw2 a. br b=1 aw1"), Some(1));
    assert_eq!(stale("aw1 a. aw0 a. br b="), None);
    assert_eq!(stale("br b= aw1 a."), None);
    assert_eq!(counted("aw1 a. aw2 br a. b=1 br b=21 br b=2", Rule::StaleLists), Some(1));
}

#[test]
fn a_write_is_lost_only_to_a_certainly_older_one() {
    let lost =
        |steps| counted(steps, Rule::LostWrites(vec![(X, None), (X, Some(1)), (X, Some(3))]));
    assert_eq!(lost("aw1 a. bw2 b. s<21 t<21 aw3 a."), Some(1));
    assert_eq!(lost("aw1 a. bw2 b. s<12 aw3 a."), Some(0));
    assert_eq!(lost("aw1 bw2 a. b. s<21 aw3 a."), Some(0));
    assert_eq!(lost("aw1 a. bw2 b? s<21 aw3 a."), Some(0));
    assert_eq!(lost("aw1 a. bw2 b. aw1 s<21 a."), Some(0));
}

#[test]
fn a_later_write_does_not_hide_a_lost_one() {
    let lost = |steps, held| counted(steps, Rule::LostWrites(vec![(X, held)]));
    assert_eq!(lost("aw1 a. aw2 a. aw3 s>13 a.", Some(3)), Some(1));
    assert_eq!(lost("aw1 a. aw2 a. aw3 s>23 a.", Some(3)), Some(0));
    assert_eq!(lost("aw1 a. aw2 bw3 b. s>12 a.", Some(3)), Some(0));
    assert_eq!(lost("aw1 a. aw2 a.", None), Some(2));
    assert_eq!(counted("aw1 a.", Rule::LostWrites(Vec::new())), None);
}

#[test]
fn totals_do_not_depend_on_the_order_of_schedules() {
    let reports = [&[1, 2][..], &[1], &[]]
        .map(|held| report("aw1 a. aw2 a.", Rule::LostItems(Some(list(held)))));
    for seeds in [[0, 1, 2], [2, 1, 0]] {
        let mut totals = Totals::default();
        seeds.into_iter().for_each(|seed| totals.add(seed, &reports[seed as usize]));
        assert_eq!(
            totals.lines(),
            ["3 acknowledged writes lost in 2 of 3 schedules (first: seed 1)"]
        );
    }
}
