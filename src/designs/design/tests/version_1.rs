//! Scenarios of version 1 keep their meaning.

use scenario::Scenario;

use super::outcome::{Outcome, parse};

#[track_caller]
fn old(lines: &str) -> Scenario {
    let scenario = parse(&format!("faultline 1\npattern design\n{lines}"));
    let scenario = scenario.unwrap_or_else(|error| panic!("{error}\n{lines}"));
    assert_eq!(parse(&scenario.to_text()).as_ref(), Ok(&scenario));
    scenario
}

const BLOCKS: &str = "store orders\nstore read\ncache hot\nbroker events\nexternal bank\n\
                      service mailer\non events.placed fact mailed";

#[test]
fn steps_have_their_old_spellings() {
    for (steps, expected) in [
        ("read via hot orders", "read orders via hot"),
        ("write  via hot orders if 5%; fail", "write orders via hot if 5%; fail"),
        ("bank.pay & read via hot orders", "bank.pay & read orders via hot"),
        ("bank.pay undo write via hot orders", "bank.pay via hot undo write orders"),
        ("bank.pay undo via hot bank.refund", "bank.pay via hot undo bank.refund"),
        ("via hot bank.pay", "bank.pay via hot"),
        ("read read via hot if 5%", "read read via hot if 5%"),
        ("read via hot read", "read read via hot"),
        ("orders.lock; orders.unlock; bank.pay", "lock orders; unlock orders; bank.pay"),
        ("orders.lock undo orders.unlock; orders.write", "lock orders; write orders"),
        ("mailer.events.placed", "publish events.placed"),
        ("read bank; write events", "bank.read; publish events.write"),
        ("hot.put; hot.get", "write hot 1; hit = read hot; fail if hit = 0"),
        ("hot.get if 5%", "hit = 1; hit = read hot if 5%; fail if hit = 0"),
        (
            "work 0.5..1.5ms; work 1..2s; fact paid +007",
            "work 500us..1.5ms; work 1..2s; fact paid 7",
        ),
    ] {
        let scenario =
            old(&format!("load users every 1s\ndo {steps}\nservice api\non ask {steps}\n{BLOCKS}"));
        let found = [1, 3].map(|line| scenario.setup.statements[line].clone());
        assert_eq!(found, [format!("  do {expected}"), format!("  on ask: {expected}")]);
        assert!(Outcome::of(&scenario, scenario.until).requests("users") > 0);
    }
}

#[test]
fn settings_and_other_lines_have_their_old_spellings() {
    for (line, expected) in [
        ("store rows unique=id fencing= outbox", "store rows unique fencing\n"),
        ("store rows unique=false", "store rows\n"),
        ("store outbox mode=quorum fencing", "store outbox mode=quorum fencing\n"),
        ("cache small size=+10 lifetime=1s", "cache small ttl=1s size=10 evict=fifo\n"),
        ("cache small size=10 sliding=always", "cache small size=10 sliding\n"),
        ("edge users>bank backoff=full(1s..99999999s)", "backoff=full(1..1000000s)\n"),
        ("until bank sends Well or 3s", "until bank sends answer or 3s\n"),
        ("  title = x", "title = x\n"),
        ("  branch = x from 1s", "branch = x from 1s\n"),
        (
            "# why\nbranch same from 1s\nload users every 1s\ndo bank.pay\nexternal bank",
            "branch same from 1s\n",
        ),
    ] {
        let text =
            old(&format!("load users every 1s\ndo bank.pay\nexternal bank\n{line}")).to_text();
        assert!(text.contains(expected), "{text}");
    }
}

/// Each word of today's language takes each place in which version 1 allowed a name.
#[test]
fn a_name_can_be_a_word_of_version_2() {
    const WORDS: &str = "work wait sleep send fact return fail reject crash skip unlock read write add insert delete scan \
        lock invalidate publish broadcast scatter if for then else through unchanged try repeat transaction lease with from \
        table shared exclusive primary replica key other request value index and or times load cron service external store \
        db database cache broker queue topic region zone distance edge promise do on saga limit errors latency group batch \
        commit once every open closed users think keys label never both recovers recover within in at most exactly leads to \
        order is are answered of succeed over availability own no sum the follows lag below name title pattern seed until \
        branch note off isolate deploy scale dead exp ms min hit";
    const PLACES: [&str; 9] = [
        "load @ closed 5 think=1s\ndo api.ask\nedge @>api retry=1\npromise @ answered within 1s for 9%\nat 1s crash api @\nuntil @ sends request or 3s",
        "service @ async\non ask work 1ms\nservice web\non ask @.ask & @.ask undo @.ask if 5%\nedge web>@ idempotent\nat 1s cut @>web web-@",
        "service web\non @ fail\nservice app\non @: web.@ undo web.@; bank.@ for 5%",
        "store @ unique\nservice web\non ask lock @ if 5%; @.read; write @ for 100%\non put read @ & write @ undo write @\n\
         promise own writes are read from @\npromise no old leader overwrites @",
        "cache @ sliding\nservice web\non ask via @ bank.pay; write rows via @ undo bank.pay; read via @ rows if 5%",
        "broker @\nstore sent outbox=@.done\nservice web\non @.done @.next; write sent\nedge @>web retry=1",
        "broker bus\nstore sent outbox=bus.@\nservice web\non bus.@: bus.@ if 5%; write sent",
        "external @ errors=1%\nservice web\non ask @.pay; read @; write @ if 5%\nat 1s input @ errors 5%",
        "service web\non ask fact @; fact @ if 5%; fact paid\npromise @ at most once\npromise @ => paid within 1s\n\
         promise paid = @ within 1s\npromise @ = paid within 1s\npromise never @ and paid\npromise never paid and @",
    ];
    for place in PLACES {
        let text = |name: &str| {
            let rest = "load own-load every 1s\ndo api.ask\nservice api\non ask work 1ms\nexternal bank\nstore rows";
            old(&format!("{rest}\n{}", place.replace('@', name))).to_text()
        };
        let neutral = text("qqq");
        for word in WORDS.split_whitespace() {
            assert_eq!(text(word), neutral.replace("qqq", word));
        }
    }
}

#[test]
fn the_largest_design_of_version_1_runs() {
    let service = |name| {
        format!("service {name} replicas=200\non ask work 1ms\nedge users>{name} idempotent\n")
    };
    let services = ["aa", "bb", "cc", "dd", "ee"].map(service).concat().replacen("200", "199", 1);
    let scenario = old(&format!(
        "load users every 1s\ndo aa.ask; bb.ask; cc.ask; dd.ask; ee.ask\n{services}until 2s"
    ));
    assert_eq!(Outcome::of(&scenario, scenario.until).successes("users"), 1);
}
