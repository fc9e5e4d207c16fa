//! Which blocks, promises and faults of one version of a design stand for those of another.
//!
//! The page's review after an edit, the confirmation of a repair, the test of a guess and `review --base` all ask here.
//! If `store db` becomes `store orders replicas=2`, then `db down` corresponds to `orders0 down` and `orders1 down`.
//! A block with a new name at the same position counts as renamed. `review --base` recognises further renames by the
//! structure of the text, and undoes them before it plans.

use language::decisions::FindingId;
use language::model::Model;

use super::fault::{Fault, Scope, Target};
use super::plan::Plan;

pub(crate) struct Correspondence<'a> {
    from: &'a Plan,
    to: &'a Plan,
    /// The names of blocks and facts in `from`, each with the name that has taken its place.
    renames: Vec<(&'a str, &'a str)>,
}

impl<'a> Correspondence<'a> {
    /// The correspondence of parts with equal names.
    pub fn between(from: &'a Plan, to: &'a Plan) -> Correspondence<'a> {
        Correspondence { from, to, renames: Vec::new() }
    }

    /// The correspondence after an edit that may have renamed blocks and facts.
    pub fn with_renames(from: &'a Plan, to: &'a Plan) -> Correspondence<'a> {
        let blocks =
            |model: &'a Model| Vec::from_iter(model.blocks.iter().map(|block| &*block.name));
        let facts = |model: &'a Model| Vec::from_iter(model.facts.iter().map(String::as_str));
        let models: [&Model; 2] = [&from.model, &to.model];
        let renames = [models.map(blocks), models.map(facts)].map(Correspondence::renames);
        Correspondence { from, to, renames: renames.concat() }
    }

    /// Of two lists of names, those that only the first has, each with the new name at its position.
    fn renames([old, new]: [Vec<&'a str>; 2]) -> Vec<(&'a str, &'a str)> {
        let pairs = old.iter().copied().zip(new.iter().copied());
        pairs.filter(|(was, now)| !new.contains(was) && !old.contains(now)).collect()
    }

    fn name<'n>(&'n self, name: &'n str) -> &'n str {
        self.renames.iter().find(|(was, _)| *was == name).map_or(name, |(_, now)| now)
    }

    pub fn rename(&self, id: &mut FindingId) {
        id.blocks.iter_mut().chain(&mut id.facts).for_each(|name| *name = self.name(name).into());
    }

    /// The property that promises the same in the other version.
    pub fn property(&self, property: usize) -> Option<usize> {
        const GAPS: [char; 2] = [' ', ','];
        let renamed = self.from.properties[property].1.split_inclusive(GAPS).flat_map(|piece| {
            let word = piece.trim_end_matches(GAPS);
            [self.name(word), &piece[word.len()..]]
        });
        let sentence: String = renamed.collect();
        self.to.properties.iter().position(|(_, other)| *other == sentence)
    }

    /// The faults that stand for one. There are none if the other version lacks the part, or cannot fail in that way.
    pub fn faults(&self, fault: &Fault) -> Vec<Fault> {
        let at = |target| Fault { target, ..*fault };
        let targets =
            self.targets(&self.from.targets[fault.target], &|target| self.to.can_try(&at(target)));
        targets.into_iter().map(at).collect()
    }

    /// The closest of [`Correspondence::faults`].
    pub fn fault(&self, fault: &Fault) -> Option<Fault> {
        let all = self.faults(fault);
        let wanted = &self.from.targets[fault.target];
        let namesake =
            all.iter().find(|own| self.is_namesake(wanted, &self.to.targets[own.target]));
        namesake.or(all.first()).copied()
    }

    /// The indices of the targets that stand for one, among those that `is_usable` accepts.
    pub fn targets(&self, wanted: &Target, is_usable: &dyn Fn(usize) -> bool) -> Vec<usize> {
        let find = |fits: &dyn Fn(&Target) -> bool| {
            let all = 0..self.to.targets.len();
            let found =
                Vec::from_iter(all.filter(|own| fits(&self.to.targets[*own]) && is_usable(*own)));
            (!found.is_empty()).then_some(found)
        };
        let blocks = self.renamed_blocks(wanted, false);
        let is_namesake = |target: &Target| self.is_namesake(wanted, target);
        let is_peer = |target: &Target| {
            target.scope == wanted.scope && blocks_of(self.to, target, false) == blocks
        };

        let found = match wanted.scope {
            // The node with the same role, or else each single node: `db` stands for `db0` and `db1`.
            Scope::Node => find(&|target| is_peer(target) && target.detail == wanted.detail)
                .or_else(|| find(&is_peer))
                .or_else(|| find(&is_namesake)),
            Scope::Zone => {
                // Blocks that move from one zone to another were a single point of failure before.
                let confined = self.renamed_blocks(wanted, true);
                let is_former_home = |zone: &Target| {
                    let own = blocks_of(self.to, zone, true);
                    !confined.is_empty() && confined.iter().all(|name| own.contains(name))
                };
                let distance = |zone: &Target| {
                    let own = blocks_of(self.to, zone, false);
                    let shared = own.iter().filter(|name| blocks.contains(name)).count();
                    own.len() + blocks.len() - 2 * shared
                };
                let is_zone = |target: &Target| target.scope == Scope::Zone;
                let nearest =
                    self.to.targets.iter().filter(|zone| is_zone(zone)).map(distance).min();
                find(&|zone| is_zone(zone) && (is_namesake(zone) || is_former_home(zone)))
                    .or_else(|| find(&|zone| is_zone(zone) && Some(distance(zone)) == nearest))
            }
            // Its name changes with a call in the opposite direction.
            Scope::Edge => find(&is_peer),
            Scope::Block | Scope::Region | Scope::Load | Scope::Story => find(&is_namesake),
        };
        found.unwrap_or_default()
    }

    /// Whether two targets have the same name, apart from a rename of the block that the first is, or is a node of.
    fn is_namesake(&self, wanted: &Target, target: &Target) -> bool {
        let block = wanted.blocks.first().map_or("", |block| self.from.block_name(*block));
        match (wanted.scope, wanted.name.strip_prefix(block)) {
            (Scope::Node | Scope::Block | Scope::Load, Some(number)) => {
                target.name.strip_prefix(self.name(block)) == Some(number)
            }
            _ => target.name == wanted.name,
        }
    }

    fn renamed_blocks(&self, target: &Target, only_confined: bool) -> Vec<&str> {
        let names = blocks_of(self.from, target, only_confined).into_iter();
        let mut names = Vec::from_iter(names.map(|name| self.name(name)));
        names.sort_unstable();
        names
    }
}

/// The sorted names of the blocks of a target, or of those that have no node elsewhere.
fn blocks_of<'a>(plan: &'a Plan, target: &Target, only_confined: bool) -> Vec<&'a str> {
    let blocks = target.blocks.iter().map(|block| &plan.model.blocks[*block]);
    let blocks = blocks
        .filter(|block| !only_confined || block.ids().all(|node| target.nodes.contains(&node)));
    let mut names = Vec::from_iter(blocks.map(|block| block.name.as_str()));
    names.sort_unstable();
    names
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::faults::tests::plan;

    #[test]
    fn each_fault_corresponds_to_itself_after_its_block_is_renamed() {
        let [old, new] = [("api", "db"), ("web", "orders")].map(|(service, store)| {
            let design = format!(
                "region eu zones=2\nload users every 200ms\n  do {service}.get
service {service} replicas=2\n  on get: write {store}\nstore {store} replicas=3
edge users -> {service} timeout=200ms\npromise 95% of users succeed\n"
            );
            plan(&design, 1)
        });
        let correspondence = Correspondence::with_renames(&old, &new);

        assert!(old.targets.iter().any(|target| target.name == "api0"));
        for was in &old.faults {
            assert_eq!(correspondence.fault(was), Some(*was), "{}", old.describe(&[*was]));
        }
    }
}
