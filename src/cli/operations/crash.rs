//! Turns a panic into one sentence, which names what was running.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Mutex;

use run::panic::message;

use crate::problems::Problems;

/// The source location of each panic, by its message. A panic may be caught on another thread than its own.
static LOCATIONS: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

/// Keeps Rust from printing panics, which the command line reports in a sentence, unless the variable
/// `FAULTLINE_BACKTRACE` is set. This replaces the panic hook of the whole process.
pub fn silence_panics() {
    let prints = std::env::var_os("FAULTLINE_BACKTRACE").is_some();
    panic::set_hook(Box::new(move |panic| {
        if let (Some(location), Ok(mut known)) = (panic.location(), LOCATIONS.lock()) {
            known.insert(message(panic.payload()), location.to_string());
        }
        if prints {
            eprintln!("{panic}\n{}", std::backtrace::Backtrace::force_capture());
        }
    }));
}

/// The result of some work, or the reason of its panic.
pub fn catch<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    // The work owns its simulation, so nothing that it has left half-changed is used again.
    panic::catch_unwind(AssertUnwindSafe(work)).map_err(|payload| reason(message(&*payload)))
}

/// The message of a panic, with its source location if that is known.
pub fn reason(message: String) -> String {
    match LOCATIONS.lock().ok().and_then(|known| known.get(&message).cloned()) {
        Some(location) => format!("{message}, at {location}"),
        None => message,
    }
}

/// Does some work; if it panics, the error has the name of what was running.
pub fn guard<T, E: Into<Problems>>(
    name: impl FnOnce() -> String,
    work: impl FnOnce() -> Result<T, E>,
) -> Result<T, Problems> {
    catch(work).map_err(|reason| problem(&name(), &reason))?.map_err(Into::into)
}

/// The error for a panic.
pub fn problem(name: &str, reason: &str) -> Problems {
    Problems::from(format!("Faultline stopped on an internal error ({reason}); please report it"))
        .about(name)
}
