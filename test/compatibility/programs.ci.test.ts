/** Programs written against beb1454 run against the package entries of the working tree. */
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { explore } from "quorate/model-checker";
import { describe, expect, it } from "vitest";
import { freePort } from "../tools/free-port.ts";
import { RELEASES_FOLDER } from "./releases.ts";

const folder = join(RELEASES_FOLDER, "beb1454/examples");
const examples = readdirSync(folder).filter((name) => name.endsWith(".ts"));

describe("the examples of beb1454", () => {
  it("are six", () => expect(examples).toHaveLength(6));

  it.each(examples)("%s prints what it printed then", async (name) => {
    const file = join(folder, name);
    const args = ["--conditions=quorate-source", file];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    expect(stdout).toBe(readFileSync(file.replace(/\.ts$/, ".txt"), "utf8"));
  });
});

it("explore takes a model with actions and next, and gives the actions of a violation", () => {
  class Counter {
    readonly initial = [0];
    readonly #forbidden = 5;
    actions = () => [2, 3, 9];
    next(state: number, action: number) {
      return state + action > 8 ? null : state + action;
    }
    encode(state: number) {
      return String(state % (this.#forbidden + 4));
    }
    violation(state: number) {
      return state === this.#forbidden ? "not five" : null;
    }
  }
  const { verdict, violation } = explore(new Counter());
  expect([verdict, violation?.property, violation?.actions]).toEqual([
    "violated",
    "not five",
    [2, 3],
  ]);
});

describe("a bundle of quorate/kernel", () => {
  async function foldersIn(contents: string) {
    const { metafile } = await build({
      stdin: { contents, resolveDir: import.meta.dirname },
      absWorkingDir: join(import.meta.dirname, "../.."),
      conditions: ["quorate-source"],
      bundle: true,
      format: "esm",
      metafile: true,
      write: false,
    });
    const inputs = Object.values(metafile.outputs).flatMap((it) => Object.entries(it.inputs));
    const used = inputs.filter(([, { bytesInOutput }]) => bytesInOutput > 0);
    return [...new Set(used.map(([file]) => file.split("/")[0]))].sort();
  }

  it("holds no library, even with the deprecated names", async () => {
    const folders = await foldersIn('export * from "quorate/kernel";');
    expect(folders).toEqual(["compat", "kernel", "state-machine"]);
  });

  it("holds only the kernel without them", async () => {
    expect(await foldersIn('export { recover, step } from "quorate/kernel";')).toEqual(["kernel"]);
  });
});

it("serve --json reports a failure to start as beb1454 did", async () => {
  const main = join(import.meta.dirname, "../../cli/main.ts");
  // A file is no data directory.
  const place = ["--id", "n1", "--data-dir", import.meta.filename, "--insecure"];
  const port = await freePort();
  const members = ["--members", `n1=127.0.0.1:${port + 1000}@http://127.0.0.1:${port}`];
  const args = [main, "serve", "--json", ...place, ...members];
  const { code, stdout, stderr } = await promisify(execFile)(process.execPath, args).catch(
    (it) => it,
  );
  expect([code, stdout]).toEqual([4, ""]);
  expect(JSON.parse(stderr)).toEqual({
    event: "failed",
    id: "n1",
    code: "wrong-directory",
    reason: expect.any(String),
  });
});
