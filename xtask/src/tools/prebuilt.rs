//! Downloads ready-made builds of tools. Nothing is unpacked before its checksum is verified.

use std::env::consts::{ARCH, OS};
use std::fs;
use std::path::{Path, PathBuf};

use super::Tool;
use crate::hashed;
use crate::sh::{self, Result};

/// The archives that a tool's makers have published for one version.
pub struct Release<'a> {
    /// The address of their folder.
    pub url: &'a str,
    pub archives: &'a [Archive<'a>],
}

/// The build for one kind of machine. The program is at the top of the archive, or in a folder there.
pub struct Archive<'a> {
    /// The system and the processor, as `std::env::consts` names them.
    pub host: &'a str,
    pub file: &'a str,
    pub sha256: &'a str,
}

impl Release<'_> {
    /// Downloads the archive for this machine, and copies the file with the name of `program` there.
    pub fn install(&self, program: &Path) -> Result<()> {
        let host = format!("{OS}-{ARCH}");
        let archive = self.archives.iter().find(|archive| archive.host == host);
        let Archive { file, sha256, .. } =
            archive.ok_or(format!("There is no build for {host}."))?;

        let scratch = sh::temporary_folder()?;
        let mut curl = sh::command("curl");
        curl.args(["--fail", "--location", "--silent", "--show-error"]);
        curl.args(["--connect-timeout", "10", "--speed-time", "30", "--output", file]);
        curl.arg(format!("{}/{file}", self.url)).current_dir(&scratch);
        sh::run(&mut curl).map_err(|_| format!("{file} could not be downloaded with curl."))?;

        let found = hashed::sha256(&sh::bytes(&scratch.path().join(file))?);
        if found != *sha256 {
            return Err(format!("{file} is not used: its SHA-256 is {found}, not {sha256}."));
        }

        sh::run(sh::tar().args(["-xf", file]).current_dir(&scratch))?;
        let name = program.file_name().unwrap_or_default();
        let folders = sh::subfolders(scratch.path())?.into_iter().chain([scratch.path().into()]);
        let unpacked = folders.map(|folder| folder.join(name)).find(|path| path.is_file());
        let unpacked = unpacked.ok_or(format!("{file} has no {}.", name.display()))?;

        fs::create_dir_all(program.with_file_name(""))
            .and_then(|()| fs::copy(unpacked, program).map(drop))
            .map_err(sh::error_at(program))
    }
}

/// A program that installs conda packages, if the user has one.
pub fn conda_client() -> Option<PathBuf> {
    ["micromamba", "mamba", "conda"].into_iter().find_map(sh::on_path)
}

/// Installs a tool into a new environment. The client verifies the checksums in the channel's index.
pub fn from_conda_forge(client: &Path, tool: &Tool, prefix: &Path) -> Result<()> {
    let mut create = sh::command(client);
    create.args(["create", "--quiet", "--yes", "--override-channels", "--channel", "conda-forge"]);
    sh::run(create.arg("--prefix").arg(prefix).arg(format!("{}=={}", tool.name, tool.version)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Publishes an archive with one file, and installs `tool` from it. Returns what was installed.
    fn install(member: &str, sha256: Option<&str>) -> Result<String> {
        let site = sh::temporary_folder()?;
        fs::create_dir(site.path().join("tool-1.0")).unwrap();
        sh::write(&site.path().join(member), "the program")?;
        sh::run(sh::tar().args(["-czf", "tool.tar.gz", member]).current_dir(&site))?;

        let right = hashed::sha256(&sh::bytes(&site.path().join("tool.tar.gz"))?);
        let archive = Archive {
            host: &format!("{OS}-{ARCH}"),
            file: "tool.tar.gz",
            sha256: sha256.unwrap_or(&right),
        };
        let program = site.path().join("cache/bin/tool");
        let folder = site.path().to_string_lossy().replace('\\', "/");
        let url = format!("file:///{}", folder.trim_start_matches('/'));
        let outcome = Release { url: &url, archives: &[archive] }.install(&program);

        assert_eq!(program.exists(), outcome.is_ok());
        outcome.and_then(|()| sh::read(&program))
    }

    #[test]
    #[ignore = "needs curl and tar"]
    fn the_program_is_found_at_the_top_of_the_archive_or_in_a_folder() {
        assert_eq!(install("tool", None), Ok("the program".into()));
        assert_eq!(install("tool-1.0/tool", None), Ok("the program".into()));
        assert_eq!(install("other", None), Err("tool.tar.gz has no tool.".into()));
    }

    #[test]
    #[ignore = "needs curl and tar"]
    fn an_archive_with_another_checksum_is_not_installed() {
        assert!(install("tool", Some("00")).unwrap_err().contains("is not used: its SHA-256"));
    }
}
