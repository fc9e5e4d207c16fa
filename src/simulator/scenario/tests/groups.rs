//! Actions on groups of nodes.

use kernel::lists::distinct;
use proptest::prelude::*;

use super::shop::{NODES, SHOP, parse, read};
use crate::Scenario;
use kernel::action::{Action, Link, LinkChange, Ppm};
use kernel::ids::NodeId;
use kernel::time::Time;
use run::syntax;

const HEAD: &str = "faultline 3\npattern shop\n";

/// The actions of a line without groups, and the line as it is printed.
fn expand(line: &str) -> (String, String) {
    let scenario = read(&format!("{HEAD}at 1s {line}"));
    let (names, actions) = (scenario.names().unwrap(), &scenario.setup.actions);
    let plain: Vec<_> = actions.iter().map(|it| syntax::write(&it.action, &names)).collect();
    let printed: Vec<_> = scenario.write_actions(actions).into_iter().map(|it| it.1).collect();
    (plain.join("; "), printed.join("; "))
}

#[test]
fn groups_stand_for_their_nodes_and_come_back_as_typed() {
    for (line, nodes) in [
        ("crash api", "crash api0 api1 api2"),
        ("pause db users api-v2 api1", "pause db0 db1 users api-v2-0 api-v2-1 api1"),
        ("restart zone b", "restart api1 api-v2-1"),
        ("wipe db1 db0", "wipe db1 db0"),
        ("slow region us by 5ms", "slow db1 svc1 v2-db svc3 by s0 by 5ms"),
        ("slow db by by 5ms", "slow db0 db1 by by 5ms"),
        ("partition api | db", "partition api0 api1 api2 | db0 db1"),
        ("cut users>db", "cut users>db0 users>db1"),
        ("heal api-v2-users", "heal api-v2-0-users api-v2-1-users"),
        ("cut api-api", "cut api0-api1 api0-api2 api1-api2"),
        ("cut zone b -> users", "cut api1>users api-v2-1>users"),
        ("link db>users loss=1%", "link db0>users loss=1%; link db1>users loss=1%"),
        ("input db latency 3s", "input db0 latency 3s; input db1 latency 3s"),
        ("deploy db", "input db0 deploy; input db1 deploy"),
        ("scale users to 6", "input users scale to 6"),
        ("heal", "heal"),
    ] {
        assert_eq!(expand(line), (nodes.into(), line.into()));
    }
}

#[test]
fn each_action_has_one_canonical_form() {
    for (typed, printed) in [
        ("crash api0..api2", "crash api"),
        ("crash users api api-v2 db0", "crash region eu"),
        ("crash zone c", "crash db"),
        ("cut off db", "isolate db"),
        ("isolate api1", "isolate api1"),
        ("isolate zone a", "isolate zone a"),
        ("isolate region us", "partition region eu | region us"),
        ("cut api -> db api→users", "cut api>db api>users"),
        ("cut api->db", "cut api>db"),
        ("cut zone a - zone b", "cut zone a <-> zone b"),
        ("cut api-v2 <-> db", "cut api-v2 <-> db"),
        ("cut api <-> v2-db", "cut api-v2-db"),
        ("input api deploy", "deploy api"),
    ] {
        assert_eq!(expand(typed).1, printed);
    }
    let sides = "partition users api0 api1 api2 api-v2-0 api-v2-1 svc1 v2-db svc3 by s0 | db0 db1";
    assert_eq!(expand("isolate db").0, sides);
    assert_eq!(read(&format!("{HEAD}at 1s note db Full")).notes[0].node, Some(NodeId(6)));
}

#[test]
fn mistakes_have_their_column() {
    for (line, column, message) in [
        ("crash api api1", 17, "“api1” is listed twice"),
        ("crash zone", 17, "Expected the name of a zone here"),
        ("crash region ue", 20, "There is no region “ue”; did you mean “eu”?"),
        (
            "crash svc1..svc3",
            13,
            "A range needs nodes of one role and the lower number first, like n3..n20",
        ),
        ("cut api-v2-userz", 18, "There is no node “userz”; did you mean “users”?"),
        ("cut api>db api0>db1", 18, "“api0>db1” is listed twice"),
        ("cut users-users", 11, "A link joins two different nodes"),
        ("cut zone a zone b", 17, "Expected -> or <-> here"),
        (
            "isolate region eu region us",
            7,
            "This lists every node, so there is nothing to isolate them from",
        ),
        ("scale api to ?", 17, "No questions"),
        (
            "crash nothing",
            13,
            "There is no node “nothing”; there are users and api0 to api2 and api-v2-0 to api-v2-1 and \
             db0 to db1 and svc1 and v2-db and svc3 and by and 1 more",
        ),
    ] {
        let error = parse(&format!("{HEAD}at 1s {line}")).expect_err(line);
        assert_eq!((error.column, error.message.as_str()), (column, message), "{line}");
    }
}

#[test]
fn a_typed_action_may_name_groups() {
    let scenario = Scenario::new(&SHOP);
    assert_eq!(
        scenario.read_action("slow db by 5 ms"),
        scenario.read_action("slow db0 db1 by 5ms")
    );
    assert!(
        scenario.read_action("deploy api0").is_ok() && scenario.read_action("deploy api").is_err()
    );
    assert_eq!(scenario.read_actions("deploy api").map(|all| all.len()), Ok(3));
}

#[test]
fn limits_count_what_groups_stand_for() {
    let message =
        |line: &str, count| parse(&format!("{HEAD}{}", line.repeat(count))).unwrap_err().message;
    assert_eq!(message("at 1s deploy api\n", 2_000), "A scenario has at most 5000 actions");
    let links = "at 1s cut region eu -> region us\n";
    assert_eq!(message(links, 4_900), "A scenario names at most 200000 nodes in all");
}

/// Different nodes, in runs that often cover a group.
fn nodes() -> impl Strategy<Value = Vec<NodeId>> {
    prop::collection::vec((0..NODES, 1..8u16), 1..4).prop_map(|runs| {
        let ids = runs.into_iter().flat_map(|(first, count)| first..NODES.min(first + count));
        distinct(ids.map(NodeId))
    })
}

proptest! {
    #[test]
    fn any_actions_read_back_exactly(some in nodes(), others in nodes(), both: bool) {
        let pairs = some.iter().flat_map(|&from| others.iter().map(move |&to| Link { from, to, both }));
        let links: Vec<Link> = pairs.filter(|link| link.from != link.to).collect();
        let rest: Vec<NodeId> = (0..NODES).map(NodeId).filter(|id| !some.contains(id)).collect();
        let change = LinkChange { loss: Some(Ppm(10)), ..LinkChange::default() };
        let mut actions = vec![Action::Slow(some.clone(), Default::default()), Action::Heal(links.clone())];
        actions.extend((!rest.is_empty()).then(|| Action::Partition(vec![rest, some.clone()])));
        actions.extend(links.iter().map(|link| Action::Shape(*link, change)));
        actions.extend(some.iter().chain(&others).map(|id| Action::Input(*id, "deploy".into())));
        let mut scenario = Scenario::new(&SHOP);
        for (action, nth) in actions.into_iter().zip(0..) {
            scenario.act(Time(nth / 16), action).unwrap();
        }
        prop_assert_eq!(parse(&scenario.to_text()), Ok(scenario));
    }
}
