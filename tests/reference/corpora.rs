//! Reads histories and test vectors of other projects, which are not in this repository.
//!
//! `FAULTLINE_CORPORA` names their folder, and their sources are below. A test that reads
//! them is marked as ignored, so that it counts as skipped unless it is asked for. Then a missing
//! file fails it.
//!
//! With `FAULTLINE_CORPORA` set to the absolute path of their folder, `cargo xtask test` and `soak` include them, and a
//! missing file is a failure. To run only these:
//!
//! ```sh
//! FAULTLINE_CORPORA=/path/to/corpora cargo test --test reference -- --ignored --skip postgres::
//! ```
//!
//! | folder | from GitHub repository | commit | licence |
//! |---|---|---|---|
//! | `knossos/data` | jepsen-io/knossos | `9b2c79e9` | EPL-1.0 |
//! | `porcupine/test_data` | anishathalye/porcupine | `55508eb2` | MIT; its Jepsen logs come from ahorn/linearizability-checker, which has no licence file |
//! | `elle-cli/histories` | ligurio/elle-cli | `0e3fd6e` | EPL-2.0 |
//! | `etcd-raft/quorum/testdata` | etcd-io/raft | `cdfbeed3` | Apache-2.0 |
//!
//! These four are plain copies, so clones under those names will do. The rest is not published in this form:
//!
//! - `MANIFEST.json` lists the histories of Knossos and Porcupine as `{"path", "expected"}`, where `expected` is
//!   `linearizable` or `NOT linearizable`.
//! - `vectors/*.json` are tables transcribed from the unit tests of akka/akka, App-vNext/Polly, brandur/redis-cell,
//!   dgryski/go-jump, envoyproxy/envoy, etcd-io/raft, golang/time, hashicorp/memberlist, resilience4j/resilience4j
//!   and sony/gobreaker. Each names its source file, commit and licence.
//! - `vectors/aws_backoff_reference.csv` has computed results of the simulation in AWS's article on back-off and
//!   jitter.

use std::path::Path;

use serde_json::Value;

/// The text of a file, by its path in the corpora.
pub fn text(path: &str) -> String {
    let folder = std::env::var_os("FAULTLINE_CORPORA")
        .expect("FAULTLINE_CORPORA must name the folder of the corpora (see corpora.rs)");
    let path = Path::new(&folder).join(path);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A JSON file, by its path in the corpora.
pub fn json(path: &str) -> Value {
    serde_json::from_str(&text(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// A value that must be an integer.
pub fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not an integer"))
}
