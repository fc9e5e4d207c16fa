//! Says why replicas do not serve.

use kernel::prose::{agree, count, duration, exact_duration, time, times};
use language::model::{AllUnhealthy, Signal};

use super::clause::{Clause, clause};
use super::figures::{delay, list};
use super::{Phrase, Writer, say};
use crate::why::evidence::{BlockId, Edge, Probe, Processes};

impl Writer<'_> {
    pub(super) fn processes(&self, processes: &Processes) -> Phrase {
        match *processes {
            Processes::StaleEndpoint { edge, node, is_early } => {
                let (caller, name) = (self.block(edge.from), self.node(node));
                let lifecycle = self.system.service(edge.to).map(|service| &service.lifecycle);
                if is_early {
                    let unchecked = lifecycle.filter(|lifecycle| !lifecycle.has_readiness);
                    return say!("{caller} sends calls to {name}, which is not ready yet")
                        .note(unchecked.map(|_| clause!("it has no readiness check")));
                }

                let is_told = self.system.policy(edge).is_none_or(|policy| policy.has_discovery);
                let gap = lifecycle.map(|lifecycle| match is_told {
                    true => clause!(
                        "it drains for {}, and callers learn of that after {}",
                        delay(lifecycle.drain),
                        delay(lifecycle.discovery)
                    ),
                    false => {
                        clause!("with no-discovery, {caller} is not told when a process stops")
                    }
                });
                say!("{caller} still sends calls to {name}, which has stopped")
                    .note(gap)
                    .cause(clause!("{name} stops before {caller} learns of it"))
            }
            Processes::CutShort { node } => {
                let (name, service) =
                    (self.node(node), self.system.service(self.system.block_of(node)));
                say!("{name} stops, and resets its in-flight requests")
                    .note(service.map(|service| {
                        clause!("it drains for only {}", delay(service.lifecycle.drain))
                    }))
                    .cause(clause!("{name} stops before its in-flight requests finish"))
            }
            Processes::SteppedDown { node } => {
                say!("{} steps down as the primary, and resets its connections", self.node(node))
            }
            Processes::Refuses { edge, node } => {
                say!("{} refuses connections from {}", self.node(node), self.block(edge.from))
                    .note(self.no_retries(edge))
            }
            Processes::Crashes { node, watchdog: Some((sender, ref probe)), .. } => {
                let (name, sender) = (self.node(node), self.block(sender));
                say!("{sender} sends a request that crashes the process of {name}")
                    .note(clause!("it does so after its call “{probe}” has failed"))
                    .cause(clause!("{sender} crashes {name} when its call “{probe}” fails"))
            }
            Processes::Crashes { node, request, broker, times: crashes, until, .. } => {
                let what =
                    if broker.is_some() { clause!("an event") } else { clause!("a request") };
                let again = broker.map_or("each retry".into(), |broker| {
                    format!("each redelivery from {}", self.block(broker))
                });
                match crashes {
                    1 => say!(what => " crashes the process of {}", self.node(node))
                        .note(clause!("request {request} reaches a step crash there")),
                    _ => say!(what => " crashes the process of {} at {again}", self.owner(node))
                        .note(clause!("that happens {} until {}", times(crashes), time(until))),
                }
            }
            Processes::Sent { load, request } => {
                say!("{} sends request {request}", self.block(load))
            }
            Processes::OutOfMemory { node } => {
                let memory = self.system.model.block_of(node).supervision.memory;
                say!("{} runs out of memory", self.node(node)).note(memory.map(|memory| {
                    clause!(
                        "each running or waiting request takes {} of its {}",
                        memory.per_request,
                        memory.limit
                    )
                }))
            }
            Processes::Liveness { node, probe } => {
                let (name, declared) = (self.node(node), self.system.model.block_of(node));
                let Some((index, settings)) =
                    declared.liveness().filter(|_| probe != Probe::TooEarly)
                else {
                    return say!("the liveness probe restarts {name} before it is ready");
                };
                let operation = &declared.operations[usize::from(index)].name;
                let slow =
                    clause!("{operation} takes longer than {}", exact_duration(settings.timeout));
                say!(
                    "the liveness probe restarts {name} after {}",
                    count(settings.failures, "failure")
                )
                .note((probe == Probe::TimesOut).then_some(slow))
            }
            Processes::Startup { node, ref operation, fails } => {
                let (name, how) = (self.node(node), if fails { "fails" } else { "takes long" });
                say!("{name} does not become ready, because its operation {operation} {how}")
                    .cause(clause!("the start of {name} {how}"))
            }
            Processes::NoneReady { edge } => {
                let (caller, callee) = self.ends(edge);
                say!("no replica of {callee} is ready for calls from {caller}")
            }
            Processes::Ejected { edge, unhealthy, ready } => self.ejected(edge, unhealthy, ready),
            Processes::ScaledIn { block, from, to, load, workers_wait } => {
                let name = self.block(block);
                let signal = self.system.scaling(block).map(|scaling| match scaling.signal {
                    Signal::Cpu if workers_wait => clause!(
                        "it sees only {load}% CPU utilisation, because waiting workers use none"
                    ),
                    Signal::Cpu => clause!("it sees {load}% CPU utilisation"),
                    Signal::Workers => clause!("it sees {load}% of the workers busy"),
                    Signal::Queue | Signal::Lag => {
                        clause!("it sees a {} of {load} for each replica", scaling.signal.word())
                    }
                });
                let cause = workers_wait.then(|| {
                    clause!("the autoscaler removes replicas of {name} while their workers wait")
                });
                let phrase =
                    say!("the autoscaler scales {name} in from {from} to {}", count(to, "replica"))
                        .note(signal);
                Phrase { cause, ..phrase }
            }
            Processes::NotScaledOut { block, serving, workers_wait, .. } => {
                self.not_scaled_out(block, serving, workers_wait)
            }
            Processes::Missing { block, left: 0, .. } => {
                say!("no replica of {} is running", self.block(block))
            }
            Processes::Missing { block, ref nodes, left, .. } => {
                let names: Vec<&str> = nodes.iter().map(|node| self.node(*node)).collect();
                let (name, lost, all) = (self.block(block), names.len(), left + names.len());
                let verb = agree(lost, "serves", "serve");
                say!("{} no longer {verb}, which leaves {left} of the {all} replicas of {name} that were in use", list(&names))
                    .cause(clause!("{name} has lost {lost} of its {all} replicas in use, and the rest become overloaded"))
            }
        }
    }

    fn ejected(&self, edge: Edge, unhealthy: u16, ready: u16) -> Phrase {
        let (name, callee) = self.ends(edge);
        let which = match unhealthy {
            1 if ready == 1 => "the only replica".into(),
            _ if unhealthy >= ready => format!("all {ready} replicas"),
            _ => format!("{unhealthy} of {ready} replicas"),
        };
        let Some(policy) = self.system.policy(edge) else {
            return say!("{name} ejects {which} of {callee}");
        };

        let reason = match (policy.check, &policy.eject) {
            (Some(_), None) => "failed health checks",
            (None, Some(_)) => "errors",
            _ => "errors or failed health checks",
        };
        let operations = &self.system.model.blocks[edge.to].operations;
        let probe = policy.probe.map(|index| {
            clause!("the health check runs the operation {}", operations[usize::from(index)].name)
        });
        let ejection = policy.eject.as_ref().map(|ejection| {
            clause!(
                "it ejects a replica for {} after {} in a row",
                duration(ejection.length),
                count(ejection.errors, "error")
            )
        });
        let fails = policy.all_unhealthy == AllUnhealthy::Fail && unhealthy >= ready;
        say!("{name} ejects {which} of {callee} after {reason}")
            .note(probe)
            .note(ejection)
            .note(fails.then(|| clause!("with all-unhealthy=fail, no call is made")))
            .cause(clause!(Clause::from(reason) => " eject {which} of {callee}"))
    }

    fn not_scaled_out(&self, block: BlockId, serving: usize, workers_wait: bool) -> Phrase {
        let (name, replicas) = (self.block(block), count(serving, "replica"));
        let Some((scaling, service)) = self.system.scaling(block).zip(self.system.service(block))
        else {
            return say!("{name} has {replicas}");
        };
        if serving >= scaling.bounds.most.into() {
            return say!("the autoscaler of {name} is at its maximum of {replicas}");
        }

        let pace = clause!(
            "its autoscaler decides every {}, and a new replica needs {} to start",
            duration(scaling.period),
            delay(service.lifecycle.start)
        );
        let is_blind = workers_wait && scaling.signal == Signal::Cpu;
        say!("{name} still has only {replicas} in service")
            .note(pace)
            .note(
                is_blind
                    .then(|| clause!("it goes by CPU utilisation, and waiting workers use no CPU")),
            )
            .cause(clause!("the autoscaler has not added replicas of {name} in time"))
    }
}
