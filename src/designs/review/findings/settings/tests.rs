//! From files to findings: each flaw is reported with its line, and its sound twin is not.

use import::{File, Options, import_files};

use super::{Basis, Weakness, weaknesses};

/// A Deployment with three replicas and a readiness probe. `@name.part` marks where a case may add lines.
fn workload(name: &str, image: &str, address: &str) -> String {
    format!(
        "---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  @{name}.spec
  replicas: 3
  template:
    spec:
      @{name}.pod
      volumes: [{{name: data, persistentVolumeClaim: {{claimName: data}}}}]
      containers:
      - name: {name}
        @{name}.container
        image: {image}
        readinessProbe: {{httpGet: {{path: /ready}}}}
        volumeMounts: [{{name: data, mountPath: /var/lib/postgresql/data}}]
        env:
        @{name}.env
        - {address}
"
    )
}

/// Manifests for ingress → web → stock → tax → db, with the lines of a case. Of two equal keys, the first counts.
fn manifests(case: &str) -> String {
    let mut template = [
        workload("web", "shop/web", "{name: STOCK_URL, value: 'http://stock'}"),
        workload("stock", "shop/stock", "{name: TAX_URL, value: 'http://tax'}"),
        workload("tax", "shop/tax", "{name: DB_HOST, value: db}"),
        workload("db", "postgres", "{name: TZ, value: UTC}"),
    ]
    .concat();
    template += "---\nkind: Ingress\nmetadata:\n  name: web\n  annotations:\n    @ingress\n";
    template += "spec: {defaultBackend: {service: {name: web}}}\n@more\n";
    for host in ["stock", "tax"] {
        template += &format!(
            "---\nkind: VirtualService\nmetadata: {{name: {host}}}\nspec:\n  hosts: [{host}]\n"
        );
        template += &format!(
            "  http:\n  - route: [{{destination: {{host: {host}}}}}]\n    @{host}.route\n"
        );
    }

    let fill = |line: &str| match line.split_once('@') {
        Some((indent, slot)) => {
            let added = case.lines().filter_map(|line| line.strip_prefix(slot)?.strip_prefix(' '));
            added.map(|line| format!("{indent}{line}\n")).collect()
        }
        None => format!("{line}\n"),
    };
    template.lines().map(fill).collect()
}

/// `‹flawed|sound›` has the two versions of a text.
fn version(text: &str, index: usize) -> String {
    let pieces = text.split(['‹', '›']).enumerate();
    pieces
        .map(|(nth, piece)| if nth % 2 == 0 { piece } else { piece.split('|').nth(index).unwrap() })
        .collect()
}

fn review(files: &[File], version_index: usize) -> (Vec<Weakness>, String) {
    let read = |path: &str| {
        Some(version(&files.iter().find(|file| file.name == path)?.text, version_index))
    };
    let main = File::new("main.yaml", read("main.yaml").unwrap());
    let text = import_files(&[main], &Options::default(), &read).unwrap().scenario;
    let lines = text.lines().skip_while(|line| !line.starts_with('#'));
    let lines = Vec::from_iter(lines.take_while(|line| !line.starts_with("seed")));
    let found = weaknesses(&language::read(&lines, &[]).unwrap().model);

    let bare = Vec::from_iter(lines.iter().map(|line| line.split(" # ").next().unwrap()));
    let without_comments = weaknesses(&language::read(&bare, &[]).unwrap().model);
    let uncited = found.iter().map(|weakness| Weakness { sources: vec![], ..weakness.clone() });
    assert_eq!(Vec::from_iter(uncited), without_comments, "comments only cite: {text}");
    (found, text)
}

#[test]
fn flaws_are_found_with_their_lines_and_sound_files_are_quiet() {
    let mut failures = Vec::new();
    for case in include_str!("cases.txt").split("\n== ").skip(1) {
        let (head, body) = case.split_once('\n').unwrap();
        let (verdict, phrase) = head.split_once(": ").unwrap();
        let mut texts = body.split("-- ./");
        let main = texts.next().unwrap();
        let main = if main.starts_with("services") { main.into() } else { manifests(main) };
        let mut files = vec![File::new("main.yaml", main)];
        files.extend(
            texts
                .filter_map(|text| text.split_once('\n'))
                .map(|(name, text)| File::new(name, text)),
        );

        let mut changed = files.iter().flat_map(|file| {
            let lines = (1..).zip(file.text.lines()).filter(|(_, line)| line.contains('‹'));
            lines.map(|(number, _)| format!("{}:{number}", file.name))
        });
        let (found, design) = review(&files, 0);
        let is_right = found.len() == 1
            && format!("{} {}", found[0].rule, found[0].basis.name()) == verdict
            && found[0].sentences.concat().contains(phrase)
            && changed.any(|place| found[0].sources.contains(&place));
        failures.extend((!is_right).then(|| format!("{case}{found:?}\n{design}")));

        let (noise, design) = review(&files, 1);
        failures.extend((!noise.is_empty()).then(|| format!("sound: {case}{noise:?}\n{design}")));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn pools(api: &str, edge: &str) -> Weakness {
    let design = format!(
        "load users open 1/s\n  do api.get\nservice api {api}\n  on get: read db\n\
         store db max-connections=10\nedge api -> db {edge}"
    );
    weaknesses(&language::read(&Vec::from_iter(design.lines()), &[]).unwrap().model).remove(0)
}

#[test]
fn a_value_that_is_edited_as_text_loses_its_citation() {
    let sources = |api| pools(api, "pool=20  # from: pool=20 a.yml:9").sources;
    assert_eq!(sources("replicas=2  # from: replicas=2 a.yml:3"), ["a.yml:9", "a.yml:3"]);
    assert_eq!(sources("replicas=1  # from: replicas=2 a.yml:3"), ["a.yml:9"]);
    assert_eq!(sources(" # from: replicas=1 a.yml:3"), ["a.yml:9", "a.yml:3"]);

    let scaled = |most| {
        let api =
            format!("autoscale=2..{most} at 70%  # from: autoscale=\"2..8 at 70%\" my hpa.yml:3");
        pools(&api, "pool=20").sources
    };
    assert_eq!((scaled(8), scaled(9)), (vec!["my hpa.yml:3".to_string()], vec![]));
}

#[test]
fn only_a_setting_makes_a_value_a_guess() {
    assert_eq!(pools("", "pool=20 assumed=pool").basis, Basis::Depends);
    assert_eq!(pools("", "pool=20 confirmed=pool").basis, Basis::Stated);

    let older = pools("", "pool=20  # from: pool a.yml:9 (guess)");
    assert_eq!((older.basis, older.sources), (Basis::Stated, vec!["a.yml:9".to_string()]));
}
