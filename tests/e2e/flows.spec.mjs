// Three ordinary systems go from a blank canvas to the document of their review, without the text.

import { Person } from "./person.mjs";
import { downloaded } from "./downloads.mjs";
import { expect, open, test } from "./fixtures.mjs";
import { finished } from "./page.mjs";

test.use({ viewport: { width: 1366, height: 650 } });

/** A new design with names, whose only request is chosen. */
async function begin(page, { load, service, request }) {
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.name("users", load);
  await person.write("Rate", "10");
  await person.name("api", service);
  await person.only(request);
  return person;
}

/** Makes the fix of one finding the design, accepts another, and returns the review's document. */
async function handOver(person, { fixed, accepted, reason }) {
  const { page } = person;
  const finding = (title) => page.locator(".findings > li").filter({ hasText: title });
  const drawn = `${person}`;

  await person.press("Compare", "tab");
  await finished(page, "Review");
  const fix = finding(fixed).first().getByRole("paragraph").filter({ hasText: /^Fix:/ });
  await expect(fix).toBeVisible({ timeout: 300_000 });
  await person.press(/^Keep as an option/, "button", fix);
  await person.press("Edit");
  await person.press("Make it the design");
  await person.press("Done");
  await expect(page.getByText(/^Resolved/).filter({ hasText: fixed })).toBeVisible({ timeout: 300_000 });
  await finished(page, "Review");

  await person.press(/^Accept/, "button", finding(accepted).first());
  await expect(page.getByLabel("Reason")).toBeFocused();
  await person.type(`${reason}\n`);
  await expect(page.getByRole("region", { name: "Review", exact: true })).toContainText("1 accepted");

  await person.press("Share this moment");
  await person.press("Review", "tab");
  await expect(page.getByRole("button", { name: "Save review" })).toBeEnabled({ timeout: 300_000 });
  const { bytes } = await downloaded(page, () => person.press("Save review"));
  test.info().annotations.push({ type: "measured", description: `drawn with ${drawn}; in all ${person}` });

  const context = await page.context().browser().newContext({ javaScriptEnabled: false });
  const reader = await context.newPage();
  await reader.setContent(bytes.toString());
  await expect(reader.locator("article").filter({ hasText: `Accepted: ${reason}` })).toContainText(accepted);
  await expect(reader.getByRole("heading", { name: fixed })).toHaveCount(0);
  const words = await reader.locator("body").innerText();
  await context.close();
  return words;
}

test("ticket booking must not charge twice", async ({ page }) => {
  const person = await begin(page, { load: "fans", service: "booking", request: "buy" });
  await person.enter("Work", "Time", "20");
  await person.add("Database");
  await person.add("External");
  await person.name("db", "seats");
  await person.choose("Product", "PostgreSQL");
  await person.name("partner", "cards");
  await person.pick("Write to seats", "Lock", "Lock the row first");
  await person.enter("Call cards.ask", "Operation", "charge");
  await person.enter("Call cards.charge", "Timeout", "500");
  await person.enter("Call cards.charge", "Retries", "2");
  await person.enter("Call cards.charge", "Effect", "charged");
  await person.press("Promise: at most once");
  await expect(person.steps("booking")).toHaveText(["Work", "Lock a row of seats", "Write to seats", "Call cards.charge"]);

  const review = { fixed: /charged (twice|more than once)/, accepted: /single points? of failure/, reason: "Until the launch" };
  expect(await handOver(person, review)).toContain("charged at most once");
});

test("payments reach webhooks through an outbox @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page, { load: "merchants", service: "payments", request: "pay" });
  await person.add("Database");
  await person.add("Queue");
  await person.name("db", "ledger");
  await person.choose("Product", "PostgreSQL");
  await person.name("queue", "events");
  await person.choose("Product", "Kafka");
  await person.add("Service");
  await person.name("service", "webhooks");
  await person.add("External");
  await person.name("partner", "shop");
  await person.enter("Publish sent to events", "Event", "settled");
  await person.pick("Publish settled to events", "Outbox", "Through the outbox of ledger");
  await person.enter("Write to ledger", "Effect", "paid");
  await person.enter("Call shop.ask", "Operation", "notify");
  await person.enter("Call shop.notify", "Effect", "notified");
  await person.press("Promise: at most once");
  await person.pick("Call shop.notify", "Effect", "Promise: follows paid");
  await person.write("Promise", "paid => notified within 60s");
  await expect(person.step("Write to ledger")).toContainText("outbox to events");
  await expect(person.steps("webhooks")).toHaveText(["Work", "Call shop.notify"]);

  const review = { fixed: /notified (twice|more than once)/, accepted: /single points? of failure/, reason: "Merchants retry" };
  expect(await handOver(person, review)).toContain("notified at most once");
});

test("a gateway falls back from a rate-limited provider @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page, { load: "apps", service: "gateway", request: "complete" });
  await person.add("External");
  await person.name("partner", "provider");
  await person.write("Latency", "200");
  await person.write("Rate limit", "8");
  await person.add("External");
  await person.name("partner", "backup");
  await person.pick("Call provider.ask", "Fallback", "Call backup");
  await expect(person.steps("gateway")).toHaveText(["Work", "Call provider.ask"]);
  await expect(page.locator("#stage")).toContainText("if provider fails");

  const review = { fixed: /timeout is missing/, accepted: /single points? of failure/, reason: "Internal beta" };
  expect(await handOver(person, review)).toContain("backup");
});
