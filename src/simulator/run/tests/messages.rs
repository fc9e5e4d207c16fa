//! Tests actions on messages and links: copies, early deliveries, order, clogs and swizzles. Each
//! test checks what the action changes, and what it leaves alone.

use super::*;
use kernel::action::Order;

/// Messages with a latency so long that several are in flight: greetings are 30 to 50 ms apart.
fn crowded(seed: u64, order: Order) -> Setup {
    let latency = Latency::Fixed(Duration::millis(100));
    Setup {
        network: LinkSettings { latency, order, ..LinkSettings::default() },
        ..setup(seed, Vec::new())
    }
}

/// When a message and its copies were received.
fn deliveries(run: &Run, id: MessageId) -> Vec<(Time, u8)> {
    let same = |it: MessageId| (it.from, it.to, it.nth) == (id.from, id.to, id.nth);
    let of = |it: &&Record| {
        matches!(it.what, EventKind::Delivered { .. }) && it.message().is_some_and(same)
    };
    let records = run.records().iter().filter(of);
    records.map(|it| (it.at, it.message().map_or(0, |id| id.copy))).collect()
}

fn acted(at: Time, action: Action) -> Timed {
    Timed { at, action }
}

#[test]
fn a_copy_sets_out_now_and_takes_as_long_as_the_original() {
    let base = even(50, Vec::new());
    let (id, sent) = first_greeting(&base);
    let (arrival, later) = (sent + Duration::millis(20), sent + Duration::millis(5));
    let copy = MessageId { copy: 1, ..id };
    let twice = vec![
        acted(later, Action::Duplicate(id)),
        acted(later + Duration::millis(4), Action::Duplicate(copy)),
        acted(arrival + Duration::millis(10), Action::Duplicate(id)),
    ];
    let run = run_to(&Setup { actions: twice, ..base.clone() }, 100);
    let second = later + Duration::millis(20);
    assert_eq!(
        deliveries(&run, id),
        [(arrival, 0), (second, 1), (second + Duration::millis(4), 2)]
    );
    assert_eq!(run.notes(), ["has no such message in flight"]);
    assert_eq!(deliveries(&run_to(&base, 100), id), [(arrival, 0)]);
}

#[test]
fn copies_by_the_network_and_by_actions_have_different_ids() {
    let mut base = even(51, Vec::new());
    base.network.duplication = Ppm::ONE;
    let (id, sent) = first_greeting(&base);
    let original = MessageId { copy: 0, ..id };
    let run = run_to(
        &Setup { actions: vec![acted(sent + Duration(1), Action::Duplicate(original))], ..base },
        100,
    );
    let mut copies: Vec<u8> = deliveries(&run, id).iter().map(|(_, copy)| *copy).collect();
    copies.sort();
    assert_eq!(copies, [0, 1, 2]);
}

#[test]
fn an_early_delivery_happens_once_at_that_time() {
    let base = even(52, Vec::new());
    let (id, sent) = first_greeting(&base);
    let soon = sent + Duration::millis(3);
    let deliver = acted(soon, Action::Deliver(id));
    let run = run_to(&Setup { actions: vec![deliver.clone()], ..base.clone() }, 100);
    assert_eq!(deliveries(&run, id), [(soon, 0)]);
    // This works for every message, even if it would have been lost on a cut link.
    let cut = acted(sent, Action::Cut(vec![Link { from: id.from, to: id.to, both: false }]));
    let doomed = |actions| run_to(&Setup { actions, ..base.clone() }, 100);
    assert_eq!(deliveries(&doomed(vec![cut.clone()]), id), []);
    assert_eq!(deliveries(&doomed(vec![cut, deliver.clone()]), id), [(soon, 0)]);
    // A node that is down or paused does not receive it any sooner.
    let pause = acted(sent, Action::Pause(vec![id.to]));
    let resume = acted(sent + Duration::millis(40), Action::Resume(vec![id.to]));
    let paused = doomed(vec![pause, deliver.clone(), resume]);
    assert_eq!(deliveries(&paused, id), [(sent + Duration::millis(40), 0)]);
    let down = doomed(vec![acted(sent, Action::Crash(vec![id.to])), deliver.clone()]);
    assert_eq!(deliveries(&down, id), []);
    // Only messages in flight can be delivered.
    let late = acted(sent + Duration::millis(20), Action::Deliver(id));
    assert_eq!(doomed(vec![late]).notes(), ["has no such message in flight"]);
}

/// The numbers of the messages from n0 to n1, in the order in which they were received.
fn order_of_arrival(run: &Run) -> Vec<u32> {
    let of = |it: &Record| match it.what {
        EventKind::Delivered { from, nth, copy: 0, .. } if (from, it.node) == (N[0], N[1]) => {
            Some(nth)
        }
        _ => None,
    };
    run.records().iter().filter_map(of).collect()
}

#[test]
fn messages_overtake_each_other_unless_the_link_is_fifo() {
    let wide = Latency::Uniform(Duration::millis(1), Duration::millis(300));
    let of = |order| {
        let network = LinkSettings { latency: wide, order, ..LinkSettings::default() };
        order_of_arrival(&run_to(&Setup { network, ..setup(53, Vec::new()) }, 2_000))
    };
    let (any, fifo) = (of(Order::Any), of(Order::Fifo));
    assert!(any.len() > 20 && !any.is_sorted());
    assert!(fifo.len() > 20 && fifo.is_sorted());
}

#[test]
fn a_delay_on_a_link_that_keeps_the_order_delays_what_follows() {
    let with = |order, delay: bool| {
        let base = crowded(54, order);
        let (id, sent) = first_greeting(&base);
        let actions =
            vec![acted(sent + Duration::millis(90), Action::Delay(id, Duration::millis(70)))];
        if delay { run_to(&Setup { actions, ..base }, 600) } else { run_to(&base, 600) }
    };
    let arrivals = |run: &Run| {
        let greeting = |it: &Record| match it.what {
            EventKind::Delivered { from, nth, kind: 0, .. } if from == N[0] => Some((nth, it.at)),
            _ => None,
        };
        run.records().iter().filter_map(greeting).collect::<Vec<_>>()
    };
    let (calm, any) = (arrivals(&with(Order::Fifo, false)), arrivals(&with(Order::Any, true)));
    let fifo = arrivals(&with(Order::Fifo, true));
    assert!(!any.is_sorted() && calm.is_sorted() && fifo.is_sorted());
    let late = calm[0].1 + Duration::millis(70);
    assert_eq!(fifo[0], (calm[0].0, late));
    // A message that would have overtaken it comes directly after it; later ones are not affected.
    assert_eq!(fifo[1], (calm[1].0, late + Duration(1)));
    assert_eq!(fifo.last(), calm.last());
}

#[test]
fn an_early_delivery_keeps_the_order_of_a_fifo_link() {
    let with = |order| {
        let base = crowded(55, order);
        let (id, sent) = first_greeting(&base);
        let next = MessageId { nth: id.nth + 1, ..id };
        let actions = vec![acted(sent + Duration::millis(95), Action::Deliver(next))];
        let run = run_to(&Setup { actions, ..base }, 300);
        let by_hand = deliveries(&run, next)[0].0 == sent + Duration::millis(95);
        (by_hand, run.notes().len())
    };
    assert_eq!(with(Order::Any), (true, 0));
    assert_eq!(with(Order::Fifo), (false, 1));
}

/// The deliveries from or to a node between two times: sender, number, and time.
fn traffic(run: &Run, node: NodeId, from: u64, to: u64) -> Vec<(MessageId, Time)> {
    let within = Time(from * 1_000)..Time(to * 1_000);
    let of = |it: &&Record| {
        let touches = |id: MessageId| id.from == node || id.to == node;
        matches!(it.what, EventKind::Delivered { .. })
            && within.contains(&it.at)
            && it.message().is_some_and(touches)
    };
    let records = run.records().iter().filter(of);
    records.filter_map(|it| Some((it.message()?, it.at))).collect()
}

#[test]
fn what_a_clogged_node_sends_and_is_sent_waits_and_comes_in_the_order_it_arrived() {
    let base = run_to(&even(56, Vec::new()), 400);
    let actions = vec![at(100, Action::Clog(vec![N[1]])), at(200, Action::Unclog(vec![N[1]]))];
    let setup = even(56, actions);
    let run = run_to(&setup, 400);
    assert_eq!(traffic(&run, N[1], 100, 200), []);
    let handed: Vec<MessageId> =
        traffic(&run, N[1], 200, 201).iter().map(|(id, _)| *id).take(4).collect();
    let arrived: Vec<MessageId> =
        traffic(&base, N[1], 100, 200).iter().map(|(id, _)| *id).take(4).collect();
    assert_eq!(handed, arrived);
    assert!(run.records().iter().all(|it| !matches!(it.what, EventKind::Lost { .. })));
    // Other nodes are not affected.
    assert_eq!(traffic(&run, N[3], 100, 200), traffic(&base, N[3], 100, 200));
    let frame = run_to(&setup, 199).frame();
    assert_eq!(frame.clogged, [N[1]]);
    let held: Vec<_> = frame.flights.iter().filter(|flight| flight.held).collect();
    assert!(held.len() >= 4);
    assert!(held.iter().all(|it| it.due <= frame.now && it.doom.is_none()));
    assert!(frame.flights.iter().all(|it| it.held || it.due > frame.now));
}

#[test]
fn held_messages_can_still_be_dropped_delivered_delayed_and_doubled() {
    let base = even(57, Vec::new());
    let (id, sent) = first_greeting(&base);
    let held = |action: Action| {
        let moment = |millis| sent + Duration::millis(millis);
        let actions = vec![
            acted(sent, Action::Clog(vec![id.to])),
            acted(moment(25), action),
            acted(moment(60), Action::Heal(Vec::new())),
        ];
        let run = run_to(&Setup { actions, ..base.clone() }, 200);
        assert!(run.notes().is_empty());
        let since = |(at, copy): (Time, u8)| (at.since(sent).0 / 1_000, copy);
        deliveries(&run, id).into_iter().map(since).collect::<Vec<_>>()
    };
    assert_eq!(held(Action::Heal(vec![Link { from: N[2], to: N[3], both: true }])), [(60, 0)]);
    assert_eq!(held(Action::Drop(id)), []);
    assert_eq!(held(Action::Deliver(id)), [(25, 0)]);
    assert_eq!(held(Action::Delay(id, Duration::millis(50))), [(75, 0)]);
    assert_eq!(held(Action::Delay(id, Duration::millis(10))), [(60, 0)]);
    assert_eq!(held(Action::Duplicate(id)), [(60, 0), (60, 1)]);
    // A node that is down when it is unclogged receives nothing.
    assert_eq!(held(Action::Crash(vec![id.to])), []);
}

#[test]
fn clogging_twice_says_so() {
    let actions = vec![
        at(10, Action::Unclog(vec![N[0]])),
        at(20, Action::Clog(vec![N[0], N[1]])),
        at(30, Action::Clog(vec![N[0]])),
    ];
    let run = run_to(&setup(58, actions), 40);
    assert_eq!(run.notes(), ["has no messages held", "already has its messages held"]);
}

#[test]
fn a_swizzle_clogs_in_the_first_half_and_has_unclogged_everything_at_its_end() {
    let swizzle = at(100, Action::Swizzle(vec![N[0], N[1], N[2]], Duration::secs(2)));
    let moments = |run: &Run| {
        let of = |it: &&Record| matches!(it.what, EventKind::Clogged | EventKind::Unclogged);
        run.records().iter().filter(of).copied().collect::<Vec<Record>>()
    };
    let mut orders = Vec::new();
    for seed in 0..10 {
        let run = run_to(&even(seed, vec![swizzle.clone()]), 2_100);
        let steps = moments(&run);
        assert_eq!(steps.len(), 6);
        let half = Time(1_100_000);
        let (on, off): (Vec<Record>, Vec<Record>) =
            steps.iter().partition(|it| it.what == EventKind::Clogged);
        assert!(on.iter().all(|it| it.at <= half) && off.iter().all(|it| it.at >= half));
        let swizzled =
            |it: &Record| matches!(run.records()[it.cause.index()].what, EventKind::Acted(0));
        assert!(steps.iter().all(swizzled));
        assert_eq!(run.frame().clogged, []);
        assert!(run.frame().flights.iter().all(|it| !it.held));
        assert!(run.records().iter().all(|it| !matches!(it.what, EventKind::Lost { .. })));
        orders.push(steps.iter().map(|it| it.node).collect::<Vec<NodeId>>());
    }
    assert!(orders.iter().any(|order| *order != orders[0]), "every seed has the same order");
    assert!(orders.iter().any(|order| order[..3] != order[3..]), "they are unclogged in order");
    // Healing everything ends the swizzle early.
    let run = run_to(&even(0, vec![swizzle, at(1_100, Action::Heal(Vec::new()))]), 2_100);
    assert!(moments(&run).iter().all(|it| it.at <= Time(1_100_000)));
    assert_eq!(run.frame().clogged, []);
}
