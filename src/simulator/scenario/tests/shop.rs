//! A pattern for tests that has a language. Its nodes are always the same, and do nothing.

use kernel::action::LinkSettings;
use kernel::dist::Latency;
use kernel::ids::NodeId;
use kernel::time::Duration;
use pattern::declare::{
    Info, InputSpec, ParamSpec, Property, Role, Safeguard, StatementError, StatementSpec,
};
use pattern::diagnostic::Located;
use pattern::language::{Diagnosis, Group, Language};
use pattern::view::NodeView;
use pattern::{Cx, Pattern, Variant};
use run::entry::Entry;

use crate::{Scenario, ScriptError};

pub static SHOP: Entry = Entry::of::<Shop>();
pub static OUTAGE: Entry = Entry::of_variant::<Outage>();
static CATALOG: [&Entry; 3] = [&super::catalog::PATTERN, &SHOP, &OUTAGE];

pub fn parse(text: &str) -> Result<Scenario, ScriptError> {
    Scenario::parse(text, &CATALOG)
}

/// Parses a text, and checks that its canonical form gives the same scenario.
pub fn read(text: &str) -> Scenario {
    let scenario = parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert_eq!(parse(&scenario.to_text()).as_ref(), Ok(&scenario));
    scenario
}

/// The prefixes of the roles, and their numbers of nodes.
const BLOCKS: [(&str, u16); 9] = [
    ("users", 1),
    ("api", 3),
    ("api-v2-", 2),
    ("db", 2),
    ("svc1", 1),
    ("v2-db", 1),
    ("svc3", 1),
    ("by", 1),
    ("s", 1),
];

/// The number of nodes.
pub const NODES: u16 = 13;

static INFO: Info = Info {
    id: "shop",
    roles: &{
        let (mut roles, mut index) = ([Role::NODE; BLOCKS.len()], 0);
        while index < roles.len() {
            roles[index].prefix = BLOCKS[index].0;
            index += 1;
        }
        roles
    },
    ..Info::EMPTY
};

/// The pattern, with the statement that it has by default.
#[derive(Clone)]
struct Shop(&'static str);

impl Default for Shop {
    fn default() -> Shop {
        Shop("service usual")
    }
}

struct Outage;

impl Variant for Outage {
    type Pattern = Shop;
    const INFO: &'static Info = &Info { id: "shop-outage", ..Info::EMPTY };

    fn pattern() -> Shop {
        Shop("service fragile")
    }
}

/// Lines begin with `service`, or are indented, or comments.
struct Services;

impl Language for Services {
    fn network(&self) -> LinkSettings {
        LinkSettings { latency: Latency::Fixed(Duration(500)), ..LinkSettings::default() }
    }

    fn upgrade_version_1(&self, statements: &[&str]) -> Vec<String> {
        let upgrade = |line: &&str| line.replace("service api", "service api workers=4");
        statements.iter().map(upgrade).collect()
    }

    fn upgrade_version_2(&self, statements: &[&str], _: &[&str]) -> Vec<String> {
        statements.iter().map(|line| line.to_string()).collect()
    }

    fn diagnose(&self, statements: &[&str], keywords: &[&str]) -> Diagnosis {
        let error = |(statement, line): (usize, &&str)| {
            let is_known = line.starts_with([' ', '#']) || line.starts_with("service ");
            let (at, message) = match line.find('?') {
                Some(at) => (at, "No questions".into()),
                None if is_known => return None,
                None => (0, format!("Not one of {} keywords", keywords.len() + 1)),
            };
            Some(Located { statement, at, message: message.into() })
        };
        Diagnosis {
            errors: statements.iter().enumerate().filter_map(error).collect(),
            stand_in: None,
        }
    }

    fn groups(&self, _: &[&str]) -> Vec<Group> {
        let groups: [(_, _, &[u16]); 9] = [
            ("region", "eu", &[0, 1, 2, 3, 4, 5, 6]),
            ("region", "us", &[7, 8, 9, 10, 11, 12]),
            ("zone", "a", &[0, 1, 3, 4, 6]),
            ("zone", "b", &[2, 5]),
            ("zone", "c", &[6, 7]),
            ("", "users", &[0]),
            ("", "api", &[1, 2, 3]),
            ("", "api-v2", &[4, 5]),
            ("", "db", &[6, 7]),
        ];
        let group = |(kind, name, nodes): (_, &str, &[u16])| Group {
            kind,
            name: name.into(),
            nodes: nodes.iter().copied().map(NodeId).collect(),
        };
        groups.map(group).into()
    }

    fn commands(&self) -> &'static [&'static str] {
        &["deploy", "scale"]
    }
}

impl Pattern for Shop {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Shop>] = &[];
    const SAFEGUARDS: &'static [Safeguard<Shop>] = &[];
    const PROPERTIES: &'static [Property<Shop>] = &[];
    const INPUTS: &'static [InputSpec] = &[];
    const STATEMENTS: &'static [StatementSpec] =
        &[StatementSpec { example: "service api", help: "" }];
    const LANGUAGE: Option<&'static dyn Language> = Some(&Services);

    type Node = ();
    type Disk = ();
    type Msg = ();
    type Timer = ();
    type Input = ();
    type Audit = ();

    fn read(&mut self, statements: &[&str]) -> Result<Vec<String>, StatementError> {
        let lines = if statements.is_empty() { &[self.0] } else { statements };
        let error = Services.diagnose(lines, &[]).errors.first().map(Located::to_statement_error);
        error.map_or_else(|| Ok(lines.iter().map(|line| line.to_string()).collect()), Err)
    }

    fn topology(&self) -> Vec<u16> {
        BLOCKS.map(|(_, count)| count).into()
    }

    fn parse_input(&self, text: &str) -> Result<(), String> {
        if text.contains('?') { Err("No questions".into()) } else { Ok(()) }
    }

    fn boot(&self, _: &mut (), _: &mut Cx<Shop>) {}

    fn on_message(&self, _: &mut (), _: &mut (), _: NodeId, _: (), _: &mut Cx<Shop>) {}

    fn on_timer(&self, _: &mut (), _: &mut (), _: (), _: &mut Cx<Shop>) {}

    fn state(&self, _: &()) -> u8 {
        0
    }

    fn view(&self, _: &(), _: &()) -> NodeView {
        NodeView::default()
    }
}
