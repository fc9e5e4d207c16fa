//! Faultline's own tool: fetches missing tools in the right versions, then serves, tests or builds
//! the project.
//!
//! It has few dependencies, because they are compiled before any command starts on a new machine.

mod bench;
mod book;
mod browser;
mod deny;
mod dist;
mod docs;
mod fidelity;
mod fuzz;
mod handbook;
mod hashed;
mod headers;
mod installs;
mod javascript;
mod lock;
mod manual;
mod manual_request;
mod own_pattern;
mod packages;
mod page;
mod pattern;
mod policy;
mod programs;
mod python;
mod ratios;
mod reencode;
mod release;
mod report;
mod rustup;
mod sh;
mod site;
mod sizes;
mod soak;
mod split;
mod standalone;
mod styles;
mod suites;
mod tools;
mod tree;
mod webkit;

use std::path::PathBuf;
use std::process::ExitCode;

const USAGE: &str = "\
Usage: cargo xtask <command>

  serve [...]          build the page, serve it on this machine, rebuild it on every change;
                       --release builds it as for publishing; the rest goes to `trunk serve`
  test [--quick]       run what every change must pass; --quick leaves the browser out
  soak [PART...]       run what takes longer, or only some of the parts that are listed below;
                       --resume skips those that have passed on the same committed code
  javascript           lint the JavaScript files and check their types; part of `test`
  python               the same for the Python files
  manual               rewrite the outputs, tables and pictures in the manual
  advisories           look up known vulnerabilities of the dependencies; needs the network
  bench [--record]     run the benchmarks, and compare them with benches/ratios.toml, or record
                       them there
  build [--program FILE]
                       build the page and its manual for publishing, into dist/; --program names
                       a faultline to run the manual's examples, so that none is compiled
  build --page-only | --quick
                       build only the page: for publishing, or as `serve` builds it
  book [--program FILE]
                       build only the manual, and put it into the built and the served page
  serve --pattern FILE [...] | build --pattern FILE
                       the same with one more pattern, from outside the project
  check-own-pattern    build the page with examples/own-pattern, and test it; part of `soak`
  new-pattern NAME --family FAMILY
                       write a starter pattern into the family's crate in src/patterns
  release VERSION      commit and tag a version: its number, the changelog, a sample link
  dist [--page DIR] [--dev]
                       pack the program, with the page inside, into target/dist; --page takes a
                       page that is built already, --dev an unoptimised program
  check-install archive [--page DIR] [--dev] | git
                       install the program outside the checkout, and test it in a browser
  site DIR [CHECKOUT]  add the built page of this or another checkout to the site in DIR

What is missing is fetched the first time, into the user's cache or FAULTLINE_TOOLS.";

fn usage() -> String {
    format!(
        "{USAGE}\n\nThe parts of the soak; the name before a slash selects the whole group:\n  {}",
        soak::part_names()
    )
}

fn announce_page(dist: PathBuf) {
    println!("The page is in {}.", dist.display());
}

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    let outcome = match words.as_slice() {
        args if split::is_shim() => split::split(args),
        [command @ ("serve" | "build"), "--pattern", file, rest @ ..] => {
            own_pattern::build_with(file.as_ref(), &[&[*command], rest].concat())
        }
        ["check-own-pattern"] => own_pattern::check_page(),
        ["serve", rest @ ..] => page::serve(rest),
        ["build"] => page::build_with_manual(None).map(announce_page),
        ["build", "--program", file] => {
            page::build_with_manual(Some(file.as_ref())).map(announce_page)
        }
        ["build", "--page-only"] => page::build(page::Build::Published).map(announce_page),
        ["build", "--quick"] => page::build(page::Build::Quick).map(announce_page),
        ["book"] => book::update(None),
        ["book", "--program", file] => book::update(Some(file.as_ref())),
        ["new-pattern", name, "--family", family] => pattern::create(name, family),
        ["release", version] => release::run(version),
        ["dist", rest @ ..] => dist::Options::parse(rest).and_then(|it| dist::build(&it).map(drop)),
        ["check-install", "archive", rest @ ..] => {
            dist::Options::parse(rest).and_then(|options| installs::archive(&options))
        }
        ["check-install", "git"] => installs::git(),
        ["site", folder] => site::run(folder.as_ref(), &sh::root()),
        ["site", folder, checkout] => site::run(folder.as_ref(), checkout.as_ref()),
        // Trunk runs this while it builds the page.
        ["assets"] => page::add_assets(),
        ["test"] => return suites::test(suites::Extent::Everything),
        ["test", "--quick"] => return suites::test(suites::Extent::WithoutBrowser),
        ["soak", parts @ ..] => match soak::run(parts) {
            Ok(code) => return code,
            Err(sentence) => Err(sentence),
        },
        ["javascript"] => javascript::lint().and_then(|()| javascript::check_types()),
        ["python"] => python::lint().and_then(|()| python::check_types()),
        ["manual"] => manual::regenerate(),
        ["advisories"] => deny::advisories(),
        ["bench"] => return bench::run(bench::Ratios::Compare),
        ["bench", "--record"] => return bench::run(bench::Ratios::Record),
        ["help" | "--help" | "-h"] => {
            println!("{}", usage());
            Ok(())
        }
        [] => Err(usage()),
        _ => Err(format!("There is no `cargo xtask {}`.\n\n{}", words.join(" "), usage())),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(sentence) => {
            eprintln!("{sentence}");
            ExitCode::FAILURE
        }
    }
}
