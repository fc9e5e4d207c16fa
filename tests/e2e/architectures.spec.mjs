// Architectures that their companies have described in public, built on the page by hand, and broken.

import { test, expect, open } from "./fixtures.mjs";
import { Person } from "./person.mjs";

test.use({ unfolded: true });

/** Somebody with a new design: users send one kind of request to a service, and the text is open. */
async function begin(page) {
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.press("Text");
  await expect(page.getByRole("textbox", { name: "Design", exact: true })).toBeFocused();
  await person.select("users");
  await person.write("Rate", "20");
  await person.press("Remove get");
  await person.select("api");
  await person.write("What it does", "on update: work 5ms");
  return person;
}

/** Breaks a promise, and notes what it took to get there. */
async function breaks(person, promise) {
  const built = `built with ${person}`;
  const steps = (await person.search(promise)).map((step) => step.replace(/\s+/g, " "));
  test.info().annotations.push({ type: "measured", description: `${built}; ${promise}: ${steps.join(", ")}` });
  return steps;
}

// J. Chew, N. Khisti, “Avoiding Double Payments in a Distributed Payments System”, Airbnb 2019: a payment is
// recorded before and after the call to the processor, and clients repeat requests.
test("payments at Airbnb: without a key, a repeated request pays twice", async ({ page }) => {
  test.slow();
  const person = await begin(page);
  await person.name("api", "payments");
  await person.add("Database", "Generic");
  await person.name("db", "ledger");
  await person.select("payments");
  await person.add("Service");
  await person.name("service", "processor");
  await person.write("What it does", "on charge: work 50ms; fact paid");
  await person.select("payments");
  await person.choose("Add a step", "write ledger");
  await person.select("users", "payments");
  await person.write("Timeout", "500ms");
  await person.write("Retries", "2");
  await person.add("Promise", "paid at most once");
  await expect(page.getByLabel("Design", { exact: true }).last()).toHaveValue(/write ledger; processor\.charge; write ledger/);
  const steps = await breaks(person, "A request is paid at most once");
  expect(steps.length).toBeLessThanOrEqual(4);
});

// “October 21 post-incident analysis”, GitHub 2018: a partition of 43 seconds made replicas on another coast primaries,
// which lacked the last writes.
test("databases at GitHub: a replica takes over without the last writes @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page);
  await person.name("api", "web");
  await person.write("What it does", "on push: work 5ms\non show: work 5ms");
  await person.add("Database", "Generic");
  await person.name("db", "metadata");
  await person.write("Replicas", "3");
  await person.press("Advanced");
  await person.choose("reads", "any");
  await person.select("web");
  await person.add("Queue", "Generic");
  await person.name("queue", "webhooks");
  await person.add("Service");
  await person.name("service", "delivery");
  await person.select("web");
  await person.write("What it does", "on push: write metadata; publish webhooks.sent\non show: read metadata");
  await person.select("web", "metadata");
  await person.write("Timeout", "300ms");
  await person.write("Retries", "5");
  await person.select("users");
  await person.write("What it does", "do web.push; work 1s; web.show");
  await person.add("Promise", "own writes are read from metadata");
  const steps = await breaks(person, "Each request reads its own writes from metadata");
  expect(steps.join()).toMatch(/crash|partition|cut|pause|clog|link|latency|slow/);
});

// S. Yadav and others, “Scaling Slack's Job Queue”, Slack 2017: jobs go through Kafka, and one relay for each topic
// takes them to Redis, from where workers get them.
test("the job queue at Slack: a job is done twice @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page);
  await person.name("api", "kafkagate");
  await person.add("Queue", "Generic");
  await person.name("queue", "kafka");
  await person.add("Service");
  await person.name("service", "relay");
  await person.write("Replicas", "2");
  await person.press("Advanced");
  await person.write("leader", "1s");
  await person.add("Queue", "Generic");
  await person.name("queue", "redis");
  await person.add("Service");
  await person.name("service", "worker");
  await person.choose("Add a step", "fact done");
  await person.add("Promise", "done at most once");
  const steps = await breaks(person, "A request is done at most once");
  expect(steps.length).toBeLessThanOrEqual(4);
});
