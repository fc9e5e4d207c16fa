//! Tests of the positions and the ends of fences.

use super::*;

#[test]
fn a_fence_is_the_same_with_any_line_ending() {
    for ending in ["\n", "\r\n", "\r"] {
        let document = "# Größe\n\n> 1. ~~~~ sh x=1\n>    a\n>\n>      b\n>    ~~~~\nEnd\n"
            .replace('\n', ending);
        let [fence] = &fences(&document)[..] else { panic!("one fence in {document:?}") };

        assert_eq!((fence.before, fence.marker, fence.info), ("> 1. ", "~~~~", " sh x=1"));
        assert_eq!((fence.language(), &*fence.text), ("sh", "a\n\n  b\n"));
        assert_eq!((fence.line, fence.last_line(), fence.is_closed), (3, 7, true));
        assert_eq!(fence.shifts(), [5, 1, 5]);
        assert_eq!(document[fence.range.end..], format!("{ending}End{ending}"));
    }
}

#[test]
fn an_unclosed_fence_ends_with_its_container() {
    for (document, text) in
        [("```", ""), ("```\na", "a\n"), ("````\n```\n", "```\n"), ("> ```\n> a\n\n```", "a\n")]
    {
        let fence = &fences(document)[0];
        assert_eq!((&*fence.text, fence.is_closed), (text, false), "{document}");
    }
}

#[test]
fn comments_and_other_code_have_no_fences() {
    assert_eq!(fences("<!--\n```\n```\n-->\n\n    ```\n    ```\n\n```a``` b\n"), []);
}

#[test]
fn a_line_opens_a_fence_at_any_indentation() {
    let lines = ["      ```yaml\n", "~~~", "``", "```a``` b", "- ```"];
    assert_eq!(lines.map(opening), [Some("yaml"), Some(""), None, None, None]);
}

#[test]
fn the_closing_line_is_found_without_reading_far_beyond_it() {
    for length in 0..70 {
        let open = || ["````"].into_iter().chain(std::iter::repeat_n("```", length));
        assert_eq!(closing(open()), None);

        let mut read = 0;
        let lines = open().chain(["````"; 1_000]).inspect(|_| read += 1);
        assert_eq!(closing(lines), Some(length + 1));
        assert!(read <= 2 * length + 6, "{read} lines for {length}");
    }
}
