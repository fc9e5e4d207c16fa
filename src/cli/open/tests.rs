//! Tests of the server, the watcher and the cache, with a small page of their own.

use std::cell::Cell;
use std::fs;
use std::io::Read;
use std::net::TcpStream;

use tempfile::TempDir;

use super::*;
use crate::watch::FileState;

const PAGE: [(&str, &str); 5] = [
    ("index.html", "<html><head></head><body></body></html>"),
    ("_headers", "/*\n  Content-Security-Policy: default-src 'none'\n/sw.js\n  Other: rule\n"),
    ("parts/raft.wasm", "\0asm"),
    ("parts/raft.wasm.br", "compressed"),
    (".htaccess", "hidden"),
];

fn write(folder: &Path, files: &[(&str, &str)]) {
    for (name, text) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
}

/// A server on a free port. Beside the folder of its page is the file `private.txt`.
struct Running {
    server: Arc<Server>,
    port: u16,
    _folder: TempDir,
}

impl Running {
    fn start() -> Running {
        let folder = TempDir::new().unwrap();
        write(&folder.path().join("page"), &PAGE);
        write(folder.path(), &[("private.txt", "private")]);
        let page = Page::read(&folder.path().join("page")).unwrap();
        let server = Arc::new(Server::new(page).unwrap());
        let (listener, port) = listen(Some(0), 0, &mut io::sink()).unwrap();
        assert!(listener.local_addr().unwrap().ip().is_loopback());
        Arc::clone(&server).spawn(listener).unwrap();
        Running { server, port, _folder: folder }
    }

    fn connect(&self) -> TcpStream {
        TcpStream::connect((Ipv4Addr::LOCALHOST, self.port)).unwrap()
    }

    fn send(&self, request: &str) -> String {
        let (mut stream, mut response) = (self.connect(), String::new());
        stream.write_all(request.as_bytes()).unwrap();
        stream.read_to_string(&mut response).unwrap();
        response
    }

    fn get(&self, path: &str) -> String {
        self.send(&format!("GET {path} HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n\r\n", self.port))
    }
}

#[track_caller]
fn assert_status(response: &str, status: u16) {
    assert!(response.starts_with(&format!("HTTP/1.1 {status} ")), "{response}");
}

#[test]
fn files_have_their_type_and_the_headers_of_the_page() {
    let running = Running::start();
    // Browsers open connections that they never use.
    let _idle: Vec<TcpStream> = (0..10).map(|_| running.connect()).collect();
    let wasm = running.get("/parts/raft.wasm?x=1");
    assert_status(&wasm, 200);
    for header in [
        "Content-Type: application/wasm",
        "Content-Length: 4",
        "Content-Security-Policy: default-src 'none'",
        "Cross-Origin-Resource-Policy: same-origin",
        "Cache-Control: no-store",
    ] {
        assert!(wasm.lines().any(|line| line == header), "{header} in {wasm}");
    }
    assert!(wasm.ends_with("\r\n\r\n\0asm") && !wasm.contains("Other"), "{wasm}");
    assert!(running.get("/").ends_with(PAGE[0].1));
    let head = running.send("HEAD /parts/raft.wasm HTTP/1.1\r\nhost: localhost\r\n\r\n");
    assert_eq!(Some(head.as_str()), wasm.strip_suffix("\0asm"));
}

#[test]
fn only_the_files_of_the_page_are_served() {
    let running = Running::start();
    let outside = ["/../private.txt", "/%2e%2e/private.txt", "/..\\private.txt"];
    let left_out = ["/parts", "/.htaccess", "/parts/raft.wasm.br", "/open/state.json"];
    for path in outside.iter().chain(&left_out) {
        assert_status(&running.get(path), 404);
    }
    assert_status(&running.get("../private.txt"), 400);
}

#[test]
fn a_page_with_an_invalid_security_header_is_not_served() {
    let folder = TempDir::new().unwrap();
    write(folder.path(), &[PAGE[0], ("_headers", "/*\n  No colon\n")]);
    let error = Server::new(Page::read(folder.path()).unwrap()).err().unwrap();
    assert!(error.0.ends_with("invalid header: No colon"), "{error}");
}

#[test]
fn other_hosts_other_methods_and_malformed_requests_are_rejected() {
    let running = Running::start();
    for host in ["", "Host: other.invalid\r\n", "Host: localhost.other.invalid:80\r\n"] {
        assert_status(&running.send(&format!("GET / HTTP/1.1\r\n{host}\r\n")), 403);
    }
    assert_status(&running.send("PUT / HTTP/1.1\r\nHost: localhost\r\n\r\n"), 405);
    assert_status(&running.send("\u{1}\u{2}\r\n\r\n"), 400);
    assert_status(&running.send(&format!("GET /{}", "a".repeat(64 * 1024 - 5))), 431);
    let cookie = format!("Cookie: {}", "a".repeat(60 * 1024));
    assert_status(
        &running.send(&format!("GET / HTTP/1.1\r\nHost: localhost\r\n{cookie}\r\n\r\n")),
        200,
    );
    assert_status(&running.get("/"), 200);
}

#[test]
fn a_watched_file_reaches_the_page_as_text() {
    let running = Running::start();
    running.server.publish(FileState { link: Some("#1\"&c".into()), error: Some("\"x\"".into()) });
    let script = r##"<script src="open/reload.js" data-link="#1&quot;&amp;c"></script></head>"##;
    assert!(running.get("/").contains(script));
    assert!(running.get("/open/reload.js").contains("text/javascript"));
    assert!(running.get("/open/state.json").ends_with(r##"{"error":"\"x\"","link":"#1\"&c"}"##));
}

#[test]
fn a_taken_port_is_passed_over_unless_it_was_asked_for() {
    let (_taken, port) = listen(Some(0), 0, &mut io::sink()).unwrap();
    let mut err = Vec::new();
    assert!(listen(None, port, &mut err).unwrap().1 > port);
    assert!(String::from_utf8(err).unwrap().starts_with(&format!("Port {port} is in use")));
    let error = listen(Some(port), 0, &mut io::sink()).unwrap_err();
    assert!(error.0.starts_with(&format!("Port {port} cannot be used: ")), "{error}");
}

#[test]
fn a_change_is_loaded_once_it_has_settled_and_an_error_keeps_the_last_link() {
    let folder = TempDir::new().unwrap();
    let (path, new) = (folder.path().join("a"), folder.path().join("new"));
    fs::write(&path, "#1").unwrap();
    let mut link = || {
        let text = fs::read_to_string(&path).map_err(|_| "missing".to_string())?;
        if text.starts_with('#') { Ok(text) } else { Err("broken".into()) }
    };
    let state = |link: &str, error: Option<&str>| FileState {
        link: Some(link.into()),
        error: error.map(String::from),
    };
    let mut err = Vec::new();
    let mut watcher = Watcher::new(&path, &mut link).unwrap();
    assert_eq!(watcher.load(&mut err), state("#1", None));
    let mut poll = || watcher.poll(&mut err);
    assert_eq!(poll(), None);

    // An editor removes the file, and renames another to it.
    fs::remove_file(&path).unwrap();
    assert_eq!(poll(), None);
    fs::write(&new, "#2").unwrap();
    fs::rename(&new, &path).unwrap();
    assert_eq!([poll(), poll(), poll()], [None, Some(state("#2", None)), None]);

    fs::write(&path, "?2").unwrap();
    assert_eq!([poll(), poll()], [None, Some(state("#2", Some("broken")))]);
    fs::remove_file(&path).unwrap();
    assert_eq!([poll(), poll()], [None, Some(state("#2", Some("missing")))]);
    fs::write(&path, "#3").unwrap();
    assert_eq!([poll(), poll()], [None, Some(state("#3", None))]);
    let reloaded = format!("Reloaded {}.\n", path.display());
    assert_eq!(String::from_utf8(err).unwrap(), format!("{reloaded}broken\nmissing\n{reloaded}"));
}

#[test]
fn a_missing_file_and_a_folder_cannot_be_watched() {
    let folder = TempDir::new().unwrap();
    let error = |path: &Path| Watcher::new(path, &mut || Ok(String::new())).err().unwrap().0;
    assert!(error(&folder.path().join("a")).contains("cannot be opened"));
    assert!(error(folder.path()).contains("not a regular file"));
}

#[test]
fn the_page_is_built_once_for_each_state_of_the_sources() {
    let (sources, cache) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let (sources, cache) = (sources.path(), cache.path());
    write(sources, &[("xtask/Cargo.toml", ""), ("src/lib.rs", "1"), (".cargo/config.toml", "")]);
    let builds = Cell::new(0);
    let page = || {
        let build = |workspace: &Path| {
            assert!(workspace.join(".cargo/config.toml").is_file());
            builds.set(builds.get() + 1);
            write(&workspace.join("dist"), &PAGE);
            Ok(())
        };
        cache::page_in(cache, sources, &mut io::sink(), build).unwrap()
    };
    let first = page();
    assert!(Page::read(&first).unwrap().file("parts/raft.wasm").is_some());
    assert!(!sources.join("dist").exists() && !cache.join("build").exists());
    write(sources, &[("notes.txt", "no input of the page")]);
    assert_eq!((page(), builds.get()), (first.clone(), 1));

    // A checkout with build products is built in place.
    write(sources, &[("src/lib.rs", "2"), ("target/CACHEDIR.TAG", "")]);
    assert_ne!(page(), first);
    assert!(builds.get() == 2 && sources.join("dist").is_dir());
}

#[test]
fn missing_sources_and_failed_builds_are_reported_and_not_cached() {
    let (sources, cache) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let error = |outcome: Result<(), Error>| {
        cache::page_in(cache.path(), sources.path(), &mut io::sink(), |_| outcome).unwrap_err().0
    };
    assert!(error(Ok(())).contains("does not have the sources"));
    write(sources.path(), &[("xtask/Cargo.toml", "")]);
    assert_eq!(error(Err(Error("failed".into()))), "failed");
    assert!(error(Ok(())).contains("has no index.html"));
}

#[test]
fn the_address_of_the_published_page_is_unset_or_a_folder() {
    assert!(site().is_none_or(|address| address.contains("://") && address.ends_with('/')));
}
