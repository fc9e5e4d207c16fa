//! The command line with a catalogue that has a pattern of another program.

use catalogue::{ALL, Catalogue};
use cli::{Io, main_with};
use run::toy::Toy;

const BOLD: &str =
    "faultline 1\npattern toy nodes=2\nwithout modesty\nat 0.1s input n0 bold\nuntil 1s\n";

/// The exit status, and the output followed by the error output.
fn call(catalogue: &Catalogue, args: &[&str], input: &str) -> (u8, String) {
    let args: Vec<String> = args.iter().map(|it| it.to_string()).collect();
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let mut io = Io { input: &mut input.as_bytes(), out: &mut out, err: &mut err };
    let status = main_with(catalogue, &args, &mut io);
    (status, String::from_utf8([out, err].concat()).expect("text"))
}

#[test]
fn every_command_knows_an_added_pattern() {
    let catalogue = Catalogue::builtin().with::<Toy>();
    let (_, link) = call(&catalogue, &["link", "-", "--at", "0.5s"], BOLD);
    let (_, pair) = call(&catalogue, &["link", "-", "--with", link.trim_end()], BOLD);
    let template = BOLD.replace("0.1s", "$time");
    for (args, input, status, expected) in [
        (&["list"][..], "", 0, "  Toy: "),
        (&["list", "--json"], "", 0, r#""family":"Tests""#),
        (&["show", "toy"], "", 0, "modesty"),
        (&["run", "-"], BOLD, 0, "Shy → Bold"),
        (&["run", "-", "--seeds", "3"], BOLD, 0, "3 runs"),
        (&["check", "-"], BOLD, 1, "violated at 0.1s: No node is bold"),
        (&["digest", "--batch", "-", "--json"], BOLD, 0, r#""type":"digest""#),
        (&["compare", "-", link.trim_end()], BOLD, 0, "The runs are the same"),
        (&["map", "-", "--over", "time=0.2s"], &template, 0, "time=0.2s"),
        (&["search", "toy", "--seeds", "2", "--faults", "delay"], "", 0, "in 2 schedules"),
        (
            &["search", "-", "--faults", "delay", "--property", "peace"],
            BOLD,
            1,
            "# peace is violated",
        ),
        (&["shrink", "-", "--attempts", "5"], BOLD, 0, "# peace is violated"),
        (&["when", "-", "--moments", "2", "--seeds", "2"], BOLD, 0, "No node is bold"),
        (&["explore", "toy", "--depth", "1"], "", 1, "inconclusive: this pattern reads clocks"),
        (&["explore", "-", "--depth", "2"], BOLD, 1, "# peace is violated after 1 steps"),
        (&["export", "-", "--as", "svg"], BOLD, 0, "<svg"),
        (&["export", "-", "--as", "mermaid", "--to", "0.1s"], BOLD, 0, "Greeting"),
        (&["unlink", pair.trim_end(), "--with"], "", 0, "pattern toy"),
    ] {
        let (actual, output) = call(&catalogue, args, input);
        assert!(actual == status && output.contains(expected), "{args:?}: {actual}, {output}");
    }
}

#[test]
fn only_the_patterns_of_the_catalogue_are_known() {
    let catalogue = Catalogue::empty().with::<Toy>();
    assert_eq!(call(&catalogue, &["list"], "").1.lines().count(), 1);
    let (status, output) = call(&catalogue, &["run", "-"], "faultline 1\npattern raft\n");
    assert!(status == 2 && output.contains("There is no pattern “raft”"), "{output}");
    let (status, output) = call(&catalogue, &["measure", "sagas"], "");
    assert_eq!((status, output.trim_end()), (2, "This program has no pattern for the table sagas"));
    assert!(catalogue.explorer("raft").is_none());
}

#[test]
fn a_pattern_replaces_the_one_with_its_id() {
    let catalogue = Catalogue::builtin().with::<coordination::bully::Bully>();
    assert_eq!(catalogue.entries().len(), ALL.len());
    assert_eq!(catalogue.entries()[0].info.id, "bully");
    assert_eq!(catalogue.with::<Toy>().with::<Toy>().entries().len(), ALL.len() + 1);
}
