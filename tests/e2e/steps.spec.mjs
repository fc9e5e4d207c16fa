// The folded timeline: the steps of a run, by mouse, by keyboard and on a phone.

import { expect, open, test } from "./fixtures.mjs";
import { choose, moment, written } from "./page.mjs";

const COMMIT = "faultline 1\npattern two-phase-commit request_every=0ms\nat 0s input c0 begin a b c\n";

test("a vote is dropped before the decision, by mouse", async ({ page }) => {
  await open(page, "two-phase-commit/sandbox");
  await page.getByRole("button", { name: /Begin/ }).first().click();
  await page.locator(".run-step", { hasText: "prepared" }).locator("path").first().click();
  await expect(page.locator('[data-node="k0"]')).toHaveAttribute("data-state-name", "Collecting");

  await page.locator("[data-message]:not([display])").last().click({ force: true });
  await page.getByRole("button", { name: "Drop", exact: true }).click();
  await expect(page.locator(".run-step.is-fault.is-current")).toContainText("to coordinator 0 is dropped");
});

test("a vote is dropped before the decision, by keyboard", async ({ page }) => {
  await open(page, `${written(`${COMMIT}until 10s\n`)}&t=0s`);
  for (const state of ["collecting", "prepared"]) {
    await page.locator(".step-track").press("ArrowRight");
    await expect(page.locator(".run-step.is-current")).toContainText(state);
  }
  await page.getByRole("button", { name: "Details" }).press("Enter");
  await page.getByRole("tab", { name: "Inspect" }).press("Enter");
  await page.getByRole("region", { name: "In flight" }).getByRole("listitem").getByRole("button").first().press("Enter");
  await page.getByRole("button", { name: "Drop", exact: true }).press("Enter");
  await expect(page.locator(".run-step.is-fault.is-current")).toContainText("to coordinator 0 is dropped");
});

test("a phone leads to each note", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page, `${written(`${COMMIT}at 1s note - Why?\nat 2s note - And here?\nuntil 10s\n`)}&t=0s`);
  for (const at of [1e6, 2e6, 1e6]) {
    await page.getByRole("button", { name: "2 notes" }).click();
    await expect.poll(async () => (await moment(page)).now).toBe(at);
  }
});

test("the marks of the timeline stay in place after a presentation, and after the lanes are folded", async ({ page }) => {
  await open(page, "fencing/late-write&t=1s");
  const lefts = () =>
    page.locator(".run-step, #playhead").evaluateAll((marks) =>
      marks.map((mark) => {
        const { x, width } = mark.getBoundingClientRect();
        return Math.round(x + width / 2);
      }),
    );
  await page.locator(".run-step").last().click();
  await expect(page.locator(".run-step").last()).toHaveClass(/is-current/);
  const before = await lefts();

  for (const lanes of [1, 0]) {
    await page.locator("#fold-timeline").click();
    await expect(page.locator("#passed")).toHaveCount(lanes);
  }
  await expect.poll(lefts).toEqual(before);

  await choose(page, "More", "Present");
  await expect(page.locator("#deck")).toBeVisible();
  for (const key of ["End", "Escape"]) await page.keyboard.press(key);
  await page.locator(".run-step").last().click();
  await expect.poll(lefts).toEqual(before);
});
