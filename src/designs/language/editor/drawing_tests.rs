//! Designs that are drawn block by block and arrow by arrow, and the fields that are derived from them.

use pattern::editor::{Change, Part};

use super::{EDITOR, graph, read};
use crate::flow::{FlowEdit, RequestId};

const START: &str = "\
region eu zones=3
load users open 100/s
  do:
    90%: api.get
    10%: api.put
service api
  on get: work 5ms
  on put: work 5ms";

fn part(text: &str) -> Part {
    match text.split_once('>') {
        Some((from, to)) => Part::Edge(from.into(), to.into()),
        None => Part::Block(text.into()),
    }
}

/// An edit of the users' requests: `add search`, `rename 0 search`, `weigh 0 95%` or `remove 0`.
fn request_edit(gesture: &str) -> Option<FlowEdit> {
    let request = |index: &str| RequestId { load: "users".into(), index: index.parse().unwrap() };
    Some(match gesture.splitn(3, ' ').collect::<Vec<_>>()[..] {
        ["add", name] => FlowEdit::AddRequest { load: "users".into(), name: name.into() },
        ["rename", index, name] => FlowEdit::RenameRequest(request(index), name.into()),
        ["weigh", index, share] => FlowEdit::WeighRequest(request(index), share.into()),
        ["remove", index] => FlowEdit::RemoveRequest(request(index)),
        _ => return None,
    })
}

/// The start after some gestures: `+store db` adds, `api>db` connects, `-db` removes, and `db replicas=2` sets.
fn try_to_draw(gestures: &str) -> Result<String, String> {
    gestures.split("; ").try_fold(START.to_string(), |text, gesture| {
        let lines: Vec<&str> = text.lines().collect();
        if let Some(edit) = request_edit(gesture) {
            return Ok(super::flow::edit(&lines, &edit)?.join("\n"));
        }
        let change = match (gesture.split_at(1), gesture.split_once(' '), part(gesture)) {
            (("+", statement), ..) => Change::Add(statement.into(), None),
            (("-", gone), ..) => match part(gone) {
                Part::Block(name) => Change::Remove(name),
                Part::Edge(from, to) => Change::Disconnect(from, to),
            },
            (_, Some((name, setting)), _) => {
                let (key, value) = setting.split_once('=').unwrap();
                Change::Set {
                    part: part(name),
                    key: key.into(),
                    value: value.into(),
                    everywhere: false,
                }
            }
            (.., Part::Edge(from, to)) => Change::Connect(from, to),
            _ => panic!("{gesture} is no gesture"),
        };
        Ok((EDITOR.change)(&lines, &change)?.join("\n"))
    })
}

#[track_caller]
fn draw(gestures: &str) -> String {
    try_to_draw(gestures).unwrap_or_else(|sentence| panic!("{gestures}: {sentence}"))
}

#[track_caller]
fn assert_draws(gestures: &str, wanted: &str) {
    let text = draw(gestures) + "\n";
    assert!(text.contains(wanted), "{gestures}:\n{text}");
}

fn shares(gestures: &str) -> String {
    let flows = super::flow::flows(&draw(gestures).lines().collect::<Vec<_>>());
    pattern::view::join(flows.iter().map(|flow| format!("{}={}", flow.name, flow.share)), ",")
}

fn field(gestures: &str, name: &str, key: &str) -> Option<String> {
    let form = (EDITOR.form)(&draw(gestures).lines().collect::<Vec<_>>(), &part(name))?;
    form.settings.into_iter().find(|setting| setting.spec.key == key).map(|setting| setting.value)
}

#[test]
fn a_cache_is_in_front_of_its_store_in_any_order_of_drawing() {
    for (arrows, write) in [
        ("api>db; api>hot", "; write db"),
        ("api>hot; api>db", ""),
        ("api>hot; hot>db", ""),
        ("api>db; hot>db", "; write db"),
        ("db>api; db>hot", "; write db"),
        ("hot>db", "; write db"),
    ] {
        assert_draws(
            &format!("+store db; +cache hot; {arrows}"),
            &format!("on get: work 5ms; read db via hot{write}\n  on put: work 5ms\n"),
        );
    }
}

#[test]
fn a_worker_consumes_its_queue_in_any_order_of_drawing() {
    for arrows in [
        "+service worker; api>jobs; jobs>worker; worker>db",
        "+service worker; worker>db; jobs>worker; api>jobs",
        "jobs>db; api>jobs",
    ] {
        let gestures = format!("+broker jobs; +store db; {arrows}");
        assert_draws(&gestures, "service worker\n  on jobs.sent: work 5ms; write db\n");
        assert_draws(&gestures, "on get: work 5ms; publish jobs.sent\n  on put: work 5ms\n");
    }
}

#[test]
fn every_backend_of_a_balancer_gets_requests_until_it_is_removed() {
    let two = "+balancer lb; +service web; lb>web";
    assert_eq!(shares(two), "get=81%,put=9%,ask=10%");
    assert_draws(
        &format!("{two}; +service admin; lb>admin"),
        "balancer lb to=api,web,admin traffic=shared",
    );
    assert_draws(&format!("{two}; -web"), "10%: skip");
    assert_draws("+balancer outer; +balancer inner", "outer to=inner\nbalancer inner to=api");
    assert_eq!(draw("+balancer outer; +balancer inner; -inner; -outer"), START);
}

#[test]
fn users_who_call_nothing_can_be_connected_again() {
    assert_eq!(draw("-users>api; users>api; add put"), START);
    assert_draws("+balancer lb; -api; +balancer lb; users>lb", "do lb.ask\n");
    assert_draws("+balancer lb; +load more; -more>lb; more>api; more>lb", "20/s\n  do lb.get\n");
}

#[test]
fn an_arrow_between_any_two_kinds_makes_an_edge_or_names_the_obstacle() {
    let edges = |text: &str| graph::edges(&read(&text.lines().collect::<Vec<_>>()).unwrap());
    let mut refused = Vec::new();

    for (from, _) in EDITOR.kinds {
        for (to, _) in EDITOR.kinds {
            let blocks = format!("+{from} one; +{to} two");
            let before = edges(&draw(&blocks));
            if before.iter().any(|(from, to)| from != "users" && to != "api") {
                continue;
            }
            match try_to_draw(&format!("{blocks}; one>two")) {
                Ok(text) => {
                    assert!(edges(&text).len() > before.len(), "{text}");
                    draw(&format!("{blocks}; one>two; -one; -two"));
                }
                Err(_) => refused.push(format!("{from}>{to}")),
            }
        }
    }
    assert_eq!(
        refused.join(" "),
        "store>store store>external store>balancer cache>cache cache>broker cache>balancer \
         external>store external>broker external>external load>load"
    );
}

#[test]
fn the_shares_of_a_mix_always_add_up() {
    for (gestures, mix) in [
        ("weigh 0 95", "get=95%,put=5%"),
        ("weigh 1 0.5 %", "get=99.5%,put=0.5%"),
        ("weigh 0 100%; weigh 0 70%", "get=70%,put=30%"),
        ("remove 0", "put=100%"),
        ("add search; weigh 2 33%", "get=61%,put=6%,search=33%"),
        ("+balancer lb; rename 0 redirect", "redirect=90%,put=10%"),
    ] {
        assert_eq!(shares(gestures), mix);
    }
    for wrong in ["weigh 0 101", "weigh 0 most", "weigh 7 1", "rename 0 put"] {
        assert!(try_to_draw(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn zones_are_chosen_one_by_one() {
    assert_draws("api in-zones.1=off", "service api zone=eu-a,eu-c\n");
    assert_eq!(draw("api in-zones.1=off; api in-zones.1=on"), START);
    assert_eq!(field("-eu; api in-zones=2", "api", "in-zones").unwrap(), "main-a=on,main-b=on");
    assert!(try_to_draw("api in-zones.0=off; api in-zones.1=off; api in-zones.2=off").is_err());
}

#[test]
fn a_single_standby_gets_an_arbiter_to_fail_over() {
    for store in ["+store db", "+store db like=postgres"] {
        let state = |more: &str| field(&format!("{store}{more}"), "db", "auto-failover");
        assert_eq!(state(""), None);
        assert_eq!(state("; db replicas=2").unwrap(), "");
        assert_eq!(state("; db replicas=2; db auto-failover=on").unwrap(), "on");
        assert_eq!(state("; db replicas=3; db auto-failover=").unwrap(), "");
    }
}
