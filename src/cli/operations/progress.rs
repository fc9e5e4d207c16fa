//! How an operation reports its progress, without knowing where it is shown.

use std::sync::Arc;

/// Shows one task at a time. Its methods are called from any thread.
pub trait Observer: Send + Sync {
    /// A task begins, with its amount of work if that is known.
    fn begin(&self, label: &'static str, total: Option<Amount>);
    /// One unit of work is done.
    fn advance(&self);
    /// The task says what it is doing.
    fn detail(&self, text: String);
    /// The task has ended.
    fn end(&self);
}

/// An amount of work.
#[derive(Clone, Copy)]
pub struct Amount {
    /// The number of units.
    pub count: u64,
    /// What they are, in the plural.
    pub unit: &'static str,
}

/// Where progress is reported. By default, nowhere.
#[derive(Clone, Default)]
pub struct Progress(Option<Arc<dyn Observer>>);

/// Work in progress, which ends when this is dropped.
pub struct Task {
    observer: Option<Arc<dyn Observer>>,
    has_several_units: bool,
}

impl Progress {
    /// Reports to an observer.
    pub fn to(observer: Arc<dyn Observer>) -> Progress {
        Progress(Some(observer))
    }

    /// Starts a task of unknown length.
    pub fn spinner(&self, label: &'static str) -> Task {
        self.start(label, None)
    }

    /// Starts a task of `count` units. A single unit is of unknown length.
    pub fn bar(&self, label: &'static str, count: u64, unit: &'static str) -> Task {
        self.start(label, (count > 1).then_some(Amount { count, unit }))
    }

    fn start(&self, label: &'static str, total: Option<Amount>) -> Task {
        if let Some(observer) = &self.0 {
            observer.begin(label, total);
        }
        Task { observer: self.0.clone(), has_several_units: total.is_some() }
    }
}

impl Task {
    /// Counts one unit of work.
    pub fn advance(&self) {
        if let Some(observer) = &self.observer {
            observer.advance();
        }
    }

    /// Says what the task is doing. The text is only computed if there is an observer.
    pub fn detail(&self, text: impl FnOnce() -> String) {
        if let Some(observer) = &self.observer {
            observer.detail(text());
        }
    }

    /// Like [`Task::detail`], for one of the units. It is left out if there are several, because they run at the same
    /// time.
    pub fn unit_detail(&self, text: impl FnOnce() -> String) {
        if !self.has_several_units {
            self.detail(text);
        }
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        if let Some(observer) = &self.observer {
            observer.end();
        }
    }
}
