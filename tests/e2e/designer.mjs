// A person who works in the views of a design.

import { expect } from "./fixtures.mjs";
import { Person } from "./person.mjs";

export class Designer extends Person {
  /** Adds a kind of block, or a promise. */
  async add(kind, promise) {
    await this.press(`Add ${kind}`);
    if (promise) await this.press(promise, "menuitem");
  }

  /** Presses a block that the open form does not cover. */
  async point(block) {
    this.gestures += 1;
    await this.page.locator(`[data-node="${block}"] .body`).click();
    await expect(this.page.getByRole("dialog", { name: `Block ${block}` })).toBeVisible();
  }

  async search(promise) {
    await this.press("More");
    await this.press("Capacity and search", "menuitem");
    return super.search(promise);
  }
}
