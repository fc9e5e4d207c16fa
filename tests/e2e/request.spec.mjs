// Following one request of a design: the panel Request in the tab Inspect.

import AxeBuilder from "./axe.mjs";
import { test, expect, open } from "./fixtures.mjs";
import { moment, seek, show, written } from "./page.mjs";

test.use({ unfolded: true });

/** While pay is slow, the retry charges again. */
const PAYMENTS = `faultline 3
title Payments
pattern design
load users every 200ms
  do api.order
service api
  on order: pay.charge
service pay workers=1
  on charge: fact charged; work 10ms
edge api -> pay timeout=100ms retries=1 backoff=none
promise charged at most once
at 1.1s input pay latency 150ms
until 3s
`;

const panel = (page) => page.locator(".request");
const button = (page, name) => panel(page).getByRole("button", { name, exact: true });
const spans = (page) => panel(page).getByRole("listitem");

async function follow(page, seconds) {
  await open(page, written(PAYMENTS));
  await seek(page, seconds);
  await show(page, "Request");
}

test("the request that broke a promise has a row for each attempt", { tag: "@main" }, async ({ page }) => {
  await follow(page, 2.5);
  await expect(button(page, "Violation")).toHaveAttribute("aria-pressed", "true");
  await expect(spans(page)).toHaveText([/users/, /api\.order/, /pay\.charge.*timeout.*fact charged/, /#2.*waited \d+ ms for a worker/]);
  await spans(page).last().getByRole("button").click();
  await expect.poll(async () => Math.round((await moment(page)).now / 100_000)).toBe(13);
});

test("the keyboard goes to the neighbours of a request", async ({ page }) => {
  await follow(page, 0.9);
  await expect(panel(page)).toContainText("succeeded in");
  const number = Number((await panel(page).locator(".which b").textContent()).match(/\d+/)[0]);
  await button(page, "Next request").press("Enter");
  await expect(panel(page)).toContainText(`Request ${number + 1} from users`);
  await expect(button(page, "Next request")).toBeFocused();
  await button(page, "Failed").press("Enter");
  await expect(panel(page).getByRole("status")).toHaveText("No request has failed so far.");
});

test("axe finds nothing in a waterfall", async ({ page }) => {
  await follow(page, 2.5);
  await expect(spans(page)).toHaveCount(4);
  const { violations } = await new AxeBuilder({ page }).include(".request").analyze();
  expect(violations).toEqual([]);
});
