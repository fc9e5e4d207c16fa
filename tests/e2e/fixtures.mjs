// The base of every browser test: the built page on a strict host. A test fails if the page writes
// an error to the console, violates its content security policy, or sends a request to another
// host.

import { test as base, expect } from "@playwright/test";
import { interceptDownloads } from "./downloads.mjs";
import { start } from "./server.mjs";

export { expect };

export const test = base.extend({
  /** Whether the test expects errors from the page. */
  tolerant: [false, { option: true }],

  /**
   * Whether the user wants to save data. The page then fetches patterns only when they are needed, which
   * would take a third of the time of most tests.
   */
  savesData: [true, { option: true }],

  /**
   * Whether the user has unfolded the side panel, the lanes and the legend on an earlier visit. A new visitor has
   * not, so the tests of the main flows leave this off.
   */
  unfolded: [false, { option: true }],

  /** The host of the page; one for a worker. */
  host: [
    async ({}, use) => {
      const host = await start();
      await use(host);
      await host.stop();
    },
    { scope: "worker" },
  ],

  baseURL: async ({ host }, use) => use(host.url),

  /** All errors of the page, as they happen. */
  complaints: async ({ context, contextOptions, browserName, host, savesData, unfolded, tolerant }, use) => {
    if (browserName === "firefox" && contextOptions.reducedMotion === "reduce") {
      await context.addInitScript(reduceMotion);
    }
    if (browserName === "firefox") await context.addInitScript(interceptDownloads);
    await context.addInitScript((saveData) => {
      Object.defineProperty(navigator, "connection", { value: { saveData }, configurable: true });
    }, savesData);
    if (unfolded) await context.addInitScript(unfold);
    const complaints = [];
    watch(context, new URL(host.url).origin, complaints);
    await use(complaints);
    if (!tolerant) expect(complaints, "what the page complains about").toEqual([]);
  },

  /** The page of the test, which is not open yet. */
  page: async ({ page, complaints }, use) => {
    void complaints;
    await use(page);
  },
});

/** Opens the page, optionally with a link, and waits until it runs. */
export async function open(page, fragment = "") {
  await page.goto(`./${fragment && `#${fragment}`}`);
  await running(page);
}

/** Waits until the page runs. */
export async function running(page) {
  await page.waitForFunction(() => {
    const styles = [...document.querySelectorAll("link[rel=stylesheet]")];
    return window.faultline && styles.every((it) => it.sheet) && !document.querySelector("#starting, [aria-busy]");
  });
}

/**
 * Records errors of the page and requests to other hosts. Violations of the policy are on the
 * console.
 */
function watch(context, origin, complaints) {
  context.on("console", (message) => {
    if (message.type() === "error") complaints.push(`console: ${message.text()}`);
  });
  context.on("weberror", (error) => complaints.push(`error: ${error.error().message}`));
  context.on("request", (request) => {
    const url = new URL(request.url());
    const local = url.origin === origin || ["data:", "blob:"].includes(url.protocol);
    if (!local) complaints.push(`request to another host: ${url}`);
  });
}

/** Stores the settings of an unfolded page, unless the test has stored others. */
export function unfold() {
  if (!location.protocol.startsWith("http") || window !== top) return;
  localStorage["faultline.panels"] ??= "watch properties state-machine events";
  localStorage["faultline.strip"] ??= "lanes 45";
  localStorage["faultline.legend"] ??= "open";
}

/** Sets the preference for reduced motion, which Firefox's protocol does not support. */
function reduceMotion() {
  const ask = window.matchMedia.bind(window);
  window.matchMedia = (query) =>
    query.includes("prefers-reduced-motion: reduce") ? ask("all") : ask(query);
}
