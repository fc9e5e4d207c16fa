// A file whose tests all run only in the soak can break unnoticed until a release.

import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, test } from "@playwright/test";

test("every file has a test that runs with every change @chromium", () => {
	const here = import.meta.dirname;
	const playwright = "node_modules/@playwright/test/cli.js";
	const listed = execFileSync(
		process.execPath,
		[playwright, "test", "--list", "--reporter=json"],
		{ cwd: here, env: { ...process.env, FAULTLINE_TIER: "test" } },
	);

	const covered = JSON.parse(listed).suites.map((suite) => suite.file);
	const files = readdirSync(here).filter((name) => name.endsWith(".spec.mjs"));
	expect(covered.sort()).toEqual(files.sort());
});
