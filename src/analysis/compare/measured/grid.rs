//! Arranges the cells of a table for display, for the page and the command line alike.

use super::{Column, ComparisonTable, Method, strategy_of};
use run::entry::Entry;

/// Cells below headings.
pub struct Grid {
    /// The heading above the labels of the rows, and then one for each column.
    pub headings: Vec<&'static str>,
    /// The label of each row, and the indices of its cells among those of the table.
    pub rows: Vec<(String, Vec<usize>)>,
}

impl ComparisonTable {
    /// A grid of the patterns and their measures, and another one of the measures that are taken at several settings.
    pub fn grids(&self, patterns: &[&Entry]) -> Vec<Grid> {
        if self.columns.iter().any(|column| matches!(column.method, Method::Strategy(_))) {
            return vec![self.strategy_grid(patterns)];
        }

        let numbered = self.columns.iter().zip(0..);
        let (plain, series): (Vec<_>, Vec<_>) = numbered.partition(|(it, _)| it.setting.is_empty());
        let cell = |row: usize, column: usize| row * self.columns.len() + column;
        let names = || patterns.iter().map(|it| it.info.name).zip(0..);
        let mut grids = Vec::new();
        // A few patterns with many measures read better side by side.
        if plain.len() > 2 * patterns.len() {
            let row = |(it, column): &(&Column, usize)| {
                (it.title.into(), names().map(|(_, row)| cell(row, *column)).collect())
            };
            let headings = ["Measure"].into_iter().chain(names().map(|it| it.0)).collect();
            grids.push(Grid { headings, rows: plain.iter().map(row).collect() });
        } else if !plain.is_empty() {
            let row = |(name, row): (&str, usize)| {
                (name.into(), plain.iter().map(|(_, column)| cell(row, *column)).collect())
            };
            let headings =
                ["Pattern"].into_iter().chain(plain.iter().map(|it| it.0.title)).collect();
            grids.push(Grid { headings, rows: names().map(row).collect() });
        }
        let measures = || series.chunk_by(|a, b| a.0.title == b.0.title);
        if let Some(first) = measures().next() {
            let headings =
                ["Measure"].into_iter().chain(first.iter().map(|it| it.0.setting)).collect();
            let mut rows = Vec::new();
            for (measure, (name, row)) in
                measures().flat_map(|it| names().map(move |row| (it, row)))
            {
                let title = measure[0].0.title;
                let label =
                    if patterns.len() > 1 { format!("{title}: {name}") } else { title.into() };
                rows.push((label, measure.iter().map(|(_, column)| cell(row, *column)).collect()));
            }
            grids.push(Grid { headings, rows });
        }
        grids
    }

    /// A row for each strategy of each pattern, and a column for each measure.
    fn strategy_grid(&self, patterns: &[&Entry]) -> Grid {
        let width = self.columns.len();
        let strategies = width / self.measures().count();
        let mut rows = Vec::new();
        for (row, pattern) in patterns.iter().enumerate() {
            for (nth, column) in self.columns[..strategies].iter().enumerate() {
                let cells = (row * width + nth..(row + 1) * width).step_by(strategies).collect();
                rows.extend(strategy_of(column, pattern).map(|name| (name.into(), cells)));
            }
        }
        let headings = ["Strategy"].into_iter().chain(self.measures().map(Column::title)).collect();
        Grid { headings, rows }
    }

    /// The columns whose help explains the table: one of each measure.
    pub fn measures(&self) -> impl Iterator<Item = &'static Column> + use<> {
        self.columns.chunk_by(|a, b| a.title == b.title).map(|it| &it[0])
    }

    /// Whether any cell summarises several runs.
    pub fn is_sampled(&self) -> bool {
        self.columns.iter().any(|it| !it.is_exact)
    }
}
