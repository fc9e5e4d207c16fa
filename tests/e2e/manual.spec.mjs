// The manual in the browser: its tutorials are followed to their last step, and its pictures are current.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect, open, running, test } from "./fixtures.mjs";
import { besideChange, choose, connect, drag, finished, log, middle, moment, servers, turnTo, written } from "./page.mjs";
import { Film, picture, showPointer } from "./pictures.mjs";

test.use({ actionTimeout: 60_000, viewport: { width: 1366, height: 650 } });

const { FAULTLINE = "../../target/debug/faultline" } = process.env;

const read = (path) => readFileSync(new URL(`../../docs/${path}`, import.meta.url), "utf8");
const caption = (page) => page.getByRole("group", { name: "Caption" });

/** A tutorial names the controls to press in bold. A test has to press all of them, in that order. */
class Tutorial {
  constructor(page, name) {
    this.page = page;
    const bold = read(`tutorials/${name}.md`).matchAll(/\*\*([^*]+)\*\*/g);
    this.remaining = [...bold].map(([, label]) => label.replace(/\s+/g, " "));
  }

  /** Ticks off the next step, and returns its name. */
  step(name) {
    expect(name, "the tutorial's next step").toBe(this.remaining.shift());
    return name;
  }

  async press(name, role = "button", within = this.page) {
    await within.getByRole(role, { name: this.step(name) }).first().click();
  }

  async turnTo(view) {
    await turnTo(this.page, this.step(view));
  }
}

/** Opens an address as somebody who has never used the page. */
async function receive(browser, address) {
  const recipient = await browser.newPage();
  await recipient.goto(address);
  await running(recipient);
  return recipient;
}

/** The link that the page has copied. */
async function copiedLink(page) {
  const clipboard = () => page.evaluate(() => navigator.clipboard.readText());
  await expect.poll(clipboard).toContain("#1");
  return clipboard();
}

test.beforeEach(({ context }) => context.grantPermissions(["clipboard-read", "clipboard-write"]));

test("tutorial: break Raft and share it", async ({ page, browser }) => {
  const tutorial = new Tutorial(page, "break-raft");
  await open(page, "raft/sandbox");
  await tutorial.press("Write x=1");
  await expect(caption(page)).toContainText("succeeded");
  await picture(page, "raft-write");

  const [leader] = await servers(page, "Leader");
  const [follower] = await servers(page, "Follower");
  await drag(page, leader, { x: 690, y: 150 });
  await drag(page, follower, await middle(page, leader));
  await tutorial.press("Write x=2");
  await expect(caption(page)).toContainText("“Write x=2” at the client succeeded");
  await expect.poll(() => servers(page, "Leader")).toHaveLength(2);
  await picture(page, "raft-partition");
  expect(await log(page, leader)).toContainEqual({ entry: "x2", committed: false });
  await expect(page.locator(".verdict.violated")).toHaveCount(0);

  await tutorial.press("What if");
  await expect(page.getByRole("row", { name: /Majority quorums/ })).toBeVisible();
  await page.keyboard.press("Escape");
  await tutorial.press("Try without it");
  const violation = /a committed log entry was lost/i;
  await expect(page.locator(".verdict.violated")).toContainText(violation);
  await picture(page, "raft-broken");

  await tutorial.press("Share");
  const link = await copiedLink(page);
  await picture(page, "share");
  const file = test.info().outputPath("raft.html");
  const [download] = await Promise.all([page.waitForEvent("download"), tutorial.press("Save HTML file")]);
  await download.saveAs(file);
  for (const address of [link, pathToFileURL(file).href]) {
    const recipient = await receive(browser, address);
    await expect(recipient.locator(".verdict.violated")).toContainText(violation);
    await expect.poll(() => moment(recipient)).toEqual(await moment(page));
    await recipient.close();
  }
  expect(tutorial.remaining).toEqual([]);
});

test("tutorial: draw a design, review it and fix it", async ({ page }) => {
  const tutorial = new Tutorial(page, "draw-a-design");
  // The reader comes from the first tutorial, so the page no longer welcomes them.
  await open(page, "raft/sandbox");
  await tutorial.press("More");
  await tutorial.press("New design", "menuitem");
  await tutorial.press("update 10%");
  await tutorial.press("Database", "button", page.getByRole("group", { name: "Palette" }));
  await tutorial.press("get 90%");
  await connect(page, "api", "db");
  await tutorial.press("write", "button", page.locator(".flow"));
  await tutorial.press("Read", "button", page.locator(".flow"));
  await expect(page.getByRole("listitem", { name: "Read db" })).toBeVisible();
  await picture(page, "design-steps");

  await tutorial.press("all", "button", page.getByRole("group", { name: "Requests" }));
  const database = page.locator('[data-node="db"] .body');
  await database.click();
  await page.getByRole("combobox", { name: tutorial.step("Product") }).selectOption({ label: "PostgreSQL" });
  await tutorial.press("More replicas");
  await tutorial.press("Automatic failover", "switch");
  await expect(page.getByRole("switch", { name: "Automatic failover" })).toBeChecked();
  await picture(page, "design");

  await tutorial.press("Close");
  await tutorial.press("Remove this promise");
  await page.getByRole("button", { name: "Add Promise" }).filter({ hasText: tutorial.step("+ Promise") }).click();
  await tutorial.press("acknowledged writes stay in db", "menuitem");

  await tutorial.turnTo("Break");
  await database.click();
  await tutorial.press("Crash", "button", page.getByRole("dialog", { name: "Block db" }));
  await expect(page.getByRole("list", { name: "Faults of this run" })).toContainText("db");
  await tutorial.press("Keep as a question");

  await tutorial.turnTo("Compare");
  const review = await finished(page, "Review");
  await tutorial.press("The review suggests 2 questions");
  const loss = "Acknowledged writes to db are lost";
  const findings = review.locator(".findings > li");
  await expect(findings).toContainText([loss, "A timeout is missing"]);
  await expect(findings).toContainText(["Fix:", "Fix:"], { timeout: 300_000 });
  await findings.last().scrollIntoViewIfNeeded();
  await picture(page, "compare-review");

  await tutorial.press(loss);
  await expect(page.getByRole("list", { name: "Sequence of the request" })).toContainText("acknowledged write lost", { timeout: 100_000 });
  // A worker finds the cause.
  await expect(page.getByText(/^Why it broke/)).toBeVisible({ timeout: 100_000 });
  await picture(page, "break");

  await tutorial.turnTo("Compare");
  await tutorial.press("Keep as an option", "button", findings.first());
  await tutorial.press("Keep as a question", "button", findings.last());
  const optionPromises = page.getByRole("row", { name: /^Promises kept/ }).getByRole("cell").nth(1);
  await expect(optionPromises).toContainText(/1 of 2.*recovers/, { timeout: 300_000 });

  await tutorial.press("Option: As drawn");
  await tutorial.press("Make the standby of db synchronous", "menuitem");
  await tutorial.turnTo("Design");
  await page.locator('[data-link="api-db"]').press("Enter");
  await expect(page.getByRole("dialog", { name: "Edge api to db" })).toBeFocused();
  await tutorial.press("Timeout", "textbox");
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.type("100ms");
  await page.keyboard.press("Enter");
  await tutorial.press("Close");
  await tutorial.turnTo("Compare");
  await expect(optionPromises).toHaveText(/2 of 2$/, { timeout: 300_000 });
  await expect(review).toContainText("has no open finding", { timeout: 300_000 });
  await picture(page, "compare-option");

  await tutorial.press("Option", "button", page.locator(".subject"));
  await tutorial.press("Make it the design", "menuitem");
  await tutorial.press("More");
  const [download] = await Promise.all([page.waitForEvent("download"), tutorial.press("Download .faultline", "menuitem")]);
  const saved = readFileSync(await download.path(), "utf8");
  expect(saved).toMatch(/^faultline 8\n.*\nstore db [^\n]*mode=sync.*\nedge api -> db timeout=100ms.*\nquestion /s);
  expect(tutorial.remaining).toEqual([]);
});

const FAILOVER = `faultline 1
title Drag the primary away
pattern replication mode=async clients=1 every=600ms
until 3s
`;

test("the animation shows a drag, its harm and the cause", async ({ page }) => {
  await open(page, `${written(FAILOVER)}&t=0.7s`);
  await expect(page.locator(".machine .transition").first()).toBeVisible();
  await showPointer(page);
  const film = new Film(page);

  const from = await middle(page, "n0");
  const to = { x: 690, y: 150 };
  await page.mouse.move(from.x, from.y);
  await film.shoot(1000);
  await page.mouse.down();
  const steps = 14;
  for (let step = 1; step <= steps; step++) {
    await page.mouse.move(from.x + ((to.x - from.x) * step) / steps, from.y + ((to.y - from.y) * step) / steps);
    await film.shoot(60);
  }
  await page.mouse.up();
  await page.evaluate(() => document.activeElement.blur());
  await film.shoot(700);

  const headline = page.locator(".verdict").first();
  let shotAt = 0;
  while (!/acknowledged writes? (was|were) lost/.test(await headline.textContent())) {
    await page.keyboard.press(".");
    const { now } = await moment(page);
    expect(now, "a write is lost before the end").toBeLessThan(3e6);
    if (now - shotAt < 12_000) continue;
    shotAt = now;
    await film.shoot(200);
  }
  await expect(headline).toContainText("acknowledged write was lost");
  await expect(caption(page)).toContainText(/a2 was acknowledged/i);
  await film.shoot(4000);
  // A viewer without animation shows only the first frame, so the loop begins with the result.
  film.frames.unshift(...film.frames.splice(-1));
  await film.finish("drag");
});

test("the pictures of the README's review are current", async ({ page }) => {
  const [, input] = /```faultline\n([^`]+)/.exec(read("../README.md"));
  const review = spawnSync(FAULTLINE, ["review", "-", "--html", "--no-engine"], { input });
  expect(review.status, String(review.stderr)).toBe(1);

  await page.setViewportSize({ width: 880, height: 950 });
  await page.setContent(String(review.stdout));
  await picture(page, "review-summary");

  await expect(page.locator("article").first()).toContainText("idempotency key");
  await page.getByRole("heading", { name: "Open findings" }).evaluate((heading) => scrollBy(0, heading.getBoundingClientRect().top - 24));
  await picture(page, "review-finding");
});

test("the pictures of the page and its gallery are current", async ({ page }) => {
  await open(page, "raft/minority-leader&t=1.91s");
  await expect(page.locator(".machine .transition").first()).toBeVisible();
  await picture(page, "page");

  await page.keyboard.press("g");
  await expect(page.locator('[data-pattern="raft"]')).toBeAttached();
  await picture(page, "gallery");
});

test("the picture of a comparison is current", async ({ page }) => {
  await open(page, "raft/split-brain&t=0.9s");
  await choose(page, "More", "Compare");
  await besideChange(page, "Majority quorums: on");
  await expect(page.locator(".half")).toHaveCount(2);
  await picture(page, "comparison");
});

test("the pictures of a design and of an import are current", async ({ page }) => {
  await open(page, "design/slow-dependency&t=6s");
  await expect.poll(async () => (await moment(page)).now).toBe(6e6);
  await expect(page.locator(".request:not([aria-busy]) select")).toContainText(/Request \d+/, { timeout: 100_000 });
  await picture(page, "diagram");

  const [, compose] = /```yaml\n([^`]+)/.exec(read("guides/import.md"));
  await page.locator("#open-file").setInputFiles({ name: "compose.yaml", mimeType: "", buffer: Buffer.from(compose) });
  await expect(page.getByRole("combobox", { name: "Kind of db", exact: true })).toBeVisible();
  await picture(page, "import");
});

test("guide: comparing options", async ({ page }) => {
  const [, design] = /```faultline\n([^`]+)/.exec(read("guides/options.md"));
  await open(page, written(design));
  await expect(await finished(page, "Checkout")).toContainText("charged twice");
  await finished(page, "Review");
  await picture(page, "compare");
});
