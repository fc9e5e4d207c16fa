//! Links as mail and chats deliver them: an intact scenario opens, and a damaged one never does.

use faultline::{Catalogue, Scenario};

use crate::common::program::{out, printed, refusal};

const BRANCHED: &str =
    "faultline 1\npattern raft\nuntil 1s\nbranch Why from 0.1s\nat 0.1s crash n0\n";
const BY_HAND: &str = "#faultline%201%0Apattern%20raft%0A";

fn link(flags: &[&str]) -> String {
    let args = ["link", "-", "--at", "0.25s", "--branch", "Why"];
    out(&[&args, flags].concat(), BRANCHED).trim_end().into()
}

/// The output and the warnings.
fn unlink(link: &str) -> (String, String) {
    let (_, text, warnings) = printed(&["unlink", link], "");
    (text, warnings)
}

/// A link that is cut off this many characters after a marker.
fn cut<'a>(link: &'a str, marker: &str, more: usize) -> &'a str {
    &link[..link.find(marker).expect(marker) + marker.len() + more]
}

#[test]
fn punctuation_and_entities_change_nothing() {
    for sent in [&link(&[]), "#session/cache", "#session/cache&sel=c0&t=0.1s", BY_HAND] {
        let expected = (out(&["unlink", sent], ""), String::new());
        for end in [
            ".",
            ",",
            ").",
            "?!",
            "]:",
            ">",
            "%3E",
            "\";",
            "'",
            "**",
            "_",
            "`",
            "”",
            "%E3%80%82",
            "\r\n",
        ] {
            assert_eq!(unlink(&format!("{sent}{end}")), expected, "{sent}{end}");
        }
        for entity in ["&amp;", "&amp;amp;", "&amp%3B", "&#38;"] {
            assert_eq!(unlink(&sent.replace('&', entity)), expected, "{sent} with {entity}");
        }
    }
}

#[test]
fn line_breaks_change_nothing_wherever_they_are() {
    for sent in [&link(&["--with", "#raft"]), "#session/cache-hides&t=0.1s"] {
        let expected = (out(&["unlink", sent], ""), String::new());
        for gap in ["\n", "\r\n  ", "\n> ", " ", "%20", "%0D%0A", "\u{200b}"] {
            let wrapped = sent.chars().map(String::from).collect::<Vec<_>>().join(gap);
            assert_eq!(unlink(&wrapped), expected, "{gap:?}");
        }
    }
}

#[test]
fn a_link_that_is_cut_off_opens_exactly_if_its_scenario_is_whole() {
    let catalogue = Catalogue::builtin();
    let open = |link: &str| {
        Scenario::from_link(link, &catalogue).ok().map(|scenario| scenario.to_string())
    };
    for sent in [link(&[]), link(&["--with", &link(&[])])] {
        let whole = open(&sent).expect("a link");
        let end_of_scenario = sent.find("z&").expect("an end mark");
        for length in 0..sent.len() {
            let expected = (length >= end_of_scenario).then_some(&whole);
            assert_eq!(open(&sent[..length]).as_ref(), expected, "{}", &sent[..length]);
        }
    }
}

#[test]
fn a_warning_says_what_was_lost() {
    let single = link(&[]);
    let compared = link(&["--with", &single]);
    for (received, first_line, loss) in [
        (cut(&single, "&d=", 9), "# Opens at 0.25s of branch 1", "the digest"),
        (cut(&single, "&e=", 1), "# Opens at 0.25s of branch 1", "the digest"),
        (cut(&single, "&t=", 3), "# Opens at 0s of branch 1", "the time is lost"),
        // This may be what is left of branch 12.
        (cut(&single, "&b=", 1), "faultline 1", "any time or branch"),
        (cut(&single, "&c=", 5), "faultline 1", "any time or branch"),
        (cut(&compared, "&with=", 30), "faultline 1", "the comparison"),
        (cut(&compared, "&wb", 0), "faultline 1", "the comparison"),
        ("#raft/split-brain&t=1.", "faultline 1", "any time or branch"),
        ("#raft/split-brain&t=1s&pres", "# Opens at 1s", "its last parameter"),
    ] {
        let (text, warning) = unlink(received);
        assert_eq!(text.lines().next(), Some(first_line), "{received}");
        assert!(warning.contains(loss) && warning.lines().count() == 1, "{received}: {warning}");
    }
}

#[test]
fn what_could_be_another_run_is_refused_in_one_sentence() {
    let sent = link(&[]);
    for received in [
        &format!("{}{}.", &sent[..20], &sent[24..]),
        &format!("{}…", &sent[..40]),
        &format!("{}00000000", cut(&sent, "&c=", 0)),
        &format!("{BY_HAND}title%20a=1&b=2%0Aat%201s%20crash%20n0"),
        &format!("{BY_HAND}title%20Ping%20&%20pong"),
        "#session/cache-",
        "#session/cache-hi.",
        "#session/cache…",
        "#session/...",
    ] {
        refusal(&["unlink", received], "");
    }
}

#[test]
fn the_name_of_a_branch_keeps_its_spaces_and_punctuation() {
    let (text, _) = unlink(&format!("{BY_HAND}&t=1s&b=Why%20not?"));
    assert_eq!(text.lines().next(), Some("# Opens at 1s of branch Why not?"));
}
