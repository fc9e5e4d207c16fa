//! The business rules of an account, as two pure functions: [`Account::after`] replays events into a state, and
//! [`Account::decide`] turns a command into an event. Both depend on the release of the service that runs them.

use kernel::time::Time;

/// The release that writes deposits and withdrawals as one kind of event.
const OLD_SCHEMA_RELEASE: u16 = 1;
/// The only release that subtracts fees. The earlier ones have a bug, and ignore them.
pub(crate) const LATEST_RELEASE: u16 = 3;

/// What a user wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Opens the account.
    Open,
    /// Puts money into the account.
    Deposit(u32),
    /// Takes money out, if there is enough.
    Withdraw(u32),
    /// Charges a fee, even if there is not enough money.
    Charge(u32),
    /// Asks for the balance: the present one, or that of an earlier time.
    Balance(Option<Time>),
}

/// What has happened to an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// The first event of an account.
    AccountCreated,
    /// Money came in; the schema of releases 2 and 3.
    MoneyDeposited(u32),
    /// Money went out; the schema of releases 2 and 3.
    MoneyWithdrawn(u32),
    /// The bank has kept some money.
    FeeCharged(u32),
    /// The schema of release 1: one event for money that came in or went out.
    BalanceChanged(i32),
}

/// The version of the code that replays events.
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
    /// The event as release 1 writes it.
    fn in_old_schema(self) -> Event {
        match self {
            Event::MoneyDeposited(amount) => Event::BalanceChanged(amount as i32),
            Event::MoneyWithdrawn(amount) => Event::BalanceChanged(-(amount as i32)),
            _ => self,
        }
    }

    /// Translates an event into the current schema. The stored event is never rewritten.
    pub fn upcast(self) -> Event {
        match self {
            Event::BalanceChanged(change) if change < 0 => {
                Event::MoneyWithdrawn(change.unsigned_abs())
            }
            Event::BalanceChanged(change) => Event::MoneyDeposited(change.unsigned_abs()),
            _ => self,
        }
    }

    /// The correct effect of the event on the balance.
    pub fn change(self) -> i64 {
        match self.upcast() {
            Event::MoneyDeposited(amount) => amount.into(),
            Event::MoneyWithdrawn(amount) | Event::FeeCharged(amount) => -i64::from(amount),
            Event::AccountCreated | Event::BalanceChanged(_) => 0,
        }
    }
}

impl Account {
    /// Replays more events. One that the code does not understand counts for the version, but not for the balance.
    pub fn after(self, events: impl IntoIterator<Item = Event>, code: Code) -> Account {
        events.into_iter().fold(self, |Account { version, balance }, event| {
            let is_understood = match event {
                Event::FeeCharged(_) => code.release >= LATEST_RELEASE,
                Event::BalanceChanged(_) => code.release == OLD_SCHEMA_RELEASE || code.upcasts,
                _ => true,
            };
            let change = if is_understood { event.change() } else { 0 };
            Account { version: version + 1, balance: balance + change }
        })
    }

    /// The event that follows from a command, or `None` if the command is rejected or only a query.
    pub fn decide(self, command: Command, release: u16) -> Option<Event> {
        let is_open = self.version > 0;
        let event = match command {
            Command::Open if !is_open => Event::AccountCreated,
            Command::Deposit(amount) if is_open => Event::MoneyDeposited(amount),
            Command::Withdraw(amount) if is_open && self.balance >= amount.into() => {
                Event::MoneyWithdrawn(amount)
            }
            Command::Charge(amount) if is_open => Event::FeeCharged(amount),
            _ => return None,
        };
        Some(if release == OLD_SCHEMA_RELEASE { event.in_old_schema() } else { event })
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
