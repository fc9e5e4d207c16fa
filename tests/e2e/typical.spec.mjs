// Is this run typical? Its charts show where most runs with other random numbers are, and the run that is the
// furthest from them can be opened.

import AxeBuilder from "./axe.mjs";
import { test, expect, open } from "./fixtures.mjs";
import { advanced, each, show, turnTo, written } from "./page.mjs";

test.use({ unfolded: true });

/** Clients that retry while their server restarts. */
const RETRY = "faultline 1\npattern retry\nseed k3f9\nat 1s crash s0\nat 1.5s restart s0\nuntil 4s\n";

const SHOP = `faultline 3
pattern design
load users open 40/s
  do server.ask
service server workers=2
  on ask: work 5..40ms
seed k3f9
until 4s
`;

const panel = (page) => page.getByRole("region", { name: "Many runs" });
const act = (page, name) => panel(page).getByRole("button", { name });
const charts = (page) => page.locator("svg.chart");
const bands = (page) => page.locator("svg.chart .bands path");

/** Compares the scenario with many runs, and waits for them. */
async function compare(page) {
  await act(page, "Compare with 100 runs").click();
  await expect(panel(page).getByRole("status")).toContainText("8 of 10 runs", { timeout: 60_000 });
}

test("charts show where most runs are, and open the furthest one", { tag: "@main" }, async ({ page }) => {
  await open(page, `${written(RETRY)}&t=2s`);
  await show(page, "Charts");
  await expect(bands(page)).toHaveCount(0);
  await compare(page);
  await expect.poll(() => page.workers().length, "workers that are left").toBe(0);
  for (const chart of await each(charts(page))) {
    await expect(chart.locator(".bands path").first()).toHaveAttribute("d", /^M/);
    await expect(chart).toHaveAttribute("aria-valuetext", /^2–[\d.]+ s: .*; most runs: /);
  }

  const queue = page.getByRole("region", { name: "Requests waiting at the server" });
  await expect(queue.locator(".rank")).toContainText(/^\d+ of 100 runs are closer to the median\./);
  await queue.getByRole("button", { name: "Open the furthest run" }).click();
  await expect(queue.locator(".rank")).toHaveText("No run is further from the median.");
  await expect(page.getByText("Unusual run").first()).toBeAttached();
  // They are runs of the same scenario.
  await expect(bands(page).first()).toBeAttached();
  await act(page, "Remove the bands").click();
  await expect(bands(page)).toHaveCount(0);
});

test("with the keyboard alone, the runs are started and stopped", async ({ page }) => {
  await open(page, written(RETRY.replace("until 4s", "until 60s")));
  await show(page, "Charts");
  await act(page, "Compare with 100 runs").focus();
  await page.keyboard.press("Enter");
  await expect(panel(page).getByRole("progressbar", { name: "Finished runs" })).toBeVisible();
  await expect(act(page, "Stop")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(act(page, "Compare with 100 runs")).toBeFocused();
  await expect(panel(page).getByRole("progressbar")).toHaveCount(0);
  await expect.poll(() => page.workers().length).toBe(0);
  await expect(bands(page)).toHaveCount(0);
});

test("after a change of a design, its runs are compared again", async ({ page }) => {
  await open(page, `${written(SHOP)}&t=2s`);
  await show(page, "Charts");
  await compare(page);
  const before = await bands(page).first().getAttribute("d");

  await turnTo(page, "Design");
  await advanced(page, "server");
  await page.getByRole("slider", { name: "workers" }).focus();
  await page.keyboard.press("ArrowLeft");
  await show(page, "Charts");
  await expect(bands(page)).toHaveCount(0);
  await expect(panel(page)).toContainText("The scenario has changed.");
  await compare(page);
  expect(await bands(page).first().getAttribute("d")).not.toBe(before);

  // The earlier bands are not kept, and the new ones belong to the changed design.
  await page.locator(".bar").getByRole("button", { name: /^Undo/ }).click();
  await expect(bands(page)).toHaveCount(0);
  await page.locator(".bar").getByRole("button", { name: /^Redo/ }).click();
  await expect(bands(page).first()).toBeAttached();
});

for (const colorScheme of ["light", "dark"]) {
  test.describe(colorScheme, () => {
    test.use({ colorScheme });

    test("axe finds nothing in charts with bands", async ({ page }) => {
      await open(page, `${written(RETRY)}&t=2s`);
      await show(page, "Charts");
      await compare(page);
      const { violations } = await new AxeBuilder({ page }).analyze();
      expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
    });
  });
}
