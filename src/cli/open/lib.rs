//! `faultline open`: serves the page on the loopback address, and opens it in the browser.
//!
//! The page comes from the first of these:
//!
//! 1. the folder that the environment variable `FAULTLINE_PAGE` names;
//! 2. the program itself, if that variable was set when it was compiled;
//! 3. the user's cache folder, into which it is built from the program's sources at first use.
//!
//! This crate knows nothing of scenarios: its caller turns them into links.

mod cache;
mod files;
mod http;
mod page;
#[cfg(test)]
mod tests;
mod watch;

use std::convert::Infallible;
use std::io::{self, Write};
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::sync::{Arc, mpsc};
use std::time::Duration;
use std::{fmt, thread};

use http::Server;
pub use page::Page;
use watch::Watcher;

/// Browsers keep saved work per port, so the default is always the same one.
const DEFAULT_PORT: u16 = 8357;

/// How many ports are tried, from the default on.
const PORTS_TRIED: u16 = 100;

/// How often a watched file is read.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How the page is served.
#[derive(Clone, Debug)]
pub struct Options {
    /// The port; 0 is any free one. Without it, the first free port from 8357 on.
    pub port: Option<u16>,
    /// Whether the default browser is opened.
    pub browser: bool,
    /// The address of the page that the team hosts, to which shared links lead.
    pub hosted: Option<String>,
}

/// What the page shows.
pub enum Content<'a> {
    /// What it shows without a link.
    Start,
    /// A link, given as its fragment from `#` on.
    Link(&'a str),
    /// The scenario in a file, again after each change.
    File {
        /// The file to watch.
        path: &'a Path,
        /// Reads the file, and returns the fragment of its link or an error of one sentence.
        link: &'a mut dyn FnMut() -> Result<String, String>,
    },
}

/// Why the page cannot be served, in one sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error(String);

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}

/// The address of the published page, with a final `/`, if there is one: `homepage` in the
/// workspace's manifest.
pub fn site() -> Option<&'static str> {
    Some(env!("CARGO_PKG_HOMEPAGE")).filter(|address| !address.is_empty())
}

/// Serves the page until the program is stopped. Its address goes to `out`, messages go to `err`.
pub fn serve(
    content: Content,
    options: &Options,
    out: &mut dyn Write,
    err: &mut dyn Write,
) -> Result<Infallible, Error> {
    let (fragment, mut watcher) = match content {
        Content::Start => ("", None),
        Content::Link(fragment) => (fragment, None),
        Content::File { path, link } => ("", Some(Watcher::new(path, link)?)),
    };
    // A port that is taken is reported before a build that takes minutes.
    let (listener, port) = listen(options.port, DEFAULT_PORT, err)?;
    let mut page = Page::find(err)?;
    if let Some(hosted) = &options.hosted {
        page.share_at(hosted);
    }
    let server = Arc::new(Server::new(page)?);
    if let Some(watcher) = &mut watcher {
        server.publish(watcher.load(err));
    }
    Arc::clone(&server)
        .spawn(listener)
        .map_err(|error| Error(format!("The server cannot be started: {error}")))?;

    // The server goes on if nobody reads its output any more, so errors of writing are ignored.
    let address = format!("http://{}:{port}/{fragment}", Ipv4Addr::LOCALHOST);
    let _ = writeln!(out, "{address}").and_then(|()| out.flush());
    let reloads = if watcher.is_some() { ", and reloads when the file changes" } else { "" };
    let _ = writeln!(err, "The page is served to this machine only{reloads}. Ctrl+C stops it.");
    if let Some(hosted) = &options.hosted {
        let _ = writeln!(err, "Shared links lead to {hosted}");
    }

    // Some launchers only return when the browser is closed.
    let (sender, launched) = mpsc::channel();
    if options.browser {
        thread::spawn(move || sender.send(launcher::that(address)));
    }
    loop {
        thread::sleep(POLL_INTERVAL);
        if let Ok(Err(_)) = launched.try_recv() {
            let _ = writeln!(err, "Could not start a browser: open the address yourself.");
        }
        if let Some(state) = watcher.as_mut().and_then(|watcher| watcher.poll(err)) {
            server.publish(state);
        }
    }
}

/// Listens on the wanted port, or else on the first free one from `default` on.
fn listen(
    wanted: Option<u16>,
    default: u16,
    err: &mut dyn Write,
) -> Result<(TcpListener, u16), Error> {
    let bind = |port: u16| -> io::Result<(TcpListener, u16)> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let port = listener.local_addr()?.port();
        Ok((listener, port))
    };
    if let Some(port) = wanted {
        return bind(port).map_err(|error| Error(format!("Port {port} cannot be used: {error}")));
    }
    let last = default.saturating_add(PORTS_TRIED - 1);
    let (listener, port) = (default..=last).find_map(|port| bind(port).ok()).ok_or_else(|| {
        Error(format!("No port from {default} to {last} is free: choose one with --port"))
    })?;
    if port != default {
        let _ = writeln!(
            err,
            "Port {default} is in use, so this is port {port}; the browser keeps saved scenarios \
             separately for each port."
        );
    }
    Ok((listener, port))
}
