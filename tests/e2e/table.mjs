// The time from opening Compare to its first cell and to its last, against the goals of 0.5 s and 5 s. It only prints numbers.
//
// `node table.mjs [FOLDER]` measures the built page, or the one in that folder.

import { readFile } from "node:fs/promises";
import { chromium } from "@playwright/test";
import { running } from "./fixtures.mjs";
import { written } from "./page.mjs";
import { start } from "./server.mjs";

/** The best of so many attempts counts, since other programs can slow one down. */
const ATTEMPTS = 3;

const design = await readFile(new URL("../../benches/options.faultline", import.meta.url), "utf8");
const host = await start(0, process.argv[2]);
const browser = await chromium.launch({ executablePath: process.env.CHROME || undefined });

/** In the page: presses the tab, and returns both times in seconds. */
async function fill(tab) {
  const began = performance.now();
  const until = async (selector) => {
    while (!document.querySelector(selector)) await new Promise((done) => setTimeout(done, 20));
    return (performance.now() - began) / 1_000;
  };
  tab.click();
  return [await until("section.compare tbody td button"), await until("section.compare[data-status=done]")];
}

try {
  const times = [];
  while (times.length < ATTEMPTS) {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
    await page.goto(`${host.url}#${written(design)}&view=design`);
    await running(page);
    await page.waitForLoadState("networkidle");
    times.push(await page.getByRole("tab", { name: "Compare" }).evaluate(fill));
    await page.close();
  }
  const best = (index) => Math.min(...times.map((own) => own[index]));
  console.log(`ratio table/first-cell-to-half-a-second ${(best(0) / 0.5).toFixed(2)}`);
  console.log(`ratio table/all-cells-to-five-seconds ${(best(1) / 5).toFixed(2)}`);
} finally {
  await browser.close();
  await host.stop();
}
