//! Tables of what each form reads like, with the cases that rounding could falsify.

use proptest::prelude::*;

use super::*;

#[test]
fn lists_count_what_they_do_not_name() {
    let names = ["a", "b", "c", "d", "e"];
    for (length, all, three, alternatives) in [
        (0, "", "", ""),
        (1, "a", "a", "a"),
        (2, "a and b", "a and b", "a or b"),
        (3, "a, b and c", "a, b and c", "a, b or c"),
        (4, "a, b, c and d", "a, b and 2 more", "a, b or one of 2 more"),
        (5, "a, b, c, d and e", "a, b and 3 more", "a, b or one of 3 more"),
    ] {
        assert_eq!(list(&names[..length]), all);
        assert_eq!(list_at_most(&names[..length], 3), three);
        assert_eq!(either(&names[..length], 3), alternatives);
    }
}

#[test]
fn counts_are_grouped_and_agree_with_their_nouns() {
    for (value, singular, text) in [
        (0_u64, "run", "0 runs"),
        (1, "retry", "1 retry"),
        (2, "retry", "2 retries"),
        (3, "key", "3 keys"),
        (4, "crash", "4 crashes"),
        (5, "more branch", "5 more branches"),
        (999, "process", "999 processes"),
        (1_000, "cache", "1,000 caches"),
        (12_003_040, "record", "12,003,040 records"),
    ] {
        assert_eq!(count(value, singular), text);
    }
    assert_eq!([0_u8, 1, 2].map(|value| agree(value, "is", "are")), ["are", "is", "are"]);
    assert_eq!([1_u16, 2, 3, 1_000].map(times), ["once", "twice", "3 times", "1,000 times"]);
}

#[test]
fn durations_have_two_or_three_digits_unless_they_are_exact() {
    for (micros, text, exact) in [
        (0, "0 ms", "0 ms"),
        (1, "0.001 ms", "0.001 ms"),
        (430, "0.43 ms", "0.43 ms"),
        (2_140, "2.1 ms", "2.14 ms"),
        (80_400, "80 ms", "80.4 ms"),
        (99_600, "100 ms", "99.6 ms"),
        (133_400, "133 ms", "133.4 ms"),
        (999_700, "1 s", "999.7 ms"),
        (2_418_651, "2.42 s", "2.418651 s"),
        (57_230_000, "57.2 s", "57.23 s"),
        (3_600_000_000, "3600 s", "3600 s"),
    ] {
        assert_eq!(duration(Duration(micros)), text);
        assert_eq!(exact_duration(Duration(micros)), exact);
    }
}

#[test]
fn contrasted_durations_get_the_digits_that_tell_them_apart() {
    for (pair, texts) in [
        ([80_400, 80_400], ["80 ms", "80 ms"]),
        ([80_400, 1_254_000], ["80 ms", "1.25 s"]),
        ([80_120, 80_440], ["80.1 ms", "80.4 ms"]),
        ([1_000_000, 1_000_001], ["1 s", "1.000001 s"]),
    ] {
        assert_eq!(durations(pair.map(Duration)), texts);
    }
}

#[test]
fn times_have_two_decimals_unless_those_would_mislead() {
    for (micros, text) in [
        (0, "0.00 s"),
        (1, "0.000001 s"),
        (3_200, "0.003 s"),
        (2_418_651, "2.42 s"),
        (9_999_000, "10.00 s"),
    ] {
        assert_eq!(time(Time(micros)), text);
    }
    for (from, to, text) in [
        (2_000_000, 4_504_000, "from 2.00 s to 4.50 s"),
        (2_000_000, 2_003_000, "from 2.00 s to 2.003 s"),
        (2_001_000, 2_001_000, "from 2.00 s to 2.00 s"),
        (3_000, 1_000_000, "from 0.003 s to 1.00 s"),
    ] {
        assert_eq!(interval(Time(from), Time(to)), text);
    }
}

#[test]
fn rates_are_as_precise_as_they_are_given() {
    for (thousandths, exact, rough) in [
        (0, "0/s", "0/s"),
        (1, "0.001/s", "0.001/s"),
        (2_550, "2.55/s", "2.6/s"),
        (1_449_000, "1,449/s", "1,400/s"),
    ] {
        assert_eq!(rate(thousandths), exact);
        assert_eq!(rate(rounded(thousandths, 2)), rough);
    }
}

#[test]
fn only_nothing_is_0_percent_and_only_all_is_100() {
    for (part, whole, text) in [
        (0, 0, "0%"),
        (0, 7, "0%"),
        (1, 5_000, "less than 0.1%"),
        (1, 300, "0.3%"),
        (1, 25, "4%"),
        (2, 3, "67%"),
        (996, 1_000, "99.6%"),
        (99_999, 100_000, "99.9%"),
        (7, 7, "100%"),
    ] {
        assert_eq!(share(part, whole), text);
    }
}

#[test]
fn edges_get_an_arrow_and_blocks_keep_their_names() {
    assert_eq!(["api -> db", "api-v2"].map(edge), ["api → db", "api-v2"]);
}

proptest! {
    #[test]
    fn different_values_never_read_alike(first in any::<u64>(), shift in 0..64_u32, gap in 1..20_000_u64) {
        let first = (first >> shift).min(u64::MAX - gap);
        let [shorter, longer] = durations([first, first + gap].map(Duration));
        prop_assert_ne!(shorter, longer);
        let [earlier, later] = distinct_times([first, first + gap].map(Time));
        prop_assert_ne!(earlier, later);
    }
}

#[test]
fn a_sentence_keeps_the_case_of_nodes_and_values() {
    let names = Names(vec!["stock".into(), "db0".into(), "a0".into()]);
    for kept in [
        "stock is down",
        "db is down",
        "x=1 was committed",
        "x has two values",
        "n0’s log is empty",
    ] {
        assert_eq!(sentence_case(kept, &names), kept);
    }
    assert_eq!(sentence_case("a write is lost", &names), "A write is lost");
}
