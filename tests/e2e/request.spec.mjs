// One request of a design as a sequence diagram, and the faults of its steps.

import AxeBuilder from "./axe.mjs";
import { test, expect, open } from "./fixtures.mjs";
import { moment, written } from "./page.mjs";

const CHECKOUT = `faultline 3
title Checkout
pattern design
load users every 200ms
  do api.order
service api
  on order: pay.charge; write orders
service pay
  on charge: fact charged; work 10ms
store orders replicas=2
edge api -> pay timeout=100ms retries=1 backoff=none
promise charged at most once
until 6s
`;
const SLOW = `${CHECKOUT}at 1.1s input pay latency 150ms\n`;

const card = (page) => page.getByRole("region", { name: "Request on the stage" });
const rows = (page) => card(page).getByRole("list", { name: "Sequence of the request" }).getByRole("listitem");
const row = (page, name) => rows(page).getByRole("button", { name });

test("a harmed request is shown, and its rows move the run", { tag: "@main" }, async ({ page }) => {
  await open(page, `${written(SLOW)}&view=break&t=2.5s`);
  await expect(rows(page)).toContainText(["order", "charge", "times out after 100 ms, and retries", "charge again", "charged twice"]);
  await row(page, /charge again/).click();
  await expect.poll(async () => Math.round((await moment(page)).now / 100_000)).toBe(13);
  await expect(row(page, /charged twice/)).toBeVisible();

  await card(page).getByRole("button", { name: "State machines" }).click();
  await expect(card(page).getByRole("img", { name: "States and transitions" })).toBeVisible();
});

test("in a low window, a long request scrolls to its harm, and no lifeline is cut", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await open(page, "ecommerce-order/live&t=1s");
  await page.getByRole("button", { name: "Lose responses" }).click();
  await page.getByRole("button", { name: "Try without it" }).click({ timeout: 30_000 });
  await expect(row(page, /paid twice/)).toBeInViewport({ ratio: 1, timeout: 30_000 });
  await expect(page.locator(".sequence .heads text").first()).toHaveText("customers");
  await expect(page.locator(".sequence .heads")).toBeInViewport({ ratio: 1 });
});

test("a marked arrow is broken with the keyboard, and becomes a chip", async ({ page }) => {
  await open(page, `${written(CHECKOUT)}&view=break&t=1s`);
  await row(page, /^2\. api to pay: charge\. A fault here: charged twice$/).press("Enter");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Tab");
  await expect(page.locator(":focus")).toHaveText("Lose the response: charged twice");
  await page.keyboard.press("Enter");

  await expect(page.getByText(/^Response of pay\.charge lost/).first()).toBeVisible();
  await expect(rows(page)).toContainText(["OK, lost", "charged twice"]);
  await expect(page.getByRole("button", { name: "Keep as a question" })).toBeVisible();
});

test("the dialog of the import shows the request beside its source", async ({ page }) => {
  await open(page, "");
  const text = "sequenceDiagram\n  actor User\n  User->>API: place order\n  API->>Payments: charge\n  Payments->>API: OK\n  API-->>User: done\n";
  await page.locator("#open-file").setInputFiles({ name: "order.mmd", mimeType: "", buffer: Buffer.from(text) });
  await expect(page.getByRole("region", { name: "Source" })).toContainText("Payments->>API: OK");
  await expect(page.getByRole("region", { name: "Resulting requests" })).toContainText("2. api to payments: charge");
});

test("axe finds nothing in the diagram or in the faults of a row", async ({ page }) => {
  await open(page, `${written(CHECKOUT)}&view=break&t=1s`);
  await row(page, /A fault here: charged twice/).click();
  await expect(card(page).getByRole("group", { name: "Break this step" })).toBeVisible();
  const { violations } = await new AxeBuilder({ page }).include(".request").analyze();
  expect(violations).toEqual([]);
});
