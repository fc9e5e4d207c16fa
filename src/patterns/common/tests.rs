//! Tests the parts that need a world with a small pattern: a client sends requests at intervals,
//! waits for one answer at a time, and traces its work. The server has a lease that nobody renews.

use super::client::Requests;
use super::context::Context;
use super::lease::{Lease, watch};
use super::spans::{SpanContext, Spans};
use kernel::action::{Action, Timed};
use kernel::clock::{ClockChange, Offset};
use kernel::record::EventKind;
use kernel::span::SpanStatus;
use pattern::prelude::*;
use pattern::value::Value;
use run::Run;
use run::Sim;
use run::entry::{Setup, configure};

params! {
    /// The parameters.
    pub struct Small {
        /// How often the client asks for something.
        every: Duration = ms(100), "Every", in Duration::ZERO..=secs(60);
    }
    safeguards {}
}

messages! {
    /// A message.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// The client asks for something.
        Request(u32, SpanContext) = "Request", Wedge, Trying;
        /// The server answers.
        Response(u32) = "Response", Ring, Good;
    }
}

timers! {
    pub enum Timer {
        Workload = "next request";
        Lease = "lease";
    }
}

metrics! { enum Metric { Running = "runs for", "ms"; } }

states! { enum State { Up: Quiet at (50, 50); } moves {} }

roles! {
    CLIENT = Role { diagram: State::DIAGRAM, ..Role::CLIENT };
    SERVER = Role { diagram: State::DIAGRAM, ..Role::NODE };
}

const INFO: Info = Info {
    id: "small",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    workload: "every=0ms",
    ..Info::EMPTY
};

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    requests: Requests<u32, (u32, Spans)>,
    /// How many requests it has been given.
    given: u32,
    /// The lease of the server.
    lease: Option<Lease<()>>,
}

impl Client {
    fn start_next(&mut self, ctx: &mut Context<Small>) {
        let Some(number) = self.requests.start_next() else { return };
        let mut spans = Spans::begin(ctx.cx, Some(number), format_args!("request {number}"));
        spans.step(ctx.cx, "attempt");
        ctx.cx.send(NodeId(1), Message::Request(number, spans.context()));
        self.requests.wait((number, spans));
    }
}

impl Pattern for Small {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Small>] = Small::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Small>] = Small::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Small>] = &[];
    const INPUTS: &'static [InputSpec] = &[];

    type Node = Client;
    type Disk = ();
    type Msg = Message;
    type Timer = Timer;
    type Input = ();
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![1, 1]
    }

    fn boot(&self, (): &mut (), cx: &mut Cx<Small>) -> Client {
        let mut node = Client::default();
        if cx.role() == CLIENT {
            cx.set_staggered(Timer::Workload, self.every);
        } else {
            SpanContext::begin(cx, 9, "boot").close(cx, Tone::Good);
            node.lease = Some(Lease::new((), cx.now(), Some(ms(300))));
            watch(&mut node.lease, cx.now(), Timer::Lease, cx);
        }
        node
    }

    fn on_message(
        &self,
        node: &mut Client,
        disk: &mut (),
        from: NodeId,
        message: Message,
        cx: &mut Cx<Small>,
    ) {
        match message {
            Message::Request(number, context) => {
                context.open(cx, "serve").close(cx, Tone::Good);
                cx.send(from, Message::Response(number));
            }
            Message::Response(number) => {
                cx.measure_since(Metric::Running, Time::ZERO);
                if let Some((_, mut spans)) = node.requests.end_if(|(it, _)| *it == number) {
                    spans.end(cx, Tone::Good);
                }
                node.start_next(&mut Context::new(self, disk, cx));
            }
        }
    }

    fn on_timer(&self, node: &mut Client, disk: &mut (), timer: Timer, cx: &mut Cx<Small>) {
        if timer == Timer::Lease {
            if watch(&mut node.lease, cx.now(), Timer::Lease, cx) {
                cx.note("the lease is over");
            }
            return;
        }
        cx.set_timer(Timer::Workload, self.every);
        cx.workload("ask");
        // Two at a time, so that the second queues.
        for _ in 0..2 {
            node.given += 1;
            node.requests.push(node.given);
        }
        node.start_next(&mut Context::new(self, disk, cx));
    }

    fn state(&self, _: &Client) -> u8 {
        State::Up as u8
    }

    fn view(&self, node: &Client, (): &()) -> NodeView {
        let mut view = NodeView::default();
        view.field("requests", node.given);
        view
    }
}

fn run(every: Duration) -> Run {
    run_with(every, Vec::new())
}

fn run_with(every: Duration, actions: Vec<Timed>) -> Run {
    let setup = Setup { params: vec![("every", Value::Span(every))], actions, ..Setup::default() };
    let pattern = configure::<Small>(&setup).expect("the parameters are in order");
    let mut run = Run::start(pattern, &setup).expect("it starts");
    run.seek(Time::ZERO + secs(1)).expect("nothing runs away");
    run
}

#[test]
fn a_workload_begins_within_its_first_interval_and_goes_on_every_interval() {
    let run = run(ms(100));
    let times: Vec<Time> =
        run.workload().iter().map(|it| run.records()[it.record.index()].at).collect();
    assert_eq!(times.len(), 10);
    assert!(times[0] <= Time::ZERO + ms(100));
    assert!(times.windows(2).all(|pair| pair[1].since(pair[0]) == ms(100)));
}

#[test]
fn an_interval_of_zero_is_no_workload() {
    assert!(run(Duration::ZERO).workload().is_empty());
}

#[test]
fn a_request_its_attempt_and_the_servers_work_are_one_trace() {
    let run = run(ms(600));
    // The first span is the server's.
    let spans = &run.spans()[1..];
    // The second request begins when the first is over.
    let names: Vec<&str> = spans.iter().map(|span| span.name.as_str()).collect();
    let each = |number| [format!("request {number}"), "attempt".into(), "serve".into()];
    assert_eq!(names[..6], [each(1), each(2)].concat());
    let parents: Vec<_> = spans[..3].iter().map(|span| span.parent.map(|it| it.0)).collect();
    assert_eq!(parents, [None, Some(1), Some(2)]);
    assert!(spans[..6].iter().all(|it| matches!(it.closed, Some((_, SpanStatus::Ok)))));
    assert_eq!((spans[0].node, spans[2].node), (NodeId(0), NodeId(1)));
    assert!(spans[..3].iter().all(|span| span.trace == 1));
}

#[test]
fn a_trace_begins_with_a_span_without_a_parent() {
    let run = run(Duration::ZERO);
    let spans = run.spans();
    assert_eq!((spans.len(), spans[0].trace, spans[0].parent), (1, 9, None));
    assert!(spans[0].name == "boot" && matches!(spans[0].closed, Some((_, SpanStatus::Ok))));
}

#[test]
fn times_are_measured_in_milliseconds() {
    let run = run(ms(100));
    let measured = run.records().iter().filter_map(|record| match record.what {
        EventKind::Measured { value, .. } => Some((record.at.0 / 1_000, u64::from(value))),
        _ => None,
    });
    let measured: Vec<(u64, u64)> = measured.collect();
    assert!(measured.len() > 10 && measured.iter().all(|(at, value)| at == value), "{measured:?}");
}

#[test]
fn a_lease_ends_by_the_clock_even_if_that_was_set_back() {
    let end = |actions| {
        let run = run_with(Duration::ZERO, actions);
        let noted = run.records().iter().filter(|it| matches!(it.what, EventKind::Noted(_)));
        noted.map(|it| it.at).collect::<Vec<Time>>()
    };
    assert_eq!(end(Vec::new()), [Time::ZERO + ms(300)]);
    let back = ClockChange { offset: Some(Offset(-200_000)), drift: None };
    let action = Action::Clock(NodeId(1), back);
    assert_eq!(end(vec![Timed { at: Time::ZERO + ms(100), action }]), [Time::ZERO + ms(500)]);
}
