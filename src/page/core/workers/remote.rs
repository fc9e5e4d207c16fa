//! Serde's remote definitions for the types in messages whose crates do not depend on serde.

use compare::measured::Summary;
use kernel::time::Time;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
#[serde(remote = "Time")]
#[repr(C, packed(4))] // Like `Time`, whose field cannot be borrowed.
pub struct TimeDef(u64);

#[derive(Serialize, Deserialize)]
#[serde(remote = "Summary")]
pub struct SummaryDef {
    runs: u32,
    occurred: u32,
    values: Option<[u64; 3]>,
}

/// Pairs of a seed and its values, since a remote definition does not apply inside a list.
pub mod charted_seeds {
    use serde::{Deserialize, Deserializer, Serializer};
    use view::charts::bands::ChartedSeed;

    pub fn serialize<S: Serializer>(runs: &[ChartedSeed], to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(runs.iter().map(|run| (run.seed, &run.values)))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<ChartedSeed>, D::Error> {
        let pairs = Vec::deserialize(from)?.into_iter();
        Ok(pairs.map(|(seed, values)| ChartedSeed { seed, values }).collect())
    }
}
