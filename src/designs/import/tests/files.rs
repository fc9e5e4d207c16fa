//! Files as people save them: fences, documents with several blocks, companions, and other formats.

use crate::source::fences::blocks;
use crate::{File, Options, Report, import, import_files};

const FLOW: &str = "flowchart LR\n  web --> db[(Orders)]\n";
const COMPOSE: &str =
    "services:\n  shop:\n    build: .\n    depends_on: [pg]\n  pg:\n    image: postgres\n";
const MANIFEST: &str = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: cart}\nspec:\n  template:\n    spec:\n      \
                        containers: [{name: cart, image: cart}]\n";

fn read(files: &[(&str, &str)]) -> Result<Report, String> {
    let files: Vec<File> = files.iter().map(|(name, text)| File::new(*name, *text)).collect();
    import_files(&files, &Options::default(), &|_| None)
}

/// The names and kinds of the parts.
fn parts(files: &[(&str, &str)]) -> String {
    let report = read(files).unwrap_or_else(|error| panic!("{error}: {files:?}"));
    let parts = report.parts.iter().map(|it| format!("{} {}", it.kind.word(), it.name));
    parts.collect::<Vec<_>>().join(", ")
}

fn indented(text: &str, margin: &str) -> String {
    text.lines().map(|line| format!("{margin}{line}\n")).collect()
}

#[test]
fn every_kind_of_fence_gives_the_same_block() {
    let deep = indented(FLOW, "   ");
    for document in [
        format!("```mermaid\n{FLOW}```\n"),
        format!("[![ci](b.svg)](c)\n\n~~~~~ Mermaid\n{FLOW}~~~~~\ntext"),
        format!("```{{.mermaid caption=\"x\"}}\n{FLOW}```"),
        format!("```mermaid\n{FLOW}"),
        format!("1. ```mermaid\n{deep}   ```\n2. Next\n"),
        indented(&format!("```mermaid\n{FLOW}```"), "    "),
        indented(&format!("```mermaid\n{FLOW}"), "> > ") + "\nAfter the quotation --> text",
        format!("!!! note\n{}", indented(&format!("```mermaid\n{FLOW}```"), "\t")),
        format!("<Tab>\n```mermaid\n\n{FLOW}```\t\n</Tab>\n"),
        format!("::: mermaid\n{FLOW}:::\n"),
        format!(":::tip\n```mermaid\n{FLOW}```\n:::\n"),
        format!("<div class=\"wide mermaid\">\n{FLOW}</div>\n"),
        format!("<pre><code class='language-mermaid'>{}</code></pre>", FLOW.replace('>', "&gt;")),
        format!("{{{{< mermaid >}}}}\n{FLOW}{{{{< /mermaid >}}}}\n"),
        format!("{{% mermaid %}}\n{FLOW}{{% endmermaid %}}\n"),
        format!("[mermaid, shop, svg]\n....\n{FLOW}....\n"),
        format!("[source,mermaid]\n----\n{FLOW}----\n"),
        format!("Shop\n~~~~\n\n.. mermaid::\n   :caption: Shop\n\n{deep}\nText\n"),
        format!("#+begin_src mermaid :file a.png\n{FLOW}#+end_src\n"),
    ] {
        let found: Vec<_> = blocks(&document)
            .into_iter()
            .map(|it| (it.language, it.text.trim().to_string()))
            .collect();
        assert_eq!(found, [("mermaid".into(), FLOW.trim().into())], "{document}");
        for end in ["\n", "\r\n", "\r"] {
            let saved = format!("\u{feff}{}", document.replace('\n', end));
            assert_eq!(parts(&[("", &saved)]), parts(&[("", FLOW)]), "{document}");
        }
    }
}

#[test]
fn a_block_knows_its_heading_and_its_place() {
    let document = "# Shop\n````md\n# No heading\n```a\n```\n````\nOrders\n---\n```b\ncafé\n```\n";
    let [outer, last] = &blocks(document)[..] else { panic!("there are two blocks") };
    assert_eq!((outer.heading, outer.lines_above), ("Shop", 2));
    assert_eq!(
        (last.heading, last.lines_above, &document[last.range.clone()]),
        ("Orders", 9, "café\n")
    );
    let error =
        import("Start it:\n\n```yaml\nservices:\n  a: b: c\n```\n").expect_err("it is invalid");
    assert!(error.contains("Line 5"), "{error}");
}

#[test]
fn every_format_is_found_in_a_block() {
    for text in [FLOW, COMPOSE, MANIFEST] {
        for language in ["", "yaml title=\"a.yml\""] {
            let fence = format!("```{language}\n{text}```\n");
            for document in
                [format!("Run:\n{fence}"), format!("- Run:\n{}", indented(&fence, "  "))]
            {
                assert_eq!(parts(&[("", &document)]), parts(&[("", text)]), "{document}");
            }
        }
    }
}

#[test]
fn diagrams_come_before_other_blocks_and_a_remark_says_so() {
    let short = "```yaml\nservices:\n  x: {build: .}\n```\n";
    let rest = format!("{short}```yaml\n{COMPOSE}```\n");
    let readme = format!("{rest}```mermaid\n{FLOW}```\n");
    assert_eq!(parts(&[("README.md", &readme)]), parts(&[("", FLOW)]));
    let remarks = read(&[("README.md", &readme)]).expect("it has a diagram").remarks.join("\n");
    assert!(remarks.contains("lines 1 (Compose), 5 (Compose) are not read"), "{remarks}");
    let readme = format!("{rest}```mermaid\npie\n  \"a\": 1\n```\n");
    assert_eq!(parts(&[("README.md", &readme)]), "service shop, store pg");
}

#[test]
fn a_document_within_yaml_is_only_a_value() {
    let readme = indented(&format!("```mermaid\n{FLOW}```"), "    ");
    let text =
        format!("apiVersion: v1\ndata:\n  README.md: |\n{readme}kind: ConfigMap\n---\n{MANIFEST}");
    assert_eq!(parts(&[("", &text)]), "service cart");
}

#[test]
fn files_that_compose_refers_to_are_read_only_for_that() {
    let main = "services:\n  web:\n    build: .\n    depends_on: [data]\n  data:\n    \
                extends: {file: ./common/base.yml, service: base}\n";
    let base = "services:\n  base:\n    image: ${IMAGE}\n";
    for (name, variables) in [("base.yml", ".env"), ("common/base.yml", "production.env")] {
        let files = [(variables, "IMAGE=postgres\r\n"), (name, base), ("compose.yml", main)];
        assert_eq!(parts(&files), "service web, store data");
    }
    let remarks = read(&[(".env", "A=1"), ("a.mmd", FLOW)]).expect("it has a diagram").remarks;
    assert!(remarks.iter().any(|it| it.ends_with("needs it: .env")), "{remarks:?}");
}

#[test]
fn other_formats_are_named() {
    for (name, text, words) in [
        ("", "resource \"aws_instance\" \"web\" {\n}\n", "Terraform"),
        ("", "{{- define \"name\" -}}\n", "helm template"),
        ("", "@startuml\nA -> B\n@enduml\n", "PlantUML"),
        ("README.md", "# A\n```plantuml\nA -> B\n```\n", "has a PlantUML diagram"),
        ("", "graph {\n a -- b\n}\n", "Graphviz"),
        ("", "<?xml version=\"1.0\"?>\n<mxfile host=\"a\">", "draw.io"),
        ("", "workspace \"Shop\" {\n model {\n}}", "Structurizr"),
        ("shop.d2", "a -> b\n", "D2"),
        ("", "{\n \"openapi\": \"3.1.0\", \"traceId\": {}}", "OpenAPI"),
        ("", "Resources:\n  A:\n    Type: AWS::S3::Bucket\n", "CloudFormation"),
        ("", "{\"log\": {\"entries\": [{\"traceId\": 1}]}}", "HAR"),
        ("", "# Mine\nfaultline 1\npattern raft\n", "Faultline scenario"),
        ("", "web --> db\n", "flowchart LR"),
        (".env", "A=1\n", "only variables"),
        ("README.md", "```sh\nmake\n```\n", "README.md: This document has no Mermaid diagram"),
    ] {
        let error = read(&[(name, text)]).expect_err(words);
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn a_long_document_is_read() {
    let prose = "Some words.\n\n```sh\nmake\n```\n".repeat(100_000);
    assert_eq!(parts(&[("", &format!("{prose}```mermaid\n{FLOW}```\n"))]), parts(&[("", FLOW)]));
}

#[test]
fn text_that_is_copied_from_a_web_page_is_read() {
    let json = "// compose.json\n{\"services\": {\"pg\": {\"image\": \"postgres\"}, \"shop\": {\"build\": \".\"}}}";
    assert_eq!(parts(&[("", json)]), "store pg, service shop");
    let diagram = "flowchart LR\n  web --> cart[Shopping Cart] & db[(Orders)]\n";
    assert_eq!(import(&diagram.replace(' ', "\u{a0}")), import(diagram));
}
