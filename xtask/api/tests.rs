//! Changes a small library of two crates in each way that the check must catch, and in some that it must allow.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use crate::{Crates, Listing, Result, UNRELEASED, check, record, surface};

/// The inner crate, and below the rule the library.
const RELEASED: &str = "
pub struct Open { pub a: u8 }
pub struct Closed { pub b: u8, secret: u8 }
pub enum Choice { One, Two { c: u8 } }
#[non_exhaustive] pub enum Growing { First }
pub trait Act { type Output; fn act(&self); }
impl Act for Open { type Output = private::Output; fn act(&self) {} }
impl Closed { #[doc(hidden)] pub fn get<T: Clone>(&self, key: T) -> private::Value { loop {} } }
mod private { pub struct Value(pub u8); pub enum Output { Done } }
#[derive(Clone)] pub struct Unit;
---
#[doc(hidden)] pub mod inner { pub use faultline_inner::{Act, Choice, Closed, Growing, Open, Unit}; }
";

struct Project {
    build: TempDir,
    listings: TempDir,
}

impl Project {
    fn released() -> Project {
        let project = Project { build: TempDir::new().unwrap(), listings: TempDir::new().unwrap() };
        project.document(RELEASED);

        // Recording would refuse the types without a path.
        let listings = project.listings.path();
        let crates = Crates::read(project.build.path()).unwrap();
        let listing = surface::list(&crates, &Listing::default()).unwrap();
        fs::write(listings.join("1.0.0.txt"), listing.to_string()).unwrap();
        project
    }

    fn document(&self, sources: &str) {
        let (inner, library) = sources.split_once("---").unwrap();
        for (file, source) in [("faultline_inner.rs", inner), ("faultline.rs", library)] {
            // Rustdoc takes twice as long if it has to load `std`.
            fs::write(self.build.path().join(file), format!("#![no_std]\n{source}")).unwrap();
        }

        let json = "-Zunstable-options --output-format=json --document-private-items --document-hidden-items -o .";
        self.run("rustc", "faultline_inner.rs --emit=metadata");
        self.run("rustdoc", &format!("faultline_inner.rs {json}"));
        self.run(
            "rustdoc",
            &format!("faultline.rs --extern faultline_inner=libfaultline_inner.rmeta {json}"),
        );
    }

    fn run(&self, program: &str, args: &str) {
        let mut command = Command::new(program);
        command.args(["--edition=2024", "--crate-type=lib"]).args(args.split(' '));
        let output = command.env("RUSTC_BOOTSTRAP", "1").current_dir(&self.build).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }

    fn change(&self, old: &str, new: &str) {
        assert!(RELEASED.contains(old), "{old}");
        self.document(&RELEASED.replace(old, new));
    }

    fn check(&self) -> Result<()> {
        check(self.build.path(), self.listings.path())
    }

    fn record(&self) -> Result<()> {
        record(self.build.path(), self.listings.path())
    }
}

#[rustversion::attr(not(stable(1.95)), ignore = "needs the rustdoc of `rust-version`")]
#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn a_break_fails_and_cannot_be_recorded() {
    let project = Project::released();
    for (old, new, lost) in [
        (", Unit}", "}", "inner::Unit"),
        ("pub fn get", "fn get", "fn get"),
        ("key: T", "key: &T", "fn get"),
        ("T: Clone", "T: Copy", "fn get<T: Clone>"),
        ("pub a: u8", "pub a: u16", "field a: u8"),
        ("pub a: u8", "pub a: u8, pub z: u8", "exhaustive {a}"),
        ("pub a: u8", "pub a: u8, z: u8", "exhaustive {a}"),
        ("One,", "One, #[doc(hidden)] Three,", "exhaustive {One, Two}"),
        ("c: u8", "c: u8, z: u8", "variant Two"),
        ("pub enum Choice", "#[non_exhaustive] pub enum Choice", "exhaustive {One, Two}"),
        (
            "fn act(&self); }\nimpl Act for Open {",
            "fn act(&self); fn z(&self); } impl Act for Open { fn z(&self) {}",
            "requires",
        ),
        ("#[derive(Clone)]", "", "is Clone"),
        ("secret: u8", "secret: *const u8", "is Send + Sync"),
        ("Value(pub u8)", "Value(pub i8)", "inner::~Value"),
        ("Done", "Done, Failed", "inner::~Output"),
    ] {
        project.change(old, new);
        let error = project.check().expect_err(new).to_string();
        assert!(error.starts_with("This was released") && error.contains(lost), "{new}: {error}");
        assert!(project.record().is_err(), "{new}");
    }
}

#[rustversion::attr(not(stable(1.95)), ignore = "needs the rustdoc of `rust-version`")]
#[test]
fn an_addition_fails_until_it_is_recorded() {
    let project = Project::released();
    for (old, new, added) in [
        ("First", "First, Second", "variant Second"),
        ("pub b: u8", "pub b: u8, pub z: u8", "field z"),
        ("fn act(&self);", "fn act(&self); fn z(&self) {}", "fn z"),
        ("derive(Clone)", "derive(Clone, Debug)", "is Debug"),
        ("---", "--- #[doc(hidden)] pub use inner::Open;", "= inner::Open"),
    ] {
        project.change(old, new);
        let error = project.check().expect_err(new).to_string();
        assert!(error.starts_with("Public, but not in") && error.contains(added), "{new}: {error}");
        project.record().unwrap();
        project.check().unwrap();
    }
}

#[rustversion::attr(not(stable(1.95)), ignore = "needs the rustdoc of `rust-version`")]
#[test]
fn a_new_type_without_a_path_cannot_be_recorded() {
    let project = Project::released();
    let leak = "pub struct Leaked; impl Unit { pub fn leak() -> Leaked { Leaked } } ---";
    project.change("---", leak);
    let error = project.record().unwrap_err().to_string();
    assert!(error.starts_with("A release would freeze inner::~Leaked, which"), "{error}");
    assert!(!project.listings.path().join(UNRELEASED).exists());

    // It can be recorded once it has a path, and a released type without one may appear in further signatures.
    for addition in [
        &format!("{leak} #[doc(hidden)] pub use faultline_inner::Leaked;"),
        "impl Unit { pub fn value() -> private::Value { loop {} } } ---",
    ] {
        project.change("---", addition);
        project.record().unwrap();
        project.check().unwrap();
    }
}

#[test]
fn only_what_the_documentation_shows_needs_a_comment() {
    let project = Project::released();
    let additions = r#"
        #[doc = "A"] pub struct Shown { pub bare: u8, #[doc = "A"] pub told: u8, #[doc(hidden)] pub hidden: u8, private: u8 }
        impl Shown { pub fn method() {} #[doc(hidden)] pub fn hidden() {} fn private() {} }
        #[doc(hidden)] impl Shown { pub fn in_hidden_block() {} }
        impl Default for Shown { fn default() -> Shown { loop {} } }
        #[doc = "A"] pub enum Kind { Bare, #[doc = "A"] Tuple(u8), #[doc = "A"] Named { field: u8 } }
        #[doc = "A"] pub trait Trait { fn required(); }
        pub fn function() {}
        pub fn internal() {}
        ---
        pub use faultline_inner::{Kind, Shown, Trait};
        pub mod module { pub use faultline_inner::function; }
    "#;
    project.change("---", additions);
    project.record().unwrap();

    let error = project.check().unwrap_err().to_string();
    assert_eq!(
        Vec::from_iter(error.lines()),
        [
            "The documentation shows these without a comment:",
            "Kind::Bare",
            "Kind::Named::field",
            "Shown::bare",
            "Shown::method",
            "Trait::required",
            "module",
            "module::function",
        ]
    );
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn internals_change_freely() {
    let project = Project::released();
    for (old, new) in [
        ("key: T", "renamed: T"),
        ("secret: u8", "secret: u64, other: u8"),
        ("private", "moved"),
        ("---", "pub trait Internal {} impl Internal for Open {} pub fn internal() {} ---"),
        (
            "pub struct Open { pub a: u8 }",
            "mod moved { pub struct New { pub a: u8 } } pub use moved::New as Open;",
        ),
    ] {
        project.change(old, new);
        project.check().unwrap_or_else(|error| panic!("{new}: {error}"));
    }
}

#[test]
fn a_macro_may_gain_rules_only_after_its_last() {
    let with_rules = |matchers: &[&str]| {
        let rules: String =
            matchers.iter().map(|rule| format!("({rule}) => {{ ... }}; ")).collect();
        Listing::parse(&format!("table!\n  macro_rules! table {{ {rules}}}"))
    };
    let is_break = |matchers: &[&str]| {
        with_rules(&["a", "b"]).broken_in(&with_rules(matchers)) != Listing::default()
    };

    assert!(!is_break(&["a", "b", "c"]));
    assert!(is_break(&["c", "a", "b"]));
    assert!(is_break(&["a", "b c"]));
    assert!(is_break(&["a"]));
}
