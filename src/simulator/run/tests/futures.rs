//! Tests that another future shares the past of a run, and nothing that is drawn after it.

use super::*;

#[test]
fn another_future_has_the_same_past_and_other_random_numbers() {
    let (now, end) = (Time(300_000), Time(900_000));
    let mut run = run(&eventful(1));
    // What the run has computed ahead is no part of its futures.
    run.seek(end).expect("short");
    let whole = run.digest();
    run.seek(now).expect("short");
    let known = run.position();
    let mut futures = [2, 2, 3].map(|seed| run.fork_with_seed(Seed(seed)));
    for future in &mut futures {
        assert_eq!((future.digest(), future.records().len() as u32), (run.digest(), known));
        future.seek(end).expect("short");
        assert_eq!(future.lines(0..known), run.lines(0..known));
    }
    let [one, same, other] = futures.each_ref().map(|it| it.digest());
    assert_eq!(one, same);
    assert!(one != other && one != whole);
    // The lines of the new part are those of its records.
    let [one, ..] = &mut futures;
    let lines = one.lines(known..u32::MAX);
    let times = one.records().range(known as usize..one.records().len()).map(|it| it.at);
    assert_eq!(lines.iter().map(|line| line.at).collect::<Vec<_>>(), times.collect::<Vec<_>>());
    // The run itself goes on as before.
    run.seek(end).expect("short");
    assert_eq!(run.digest(), whole);
}
