//! Sites in temporary folders, with pages of two files.

use tempfile::TempDir;

use super::*;

/// Adds a page whose `index.html` is `text`, and which has a chunk of that name.
fn deploy(site: &TempDir, version: &str, engine: u64, text: &str) -> Result<Outcome, String> {
    let page = Files::from([(ENTRY.into(), text.into()), (format!("parts/{text}"), Vec::new())]);
    let release = Release { version: version.into(), engine };
    add(site.path(), &release, &page).map(|report| report.outcome)
}

fn page_at(site: &TempDir, path: &str) -> String {
    fs::read_to_string(site.path().join(path).join(ENTRY)).unwrap()
}

#[test]
fn the_root_and_each_engine_have_their_newest_release_in_any_order_of_deployment() {
    let releases = [("0.1.0", 2), ("0.9.0", 3), ("0.9.1", 3), ("0.10.0", 4)];
    for order in [[0, 1, 2, 3], [3, 2, 1, 0], [1, 3, 0, 2]] {
        let site = TempDir::new().unwrap();
        for (version, engine) in order.map(|index| releases[index]) {
            assert_eq!(deploy(&site, version, engine, version), Ok(Outcome::Added));
        }
        let pages = ["", "engine/2", "engine/3", "engine/4"].map(|it| page_at(&site, it));
        assert_eq!(pages, ["0.10.0", "0.1.0", "0.9.1", "0.10.0"]);
        for (version, _) in releases {
            assert_eq!(page_at(&site, &format!("v/{version}")), version);
        }
        let index: Value =
            serde_json::from_str(&fs::read_to_string(site.path().join(INDEX)).unwrap()).unwrap();
        let newest_first = releases.iter().rev();
        let expected =
            newest_first.map(|(version, engine)| json!({ "version": version, "engine": engine }));
        assert_eq!(index, Value::from_iter(expected));
    }
}

#[test]
fn a_published_version_never_changes() {
    let site = TempDir::new().unwrap();
    assert_eq!(deploy(&site, "0.2.0", 3, "first"), Ok(Outcome::Added));
    assert_eq!(deploy(&site, "0.2.0", 3, "first"), Ok(Outcome::HadSameBuild));
    assert_eq!(deploy(&site, "0.2.0", 3, "second"), Ok(Outcome::HadOtherBuild));
    assert!(deploy(&site, "0.2.0", 4, "third").is_err_and(|it| it.contains("new version")));
    assert_eq!(["", "engine/3", "v/0.2.0"].map(|it| page_at(&site, it)), ["first"; 3]);
    assert_eq!(read_index(site.path()).unwrap().len(), 1);
}

#[test]
fn open_tabs_still_find_the_chunks_of_the_previous_release() {
    let site = TempDir::new().unwrap();
    deploy(&site, "0.2.0", 3, "old").unwrap();
    deploy(&site, "0.2.1", 3, "new").unwrap();
    assert!(site.path().join("parts/old").is_file());
    assert!(!site.path().join("v/0.2.1/parts/old").exists());
}

#[test]
fn a_missing_page_and_a_damaged_index_change_nothing() {
    let site = TempDir::new().unwrap();
    let release = Release { version: "0.2.0".into(), engine: 3 };
    let missing = add(site.path(), &release, &Files::new());
    assert!(missing.is_err_and(|it| it.contains("has no index.html")));
    fs::write(site.path().join(INDEX), r#"[{"version":"next"}]"#).unwrap();
    assert!(deploy(&site, "0.2.0", 3, "page").is_err_and(|it| it.contains("not a list")));
    assert_eq!(fs::read_dir(site.path()).unwrap().count(), 1);
}

#[test]
fn another_site_is_not_overwritten_and_unrelated_files_stay() {
    let site = TempDir::new().unwrap();
    fs::write(site.path().join(ENTRY), "ours").unwrap();
    assert!(deploy(&site, "0.2.0", 3, "page").unwrap_err().contains("would be overwritten"));
    assert_eq!(read(site.path()).unwrap(), Files::from([(ENTRY.into(), "ours".into())]));

    fs::rename(site.path().join(ENTRY), site.path().join("about.html")).unwrap();
    deploy(&site, "0.2.0", 3, "page").unwrap();
    assert_eq!(read(site.path()).unwrap()["about.html"], b"ours");
}

#[test]
fn a_compressed_copy_stays_only_as_long_as_its_original() {
    let site = TempDir::new().unwrap();
    let copy = site.path().join("index.html.br");
    deploy(&site, "0.2.0", 3, "old").unwrap();
    fs::write(&copy, "old, compressed").unwrap();
    deploy(&site, "0.2.0", 3, "old").unwrap();
    assert!(copy.exists());
    deploy(&site, "0.2.1", 3, "new").unwrap();
    assert!(!copy.exists());
}

#[test]
fn a_release_that_was_deleted_is_replaced_everywhere() {
    let site = TempDir::new().unwrap();
    deploy(&site, "0.2.0", 3, "first").unwrap();
    fs::remove_dir_all(site.path().join("v/0.2.0")).unwrap();
    assert_eq!(deploy(&site, "0.2.0", 3, "second"), Ok(Outcome::Added));
    assert_eq!(["", "engine/3", "v/0.2.0"].map(|path| page_at(&site, path)), ["second"; 3]);
}
