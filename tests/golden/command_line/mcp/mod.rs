//! `faultline mcp`, as the official client uses it over the standard streams of the program.

mod limits;
mod tools;
mod topics;

use rmcp::model::{CallToolRequestParams, CallToolResult};
use rmcp::service::RunningService;
use rmcp::transport::TokioChildProcess;
use rmcp::{RoleClient, ServiceExt};
use serde_json::{Value, json};

use super::repository::Folder;
use crate::common::{has, starts};

/// A lending library.
const COMPOSE: &str = "\
services:
  kiosk:
    image: nginx:1.27
    ports: ['8080:80']
    depends_on: [loans]
  loans:
    build: ./loans
    environment:
      DATABASE_URL: postgres://shelves/library
  shelves:
    image: postgres:17
";

const DESIGN: &str = "\
faultline 3
pattern design
load readers open 10/s
  do desk.lend
service desk
  on lend: work 2ms
edge readers -> desk timeout=1s
promise readers answered within 100ms for 99%
until 5s
";

/// A client, and its server in an empty folder.
struct Session {
    client: RunningService<RoleClient, ()>,
    folder: Folder,
    #[cfg_attr(
        not(target_os = "linux"),
        expect(dead_code, reason = "only /proc shows its children")
    )]
    server: u32,
}

impl Session {
    async fn start(flags: &[&str]) -> Session {
        let folder = Folder::with(&[]);
        let mut command = tokio::process::Command::new(env!("CARGO_BIN_EXE_faultline"));
        command.arg("mcp").args(flags).current_dir(folder.path());
        let transport = TokioChildProcess::new(command).expect("the program is built");
        let server = transport.id().expect("it runs");
        Session { client: ().serve(transport).await.expect("it initialises"), folder, server }
    }

    async fn call(&self, tool: &'static str, arguments: Value) -> CallToolResult {
        self.client.call_tool(request(tool, arguments)).await.expect("a result")
    }

    /// The report of a call that has to succeed, and the text that is attached to it, if any.
    async fn answer(&self, tool: &'static str, arguments: Value) -> (String, String) {
        let result = self.call(tool, arguments).await;
        assert_eq!(result.is_error, Some(false), "{result:?}");
        (text(&result, 0), text(&result, 1))
    }

    async fn report(&self, tool: &'static str, arguments: Value) -> String {
        self.answer(tool, arguments).await.0
    }

    /// The tool error of a call that has to fail.
    async fn error(&self, tool: &'static str, arguments: Value) -> String {
        let result = self.call(tool, arguments).await;
        assert_eq!(result.is_error, Some(true), "{result:?}");
        text(&result, 0)
    }

    async fn assert_is_serving(&self) {
        starts(&self.report("check", json!({"scenario": DESIGN})).await, "Passed.\n");
    }
}

fn request(tool: &'static str, arguments: Value) -> CallToolRequestParams {
    CallToolRequestParams::new(tool)
        .with_arguments(arguments.as_object().expect("an object").clone())
}

fn text(result: &CallToolResult, index: usize) -> String {
    result
        .content
        .get(index)
        .and_then(|it| it.as_text())
        .map(|it| it.text.clone())
        .unwrap_or_default()
}

/// Each call takes only what earlier ones have returned, and is one that they advise.
#[tokio::test]
async fn five_calls_lead_from_a_compose_file_to_a_broken_promise_and_its_checked_fix() {
    let session = Session::start(&[]).await;
    let files = json!({"files": [{"name": "compose.yaml", "text": COMPOSE}]});
    let (imported, design) = session.answer("import", files).await;
    has(&imported, "\nNext: review");

    let review = session.report("review", json!({"scenario": design})).await;
    has(&review, "Single points of failure: kiosk.");
    has(&review, "loans and shelves may be single points of failure");
    let (_, advice) = review.split_once("\nNext: why or fix").expect(&review);
    let fault = advice.split('"').nth(1).expect(advice);
    let broken = json!({"scenario": design, "fault": fault});

    let why = session.report("why", broken.clone()).await;
    starts(&why, "The design breaks a promise");
    has(&why, "because kiosk has only one node");

    let (fix, repaired) = session.answer("fix", broken).await;
    has(fix.lines().next().expect("a verdict"), " found.");
    has(&fix, "\nNext: check");
    has(&repaired, "service kiosk like=nginx replicas=");
    has(&repaired, " crash kiosk");

    let check = session.report("check", json!({"scenario": repaired})).await;
    starts(&check, "Passed.\n125 requests succeeded");
    has(&check, "\nno violation of 2 properties");
    assert_eq!(std::fs::read_dir(session.folder.path()).expect("a folder").count(), 0);
}
