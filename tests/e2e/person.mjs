// Somebody who builds a design with mouse and keyboard, and whose gestures are counted.

import { expect } from "./fixtures.mjs";
import { connect } from "./page.mjs";

export class Person {
  /** Presses, choices and typed texts. */
  gestures = 0;
  /** Typed characters. */
  characters = 0;
  began = Date.now();

  constructor(page) {
    this.page = page;
  }

  async press(name, role = "button", within = this.page) {
    this.gestures += 1;
    await within.getByRole(role, { name, exact: true }).click();
  }

  /** Presses a block on the stage, or the link between two. */
  async select(from, to = from) {
    this.gestures += 1;
    const popover = (name) => this.page.getByRole("dialog", { name });
    // Closing one that may be in the way counts too.
    if (await popover(/^(Block|Edge) /).count()) await this.press("Close");
    if (from === to) await this.page.locator(`[data-node="${from}"] .body`).click();
    else await this.page.locator(`[data-link="${from}-${to}"]`).press("Enter");
    await expect(popover(from === to ? `Block ${from}` : `Edge ${from} to ${to}`)).toBeVisible();
  }

  /** Drags a call from one block to another. */
  async connect(from, to) {
    this.gestures += 1;
    await connect(this.page, from, to);
    await expect(this.page.locator(`[data-link="${from}-${to}"]`)).toBeAttached();
  }

  async type(text) {
    this.gestures += 1;
    this.characters += text.length;
    await this.page.keyboard.type(text);
  }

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

  /** Selects a block, and gives it another name. */
  async name(block, name) {
    await this.select(block);
    await this.write("Name", name);
    await expect(this.page.locator(`[data-node^="${name}"]`).first()).toBeVisible();
  }

  /** Leaves a new design one request, which gets a name and stays chosen. */
  async only(request) {
    await this.press("get 90%");
    await this.press("Remove this request");
    await this.press("update");
    await this.write("Name of the request", request);
  }

  /** What a block does for the chosen request. */
  handler(block) {
    return this.page.getByRole("group", { name: `What ${block} does` });
  }

  /** The titles of a block's steps. */
  steps(block) {
    return this.handler(block).locator(".step-head b");
  }

  /** The card of the first step with a title. */
  step(title) {
    return this.page.getByRole("listitem", { name: title, exact: true }).first();
  }

  async addStep(block, step) {
    await this.press("Add Step", "button", this.handler(block));
    await this.press(step, "button", this.handler(block));
    await expect(this.page.locator(":focus")).toHaveAccessibleName("Options");
  }

  /** Opens an option of a step: by its chip, or else from the list of unused ones. */
  async option(title, option) {
    const step = this.step(title);
    const name = new RegExp(`^${option}(:|$)`);
    await expect(step).toBeVisible();
    if (!(await step.getByRole("button", { name }).count())) await this.press("Options", "button", step);
    await this.press(name, "button", step);
  }

  /** Types the value of a step's option. */
  async enter(title, option, text) {
    await this.option(title, option);
    await expect(this.step(title).getByRole("textbox", { name: option })).toBeFocused();
    await this.type(`${text}\n`);
  }

  /** Picks the value of a step's option. */
  async pick(title, option, choice) {
    await this.option(title, option);
    await this.press(choice, "button", this.step(title));
  }

  async choose(list, value) {
    this.gestures += 1;
    await this.page.getByLabel(list, { exact: true }).selectOption(value);
  }

  /** Replaces what a field says. */
  async write(field, text) {
    this.gestures += 1;
    await this.page.getByLabel(field, { exact: true }).last().click();
    await this.page.keyboard.press("ControlOrMeta+A");
    await this.type(text);
    await this.page.keyboard.press("Tab");
  }

  /** Lets the page break a promise, and returns the steps of the smallest scenario that does. */
  async search(promise) {
    await this.press("More");
    await this.press("Capacity and search", "menuitem");
    await this.choose("Looking for", { label: promise });
    await this.press("Search");
    const search = this.page.locator("[data-search]");
    await expect(search).toHaveAttribute("data-search", "broken", { timeout: 120_000 });
    return this.page.getByRole("list", { name: "Steps" }).getByRole("listitem").allInnerTexts();
  }

  /** What it took. */
  toString() {
    const seconds = Math.round((Date.now() - this.began) / 1_000);
    return `${this.gestures} gestures, ${this.characters} characters, ${seconds} s`;
  }
}
