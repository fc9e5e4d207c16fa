// How long the page takes to the findings of six blocks at 400 requests a second, on two workers, and with how much processor
// time and memory. It only prints numbers.
//
// `node findings.mjs [FILE]` measures the built page, with another design if one is given; `cargo xtask bench` compares the
// lines that begin with “ratio” with benches/ratios.toml.

import { readFile } from "node:fs/promises";
import { chromium } from "@playwright/test";
import { unfold } from "./fixtures.mjs";
import { turnTo, written } from "./page.mjs";
import { start } from "./server.mjs";

const design = await readFile(process.argv[2] ?? "../../benches/six-blocks.faultline", "utf8");
const host = await start();
const browser = await chromium.launch({ executablePath: process.env.CHROME || undefined });
try {
  // The run is paused, so that it does not compete with the workers.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  await page.addInitScript(unfold);
  await page.addInitScript(() => Object.defineProperty(navigator, "hardwareConcurrency", { value: 2 }));
  await page.goto(`${host.url}#${written(design)}`);
  await page.waitForFunction(() => window.faultline !== undefined && !document.querySelector("[aria-busy]"));
  await page.waitForLoadState("networkidle");

  const session = await browser.newBrowserCDPSession();
  const before = await renderer(session);
  const began = performance.now();
  await turnTo(page, "Compare");
  const review = page.locator('[aria-label="Review"][data-status="done"]');
  await review.waitFor({ timeout: 300_000 });
  const seconds = (performance.now() - began) / 1_000;
  const after = await renderer(session);

  console.log((await review.innerText()).split("\n").slice(0, 3).join(" "));
  console.log(`${seconds.toFixed(1)} s to the findings, and ${(after.cpuTime - before.cpuTime).toFixed(1)} CPU-seconds`);
  console.log(`ratio findings/6-blocks-to-ten-seconds ${(seconds / 10).toFixed(2)}`);

  // Only Linux keeps the peak of another process where a script can read it.
  if (process.platform === "linux") {
    const status = await readFile(`/proc/${after.id}/status`, "utf8");
    const megabytes = (Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) * 1_024) / 1e6;
    console.log(`at most ${megabytes.toFixed(0)} MB resident`);
    console.log(`ratio findings/memory-to-500-mb ${(megabytes / 500).toFixed(2)}`);
  }
} finally {
  await browser.close();
  await host.stop();
}

/**
 * The process of the page and its workers. The browser may keep an idle one in reserve.
 * @param {import("@playwright/test").CDPSession} session
 */
async function renderer(session) {
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  return renderers.reduce((busiest, other) => (other.cpuTime > busiest.cpuTime ? other : busiest));
}
