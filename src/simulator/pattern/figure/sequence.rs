//! One request of a design as a sequence diagram: its lifelines, and a row for each message or note.

use kernel::ids::NodeId;
use kernel::prose::{count, times};
use kernel::time::Time;

use super::Hue;

/// More rows than this seldom repeat exactly.
const PERIOD_MAX: usize = 12;

#[derive(Clone, Debug, PartialEq)]
pub struct Sequence {
    pub request: u32,
    /// When it was sent.
    pub start: Time,
    /// The load and its first call: `Buyers: order`.
    pub kind: String,
    /// What has become of it, unless it went well: `charged twice`.
    pub fate: Option<String>,
    pub lifelines: Vec<String>,
    /// In order of time.
    pub rows: Vec<Row>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub at: Time,
    pub shape: Shape,
    /// The indexes of the sender and the receiver, or of the outermost lifelines below a note.
    pub ends: [usize; 2],
    pub text: String,
    /// What may differ between repetitions, such as a duration.
    pub detail: String,
    pub hue: Hue,
    /// Whether the story can do without it.
    pub is_routine: bool,
    /// Where the picture of the design has its number.
    pub place: Option<Place>,
    /// The faults that can strike it.
    pub faults: Vec<Offer>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    Call {
        is_lost: bool,
    },
    Response {
        is_lost: bool,
    },
    Note,
    /// It stands for rows that are left out.
    Gap,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// By its index in the architecture.
    Edge(usize),
    /// The card of this node.
    Node(NodeId),
}

/// A fault of one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// `Lose the response`.
    pub label: String,
    /// The name of the block that gets it as an input.
    pub block: String,
    pub input: String,
}

impl Offer {
    /// `input checkout lose response bank.charge`.
    pub fn action(&self) -> String {
        format!("input {} {}", self.block, self.input)
    }
}

impl Row {
    pub fn new(at: Time, shape: Shape, ends: [usize; 2], text: String, hue: Hue) -> Row {
        let (detail, place, faults) = Default::default();
        Row { at, shape, ends, text, detail, hue, is_routine: false, place, faults }
    }

    /// Its text with its detail.
    pub fn words(&self) -> String {
        format!("{}{}", self.text, self.detail)
    }

    fn is_like(&self, other: &Row) -> bool {
        (self.shape, self.ends, &self.text) == (other.shape, other.ends, &other.text)
    }
}

impl Sequence {
    /// The index of the row that the story leads to: its first harm, or else the last that is out of the ordinary.
    pub fn point(&self) -> Option<usize> {
        let harm = self.rows.iter().position(|row| row.hue == Hue::Violation);
        harm.or_else(|| self.rows.iter().rposition(|row| row.hue != Hue::Quiet))
    }

    /// `Request 41: charged twice`, or `Buyers: order`.
    pub fn title(&self) -> String {
        match &self.fate {
            Some(fate) => format!("Request {}: {fate}", self.request),
            None => self.kind.clone(),
        }
    }

    /// Each row with its number, if it has a place in the picture.
    pub fn numbered(&self) -> impl Iterator<Item = (Option<usize>, &Row)> {
        let mut numbers = 1..;
        self.rows.iter().map(move |row| (row.place.and_then(|_| numbers.next()), row))
    }

    /// Leaves out repetitions, and then routine responses until it has about so many rows.
    pub fn fold(&mut self, rows: usize) {
        let mut start = 0;
        while start < self.rows.len() {
            let rest = &self.rows[start..];
            let repeats = |period: usize| {
                let is_again = |next: &&[Row]| next.iter().zip(rest).all(|(a, b)| a.is_like(b));
                rest.chunks_exact(period).skip(1).take_while(is_again).count()
            };
            let mut periods = (1..=PERIOD_MAX).map(|period| (period, repeats(period)));
            if let Some((period, again)) = periods.find(|(_, again)| *again > 1) {
                let text = match period {
                    1 => format!("repeated {}", times(again)),
                    _ => format!("the last {period} rows are repeated {}", times(again)),
                };
                self.leave_out(start + period..start + period * (again + 1), text);
                start += period;
            }
            start += 1;
        }

        if self.rows.len() > rows {
            self.rows.retain(|row| !row.is_routine || !matches!(row.shape, Shape::Response { .. }));
        }
    }

    /// Leaves out routine calls too, and then the middle, until it has at most so many rows.
    pub fn shorten(&mut self, rows: usize) {
        self.fold(rows);
        while self.rows.len() > rows {
            let mut end = 0;
            let runs = self.rows.chunk_by(|a, b| a.is_routine && b.is_routine).map(|run| {
                end += run.len();
                end - run.len()..end
            });
            let Some(longest) = runs.filter(|run| run.len() > 1).max_by_key(|run| run.len()) else {
                let middle = rows / 2..self.rows.len() - (rows - rows / 2 - 1);
                return self.leave_out(middle.clone(), count(middle.len(), "more row"));
            };
            let run = longest.end - longest.len().min(self.rows.len() - rows + 1)..longest.end;
            self.leave_out(run.clone(), count(run.len(), "routine step"));
        }
    }

    fn leave_out(&mut self, rows: std::ops::Range<usize>, text: String) {
        let (at, ends) = (self.rows[rows.start].at, [0, self.lifelines.len() - 1]);
        self.rows.splice(rows, [Row::new(at, Shape::Gap, ends, text, Hue::Quiet)]);
    }
}
