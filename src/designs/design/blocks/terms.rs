//! Terms, by which the replicas of a service or a store pass on the lead. The number of a term says whose it is, so
//! no two replicas lead in the same one.

use kernel::time::Duration;

/// How many heartbeats a leader sends in the silence after which it is replaced.
pub const HEARTBEATS: u64 = 5;

/// The replica that leads in a term.
pub fn leader(term: u32, replicas: u16) -> u16 {
    (term % u32::from(replicas)) as u16
}

/// The next term of a replica.
pub fn next(term: u32, me: u16, replicas: u16) -> u32 {
    term + u32::from((me + replicas - leader(term, replicas) - 1) % replicas) + 1
}

/// How long a replica waits until it takes over. The one that is next in line waits for `silence`, and each after it
/// for two heartbeats more.
pub fn patience(silence: Duration, term: u32, me: u16, replicas: u16) -> Duration {
    silence
        + Duration(silence.0 / HEARTBEATS) * (2 * u64::from(next(term, me, replicas) - term - 1))
}
