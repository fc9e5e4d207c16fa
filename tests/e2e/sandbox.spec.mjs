// The row below the stage: requests, traffic, settings and safeguards, and the consoles of isolation. The unit tests of
// the page's core press every button of every pattern.

import AxeBuilder from "./axe.mjs";
import { expect, open, running, test } from "./fixtures.mjs";
import { drag, menu, middle, moment } from "./page.mjs";

const button = (page, name) => page.locator(".sandbox").getByRole("button", { name });
const caption = (page) => page.getByRole("group", { name: "Caption" });
const steps = (page) => page.locator(".transcript li");

/** Types a statement into the console of a client. */
async function run(page, client, statement) {
  const field = page.getByLabel(`Statement of client ${client}`);
  await field.fill(statement);
  await field.press("Enter");
}

test("a request runs until it is answered or blocked", { tag: "@main" }, async ({ page }) => {
  await open(page, "raft/sandbox");

  await button(page, "Write x=1").click();
  await expect(caption(page)).toContainText("“Write x=1” at the client succeeded");
  await button(page, "Edit the requests").click();
  const form = page.getByRole("form", { name: "Read x" });
  await form.getByLabel("Node").selectOption("n1");
  await form.getByLabel("Request").press("Enter");
  await expect(caption(page)).toContainText("“Read x” at n1 returned 1");
  await expect(button(page, "Read x n1")).toBeVisible();

  await button(page, "Settings").click();
  await page.locator(".sandbox").getByLabel("Servers").selectOption("3");
  await expect(page.locator('[data-node^="n"]')).toHaveCount(3);
  await page.getByRole("switch", { name: "Majority quorums" }).click();
  await page.keyboard.press("Escape");
  await expect(button(page, "1 safeguard off")).toBeFocused();
  await page.keyboard.press("Control+z");
  await page.keyboard.press("Control+z");
  await expect(page.locator(".sandbox").getByLabel("Servers")).toHaveValue("5");

  await menu(page, "c0");
  await page.getByRole("button", { name: "Isolate" }).click();
  await button(page, "Write x=2").click();
  await expect(caption(page)).toContainText("“Write x=2” at the client waits for a response");

  await page.reload();
  await running(page);
  await expect(button(page, "Write x=3")).toBeVisible();
});

test("a lost record leads the headline, also on a phone", async ({ page }) => {
  await open(page, "kafka/sandbox");
  await button(page, "Settings").click();
  await page.locator(".sandbox").getByRole("combobox").first().selectOption("1");
  await page.keyboard.press("Escape");
  const stage = await page.locator("#stage").boundingBox();
  await drag(page, "b0", { x: stage.x + 30, y: stage.y + stage.height - 40 });
  await expect(page.locator(".network-tools .heal")).toBeEnabled();
  await drag(page, "p0", await middle(page, "b0"));
  await button(page, "Send").click();
  await page.locator("#stage").focus();
  await page.keyboard.press("End");

  const headline = page.locator(".verdict.violated");
  await expect(headline.locator("strong")).toContainText("1 acknowledged record was lost");
  await expect(headline).toContainText(/acknowledged records? (was|were) lost/);
  await expect(page.getByRole("region", { name: "In words" })).toContainText("1 acknowledged record was lost");

  await page.setViewportSize({ width: 390, height: 664 });
  // In Firefox, the font's box reaches a blank pixel beyond the line on each side.
  await expect(headline.locator("strong")).toBeInViewport({ ratio: 0.85 });
});

test("the traffic of a live run changes its pace, stops, and is part of the link", async ({ page }) => {
  await open(page, "isolation/live");
  await expect(page.locator(".consoles")).toHaveCount(0);
  await button(page, "Traffic: on").click();
  await page.getByLabel("Deadline").selectOption("2s");
  await page.reload();
  await running(page);
  await button(page, "Traffic: on").click();
  await expect(page.getByLabel("Deadline")).toHaveValue("2s");

  await page.getByRole("switch", { name: "Steady traffic" }).click();
  await page.keyboard.press("Escape");
  await expect(button(page, "Traffic: off")).toBeFocused();
  await expect(page.locator(".consoles")).toBeVisible();
});

test("two consoles interleave their transactions", async ({ page }) => {
  await open(page, "isolation/sandbox");
  await run(page, 0, "get x");
  await run(page, 1, "get x;");
  await run(page, 0, "put x=11");
  await run(page, 1, "put x=12");
  await expect(steps(page).last()).toHaveText("client 1: put x=12 blocked");

  await page.getByRole("form", { name: "Console of client 0" }).getByRole("button", { name: "Commit" }).click();
  await expect(steps(page).last()).toHaveText("client 1: put x=12 resumed: x=12");
  await run(page, 1, "comit");
  await expect(page.getByText(/“comit” is not a statement/)).toBeVisible();
  await expect(page.getByLabel("Statement of client 1")).toHaveValue("comit");
  await run(page, 1, "commit");
  await expect(caption(page)).toContainText("Lost update");
  await expect(page.getByLabel("Statement of client 1")).toHaveValue("");
});

test.describe("with motion", () => {
  test.use({ contextOptions: { reducedMotion: "no-preference" } });

  test("a request plays, and then the run pauses again", async ({ page }) => {
    await open(page, "quorum/sandbox");
    await button(page, "Write x=1").click();
    await expect(caption(page)).toContainText("“Write x=1” at client 0 succeeded");
    await expect.poll(async () => (await moment(page)).state).toBe("paused");
    expect((await moment(page)).now).toBeLessThan(200_000);
  });
});

test("axe finds nothing in a sandbox", async ({ page }) => {
  await open(page, "isolation/sandbox");
  await run(page, 0, "put x=1");
  await run(page, 1, "put x=2");
  await button(page, "Settings").click();
  const { violations } = await new AxeBuilder({ page }).include(".sandbox").include(".consoles").analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
});
