//! Runs the commands on a pattern that panics.

use catalogue::Catalogue;
use kernel::ids::{NodeId, Seed};
use kernel::rng::{Purpose, Rng};
use pattern::declare::{Info, InputSpec, ParamSpec, Property, Safeguard};
use pattern::view::{MessageView, NodeView};
use pattern::{Cx, Pattern};
use run::toy::{Msg, Timer, Toy};
use scenario::Scenario;

use crate::Io;

/// A pattern that panics at any input, and at the start if the seed is 7.
#[derive(Clone, Debug, Default)]
struct Fragile;

impl Pattern for Fragile {
    const INFO: &'static Info = Toy::INFO;
    const PARAMS: &'static [ParamSpec<Self>] = &[];
    const SAFEGUARDS: &'static [Safeguard<Self>] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[];
    const INPUTS: &'static [InputSpec] = Toy::INPUTS;

    type Node = ();
    type Disk = ();
    type Msg = Msg;
    type Timer = Timer;
    type Input = ();
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![2]
    }

    fn parse_input(&self, _: &str) -> Result<(), String> {
        Ok(())
    }

    fn boot(&self, _: &mut (), cx: &mut Cx<Self>) {
        // A handler cannot see the seed, only the random numbers that come from it.
        let of_seed_7 = Rng::stream(Seed(7), Purpose::Node(cx.me())).bits();
        assert!(cx.rng().bits() != of_seed_7, "a planted\nbug");
    }

    fn on_message(&self, _: &mut (), _: &mut (), _: NodeId, _: Msg, _: &mut Cx<Self>) {}

    fn on_timer(&self, _: &mut (), _: &mut (), _: Timer, _: &mut Cx<Self>) {}

    fn on_input(&self, _: &mut (), _: &mut (), _: &(), _: &mut Cx<Self>) {
        panic!("a planted\nbug");
    }

    fn state(&self, _: &()) -> u8 {
        0
    }

    fn view(&self, _: &(), _: &()) -> NodeView {
        NodeView::default()
    }

    fn describe(&self, _: &Msg) -> MessageView {
        MessageView { label: String::new(), fields: Vec::new() }
    }
}

fn catalogue() -> Catalogue {
    Catalogue::empty().with::<Fragile>()
}

const SOUND: &str = "#faultline%201%0Apattern%20toy%0Auntil%201s";
const PANICS: &str = "faultline 1\npattern toy\nat 0.5s input n0 break\nuntil 1s\n";

/// Runs a command that has to report a panic; returns the name in that message, and the output.
#[track_caller]
fn crash(args: &[&str], input: &str) -> (String, String) {
    let args: Vec<String> = args.iter().map(|it| it.to_string()).collect();
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let mut io = Io { input: &mut input.as_bytes(), out: &mut out, err: &mut err };
    let status = crate::main_with(&catalogue(), &args, &mut io);
    let [out, err] = [out, err].map(|it| String::from_utf8(it).expect("text"));
    assert_eq!((status, err.lines().count()), (2, 1), "{args:?}: {err}");
    let named = err.split_once(": Faultline stopped on an internal error (a planted bug)");
    (named.unwrap_or_else(|| panic!("{args:?}: {err}")).0.into(), out)
}

#[test]
fn every_command_names_the_scenario() {
    for command in ["run", "digest", "shrink", "when"] {
        assert_eq!(crash(&[command, "-"], PANICS).0, "-");
    }
    assert_eq!(crash(&["export", "-", "--as", "svg"], PANICS).0, "-");
    assert_eq!(crash(&["compare", SOUND, "-"], PANICS).0, "link and -");
    assert_eq!(crash(&["digest", SOUND, "-"], PANICS).0, "-");
}

#[test]
fn check_goes_on_with_the_other_scenarios() {
    let (name, out) = crash(&["check", "--json", SOUND, "-", SOUND], PANICS);
    assert_eq!(name, "-");
    assert_eq!(out.matches("\"file\":\"link\"").count(), 2, "{out}");
}

#[test]
fn runs_on_other_threads_name_their_seed() {
    for more in ["--json", "--threads=3"] {
        assert_eq!(crash(&["run", SOUND, "--seeds", "20", more], "").0, "link, seed 7");
    }
    let template = "faultline 1\npattern toy\nuntil $end\n";
    assert_eq!(crash(&["map", "-", "--over", "end=1s"], template).0, "- with end=1s, seed 7");
}

#[test]
fn a_search_prints_the_scenario_that_panics() {
    let search = ["search", SOUND, "--seeds", "7..9", "--faults", "delay"];
    let (name, text) = crash(&search, "");
    assert_eq!(name, "link, seed 7");
    assert_eq!(Scenario::parse(&text, catalogue().entries()).expect("a scenario").setup.seed.0, 7);
    assert_eq!(crash(&["run", "-"], &text).0, "-");
    let (_, row) = crash(&[&search[..], &["--json"]].concat(), "");
    let row: serde_json::Value = serde_json::from_str(&row).expect("one object");
    assert_eq!((&row["type"], &row["seed"]), (&"crash".into(), &7.into()));
    assert!(text.contains(row["scenario"].as_str().expect("a text")));
}
