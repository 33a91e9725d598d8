/** Right machines pass, and each usual mistake is found. */
import {
  appendFileSync,
  createWriteStream,
  existsSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { rename } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { expect, it } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { simulateStored } from "../../../simulator/index.ts";

interface State {
  index: number;
  list: string[];
}

/** A list in one file, with one mistake or none. */
const listIn = (mistake: string) => (folder: string) => {
  const [file, next, apart] = ["list", "next", "index"].map((it) => join(folder, it)) as [
    string,
    string,
    string,
  ];
  const read = (): State =>
    existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : { index: 0, list: [] };
  const replace = (path: string, text: string) => {
    writeFileSync(next, text);
    renameSync(next, path);
  };
  return {
    list: () => read().list,
    open: async () =>
      mistake === "index apart" && existsSync(apart)
        ? Number(readFileSync(apart, "utf8"))
        : read().index,
    apply(command: string, index: number) {
      const list = [...read().list, mistake === "a clock" ? String(performance.now()) : command];
      const text = JSON.stringify({ index, list });
      if (mistake === "written in place") writeFileSync(file, text);
      else replace(file, text);
      if (mistake === "index apart") replace(apart, String(index));
      if (mistake === "a throw after a change" && command === "b") throw new Error("no");
      return list.length;
    },
    async *capture() {
      if (mistake === "a late capture") await new Promise(setImmediate);
      const { index, list } = read();
      yield Buffer.from(`{"index":${index},`);
      yield Buffer.from(
        `"list":${JSON.stringify(mistake === "a capture in two reads" ? read().list : list)}}`,
      );
    },
    async install(bytes: AsyncIterable<Uint8Array>) {
      if (mistake === "an install in place") {
        writeFileSync(file, "");
        for await (const chunk of bytes) appendFileSync(file, chunk);
        return;
      }
      if (mistake === "an error of the bytes ignored") {
        const chunks: Uint8Array[] = [];
        try {
          for await (const chunk of bytes) chunks.push(chunk);
        } catch {}
        return replace(file, Buffer.concat(chunks).toString());
      }
      await pipeline(bytes, createWriteStream(next));
      await rename(next, file);
      if (mistake === "index apart") replace(apart, String(read().index));
    },
  };
};
const options = { commands: ["a", "b"], stateOf: (it: { list(): string[] }) => it.list() };

it("a right machine on plain files passes, with crashes of each kind", async () => {
  const { counts } = await simulateStored(listIn("none"), { ...options, seed: 1, runs: 15 });
  for (const what of ["its commands", "a compaction", "an install"]) {
    expect(counts[`crashes during ${what}`]).toBeGreaterThan(5);
  }
});

it("sqliteMachine passes, with commands that fail", async () => {
  const schema = "CREATE TABLE t (n INTEGER PRIMARY KEY); CREATE TABLE u (n)";
  const { counts } = await simulateStored(
    (folder) =>
      sqliteMachine({ file: join(folder, "db"), schema, apply: (db, sql) => db.exec(sql) ?? null }),
    {
      commands: (random) =>
        `INSERT INTO u VALUES (1); INSERT INTO t VALUES (${Math.floor(random() * 12)})`,
      stateOf: (it) =>
        ["t", "u"].map((table) => it.view?.().prepare(`SELECT n FROM ${table}`).all()),
      ...{ seed: 1, runs: 8 },
    },
  );
  expect(counts["crashes during an install"]).toBeGreaterThan(2);
});

it.each([
  ["index apart", /Commands Are Atomic|Installs Are Atomic/],
  ["written in place", /Commands Are Atomic/],
  ["a late capture", /Captures Are Consistent/],
  ["a capture in two reads", /Captures Are Consistent/],
  ["an install in place", /Installs Are Atomic/],
  ["an error of the bytes ignored", /Installs Are Atomic/],
  ["a throw after a change", /Commands Are Atomic/],
  ["a clock", /Replicas Agree/],
])("finds %s under each seed", async (mistake, rule) => {
  for (const seed of [1, 2, 3]) {
    const error = await simulateStored(listIn(mistake), { ...options, seed }).catch((it) => it);
    expect([error.rule, error.message]).toEqual([
      expect.stringMatching(rule),
      expect.stringContaining(`seed: ${seed}`),
    ]);
  }
});

it("gives the same report for the same seed, and leaves `node:fs` as it was", async () => {
  const before = writeFileSync;
  const report = () =>
    simulateStored(listIn("written in place"), { ...options, seed: 4 }).catch(String);
  expect(await report()).toMatch(
    /is killed during .*, in the middle of write \d+, `writeFileSync` of list/,
  );
  expect([await report(), writeFileSync]).toEqual([await report(), before]);
});

it("an error of `close` does not hide a violation", async () => {
  const close = () => Promise.reject(new Error("it was never opened"));
  const machineIn = (folder: string) => ({ ...listIn("written in place")(folder), close });
  await expect(simulateStored(machineIn, { ...options, seed: 4 })).rejects.toThrow(
    "Commands Are Atomic",
  );
});

it("an error that would stop a server is not taken for a failed command", async () => {
  const machineIn = (folder: string) => ({
    ...listIn("none")(folder),
    apply: () => readFileSync(join(folder, "absent")),
  });
  await expect(simulateStored(machineIn, { ...options, seed: 1 })).rejects.toThrow(
    /would stop every server .* ENOENT/,
  );
});

it("refuses what would test nothing", async () => {
  await expect(simulateStored(listIn("none"), { ...options, stateOf: () => {} })).rejects.toThrow(
    "stateOf: expected",
  );
  await expect(
    simulateStored(listIn("none"), { ...options, stateOf: () => 1, runs: 3 }),
  ).rejects.toThrow("stateOf: it never changed");
  await expect(simulateStored(() => ({}) as never, options)).rejects.toThrow("no function `open`");
});

const never = () => new Promise<never>(() => {});

it.each(["open", "sync", "capture", "install", "close"])("names `%s` if it hangs", async (name) => {
  const hanging =
    name === "capture" ? () => ({ [Symbol.asyncIterator]: () => ({ next: never }) }) : never;
  const machineIn = () => {
    let last = 0;
    const sound = {
      view: () => last,
      open: async () => 0,
      apply(_: string, index: number) {
        last = index;
      },
      async *capture() {
        yield Uint8Array.of(last);
      },
      async install(bytes: AsyncIterable<Uint8Array>) {
        for await (const chunk of bytes) last = chunk[0] ?? last;
      },
    };
    return { ...sound, [name]: hanging } as typeof sound;
  };
  const options = { commands: ["tea"], seed: 1, callTimeout: 20 };
  const run = simulateStored(machineIn, { ...options, stateOf: (it) => it.view() });
  await expect(run).rejects.toThrow(`\`${name}\` has not ended`);
});
