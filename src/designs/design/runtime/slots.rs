//! A table of requests or calls. Its handles can be sent in messages and timers that outlive them.

use std::hash::{Hash, Hasher};

use slab::Slab;

/// Names an entry of a table. No other entry of the node ever has the same one, not even after a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Handle {
    pub serial: u32,
    slot: u32,
}

#[derive(Clone, Debug)]
pub struct Slots<T>(Slab<(u32, T)>);

impl<T> Default for Slots<T> {
    fn default() -> Slots<T> {
        Slots(Slab::new())
    }
}

impl<T: Hash> Hash for Slots<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.iter().for_each(|entry| entry.hash(state));
    }
}

impl<T> Slots<T> {
    pub fn insert(&mut self, serial: u32, value: T) -> Handle {
        Handle { serial, slot: self.0.insert((serial, value)) as u32 }
    }

    pub fn get(&self, handle: Handle) -> Option<&T> {
        self.0.get(handle.slot as usize).filter(|it| it.0 == handle.serial).map(|it| &it.1)
    }

    pub fn get_mut(&mut self, handle: Handle) -> Option<&mut T> {
        self.0.get_mut(handle.slot as usize).filter(|it| it.0 == handle.serial).map(|it| &mut it.1)
    }

    pub fn remove(&mut self, handle: Handle) -> Option<T> {
        self.get(handle)?;
        Some(self.0.remove(handle.slot as usize).1)
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn iter(&self) -> impl Iterator<Item = (Handle, &T)> {
        self.0
            .iter()
            .map(|(slot, (serial, it))| (Handle { serial: *serial, slot: slot as u32 }, it))
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        // Measured in the native program. A constant keeps the limit the same in the page.
        const BYTES: u64 = 350;
        self.0.capacity() as u64 * BYTES
    }
}
