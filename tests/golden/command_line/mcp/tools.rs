//! What each tool answers, for each form of a scenario and for bad input.

use std::fs;

use catalogue::ALL;
use rmcp::model::ResourceContents;
use serde_json::json;

use super::{COMPOSE, DESIGN, Session, has, request, starts};
use crate::common::program::{BROKEN, out};

#[tokio::test]
async fn the_manual_has_every_tool_and_argument() {
    let session = Session::start(&[]).await;
    let tools = session.client.list_all_tools().await.expect("a list");
    let names: Vec<&str> = tools.iter().map(|it| &*it.name).collect();
    assert_eq!(
        names,
        ["reference", "import", "check", "search", "review", "why", "fix", "capacity", "picture"]
    );
    let manual = include_str!("../../../../docs/guides/assistants.md");
    for tool in &tools {
        let hints = tool.annotations.as_ref().expect("hints");
        assert_eq!((hints.read_only_hint, hints.open_world_hint), (Some(true), Some(false)));
        let arguments = tool.input_schema["properties"].as_object().expect("a schema").keys();
        arguments
            .map(String::as_str)
            .chain([&*tool.name])
            .for_each(|it| has(manual, &format!("`{it}`")));
    }
    let unknown = session.client.call_tool(request("chek", json!({}))).await;
    has(&unknown.expect_err("no such tool").to_string(), "did you mean “check”?");
}

#[tokio::test]
async fn the_reference_has_a_runnable_example_and_every_page_that_it_lists() {
    let session = Session::start(&[]).await;
    let topic = async |topic: &str| session.report("reference", json!({"topic": topic})).await;
    let index = session.report("reference", json!({})).await;
    has(&session.report("check", json!({"scenario": index})).await, "lost");
    let pages: Vec<_> =
        index.lines().filter_map(|it| it.strip_prefix("- ")?.split_once(": ")).collect();
    assert_eq!(pages.len(), 15, "{index}");
    has(&topic("like=postgres").await, "deadlock-timeout=1s");
    for (page, sections) in
        pages.into_iter().filter(|(page, _)| !["patterns", "like=PRODUCT"].contains(page))
    {
        let read = |part| {
            fs::read_to_string(format!("{}/docs/{part}/{page}.md", env!("CARGO_MANIFEST_DIR")))
        };
        assert_eq!(topic(page).await, read("guides").or(read("reference")).expect("a page"));
        let last = sections.rsplit(", ").next().expect("a section");
        starts(&topic(&format!("{page}.md#{last}")).await, "##");
    }
    has(&topic("edges").await, "| `retry-on` |");
    has(&topic("design-language#services").await, "| `probe-period` |");
    let section = topic("Zones and regions").await;
    starts(&section, "## Zones and regions\n");
    assert!(!section.contains("## Promises"), "{section}");
    has(
        &session.error("reference", json!({"topic": "promisses"})).await,
        "did you mean “promises”?",
    );
}

#[tokio::test]
async fn links_between_pages_are_found() {
    let session = Session::start(&[]).await;
    for topic in ["import.md#guesses", "../reference/scenarios.md#links"] {
        starts(&session.report("reference", json!({"topic": topic})).await, "#");
    }
}

#[tokio::test]
async fn the_reference_has_patterns_and_stories() {
    let session = Session::start(&[]).await;
    let topic = async |topic: &str| session.answer("reference", json!({"topic": topic})).await;
    let (list, _) = topic("patterns").await;
    ALL.iter().for_each(|entry| has(&list, entry.info.summary));
    let (raft, _) = topic("raft").await;
    starts(&raft, &out(&["show", "raft"], ""));
    has(&raft, "\n  raft/split-brain  ");
    has(&topic("How does Raft elect a leader?").await.0, "\n  raft/split-brain  ");
    has(&session.error("reference", json!({"topic": "Saga pattern"})).await, "saga-choreography");
    let check = async |name: &str| session.answer("check", json!({"scenario": name})).await;
    assert_eq!(check("Bully Algorithm").await, check("bully/leader-crash").await);
    has(&topic("raft.md").await.0, "\nStory raft/split-brain: ");
    starts(&topic("raft#what-it-is").await.0, "# What it is\n");
    has(&topic("raft/split-brain").await.1, "\nwithout majority\n");
    starts(&session.error("reference", json!({"topic": "raft/x"})).await, "There is no story “x”");
}

#[tokio::test]
async fn import_gives_the_design_of_the_command_and_takes_its_options() {
    let session = Session::start(&[]).await;
    let files = json!([{"name": "compose.yaml", "text": COMPOSE}]);
    let kinds = ["loans=external"];
    let (report, design) = session.answer("import", json!({"files": files, "kinds": kinds})).await;
    has(&report, "loans (external)");
    // The standard input has no name to cite.
    let nameless = design.replace("compose.yaml:", "line ");
    assert_eq!(nameless, out(&["import", "-", "--kind", kinds[0]], COMPOSE));
    let text = "services:\n  a:\n    image: ${IMAGE}\n    profiles: [night]\n  b:\n    image: b\n";
    let files = json!([{"name": "compose.yaml", "text": text}]);
    has(&session.report("import", json!({"files": files})).await, "profiles can activate: night");
    let arguments = json!({"files": files, "profiles": ["night"], "env": ["IMAGE=redis"]});
    has(&session.report("import", arguments).await, "a (cache)");
}

#[tokio::test]
async fn import_follows_references_to_given_files_and_never_to_the_disk() {
    let session = Session::start(&[]).await;
    let others = [
        ("more.yaml", "services:\n  included:\n    image: app\n"),
        ("base.yaml", "services:\n  base:\n    image: postgres\n"),
        ("web.env", "QUEUE_URL=amqp://listed:5672\n"),
        (".env", "IMAGE=redis\n"),
    ];
    let compose = "include: [more.yaml]\nservices:\n  web:\n    image: app\n    env_file: web.env\n  \
        extended:\n    extends: {file: base.yaml, service: base}\n  variable:\n    image: ${IMAGE:-app}\n";
    let traces = ["service included", "store extended", "broker listed", "cache variable"];
    for (name, text) in others {
        session.folder.write(name, text);
    }
    for folder in [String::new(), format!("{}/", session.folder.path().display())] {
        let file =
            |(name, text): (&str, &str)| json!({"name": format!("{folder}{name}"), "text": text});
        let mut files = vec![file(("compose.yaml", compose))];
        let (report, design) = session.answer("import", json!({"files": files})).await;
        traces.iter().for_each(|it| assert!(!design.contains(it), "{design}"));
        has(&report, "more.yaml");
        files.extend(others.map(file));
        let (_, design) = session.answer("import", json!({"files": files})).await;
        traces.iter().for_each(|it| has(&design, it));
    }
}

#[tokio::test]
async fn a_scenario_is_a_text_a_link_or_a_story() {
    let session = Session::start(&[]).await;
    let link = out(&["link", "-", "--base", "https://example.org/"], BROKEN);
    let windows = format!("\u{feff}{}", BROKEN.trim_end().replace('\n', "\r\n"));
    let expected = session.report("check", json!({"scenario": BROKEN})).await;
    starts(&expected, "Failed.\nTwo leaders were elected in the same term");
    for scenario in [link, windows] {
        assert_eq!(session.report("check", json!({"scenario": scenario})).await, expected);
    }
    // The command would prefer this file to the story.
    session.folder.write("raft/split-brain", DESIGN);
    starts(&session.report("check", json!({"scenario": "raft/split-brain"})).await, "Failed.\n");
}

#[tokio::test]
async fn a_document_has_its_own_lines_names_and_expectations() {
    let session = Session::start(&[]).await;
    let crash = DESIGN.replace("until", "at 1s crash desk\nuntil");
    let document = format!(
        "# Desks\n\n```faultline id=calm\n{DESIGN}```\n\n```faultline id=crash expect=violation\n{crash}```\n"
    );
    let check = session.report("check", json!({"scenario": document})).await;
    starts(&check, "Passed.\n");
    has(&check, "scenario:15: as expected, violated at ");
    has(&check, "Fences: calm at scenario:3, crash at scenario:15.");
    has(
        &session.error("why", json!({"scenario": document})).await,
        "pass one as block: calm, crash",
    );
    let why =
        async |block| session.report("why", json!({"scenario": document, "block": block})).await;
    starts(&why("calm").await, "No promise breaks in this run.");
    has(&why("crash").await, "because desk has only one node");
    let mistyped = document.replace("crash desk", "crash dusk");
    starts(&session.error("check", json!({"scenario": mistyped})).await, "scenario:24:13: ");
}

#[tokio::test]
async fn every_fault_that_a_review_lists_breaks_the_design_when_it_is_passed_on() {
    let session = Session::start(&[]).await;
    let arguments = json!({"scenario": DESIGN, "seeds": 1, "pairs": true});
    let review = session.report("review", arguments).await;
    let listed = review.lines().find_map(|it| it.strip_prefix("  Broken by: ")).expect(&review);
    let faults: Vec<&str> = listed.trim_end_matches('.').split("; ").collect();
    has(&review, &format!("\n{} of ", faults.len()));
    has(&review, "\n1. desk is a single point of failure\n");
    for fault in faults {
        starts(
            &session.report("check", json!({"scenario": DESIGN, "fault": fault})).await,
            "Failed.\n",
        );
    }
    let slow = session.report("review", json!({"scenario": DESIGN.replace("2ms", "200ms")})).await;
    has(&slow, "  Broken without any fault.");
    has(&slow, "with the same scenario and no fault");
}

#[tokio::test]
async fn a_review_takes_the_answers_to_its_questions() {
    let session = Session::start(&[]).await;
    let guessed = DESIGN.replace("service desk", "service desk assumed=replicas");
    let asking = session
        .report("review", json!({"scenario": guessed, "seeds": 1, "no_capacity": true}))
        .await;
    has(&asking, "It decides whether desk is a single point of failure.");
    has(&asking, "1: desk.replicas=1\n");

    let arguments = json!({"scenario": guessed, "seeds": 1, "no_capacity": true, "answers": ["desk.replicas=1"]});
    has(&session.report("review", arguments).await, "\n1. desk is a single point of failure\n");
}

#[tokio::test]
async fn capacity_names_the_limit_and_its_resource() {
    let session = Session::start(&[]).await;
    let design = crate::command_line::capacity::SLOW;
    let report = session.report("capacity", json!({"scenario": design})).await;
    starts(&report, "Capacity: ");
    has(&report, "Limited by the workers of api");
    has(&report, "\nNext: capacity again");
}

#[tokio::test]
async fn a_fix_says_when_it_has_no_repair() {
    let session = Session::start(&[]).await;
    let fix =
        async |scenario| session.answer("fix", json!({"scenario": scenario, "budget": 1})).await;
    let (report, design) = fix(DESIGN.to_string()).await;
    starts(&report, "Nothing to repair");
    assert_eq!(design, "");
    let (report, design) = fix(DESIGN.replace("2ms", "200ms")).await;
    starts(&report, "No edit is offered");
    has(&report, "\nCure: ");
    assert_eq!(design, "");
}

#[tokio::test]
async fn a_picture_is_text_unless_an_svg_is_asked_for() {
    let session = Session::start(&["--base", "https://example.org/f/"]).await;
    let arguments = json!({"scenario": DESIGN, "fault": "desk down"});
    let (report, chart) = session.answer("picture", arguments).await;
    starts(&chart, "flowchart LR\n");
    has(&chart, "b1[\"desk: down\"]");
    has(&chart, "b0 --> b1");
    let link = report.lines().find_map(|it| it.strip_prefix("Link: ")).expect(&report);
    starts(link, "https://example.org/f/#1");
    has(&out(&["unlink", link], ""), "crash desk");
    let (_, early) = session.answer("picture", json!({"scenario": link, "at": "0.1s"})).await;
    has(&early, "b1[\"desk\"]");
    has(&session.report("picture", json!({"scenario": "raft/split-brain"})).await, "n0: ");

    let mut pictures = Vec::new();
    for dark in [false, true] {
        let arguments = json!({"scenario": BROKEN, "format": "svg", "dark": dark});
        let result = session.call("picture", arguments).await;
        let resource = &result.content[1].as_resource().expect("a resource").resource;
        let ResourceContents::TextResourceContents { text, mime_type, .. } = resource else {
            panic!("{resource:?} is not text");
        };
        assert_eq!(mime_type.as_deref(), Some("image/svg+xml"));
        assert!(text.ends_with("</svg>\n") && !pictures.contains(text), "{text}");
        pictures.push(text.clone());
    }
}

#[tokio::test]
async fn no_argument_becomes_a_path_or_a_flag() {
    let session = Session::start(&[]).await;
    let file = session.folder.save("desk.faultline", DESIGN);
    for tool in ["check", "review", "why", "fix", "picture"] {
        for scenario in ["desk.faultline", &file.replace(' ', ""), "-", "--help"] {
            has(&session.error(tool, json!({"scenario": scenario})).await, "so pass the text");
        }
    }
    for value in ["--output=made", "--help", "-h", "desk.faultline"] {
        for (tool, name, start) in [
            ("fix", "fault", "fault: There is no fault "),
            ("why", "property", "There is no property "),
            ("check", "branch", "There is no branch "),
            ("picture", "at", "at: "),
        ] {
            has(&session.error(tool, json!({"scenario": DESIGN, name: value})).await, start);
        }
        starts(&session.error("reference", json!({"topic": value})).await, "There is no topic ");
    }
    assert_eq!(fs::read_dir(session.folder.path()).expect("a folder").count(), 1);
}

#[tokio::test]
async fn bad_input_is_a_tool_error_of_one_sentence() {
    let session = Session::start(&[]).await;
    let files = |text| json!({"files": [{"name": "compose.yaml", "text": text}]});
    for (tool, arguments, expected) in [
        ("check", json!({}), "The argument scenario is missing or empty"),
        ("check", json!({"scenario": 3}), "The argument scenario must be a string"),
        ("check", json!({"senario": DESIGN}), "did you mean “scenario”?"),
        ("check", json!({"scenario": "faultline 1\npattern rafts\n"}), "scenario:2:9: "),
        ("check", json!({"scenario": "#1abc"}), "link"),
        ("check", json!({"scenario": "raft/split-brian"}), "did you mean “split-brain”?"),
        ("check", json!({"scenario": DESIGN, "block": "a"}), "Markdown document"),
        ("review", json!({"scenario": DESIGN, "seeds": 0}), "a whole number from 1 to 5"),
        ("review", json!({"scenario": BROKEN}), "design"),
        ("why", json!({"scenario": DESIGN, "fault": "desk dwon"}), "did you mean “desk down”?"),
        (
            "why",
            json!({"scenario": DESIGN.replace("service desk", "service desk replicas=2"), "fault": "desk1 down"}),
            "(desk0, desk, readers -> desk) followed by a mode (down, slow, ",
        ),
        ("fix", json!({"scenario": BROKEN}), "design"),
        ("picture", json!({"scenario": DESIGN, "format": "png"}), "one of text, svg"),
        ("import", json!({"files": ["compose.yaml"]}), "each with the strings name and text"),
        ("import", json!({"files": []}), "There is no file to import"),
        ("import", files("services:\n  a: [\n"), "compose.yaml: "),
    ] {
        let error = session.error(tool, arguments).await;
        has(&error, expected);
        assert_eq!(error.lines().count(), 1, "{error}");
    }
    let unset = json!({"scenario": DESIGN, "fault": null, "block": ""});
    starts(&session.report("check", unset).await, "Passed.\n");
}

#[tokio::test]
async fn a_search_returns_its_coverage_or_a_counterexample() {
    let session = Session::start(&[]).await;
    let lossy = "faultline 1\npattern replication mode=async\n";
    let report = session.report("search", json!({"scenario": lossy, "seeds": 40})).await;
    starts(&report, "Nothing guaranteed was broken in 40 schedules.");
    has(&report, "async-durability was broken in ");

    let required = format!("{lossy}require async-durability\n");
    let (report, found) = session.answer("search", json!({"scenario": required})).await;
    starts(&report, "async-durability is violated");
    starts(&session.report("check", json!({"scenario": found})).await, "Failed.");
}
