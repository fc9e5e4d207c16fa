//! Says what each property is about, for those who explain its violation.

use pattern::language::Subject;

use crate::model::{BlockId, Claim, FactId, Facts, Kind, Model};

/// The subjects of recovery and of the promises, in the order of the properties.
pub fn subjects(model: &Model) -> Vec<Subject> {
    let counts = |it: &BlockId| matches!(&model.block(*it).kind, Kind::Load(it) if it.must_recover);
    let loads = model.loads.iter().copied().filter(counts).map(usize::from).collect();
    let promises = model.promises.iter().map(|it| subject(model, &it.claim));
    [Subject::Recovery { loads, within: model.recovery }].into_iter().chain(promises).collect()
}

fn subject(model: &Model, claim: &Claim) -> Subject {
    let name = |fact: FactId| model.facts[usize::from(fact)].clone();
    match *claim {
        Claim::Facts(facts) => {
            let (first, second, within) = match facts {
                Facts::AtMostOnce(fact) => (Some(fact), fact, None),
                Facts::ExactlyOnce(a, b, within) => (a, b, Some(within)),
                Facts::LeadsTo(a, b, within) | Facts::Equal(a, b, within) => {
                    (Some(a), b, Some(within))
                }
                Facts::Never(a, b) => (Some(a), b, None),
            };
            Subject::Facts { first: first.map(name), second: name(second), within }
        }
        Claim::InOrder(fact) => Subject::Order(name(fact)),
        Claim::Objective(it) => Subject::Objective {
            load: it.load.into(),
            within: it.within,
            counts_errors: it.counts_errors,
        },
        Claim::OwnWrites(store) | Claim::Staleness(store, _) => Subject::Reads(store.into()),
        Claim::NoOldLeader(store) => Subject::Fencing(store.into()),
        Claim::NoLostUpdate(store) | Claim::Bound(store, ..) => Subject::Updates(store.into()),
        Claim::WritesStay(store) => Subject::Durability(store.into()),
        Claim::ConstantSum(ref stores, _) => {
            Subject::Sum(stores.iter().copied().map(usize::from).collect())
        }
        Claim::Follows(it) => Subject::Projection {
            view: it.view.into(),
            source: it.source.into(),
            within: it.within,
        },
        Claim::LevelBelow(block, _) | Claim::AgeBelow(block, _) => Subject::Level(block.into()),
    }
}
