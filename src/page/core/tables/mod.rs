//! The tables that compare patterns by measurements: their cells, and which worker measures which.

pub mod command;
pub mod update;

use crate::gallery::consistency::Needs;
use crate::workers::messages::{Request, Response};
use crate::workers::pool::{JobState, WorkerPool};
use compare::measured::{Column, ComparisonTable, Summary, TABLES};
use run::entry::Entry;

/// The tables that were opened, and the workers of the one that is being measured.
#[derive(Default)]
pub struct Tables {
    /// The tables, in the order in which they were opened.
    measured: Vec<MeasuredTable>,
    /// The workers; `None` while nothing is measured.
    pool: Option<WorkerPool>,
    /// The answers to the consistency advisor, which stay while a story is watched.
    needs: Needs,
}

/// A table with the values that are known.
pub struct MeasuredTable {
    /// Its index among all tables.
    pub index: usize,
    /// Its patterns, one in each row.
    pub rows: Vec<&'static Entry>,
    /// Its cells, row by row.
    pub cells: Vec<Cell>,
}

/// A cell of a table.
#[derive(Clone, Debug, PartialEq)]
pub enum Cell {
    /// It is not measured yet.
    Waiting,
    /// A worker measures it.
    Asked(u32),
    /// The values of its runs, and the text of the scenario that stands for them.
    Known(Summary, String),
    /// It cannot be measured, with the reason.
    Failed(String),
}

impl Tables {
    pub fn needs(&self) -> Needs {
        self.needs
    }

    /// The table with an index; it is added if it is new.
    pub fn get_or_add(&mut self, index: usize) -> &mut MeasuredTable {
        let known = self.measured.iter().position(|it| it.index == index);
        let position = known.unwrap_or_else(|| {
            self.measured.push(MeasuredTable::new(index));
            self.measured.len() - 1
        });
        &mut self.measured[position]
    }

    /// The table with an index, if it was opened.
    pub fn get(&self, index: usize) -> Option<&MeasuredTable> {
        self.measured.iter().find(|it| it.index == index)
    }
}

impl MeasuredTable {
    fn new(index: usize) -> MeasuredTable {
        let table = &TABLES[index];
        let rows: Vec<_> =
            catalogue::loaded().iter().copied().filter(|it| (table.has)(it)).collect();
        MeasuredTable { index, cells: vec![Cell::Waiting; rows.len() * table.columns.len()], rows }
    }

    /// Its declaration.
    pub fn table(&self) -> &'static ComparisonTable {
        &TABLES[self.index]
    }

    /// The column of a cell.
    pub fn column(&self, cell: usize) -> &'static Column {
        let columns = self.table().columns;
        &columns[cell % columns.len()]
    }

    /// How many cells are not known yet.
    pub fn left(&self) -> usize {
        self.cells.iter().filter(|it| matches!(it, Cell::Waiting | Cell::Asked(_))).count()
    }

    /// What the cells show, in one sentence, once all of them are known.
    pub fn conclusion(&self) -> Option<String> {
        let known = self.cells.iter().filter_map(|cell| match cell {
            Cell::Known(summary, _) => Some(*summary),
            _ => None,
        });
        self.table().conclusion(&self.rows, &known.collect::<Vec<_>>())
    }

    /// Gives up what is being measured; it is measured when the table is opened again.
    pub fn pause(&mut self) {
        let asked = self.cells.iter_mut().filter(|it| matches!(it, Cell::Asked(_)));
        asked.for_each(|it| *it = Cell::Waiting);
    }

    fn settle(&mut self, worker: u32, cell: &Cell) {
        let asked = self.cells.iter_mut().filter(|it| **it == Cell::Asked(worker));
        asked.for_each(|it| it.clone_from(cell));
    }
}

impl JobState for MeasuredTable {
    fn ask(&mut self, worker: u32) -> Option<Request> {
        let columns = self.table().columns.len();
        let position = self.cells.iter().position(|it| *it == Cell::Waiting)?;
        self.cells[position] = Cell::Asked(worker);
        let pattern = self.rows[position / columns].info.id.into();
        Some(Request::Measure {
            table: self.index as u64,
            column: (position % columns) as u64,
            pattern,
        })
    }

    fn receive(&mut self, worker: u32, response: Response) -> bool {
        let cell = match response {
            Response::Working => return false,
            Response::Measured { summary, text } => Cell::Known(summary, text),
            Response::Refused(sentence) => Cell::Failed(sentence),
            // These answer other requests.
            _ => return true,
        };
        self.settle(worker, &cell);
        true
    }

    fn lose(&mut self, worker: u32, how: &str) {
        let reason = format!("This was not measured, because a worker {how}");
        self.settle(worker, &Cell::Failed(reason));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::task::Task;
    use crate::workers::testing::transmit;

    #[test]
    fn workers_measure_all_cells() {
        let mut tables = Tables::default();
        // The table with the shortest runs.
        let table = tables.get_or_add(3);
        while let Some(request) = table.ask(7) {
            assert_eq!(table.conclusion(), None);
            let mut task = Task::begin(transmit(request)).expect("it can be measured");
            while !table.receive(7, transmit(task.work(&|| true))) {}
            assert!(task.is_done());
        }
        assert_eq!(table.left(), 0);
        let failed = table.cells.iter().find(|it| !matches!(it, Cell::Known(..)));
        assert_eq!(failed, None);
        assert!(table.conclusion().is_some());
    }

    #[test]
    fn a_lost_worker_leaves_a_reason_and_a_closed_table_can_go_on() {
        let mut tables = Tables::default();
        let table = tables.get_or_add(0);
        let all = table.left();
        (table.ask(1), table.ask(2)).0.expect("there is work");
        table.lose(1, "has crashed");
        assert!(matches!(table.cells[0], Cell::Failed(_)));
        table.pause();
        assert_eq!((table.left(), table.cells[1].clone()), (all - 1, Cell::Waiting));
    }
}
