//! Promises that a queue or a lag stays below a bound.

use kernel::prose::exact_duration;
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;

use super::{Checks, Occasion};
use crate::model::{BlockId, Kind, Model};
use crate::runtime::observation::Observation;

#[derive(Clone, Debug, Hash)]
pub enum Level {
    Count(BlockId, u32),
    /// With the time at which the oldest event will be too old.
    Age(BlockId, Duration, Option<Time>),
}

impl Checks for Level {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        match (self, news) {
            (Level::Count(block, bound), Observation::Level(length)) if *block == at.block_id() => {
                at.exercise();
                if length >= bound {
                    return at.violation(match at.block().kind {
                        Kind::Broker(_) => {
                            format!("the lag of {} has reached {length} events", at.name())
                        }
                        _ => format!("{length} requests wait at {}", at.name()),
                    });
                }
            }
            (Level::Age(block, bound, due), Observation::Age(age)) if *block == at.block_id() => {
                *at.is_exercised |= age.is_some();
                *due = age.map(|age| at.cluster.now + Duration(bound.0.saturating_sub(age.0)));
                due.iter().for_each(|due| at.cluster.check_at(*due));
            }
            _ => {}
        }
        Ok(())
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        match *self {
            // A queue that stays empty reports nothing, so its promise is exercised by the first request.
            Level::Count(block, _) if !*at.is_exercised => {
                let has_requests = |node| at.cluster.disk(node).meters.0.own.requests > 0;
                *at.is_exercised = at.model.block(block).ids().any(has_requests);
            }
            Level::Age(_, bound, Some(due))
                if at.cluster.is_deadline() && due <= at.cluster.now =>
            {
                let bound = exact_duration(bound);
                return at.violation(format!("an event has waited in {} for {bound}", at.name()));
            }
            Level::Age(_, _, Some(due)) if at.cluster.is_deadline() => at.cluster.check_at(due),
            _ => {}
        }
        Ok(())
    }

    fn owes(&self, model: &Model) -> Option<(Time, String)> {
        let Level::Age(block, bound, due) = *self else { return None };
        Some((due? - bound, format!("an event is still waiting in {}", model.block(block).name)))
    }

    fn size(&self) -> u64 {
        0
    }
}
