/** The simulator's checks keep their strength for machines that change in place or are in SQLite. */
import { execFile } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import * as Schema from "effect/Schema";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sqliteMachine } from "../../shell/index.ts";
import { clusterProperty } from "../../simulator/fast-check.ts";
import { simulate } from "../../simulator/index.ts";
import type { StateMachine, StoredMachine } from "../../state-machine/index.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { blocksOf } from "../tools/pages.ts";

const ROOT = join(import.meta.dirname, "../..");
const few = { seed: 1, runs: 2, commands: ["b", "a", "c"] };
const command = Schema.toStandardSchemaV1(Schema.Struct({ by: Schema.Int }));

class Tally {
  readonly #names: string[];
  step: number;

  constructor(names: string[], step: number) {
    this.#names = names;
    this.step = step;
  }

  get names(): string[] {
    return this.#names;
  }
}

const tally = (
  change: Partial<StateMachine<Tally, unknown>> = {},
): StateMachine<Tally, unknown> => ({
  initial: new Tally([], 2),
  apply: (state, name) => ({
    state,
    response: [state.names.push(name) * state.step, state.names[0]],
  }),
  snapshot: ({ names, step }) => JSON.stringify([names, step]),
  restore: (text) => new Tally(...(JSON.parse(text) as [string[], number])),
  ...change,
});

describe("a machine that changes in place", () => {
  it("passes under all faults and upgrades, and its invariant sees the state before", () => {
    const machine = tally();
    const invariant = ({ names }: Tally, before: Tally) =>
      names.length === 0 || names.length === before.names.length + 1;
    const options = { ...few, runs: 6, wholeServers: 0.3, invariant, upgradeFrom: tally() };
    expect(simulate(machine, options).counts["snapshots installed"]).toBeGreaterThan(0);
    expect(machine.initial.names).toEqual([]);
  });

  let outside = 0;
  const empty = new Tally([], 2);
  const { apply, snapshot } = tally();
  const bugs: Record<string, [Partial<StateMachine<Tally, unknown>>, RegExp]> = {
    "a clock": [{ apply: (state) => apply(state, `${Date.now()}`, 0) }, /Date\.now/],
    "a variable outside": [{ apply: (state) => apply(state, `${outside++}`, 0) }, /second run/],
    "a snapshot without a private field": [
      { snapshot: ({ step }) => JSON.stringify([[], step]) },
      /another response, restored/,
    ],
    "a snapshot without a field that never changes": [
      { snapshot: ({ names }) => JSON.stringify([names, 1]) },
      /another response, restored/,
    ],
    "a snapshot that sorts the state": [
      { snapshot: (state) => snapshot(new Tally(state.names.sort(), state.step)) },
      /Your State Machine/,
    ],
    "a false `isImmutable`": [{ isImmutable: true }, /changed the state that it was given/],
    "a constant as its state": [
      {
        apply: (state, name) =>
          name === "c" ? { state: empty, response: 0 } : apply(state, name, 0),
      },
      /changed the state that it was given/,
    ],
    "a throw after a change": [
      {
        apply: (state, name) => {
          state.names.push(name);
          throw new Error("late");
        },
      },
      /changed its state, and then threw Error: late/,
    ],
  };
  it.each(Object.entries(bugs))("is caught with %s", (_, [change, said]) => {
    expect(() => simulate(tally(change), { ...few, length: 12, mayThrow: true })).toThrow(said);
  });

  it("may have typed commands, also in a property, which shrinks them", async () => {
    const machine = {
      command,
      initial: { sum: 0 },
      apply: (state: { sum: number }, { by }: { by: number }) => {
        state.sum += by;
        return { state, response: state.sum };
      },
    };
    const commands = fc.oneof(
      fc.record({ by: fc.nat(9) }),
      fc.constant(() => ({ by: 0 })),
    );
    const check = async (most: number) => {
      const invariant = ({ sum }: { sum: number }) => sum <= most;
      const property = clusterProperty(machine, {
        commands,
        invariant,
        length: 8,
        wholeServers: 0,
      });
      await fc.assert(property, { seed: 1, numRuns: 5 });
    };
    await check(100);
    await expect(check(0)).rejects.toThrow(/Counterexample: \[1 command and 0 faults \(\w{8}\)\]/);
  });
});

describe.runIf("setAuthorizer" in process.getBuiltinModule("node:sqlite").DatabaseSync.prototype)(
  "a sqliteMachine",
  () => {
    const schema = "CREATE TABLE notes (id INTEGER PRIMARY KEY, text ANY)";
    const add = (db: DatabaseSync, text: string | number | Uint8Array) =>
      db.prepare("INSERT INTO notes (text) VALUES (?) RETURNING id").get(text);
    const countOf = (db: DatabaseSync) =>
      Number(db.prepare("SELECT count(*) n FROM notes").get()?.["n"]);
    const short = { ...few, length: 10 };
    const inFile = () => ({ file: join(newFolder(), "notes"), schema });

    it("runs in each form without its file, and its invariant gets databases", async () => {
      const invariant = (db: DatabaseSync, before: DatabaseSync) =>
        countOf(db) === 0 || countOf(db) === countOf(before) + 1;
      const options = inFile();
      const texts = sqliteMachine({ ...options, apply: add });
      const { counts } = simulate(texts, { ...short, invariant, wholeServers: 0.5 });
      expect(counts["commands"]).toBeGreaterThan(0);
      const typed = sqliteMachine({ ...options, command, apply: (db, { by }) => add(db, by) });
      const upgradeFrom = sqliteMachine({
        ...options,
        command,
        apply: (db, { by }) => add(db, by),
      });
      simulate(typed, { ...short, runs: 1, commands: [{ by: 1 }], invariant, upgradeFrom });
      const bytes = sqliteMachine({ ...options, command: "bytes", apply: add });
      const commands = fc.uint8Array();
      const property = clusterProperty(bytes, { commands, invariant, length: 5, wholeServers: 0 });
      await fc.assert(property, { seed: 1, numRuns: 2 });
      expect(existsSync(options.file)).toBe(false);
    });

    it("is caught with a broken invariant, chance, or a variable outside", () => {
      const tiny = { ...short, length: 4, faults: [] };
      const run = (apply: typeof add, invariant?: (db: DatabaseSync) => boolean) => () =>
        simulate(sqliteMachine({ ...inFile(), apply }), { ...tiny, invariant });
      expect(run(add, (db) => countOf(db) < 1)).toThrow(/Your Invariant.*\n.*notes: \[\]/);
      expect(run((db) => db.prepare("SELECT random()").get())).toThrow(/differs between servers/);
      let outside = 0;
      expect(run((db) => add(db, outside++))).toThrow(/another snapshot after it in a second run/);
    });

    it("is refused with a bad schema, with sessions, or with another `apply`", () => {
      const run = (machine: StoredMachine<unknown, unknown>) => () => simulate(machine, short);
      const options = { ...inFile(), apply: () => null };
      expect(run(sqliteMachine({ ...options, schema: "CREATE" }))).toThrow(/its schema fails/);
      expect(run(sqliteMachine({ ...options, sessions: { maxSessions: 1 } }))).toThrow(
        /adds sessions/,
      );
      expect(run({ ...sqliteMachine(options), apply: () => 0 })).toThrow(/simulateStored/);
    });
  },
);

it("the tutorial's test finds its bug in vitest, and passes after the fix", async () => {
  const page = readFileSync(join(ROOT, "docs/simulator.md"), "utf8");
  const [printed = "", report = "", fix = "", property = ""] = blocksOf(page).map((it) => it.text);
  const fixed = (text: string): string => text.replace("const now = Number(time);\n", fix);
  // The page leaves the seed to chance, which a test must not.
  const seeded = `${property}\nfc.configureGlobal({ seed: 1 });`;
  const drawn = printed.slice(0, printed.indexOf('test("')) + seeded;
  const short = printed.replace("seed: 4,", "seed: 4, runs: 10,");
  const files = { printed, fixed: fixed(short), drawn: fixed(drawn) };
  const cwd = newFolder(IN_PACKAGE);
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(cwd, `${name}.test.ts`), text);
  // The only settings make the package's name mean its sources, which Node loads itself.
  const test = {
    execArgv: ["--conditions=quorate-source"],
    experimental: { viteModuleRunner: false },
  };
  writeFileSync(join(cwd, "vitest.config.mjs"), `export default ${JSON.stringify({ test })};`);
  const words = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--reporter=verbose"];
  const env = { ...process.env, NO_COLOR: "1" };
  const output = await new Promise<string>((resolve) => {
    execFile(process.execPath, words, { cwd, env }, (_, out, errors) => resolve(out + errors));
  });
  expect(output).toContain(report);
  expect(output).toMatch(/✓ fixed\.test\.ts/);
  expect(output).toMatch(/✓ drawn\.test\.ts/);
});

it("a sqliteMachine fails if no command changes a row", () => {
  const machine = sqliteMachine({
    file: "unused",
    schema: "CREATE TABLE rows (count INTEGER)",
    apply: (db) => db.prepare("UPDATE rows SET count = 1").run().changes,
  });
  const options = { commands: ["up"], seed: 1, runs: 1, length: 1, faults: [] };
  expect(() => simulate(machine, options)).toThrow("has changed the state");
});
