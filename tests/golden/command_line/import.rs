//! Designs of diagrams, Compose files and traces.

use std::fs;

use super::repository::Folder;
use crate::common::has;
use crate::common::program::{PROGRAM, out, printed, refusal};

const COMPOSE: &str = include_str!("../../../src/designs/import/tests/examples/shop.yml");

/// A shop that exports its own traces.
const SHOP: &str = "\
faultline 1
pattern design
load users open 30/s
  do api.order
service api
  on order: work 4..8ms; stock.reserve & price.quote; pay.charge
service stock
  on reserve: work 10ms~
service price
  on quote: work exp(6ms)
service pay
  on charge: work 40ms
network latency=2ms
until 240s
";

#[test]
fn a_compose_file_becomes_a_scenario_and_remarks() {
    let (status, scenario, remarks) = printed(&["import", "-"], COMPOSE);
    assert_eq!(status, Some(0), "{remarks}");
    assert!(remarks.contains("it runs once at the start: migrate\n"), "{remarks}");
    assert!(out(&["check", "-"], &scenario).contains("no violation of 2 properties"), "{scenario}");
}

/// The run of a design that was made of a trace takes as long as the trace.
#[test]
fn the_run_of_a_design_is_compared_with_its_trace() {
    let (_, trace, _) = printed(&["export", "-", "--as", "otlp"], SHOP);
    let (status, table, remarks) = printed(&["import", "-", "--compare"], &trace);
    assert_eq!(status, Some(0), "{remarks}");
    let rows: Vec<Vec<&str>> =
        table.lines().map(|line| line.split_whitespace().collect()).collect();
    for service in ["api", "stock", "price", "pay"] {
        let row = rows.iter().find(|row| row[0] == service).unwrap_or_else(|| panic!("{table}"));
        let time = |at: usize| row[at].trim_end_matches("ms").parse::<f64>().expect("milliseconds");
        for ratio in [time(2) / time(1), time(4) / time(3)] {
            assert!((0.8..1.25).contains(&ratio), "{service}\n{table}");
        }
    }
    // A changed design is compared with the same times.
    let (_, design, _) = printed(&["import", "-"], &trace);
    let design = design.replace("work 40ms", "work 90ms");
    let table = out(&["import", "-", "--compare"], &design);
    assert!(table.contains("\npay takes longer in this run: the design lacks"), "{table}");
}

#[test]
fn only_traces_can_be_compared() {
    let refused = refusal(&["import", "-", "--compare"], "graph LR\n  users --> api\n");
    assert_eq!(refused, "-: --compare needs a trace, because only traces have times");
    assert!(refusal(&["import", "-"], "hello").contains("no Mermaid diagram"));
}

#[test]
fn a_diagram_is_chosen_and_a_kind_corrected() {
    let readme =
        "```mermaid\ngraph LR\n  a --> b\n```\n```mermaid\ngraph LR\n  web --> ledger\n```\n";
    let (_, _, hints) = printed(&["import", "-"], readme);
    assert!(hints.contains("--diagram N chooses one of the 2 diagrams"), "{hints}");
    let args = ["import", "-", "--diagram", "2", "--kind", "ledger=store", "--parts"];
    let (_, table, _) = printed(&args, readme);
    assert!(table.starts_with("name    kind      why\n"), "{table}");
    assert!(table.contains("\nledger  store "), "{table}");
}

#[test]
fn a_folder_stands_for_its_compose_file_in_any_encoding() {
    let folder = Folder::with(&[]);
    let name = folder.path().to_str().expect("a path");
    folder.save("trace.json.gz", b"\x1f\x8b\x08\0");
    assert!(refusal(&["import", name], "").contains("has no Compose file"));
    assert!(refusal(&["import", &format!("{name}/trace.json.gz")], "").contains("a gzip archive"));
    let saved = format!("\u{feff}{}", COMPOSE.replace('\n', "\r\n"));
    folder
        .save("compose.yaml", saved.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>());
    let (status, table, remarks) = printed(&["import", name, "--parts"], "");
    assert_eq!(status, Some(0), "{remarks}");
    assert_eq!(table, printed(&["import", "-", "--parts"], COMPOSE).1);
}

#[test]
fn arrows_are_listed_and_corrected() {
    let diagram = "graph LR\n  web --> ads\n  web --> mail\n";
    let table = out(&["import", "-", "--arrows", "--arrow", "web -> mail=async"], diagram);
    assert!(table.contains("\nweb:ads   required  no file says"), "{table}");
    assert!(table.contains("\nweb:mail  async     you say so"), "{table}");

    let design = out(&["import", "-", "--arrow", "web:ads=optional"], diagram);
    assert!(design.contains("fallback"), "{design}");
    has(&printed(&["import", "-", "--arrow", "web=optional"], diagram).2, "FROM:TO=KIND");
}

#[test]
fn a_folder_of_traces_is_read_as_if_its_files_were_named() {
    let (_, trace, _) = printed(&["export", "-", "--as", "otlp"], &SHOP.replace("240s", "1s"));
    let other = include_str!("../../../src/designs/import/tests/examples/trace.jaeger.json");
    let files = [("a.json", &*trace), ("monday/b.JSONL", other), ("package.json", "{\"a\": 1}")];
    let folder = Folder::with(&files);

    let name = folder.path().to_str().expect("a path");
    let (status, design, remarks) = printed(&["import", name], "");
    assert_eq!(status, Some(0), "{remarks}");
    let [first, second, _] = files.map(|(file, _)| format!("{name}/{file}"));
    assert_eq!(design, printed(&["import", &first, &second], "").1);
}

#[test]
fn an_update_keeps_corrections_and_loses_no_file() {
    let folder = Folder::with(&[]);
    let name = &folder.file("shop.faultline");
    let read = |name: &str| fs::read_to_string(name).expect("a file");
    let update = ["import", "-", "--update", name];
    printed(&[&update[..], &["--kind", "ledger=store"]].concat(), "graph LR\n web --> ledger");
    let first = read(name);

    let grown = "graph LR\n web --> ledger & ads";
    assert_eq!(printed(&update, grown).1, "");
    assert!(read(name).contains("store ledger") && read(name).contains("service ads"));
    assert!(printed(&update, grown).2.contains("is up to date"));
    assert_eq!(read(&format!("{name}.bak")), first);

    for (text, words) in [
        ("", "is empty"),
        (COMPOSE, "something else"),
        ("faultline 1\npattern raft", "another pattern"),
    ] {
        fs::write(name, text).expect("a file");
        assert!(refusal(&update, "").contains(words), "{words}");
        assert_eq!(read(name), text);
    }
}

#[test]
fn any_import_that_went_to_a_file_can_be_updated() {
    let compose = |replicas: u8| {
        format!("services:\n  api: {{build: ., ports: ['80'], deploy: {{replicas: {replicas}}}}}")
    };
    let folder = Folder::with(&[]);
    let [input, named, redirected] =
        ["compose.yaml", "named", "redirected"].map(|name| folder.file(name));
    fs::write(&input, compose(2)).expect("a file");
    assert!(!printed(&["import", &input], "").1.contains("import base"));
    printed(&["import", &input, "-o", &named], "");
    let mut import = std::process::Command::new(PROGRAM);
    import.args(["import", &input]).stdout(fs::File::create(&redirected).expect("a file"));
    import.output().expect("the program runs");

    fs::write(&input, compose(5)).expect("a file");
    for design in [named, redirected] {
        let remarks = printed(&["import", &input, "--update", &design], "").2;
        let text = fs::read_to_string(&design).expect("a file");
        assert!(text.contains("api replicas=5") && !remarks.contains("onflict"), "{remarks}");
    }
}

#[test]
fn updates_keep_edits_backups_and_line_ends() {
    let compose = |replicas: u8| {
        format!(
            "services:\n  web: {{image: web, ports: ['80:80'], deploy: {{replicas: {replicas}}}, environment: {{DB_HOST: db}}}}\n  db: {{image: postgres}}"
        )
    };
    for (mark, ending, version) in [("", "\n", "faultline 4"), ("\u{feff}", "\r\n", "faultline 5")]
    {
        let folder = Folder::with(&[]);
        let name = &folder.file("shop.faultline");
        let read = |suffix: &str| fs::read_to_string(format!("{name}{suffix}")).expect("a file");
        let edit =
            |old: &str, new: &str| fs::write(name, read("").replace(old, new)).expect("a file");
        let args = ["import", "-", "--update", name];
        let update = |replicas| printed(&args, &compose(replicas)).2;
        update(2);
        edit("2..5ms", "30ms");
        let accepted = "accept  single-node/db/users \"a; b # c\"";
        edit("faultline 3", version);
        edit("\npromise ", &format!("\n{accepted}\npromise "));
        let edited = format!("{mark}{}", read("").replace('\n', ending));
        fs::write(name, &edited).expect("a file");

        assert!(update(3).contains("Changed “replicas=2” to “replicas=3” in service web"));
        update(4);
        assert!(update(4).contains("is up to date"));
        assert!(read("").contains("work 30ms") && read("").contains("web replicas=4"));
        assert!(read("").contains(accepted));
        assert!(read("").starts_with(mark) && read("").ends_with(ending));
        assert_eq!(read(".bak"), edited);
        assert!(read(".2.bak").contains("replicas=3"));

        // A damaged base counts as none, and a later conflict replaces an earlier one.
        edit("base 1: e", "base 1: x");
        assert!(update(5).contains("no readable record"));
        assert!(update(6).contains("lists 1 conflict."));
        assert!(read("").contains("web replicas=4") && read("").contains("“replicas=6”"));

        edit("base 1", "base 2");
        assert!(update(7).contains("needs a newer Faultline") && !read("").contains("replicas=7"));
    }
}

#[test]
fn an_update_fails_until_its_conflict_is_resolved() {
    let folder = Folder::with(&[]);
    let name = &folder.file("shop.faultline");
    let update = |fields: &str| {
        let compose = format!("services:\n  shop: {{build: ., {fields}}}");
        printed(&["import", "-", "--update", name], &compose).0
    };
    let edit = |change: &dyn Fn(String) -> String| {
        fs::write(name, change(fs::read_to_string(name).expect("a file"))).expect("a file");
    };
    assert_eq!(update("scale: 2"), Some(0));
    edit(&|text| text.replace("shop replicas=2", "shop replicas=3"));
    assert_eq!(update("scale: 2"), Some(0));

    // Neither a second run nor an unrelated change resolves it.
    for fields in ["scale: 1", "scale: 1", "scale: 1, restart: always"] {
        assert_eq!(update(fields), Some(1), "{fields}");
    }
    edit(&|text| text.split_inclusive('\n').filter(|line| !line.contains("Conflict")).collect());
    assert_eq!(update("scale: 1, restart: always"), Some(0));
}

/// `--render`, with scripts that stand in for the programs.
#[cfg(unix)]
mod rendering {
    use std::os::unix::fs::symlink;
    use std::process::Command;

    use super::super::repository;
    use super::*;

    /// A project with the files, and with these programs on a search path that has nothing else.
    struct Project(Folder);

    impl Project {
        fn new(files: &[(&str, &str)], programs: &[&str]) -> Project {
            let folder = Folder::with(files);
            fs::create_dir(folder.path().join("bin")).expect("a folder");

            // Each program is the shell, whose first argument names its script. A script that was itself executed
            // could still be open for writing in a child of another test.
            let script = "printf '%s\\n' \"$0\" \"$@\" > arguments
                if [ -f broken ]; then printf '# Warning: old\\nError: a dependency\\n  is missing\\n' >&2; exit 1; fi
                printf 'apiVersion: v1\\nkind: Pod\\nmetadata: {name: shop}\\nspec: {containers: [{image: a}]}\\n'";
            folder.write("template", script);
            folder.write("kustomize", script);
            for program in programs {
                symlink("/bin/sh", folder.path().join("bin").join(program)).expect("a link");
            }
            Project(folder)
        }

        /// The design, or else the error.
        fn import(&self, args: &[&str]) -> Result<String, String> {
            let mut command = Command::new(PROGRAM);
            command.current_dir(self.0.path()).env("PATH", self.0.file("bin"));
            let (status, out, err) = repository::printed(command.arg("import").args(args));
            if status == Some(0) { Ok(out) } else { Err(err) }
        }

        #[track_caller]
        fn refuses(&self, args: &[&str], words: &str) {
            let error = self.import(args).expect_err(words);
            assert!(error.contains(words) && error.lines().count() == 1, "{error}");
        }

        /// The arguments that a program has got, with the project's folder as `.`.
        fn arguments(&self) -> Option<String> {
            let folder = self.0.path().canonicalize().expect("a folder");
            let text = fs::read_to_string(folder.join("arguments")).ok()?;
            Some(text.replace(folder.to_str().expect("a path"), ".").trim_end().replace('\n', "|"))
        }
    }

    #[test]
    #[ignore = "needs sh"]
    fn a_chart_is_rendered_only_on_request() {
        let files = [("my charts; $x/helm/Chart.yaml", "name: shop"), ("live.yaml", "")];
        let project = Project::new(&files, &["helm"]);
        project.refuses(&["."], "add --render");
        project.refuses(&[".", "--render", "--values", "missing.yaml"], "needs a local file");
        assert_eq!(project.arguments(), None);

        let design = project.import(&[".", "--render", "--values", "live.yaml"]).expect("a design");
        assert!(design.contains("service shop"), "{design}");
        let expected = "template|shop|./my charts; $x/helm|--skip-tests|--values|\"./live.yaml\"";
        assert_eq!(project.arguments().as_deref(), Some(expected));

        project.0.write("broken", "");
        project.refuses(&[files[0].0, "--render"], "helm: Error: a dependency is missing");
        Project::new(&files, &[]).refuses(&[".", "--render"], "helm is not installed");
        project.refuses(&["bin", "--render"], "--render needs a folder with");
    }

    #[test]
    #[ignore = "needs sh"]
    fn an_overlay_is_rendered_unless_it_would_fetch_something() {
        let project = |base: &str| {
            let files = [
                ("overlays/live/kustomization.yaml", "resources: [../../base]"),
                ("base/kustomization.yaml", base),
                ("base/pod.yaml", ""),
                (
                    "base/plugin.yaml",
                    "kind: PatchTransformer\npath: https://example.invalid/a.yaml",
                ),
            ];
            Project::new(&files, &["kubectl"])
        };
        let local =
            project("resources: [pod.yaml]\ncommonAnnotations: {path: 'https://example.invalid'}");
        local.refuses(&[".", "--render"], "so name one: ./base, ./overlays/live");
        assert!(local.import(&["overlays/live", "--render"]).is_ok());
        assert_eq!(local.arguments().as_deref(), Some("kustomize|./overlays/live"));

        for base in [
            "resources: ['https://example.invalid/a.yaml']",
            "bases: [example.invalid/team/repository//base]",
            "components: ['git@example.invalid:team/repository']",
            "patches: [{path: 'https://example.invalid/a.yaml'}]",
            "transformers: [plugin.yaml]",
        ] {
            let remote = project(base);
            remote.refuses(&["overlays/live", "--render"], "--render fetches nothing");
            assert_eq!(remote.arguments(), None);
        }
    }
}
