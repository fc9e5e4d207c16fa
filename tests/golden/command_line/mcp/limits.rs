//! The limits of a call. Its work really stops, and the server goes on.

use cli::{self, Io};
use serde_json::{Value, json};

use super::{DESIGN, Session, has, starts};
use crate::common::program::{out, printed};

/// The arguments of a check that would take many minutes.
fn endless() -> Value {
    let design =
        DESIGN.replace("10/s", "50000/s").replace("2ms", "1us").replace("until 5s", "until 3600s");
    json!({"scenario": design.replace("promise", "# promise")})
}

#[tokio::test]
async fn a_call_is_stopped_at_the_time_limit() {
    let session = Session::start(&["--timeout", "1"]).await;
    let error = session.error("check", endless()).await;
    starts(&error, "check was stopped at the limit of 1 s, without a result: lower ");
    #[cfg(target_os = "linux")]
    processes::children(session.server, 0).await;
    session.client.list_all_tools().await.expect("the server goes on");
}

#[tokio::test]
async fn input_and_output_are_bounded() {
    let session = Session::start(&[]).await;
    let padded = |bytes: usize| json!({"scenario": format!("{DESIGN}{}", "#\n".repeat(bytes / 2))});
    has(&session.error("check", padded(4 << 20)).await, "at most 4 MiB");
    has(&session.error("check", padded(1 << 20)).await, "longer than the 256 k");
    let oversized = session.client.call_tool(super::request("check", padded(17 << 20))).await;
    assert!(oversized.is_err(), "{oversized:?}");

    let block = "```faultline\nfaultline 1\npattern raft\nuntil 1ms\n```\n";
    let report = session.report("check", json!({"scenario": block.repeat(200)})).await;
    let error =
        session.error("check", json!({"scenario": block.replace("raft", "é").repeat(200)})).await;
    for text in [&report, &error] {
        assert!(text.len() <= 64 << 10, "{} bytes", text.len());
        has(text, " bytes are omitted: the limit is 64 KiB]\n");
    }
    starts(&report, "Passed.\n");
    has(&report, "\nNext: ");
    session.assert_is_serving().await;
}

#[test]
fn the_server_ends_with_its_input_and_needs_its_own_process() {
    assert_eq!(out(&["mcp"], ""), "");
    let (status, _, error) = printed(&["mcp", "--base", "ftp://example.org/"], "");
    assert_eq!((status, error.lines().count()), (Some(2), 1), "{error}");
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let mut io = Io { input: &mut std::io::empty(), out: &mut out, err: &mut err };
    assert_eq!(cli::main(&["mcp".into()], &mut io), 2);
    has(&String::from_utf8_lossy(&err), "cli::run");
}

#[cfg(target_os = "linux")]
mod processes {
    use std::fs;
    use std::time::Duration;

    use nix::sys::signal::{self, Signal};
    use nix::unistd::Pid;
    use rmcp::model::{CallToolRequest, ClientRequest};
    use rmcp::service::PeerRequestOptions;

    use super::super::request;
    use super::*;

    /// The parent of a process that has not ended.
    fn parent(id: u32) -> Option<u32> {
        let stat = fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
        let mut fields = stat.rsplit_once(") ")?.1.split(' ');
        fields.next().filter(|state| *state != "Z")?;
        fields.next()?.parse().ok()
    }

    async fn wait_for<T>(state: impl Fn() -> Option<T>) -> T {
        for _ in 0..3_000 {
            match state() {
                Some(found) => return found,
                None => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        }
        panic!("the processes did not reach the expected state");
    }

    /// Waits until the server has this many children.
    pub async fn children(server: u32, count: usize) -> Vec<u32> {
        wait_for(|| {
            let entries = fs::read_dir("/proc").ok()?.flatten();
            let ids = entries.filter_map(|it| it.file_name().to_str()?.parse().ok());
            let ids: Vec<u32> = ids.filter(|id| parent(*id) == Some(server)).collect();
            (ids.len() == count).then_some(ids)
        })
        .await
    }

    fn kill(id: u32) {
        let id = Pid::from_raw(id.try_into().expect("the id of a process"));
        signal::kill(id, Signal::SIGKILL).expect("the process runs");
    }

    #[tokio::test]
    async fn a_call_is_stopped_at_the_memory_limit() {
        let session = Session::start(&["--memory", "64"]).await;
        let scenario = "faultline 1\npattern rate-limiter clients=1000 every=100ms\nuntil 14s\n";
        let error = session.error("picture", json!({"scenario": scenario})).await;
        starts(&error, "picture was stopped at the limit of 64 MiB of memory");
        children(session.server, 0).await;
        session.assert_is_serving().await;
    }

    #[tokio::test]
    async fn a_long_call_blocks_no_other_and_stops_when_it_is_cancelled() {
        let session = Session::start(&["--timeout", "600"]).await;
        let call =
            ClientRequest::CallToolRequest(CallToolRequest::new(request("check", endless())));
        let sent = session.client.send_cancellable_request(call, PeerRequestOptions::no_options());
        let handle = sent.await.expect("it is sent");
        children(session.server, 1).await;
        session.assert_is_serving().await;
        children(session.server, 1).await;
        handle.cancel(None).await.expect("it is sent");
        children(session.server, 0).await;
        session.assert_is_serving().await;
    }

    #[tokio::test]
    async fn the_server_survives_the_death_of_a_call() {
        let session = Session::start(&[]).await;
        let killed = async { kill(children(session.server, 1).await[0]) };
        let (error, ()) = tokio::join!(session.error("check", endless()), killed);
        starts(&error, "The process of check failed: ");
        session.assert_is_serving().await;
    }

    #[tokio::test]
    async fn a_call_does_not_survive_the_server() {
        let session = Session::start(&[]).await;
        let killed = async {
            let child = children(session.server, 1).await[0];
            // With its threads, it has read the call and begun the work.
            let threads = || fs::read_dir(format!("/proc/{child}/task")).ok().map(Iterator::count);
            wait_for(|| threads().filter(|it| *it > 2)).await;
            kill(session.server);
            wait_for(|| parent(child).is_none().then_some(())).await;
        };
        let (result, ()) =
            tokio::join!(session.client.call_tool(request("check", endless())), killed);
        assert!(result.is_err(), "{result:?}");
    }
}
