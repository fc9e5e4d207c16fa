//! Carries out the faults of single steps ([`language::step_fault`]), between a node and the network.
//!
//! A fault waits until the node takes its step, aims at that call or delivery, and strikes one of its messages. Every
//! replica has the input, so the first to aim tells the others.

use std::collections::BTreeMap;

use kernel::ids::NodeId;
use language::step_fault::{Mishap, StepFault, operation_name};
use pattern::telemetry::Effect;

use super::calls::{Outgoing, Owner};
use super::context::Context;
use super::message::Message;
use super::slots::Handle;
use super::timers::Timer;
use crate::blocks::Event;
use crate::blocks::broker::Delivery;
use crate::input::Input;

/// A step that no request reaches must not cost more and more memory.
const TASKS_MAX: usize = 4_096;

#[derive(Clone, Debug, Default, Hash)]
pub struct StepFaults {
    waiting: Vec<Waiting>,
    aimed: Vec<(Target, Mishap)>,
    /// The delayed messages by their timers, each with its receiver or, if it is a delivery, its sender.
    held: BTreeMap<u32, (NodeId, Message)>,
    /// Whether the process is to die at the end of this event.
    pub is_crash_due: bool,
}

#[derive(Clone, Debug, Hash)]
struct Waiting {
    fault: StepFault,
    /// How often each task has made its call. Those that began earlier may be past the step, and are left alone.
    calls: BTreeMap<u32, u16>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Target {
    Request(Handle),
    Response(Handle),
    /// That of the delivery with this serial number.
    Acknowledgement(u32),
}

impl StepFaults {
    #[inline]
    pub fn are_aimed(&self) -> bool {
        !self.aimed.is_empty()
    }

    fn take(&mut self, target: Target) -> Option<Mishap> {
        let index = self.aimed.iter().position(|(own, _)| *own == target)?;
        Some(self.aimed.remove(index).1)
    }
}

impl Context<'_, '_> {
    /// The node begins to serve one of its operations.
    pub fn watch_task(&mut self, task: Handle, operation: &str) {
        for Waiting { fault, calls } in &mut self.common.step_faults.waiting {
            if fault.step.within.as_ref().is_none_or(|name| name == operation) {
                calls.insert(task.serial, 0);
                if calls.len() > TASKS_MAX {
                    calls.pop_first();
                }
            }
        }
    }

    /// The node begins a call.
    pub fn watch_call(&mut self, call: Handle, out: &Outgoing) {
        if self.common.step_faults.waiting.is_empty() || out.origin.is_probe() {
            return;
        }
        let callee = self.callee(out.edge);
        let operation = operation_name(callee, out.body.kind());
        let is_due = |Waiting { fault, calls }: &mut Waiting| match out.owner {
            _ if (&callee.name, operation) != (&fault.step.peer, Some(&fault.step.operation)) => {
                false
            }
            Owner::Task(task, _) | Owner::Aside(task) => {
                calls.get_mut(&task.serial).is_some_and(|count| {
                    *count += 1;
                    *count == fault.step.nth
                })
            }
            _ => fault.step.nth == 1,
        };

        let due = Vec::from_iter(self.common.step_faults.waiting.extract_if(.., is_due));
        for Waiting { fault, .. } in due {
            let target = match fault.mishap {
                Mishap::LoseRequest | Mishap::Delay(_) => Target::Request(call),
                Mishap::LoseResponse | Mishap::Crash => Target::Response(call),
            };
            self.common.step_faults.aimed.push((target, fault.mishap));
            self.announce(fault, out.origin.request, Some(call));
        }
    }

    /// Whether the block gets an event. The timer of a delayed delivery is replaced by that delivery.
    #[inline]
    pub fn lets_through(&mut self, event: &mut Event) -> bool {
        let faults = &mut self.common.step_faults;
        match &*event {
            Event::Input(Input::Step(fault)) => {
                faults.waiting.push(Waiting { fault: fault.clone(), calls: BTreeMap::new() });
            }
            Event::Message(_, Message::Struck(fault)) => {
                faults.waiting.retain(|waiting| waiting.fault != **fault);
            }
            Event::Timer(Timer::Delayed(serial)) => match faults.held.remove(serial) {
                Some((broker, delivery @ Message::Deliver(_))) => {
                    *event = Event::Message(broker, delivery);
                    return true;
                }
                Some((callee, request)) => self.kernel.send(callee, request),
                None => {}
            },
            Event::Message(_, Message::Response { call, result, .. }) if faults.are_aimed() => {
                let Some(mishap) = faults.take(Target::Response(*call)) else { return true };
                if mishap == Mishap::Crash {
                    faults.is_crash_due = true;
                    self.trace_end(*call, result);
                }
            }
            Event::Message(broker, Message::Deliver(delivery)) if !faults.waiting.is_empty() => {
                return self.lets_delivery_through(*broker, delivery);
            }
            _ => return true,
        }
        false
    }

    /// What the network gets of a message.
    #[cold]
    pub(super) fn strike_outgoing(&mut self, to: NodeId, message: Message) -> Option<Message> {
        let target = match &message {
            Message::Request(request) => Target::Request(request.call),
            Message::Acknowledge(own) => Target::Acknowledgement(own.receipt.serial),
            _ => return Some(message),
        };
        match self.common.step_faults.take(target) {
            Some(mishap) => self.withhold(to, message, mishap),
            None => return Some(message),
        }
        None
    }

    fn lets_delivery_through(&mut self, broker: NodeId, delivery: &Delivery) -> bool {
        let (model, block) = (self.model, self.block);
        let sender = model.block_of(broker);
        let mut events = delivery.batches.iter().flat_map(|(receipt, events)| {
            events.iter().map(|event| (receipt.serial, event.origin.request, event.topic))
        });
        let waiting = &mut self.common.step_faults.waiting;
        let struck = events.find_map(|(serial, request, topic)| {
            let name = (&sender.name, &sender.operations[usize::from(topic)].name);
            let index = waiting.iter().map(|own| &own.fault.step).position(|step| {
                name == (&step.peer, &step.operation) && step.is_delivery(block, model)
            })?;
            Some((serial, request, waiting.remove(index).fault))
        });

        let Some((serial, request, fault)) = struck else { return true };
        let mishap = fault.mishap;
        self.announce(fault, request, None);
        if matches!(mishap, Mishap::LoseRequest | Mishap::Delay(_)) {
            self.withhold(broker, Message::Deliver(delivery.clone()), mishap);
            return false;
        }
        self.common.step_faults.aimed.push((Target::Acknowledgement(serial), mishap));
        true
    }

    fn withhold(&mut self, peer: NodeId, message: Message, mishap: Mishap) {
        self.common.step_faults.is_crash_due |= mishap == Mishap::Crash;
        if let Mishap::Delay(time) = mishap {
            let serial = self.next_serial();
            self.common.step_faults.held.insert(serial, (peer, message));
            self.add_timer(Timer::Delayed(serial), time);
        }
    }

    fn announce(&mut self, fault: StepFault, request: u32, call: Option<Handle>) {
        self.kernel.note(format_args!("a fault strikes request {request}: {fault}"));
        self.trace_step(request, call, Effect::Struck);
        let me = self.me();
        for replica in self.block.ids().filter(|node| *node != me) {
            self.kernel.send(replica, Message::Struck(Box::new(fault.clone())));
        }
    }
}
