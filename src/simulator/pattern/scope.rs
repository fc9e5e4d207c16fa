//! The scope of a property: when it applies, what exercises it, and what it assumes.
//!
//! A check alone would claim too much. “No job runs twice” holds trivially if no job has run, means nothing without
//! workers, and is not the protocol's fault if the lease is shorter than a round trip. A [`Scope`] says so:
//!
//! | clause | the property's result if the clause says no |
//! |---|---|
//! | [`only_if`](Scope::only_if) there are workers | *not applicable*, and it is not checked |
//! | [`exercised_when`](Scope::exercised_when) a job has run | *not exercised*, in place of a tick |
//! | [`assumes`](Scope::assumes) that the lease outlasts a round trip | *weak configuration*, in place of a violation |
//!
//! These are three of its clauses; the others are mostly about liveness under faults.
//! [`properties!`](crate::properties) calls these methods for the clauses that follow a check, and the checker
//! evaluates them. The second half of this file is the [`Network`], in whose terms assumptions and allowances are stated.

use kernel::action::{LinkSettings, Ppm};
use kernel::dist::{LONG_TAIL, Latency};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use crate::Pattern;
use crate::declare::{AlwaysCheck, Cluster};
use crate::odds::{attempts, both, not};

/// Whether the subject of a property occurs in the event that a node has just handled.
pub type Subject<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>, NodeId) -> bool;
/// Checks what a property assumes of the parameters and the network; the error says what is not so.
pub type Assumption<P> = fn(&P, Network) -> Result<(), String>;
/// A condition on the state of all nodes and links.
pub type Condition<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>) -> bool;
/// The keys of the outstanding work.
pub type WorkKeys<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>) -> Vec<u64>;
/// What the outstanding work with this index waits for, as a sentence.
pub type WorkSentence<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>, usize) -> String;
/// Why a run so far neither keeps nor violates a safety property, if that is so.
pub type Doubt<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>) -> Option<String>;
/// When the oldest open obligation of a safety property arose, and what is missing.
type Owes<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>) -> Option<(Time, String)>;
/// Why the protocol does not guarantee progress under the current faults, although they leave enough to make some.
type Limitation<P> = fn(&P, &<P as Pattern>::Audit, &Cluster<P>) -> Option<&'static str>;
/// A function, and the sentence for users if it returns false.
type Explained<F> = Option<(&'static str, F)>;

/// The scope of a property.
pub struct Scope<P: Pattern> {
    pub(crate) only_if: Explained<fn(&P) -> bool>,
    pub(crate) subject: Explained<Subject<P>>,
    pub(crate) assumes: Option<Assumption<P>>,
    pub(crate) despite: Option<Condition<P>>,
    pub(crate) work: Option<(WorkKeys<P>, WorkSentence<P>)>,
    pub(crate) undecided: Option<Doubt<P>>,
    pub(crate) owes: Option<Owes<P>>,
    pub(crate) lost_if: Option<AlwaysCheck<P>>,
    pub(crate) limitation_if: Option<Limitation<P>>,
    pub(crate) after_crashes: bool,
}

impl<P: Pattern> Scope<P> {
    /// The property always applies, counts as exercised, and assumes nothing. If it is about liveness,
    /// it is judged only while all nodes and links work.
    pub const ALL: Scope<P> = Scope {
        only_if: None,
        subject: None,
        assumes: None,
        despite: None,
        work: None,
        undecided: None,
        owes: None,
        lost_if: None,
        limitation_if: None,
        after_crashes: false,
    };

    /// The scope of the property with this index.
    pub fn of(index: usize) -> &'static Scope<P> {
        P::SCOPES.get(index).unwrap_or(const { &Scope::ALL })
    }

    /// The property applies only with some parameters. With others it is not checked, and is *not
    /// applicable* for the reason given, such as `only with pre_vote=on`.
    pub const fn only_if(self, reason: &'static str, applies: fn(&P) -> bool) -> Scope<P> {
        Scope { only_if: Some((reason, applies)), ..self }
    }

    /// The property is *not exercised* until its subject has occurred: something on which the check could have failed.
    /// `occurs` is asked after each event until then, after the checks.
    ///
    /// A history property needs no subject, because a response to a read exercises it; nor does `each`,
    /// which completed work exercises.
    pub const fn exercised_when(self, occurs: Subject<P>) -> Scope<P> {
        Scope { subject: Some(("its subject has not occurred", occurs)), ..self }
    }

    /// After [`Scope::exercised_when`]: why the property is not exercised so far, such as `no job has run`.
    pub const fn until_then(self, reason: &'static str) -> Scope<P> {
        let (_, occurs) = self.subject.expect("`exercised_when` comes before `until_then`");
        Scope { subject: Some((reason, occurs)), ..self }
    }

    /// The protocol guarantees the property only if the parameters suit each other and the network, such
    /// as a timeout that is longer than a round trip. Otherwise the property is still checked, and if it
    /// breaks, that is reported as a *weak configuration*.
    pub const fn assumes(self, assumption: Assumption<P>) -> Scope<P> {
        Scope { assumes: Some(assumption), ..self }
    }

    /// A liveness property is also judged while faults last, if enough nodes and links work: see
    /// [`Cluster::majority_reaches`]. A node that is cut off from the others is also tried as a crashed one.
    pub const fn also_under_faults_if(self, enough_works: Condition<P>) -> Scope<P> {
        Scope { despite: Some(enough_works), ..self }
    }

    /// The property is violated as soon as this check finds that what it needs is lost for good. The check runs after
    /// every event and crash, and leaves no record.
    pub const fn lost_if(self, check: AlwaysCheck<P>) -> Scope<P> {
        Scope { lost_if: Some(check), ..self }
    }

    /// This is asked when a fault has blocked a liveness property for a whole allowance. If it gives a reason, the
    /// property is stuck, as a known limitation.
    pub const fn limitation_if(self, reason: Limitation<P>) -> Scope<P> {
        Scope { limitation_if: Some(reason), ..self }
    }

    /// A safety property is also checked when a node crashes or loses its disk.
    pub const fn after_crashes(self) -> Scope<P> {
        Scope { after_crashes: true, ..self }
    }

    /// While `doubt` gives a reason, the property is *pending* and gets no tick: for example, a success rate is too close to
    /// its target to judge. For a property about work, this applies however briefly the work has waited.
    pub const fn undecided(self, doubt: Doubt<P>) -> Scope<P> {
        Scope { undecided: Some(doubt), ..self }
    }

    /// A safety property with a deadline is *pending* while something that it requires has yet to happen.
    #[doc(hidden)]
    pub const fn owes(self, oldest: Owes<P>) -> Scope<P> {
        Scope { owes: Some(oldest), ..self }
    }

    /// A liveness property is about pieces of work, each with its own allowance.
    pub const fn work(self, keys: WorkKeys<P>, sentence: WorkSentence<P>) -> Scope<P> {
        Scope { work: Some((keys, sentence)), ..self }
    }

    /// Why the property does not apply with these parameters; `None` if it does.
    pub fn inapplicable(&self, pattern: &P) -> Option<&'static str> {
        self.only_if.filter(|(_, applies)| !applies(pattern)).map(|(reason, _)| reason)
    }

    /// Checks what the property assumes.
    pub(crate) fn assumed(&self, pattern: &P, network: Network) -> Result<(), String> {
        self.assumes.map_or(Ok(()), |assumes| assumes(pattern, network))
    }

    /// Whether it says what exercises the property.
    pub fn has_subject(&self) -> bool {
        self.subject.is_some() || self.work.is_some()
    }

    /// Whether the property is also checked when a node crashes.
    pub fn is_checked_after_crashes(&self) -> bool {
        self.after_crashes
    }
}

/// The network of a run, without the faults of single links.
#[derive(Clone, Copy, Debug)]
pub struct Network(LinkSettings);

impl From<LinkSettings> for Network {
    fn from(settings: LinkSettings) -> Network {
        Network(settings)
    }
}

impl Network {
    /// Liveness assumes that the network loses no more than this share of all messages.
    const LOSS_MAX: Ppm = Ppm(200_000);
    /// How many messages in a row an allowance has time for if the network is slow.
    const HOPS: u64 = 40;

    /// The settings of its links.
    pub fn settings(self) -> LinkSettings {
        self.0
    }

    /// The longest time that a message travels.
    pub fn delay(self) -> Duration {
        match self.0.latency {
            Latency::Fixed(most) | Latency::Uniform(_, most) => most,
            Latency::LongTail(median) => Duration((median * LONG_TAIL[16]).0.div_ceil(1_000)),
        }
    }

    /// The longest time for a request and its response.
    pub fn round_trip(self) -> Duration {
        self.delay() * 2
    }

    /// The chance that none of this many messages is lost. No more loss counts than liveness assumes.
    pub fn all_arrive(self, messages: u16) -> Ppm {
        let arrives = not(self.0.loss.min(Network::LOSS_MAX));
        (0..messages).fold(Ppm::ONE, |chance, _| both(chance, arrives))
    }

    /// How many attempts to allow for if each needs this many messages to arrive: see [`attempts`].
    pub fn attempts(self, messages: u16) -> u64 {
        attempts(self.all_arrive(messages))
    }

    /// The attempts after the first. There are none if the network loses nothing.
    pub fn retries(self, messages: u16) -> u64 {
        self.attempts(messages) - 1
    }

    /// Assumes that a parameter is longer than this many round trips.
    pub fn outlasts(self, key: &str, value: Duration, round_trips: u64) -> Result<(), String> {
        let what = match round_trips {
            1 => "a round trip".into(),
            many => format!("{many} round trips"),
        };
        longer(key, value, &what, self.round_trip() * round_trips)
    }

    /// An allowance that suffices on the default network, extended for latency and loss.
    pub(crate) fn stretch(self, allowance: Duration) -> Duration {
        let usual = Network(LinkSettings::default()).delay();
        let slow = allowance + Duration(self.delay().0.saturating_sub(usual.0)) * Network::HOPS;
        // Each 5 % of loss (50,000 ppm) add as much again. With more loss than liveness assumes, no allowance would do.
        let loss = if self.delivers().is_ok() { u64::from(self.0.loss.0) } else { 0 };
        slow + Duration(slow.0 / 50_000) * loss
    }

    /// What all liveness properties assume.
    pub(crate) fn delivers(self) -> Result<(), String> {
        match self.0.loss {
            loss if loss > Network::LOSS_MAX => {
                Err(format!("the network keeps losing {loss} of all messages"))
            }
            _ => Ok(()),
        }
    }
}

/// Whether a network loses more messages than any liveness property allows.
pub fn is_too_lossy(network: LinkSettings) -> bool {
    network.loss > Network::LOSS_MAX
}

/// Assumes that a parameter is longer than something else; the error says that it is not.
pub fn longer(key: &str, value: Duration, what: &str, than: Duration) -> Result<(), String> {
    if value > than {
        Ok(())
    } else {
        Err(format!("{key}={value} is not longer than {what} ({than})"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retries_make_up_for_the_loss_of_messages() {
        let lossy = |loss| Network::from(LinkSettings { loss, ..LinkSettings::default() });
        assert_eq!(lossy(Ppm(0)).retries(4), 0);
        // 0.1 to the power of 8 is one in a hundred million.
        assert_eq!(lossy(Ppm(100_000)).retries(1), 8);
        assert_eq!(lossy(Ppm(100_000)).retries(2), attempts(Ppm(810_000)) - 1);
        assert_eq!(lossy(Ppm::ONE).retries(1), lossy(Network::LOSS_MAX).retries(1));
    }
}
