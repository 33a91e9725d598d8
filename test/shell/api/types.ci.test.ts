/** What TypeScript says to a program that starts a server: each mistake is blamed, and only that. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");

const PRELUDE = `
import * as shell from "${ROOT}/shell/index.ts";
import * as machines from "${ROOT}/state-machine/index.ts";
import { simulate } from "${ROOT}/simulator/index.ts";
import { clusterProperty } from "${ROOT}/simulator/fast-check.ts";
import * as fc from "${ROOT}/node_modules/fast-check/lib/fast-check.js";
import type { Key } from "${ROOT}/node_modules/effect/dist/Context.js";
import { z } from "${ROOT}/node_modules/zod/index.js";
import * as v from "${ROOT}/node_modules/valibot/dist/index.mjs";
const { startServer, sqliteMachine } = shell;
declare function schema<T>(): machines.CommandSchema<T, T>;
declare function a<T>(): T;
declare function same<A, B>(is: [A, B] extends [B, A] ? (0 extends 1 & A ? false : true) : false): void;
interface Add { by: number; note?: string; then: readonly Add[]; any: machines.Json; call: string }
const options = { id: "n1", cluster: "shop", members: {}, dataDir: "data" };
const sessions = { maxSessions: 1 };
`;

const TEXTS = "snapshot: (n) => n.toFixed(), restore: Number";
const FILES = "capture: a<() => AsyncIterable<Uint8Array>>(), install: async () => {}";
const STORED = `open: async (owner) => owner.length, ${FILES}`;
const TYPED = "command: schema<Add>()";

/** A correct machine of each form, and the server that it gives. */
const FORMS: Record<string, readonly [machine: string, server: string]> = {
  plain: [
    `{ initial: 0, apply: (n, it) => ({ state: n + 1, response: it.trim() }), ${TEXTS} }`,
    "number, string",
  ],
  "plain, default snapshot": [
    "{ initial: new Set<string>(), apply: (all, it) => ({ state: all.add(it), response: all.size }) }",
    "Set<string>, number",
  ],
  "bytes, default snapshot": [
    '{ command: "bytes", initial: 0, apply: (n, it) => ({ state: n, response: it.byteLength }) }',
    "number, number, Uint8Array, Uint8Array",
  ],
  typed: [
    `{ ${TYPED}, initial: 0, apply: (n, it) => ({ state: n + it.by, response: it }) }`,
    "number, Add, Add, Add",
  ],
  bytes: [
    `{ command: "bytes", initial: 0, apply: (n, it) => ({ state: n, response: it.byteLength }), ${TEXTS} }`,
    "number, number, Uint8Array, Uint8Array",
  ],
  stored: [`{ ${STORED}, apply: (it) => it.trim() }`, "null, string"],
  "stored bytes": [
    'sqliteMachine({ file: "f", command: "bytes", apply: (_, it) => it.byteLength })',
    'import("node:sqlite").DatabaseSync, number, Uint8Array, Uint8Array',
  ],
  "stored typed": [
    `sqliteMachine({ file: "f", ${TYPED}, apply: (_, it) => it.by })`,
    'import("node:sqlite").DatabaseSync, number, Add, Add',
  ],
};

const APPLY = "apply: (n) => ({ state: n, response: null })";

/** A wrong machine, and what its error says. */
const MISTAKES: Record<string, readonly [machine: string, said: RegExp]> = {
  "no restore": [`{ initial: 0, ${APPLY}, snapshot: String }`, /'restore' is missing/],
  "no initial": [`{ ${APPLY}, snapshot: String, restore: Number }`, /'initial' is missing/],
  "a bare state": [`{ initial: 0, apply: (n) => n, ${TEXTS} }`, /Applied/],
  "a misspelt member": [`{ initial: 0, ${APPLY}, ${TEXTS}, imutable: true }`, /'imutable'/],
  "typed, a bare state": [`{ ${TYPED}, initial: 0, apply: (n, { by }) => n + by }`, /Applied/],
  "typed, no apply": [`{ ${TYPED}, initial: 0 }`, /'apply' is missing/],
  "typed, no schema": [`{ command: {}, initial: 0, ${APPLY} }`, /~standard/],
  "typed, a Date": [`{ command: schema<{ at: Date }>(), initial: 0, ${APPLY} }`, /Date/],
  "bytes, no restore": [`{ command: "bytes", initial: 0, ${APPLY}, snapshot: String }`, /restore/],
  "bytes, misspelt": [`{ command: "byte", initial: 0, ${APPLY}, ${TEXTS} }`, /"bytes"/],
  "stored, no open": [`{ ${FILES}, apply: (it) => it }`, /'open' is missing/],
  "stored bytes, texts": [`{ command: "bytes", ${STORED}, apply: (it: string) => it }`, /Uint8/],
  "a function": ["() => 0", /Machine/],
  nothing: ["undefined", /Machine/],
};

const WRONG_OPTIONS = { "dataDir: 5": /'number'/, 'dataDir: "d", jion: true': /'jion'/ };

/** Each use of a type that must be plain JSON. */
const usesOf = (type: string): readonly string[] => [
  `machines.withSessions(a<machines.StateMachine<0, ${type}>>(), sessions);`,
  `machines.storedSessions(a(), () => a<${type}>(), sessions);`,
  `machines.typedMachine({ command: schema<${type}>(), initial: 0, ${APPLY} });`,
  `sqliteMachine({ file: "f", sessions, apply: () => a<${type}>() });`,
  `sqliteMachine({ file: "f", command: schema<${type}>(), apply: () => 0 });`,
  `simulate({ command: schema<${type}>(), initial: 0, ${APPLY} }, { commands: [] });`,
];
const PLAIN = [
  "Add",
  "Add | null",
  "Add[]",
  "[Add, 1]",
  "Record<string, Add>",
  "machines.Json",
  "unknown",
  "{ a?: { b: Add | undefined }[] | undefined; c: unknown[] }",
];
const NOT_PLAIN = [
  "Date",
  "() => 0",
  "Add & { at: Date }",
  "{ all: (() => 0)[] }",
  "Map<0, 0>",
  "{ at?: Date | undefined }",
  "undefined[]",
];
const SCHEMAS = [
  "z.object({ note: z.string().optional(), any: z.unknown(), all: z.record(z.string(), z.any()) })",
  'z.looseObject({ note: z.string().brand("note").nullish(), json: z.json() })',
  "z.union([z.object({ note: z.string() }), z.object({ note: z.undefined() })])",
  "v.object({ note: v.optional(v.string()), any: v.unknown() })",
];

const CORRECT = [
  ...Object.values(FORMS).map(
    ([machine, server]) =>
      `{ const it = await startServer({ ...options, machine: ${machine} }); same<typeof it, shell.EmbeddedServer<${server}>>(true); }`,
  ),
  ...PLAIN.flatMap(usesOf),
  ...SCHEMAS.flatMap((schema) => {
    const machine = `{ command: ${schema}, initial: 0, apply: (n, it) => ({ state: n + (it.note?.length ?? 0), response: it }) }`;
    return [
      `(await (await startServer({ ...options, machine: ${machine} })).propose(a())).note?.length;`,
      `machines.withSessions(machines.typedMachine(${machine}), sessions);`,
    ];
  }),
  ...Object.entries(FORMS).flatMap(([name, [machine, server]]) => {
    const [state, , command = "string"] = server.split(", ");
    const invariant = `invariant: (it) => same<typeof it, ${state}>(true)`;
    if (name === "stored") return [];
    return [
      `simulate(${machine}, { commands: [a<${command}>()], ${invariant} });`,
      `clusterProperty(${machine}, { commands: a<fc.Arbitrary<${command}>>(), ${invariant} });`,
    ];
  }),
  `startServer<number, string>({ ...options, machine: ${FORMS["plain"]?.[0]} });`,
  `startServer<number, Add, Add, Add>({ ...options, machine: ${FORMS["typed"]?.[0]} });`,
  `startServer<string>({ ...options, machine: ${FORMS["stored"]?.[0]} });`,
  "startServer<number, string>(a<shell.StartOptions<number, string>>());",
  "same<Awaited<ReturnType<typeof startServer>>, shell.EmbeddedServer<unknown, unknown>>(true);",
  "same<Parameters<typeof startServer>[0], shell.StartOptions<unknown, unknown>>(true);",
  "<R extends machines.Json>(it: machines.StateMachine<0, R>) => machines.withSessions(it, sessions);",
  "shell.serverLayer(a<Key<0, shell.Server<0, 1>>>(), a<shell.ServerOptions<0, 1>>());",
  "shell.serverLayer(a<Key<0, shell.RunningServer<0, 1>>>(), a<shell.ServerOptions<0, 1>>());",
];

const lines = PRELUDE.split("\n");
/** Adds a line to the program, and returns its number. */
const add = (line: string): number => lines.push(line);

/** A call whose machine and whose `others` have lines of their own. */
function call(machine: string, others = 'dataDir: "d"') {
  const first = add('startServer({ id: "n1", cluster: "shop", members: {},');
  return { first, machine: add(`machine: ${machine},`), others: add(`${others} });`) };
}

const correct = CORRECT.map((text) => ({ text, at: add(text) }));
const notPlain = NOT_PLAIN.flatMap(usesOf).map((text) => ({ text, at: add(text) }));
const mistakes = Object.entries(MISTAKES).map(([name, [it, said]]) => ({
  name,
  said,
  ...call(it),
}));
const wrongOptions = Object.entries(FORMS).flatMap(([name, [machine]]) =>
  Object.entries(WRONG_OPTIONS).map(([text, said]) => ({
    name,
    text,
    said,
    ...call(machine, text),
  })),
);

const typos = ["simulate", "clusterProperty"].flatMap((name) =>
  ["typed", "stored typed"].map((form) => {
    const command = '{ ...a<Add>(), by: "1" }';
    const machine = add(`${name}(${FORMS[form]?.[0]}, {`);
    const commands = name === "simulate" ? `[${command}]` : `fc.constant(${command})`;
    return { name, form, machine, command: add(`commands: ${commands} });`) };
  }),
);

let errors: readonly string[] = [];
const errorsAt = (...numbers: readonly number[]): string =>
  errors.filter((it) => numbers.some((at) => it.startsWith(`program.mts(${at},`))).join("");

beforeAll(() => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-types-"));
  const compilerOptions = {
    noUnusedLocals: false,
    rewriteRelativeImportExtensions: false,
    noUnusedParameters: false,
    typeRoots: [join(ROOT, "node_modules/@types")],
  };
  const config = { extends: join(ROOT, "tsconfig.json"), compilerOptions, include: ["*.mts"] };
  writeFileSync(join(cwd, "tsconfig.json"), JSON.stringify(config));
  writeFileSync(join(cwd, "program.mts"), lines.join("\n"));
  const tsc = join(ROOT, "node_modules/.bin/tsc");
  const { stdout } = spawnSync(tsc, ["-p", ".", "--pretty", "false"], { cwd, encoding: "utf8" });
  rmSync(cwd, { recursive: true });
  errors = stdout.split(/^(?=\S)/m);
});

describe("TypeScript", () => {
  it("accepts and infers each correct form, and an interface as JSON", () => {
    const isBefore = (it: string): boolean =>
      !(Number(/^program\.mts\((\d+)/.exec(it)?.[1]) > (correct.at(-1)?.at ?? 0));
    expect(errors.filter(isBefore)).toEqual([]);
  });

  it("rejects what is no JSON", () => {
    expect(notPlain.filter(({ at }) => errorsAt(at) === "")).toEqual([]);
  });

  it.each(mistakes)("blames the machine for $name", ({ first, machine, others, said }) => {
    expect(errorsAt(first, others)).toBe("");
    expect(errorsAt(machine)).toMatch(said);
  });

  it.each(typos)(
    "blames a wrong command of $name, with a $form machine",
    ({ machine, command }) => {
      expect(errorsAt(machine)).toBe("");
      expect(errorsAt(command)).toMatch(/'string' is not assignable to type 'number'/);
    },
  );

  it.each(wrongOptions)(
    "blames $text beside a $name machine",
    ({ first, machine, others, said }) => {
      expect(errorsAt(first, machine)).toBe("");
      expect(errorsAt(others)).toMatch(said);
    },
  );
});
