// `faultline open`: the program serves the page, and the page follows a file.
//
// `cargo xtask check-install` runs these tests with an installed program. It names that program's
// cache folder in FAULTLINE_CACHE, and the program then has to find the page by itself.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test as base, expect } from "@playwright/test";
import { running } from "./fixtures.mjs";
import { moment, RAFT, show, write, written } from "./page.mjs";
import { DIST } from "./server.mjs";

const { FAULTLINE = join(DIST, "../target/debug/faultline"), FAULTLINE_CACHE: CACHE } = process.env;

const test = base.extend({
  /** An empty folder outside the checkout. */
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  folder: async ({}, use) => {
    const folder = await mkdtemp(join(tmpdir(), "faultline-"));
    await use(folder);
    await rm(folder, { recursive: true });
  },

  /** Starts `faultline open` in that folder, which is also its whole search path. */
  start: async ({ folder }, use) => {
    const stops = [];
    await use(async (...args) => {
      const source = CACHE ? { XDG_CACHE_HOME: CACHE, LOCALAPPDATA: CACHE } : { FAULTLINE_PAGE: DIST };
      const env = { PATH: folder, HOME: folder, ...source };
      const child = spawn(FAULTLINE, ["open", "--port", "0", ...args], { cwd: folder, env });
      const closed = once(child, "close");
      const stop = () => {
        child.kill();
        return closed;
      };
      stops.push(stop);
      const program = { out: "", err: "", stop };
      child.stdout.on("data", (text) => {
        program.out += text;
      });
      child.stderr.on("data", (text) => {
        program.err += text;
      });
      await expect.poll(() => program.out || program.err).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/.*\n/);
      return Object.assign(program, { address: program.out.trim() });
    });
    await Promise.all(stops.map((stop) => stop()));
  },
});

/** Opens an address, and returns the list to which the page's errors are added. */
async function visit(page, address) {
  const errors = [];
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(address);
  await running(page);
  return errors;
}

const title = (page) => page.getByLabel("Title", { exact: true });
const titled = (text) => RAFT.replace("A test", text);

test("the program serves the page with its policy, and starts a browser", async ({ page, folder, start }) => {
  // Only on Linux does the launcher come from the search path, so that a script can stand in for it.
  await writeFile(join(folder, "xdg-open"), '#!/bin/sh\necho "$@" > launched\n', { mode: 0o755 });
  const isLinux = process.platform === "linux";
  const { address } = await start(...(isLinux ? [] : ["--no-browser"]));
  if (isLinux) await expect.poll(() => readFile(join(folder, "launched"), "utf8").catch(() => "")).toBe(`${address}\n`);
  const errors = await visit(page, address);
  await expect(page.locator("[data-node]").first()).toBeVisible();
  const headers = (await page.request.get(address)).headers();
  expect(headers["content-security-policy"]).toMatch(/^default-src 'none';.*frame-ancestors/);
  expect(errors).toEqual([]);
});

test("the program serves the manual, whose examples open although a file is watched", async ({ page, folder, start }) => {
  await writeFile(join(folder, "a.faultline"), RAFT);
  const { address } = await start("--no-browser", "a.faultline");
  await page.goto(new URL("manual/", address).href);
  await page.locator("main").getByRole("link", { name: "Guard a design" }).click();
  await page.getByRole("link", { name: "Open in Faultline" }).click();
  await expect(title(page)).toHaveValue("Checkout");
});

test("a link opens at its time", async ({ page, start }) => {
  const { address } = await start("--no-browser", `https://example.org/#${written(RAFT)}&t=1s`);
  const errors = await visit(page, address);
  await expect(title(page)).toHaveValue("A test");
  await expect.poll(async () => (await moment(page)).now).toBe(1_000_000);
  expect(errors).toEqual([]);
});

test("a draft outlasts a change of the file, and stays out of other scenarios", async ({ page, folder, start }) => {
  const design = (work) => `load users open 6/s\n  do web.show\nservice web\n  on show: work ${work}`;
  const scenario = (name, work) => `faultline 3\ntitle ${name}\npattern design\n${design(work)}\nuntil 2s\n`;
  const text = page.getByRole("textbox", { name: "Design", exact: true });
  const file = join(folder, "a.faultline");
  await writeFile(file, scenario("First", "3ms"));
  const errors = await visit(page, (await start("--no-browser", "a.faultline")).address);

  // An edit rewrites the address, from which a reload has to know the file.
  const before = page.url();
  await show(page, "Design");
  await text.fill(design("4ms"));
  await expect(page).not.toHaveURL(before);
  await page.reload();
  await running(page);
  await show(page, "Design");
  await text.fill(design("soon"));
  await writeFile(file, scenario("Second", "5ms"));
  await expect(page.locator("#design-status")).toContainText("another version of the file");
  await expect(text).toHaveValue(design("soon"));

  await page.evaluate((link) => location.assign(`#${link}`), written(scenario("Other", "6ms")));
  await expect(text).toHaveValue(design("6ms"));
  await page.getByText("Other drafts (1)").click();
  await expect(page.locator(".drafts pre")).toHaveText(design("soon"));

  await writeFile(file, scenario("Third", "7ms"));
  await expect(text).toHaveValue(design("soon"));
  await page.getByRole("button", { name: "Revert" }).click();
  await expect(text).toHaveValue(design("7ms"));
  expect(errors).toEqual([]);
});

test("the page follows a file, also through an error", async ({ page, folder, start }) => {
  const file = join(folder, "a.faultline");
  await writeFile(file, titled("First"));
  const program = await start("--no-browser", "a.faultline");
  const errors = await visit(page, program.address);
  await expect(title(page)).toHaveValue("First");

  // Many editors save by renaming.
  await writeFile(`${file}~`, titled("Second"));
  await rename(`${file}~`, file);
  await expect(title(page)).toHaveValue("Second");

  const banner = page.locator("#file-error");
  await writeFile(file, titled("Broken").replace("raft", "<b>raft</b>"));
  await expect(banner).toContainText(/^a\.faultline:3:\d+: .*<b>raft<\/b>/);
  await expect.poll(() => program.err).toContain(await banner.textContent());
  await expect(title(page)).toHaveValue("Second");

  await writeFile(file, titled("Third").replace("raft", "bully"));
  await expect(title(page)).toHaveValue("Third");
  await expect(banner).toBeHidden();

  // Reloading the tab keeps what was changed on the page.
  await write(title(page), "Mine");
  const before = page.url();
  await title(page).press("Enter");
  await expect(page).not.toHaveURL(before);
  await page.reload();
  await running(page);
  await expect(title(page)).toHaveValue("Mine");
  await writeFile(file, titled("Fourth"));
  await expect(title(page)).toHaveValue("Fourth");
  expect(errors).toEqual([]);

  await program.stop();
  await expect(banner).toContainText("no longer follows the file");
});

test("a file that is broken at the start is shown once it is repaired", async ({ page, folder, start }) => {
  const file = join(folder, "a.faultline");
  await writeFile(file, "faultline 1\npattern none\n");
  const errors = await visit(page, (await start("--no-browser", file)).address);
  await expect(page.locator("#file-error")).toContainText("a.faultline:2:");
  await writeFile(file, titled("Repaired"));
  await expect(title(page)).toHaveValue("Repaired");
  expect(errors).toEqual([]);
});
