// The review of a design in Compare: its findings and what fixes them; and the capacity of a design.

import { spawnSync } from "node:child_process";
import AxeBuilder from "./axe.mjs";
import { test, expect, open } from "./fixtures.mjs";
import { choose, moment, turnTo, written } from "./page.mjs";

const PROGRAM = process.env.FAULTLINE ?? "../../target/debug/faultline";

const SOUND = `faultline 3
title Payments
pattern design
load users every 200ms
  do api.order
service api
  on order: pay.charge
service pay
  on charge: fact charged; work 10ms
edge users -> api timeout=2s
edge api -> pay timeout=100ms retries=1
promise charged at most once
until 3s
`;

/** While pay is slow, the retry charges again. */
const BROKEN = SOUND.replace("until", "at 1s input pay latency 150ms\nuntil");

const section = (page, name) => page.getByRole("region", { name, exact: true });
const table = (page) => section(page, "Review");
const capacity = (page) => section(page, "Capacity");
const measure = async (page) => {
  await choose(page, "More", "Capacity and search");
  await capacity(page).getByRole("button", { name: "Find the capacity" }).click();
  await done(capacity(page));
};
const done = (it) => expect(it).toHaveAttribute("data-status", "done", { timeout: 60_000 });
const verdict = (page) => page.locator(".strip .verdict");

async function review(page, text) {
  await open(page, written(text));
  await turnTo(page, "Compare");
}

test("a fix is kept as an option, compared, made the design and undone", { tag: "@main" }, async ({ page }) => {
  await review(page, BROKEN);
  await done(table(page));
  await expect(page.locator(".findings .fix").first()).toHaveAttribute("title", /eld in [\d,]+ of [\d,]+ runs/);
  await table(page).getByRole("button", { name: /^Keep as an option/ }).first().press("Enter");
  await expect(page.locator(":focus")).toHaveText("In the table");
  const cells = page.locator(".compare tbody tr").first().getByRole("cell");
  await expect(cells).toHaveText([/charged twice/, /^(?!.*charged twice)/]);
  await done(page.locator(".compare"));
  await expect(cells.last()).not.toContainText("charged twice");

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await page.getByRole("button", { name: "Make it the design" }).click();
  await expect(table(page)).toContainText("has no open finding");
  await page.getByRole("button", { name: /^Undo: / }).click();
  await expect(table(page)).toContainText(/(has|suggests) 1 (finding|question)/);
});

test("the capacity is that of the command line", async ({ page }) => {
  const native = spawnSync(PROGRAM, ["capacity", "-"], { input: SOUND, encoding: "utf8" });
  await open(page, written(SOUND));
  await measure(page);
  await expect(capacity(page).getByRole("heading")).toHaveText(native.stdout.split("\n")[0]);
  await expect(capacity(page).getByRole("img")).toContainText("goodput");
});

test("a finding of the command line opens its run, and is repaired from its card", async ({ page }) => {
  const native = spawnSync(PROGRAM, ["review", "-"], { input: SOUND, encoding: "utf8" });
  const title = native.stdout.match(/^1\. (.*)/m)[1].replaceAll("->", "→");
  await review(page, SOUND);
  await done(table(page));
  const card = page.locator(".findings > li").first();
  await expect(card).toContainText(title);

  await card.getByRole("button", { name: /^Show the run/ }).press("Enter");
  await expect(verdict(page)).toContainText("charged twice");
  expect((await moment(page)).now).toBeGreaterThan(0);
  await page.getByRole("button", { name: "Share this moment" }).click();
  await expect(page).toHaveURL(/&finding=/);
  await page.keyboard.press("Escape");

  await turnTo(page, "Compare");
  await expect(card.locator(".fix")).toContainText("idempotency key");
  await card.getByRole("button", { name: /^Keep as an option/ }).click();
  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await page.getByRole("button", { name: "Make it the design" }).click();
  await expect(table(page)).toContainText(`Resolved by the last edit: ${title}`);
  await expect(table(page)).toContainText("No findings");
});

test("a question is answered in one press", async ({ page }) => {
  const guessed = SOUND.replace("retries=1", "assumed=call").replace("charged at most once", "99% of users succeed");
  await review(page, guessed);
  await done(table(page));
  await expect(page.locator(".findings > li").first()).toContainText("pay may be a single point of failure too");
  await table(page).getByRole("button", { name: "Yes", exact: true }).press("Enter");
  await expect(table(page).getByRole("button", { name: /^The review/ })).toBeFocused();
  await done(table(page));
  await expect(page.locator(".findings.possible, .asked")).toHaveCount(0);
  await expect(page.locator(".findings")).toContainText("api and pay are single points of failure");
});

test("too little capacity is a finding without a run, and a fault has one", async ({ page }) => {
  await review(page, `faultline 3
pattern design
load users every 100ms
  do api.order
service api
  on order: try ads.get else skip; publish jobs.new
external ads
broker jobs
service worker replicas=2 workers=1
  on jobs.new: work 150ms
edge users -> api timeout=1s
edge api -> ads timeout=100ms
edge api -> jobs timeout=200ms
promise 99% of users succeed
`);
  await done(table(page));
  await measure(page);
  await turnTo(page, "Compare");
  const card = page.locator(".findings > li").last();
  await expect(card).toContainText("Too little capacity with worker0 down");
  await expect(card.getByRole("button")).toHaveText(["Accept", "Add a note"]);
  await expect(page.locator(".findings > li")).toHaveCount(2);
  await expect(table(page)).toContainText(/Rides out 5\ss .* ads.*Not checked: .* worker/);

  await table(page).getByRole("button", { name: /^Show the run: api/ }).click();
  await expect(page.getByRole("list", { name: "Faults of this run" })).toContainText("api");
});

test("keys change the traffic, and the slider has the capacity", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, written(SOUND));
  await choose(page, "More", "Charts");
  const slider = page.getByRole("slider", { name: "Traffic" });
  const reads = (text) => expect(slider).toHaveAttribute("aria-valuetext", text);
  for (const text of ["1.2× · 6/s", "1.5× · 7.5/s", "2× · 10/s"]) {
    await slider.press("ArrowRight");
    await reads(text);
  }
  await page.getByRole("button", { name: "Spike" }).press("Enter");
  await reads("6× · 30/s");
  await slider.press("Control+z");
  await reads("2× · 10/s");
  await page.getByRole("button", { name: "Find capacity" }).click();
  await expect(slider).toHaveAccessibleDescription(/^holds up to [\d,]+\/s$/, { timeout: 60_000 });
});

test("a long review can be stopped, and the search is still there", async ({ page }) => {
  await review(page, SOUND.replace("every 200ms", "open 1000/s").replace("until 3s", "until 1s"));
  await expect.poll(() => page.workers().length).toBeGreaterThan(0);
  const busy = page.workers();
  await table(page).getByRole("button", { name: "Stop" }).click();
  await expect(table(page)).toHaveAttribute("data-status", "stopped");
  await expect.poll(() => page.workers().filter((worker) => busy.includes(worker)).length).toBe(0);
  await expect(table(page).getByRole("button", { name: "Continue" })).toBeFocused();
  await choose(page, "More", "Capacity and search");
  await expect(page.getByRole("button", { name: "Search" })).toBeVisible();
});

test("axe finds nothing in a review", async ({ page }) => {
  await review(page, BROKEN);
  await done(table(page));
  await expect(page.locator(".findings .fix").first()).toBeVisible();
  expect((await new AxeBuilder({ page }).include(".suggestions").analyze()).violations).toEqual([]);
  await measure(page);
  expect((await new AxeBuilder({ page }).include(".capacity").include(".traffic-bar").analyze()).violations).toEqual([]);
});

test("a finding is accepted by keyboard, stays so after a reload, and is reopened", async ({ page }) => {
  const reason = 'We "refund" <b>it</b> # always';
  await review(page, SOUND);
  await done(table(page));
  const accept = page.getByRole("button", { name: /^Accept: Requests are charged twice/ });
  await accept.press("Enter");
  await page.getByLabel("Reason").press("Escape");
  await expect(accept).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByLabel("Reason")).toBeFocused();
  await page.keyboard.type(`${reason}\n`);
  await expect(table(page)).toContainText(/has no open finding.*1 accepted/);

  await page.reload();
  await turnTo(page, "Compare");
  await done(table(page));
  await page.getByText("1 accepted", { exact: true }).click();
  await expect(page.getByText(`Accepted: ${reason}`)).toBeVisible();
  await page.getByRole("button", { name: /^Reopen/ }).click();
  await expect(accept).toBeVisible();
});

test("a reload lists the findings before the review has been repeated", async ({ page }) => {
  await review(page, SOUND);
  await done(table(page));

  // The recalled list gives way to the new one within a second, so it is noted as it appears.
  await page.addInitScript(() => {
    new MutationObserver(() => {
      const text = document.querySelector("[aria-label=Review]")?.textContent ?? "";
      if (text.includes("These findings are from the review of")) window.recalled = text;
    }).observe(document, { childList: true, subtree: true, characterData: true });
  });
  await page.reload();
  await turnTo(page, "Compare");
  await done(table(page));
  expect(await page.evaluate(() => window.recalled)).toContain("Requests are charged twice");
});

test("text that is left in a finding's field becomes a note, and accepts nothing", async ({ page }) => {
  await review(page, SOUND);
  await done(table(page));
  const type = async (button, text) => {
    await page.getByRole("button", { name: new RegExp(`^${button}: Requests are charged twice`) }).click();
    await page.keyboard.type(text);
  };
  const notes = page.locator(".decisions").getByText(/^Note: /);

  await type("Accept", "Half a reason");
  await page.keyboard.press("Escape");
  await expect(notes).toHaveText([/Half a reason/]);
  await type("Add a note", "Clicked away");
  await page.locator("#title").click();
  await expect(notes).toHaveCount(2);
  await type("Add a note", "Signed");
  await page.getByLabel("Your name").click();
  await page.keyboard.type("Kim");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await type("Add a note", "Reloaded");
  await page.reload();
  await turnTo(page, "Compare");
  await done(table(page));
  await expect(notes).toHaveText([/Half a reason/, /Clicked away/, /Signed — Kim/, /Reloaded/]);
  await expect(page.getByText(/^Accepted: /)).toHaveCount(0);
});
