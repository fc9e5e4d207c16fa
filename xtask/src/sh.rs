//! Running other programs, and errors that say what failed.

use std::env;
use std::ffi::OsString;
use std::fmt;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use tempfile::TempDir;

/// A result whose error is a message for the user.
pub type Result<T> = std::result::Result<T, String>;

/// Makes a debug build as quick as it gets, for code that hardly runs. The profile `dev` optimises, for the tests.
pub const UNOPTIMISED: [(&str, &str); 1] = [("CARGO_PROFILE_DEV_OPT_LEVEL", "0")];

/// The folder of the project.
pub fn root() -> PathBuf {
    // Cargo sets the path at run time, so this works after the checkout was moved.
    let xtask = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let xtask = xtask.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    xtask.parent().map(Path::to_path_buf).unwrap_or(xtask)
}

/// The folder of Cargo's build results.
pub fn target() -> PathBuf {
    match env::var_os("CARGO_TARGET_DIR") {
        Some(dir) => root().join(dir),
        None => root().join("target"),
    }
}

/// The path of the native program in the folder of a build profile.
pub fn program(profile: &str) -> PathBuf {
    target().join(profile).join(format!("faultline{}", env::consts::EXE_SUFFIX))
}

/// The path of this program.
pub fn xtask() -> Result<PathBuf> {
    env::current_exe().map_err(|error| format!("This program is not found: {error}."))
}

/// Announces a step.
pub fn say(sentence: &str) {
    println!("==> {sentence}");
}

/// Announces a step, carries it out, and says how long it took.
pub fn timed<T>(sentence: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    say(sentence);
    let watch = Stopwatch::start();
    work().inspect(|_| println!("    Done in {watch}."))
}

/// Shows the time since its start.
#[allow(clippy::disallowed_types, reason = "the durations of steps are real time")]
pub struct Stopwatch(std::time::Instant);

impl Stopwatch {
    #[allow(clippy::disallowed_types)]
    pub fn start() -> Stopwatch {
        Stopwatch(std::time::Instant::now())
    }
}

impl fmt::Display for Stopwatch {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let seconds = self.0.elapsed().as_secs();
        write!(f, "{}:{:02} min", seconds / 60, seconds % 60)
    }
}

/// A program that runs in the project's folder. It has no input, so that it cannot wait for the
/// keyboard.
pub fn command(program: impl Into<OsString>) -> Command {
    let mut command = Command::new(program.into());
    command.current_dir(root()).stdin(Stdio::null());
    command
}

/// The Cargo that runs this tool.
pub fn cargo() -> Command {
    command(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

/// The system's tar. That of Windows handles zip, unlike Git's, which may be first on the path.
pub fn tar() -> Command {
    let windows = env::var_os("SystemRoot").filter(|_| cfg!(windows));
    let mut tar =
        command(windows.map_or("tar".into(), |it| Path::new(&it).join("System32/tar.exe")));
    // Otherwise macOS adds a file with the extended attributes of each file.
    tar.env("COPYFILE_DISABLE", "1");
    tar
}

/// Runs a program to completion; the error says how it failed.
pub fn run(command: &mut Command) -> Result<()> {
    let status = command.status().map_err(|error| not_started(command, &error))?;
    require_success(command, status)
}

/// Like [`run`], but also passes each line of the program's output to `on_line`.
pub fn run_with_lines(command: &mut Command, on_line: impl FnMut(&str)) -> Result<()> {
    let status = stream(command, on_line)?;
    require_success(command, status)
}

/// Runs a program, prints each line of its output and passes it to `on_line`. Returns the exit
/// status, whatever it is.
pub fn stream(command: &mut Command, mut on_line: impl FnMut(&str)) -> Result<ExitStatus> {
    let mut child =
        command.stdout(Stdio::piped()).spawn().map_err(|error| not_started(command, &error))?;
    if let Some(stdout) = child.stdout.take() {
        for line in BufReader::new(stdout).split(b'\n').map_while(std::result::Result::ok) {
            let line = String::from_utf8_lossy(&line);
            println!("{line}");
            on_line(&line);
        }
    }
    child.wait().map_err(|error| not_started(command, &error))
}

fn require_success(command: &Command, status: ExitStatus) -> Result<()> {
    if status.success() { Ok(()) } else { Err(format!("{} failed ({status}).", shown(command))) }
}

/// The output of a program; `None` if it is missing or fails.
pub fn answer(command: &mut Command) -> Option<String> {
    let output = command.stderr(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).trim().to_string();
    output.status.success().then_some(text)
}

/// The path of a program on the search path.
pub fn on_path(program: &str) -> Option<PathBuf> {
    let name = format!("{program}{}", env::consts::EXE_SUFFIX);
    env::split_paths(&env::var_os("PATH")?).map(|dir| dir.join(&name)).find(|file| file.is_file())
}

/// The search path with one more folder in front.
pub fn path_with(first: &Path) -> Result<OsString> {
    let old = env::var_os("PATH").unwrap_or_default();
    let folders = [first.into()].into_iter().chain(env::split_paths(&old));
    env::join_paths(folders)
        .map_err(|error| format!("The search path cannot be extended: {error}."))
}

/// A folder that is removed when it is dropped.
pub fn temporary_folder() -> Result<TempDir> {
    TempDir::with_prefix("faultline-")
        .map_err(|error| format!("No temporary folder could be created: {error}."))
}

/// Puts a path before an error that is about it.
pub fn error_at<E: fmt::Display>(path: &Path) -> impl Fn(E) -> String {
    move |error| format!("{}: {error}.", path.display())
}

/// Reads a file as bytes.
pub fn bytes(path: &Path) -> Result<Vec<u8>> {
    std::fs::read(path).map_err(error_at(path))
}

/// Reads a text file.
pub fn read(path: &Path) -> Result<String> {
    std::fs::read_to_string(path).map_err(error_at(path))
}

/// Writes a file.
pub fn write(path: &Path, contents: impl AsRef<[u8]>) -> Result<()> {
    std::fs::write(path, contents).map_err(error_at(path))
}

/// The folders in a folder, sorted by name.
pub fn subfolders(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder).map_err(error_at(folder))?;
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.retain(|path| path.is_dir());
    paths.sort();
    Ok(paths)
}

/// Copies a folder with all its files.
pub fn copy(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &target)?;
        } else {
            std::fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

fn not_started(command: &Command, error: &std::io::Error) -> String {
    format!("{} could not be started: {error}.", shown(command))
}

fn shown(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_stem().unwrap_or_default();
    let words = std::iter::once(program).chain(command.get_args());
    let words: Vec<_> = words.map(|word| word.to_string_lossy()).collect();
    format!("`{}`", words.join(" "))
}
