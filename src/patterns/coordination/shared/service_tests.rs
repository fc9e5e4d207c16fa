//! Tests the service and its clients with a small pattern: a counter that clients increase once, and
//! wait for.

use super::connection::{Connection, SessionEvent};
use super::service::{
    Answer, Command, DiskOf, MessageOf, Request, Server, Session, SessionConfig, Store, Timer,
};
use kernel::action::{Action, Link, LinkChange, Timed};
use kernel::dist::Latency;
use kernel::ids::Seed;
use pattern::prelude::*;
use run::Run;
use run::Sim;
use run::entry::Setup;
use run::frame::PropertyStatus;

params! {
    /// The parameters.
    pub struct Counting {}
    safeguards {}
}

/// The counter.
#[derive(Clone, Debug, Default, Hash)]
pub struct Count(u32);

/// Each session adds one. A question is answered when the counter has reached a number.
impl Store for Count {
    type Change = ();
    type Question = u32;
    type Reply = u32;

    fn change(&mut self, _: u32, _: Session, (): ()) -> u32 {
        self.0 += 1;
        self.0
    }

    fn answer(&self, number: &u32) -> Option<u32> {
        (self.0 >= *number).then_some(self.0)
    }

    fn close(&mut self, _: u32, _: Session) {
        self.0 += 100;
    }
}

type Message = MessageOf<Count>;
type Disk = DiskOf<Count>;
type Audit = (u32, Vec<Session>);

kinds! {
    pub enum Kind of Message {
        /// Between servers.
        Message::Server(_) => Server, Dot, Quiet;
        /// To a server.
        Message::Request(..) => Request, Wedge, Trying;
        /// The session is over.
        Message::Answer(_, Answer::Expired) => Expired, BarredRing, Bad;
        /// To a client.
        Message::Answer(..) => Answer, Ring, Good;
    }
}

states! { enum State { Up: Quiet at (50, 50); } moves {} }

roles! {
    SERVER = Role { prefix: "s", diagram: State::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: State::DIAGRAM, ..Role::CLIENT };
}

properties! {
    const PROPERTIES: [Property<Counting>];

    /// A client stops to count on its session before that ends
    "stops-in-time" from "this test": always(stops_in_time);
}

/// Compares what clients believe with the sessions in the longest committed log.
fn stops_in_time(
    _: &Counting,
    (applied, open): &mut Audit,
    cluster: &Cluster<Counting>,
    id: NodeId,
) -> Verdict {
    if let Some(Node::Server(server)) = cluster.node(id)
        && server.replica.applied > *applied
    {
        *applied = server.replica.applied;
        *open = server.sessions.iter().map(|it| it.holder).collect();
    }
    let mistaken = cluster.ids().find(|id| match cluster.node(*id) {
        Some(Node::Client(it, told)) => {
            !told.is_empty() && it.until > cluster.now && !open.contains(&it.session)
        }
        _ => false,
    });
    cluster.violation_if(mistaken, |id| format!("{} counts on its session", cluster.name(id)))
}

const INFO: Info =
    Info { id: "counting", roles: ROLES, messages: Kind::ALL, timers: Timer::ALL, ..Info::EMPTY };

const TERMS: SessionConfig = SessionConfig { servers: 3, heartbeat: ms(50), length: secs(1) };

/// A node.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A server.
    Server(Server<Count>),
    /// A client, and what it was told.
    Client(Connection<(), u32>, Vec<u32>),
}

impl Node {
    fn boot(cx: &mut Context<Counting>) -> Node {
        let Context { disk, cx, .. } = cx;
        if cx.role() == SERVER {
            return Node::Server(Server::boot(TERMS, disk, cx));
        }
        // The second client comes later.
        let after = ms(100) + secs(2) * cx.index().into();
        Node::Client(Connection::open(1, NodeId(0), after, TERMS, cx), Vec::new())
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Counting>) {
        let Context { disk, cx, .. } = cx;
        match (self, message) {
            (Node::Server(server), message) => server.on_message(disk, from, message, cx),
            (Node::Client(connection, told), Message::Answer(session, answer)) => {
                let interval = Duration(TERMS.length.0 / 3);
                match connection.on_answer(interval, from, session, answer, cx) {
                    Some(SessionEvent::Opened) => {
                        connection.request(Request::Command(Command::Change(())), cx)
                    }
                    Some(SessionEvent::Reply(count)) => {
                        told.push(count);
                        connection.settle();
                        if count == 1 {
                            connection.request(Request::Question(2), cx);
                        }
                    }
                    Some(SessionEvent::Expired) | None => {}
                }
            }
            (Node::Client(..), _) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Counting>) {
        let Context { disk, cx, .. } = cx;
        match self {
            Node::Server(server) => server.on_timer(disk, cx),
            Node::Client(connection, _) if timer == Timer::Request => connection.on_request_due(cx),
            Node::Client(..) => {}
        }
    }
}

impl Pattern for Counting {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: PROPERTIES,
    }

    fn topology(&self) -> Vec<u16> {
        vec![3, 2]
    }

    fn state(&self, _: &Node) -> u8 {
        State::Up as u8
    }

    fn view(&self, node: &Node, _: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Server(server) => {
                view.field("sessions", server.sessions.len());
                view.field("count", server.store.0);
            }
            Node::Client(_, told) => view.field("told", join(told, " ")),
        }
        view
    }
}

/// What a node shows after this many seconds, if these actions happen.
fn shown(node: u16, seconds: u64, actions: &[(u64, Action)]) -> String {
    let at =
        |(at, action): &(u64, Action)| Timed { at: Time::ZERO + ms(*at), action: action.clone() };
    let setup = Setup { actions: actions.iter().map(at).collect(), ..Setup::default() };
    let mut run = Run::start(Counting::default(), &setup).expect("it starts");
    run.seek(Time::ZERO + secs(seconds)).expect("nothing runs away");
    let values = run.node(NodeId(node)).view.fields;
    join(values.iter().map(|it| &it.value), ", ")
}

#[test]
fn sessions_and_what_they_wait_for_outlive_the_leading_server() {
    // The first client waits for the second one, which comes after two seconds.
    let crash = [(1_000, Action::Crash(vec![NodeId(0)]))];
    for actions in [&[][..], &crash] {
        assert_eq!(shown(3, 5, actions), "1 2");
        assert_eq!(shown(2, 5, actions), "2, 2");
    }
}

#[test]
fn a_session_ends_when_its_client_has_gone_for_its_length() {
    let crash = [(3_000, Action::Crash(vec![NodeId(3)]))];
    assert_eq!(shown(1, 3, &crash), "2, 2");
    assert_eq!(shown(1, 5, &crash), "1, 102");
}

#[test]
fn a_client_stops_in_time_however_long_its_messages_take() {
    let mut ended = 0;
    for seed in 0..300 {
        // Between the first client and all servers, because it would move to one that responds in time.
        let latency = Some(Latency::Uniform(ms(1), ms(600)));
        let slow = |server| {
            let link = Link { from: NodeId(3), to: NodeId(server), both: true };
            let action = Action::Shape(link, LinkChange { latency, ..LinkChange::default() });
            Timed { at: Time::ZERO + ms(300), action }
        };
        let actions = (0..3).map(slow).collect();
        let setup = Setup { seed: Seed(seed), actions, ..Setup::default() };
        let mut run = Run::start(Counting::default(), &setup).expect("it starts");
        run.seek(Time::ZERO + secs(10)).expect("nothing runs away");
        assert_eq!(run.properties()[0].status, PropertyStatus::Holds, "seed {seed}");
        ended += u32::from(run.node(NodeId(1)).view.fields[0].value == "1");
    }
    assert!((50..300).contains(&ended), "{ended} sessions have ended");
}

#[test]
fn without_a_majority_nothing_is_answered() {
    let crash = [(1_000, Action::Crash(vec![NodeId(0), NodeId(1)]))];
    assert_eq!(shown(3, 5, &crash), "1");
    assert_eq!(shown(2, 5, &crash), "1, 1");
}

/// A client counts on its session for two thirds of its length, and on a clock that may be a fifth
/// slower than right. A fifth faster, the server's clock has not shown the whole length by then.
#[test]
fn a_client_stops_before_the_service_lets_another_one_in() {
    let usable = super::connection::usable(secs(3));
    assert!(usable.0 * 10 / 8 <= secs(3).0 * 10 / 12);
}
