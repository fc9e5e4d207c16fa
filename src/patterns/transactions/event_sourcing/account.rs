//! An account: the events that are stored of it, the state that is computed from them, and the decision on
//! a command.

use std::fmt;

use kernel::time::Time;

/// What a user wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Opens the account.
    Open,
    /// Puts money into it.
    Deposit(u32),
    /// Takes money out of it, if there is enough.
    Withdraw(u32),
    /// Charges a fee, even if there is not enough money.
    Charge(u32),
    /// Asks for the balance: the present one, or that of an earlier time.
    Balance(Option<Time>),
}

/// What has happened to an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// It was opened.
    AccountCreated,
    /// Money came in.
    MoneyDeposited(u32),
    /// Money went out.
    MoneyWithdrawn(u32),
    /// The bank has kept some money.
    FeeCharged(u32),
    /// The schema of release 1: one event for money that came in or went out.
    BalanceChanged(i32),
}

/// The program that turns events into a state.
#[derive(Clone, Copy, Debug)]
pub struct Code {
    /// The release of the service.
    pub release: u16,
    /// Whether it translates events of old schemas.
    pub upcasts: bool,
}

/// The state of an account. The default is one that was never opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Account {
    /// How many events it was computed from.
    pub version: u32,
    /// How much money there is; fees can make it negative.
    pub balance: i64,
}

impl Event {
    /// How an event is stored by a release.
    fn in_schema_of(self, release: u16) -> Event {
        match self {
            Event::MoneyDeposited(amount) if release == 1 => Event::BalanceChanged(amount as i32),
            Event::MoneyWithdrawn(amount) if release == 1 => {
                Event::BalanceChanged(-(amount as i32))
            }
            _ => self,
        }
    }

    /// The same event in the present schema.
    pub fn upcast(self) -> Event {
        match self {
            Event::BalanceChanged(change) if change < 0 => {
                Event::MoneyWithdrawn(change.unsigned_abs())
            }
            Event::BalanceChanged(change) => Event::MoneyDeposited(change.unsigned_abs()),
            _ => self,
        }
    }

    /// By how much it changes the balance.
    pub fn change(self) -> i64 {
        match self.upcast() {
            Event::MoneyDeposited(amount) => amount.into(),
            Event::MoneyWithdrawn(amount) | Event::FeeCharged(amount) => -i64::from(amount),
            Event::AccountCreated | Event::BalanceChanged(_) => 0,
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::AccountCreated => f.write_str("AccountCreated"),
            Event::MoneyDeposited(amount) => write!(f, "MoneyDeposited {amount}"),
            Event::MoneyWithdrawn(amount) => write!(f, "MoneyWithdrawn {amount}"),
            Event::FeeCharged(amount) => write!(f, "FeeCharged {amount}"),
            Event::BalanceChanged(change) => write!(f, "BalanceChanged {change:+}"),
        }
    }
}

impl Account {
    /// The state after more events: the fold.
    pub fn after(self, events: impl IntoIterator<Item = Event>, code: Code) -> Account {
        events.into_iter().fold(self, |Account { version, balance }, event| {
            let known = match event {
                // Release 2 has the mistake that release 3 corrects.
                Event::FeeCharged(_) => code.release >= 3,
                Event::BalanceChanged(_) => code.release == 1 || code.upcasts,
                _ => true,
            };
            let change = if known { event.change() } else { 0 };
            Account { version: version + 1, balance: balance + change }
        })
    }

    /// Decides on a command: the event that follows from it, or `None` if it is refused.
    pub fn decide(self, command: Command, release: u16) -> Option<Event> {
        let event = match command {
            Command::Open => Event::AccountCreated,
            Command::Deposit(amount) => Event::MoneyDeposited(amount),
            Command::Withdraw(amount) => Event::MoneyWithdrawn(amount),
            Command::Charge(amount) => Event::FeeCharged(amount),
            Command::Balance(_) => return None,
        };
        let is_open = self.version > 0;
        let affordable = match command {
            Command::Withdraw(amount) => self.balance >= amount.into(),
            _ => true,
        };
        let fits = is_open != (command == Command::Open) && affordable;
        fits.then_some(event.in_schema_of(release))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EVENTS: [Event; 4] = [
        Event::AccountCreated,
        Event::BalanceChanged(100),
        Event::MoneyWithdrawn(30),
        Event::FeeCharged(5),
    ];

    #[test]
    fn the_balance_depends_on_the_events_and_on_the_program_that_reads_them() {
        let balance =
            |release, upcasts| Account::default().after(EVENTS, Code { release, upcasts }).balance;
        assert_eq!((balance(3, true), balance(3, false)), (65, -35));
        assert_eq!((balance(2, true), balance(1, false)), (70, 70));
    }

    #[test]
    fn only_what_the_state_allows_becomes_an_event() {
        let account = Account::default();
        assert_eq!(account.decide(Command::Deposit(1), 3), None);
        assert_eq!(account.decide(Command::Open, 3), Some(Event::AccountCreated));
        let account = account.after(EVENTS, Code { release: 3, upcasts: true });
        assert_eq!(account.decide(Command::Open, 3), None);
        assert_eq!(account.decide(Command::Withdraw(66), 3), None);
        assert_eq!(account.decide(Command::Withdraw(65), 1), Some(Event::BalanceChanged(-65)));
    }
}
