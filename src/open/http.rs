//! The HTTP server: one thread and one request for each connection.

use std::borrow::Cow;
use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use crate::page::Page;
use crate::watch::FileState;

/// The script that makes the page follow a watched file.
const RELOAD_SCRIPT: &str = include_str!("reload.js");

/// The most that a request may have before its body. Browsers send the cookies of all other
/// programs that have used this host name.
const HEAD_BYTES: usize = 64 * 1024;

/// How long a client may stay silent, or leave the response unread.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A page, and the file that it follows.
pub struct Server {
    page: Page,
    /// The page's security headers.
    headers: String,
    /// `None` if no file is watched.
    file: Mutex<Option<FileState>>,
}

struct Response<'a> {
    status: &'static str,
    media_type: &'static str,
    body: Cow<'a, [u8]>,
}

impl Response<'_> {
    fn error(status: &'static str, sentence: &'static str) -> Self {
        Response { status, media_type: media_type(".txt"), body: sentence.as_bytes().into() }
    }
}

impl Server {
    pub fn new(page: Page) -> Server {
        Server { headers: page.headers(), page, file: Mutex::new(None) }
    }

    /// Sets what open pages learn about the watched file.
    pub fn publish(&self, state: FileState) {
        *self.file.lock().unwrap_or_else(PoisonError::into_inner) = Some(state);
    }

    /// Answers requests in the background, until the program ends.
    pub fn spawn(self: Arc<Self>, listener: TcpListener) {
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let server = Arc::clone(&self);
                // A failure only concerns this connection, which is closed.
                let _ = thread::Builder::new().spawn(move || server.handle(stream));
            }
        });
    }

    fn handle(&self, mut stream: TcpStream) -> io::Result<()> {
        stream.set_read_timeout(Some(TIMEOUT))?;
        stream.set_write_timeout(Some(TIMEOUT))?;
        stream.set_nodelay(true)?;
        let mut buffer = vec![0; HEAD_BYTES];
        let mut filled = 0;
        let (response, is_head) = loop {
            match stream.read(&mut buffer[filled..])? {
                0 => return Ok(()),
                count => filled += count,
            }
            let mut headers = [httparse::EMPTY_HEADER; 100];
            let mut request = httparse::Request::new(&mut headers);
            match request.parse(&buffer[..filled]) {
                Ok(httparse::Status::Complete(_)) => {
                    break (self.respond(&request), request.method == Some("HEAD"));
                }
                Ok(httparse::Status::Partial) if filled < HEAD_BYTES => {}
                _ => {
                    let sentence = "The request is malformed, or longer than 64 KiB.\n";
                    break (Response::error("400 Bad Request", sentence), false);
                }
            }
        };
        let Response { status, media_type, body } = response;
        let head = format!(
            "HTTP/1.1 {status}\r\nContent-Type: {media_type}\r\nContent-Length: {}\r\n{}\
             Cross-Origin-Resource-Policy: same-origin\r\nCache-Control: no-store\r\n\
             Allow: GET, HEAD\r\nConnection: close\r\n\r\n",
            body.len(),
            self.headers
        );
        stream.write_all(head.as_bytes())?;
        if is_head { Ok(()) } else { stream.write_all(&body) }
    }

    fn respond(&self, request: &httparse::Request) -> Response<'_> {
        let host = request.headers.iter().find(|header| header.name.eq_ignore_ascii_case("host"));
        if !host.is_some_and(|header| is_loopback(header.value)) {
            return Response::error("403 Forbidden", "Use the address that was printed.\n");
        }
        if !matches!(request.method, Some("GET" | "HEAD")) {
            return Response::error("405 Method Not Allowed", "Files can only be read.\n");
        }
        let path = request.path.and_then(|target| target.split('?').next()?.strip_prefix('/'));
        let name = path.map(|path| if path.is_empty() { "index.html" } else { path });
        match name.and_then(|name| Some((media_type(name), self.content(name)?))) {
            Some((media_type, body)) => Response { status: "200 OK", media_type, body },
            None => Response::error("404 Not Found", "There is no such file.\n"),
        }
    }

    fn content(&self, name: &str) -> Option<Cow<'_, [u8]>> {
        let file = self.file.lock().unwrap_or_else(PoisonError::into_inner).clone();
        Some(match (name, file) {
            ("index.html", Some(state)) => with_script(self.page.file(name)?, &state).into(),
            ("open/reload.js", _) => RELOAD_SCRIPT.as_bytes().into(),
            ("open/state.json", Some(FileState { link, error })) => {
                serde_json::json!({ "link": link, "error": error }).to_string().into_bytes().into()
            }
            // A published site lists the releases that it keeps; this one keeps none.
            ("releases.json", _) => b"[]".into(),
            _ => self.page.file(name)?.into(),
        })
    }
}

/// Whether a Host header names this machine. Another site that points its own name at the loopback
/// address (DNS rebinding) must not read the user's file. Any port will do, since a tunnel may
/// change it.
fn is_loopback(host: &[u8]) -> bool {
    let name = host.split(|byte| *byte == b':').next().unwrap_or_default();
    name == b"127.0.0.1" || name.eq_ignore_ascii_case(b"localhost")
}

/// Adds the reload script to the page. It is not deferred, so it runs before the page starts.
fn with_script(html: &[u8], state: &FileState) -> Vec<u8> {
    let link = state.link.as_deref().unwrap_or_default();
    let link = link.replace('&', "&amp;").replace('"', "&quot;");
    let script = format!("<script src=\"open/reload.js\" data-link=\"{link}\"></script></head>");
    String::from_utf8_lossy(html).replacen("</head>", &script, 1).into_bytes()
}

fn media_type(name: &str) -> &'static str {
    match name.rsplit('.').next().unwrap_or_default() {
        "css" => "text/css; charset=utf-8",
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "json" => "application/json",
        "md" => "text/markdown; charset=utf-8",
        "png" => "image/png",
        "svg" => "image/svg+xml",
        "txt" => "text/plain; charset=utf-8",
        "wasm" => "application/wasm",
        "webmanifest" => "application/manifest+json",
        _ => "application/octet-stream",
    }
}
