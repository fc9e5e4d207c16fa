// Prints one line per test and the details of failures. At the end it prints where the time went, the
// failures again, and the totals in the format of Rust's tests, so that one function reads both.

import { relative } from "node:path";

const here = import.meta.dirname;

/** How many of the slowest tests are listed. */
const SLOWEST = 20;

export default class Reporter {
  passed = 0;
  skipped = 0;
  /** The name and first error of each test that failed, for logs of which only the end is kept. */
  failures = [];
  /** The milliseconds that each file has taken, by its name and browser. */
  fileTimes = new Map();
  /** The same for each test. */
  testTimes = new Map();

  onBegin(_config, suite) {
    console.log(`\nrunning ${suite.allTests().length} tests`);
  }

  onTestEnd(test, result) {
    const file = relative(here, test.location.file);
    const name = [file, ...test.titlePath().slice(3)].join(" > ");
    const browser = test.parent.project().name;
    add(this.fileTimes, `${file} (${browser})`, result.duration);
    add(this.testTimes, `${name} (${browser})`, result.duration);

    const seconds = (result.duration / 1000).toFixed(1);
    if (result.status === "skipped") {
      this.skipped += 1;
      console.log(`test ${name} ... ignored`);
    } else if (result.status === test.expectedStatus) {
      this.passed += 1;
      console.log(`test ${name} ... ok (${seconds} s)`);
    } else {
      this.failures.push([name, ...result.errors.slice(0, 1).map(indented)].join("\n"));
      console.log(`test ${name} ... FAILED (${seconds} s)`);
      for (const error of result.errors) console.log(indented(error));
      for (const { path } of result.attachments) if (path) console.log(`    see ${path}`);
    }
    // Measurements are printed even if they are within their limits.
    for (const { type, description } of result.annotations) {
      if (type === "measured") console.log(`    ${description}`);
    }
  }

  /** An error outside every test: a file that cannot be loaded, or a browser that cannot start. */
  onError(error) {
    this.failures.push("an error outside every test");
    console.log(indented(error));
  }

  onStdOut(chunk) {
    process.stdout.write(chunk);
  }

  onStdErr(chunk) {
    process.stderr.write(chunk);
  }

  onEnd() {
    printTimes("Time of each file, without starting the browser:", this.fileTimes);
    printTimes("Slowest tests:", this.testTimes, SLOWEST);
    console.log();
    for (const failure of this.failures) console.log(`Failed: ${failure}`);
    const failed = this.failures.length;
    const counts = `${this.passed} passed; ${failed} failed; ${this.skipped} ignored`;
    console.log(`test result: ${failed === 0 ? "ok" : "FAILED"}. ${counts}`);
  }

  printsToStdio() {
    return true;
  }
}

function add(times, name, milliseconds) {
  times.set(name, (times.get(name) ?? 0) + milliseconds);
}

/** Prints the longest times first. */
function printTimes(heading, times, limit = times.size) {
  if (times.size === 0) return;
  console.log(`\n${heading}`);
  for (const [name, milliseconds] of [...times].sort(([, a], [, b]) => b - a).slice(0, limit)) {
    console.log(`${(milliseconds / 1000).toFixed(1).padStart(8)} s  ${name}`);
  }
}

function indented(error) {
  const text = error.stack ?? error.message ?? error.value ?? "an error without words";
  const plain = [text, error.snippet].filter(Boolean).join("\n").replace(/\x1b\[\d+m/g, "");
  return plain.replace(/^/gm, "    ");
}
