// One visit to several gallery cards, with a real mouse. The tests of the page's core drag in every card.

import { expect, open, test } from "./fixtures.mjs";
import { drag, middle, openPattern, written } from "./page.mjs";

test.use({
	viewport: { width: 1366, height: 650 },
	contextOptions: { reducedMotion: "no-preference" },
});

/** The card, the node to drag, a node that stays, and what the headline has to say. */
const VISIT = [
	["load-balancer", "s1", "s0", /requests failed/],
	["replication", "n0", "n1", /acknowledged writes? (was|were) lost/],
	["circuit-breaker", "d0", "a0", /got a fallback/],
];

test("each card plays, and the invited drag shows its consequence", async ({
	page,
}) => {
	await open(page);
	const caption = page.getByRole("group", { name: "Caption" });
	const heal = page.getByRole("button", { name: "Heal", exact: true });

	for (const [id, node, other, consequence] of VISIT) {
		await openPattern(page, id);
		await expect(page).toHaveURL(new RegExp(`#${id}/live$`));
		await expect(page.locator(".app")).toHaveAttribute("data-state", "playing");
		await expect(caption).toContainText(/^Drag [\w ]+ away/);
		await expect(page.locator(".verdict.good")).toBeVisible();

		const stage = await page.locator("#stage").boundingBox();
		const before = await middle(page, other);
		await drag(page, node, { x: stage.x + 8, y: stage.y + 8 });
		await expect(page.locator(".verdict")).toContainText(consequence, {
			timeout: 20_000,
		});
		expect(await page.locator("#stage").boundingBox()).toEqual(stage);
		// A node that changes its role is drawn anew, and can be measured halfway.
		await expect
			.poll(() => middle(page, other))
			.toEqual({ x: expect.closeTo(before.x, 1), y: expect.closeTo(before.y, 1) });

		await drag(page, node, before);
		await expect(heal).toBeHidden();
	}
});

test("on a phone, the question and the invited button are in view", async ({ page }) => {
	await page.setViewportSize({ width: 390, height: 664 });
	await open(page, "redis-lock/live");
	const question = page.getByText("Can two workers hold one lock?");
	const invited = page.getByRole("button", { name: "Pause the holder" });
	await expect(question).toBeInViewport({ ratio: 1 });
	await expect(invited).toBeInViewport({ ratio: 1 });

	await invited.click();
	await expect(page.locator(".narration")).toContainText("stale write", { timeout: 20_000 });
	await question.click();
	await expect(page.locator("#title")).toBeFocused();
});

test("on a phone, a block that is dragged away comes into view", async ({ page }) => {
	await page.setViewportSize({ width: 390, height: 664 });
	await open(page, "payment/live&t=3s");
	await page.getByRole("button", { name: /^merchants/ }).focus();
	await page.keyboard.press("Shift+ArrowRight");
	await expect(page.locator("[data-node=merchants] .body")).toBeInViewport({ ratio: 1 });
});

test("a chip shows its fault, changes its length, and removes it", async ({ page }) => {
	const design = "load users open 20/s\n  do api.get\nservice api\n  on get: read db\nstore db\nedge api -> db timeout=100ms";
	await open(page, `${written(`faultline 5\npattern design\n${design}\nat 1s crash db\nuntil 6s\n`)}&t=5s`);
	const chips = page.getByRole("list", { name: "Faults of this run" }).getByRole("listitem");
	await expect(chips).toContainText(["db down since 1 s cause"]);

	await chips.getByRole("combobox").selectOption("2 s");
	await expect(chips).toContainText(["db down, 1 s to 3 s"]);

	await chips.getByRole("button", { name: /^Remove/ }).click();
	await expect(chips).toHaveCount(0);
	await expect(page.locator(".verdict.good")).toContainText("requests succeeded");
});
