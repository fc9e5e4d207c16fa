// The exports of every pattern, and of a design with awkward names and texts, are read by the programs that they are
// for. Each reader also gets a broken file, which it must reject. A missing reader fails its test.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import Ajv from "ajv/dist/2020.js";
import { expect, test } from "./fixtures.mjs";
import { stories } from "./scenarios.mjs";

const home = import.meta.dirname;
const program = process.env.FAULTLINE ?? "../../target/debug/faultline";
const require = createRequire(import.meta.url);
const { opentelemetry } = require("@opentelemetry/otlp-transformer/build/src/generated/root.js");

const AWKWARD = readFileSync(join(home, "../golden/formats/awkward.faultline"), "utf8");
const matches = (text, expression) => [...text.matchAll(expression)].map((it) => it[1]);
const oneLine = (text) => text.replace(/\s+/g, " ");

/** What a picture of the awkward design has to say: the title, the notes, and the labels or else the names. */
const TEXTS = [
  ...matches(AWKWARD, /^title (.*)$/gm),
  ...matches(AWKWARD, /^at \S+ note \S+ (.*)$/gm),
  ...matches(AWKWARD, /label="(.*)"$/gm),
  ...matches(AWKWARD, /^(?:load|service|external|store|broker) (\S+)(?!.*label=)(?: |$)/gm),
];

function run(command, args, input) {
  const result = spawnSync(command, args, { cwd: home, input, encoding: "utf8", maxBuffer: 2 ** 30 });
  expect(result.error, `${command} can be run`).toBeUndefined();
  return result;
}

/** The seconds of a story that are exported: from just before its first action. */
function excerpt(story) {
  const [, time = 0, unit] = story.match(/^at ([\d.]+)(m?s) (?!note)/m) ?? [];
  const from = Math.max(0, Math.round(time * (unit === "s" ? 1000 : 1)) - 200);
  return ["--from", `${from}ms`, "--to", `${from + 1500}ms`];
}

/** The awkward design, an empty excerpt, and for each pattern its story with the most actions, or all its stories. */
async function runs(isThorough) {
  const patterns = run(program, ["list", "--json"]).stdout.trimEnd().split("\n");
  const actions = (story) => matches(story, /^at \S+ (?!note)(\w+)/gm).length;
  const all = (await stories()).sort((a, b) => actions(b) - actions(a));
  const chosen = patterns.flatMap((line) => {
    const { id } = JSON.parse(line);
    const own = all.filter((it) => matches(it, /^pattern (\S+)/gm)[0] === id);
    expect(own.length, `stories of ${id}`).toBeGreaterThan(0);
    return own.slice(0, isThorough ? undefined : 1).map((text, index) => ({ name: `${id} ${index}`, text, args: excerpt(text) }));
  });
  const empty = { name: "empty", text: AWKWARD, args: ["--to", "1ms"] };
  return [{ name: "awkward", text: AWKWARD, args: [] }, empty, ...chosen];
}

/** The files of those runs in a format. Only traces can be refused, where there are none. */
async function exported(format, isThorough) {
  return (await runs(isThorough)).flatMap(({ name, text, args }) => {
    const { status, stdout, stderr } = run(program, ["export", "-", "--as", format, ...args], text);
    if (format === "otlp" && stderr.includes("No node records a trace")) return [];
    expect(status, `${name}: ${stderr}`).toBe(0);
    return [{ name, file: stdout }];
  });
}

/** Whether OpenTelemetry's own classes keep all of a file. They drop unknown fields, and change wrong types. */
function isOtlp(file) {
  const { ExportTraceServiceRequest: Request } = opentelemetry.proto.collector.trace.v1;
  const digits = { traceId: 32, spanId: 16, parentSpanId: 16 };
  const written = JSON.parse(file, (key, value) => {
    // The protocol's JSON has hexadecimal ids where its messages have bytes.
    if (key in digits) return new RegExp(`^[0-9a-f]{${digits[key]}}$`).test(value) ? Buffer.from(value, "hex").toString("base64") : null;
    return Array.isArray(value) && value.length === 0 ? undefined : value;
  });
  const message = Request.fromObject(written);
  const read = Request.toObject(Request.decode(Request.encode(message).finish()), { longs: String, bytes: String });
  return Request.verify(message) === null && isDeepStrictEqual(read, written);
}

for (const [scope, isThorough] of [
  ["every pattern", false],
  ["every story @soak", true],
]) {
  test.describe(`the exports of ${scope} @chromium`, () => {
    test.describe.configure({ timeout: isThorough ? 900_000 : 180_000 });

    test("are read by Mermaid", async ({ page }) => {
      const files = await exported("mermaid", isThorough);
      const broken = { name: "broken", file: "sequenceDiagram\nparticipant a\nend->>a: text\n" };
      await page.addScriptTag({ path: require.resolve("@mermaid-js/tiny") });
      const { rejected, drawn } = await page.evaluate(
        async (files) => {
          const { mermaid } = globalThis;
          mermaid.initialize({ startOnLoad: false });
          const rejected = [];
          for (const { name, file } of files) await mermaid.parse(file).catch(() => rejected.push(name));
          const { svg } = await mermaid.render("drawing", files[0].file);
          const texts = new DOMParser().parseFromString(svg, "text/html").querySelectorAll("text");
          return { rejected, drawn: [...texts].map((it) => it.textContent).join(" ") };
        },
        [...files, broken],
      );
      expect(rejected).toEqual(["broken"]);
      expect(TEXTS.filter((it) => !oneLine(drawn).includes(it))).toEqual([]);
    });

    test("are read by PlantUML", async ({ page }) => {
      const broken = { name: "broken", file: "@startuml\nparticipant order-api\n@enduml\n" };
      const files = [...(await exported("plantuml", isThorough)), broken];
      const { stdout } = run("plantuml", ["-charset", "UTF-8", "-syntax"], files.map((it) => it.file).join(""));
      const kinds = matches(stdout, /^([A-Z]+)$/gm);
      expect(kinds.length, stdout).toBe(files.length);
      expect(files.filter((_, index) => kinds[index] !== "SEQUENCE").map((it) => it.name)).toEqual(["broken"]);
      const svg = run("plantuml", ["-charset", "UTF-8", "-pipe", "-tsvg"], files[0].file).stdout;
      const drawn = await page.evaluate((svg) => {
        const texts = new DOMParser().parseFromString(svg, "image/svg+xml").querySelectorAll("text");
        return [...texts].map((it) => it.textContent).join(" ");
      }, svg);
      expect(TEXTS.filter((it) => !oneLine(drawn).includes(it))).toEqual([]);
    });

    test("are read by OpenTelemetry", async () => {
      const files = await exported("otlp", isThorough);
      expect(files.length).toBeGreaterThan(30);
      expect(files.filter((it) => !isOtlp(it.file)).map((it) => it.name)).toEqual([]);
      const spans = files.flatMap((it) => JSON.parse(it.file).resourceSpans).flatMap((it) => it.scopeSpans[0].spans);
      const isInOrder = (it) => BigInt(it.startTimeUnixNano) > 0n && BigInt(it.endTimeUnixNano) >= BigInt(it.startTimeUnixNano);
      expect(spans.filter((it) => !isInOrder(it))).toEqual([]);
      for (const [right, wrong] of [
        ['"spanId":"', '"spanId":"0'],
        ['"kind":', '"type":'],
        ['"kind":3', '"kind":"client"'],
      ]) {
        expect(isOtlp(files[0].file.replace(right, wrong)), wrong).toBe(false);
      }
    });

    test("follow the JSON schema", { tag: "@main" }, async () => {
      const schema = JSON.parse(readFileSync(join(home, "../../docs/trace.schema.json"), "utf8"));
      // The schema allows new fields, but has to describe all that are written.
      for (const name of ["scenario", "record", "property", "end", "metrics"]) schema.$defs[name].additionalProperties = false;
      const isValid = new Ajv({ strict: true, strictRequired: false, allowUnionTypes: true }).compile(schema);
      const files = await exported("jsonl", isThorough);
      const invalid = ({ file }) => file.trimEnd().split("\n").find((it) => !isValid(JSON.parse(it))) ?? [];
      expect(files.flatMap(invalid)).toEqual([]);
      for (const [right, wrong] of [
        ['"kind":"sent"', '"kind":"vanished"'],
        ['"message":"', '"message":"#'],
        ['"digest":', '"hash":'],
      ]) {
        expect(invalid({ file: files[0].file.replace(right, wrong) })).toContain(wrong);
      }
    });
  });
}
