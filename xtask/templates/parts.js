// The compiled parts of the program by file name. The page passes them to its workers.
export const compiled = {};
import.meta.parts = compiled;

// Does something once for each file. If it fails, it can be tried again.
const once = (work) => {
  const begun = {};
  return (file) =>
    (begun[file] ??= work(file).catch((error) => {
      delete begun[file];
      throw error;
    }));
};

const fetched = async (file) => {
  const answer = await fetch(new URL(`parts/${file}`, import.meta.url));
  if (!answer.ok) throw new Error(`${file} is not there: ${answer.status}.`);
  return WebAssembly.compile(await answer.arrayBuffer());
};

// Fetches and compiles a part. This works before the main file has arrived.
export const compilePart = once(async (file) => (compiled[file] ??= await fetched(file)));

const linkPart = once((file) => WebAssembly.instantiate(compiled[file], { __wasm_split: wasm }));

// Links parts to the main file, one after the other; then reports to the program whether this succeeded.
const part = (files) => async (told, data) => {
  let loaded = false;
  try {
    await Promise.all(files.map(compilePart));
    for (const file of files) await linkPart(file);
    loaded = true;
  } catch (error) {
    console.warn(error);
  }
  wasm.__indirect_function_table.get(told)(data, loaded);
};

