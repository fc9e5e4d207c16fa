//! An autoscaler, after the Horizontal Pod Autoscaler of Kubernetes: it wants as many replicas as the sum of their
//! loads needs at the target. A machine that does not report is replaced by the next one.

use std::collections::{BTreeMap, VecDeque};

use kernel::time::{Duration, Time};
use pattern::telemetry::Change;
use pattern::view::NodeView;

use super::Event;
use crate::model::{BlockId, Pace, Scaling, Signal};
use crate::quantity::{Portion, Target};
use crate::runtime::context::Context;
use crate::runtime::message::Message;
use crate::runtime::timers::Timer;

/// The load may differ from the target by one in so many parts.
const TOLERANCE: u64 = 10;

/// The load of a replica in the last period.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Report {
    /// Its utilisation or the length of its queue, in millionths, or else the lag of its consumer groups.
    pub load: u64,
    /// The number of replicas as it knows it, which may have been set by hand.
    pub replicas: u16,
}

#[derive(Clone, Debug, Hash)]
pub struct Autoscaler {
    /// The reports since its last decision, by replica.
    reports: BTreeMap<u16, Report>,
    wanted: Option<u16>,
    changed: Time,
    /// The recommendations of the stabilization window that no later one reaches, so the highest is first.
    peaks: VecDeque<Recommendation>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Recommendation {
    at: Time,
    replicas: u16,
}

impl Autoscaler {
    /// It decides shortly after the replicas report.
    pub fn boot(declared: &Scaling, cx: &mut Context) -> Autoscaler {
        let transit = Duration(declared.period.0 / 2).min(Duration::millis(200));
        cx.add_timer(Timer::Autoscale, declared.period + transit);
        Autoscaler {
            reports: BTreeMap::new(),
            wanted: None,
            changed: cx.now,
            peaks: VecDeque::new(),
        }
    }

    pub fn handle(
        &mut self,
        event: &Event,
        service: BlockId,
        declared: &Scaling,
        cx: &mut Context,
    ) {
        let service = cx.model.block(service);
        match *event {
            Event::Message(from, Message::Report(report)) => {
                _ = self.reports.insert(service.index_of(from), report)
            }
            Event::Timer(Timer::Autoscale) => {
                cx.add_timer(Timer::Autoscale, declared.period);
                if let Some(replicas) = self.decide(declared, cx) {
                    self.wanted = Some(replicas);
                    service.ids().for_each(|node| cx.send(node, Message::Scale(replicas)));
                }
            }
            _ => {}
        }
    }

    fn decide(&mut self, declared: &Scaling, cx: &mut Context) -> Option<u16> {
        let reports = std::mem::take(&mut self.reports);
        let replicas = reports.values().next()?.replicas;
        let current = reports.range(..replicas).count() as u16;
        let loads = reports.values().map(|it| it.load);
        let load = if declared.signal == Signal::Lag { loads.max()? } else { loads.sum() };
        // How much of a load is a percent, a waiting request, or an event.
        let unit = match declared.signal {
            Signal::Cpu | Signal::Workers => 10_000,
            Signal::Queue => 1_000_000,
            Signal::Lag => 1,
        };
        let target = match declared.bounds.target {
            Target::Share(share) => u64::from(share.0),
            Target::Count(count) => u64::from(count) * unit,
        };
        let usual = target * u64::from(current);
        let needed = if load.abs_diff(usual) * TOLERANCE <= usual {
            current.into()
        } else {
            load.div_ceil(target)
        };
        let needed = needed.clamp(declared.bounds.least.into(), declared.bounds.most.into()) as u16;
        let needed = match declared.pace {
            Pace::Stabilized => self.stabilize(needed, current, declared, cx.now),
            Pace::Direct if cx.now.since(self.changed) < declared.cooldown => needed.max(current),
            Pace::Direct => needed,
        };
        // The replicas with the lowest indexes run, so that number includes the machines that are down.
        let wanted = reports.keys().take(needed.into()).next_back()? + 1;
        if wanted != replicas && usize::from(needed) <= reports.len() || wanted > replicas {
            self.changed = cx.now;
            cx.kernel.note(format_args!(
                "scales from {current} to {} replicas",
                usize::from(needed).min(reports.len())
            ));
            let load = (load / u64::from(current.max(1)) / unit) as u32;
            cx.trace_change(Change::Scaled {
                from: current,
                to: needed.min(reports.len() as u16),
                load,
            });
            return Some(wanted);
        }
        Some(replicas)
    }

    /// Applies the stabilization window and the rate limits to a recommendation.
    fn stabilize(&mut self, needed: u16, current: u16, declared: &Scaling, now: Time) -> u16 {
        // A new autoscaler assumes that the replicas that it finds were needed.
        if self.peaks.is_empty() {
            self.peaks.push_back(Recommendation { at: self.changed, replicas: current });
        }
        self.peaks.retain(|peak| peak.replicas > needed && now.since(peak.at) < declared.cooldown);
        self.peaks.push_back(Recommendation { at: now, replicas: needed });
        let stable = current.clamp(needed, self.peaks[0].replicas);

        let growth = match declared.up {
            Portion::Count(count) => count,
            share => share
                .ceil_of(current)
                .max(declared.up_min)
                .max(declared.up_to.saturating_sub(current)),
        };
        let fewest = current.saturating_sub(declared.down.ceil_of(current));
        stable.clamp(fewest, current + growth).clamp(declared.bounds.least, declared.bounds.most)
    }

    pub fn view(&self, view: &mut NodeView) {
        if let Some(replicas) = self.wanted {
            view.badge(format_args!("×{replicas}"), "the replicas that it wants");
        }
    }
}
