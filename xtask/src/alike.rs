//! Orders functions so that similar ones are near each other, because gzip only finds what repeats within 32 kB.
//!
//! This file is added to the source of the splitter.

#![allow(clippy::disallowed_types, reason = "the order of the map is never used")]

use std::collections::HashMap;

/// Functions are compared by their sequences of so many bytes.
const SEQUENCE: usize = 5;
/// A sequence in more functions than this is always nearby, and says nothing about similarity.
const COMMON: usize = 200;
/// After so many bytes, a sequence counts half.
const HALF_LIFE: f64 = 6_000.0;

/// The indexes of the functions in their new order. The next one is always the one that shares most with those
/// shortly before it, and rare sequences count most.
pub fn order(functions: &[&[u8]]) -> Vec<usize> {
    let (sequences, users) = index(functions);
    let mut scores = vec![0.0_f64; functions.len()];
    let mut seen_at = vec![f64::NEG_INFINITY; users.len()];
    let mut left: Vec<usize> = (0..functions.len()).collect();
    let (mut order, mut at) = (Vec::new(), 0.0);
    while let Some(best) =
        (0..left.len()).max_by(|a, b| scores[left[*a]].total_cmp(&scores[left[*b]]))
    {
        let function = left.swap_remove(best);
        order.push(function);
        let length = functions[function].len() as f64;
        at += length;
        let kept = remains(length);
        left.iter().for_each(|it| scores[*it] *= kept);
        for &sequence in sequences[function].iter().filter(|it| users[**it].len() <= COMMON) {
            let gain = 1.0 - remains(at - std::mem::replace(&mut seen_at[sequence], at));
            let gain = gain / (users[sequence].len() as f64).sqrt();
            users[sequence].iter().for_each(|it| scores[*it] += gain / sequences[*it].len() as f64);
        }
    }
    order
}

/// How much a sequence counts after so many bytes.
fn remains(bytes: f64) -> f64 {
    (-bytes / HALF_LIFE).exp2()
}

/// Numbers the sequences. Returns those of each function, and the functions with each sequence.
fn index(functions: &[&[u8]]) -> (Vec<Vec<usize>>, Vec<Vec<usize>>) {
    let mut numbers = HashMap::new();
    let (mut sequences, mut users) = (vec![Vec::new(); functions.len()], Vec::new());
    for (function, bytes) in functions.iter().enumerate() {
        for sequence in bytes.windows(SEQUENCE) {
            let number = *numbers.entry(sequence).or_insert(users.len());
            users.resize(numbers.len(), Vec::new());
            if users[number].last() != Some(&function) {
                users[number].push(function);
                sequences[function].push(number);
            }
        }
    }
    (sequences, users)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_functions_become_neighbours_and_none_is_lost() {
        let functions = ["reads a key", "sorts the list", "", "reads a value", "sorts the table"];
        let order = order(&functions.map(str::as_bytes));
        let place = |function| order.iter().position(|it| *it == function).expect("it is there");
        let [key, list, _, value, table] = [0, 1, 2, 3, 4].map(place);
        assert_eq!((order.len(), key.abs_diff(value), list.abs_diff(table)), (5, 1, 1));
    }
}
