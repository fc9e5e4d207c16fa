// axe, with its experimental rule that a control's name contains its visible label (WCAG 2.5.3).

import DefaultBuilder from "@axe-core/playwright";

const LABEL_IN_NAME = "label-content-name-mismatch";

export default class AxeBuilder extends DefaultBuilder {
  /** @param {{ page: import("@playwright/test").Page }} target */
  constructor(target) {
    super(target);
    this.options({ rules: { [LABEL_IN_NAME]: { enabled: true } } });
  }

  /**
   * Exempts SVG groups from that rule. axe joins all their texts without spaces, and even their tooltip, so it expects a name
   * like "n0followert 1". `platforms.spec.mjs` checks their labels.
   */
  async analyze() {
    const results = await super.analyze();
    for (const violation of results.violations.filter(({ id }) => id === LABEL_IN_NAME)) {
      violation.nodes = violation.nodes.filter(({ html }) => !html.startsWith("<g "));
    }
    return { ...results, violations: results.violations.filter(({ nodes }) => nodes.length > 0) };
  }
}
