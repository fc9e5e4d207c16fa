//! The command `site`, the address in `faultline.toml`, and what the links of all commands record.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};

use kernel::REVISION;
use scenario::checkpoints::Fingerprint;

use super::repository::{Repository, SHOP, command, printed};
use crate::common::program::{BROKEN, PROGRAM, Printed};

const PAGE: &str = "https://example.org/sim/";

/// A project with an address, two scenarios, and a stand-in for the built page.
fn project() -> Repository {
    Repository::with(&[
        ("faultline.toml", &format!("# Ours\npage = \"{PAGE}\"\n")),
        ("docs/broken.faultline", BROKEN),
        ("docs/shop.faultline", SHOP),
        ("page/index.html", "<head></head>"),
        ("page/_headers", ""),
        ("page/.htaccess", ""),
    ])
}

/// The program in the project's folder `docs`.
fn program(project: &Repository, line: &str) -> Command {
    let mut program = command(PROGRAM, &project.path().join("docs"));
    program.args(line.split(' ')).env("FAULTLINE_PAGE", project.path().join("page"));
    program
}

fn run(project: &Repository, line: &str) -> Printed {
    printed(&mut program(project, line))
}

#[test]
fn the_site_gets_this_release_and_keeps_earlier_ones() {
    let project = project();
    project.write("public/releases.json", r#"[{"engine":2,"version":"0.1.0"}]"#);
    for path in ["", "v/0.1.0/", "engine/2/"] {
        project.write(&format!("public/{path}index.html"), "earlier");
    }

    let (status, out, err) = run(&project, "site ../public");
    assert!(status == Some(0) && out.contains("keeps 0.1.0") && out.contains(PAGE), "{out}{err}");

    let public = project.path().join("public");
    let page = |path: &str| fs::read_to_string(public.join(path).join("index.html")).unwrap();
    let current = ["", concat!("v/", env!("CARGO_PKG_VERSION")), &format!("engine/{REVISION}")];
    assert_eq!(current.map(page), ["<head></head>"; 3]);
    assert_eq!(["v/0.1.0", "engine/2"].map(page), ["earlier"; 2]);
    assert!(public.join(".htaccess").is_file());
}

#[test]
fn links_lead_to_the_projects_page_and_record_their_runs() {
    let project = project();
    project.write("docs/shop.faultline", &SHOP.replace(" idempotent\npromise", "\npromise"));
    for line in [
        "link broken.faultline",
        "link raft/split-brain --at 1s",
        "shrink broken.faultline --attempts 1",
        "search broken.faultline --no-shrink",
        "review shop.faultline --markdown --seeds 1 --no-capacity",
        "review --base main --seeds 1",
    ] {
        let (_, out, err) = run(&project, line);
        let links =
            Vec::from_iter(out.split([' ', '\n', '<', '>']).filter(|word| word.contains("#1e")));
        assert!(!links.is_empty() && !out.contains("faultline open"), "{line}: {out}{err}");
        for link in links {
            let fragment = link.strip_prefix(PAGE).expect(link);
            let recorded = Fingerprint::of_first(fragment).expect(link);
            assert_eq!(
                (recorded.engine, recorded.stamp.is_some()),
                (REVISION, link.contains("&t="))
            );
            assert_eq!(Fingerprint::of_second(fragment).is_some(), link.contains("&with="));

            // Checkpoints are only compared if another engine has made them.
            let earlier = link.replace(&format!("k={REVISION}-"), "k=1-");
            assert_eq!(run(&project, &format!("unlink {earlier}")).2, "", "{line}");
        }
    }
}

#[test]
fn a_flag_comes_first_and_then_the_project_of_the_file() {
    let project = project();
    project.write("other/faultline.toml", "\u{feff}page = 'http://wiki.example/a b/'\r\n");
    project.write("other/deep/broken.faultline", BROKEN);
    for (line, start) in [
        ("link ../other/deep/broken.faultline", "http://wiki.example/a%20b/#1"),
        ("link broken.faultline --base https://example.com/", "https://example.com/#1"),
        ("link broken.faultline --base=", "#1"),
    ] {
        let (_, out, err) = run(&project, line);
        assert!(out.starts_with(start), "{line}: {out}{err}");
    }
}

#[test]
fn a_mistake_in_the_project_file_is_one_sentence_with_its_line() {
    let project = project();
    for (text, words) in [
        ("page = https://example.org/", "is not TOML"),
        ("pgae = 'https://example.org/'", "no setting “pgae”"),
        ("page = 'example.org'", "a whole address"),
        ("page = 'https://example.org/#raft'", "without a fragment"),
        ("page = 'ftp://example.org/'", "start it with https://"),
        ("[page]", "a whole address"),
    ] {
        project.write("faultline.toml", &format!("\n{text}\n"));
        for line in ["link broken.faultline", "mcp"] {
            let (status, out, err) = run(&project, line);
            assert_eq!((status, out.as_str(), err.lines().count()), (Some(2), "", 1), "{err}");
            assert!(err.contains("faultline.toml:2: ") && err.contains(words), "{err}");
        }
    }
}

#[test]
fn the_served_page_knows_the_projects_address_and_the_watched_file() {
    let project = project();
    let mut open = program(&project, "open shop.faultline --no-browser --port 0");
    let mut server = open.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    let address = BufReader::new(server.stdout.take().unwrap()).lines().next().unwrap().unwrap();

    let mut html = String::new();
    let fetched = TcpStream::connect(address.split('/').nth(2).unwrap()).and_then(|mut stream| {
        stream.write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")?;
        stream.read_to_string(&mut html)
    });
    server.kill().unwrap();
    server.wait().unwrap();

    fetched.unwrap();
    assert!(html.contains(&format!(r#"<meta name="faultline-page" content="{PAGE}">"#)), "{html}");
    assert!(html.contains("&amp;file="), "{html}");
}
