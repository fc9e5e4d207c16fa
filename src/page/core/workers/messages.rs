//! The messages between the page and its workers: a line of fields, then free text.
//!
//! Both ends are the same program, so the format needs no version.

use compare::measured::Summary;
use kernel::time::Time;
use search::recovery::Recoveries;
use std::ops::Range;
use view::charts::bands::ChartedSeed;

/// A request to a worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Try a scenario with the faults of some seeds, in order.
    Try {
        /// The seeds.
        seeds: Range<u64>,
        /// The id of the property to violate; `None` for any.
        property: Option<String>,
        /// The scenario.
        text: String,
    },
    /// Find a smaller scenario that violates the same property.
    Shrink(CounterExample),
    /// Measure a cell of a table.
    Measure {
        /// The index of the table.
        table: u64,
        /// The index of the column.
        column: u64,
        /// The id of the pattern.
        pattern: String,
    },
    /// Draw other futures of a scenario from a moment on, and count those that violate a property.
    Futures {
        /// The moment.
        at: Time,
        /// The seeds of the futures.
        seeds: Range<u64>,
        /// The id of the property.
        property: String,
        /// The scenario.
        text: String,
    },
    /// Run a scenario under several seeds, and count the runs that recover.
    Recover {
        /// The seeds.
        seeds: Range<u64>,
        /// The scenario.
        text: String,
    },
    /// Run a scenario under several seeds, and return the values of its charts.
    Charts {
        /// The seeds.
        seeds: Range<u64>,
        /// The scenario.
        text: String,
    },
    /// Do a part of the review of a design.
    Review {
        /// What to do, in one line.
        order: String,
        /// The scenario.
        text: String,
    },
}

/// A response of a worker. A request gets several responses; the last one says that it is done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The worker has started and is idle.
    Ready,
    /// It has tried some more seeds.
    Tried {
        /// How many.
        count: u64,
        /// The total virtual time of their runs.
        simulated: Time,
        /// In how many a property was violated only after a fault that the pattern does not claim to
        /// survive.
        beyond: u64,
        /// The violation that the last of these seeds caused. The seeds after it are not tried.
        found: Option<CounterExample>,
    },
    /// It has tried to shrink a counter-example.
    Smaller {
        /// The number of attempts so far.
        attempts: u64,
        /// The maximum number of attempts.
        limit: u64,
        /// Whether it has finished.
        done: bool,
        /// The smallest counter-example so far.
        smallest: CounterExample,
    },
    /// It has measured some runs for a cell of a table.
    Measuring,
    /// It has measured a cell of a table.
    Measured {
        /// The values of its runs.
        summary: Summary,
        /// The scenario of the run that stands for them.
        text: String,
    },
    /// It has repeated a run with other seeds.
    Reran {
        /// What has become of the runs so far.
        runs: Recoveries,
        /// Whether it has finished.
        done: bool,
    },
    /// It has charted some more runs, or is in the middle of one.
    Charted {
        /// The finished runs.
        runs: Vec<ChartedSeed>,
    },
    /// It has done a part of a review, with this result.
    Reviewed(String),
    /// The request is invalid, with the reason.
    Refused(String),
}

/// A violation, and the scenario that causes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterExample {
    /// The seed of the faults.
    pub seed: u64,
    /// The property's id.
    pub property: String,
    /// The property as a sentence.
    pub name: String,
    /// The time of the violation.
    pub at: Time,
    /// The reason, as a sentence.
    pub reason: String,
    /// The scenario.
    pub text: String,
}

/// Stands for any property.
const ANY: &str = "*";

impl Request {
    /// Encodes the request as a message.
    pub fn write(&self) -> String {
        match self {
            Request::Try { seeds, property, text } => {
                let property = property.as_deref().unwrap_or(ANY);
                format!("try {} {} {property}\n{text}", seeds.start, seeds.end)
            }
            Request::Shrink(found) => format!("shrink {}", found.write()),
            // The last words name a pattern as in a scenario, so that the worker loads it.
            Request::Measure { table, column, pattern } => {
                format!("measure {table} {column} pattern {pattern}")
            }
            Request::Futures { at, seeds, property, text } => {
                format!("futures {} {} {} {property}\n{text}", seeds.start, seeds.end, at.micros())
            }
            Request::Recover { seeds, text } => {
                format!("recover {} {}\n{text}", seeds.start, seeds.end)
            }
            Request::Charts { seeds, text } => {
                format!("charts {} {}\n{text}", seeds.start, seeds.end)
            }
            Request::Review { order, text } => format!("review {order}\n{text}"),
        }
    }

    /// Decodes a message; `None` if it is not a request.
    pub fn read(message: &str) -> Option<Request> {
        let (kind, rest) = message.split_once(' ')?;
        match kind {
            "try" => {
                let (line, text) = rest.split_once('\n')?;
                let mut words = line.split(' ');
                let seeds = number(&mut words)?..number(&mut words)?;
                let property = words.next().filter(|id| *id != ANY).map(str::to_string);
                Some(Request::Try { seeds, property, text: text.into() })
            }
            "shrink" => CounterExample::read(rest).map(Request::Shrink),
            "review" => {
                let (order, text) = rest.split_once('\n')?;
                Some(Request::Review { order: order.into(), text: text.into() })
            }
            "measure" => {
                let mut words = rest.split(' ');
                let (table, column) = (number(&mut words)?, number(&mut words)?);
                Some(Request::Measure { table, column, pattern: words.nth(1)?.into() })
            }
            "futures" | "recover" | "charts" => {
                let (line, text) = rest.split_once('\n')?;
                let mut words = line.split(' ');
                let (seeds, text) = (number(&mut words)?..number(&mut words)?, text.into());
                match kind {
                    "recover" => return Some(Request::Recover { seeds, text }),
                    "charts" => return Some(Request::Charts { seeds, text }),
                    _ => {}
                }
                let (at, property) = (Time(number(&mut words)?), words.next()?.into());
                Some(Request::Futures { at, seeds, property, text })
            }
            // A message from another program.
            _ => None,
        }
    }
}

impl Response {
    /// What a worker sends when it has started.
    pub const READY: &str = "ready ";

    /// The message that refuses a request.
    pub fn refuse(sentence: &str) -> String {
        format!("refused {sentence}")
    }

    /// Encodes the answer as a message.
    pub fn write(&self) -> String {
        match self {
            Response::Ready => Response::READY.into(),
            Response::Tried { count, simulated, beyond, found } => {
                let found = found.as_ref().map(|found| format!(" {}", found.write()));
                format!(
                    "tried {count} {} {beyond}{}",
                    simulated.micros(),
                    found.unwrap_or_default()
                )
            }
            Response::Smaller { attempts, limit, done, smallest } => {
                format!("smaller {attempts} {limit} {} {}", u8::from(*done), smallest.write())
            }
            Response::Measuring => "measuring ".into(),
            Response::Measured { summary, text } => {
                let [min, median, max] = summary.values.unwrap_or_default();
                format!(
                    "measured {} {} {min} {median} {max}\n{text}",
                    summary.runs, summary.occurred
                )
            }
            Response::Reran { runs: Recoveries { seeds, unharmed, recovered }, done } => {
                format!("repeated {seeds} {unharmed} {recovered} {}", u8::from(*done))
            }
            Response::Charted { runs } => {
                let runs: Vec<String> = runs.iter().map(write_charted).collect();
                format!("charted {}", runs.join("\n"))
            }
            Response::Reviewed(result) => format!("reviewed {result}"),
            Response::Refused(sentence) => Response::refuse(sentence),
        }
    }

    /// Decodes a message; `None` if it is not an answer.
    pub fn read(message: &str) -> Option<Response> {
        let (kind, rest) = message.split_once(' ')?;
        match kind {
            "ready" => Some(Response::Ready),
            "tried" => {
                let mut words = rest.splitn(4, ' ');
                let (count, simulated) = (number(&mut words)?, Time(number(&mut words)?));
                let beyond = number(&mut words)?;
                let found = match words.next() {
                    Some(rest) => Some(CounterExample::read(rest)?),
                    None => None,
                };
                Some(Response::Tried { count, simulated, beyond, found })
            }
            "smaller" => {
                let mut words = rest.splitn(4, ' ');
                let (attempts, limit) = (number(&mut words)?, number(&mut words)?);
                let done = number(&mut words)? == 1;
                let smallest = CounterExample::read(words.next()?)?;
                Some(Response::Smaller { attempts, limit, done, smallest })
            }
            "measuring" => Some(Response::Measuring),
            "measured" => {
                let (line, text) = rest.split_once('\n')?;
                let mut words = line.split(' ');
                let mut next = || number(&mut words);
                let (runs, occurred, values) = (next()?, next()?, [next()?, next()?, next()?]);
                let summary =
                    Summary::new(runs as u32, occurred as u32, (occurred > 0).then_some(values));
                Some(Response::Measured { summary, text: text.into() })
            }
            "repeated" => {
                let mut words = rest.split(' ');
                let (seeds, unharmed) = (number(&mut words)?, number(&mut words)?);
                let runs = Recoveries { seeds, unharmed, recovered: number(&mut words)? };
                Some(Response::Reran { runs, done: number(&mut words)? == 1 })
            }
            "charted" => {
                let runs: Option<_> = rest.lines().map(read_charted).collect();
                Some(Response::Charted { runs: runs? })
            }
            "reviewed" => Some(Response::Reviewed(rest.into())),
            "refused" => Some(Response::Refused(rest.into())),
            // A message from another program.
            _ => None,
        }
    }
}

impl CounterExample {
    fn write(&self) -> String {
        let CounterExample { seed, property, name, at, reason, text } = self;
        // The format allows one line per field.
        let reason = reason.replace('\n', " ");
        format!("{seed} {property} {}\n{name}\n{reason}\n{text}", at.micros())
    }

    fn read(message: &str) -> Option<CounterExample> {
        let mut lines = message.splitn(4, '\n');
        let mut words = lines.next()?.split(' ');
        let (seed, property) = (number(&mut words)?, words.next()?.into());
        let at = Time(number(&mut words)?);
        let (name, reason) = (lines.next()?.into(), lines.next()?.into());
        Some(CounterExample { seed, property, name, at, reason, text: lines.next()?.into() })
    }
}

/// A line with the seed and the values of a run. A hyphen stands for a missing value.
fn write_charted(run: &ChartedSeed) -> String {
    let mut line = run.seed.to_string();
    for value in &run.values {
        line += " ";
        line += &value.map_or("-".into(), |it| it.to_string());
    }
    line
}

fn read_charted(line: &str) -> Option<ChartedSeed> {
    let mut words = line.split(' ');
    let seed = number(&mut words)?;
    Some(ChartedSeed { seed, values: words.map(|word| word.parse().ok()).collect() })
}

fn number<'a>(words: &mut impl Iterator<Item = &'a str>) -> Option<u64> {
    words.next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found() -> CounterExample {
        CounterExample {
            seed: u64::MAX,
            property: "election-safety".into(),
            name: "At most one leader in a term".into(),
            at: Time(1_200_000),
            reason: "n0 and n1 both lead term 2".into(),
            text: "faultline 1\npattern raft\nat 1s crash n0\nuntil 2s\n".into(),
        }
    }

    #[test]
    fn requests_arrive_as_they_were_sent() {
        let text = "faultline 1\npattern raft\n".to_string();
        let property = Some("log-matching".to_string());
        for request in [
            Request::Try { seeds: 3..7, property: None, text: text.clone() },
            Request::Try { seeds: 0..0, property, text },
            Request::Shrink(found()),
            Request::Measure { table: 0, column: 3, pattern: "raft".into() },
            Request::Futures {
                at: Time(7),
                seeds: 0..9,
                property: "promise-1".into(),
                text: "faultline 1\n".into(),
            },
            Request::Recover { seeds: 2..4, text: "faultline 1\n".into() },
            Request::Charts { seeds: 2..4, text: "faultline 1\n".into() },
        ] {
            assert_eq!(Request::read(&request.write()), Some(request));
        }
    }

    #[test]
    fn answers_arrive_as_they_were_sent() {
        let simulated = Time(30_000_000);
        for response in [
            Response::Ready,
            Response::Tried { count: 3, simulated, beyond: 2, found: None },
            Response::Tried { count: 1, simulated, beyond: 0, found: Some(found()) },
            Response::Smaller { attempts: 12, limit: 99, done: false, smallest: found() },
            Response::Smaller { attempts: 99, limit: 99, done: true, smallest: found() },
            Response::Measuring,
            Response::Measured {
                summary: Summary::new(9, 3, Some([1, 4, 5])),
                text: "faultline 1\n".into(),
            },
            Response::Measured { summary: Summary::new(9, 0, None), text: "faultline 1\n".into() },
            Response::Reran {
                runs: Recoveries { seeds: 5, unharmed: 1, recovered: 3 },
                done: true,
            },
            Response::Charted { runs: Vec::new() },
            Response::Charted {
                runs: vec![
                    ChartedSeed { seed: 3, values: vec![Some(0), None, Some(12)] },
                    ChartedSeed { seed: 4, values: Vec::new() },
                ],
            },
            Response::Refused("There is no node “n9”.".into()),
        ] {
            assert_eq!(Response::read(&response.write()), Some(response));
        }
    }

    #[test]
    fn a_truncated_message_is_rejected() {
        for message in
            ["", "try", "try 1", "try 1 2 *", "tried 1", "smaller 1 1", "shrink 1 x", "measure 1 2"]
        {
            assert_eq!(Request::read(message), None, "{message}");
            assert_eq!(Response::read(message), None, "{message}");
        }
    }
}
