// Architectures that their companies have described in public, built on the page by hand, and broken.

import { Person } from "./person.mjs";
import { test, expect, open } from "./fixtures.mjs";

test.use({ unfolded: true });

/** Somebody with a new design: users send one kind of request to a service, and its steps are listed. */
async function begin(page, request) {
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.select("users");
  await person.write("Rate", "20");
  await person.only(request);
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
  const person = await begin(page, "pay");
  await person.name("api", "payments");
  await person.add("Database");
  await person.name("db", "ledger");
  await person.select("payments");
  await person.add("Service");
  await person.name("service", "processor");
  await person.enter("Call processor.ask", "Operation", "charge");
  await person.enter("Call processor.charge", "Effect", "paid");
  await person.addStep("payments", "Write to ledger");
  await person.select("users", "payments");
  await person.write("Timeout", "500ms");
  await person.write("Retries", "2");
  await person.add("Promise", "paid at most once");
  await person.press("Text");
  await expect(page.getByLabel("Design", { exact: true }).last()).toHaveValue(/write ledger; processor\.charge; write ledger/);
  const steps = await breaks(person, "A request is paid at most once");
  expect(steps.length).toBeLessThanOrEqual(4);
});

// “October 21 post-incident analysis”, GitHub 2018: a partition of 43 seconds made replicas on another coast primaries,
// which lacked the last writes.
test("databases at GitHub: a replica takes over without the last writes @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page, "push");
  await person.name("api", "web");
  await person.add("Database");
  await person.name("db", "metadata");
  await person.write("Replicas", "3");
  await person.press("Advanced");
  await person.choose("reads", "any");
  await person.select("web");
  await person.add("Queue");
  await person.name("queue", "webhooks");
  await person.add("Service");
  await person.name("service", "delivery");
  await person.select("web", "metadata");
  await person.write("Timeout", "300ms");
  await person.write("Retries", "5");
  await person.addStep("web", "Wait");
  await person.enter("Wait", "Time", "200");
  await person.addStep("web", "Read metadata");
  await person.add("Promise", "own writes are read from metadata");
  const steps = await breaks(person, "Each request reads its own writes from metadata");
  expect(steps.join()).toMatch(/crash|partition|cut|pause|clog|link|latency|slow/);
});

// S. Yadav and others, “Scaling Slack's Job Queue”, Slack 2017: jobs go through Kafka, and one relay for each topic
// takes them to Redis, from where workers get them.
test("the job queue at Slack: a job is done twice @soak", async ({ page }) => {
  test.slow();
  const person = await begin(page, "enqueue");
  await person.name("api", "kafkagate");
  await person.add("Queue");
  await person.name("queue", "kafka");
  await person.add("Service");
  await person.name("service", "relay");
  await person.write("Replicas", "2");
  await person.press("Advanced");
  await person.write("leader", "1s");
  await person.add("Queue");
  await person.name("queue", "redis");
  await person.add("Service");
  await person.name("service", "worker");
  await person.addStep("worker", "Effect");
  await person.add("Promise", "done at most once");
  const steps = await breaks(person, "A request is done at most once");
  expect(steps.length).toBeLessThanOrEqual(4);
});
