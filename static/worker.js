// Starts the page's own program in a worker, with the module, the compiled binary and the compiled
// parts of the page, so that nothing is fetched or compiled again.
"use strict";

self.onmessage = async ({ data: { js, module, parts } }) => {
  self.onmessage = null;
  try {
    const program = await import(js);
    if (parts) Object.assign(program.compiled, parts);
    await program.default({ module_or_path: module });
  } catch {
    // The answer has no known form, so the page does without this worker.
    self.postMessage(null);
  }
};
