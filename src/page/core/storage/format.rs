//! The format in which the page saves a scenario: JSON with a version number.
//!
//! ```json
//! {"faultline_saved":2,"edited_ms":1764500000000,"at_us":1500000,
//!  "panes":[{"scenario":"faultline 1\npattern raft\n…","branch":"trunk",
//!            "stamp":{"engine":2,"digest":1234567890}}],
//!  "active":0,"faults_to_both":true}
//! ```
//!
//! The first two fields are the version and the time of the last change. They are the same in all
//! versions and are parsed as text before the JSON. A value of a newer version is refused with an
//! error, and callers leave the stored value as it is. Any new field must raise the version,
//! because an older page would lose the field on its next save.
//!
//! Format 4 adds the `context`: the view of a design, and what a reply replies to. Format 3 adds the `story` of a pane.
//! Each is written only if it is needed.
//! Format 1 has neither `stamp` nor `crashed`. It is read as format 2 without them, and stays as it is
//! until the scenario is changed. Earlier versions of the page stored the text of a `.faultline` file; [`decode`] reads those too.
//! This module uses no browser and no run.

use super::file;
use super::saved::{SavedScenario, VERSION, WITHOUT_CONTEXT, WITHOUT_STORY};

/// The beginning of the values of all versions.
const START: &str = "{\"faultline_saved\":";

/// The text to be stored.
pub fn encode(saved: &SavedScenario) -> String {
    let has_story = saved.panes.iter().any(|pane| pane.story.is_some());
    let version = match (saved.context != Default::default(), has_story) {
        (true, _) => VERSION,
        (false, true) => WITHOUT_CONTEXT,
        (false, false) => WITHOUT_STORY,
    };
    // This cannot fail: all fields are numbers, texts or lists.
    serde_json::to_string(&SavedScenario { version, ..saved.clone() }).unwrap_or_default()
}

/// Reads a stored value of this or an earlier version; the error says why it cannot be read. The
/// scenario inside is not checked.
pub fn decode(value: &str) -> Result<SavedScenario, String> {
    if !value.starts_with('{') {
        return Ok(file::read(value));
    }
    let damaged = || String::from("What is saved here is damaged");
    let (version, _) = header(value).ok_or_else(damaged)?;
    if version > VERSION {
        return Err(format!(
            "It was saved by a newer version of this page, in format {version}: this page reads \
             formats up to {VERSION}"
        ));
    }
    let saved: Option<SavedScenario> = serde_json::from_str(value).ok();
    let saved = saved.ok_or_else(damaged)?;
    match (1..=2).contains(&saved.panes.len()) && saved.active < saved.panes.len() as u64 {
        true => Ok(SavedScenario { version: VERSION, ..saved }),
        false => Err("What is saved here has no pane to show".into()),
    }
}

/// The time of the last change, even if the rest of the value cannot be read; 0 if unknown.
pub fn edited_ms(value: &str) -> u64 {
    header(value).map_or_else(|| file::saved_ms(value), |it| it.1)
}

/// Whether a text looks like the output of any version of [`encode`].
pub fn is_encoded(text: &str) -> bool {
    text.starts_with(START)
}

/// The version of a value, and the time of its last change.
fn header(value: &str) -> Option<(u64, u64)> {
    let (version, rest) = value.strip_prefix(START)?.split_once(",\"edited_ms\":")?;
    let edited_ms = rest.get(..rest.find([',', '}'])?)?;
    Some((version.parse().ok()?, edited_ms.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved::{SavedPane, SavedStamp};
    use proptest::prelude::*;

    const RAFT: &str = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";

    fn pane(scenario: &str) -> SavedPane {
        SavedPane::new(scenario, "trunk")
    }

    /// A comparison in which the right pane is active.
    fn two(right: &str) -> SavedScenario {
        let panes = vec![pane(RAFT), pane(right)];
        SavedScenario { panes, active: 1, ..SavedScenario::new(pane("")) }
    }

    #[test]
    fn the_format_is_what_its_documentation_shows() {
        let mut saved = SavedScenario {
            edited_ms: 1_764_500_000_000,
            at_us: 1_500_000,
            ..SavedScenario::new(pane("faultline 1\ntitle “A”\npattern raft\n"))
        };
        let first = "{\"faultline_saved\":1,\"edited_ms\":1764500000000,\"at_us\":1500000,\"panes\":[\
                     {\"scenario\":\"faultline 1\\ntitle “A”\\npattern raft\\n\",\"branch\":\"trunk\"}],\
                     \"active\":0,\"faults_to_both\":true}";
        assert_eq!(decode(first).as_ref(), Ok(&saved));
        saved.panes[0].stamp = Some(SavedStamp { engine: 2, digest: 1_234_567_890 });
        let stamped = "\"trunk\",\"stamp\":{\"engine\":2,\"digest\":1234567890}";
        let value = &first.replacen(":1,", ":2,", 1).replace("\"trunk\"", stamped);
        assert_eq!(&encode(&saved), value);
        assert_eq!(decode(value), Ok(saved));
        assert!(is_encoded(value));
        assert_eq!(edited_ms(value), 1_764_500_000_000);
    }

    #[test]
    fn a_newer_version_is_distinguished_from_damage_and_has_a_date() {
        let newer =
            "{\"faultline_saved\":5,\"edited_ms\":99,\"panes\":{\"grid\":[[1,null],[-2.5,true]]}}";
        let sentence = decode(newer).expect_err("a newer version");
        assert_eq!(
            sentence,
            "It was saved by a newer version of this page, in format 5: this page reads formats up to 4"
        );
        assert!(is_encoded(newer));
        assert_eq!(edited_ms(newer), 99);
    }

    #[test]
    fn damage_gives_one_sentence() {
        let value = encode(&two(RAFT));
        let cut = (1..value.len()).filter(|at| value.is_char_boundary(*at)).map(|at| &value[..at]);
        let panes = |panes: &str, active: u32| {
            format!(
                "{{\"faultline_saved\":1,\"edited_ms\":1,\"at_us\":0,\"panes\":[{panes}],\"active\":{active},\"faults_to_both\":true}}"
            )
        };
        let one = "{\"scenario\":\"\",\"branch\":\"\"}";
        assert!(decode(&panes(one, 0)).is_ok());
        let wrong = [
            panes("", 0),
            panes(one, 1),
            panes(&[one; 3].join(","), 0),
            "{}".into(),
            "{\"a\": 1}".into(),
        ];
        for damaged in cut.chain(wrong.iter().map(String::as_str)) {
            let sentence = decode(damaged).expect_err(damaged);
            assert!(sentence.starts_with("What is saved here "), "{damaged}: {sentence}");
        }
    }

    #[test]
    fn two_panes_are_other_work_than_one_of_them_or_another_two() {
        let saved = two(RAFT);
        assert!(saved.is_same_work(&two(&RAFT.replace("3s", "5s"))));
        assert!(!saved.is_same_work(&two(&RAFT.replace("seed 1", "seed 2"))));
        let one = SavedScenario::new(pane(RAFT));
        assert!(!saved.is_same_work(&one) && !one.is_same_work(&saved));
    }

    #[test]
    fn a_longer_run_is_still_the_same_document() {
        let later =
            file::read("faultline 1\npattern raft\nseed 1\nuntil 5s\n# at 3.5s\n# kept 99\n");
        assert!(later.is_same_work(&SavedScenario::new(pane(RAFT))));
        assert!(!later.is_same_work(&SavedScenario::new(pane(&RAFT.replace("seed 1", "seed 2")))));
    }

    fn panes() -> impl Strategy<Value = SavedPane> {
        any::<(String, String, Option<(u32, u64)>)>().prop_map(|(scenario, branch, stamp)| {
            let stamp = stamp.map(|(engine, digest)| SavedStamp { engine, digest });
            SavedPane { scenario, branch, stamp, story: None }
        })
    }

    prop_compose! {
        fn values()(
            edited_ms in any::<u64>(),
            at_us in any::<u64>(),
            panes in prop::collection::vec(panes(), 1..3),
            right in any::<bool>(),
            faults_to_both in any::<bool>(),
            crashed in any::<bool>(),
        ) -> SavedScenario {
            let active = (right && panes.len() == 2).into();
            SavedScenario { version: VERSION, edited_ms, at_us, panes, active, faults_to_both, crashed, context: Default::default() }
        }
    }

    proptest! {
        #[test]
        fn what_is_encoded_is_decoded(saved in values()) {
            let value = encode(&saved);
            prop_assert!(is_encoded(&value) && !value.contains('\n'));
            prop_assert_eq!(edited_ms(&value), saved.edited_ms);
            prop_assert_eq!(decode(&value), Ok(saved));
        }

        #[test]
        fn no_damaged_value_is_misread_without_an_error(text in any::<String>()) {
            match decode(&text) {
                Ok(saved) => prop_assert!(text.starts_with(&saved.panes[0].scenario)),
                Err(sentence) => prop_assert!(!sentence.is_empty()),
            }
            let _ = edited_ms(&text);
        }
    }
}
