//! Lets `serve` know that someone has opened the manual, which takes minutes to build.
//!
//! Trunk serves the page and has no hook for requests, but it can be a proxy. The manual's placeholder asks for one path,
//! and Trunk forwards that to a port on which this module listens.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::process::Command;
use std::thread;
use std::time::Duration;

use crate::sh::Result;

/// What `no-manual.html` asks for.
const PATH: &str = "/build-manual";

/// Has Trunk forward the request, and calls `on_first` in the background when it comes.
pub fn listen(trunk: &mut Command, on_first: impl FnOnce() + Send + 'static) -> Result<()> {
    let unavailable = |error| format!("No port is free on this machine: {error}.");
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(unavailable)?;
    let address = listener.local_addr().map_err(unavailable)?;
    trunk.arg("--proxy-backend").arg(format!("http://{address}{PATH}"));
    trunk.arg("--proxy-no-system-proxy");

    thread::spawn(move || {
        let mut on_first = Some(on_first);
        // The placeholder reloads itself, so later requests need a response too.
        for stream in listener.incoming().flatten() {
            if respond(stream).is_ok_and(|is_request| is_request)
                && let Some(on_first) = on_first.take()
            {
                thread::spawn(on_first);
            }
        }
    });
    Ok(())
}

/// Responds to a connection, and returns whether it asked for the manual. Editors probe new ports, for example.
fn respond(mut stream: TcpStream) -> io::Result<bool> {
    stream.set_read_timeout(Some(Duration::from_secs(5)))?;
    let lines = BufReader::new(&stream).lines().map_while(io::Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();

    stream.write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")?;
    Ok(head.first().is_some_and(|line| line.starts_with(&format!("GET {PATH}"))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Read;
    use std::sync::mpsc;

    #[test]
    fn only_the_placeholders_request_starts_the_build() {
        assert!(include_str!("../no-manual.html").contains(&format!("src=\"..{PATH}\"")));
        let (started, starts) = mpsc::channel();
        let mut trunk = Command::new("trunk");
        listen(&mut trunk, move || started.send(()).unwrap()).unwrap();

        let backend = trunk.get_args().nth(1).unwrap().to_str().unwrap();
        let address = backend.strip_prefix("http://").unwrap().strip_suffix(PATH).unwrap();
        let get = |path: &str| {
            let mut stream = TcpStream::connect(address).unwrap();
            write!(stream, "GET {path} HTTP/1.1\r\nHost: {address}\r\n\r\n").unwrap();
            let mut response = String::new();
            stream.read_to_string(&mut response).unwrap();
            assert!(response.starts_with("HTTP/1.1 204"), "{response}");
        };

        get("/");
        get("/");
        assert_eq!(starts.try_recv(), Err(mpsc::TryRecvError::Empty));
        get(PATH);
        get(PATH);
        assert_eq!(starts.iter().count(), 1);
    }
}
