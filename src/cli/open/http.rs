//! The HTTP server: what it answers to whom. `hyper` speaks the protocol, on one background thread.

use std::convert::Infallible;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use std::{future, io, net, thread};

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{ALLOW, CACHE_CONTROL, CONTENT_TYPE, HOST, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{HeaderMap, Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::{runtime, time};

use crate::Error;
use crate::page::{Page, attribute, with_in_head};
use crate::watch::FileState;

/// The script that makes the page follow a watched file.
const RELOAD_SCRIPT: &str = include_str!("reload.js");

/// The most that a request may have before its body. Browsers send the cookies of all other
/// programs that have used this host name.
const HEAD_BYTES: usize = 64 * 1024;

/// How long a client may take to send its request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// How long a connection may last. It carries one response, which a client may leave unread.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(120);

/// The pause after a failure to accept a connection, as when no file descriptor is free.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// A page, and the file that it follows.
pub struct Server {
    page: Page,
    /// The headers of every response.
    headers: HeaderMap,
    /// `None` if no file is watched.
    file: Mutex<Option<FileState>>,
}

impl Server {
    pub fn new(page: Page) -> Result<Server, Error> {
        let mut headers = page.headers()?;
        headers.insert("cross-origin-resource-policy", HeaderValue::from_static("same-origin"));
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        headers.insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
        Ok(Server { page, headers, file: Mutex::new(None) })
    }

    /// Sets what open pages learn about the watched file.
    pub fn publish(&self, state: FileState) {
        *self.file.lock().unwrap_or_else(PoisonError::into_inner) = Some(state);
    }

    /// Answers requests in the background, until the program ends.
    pub fn spawn(self: Arc<Self>, listener: net::TcpListener) -> io::Result<()> {
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        listener.set_nonblocking(true)?;
        let listener = {
            let _context = runtime.enter();
            TcpListener::from_std(listener)?
        };

        thread::Builder::new().spawn(move || runtime.block_on(self.accept(listener)))?;
        Ok(())
    }

    async fn accept(self: Arc<Self>, listener: TcpListener) {
        loop {
            match listener.accept().await {
                Ok((stream, _)) => drop(tokio::spawn(Arc::clone(&self).serve(stream))),
                Err(_) => time::sleep(ACCEPT_BACKOFF).await,
            }
        }
    }

    async fn serve(self: Arc<Self>, stream: TcpStream) {
        let respond = |request| future::ready(Ok::<_, Infallible>(self.respond(&request)));
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(REQUEST_TIMEOUT)
            .max_buf_size(HEAD_BYTES)
            .keep_alive(false)
            .half_close(true)
            .title_case_headers(true)
            .auto_date_header(false)
            .serve_connection(TokioIo::new(stream), service_fn(respond));

        // A failure only concerns this connection, which is closed.
        let _ = time::timeout(CONNECTION_TIMEOUT, connection).await;
    }

    fn respond(&self, request: &Request<Incoming>) -> Response<Full<Bytes>> {
        let error = |status, sentence: &'static str| self.response(status, ".txt", sentence.into());
        if !request.headers().get(HOST).is_some_and(|host| is_loopback(host.as_bytes())) {
            return error(StatusCode::FORBIDDEN, "Use the address that was printed.\n");
        }
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            return error(StatusCode::METHOD_NOT_ALLOWED, "Files can only be read.\n");
        }

        let path = request.uri().path();
        let path = if path.ends_with('/') { &format!("{path}index.html") } else { path };
        let name = path.strip_prefix('/').unwrap_or_default();
        match self.content(name) {
            Some(body) => self.response(StatusCode::OK, name, body),
            None => error(StatusCode::NOT_FOUND, "There is no such file.\n"),
        }
    }

    /// A response with the media type of a file with this name.
    fn response(&self, status: StatusCode, name: &str, body: Bytes) -> Response<Full<Bytes>> {
        let mut response = Response::new(Full::new(body));
        *response.status_mut() = status;
        *response.headers_mut() = self.headers.clone();
        response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(media_type(name)));
        response
    }

    fn content(&self, name: &str) -> Option<Bytes> {
        let file = self.file.lock().unwrap_or_else(PoisonError::into_inner).clone();
        Some(match (name, file) {
            ("index.html", Some(state)) => with_script(&self.page.file(name)?, &state).into(),
            ("open/reload.js", _) => RELOAD_SCRIPT.into(),
            ("open/state.json", Some(FileState { link, error })) => {
                serde_json::json!({ "link": link, "error": error }).to_string().into()
            }
            // A published site lists the releases that it keeps; this one keeps none.
            ("releases.json", _) => "[]".into(),
            _ if name.starts_with('.') => return None,
            _ => self.page.file(name)?,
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
    let link = attribute(state.link.as_deref().unwrap_or_default());
    with_in_head(html, &format!("<script src=\"open/reload.js\" data-link=\"{link}\"></script>"))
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
