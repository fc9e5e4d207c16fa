// The page starts quickly and without errors on a strict host, and shows a message if it cannot.

import { readFile } from "node:fs/promises";
import { test, expect, open, running } from "./fixtures.mjs";
import { RAFT, write, written } from "./page.mjs";

test("the page starts under any path, without messages on its console", { tag: "@main" }, async ({ page }) => {
  const messages = [];
  page.on("console", (message) => messages.push(message.text()));
  await open(page);
  // The tests themselves forbid the service worker.
  expect(messages.filter((it) => !it.includes("Playwright"))).toEqual([]);
  await expect(page).toHaveTitle(/Faultline/);
  await expect(page.locator("#app > *").first()).toBeVisible();
  await expect(page.locator("#boot-message")).toBeHidden();
});

test("the page only needs its own files, and fetches none twice", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(new URL(request.url()).pathname));
  const started = Date.now();
  await open(page);
  const description = `running ${Date.now() - started} ms after navigation`;
  test.info().annotations.push({ type: "measured", description });
  await page.waitForLoadState("networkidle");
  expect(asked.toSorted()).toEqual([...new Set(asked)].toSorted());
});

test("the published page contains its policy, and headers for static hosts", async ({ page, host }) => {
  const answer = await page.request.get(host.url);
  const html = await answer.text();
  const policy = html.indexOf("Content-Security-Policy");
  expect(policy).toBeGreaterThan(0);
  expect(policy).toBeLessThan(html.indexOf("<link"));
  expect(html).not.toMatch(/<script(?![^>]*\ssrc=)/);
  expect(html).not.toMatch(/\sstyle=|<style/);
  // Browsers ignore this part of the policy in the page itself.
  expect(answer.headers()["content-security-policy"]).toMatch(/^default-src 'none'.*; frame-ancestors 'self'$/);
});

test.describe("if the page cannot run", () => {
  test.use({ tolerant: true });

  test("a missing binary gives one clear message", async ({ page }) => {
    await page.route("**/*.wasm", (route) => route.abort());
    await page.goto("./");
    await expect(page.locator("#boot-message")).toHaveText(/could not be loaded.*reload/);
  });

  /** Stops the page with the error of a panic in an event handler: it executes `unreachable`. */
  const panic = (page) => {
    const trap = [0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 96, 0, 0, 3, 2, 1, 0, 7, 5, 1, 1, 116, 0, 0]
      .concat([10, 5, 1, 3, 0, 0, 11]);
    return page.evaluate(async (bytes) => {
      const { instance } = await WebAssembly.instantiate(new Uint8Array(bytes));
      setTimeout(() => instance.exports.t(), 0);
    }, trap);
  };

  const crashed = (page) => page.getByRole("alertdialog", { name: "Faultline has crashed" });
  const notice = (page) => page.getByRole("alert").filter({ hasText: "made Faultline crash or hang" });
  const title = (page) => page.getByLabel("Title", { exact: true });
  const listed = (page) => page.locator("#recent li").filter({ hasText: "Made Faultline crash or hang" });

  const rename = async (page, text) => {
    await write(title(page), text);
    await page.keyboard.press("Enter");
  };

  const proceed = async (page) => {
    await Promise.all([page.waitForEvent("load"), page.getByRole("button", { name: "Continue" }).click()]);
    await running(page);
  };

  /**
   * A script for the start of a page. Once the program has announced a scenario with the title “Fatal”, it traps or
   * hangs when it next reads the clock, which it does before it saves.
   */
  const poison = (hangs) => {
    const now = Date.now;
    const isFatal = ([key, value]) => key.startsWith("faultline.busy.") && value.includes("title Fatal");
    Date.now = () => {
      if (!/boot\.js/.test(new Error().stack) && Object.entries(localStorage).some(isFatal)) {
        if (!hangs) throw new WebAssembly.RuntimeError("poisoned");
        console.log("hanging");
        for (;;);
      }
      return now();
    };
  };

  test("after a panic the scenario can be downloaded, and opened again", { tag: "@main" }, async ({ page }) => {
    await open(page, written(RAFT));
    await rename(page, "Changed");
    await panic(page);
    await expect(crashed(page)).toContainText("Your scenario is saved in this browser");
    await expect(crashed(page).getByRole("textbox")).toHaveValue(/^faultline 1\ntitle Changed\n/);
    await proceed(page);
    await expect(title(page)).not.toHaveValue("Changed");
    await notice(page).getByRole("button", { name: "Show" }).click();
    await expect(listed(page).getByRole("button", { name: "Download Changed" })).toBeVisible();
    await listed(page).getByTitle("Open").click();
    await expect(title(page)).toHaveValue("Changed");
    await page.reload();
    await running(page);
    await expect(title(page)).toHaveValue("Changed");
    await expect(notice(page)).toHaveCount(0);
  });

  test("an edit that panics is kept, and the page goes on from before it", { tag: "@chromium" }, async ({ page, context }) => {
    await context.grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.addInitScript(poison, false);
    await open(page, written(RAFT));
    await rename(page, "Fatal");
    await crashed(page).getByRole("button", { name: "Copy" }).click();
    await expect(crashed(page)).toContainText("Copied");
    const copied = await page.evaluate(() => navigator.clipboard.readText());
    expect(copied).toContain("title Fatal\n");
    const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Download" }).click()]);
    expect(await readFile(await file.path(), "utf8")).toBe(copied);
    await proceed(page);
    await expect(title(page)).toHaveValue("A test");
    await notice(page).getByRole("button", { name: "Show" }).click();
    await expect(listed(page)).toContainText("Fatal");
  });

  test("a link that hangs its tab is not run in the next one", { tag: "@chromium" }, async ({ page, context }) => {
    await context.addInitScript(poison, true);
    const link = written(RAFT.replace("A test", "Fatal"));
    await Promise.all([page.waitForEvent("console", (it) => it.text() === "hanging"), page.goto(`./#${link}`, { waitUntil: "commit" })]);
    await page.close();
    const next = await context.newPage();
    await open(next, link);
    await expect(next).not.toHaveURL(/Fatal/);
    await notice(next).getByRole("button", { name: "Show" }).click();
    await expect(listed(next)).toContainText("Fatal");
  });

  test("a tab that plays, or is reloaded while it plays, has not hung", async ({ page, context }) => {
    await open(page, written(RAFT));
    await page.getByRole("button", { name: "Play", exact: true }).click();
    const other = await context.newPage();
    await open(other, written(RAFT));
    await page.reload();
    await running(page);
    for (const tab of [page, other]) {
      await expect(title(tab)).toHaveValue("A test");
      await expect(notice(tab)).toHaveCount(0);
    }
  });
});

test("a script that gives something else than a text gets an error, and the page works on", async ({ page }) => {
  await open(page);
  const answers = await page.evaluate(() => {
    const ask = async (name, value) => window.faultline[name](value);
    const asked = ["digest", "link", "unlink"].flatMap((name) => [ask(name, 5), ask(name), ask(name, {})]);
    return Promise.all(asked.map((answer) => answer.catch((error) => error.message)));
  });
  expect(answers).toEqual(Array(9).fill("This function takes a text"));
  await expect(page.locator("#boot-message")).toBeHidden();
});
