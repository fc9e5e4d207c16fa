// The configuration of the browser tests: a worker for every processor. Traces are only recorded with
// `--trace on`, because that takes as long as the tests themselves.

import { availableParallelism } from "node:os";

// Tests expect an empty standard error from the native program, however long it runs.
process.env.FAULTLINE_PROGRESS = "off";

// Each variable is the path of a browser, or "own" for Playwright's own build; without FIREFOX,
// only Chromium is used.
const { CHROME = "own", FIREFOX, FAULTLINE_TIER } = process.env;
const program = (path) => (path === "own" ? undefined : path);

// Tests that use Chromium's own tools, that do not depend on the browser, or that need something
// that Firefox's driver lacks, such as disabling scripts. Single tests of this kind have the tag
// “@chromium”.
const CHROMIUM_ALONE = ["exports", "frames", "long", "manual", "names", "offline", "scriptless", "weight"];

// The files that take longest for what they cover. Only their main flows run with every change.
const SLOW = [
  "beside", "element", "gallery", "guide", "look", "metrics", "parts", "readers", "sizes", "typical", "worker",
];

// Which tests run in which browser. The main flows have the tag “@main”. axe has the same results
// in every browser, and its checks take longer than most tests.
//
// * `FAULTLINE_TIER=test`, as `cargo xtask test` sets it: all tests in Chromium except most of
//   axe's, most of the slow files and those with the tag “@soak”. Firefox only has to start the
//   page, show a story and run a standalone file.
// * `FAULTLINE_TIER=soak`, as `cargo xtask soak` sets it: the others in Chromium, all in Firefox.
// * Without it: everything.
const ONLY_IN_CHROMIUM = /@chromium|axe finds/;
const LONG = new RegExp(`^(?!.*@main).*(axe finds| (${SLOW.join("|")})\\.spec)|@soak`);
const TIERS = {
  test: { chromium: { grepInvert: LONG }, firefox: { grep: / (boot|standalone|story)\.spec.*@main/ } },
  soak: { chromium: { grep: LONG }, firefox: {} },
};
const tier = TIERS[FAULTLINE_TIER] ?? { chromium: {}, firefox: {} };

export default {
  testDir: ".",
  testMatch: "*.spec.mjs",
  outputDir: "test-results",
  workers: Math.min(availableParallelism(), 4),
  // A test that only passes sometimes is an error, in the test or in the page.
  retries: 0,
  forbidOnly: true,
  // Enough for a busy machine, and the end of a test that hangs. Only tests of the soak ask for more.
  timeout: 120_000,
  expect: { timeout: 20_000 },
  reporter: "./reporter.mjs",
  use: {
    viewport: { width: 1440, height: 900 },
    // Tests step through the run instead of waiting for animations.
    contextOptions: { reducedMotion: "reduce" },
    // Every test would load the cached files again; the test of the cache allows it.
    serviceWorkers: "block",
    trace: "off",
  },
  projects: [
    {
      name: "chromium",
      ...tier.chromium,
      use: {
        launchOptions: {
          executablePath: program(CHROME),
          args: [
            "--no-sandbox", // for the root user of a container; the page is our own
            "--disable-gpu",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--no-first-run",
          ],
        },
      },
    },
    FIREFOX && {
      name: "firefox",
      testIgnore: CHROMIUM_ALONE.map((name) => `${name}.spec.mjs`),
      grepInvert: ONLY_IN_CHROMIUM,
      ...tier.firefox,
      use: {
        browserName: "firefox",
        // Firefox packages of distributions are controlled with the protocol that all browsers
        // support.
        ...(program(FIREFOX) && { channel: "moz-firefox" }),
        launchOptions: {
          executablePath: program(FIREFOX),
          firefoxUserPrefs: {
            // After a click by a test, copying is only allowed for five seconds.
            "dom.events.testing.asyncClipboard": true,
            // Scrollbars take no space, as on the phones whose widths the tests use.
            "ui.useOverlayScrollbars": 1,
          },
        },
      },
    },
  ].filter(Boolean),
};
