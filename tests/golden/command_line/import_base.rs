//! The base of an import stays in the design's file, and out of everything that is made for others.

use scenario::link::Link;

use super::repository::Folder;

const COMPOSE: &str = "services:
  shop:
    build: .
    ports: ['80:80']
    environment:
      PARTNER_URL: https://api.bluebirdbank.example
";

/// The texts of all links in an output.
fn linked_texts(output: &str) -> Vec<String> {
    let is_packed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let words = output.split(|c| !is_packed(c)).filter(|word| word.starts_with("1eN"));
    words.filter_map(|word| Link::decode(word).ok()).map(|link| link.text).collect()
}

#[test]
fn no_link_document_or_export_has_the_base() {
    let folder = Folder::with(&[("compose.yaml", COMPOSE)]);
    folder.run("import compose.yaml -o shop.faultline");
    let design = folder.read("shop.faultline").replace("until 20s", "until 2s");
    assert!(design.contains("\n# import base 1: "), "{design}");
    folder.write("shop.faultline", &design);

    for (line, has_links) in [
        ("link shop.faultline --with shop.faultline --at 1s", true),
        ("export shop.faultline --as svg", true),
        ("export shop.faultline --as jsonl", false),
        ("review shop.faultline --json", false),
        ("review shop.faultline --markdown --page https://example.org/", true),
    ] {
        let (_, output, errors) = folder.run(line);
        let linked = linked_texts(&output);
        assert!(!output.is_empty() && linked.is_empty() != has_links, "{line}: {errors}");
        for text in linked.iter().chain([&output]) {
            assert!(!text.contains("import base"), "{line}");
        }
    }
}
