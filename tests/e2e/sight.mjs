// How long a first visitor waits: from the navigation to the first picture with a running cluster, and to the first
// message that moves. Ten visits without a cache, medians. Speed is never a test: this only tells.
//
// `node sight.mjs` on the built page; `cargo xtask bench` runs it. `node sight.mjs ADDRESS SELECTOR` visits another page
// in turns with it, and waits there for the element with that selector.

import { chromium } from "@playwright/test";
import { start } from "./server.mjs";

const VISITS = 10;

const median = (times) => times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)];

/**
 * Notes in the page when elements are first painted, in milliseconds since the navigation, and writes that to the
 * console. Asking the page for it would load a script of the test tool while the page is starting.
 */
function note(selectors) {
  const seen = selectors.map(() => 0);
  const look = () => {
    selectors.forEach((selector, index) => {
      if (document.querySelector(selector)?.getBoundingClientRect().height) seen[index] ||= performance.now();
    });
    if (seen.includes(0)) requestAnimationFrame(look);
    else console.info(JSON.stringify(seen));
  };
  requestAnimationFrame(look);
}

/** The times of one visit. A new context has an empty cache. */
async function visit(browser, address, selectors) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  const page = await context.newPage();
  await page.addInitScript(note, selectors);
  const told = page.waitForEvent("console", (message) => message.type() === "info");
  await page.goto(address, { waitUntil: "commit" });
  const times = JSON.parse((await told).text());
  await context.close();
  return times;
}

const [other, selector] = process.argv.slice(2);
const host = await start();
const browser = await chromium.launch({ executablePath: process.env.CHROME || undefined });
const [ours, theirs] = [[], []];
try {
  for (let turn = 0; turn < VISITS; turn += 1) {
    ours.push(await visit(browser, host.url, ["#app:not([aria-busy]) [data-node]", "#flights > :not([display])"]));
    if (other) theirs.push(...(await visit(browser, other, [selector])));
  }
} finally {
  await browser.close();
  await host.stop();
}
const [cluster, motion] = [0, 1].map((index) => median(ours.map((times) => times[index])));
console.log(`a running cluster is on the screen after ${cluster.toFixed(0)} ms, and something moves after ${motion.toFixed(0)} ms`);
if (other) console.log(`the other page is on the screen after ${median(theirs).toFixed(0)} ms`);
