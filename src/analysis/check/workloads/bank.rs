//! The bank workload: clients transfer money between accounts, and every read sees the same total.
//!
//! A read such as `{0 97, 1 3}` sees all accounts atomically. Transfers preserve the total, so a
//! different one shows a read between the two halves of a transfer, or a lost update.

use super::{Report, only, reads};
use crate::history::Value;
use crate::import::pairing::Recorded;

/// The invariants of a bank.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bank {
    /// The total of all accounts; if `None`, the total of the first read.
    pub total: Option<i64>,
    /// Whether accounts may be overdrawn.
    pub overdraft: bool,
}

/// Checks a history of reads and transfers.
pub fn check(bank: Bank, recorded: &[Recorded]) -> Result<Report, String> {
    only(recorded, &["read", "transfer"])?;
    let mut report = Report::of(recorded);
    let mut expected = bank.total;
    for (read, seen) in reads(recorded) {
        let line = read.answered;
        let Value::Map(accounts) = seen else {
            return Err(format!(
                "line {line}: a read of a bank is a map of balances, not “{seen}”"
            ));
        };
        let mut total = 0i64;
        for (account, balance) in accounts {
            let Value::Number(balance) = balance else {
                report.add_anomaly("no-balance", &[line], || {
                    format!("line {line} read {balance} for the balance of account {account}")
                });
                continue;
            };
            total = total.saturating_add(*balance);
            if *balance < 0 && !bank.overdraft {
                report.add_anomaly("negative-balance", &[line], || {
                    format!("line {line} read {balance} for the balance of account {account}")
                });
            }
        }
        let expected = *expected.get_or_insert(total);
        if total != expected {
            report.add_anomaly("wrong-total", &[line], || {
                format!("line {line} read a total of {total}, not {expected}")
            });
        }
    }
    if reads(recorded).next().is_none() {
        report.unknown = Some("no read succeeded, so there was nothing to check".into());
    } else if let (Some(total), None) = (expected, bank.total) {
        report.notes.push(format!("the total is taken to be {total}, as in the first read"));
    }
    Ok(report)
}
