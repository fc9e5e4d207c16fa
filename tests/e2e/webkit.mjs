// Checks the built page in WebKit: its digests equal the native ones, and the main flows work.
//
// `xvfb-run node webkit.mjs [N]` compares only every Nth run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { digestsNatively, stories, troubled } from "./scenarios.mjs";
import { start } from "./server.mjs";
import { withWebKit } from "./webdriver.mjs";

/** @typedef {import("./webdriver.mjs").Tab} Tab */

const RANDOM_RUNS = 300;
const STRIDE = Number(process.argv[2] ?? 1);

/** @param {Tab} tab */
async function digests(tab) {
  const all = [...(await stories()), ...Array.from({ length: RANDOM_RUNS }, (_, number) => troubled(number))];
  const scenarios = all.filter((_, index) => index % STRIDE === 0);
  assert.ok(scenarios.length > 0);

  const native = digestsNatively(scenarios);
  for (const [index, scenario] of scenarios.entries()) {
    assert.equal(await tab.evaluate((text) => window.faultline.digest(text), scenario), native[index], scenario);
  }
  console.log(`${scenarios.length} runs have the same digests natively and in WebKit.`);
}

/** @param {Tab} tab */
async function partitionAndShare(tab) {
  const node = await tab.find('[data-node="n3"] .body');
  await tab.drag(node, { ...node, x: node.x - 30 }, { ...node, x: 60 }, { ...node, x: 40 });
  await tab.find("[data-fault]");
  await shareAndReceive(tab);
  await tab.find("[data-fault]");
}

/** @param {Tab} tab */
async function reviewAndShare(tab) {
  await tab.click("button", "Design a system");
  await tab.click('[aria-label="Palette"] button', "Database");
  await tab.find('[data-node="db"]');
  await tab.click("[role=tab]", "Compare");
  await tab.find('[aria-label="Review"][data-status="done"]');
  await tab.click(".findings button.title");
  await tab.find(".fault-chips li");
  await shareAndReceive(tab);
}

/**
 * Takes the link from the system's clipboard, and expects it to show the same run.
 * @param {Tab} tab
 */
async function shareAndReceive(tab) {
  await tab.click("#share");
  // Both a success and a refusal have these letters.
  await tab.find("#share-told", "cop");
  assert.equal(await tab.evaluate(() => document.querySelector("#share-told").textContent), "Link copied");
  const link = execFileSync("xclip", ["-out", "-selection", "clipboard"], { encoding: "utf8", timeout: 30_000 });
  assert.equal(link, await tab.evaluate(() => document.querySelector("#link").value));
  await tab.click("#share-Picture");
  await tab.find('#share-dialog a[download$=".png"]');
  await assertNoErrors(tab);

  await open(tab, link);
  await tab.find(`.app[data-digest="${new URLSearchParams(link).get("d")}"]`);
}

/**
 * @param {Tab} tab
 * @param {string} address
 */
async function open(tab, address) {
  await tab.load(address);
  await tab.evaluate(() => {
    window.errors = [];
    for (const type of ["error", "unhandledrejection", "securitypolicyviolation"]) {
      addEventListener(type, (event) => window.errors.push(`${type}: ${event.message ?? event.reason ?? event.blockedURI}`));
    }
  });
  await tab.find("#share");
}

/** @param {Tab} tab */
async function assertNoErrors(tab) {
  assert.deepEqual(await tab.evaluate(() => window.errors), []);
}

const host = await start();
for (const [check, fragment] of [[digests, "#raft&t=0s"], [partitionAndShare, ""], [reviewAndShare, ""]]) {
  try {
    await withWebKit(async (tab) => {
      await open(tab, host.url + fragment);
      await check(tab);
      await assertNoErrors(tab);
    });
    console.log(`Passed in WebKit: ${check.name}`);
  } catch (error) {
    console.error(`Failed in WebKit: ${check.name}`, error);
    process.exitCode = 1;
  }
}
await host.stop();
