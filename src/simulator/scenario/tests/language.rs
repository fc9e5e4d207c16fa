//! Patterns with a language: versions, statements on several lines, comments, and all errors at once.

use super::shop::{OUTAGE, SHOP, parse, read};
use crate::Scenario;
use kernel::action::LinkSettings;

fn error(text: &str) -> String {
    parse(text).expect_err(text).to_string()
}

#[test]
fn only_scenarios_with_a_language_are_written_in_version_3() {
    let echo = "faultline 1\npattern echo\nseed 0\nuntil 10s\n";
    assert_eq!(read("faultline 3\npattern echo").to_text(), echo);
    let shop = Scenario::new(&SHOP);
    assert_eq!(shop.to_text(), "faultline 3\npattern shop\nservice usual\nseed 0\nuntil 10s\n");
    assert_ne!(shop.setup.network, LinkSettings::default());
    assert_eq!(read("faultline 3\npattern shop"), shop);
    assert!(
        read(&format!("{echo}branch B from 0s\npattern shop")).to_text().starts_with("faultline 3")
    );
}

#[test]
fn version_1_keeps_its_defaults() {
    let old = read("faultline 1\npattern shop\nservice api\nbranch B from 0s\nservice api queue=1");
    let new = "faultline 3\npattern shop\nservice api workers=4\nnetwork latency=10..20ms\nseed 0\n\
               until 10s\nbranch B from 0s\nservice api workers=4 queue=1\n";
    assert_eq!(old.to_text(), new);
    assert_eq!(read("faultline 1\npattern shop").setup.statements, ["service usual"]);
}

#[test]
fn a_branch_with_another_pattern_inherits_only_the_network_that_was_stated() {
    for (version, trunk, branch, settings) in [
        (2, "echo", "shop", &["loss=1%"][..]),
        (2, "shop", "echo", &["loss=1%"]),
        (1, "echo", "shop", &["latency=10..20ms", "loss=1%"]),
        (1, "shop", "echo", &["loss=1%"]),
        (2, "shop", "echo\nnetwork latency=500us", &["latency=500us", "loss=1%"]),
    ] {
        let text = format!(
            "faultline {version}\npattern {trunk}\nnetwork loss=1%\nbranch B from 0s\npattern {branch}"
        );
        let branch = read(&text).branches.remove(0).scenario;
        let implied = crate::versions::network(branch.pattern, crate::VERSION);
        let change = crate::print::changed(&branch.setup.network, &implied);
        assert_eq!(run::syntax::write_change(&change), settings.join(" "), "{text}");
    }
}

#[test]
fn a_variant_has_its_own_id_and_defaults() {
    let outage = read("faultline 3\npattern shop-outage");
    assert_eq!(outage, Scenario::new(&OUTAGE));
    assert_eq!(outage.setup.statements, ["service fragile"]);
    assert!(outage.start().is_ok());
}

#[test]
fn indented_lines_are_steps_unless_they_are_lines_of_the_scenario() {
    let steps = "service api\n  crash\n  wait 5 ms\n  name = read db\n  pattern = 1\n    branch = 2\n  deploy";
    let scenario =
        read(&format!("faultline 3\n{steps}\n  at 1s crash db\n  until 3s\npattern shop"));
    assert_eq!(scenario.setup.statements.join("\n"), steps);
    assert_eq!((scenario.setup.actions.len(), scenario.until.to_string()), (1, "3s".into()));
    for (lines, expected) in [
        ("service api\ncrash db", "Line 4, column 1: Expected a time first, like: at 1s crash …"),
        (
            " service api\n deploy db",
            "Line 4, column 2: Expected a time first, like: at 1s deploy …",
        ),
        (
            "service api\nseed 1\n  heal",
            "Line 5, column 3: Expected a time first, like: at 1s heal …",
        ),
        ("sead 5", "Line 3, column 1: Not one of 10 keywords"),
    ] {
        assert_eq!(error(&format!("faultline 3\npattern shop\n{lines}")), expected);
    }
    assert!(
        error("faultline 3\npattern shp\nservice api\n  crash").contains("did you mean “shop”")
    );
}

#[test]
fn comments_are_kept_with_the_statements() {
    let text = "# before\nfaultline 3\n# first\ntitle No # comment\npattern shop # a\nservice api # b\n  # c\n\
                name api-v2-0 new # 1\nseed 1 # d\nat 1s drop api0>db0#17 # e\nat 2s note - No # comment\n\
                until 3s # f\n# after";
    let expected = "faultline 3\ntitle No # comment\npattern shop\n# before\n#\n# first\nservice api # b\n  # c\n# after\n# a\n# d\n# e\n\
                    # f\nseed 1\nname api-v2-0 new # 1\nat 1s drop api0>db0#17\nat 2s note - No # comment\nuntil 3s\n";
    assert_eq!(read(text).to_text(), expected);
    assert!(parse("faultline 3\npattern echo\nseed 1 # d").is_err());
}

#[test]
fn what_faultline_writes_around_a_scenario_is_no_comment_of_it() {
    let text = "faultline 3\npattern shop\nservice api\nbranch B from 1s\nat 2s heal\n";
    for (above, below, statements) in [
        (
            "# promise-1 is violated.\n# Shrunk from 9 actions to 1 in 5 attempts.\n# Removed: block db\n",
            "#1eNp_z&c=0f",
            "service api",
        ),
        ("# Opens at 0.5s\n# Ours\n", "# https://example.org/#1eNp_z&c=0f", "# Ours|#|service api"),
        (
            "",
            "# at 1.5s in trunk\n# engine 4 digest 0f\n# kept 17\n# kept as it was",
            "service api|# kept as it was",
        ),
        (
            "# At 20s: the zone fails\n#\n",
            "# at last",
            "# At 20s: the zone fails|#|service api|# at last",
        ),
    ] {
        let scenario = read(&format!("{above}{text}{below}"));
        assert_eq!(scenario.setup.statements.join("|"), statements);
        assert_eq!(scenario.branches[0].scenario.setup.statements, scenario.setup.statements);
    }
    assert_eq!(
        read("# a\nfaultline 3\npattern shop\n# b").setup.statements,
        ["# a", "#", "service usual", "# b"]
    );
}

#[test]
fn comments_alone_are_no_statements() {
    let text = "faultline 3\npattern shop\n# why\nbranch A from 1s\n# dropped\nat 2s heal # too\n\
                branch B from 0s\nservice db\nuntil 10s # last";
    let scenario = read(text);
    let statements = |index: usize| &scenario.branches[index].scenario.setup.statements;
    assert_eq!(scenario.setup.statements, ["service usual", "# why"]);
    assert_eq!(*statements(0), scenario.setup.statements);
    assert_eq!(*statements(1), ["service db", "# last"]);
}

#[test]
fn a_unit_may_follow_a_space() {
    let text = "faultline 3\npattern shop\nnetwork latency=1 ms..2 ms\nat 100 ms slow api-v2-0 by 5  ms\n\
                at 1 s note - Took 5 ms\nat 1s clock db0 offset=-1.5 s\nuntil 2 min";
    let expected = "network latency=1..2ms\nseed 0\nat 0.1s slow api-v2-0 by 5ms\n\
                    at 1s clock db0 offset=-1.5s\nat 1s note - Took 5 ms\nuntil 120s\n";
    assert!(read(text).to_text().ends_with(expected), "{}", read(text));
    for no_break_space in ["\u{a0}", "\u{202f}"] {
        assert_eq!(read(&text.replace(' ', no_break_space)), read(text));
    }
    assert!(error("faultline 3\npattern shop\nat 1 s crash x").starts_with("Line 3, column 14"));
    assert!(parse("faultline 3\npattern shop\nat 1      s.noteééé note - x").is_err());
    assert_eq!(crate::line::join_units("crash api-v2-0 s db1 h"), "crash api-v2-0 s db1 h");
}

#[test]
fn all_errors_are_reported_at_once() {
    let head = "faultline 3\npattern shop\n";
    assert_eq!(
        error(&format!("{head}service é?\n\n# fine\n  ?")),
        "Line 3, column 10: No questions\nLine 6, column 3: No questions"
    );
    assert_eq!(
        error(&format!("{head}at 1s crash apl\nat 2s heal\nat 3s deplyo api")),
        "Line 3, column 13: There is no node “apl”; did you mean “api”?\n\
         Line 5, column 7: There is no action “deplyo”; did you mean “deploy”?"
    );
    for (line, count, last) in [
        ("?\n", 21, "Line 23, column 1: No questions"),
        ("?\n", 150, "and 129 more"),
        ("at\n", 22, "and 1 more"),
        ("at\n", 150, "and at least 79 more"),
    ] {
        let all = error(&format!("{head}{}", line.repeat(count)));
        assert_eq!((all.lines().count(), all.lines().last()), (count.min(22), Some(last)));
    }
}

#[test]
fn edited_statements_keep_comments_and_line_numbers() {
    let mut scenario = Scenario::new(&SHOP);
    assert_eq!(scenario.set_statements("# why\n\nservice db\n  crash\n# last"), Ok(0));
    assert_eq!(
        read(&scenario.to_text()).setup.statements,
        ["# why", "service db", "  crash", "# last"]
    );
    let errors = "Line 3, column 1: No questions\nLine 5, column 2: No questions";
    assert_eq!(scenario.set_statements("# why\n\n?\n\n ?"), Err(errors.into()));
    assert!(scenario.set_statements("# \u{202e}").is_err());
}
