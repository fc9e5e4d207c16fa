// What the recipient of a link sees first, on a laptop and on a phone, and the controls that are always in sight.

import AxeBuilder from "./axe.mjs";
import { expect, open, test } from "./fixtures.mjs";
import { choose, menu, moment, turnTo, written } from "./page.mjs";

const REPLY = written(`faultline 1
title Drag the cluster apart
pattern raft nodes=3
seed k3f9
at 0.5s note n1 Watch this one
at 1s crash n0
until 3s
branch Other from 2s
at 2.5s note - And here?
`);

const DESIGN = written(`faultline 3
pattern design
load guests open 20/s
  do menu.show
service menu
  on show: work 4ms
edge guests -> menu timeout=200ms
until 5s
`);

test("a note at another moment is announced, and its menu leads to it", async ({ page, context }) => {
  await open(page, "two-phase-commit/blocked&t=0.3s");
  await menu(page, "p1");
  await expect(page.locator(".verbs button")).toHaveText(["Crash", "Pause", "Isolate", "Inspect"]);
  await page.locator("#note").click();
  await page.locator(".box [autofocus]").fill("Why wait?");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/#1/);

  const recipient = await context.newPage();
  await open(recipient, `${new URL(page.url()).hash.slice(1)}&t=2s`);
  await choose(recipient, "1 note", "Why wait?");
  await expect(recipient.locator(".current > .sender-note")).toContainText("Why wait?");
});

test("the menu of a received run leads to a fault, a setting, or a note in another branch", async ({ page }) => {
  await open(page, REPLY);
  const contents = "2 changes, 2 notes";
  await choose(page, contents, "n0 crashes", (button) => button.press("Enter"));
  await expect.poll(async () => (await moment(page)).now).toBe(1e6);
  await choose(page, contents, "And here?");
  await expect(page.locator(".current > .sender-note")).toContainText("And here?");
  await choose(page, contents, "nodes: 5 → 3");
  await expect(page.getByRole("region", { name: "Parameters" })).toBeVisible();
});

test("a reply marks what it has added, and nothing that it has received", async ({ page, context }) => {
  await open(page, `${REPLY}&t=1.5s`);
  await menu(page, "n2");
  await page.getByRole("button", { name: "Crash", exact: true }).click();
  await page.getByRole("button", { name: "Reply" }).click();
  const link = await page.locator("#link").inputValue();

  const sender = await context.newPage();
  await open(sender, new URL(link).hash.slice(1));
  const news = sender.getByRole("group", { name: "New in this reply" }).getByRole("button");
  await expect(news).toHaveText(["n2 crashes"]);
});

test("the step buttons stop between the votes and the decision", async ({ page }) => {
  const commit = "faultline 1\npattern two-phase-commit request_every=0ms\nat 0s input c0 begin a b c\nuntil 10s\n";
  await open(page, `${written(commit)}&t=0.044s`);
  await page.getByRole("button", { name: /^Previous moment.*committing/ }).click();
  await page.getByRole("button", { name: /^Previous moment.*prepared/ }).click();
  await expect(page.locator('[data-state-name="Prepared"]')).toHaveCount(3);
  await expect(page.locator('[data-node="k0"]')).toHaveAttribute("data-state-name", "Collecting");
});

test("Raft's stories are grouped, and keys cross the groups", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Stories" }).press("ArrowUp");
  const groups = page.locator("#stories").getByRole("group");
  await expect(groups).toHaveCount(6);
  await expect(groups.getByRole("menuitem")).toHaveCount(32);
  await expect(groups.getByRole("menuitem").last()).toBeFocused();
  await expect(page.getByRole("group", { name: "Safety rules" })).toContainText("No joint consensus");
  const { violations } = await new AxeBuilder({ page }).include("#stories").analyze();
  expect(violations).toEqual([]);
});

test.describe("on what an iPhone leaves of its screen", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  for (const [name, address] of Object.entries({
    "the first visit": "",
    "a story": "raft/split-brain&t=1s",
    "a sandbox": "isolation/sandbox",
    "a reply": REPLY,
    "a design": DESIGN,
    "a wrong address": "raft/nope",
  })) {
    test(`${name} has headline, picture and caption above Play`, async ({ page }) => {
      await open(page, address);
      const errors = address === "raft/nope" ? [".banner"] : [];
      await expect(page.locator(".banner")).toHaveCount(errors.length);
      const bottom = await page.locator(".time").evaluate((time) => time.getBoundingClientRect().top);
      for (const selector of [".strip .verdict", "#stage", ".narration", ...errors]) {
        const part = page.locator(selector);
        await expect(part).toBeInViewport({ ratio: 0.99 });
        expect(await part.evaluate((shown) => shown.getBoundingClientRect().bottom)).toBeLessThanOrEqual(bottom + 1);
      }
    });
  }

  test("tabs show one picture at a time, and keep it while the run moves", async ({ page }) => {
    await open(page, "raft/split-brain&t=1s");
    const shown = page.locator("#stage, .mechanism, .machine").filter({ visible: true });
    await expect(shown).toHaveId("stage");
    await page.getByRole("radio", { name: "Figure" }).check();
    await expect(shown).toHaveClass("mechanism");
    await page.keyboard.press("ArrowRight");
    await expect(shown).toHaveClass("machine");
    await page.getByRole("button", { name: /^Play/ }).click();
    await expect.poll(async () => (await moment(page)).now).toBeGreaterThan(1e6);
    await expect(shown).toHaveClass("machine");
    await expect(shown).toBeInViewport({ ratio: 0.99 });
  });

  test("the tools appear on request, with letters that need no zoom", { tag: "@chromium" }, async ({ page }) => {
    await open(page, DESIGN);
    await turnTo(page, "Design");
    await expect(page.locator(".palette")).toBeHidden();
    await page.locator(".bar").getByRole("button", { name: "Edit", exact: true }).tap();
    await expect(page.locator(".palette")).toBeVisible();
    await page.getByRole("button", { name: "View", exact: true }).tap();
    await expect(page.locator(".palette")).toBeHidden();
    await turnTo(page, "Break");
    await page.keyboard.press("t");
    await expect(page.locator(".box [autofocus]")).toHaveCSS("font-size", "16px");
  });

  test("axe finds nothing in the bar of a reply", async ({ page }) => {
    await open(page, REPLY);
    const { violations } = await new AxeBuilder({ page }).include(".bar").analyze();
    expect(violations).toEqual([]);
  });
});
