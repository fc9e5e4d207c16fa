//! What `review --base REV` must not let through: broken new claims, included files, and a change's own address.

use serde_json::Value;

use super::pull_requests::{FEW, changed};
use super::repository::{Repository, SHOP, document};

const ONCE: &str = "promise paid at most once\n";
const AVAILABLE: &str = "promise 99% of users succeed\n";
const TOO_FAST: &str = "promise p50 of users < 1ms\n";

/// The shop with these lines in place of its promises.
fn shop(promises: &str) -> String {
    SHOP.replace(&format!("{ONCE}{AVAILABLE}"), promises)
}

/// A slow bank gets a retry, and charges twice.
fn without_key(design: &str) -> String {
    design.replace(" idempotent", "")
}

/// This takes no fault.
fn charging_twice(design: &str) -> String {
    without_key(design).replace("bank.charge", "bank.charge; bank.charge")
}

#[track_caller]
fn assert_verdict(repository: &Repository, args: &[&str], status: i32, headline: &str) -> String {
    let (found, comment, errors) = repository.review(&[FEW, args].concat());
    let first = comment.lines().next().and_then(|line| line.strip_prefix("## Faultline: "));
    assert_eq!((found, first), (Some(status), Some(headline)), "{comment}{errors}");
    comment
}

#[test]
fn a_new_design_fails_if_it_is_broken_as_written_or_a_fault_damages_its_data() {
    const BROKEN: &str = "this change adds 1 broken promise";
    const VULNERABLE: &str = "1 new promise broken by single faults";
    let volatile = shop("store db storage=ephemeral\nedge api -> db timeout=200ms\n")
        .replace("bank.charge", "bank.charge; write db");
    let idle = shop("promise refunded at most once\n")
        .replace("    fact paid\n", "    fact paid\n  on refund: fact refunded\n");
    let always_late = without_key(&shop("")).replace("timeout=200ms", "timeout=10ms");
    let slowed = shop("").replace("until 5s", "at 1s input bank latency 1s\nuntil 15s");
    for (design, status, headline) in [
        (always_late, 1, BROKEN),
        (slowed, 0, "1 implied promise broken"),
        (charging_twice(&shop(ONCE)), 1, BROKEN),
        (shop(TOO_FAST), 1, BROKEN),
        (without_key(&shop(ONCE)), 1, BROKEN),
        (volatile, 1, "this change adds a finding: The data of db is not persistent"),
        (shop(ONCE), 0, "no promise is newly broken"),
        (shop(AVAILABLE), 0, VULNERABLE),
        (idle.clone() + ONCE, 0, "no promise is newly broken; 1 new promise not exercised"),
        (idle, 1, "1 design unproven; 1 new promise not exercised"),
    ] {
        let repository = Repository::with(&[("README.md", "")]);
        repository.write("shop.faultline", &design);
        assert_verdict(&repository, &[], status, headline);
    }
}

#[test]
fn a_design_that_needs_an_old_default_fails_only_the_change_that_brings_it() {
    const FLATTERED: &str = "faultline 2\npattern design\nload users open 30/s keys=1\n  do write likes 1\n\
                             store likes write=50ms\npromise p99 of users < 500ms\nuntil 5s\n";
    let repository = Repository::with(&[("README.md", "")]);
    repository.write("likes.faultline", FLATTERED);
    let (status, comment, _) = repository.review(FEW);
    assert!(status == Some(1) && comment.contains("**Unproven:** passes only with"), "{comment}");

    let repository = changed(FLATTERED, &FLATTERED.replace("30/s", "29/s"));
    assert_eq!(repository.review(FEW).0, Some(0));
}

#[test]
fn a_new_design_passes_once_it_accepts_the_findings_that_the_comment_names() {
    for design in [charging_twice(&shop(ONCE)), without_key(&shop(ONCE))] {
        let repository = Repository::with(&[("README.md", "")]);
        repository.write("shop.faultline", &design);
        let (_, comment, _) = repository.review(FEW);
        let named = comment.lines().filter(|line| line.contains("**New finding:**"));
        let ids = named.filter_map(|line| line.split('`').nth(1)).flat_map(|ids| ids.split(' '));
        let accepted: String = ids.map(|id| format!("accept {id} \"Refunded\"\n")).collect();

        repository.write("shop.faultline", &(design + &accepted));
        assert_verdict(&repository, &[], 0, "1 promise broken as accepted");
    }
}

#[test]
fn a_new_fence_or_branch_fails_unless_its_violation_is_expected() {
    let first = document("id=first", &shop(ONCE));
    let repository = Repository::with(&[("shop.md", &first)]);
    let second = |attributes| document(attributes, &shop(TOO_FAST));
    repository.write("shop.md", &(second("") + &first));
    assert_verdict(&repository, &[], 1, "this change adds 1 broken promise");
    repository.write("shop.md", &(second("expect=violation") + &first));
    assert_verdict(&repository, &[], 0, "1 promise broken as expected");
    let late = without_key(&shop(ONCE)).replace("timeout=200ms", "timeout=10ms");
    repository.write("shop.md", &(document("expect=promise-1", &late) + &first));
    assert_verdict(&repository, &[], 0, "1 implied promise broken; 1 promise broken as expected");

    let repository = changed(SHOP, &format!("{SHOP}branch Outage from 0s\nat 1s crash bank\n"));
    assert_eq!(repository.review(FEW).0, Some(1));
}

#[test]
fn promises_keep_their_results_when_they_are_added_removed_reordered_or_reworded() {
    const PAID: &str = "A request is paid at most once";
    let queue = "promise queue of api < 50\n";
    let late = "promise paid exactly once within 30s\n";
    let extended = shop(&format!("{queue}{ONCE}load admins every 1s\n  do audit.log\n"))
        .replace("service api", "service audit\n  on log: work 1ms\nservice api");
    for (before, after, edit) in [
        (shop(""), charging_twice(&shop(ONCE)), "added"),
        (shop(""), without_key(&shop(ONCE)), "added"),
        (shop(ONCE), without_key(&shop(&format!("{queue}{ONCE}"))), "unchanged"),
        (
            shop(&format!("{ONCE}{queue}")),
            without_key(&shop(&format!("{queue}{ONCE}"))),
            "unchanged",
        ),
        (shop(ONCE), without_key(&shop(queue)), "removed"),
        (shop(ONCE), without_key(&shop(late)), "removed"),
        (shop(ONCE), without_key(&extended), "unchanged"),
        (extended.clone(), without_key(&shop(ONCE)), "unchanged"),
    ] {
        let repository = changed(&before, &after);
        let (status, out, errors) = repository.review(&["--seeds", "1", "--json"]);
        assert_eq!(status, Some(1), "{after}{errors}");

        let design: Value = serde_json::from_str(out.lines().next().expect("a row")).expect("JSON");
        let promises = design["promises"].as_array().expect("promises");
        let paid = promises.iter().find(|promise| promise["name"] == PAID).expect(&after);
        assert!(paid["edit"] == edit && paid["regression"] == true, "{after}{paid}");
        let mut queues = promises.iter().filter(|own| own["claims"][1] == "queue of api < 50");
        assert!(queues.all(|promise| promise["regression"] == false), "{after}");
    }
}

#[test]
fn a_design_whose_base_does_not_run_has_to_pass_as_a_new_one() {
    let repository = changed(&SHOP.replace("external", "extrnal"), &charging_twice(&shop(ONCE)));
    let headline = "this change adds 1 broken promise; 1 design without a base that runs";
    assert_verdict(&repository, &[], 1, headline);
}

#[test]
fn an_unchanged_document_is_reviewed_if_a_file_that_it_includes_has_changed() {
    const BREAKS: &str = "this change breaks 1 promise";
    let sound = shop(ONCE);
    let edge = "edge api -> bank timeout=200ms retries=2 idempotent\n";
    let outer = sound.replace(edge, "{{#include edge.faultline}}\n");
    let chapter = |file| document("id=shop", &format!("{{{{#include ../parts/{file}}}}}\n"));

    for (included, path, text) in [
        ("shop.txt", "parts/shop.txt", sound.as_str()),
        ("shop.faultline", "parts/shop.faultline", &sound),
        ("outer.txt", "parts/edge.faultline", edge),
    ] {
        let repository = Repository::with(&[
            ("book/shop.md", &chapter(included)),
            ("parts/outer.txt", &outer),
            (path, text),
        ]);
        repository.write(path, &without_key(text));
        let comment = assert_verdict(&repository, &[], 1, BREAKS);
        assert!(comment.contains("book/shop.md"), "{comment}");
        assert_verdict(&repository, &["parts"], 1, BREAKS);

        repository.git(&["rm", "--force", path]);
        assert_verdict(&repository, &[], 2, "1 design could not be reviewed");
    }
}

#[test]
fn a_sparse_checkout_hides_no_document() {
    let chapter = document("", "{{#include ../parts/shop.txt}}\n");
    let repository = Repository::with(&[("book/a.md", &chapter), ("parts/shop.txt", &shop(ONCE))]);
    repository.git(&["sparse-checkout", "set", "parts"]);
    repository.write("parts/shop.txt", &without_key(&shop(ONCE)));
    assert_verdict(&repository, &[], 1, "this change breaks 1 promise");
}

#[cfg(unix)]
#[test]
fn a_change_behind_a_link_is_not_passed_unseen() {
    let repository = Repository::with(&[("real.txt", SHOP)]);
    repository.write("a.md", &document("", "{{#include link.txt}}\n"));
    std::os::unix::fs::symlink("real.txt", repository.path().join("link.txt")).expect("a link");
    repository.commit();
    repository.git(&["branch", "--force", "main"]);
    assert_verdict(&repository, &[], 0, "no design has changed");

    repository.write("real.txt", &without_key(SHOP));
    assert_verdict(&repository, &[], 2, "1 design could not be reviewed");
}

#[test]
fn links_lead_to_the_page_that_the_base_revision_names() {
    const LOCAL: &str = "http://127.0.0.1:8357/";
    const OURS: &str = "https://example.org/ours/";
    let project = |address| format!("page = \"{address}\"\n");
    let pattern = "faultline 1\npattern bully\nuntil 1s\n";
    for (base, changed, page) in [
        (String::new(), "faultline.toml", LOCAL),
        (project(OURS), "faultline.toml", OURS),
        (project(OURS), "docs/faultline.toml", OURS),
        // The change that mends the file must not fail on it.
        ("page =".into(), "faultline.toml", LOCAL),
    ] {
        let file = if base.is_empty() { "README.md" } else { "faultline.toml" };
        let repository = Repository::with(&[(file, &base)]);
        repository.write("docs/a.faultline", pattern);
        repository.write(changed, &project("https://other.example/"));
        let (status, comment, _) = repository.review(&["--seeds", "1", "docs"]);
        assert!(status == Some(0) && comment.contains(&format!("(<{page}#")), "{comment}");
    }

    // The author of a change also chooses where it branches off.
    let repository = Repository::with(&[("faultline.toml", &project("https://former.example/"))]);
    repository.git(&["checkout", "main"]);
    repository.write("faultline.toml", &project(OURS));
    repository.commit();
    repository.git(&["checkout", "topic"]);
    repository.write("a.faultline", pattern);
    assert!(repository.review(FEW).1.contains(&format!("(<{OURS}#")));
}
