//! The content of a node's widgets as text: the entries of its log, of its queue and of its tables.
//! The drawing often has space for a few cells only.

use super::{bucket, pool, table};
use kernel::prose::noun;
use pattern::widget::{Cell, Widget};

/// The content of a widget.
#[derive(Clone, Debug, PartialEq)]
pub struct Contents {
    /// Its name and size: `queue: 3 of 10 wait`.
    pub heading: String,
    /// Its entries, in order.
    pub items: Vec<String>,
}

/// The content of a widget.
pub fn contents(widget: &Widget) -> Contents {
    let full = |cells: &[Cell]| cells.iter().map(|cell| cell.full.clone()).collect::<Vec<_>>();
    let (heading, items) = match widget {
        Widget::Log(log) => {
            let entry = |(index, cell): (u64, &pattern::widget::LogCell)| {
                let committed = if cell.committed { ", committed" } else { ", not committed" };
                let number = index.to_string();
                // Most cells contain this already.
                let known = cell.full.split(|c: char| !c.is_ascii_digit()).any(|it| it == number);
                let number = if known { String::new() } else { number + ": " };
                format!("{number}{}{committed}", cell.full)
            };
            let items: Vec<String> = (log.first..).zip(&log.cells).map(entry).collect();
            let heading = match (log.first, items.len()) {
                (_, 0) => "log: empty".into(),
                (1, _) => "log".into(),
                (first, _) => format!("log, from entry {first}"),
            };
            (heading, items)
        }
        Widget::Queue(queue) => {
            let of = queue.capacity.map_or(String::new(), |it| format!(" of {it}"));
            (format!("{}: {}{of} waiting", queue.name, queue.length), full(&queue.cells))
        }
        Widget::Bucket(bucket) => (bucket::words(bucket), Vec::new()),
        Widget::Pool(pool) => (pool::words(pool), full(&pool.cells)),
        Widget::Table(table) => {
            let heading = format!("{}: {} {}", table.name, table.length, noun(table.length, "row"));
            (heading, table.rows.iter().map(|row| table::describe(row, table)).collect())
        }
    };
    Contents { heading, items }
}

/// The previous value, next to the new one. For long values, only the part that differs.
pub fn previous_value(old: &str, new: &str) -> String {
    const LONG: usize = 48;
    if old.chars().count() <= LONG {
        return format!("was {old}");
    }
    let (old, new): (Vec<&str>, Vec<&str>) = (old.split(' ').collect(), new.split(' ').collect());
    let same = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
    // One common word shows the position; without one, the end of the value is shown, because new
    // items are there.
    let from = if same > 0 { same - 1 } else { old.len().saturating_sub(4) };
    let rest = old.get(from..).unwrap_or_default().join(" ");
    let shown: String = rest.chars().take(3 * LONG).collect();
    let more = if shown.len() < rest.len() { " …" } else { "" };
    format!("was … {shown}{more}")
}

#[cfg(test)]
mod tests {
    use super::*;

    use pattern::widget::{LogCell, LogView};

    #[test]
    fn a_log_is_listed_entry_by_entry() {
        let cell = |full: &str, committed| LogCell {
            term: 1,
            text: String::new(),
            full: full.into(),
            committed,
        };
        let log = LogView::new(1, [cell("put a=1", true), cell("put x=7", false)]);
        let log = contents(&log.into());
        let (last, before) = log.items.split_last().expect("entries");
        assert!(last.contains('7') && last.ends_with(", not committed"), "{last}");
        assert!(before.iter().any(|it| it.ends_with(", committed")), "{before:?}");
    }

    #[test]
    fn only_the_changed_part_of_a_long_value_is_shown() {
        assert_eq!(previous_value("3", "4"), "was 3");
        let entries =
            |to: u32| (1..=to).map(|it| format!("x={it}@1")).collect::<Vec<_>>().join(" ");
        assert_eq!(previous_value(&entries(30), &entries(31)), "was … x=30@1");
        let windowed = format!("… {}", &entries(31)[6..]);
        assert_eq!(previous_value(&entries(30), &windowed), "was … x=27@1 x=28@1 x=29@1 x=30@1");
    }
}
