//! The series of a design's charts from the samples of its metrics, for a run that is too long to keep its records.

use std::rc::Rc;

use crate::timeline::metrics::loads;
use kernel::time::{Duration, Time};
use pattern::architecture::{Architecture, Kind};
use pattern::declare::{Info, Source};
use run::monitor::{Sample, Window};

/// The value of a series in each sample, after the time at which that ends.
#[derive(Clone, Debug, Default)]
pub(super) struct Sampled(Vec<(Time, Option<u64>)>);

impl Sampled {
    /// Reads the new samples. `samples` are all of the run.
    pub fn extend(
        &mut self,
        source: Source,
        (info, architecture): (&Info, &Architecture),
        samples: &[Rc<Sample>],
    ) {
        let new = samples.iter().skip(self.0.len());
        self.0.extend(new.map(|it| (it.to, value(source, info, architecture, it))));
    }

    /// The value of the interval that begins at a time. A count is spread evenly over the intervals of its sample.
    pub fn value(&self, source: Source, from: Time, bucket: Duration) -> Option<u64> {
        let index = self.0.partition_point(|it| it.0 <= from).min(self.0.len().checked_sub(1)?);
        let (to, value) = self.0[index];
        let Source::Count(_) = source else { return value };
        let start = index.checked_sub(1).map_or(Time::ZERO, |it| self.0[it].0);
        // An interval after the last sample is like the last one in it.
        let from = from.min(to - bucket);
        let until = |at: Time| value.unwrap_or(0) * at.since(start).0 / to.since(start).0.max(1);
        Some(until(from + bucket) - until(from))
    }
}

/// What a design has measured in a sample. After its own metrics, it declares one for the queue of each block.
fn value(source: Source, info: &Info, architecture: &Architecture, sample: &Sample) -> Option<u64> {
    let of_loads = || {
        let mut sum = Window::default();
        loads(architecture)
            .iter()
            .filter_map(|it| sample.parts.get(*it))
            .for_each(|it| sum.merge(it));
        sum
    };
    match source {
        Source::Count(metric) => {
            Some(u64::from(match info.metrics.get(usize::from(metric))?.name {
                "answered" => of_loads().successes,
                "failed" => of_loads().failures(),
                _ => sample.parts.iter().skip(architecture.blocks.len()).map(Window::retries).sum(),
            }))
        }
        Source::Quantile(_, share) => of_loads().quantile(share.into()).map(|it| it.0 / 1_000),
        Source::Level(metric) => {
            let block = (usize::from(metric) + info.roles.len()).checked_sub(info.metrics.len())?;
            let (kind, gauges) =
                (architecture.blocks.get(block)?.kind, sample.parts.get(block)?.gauges);
            Some(if kind == Kind::Broker { gauges.lag } else { gauges.queue }.into())
        }
        Source::Sent(_) | Source::Delivered(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use crate::charts::series::ChartData;
    use scenario::Scenario;

    #[test]
    fn samples_give_the_series_that_records_give() {
        let text = "faultline 2\npattern design\nload users open 50/s\n  do api.get\n\
                    service api workers=2 queue=30\n  on get: work 20ms\n\
                    edge users -> api timeout=1s retries=1\nat 50s input users rate 200/s\nuntil 100s\n";
        let scenario = Scenario::parse(text, catalogue::ALL).expect("a scenario");
        let mut sim = scenario.start().expect("a run");
        sim.monitor().and_then(|()| sim.seek(scenario.until)).expect("it ends");
        let (mut exact, mut sampled) = (ChartData::new(sim.info()), ChartData::new(sim.info()));
        exact.extend(sim.records());
        let architecture = scenario.architecture().expect("a design");
        sampled.extend_sampled((sim.info(), &architecture), sim.samples());
        let sums = |data: &ChartData| -> Vec<u64> {
            data.of(0).iter().map(|it| (0..1_000).filter_map(|at| it.value(at)).sum()).collect()
        };
        for (exact, sampled) in sums(&exact).into_iter().zip(sums(&sampled)) {
            assert!(exact > 1_000 && exact.abs_diff(sampled) <= exact / 100, "{exact}, {sampled}");
        }
        let [ours, theirs] = [&sampled, &exact].map(|it| it.of(2)[0].value(900).expect("a level"));
        assert!(ours.abs_diff(theirs) <= 3, "{ours}, {theirs}");
        let [ours, theirs] = [&sampled, &exact].map(|it| it.of(1)[0].value(20).expect("a median"));
        assert!(ours.abs_diff(theirs) <= 20, "{ours}, {theirs}");
    }
}
