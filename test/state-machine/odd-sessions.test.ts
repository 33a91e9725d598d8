/** Sessions in memory and on disk against the oracle, with long and odd values. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { sqliteMachine } from "../../shell/sqlite-machine/sqlite-machine.ts";
import {
  type Json,
  openSession,
  type SessionResponse,
  sessionCommand,
  withSessions,
} from "../../state-machine/index.ts";
import { SEED } from "../tools/seed.ts";
import { sessionOracle } from "./session-oracle.ts";

const TEXTS = [
  "",
  " ",
  "a b",
  "\n",
  "\r\n ",
  "\0",
  '"\\',
  "\u2028",
  "\ufeff",
  "😀",
  "null",
  "007",
  openSession,
  "session 1 1 a",
  "é😀".repeat(30_000),
];
const VALUES: readonly Json[] = [
  ...[null, false, 0, -1, 1e21, 5e-324, 2 ** 53, 0.1 + 0.2, "\ud800", [], [null, [[]]], {}],
  JSON.parse('{"__proto__":{"a":1},"2":0,"1":0,"toJSON":1}'),
  Array.from({ length: 3000 }, (_, at) => at),
  ...TEXTS,
];
const SEQUENCES = [1, 2, 9, 10, 2 ** 31, 2 ** 32 + 1, 2 ** 53 - 2, 2 ** 53 - 1];
const maxSessions = 3;

const random = randomNumbers(SEED);
const below = (limit: number): number => Math.floor(random() * limit);

/** Each command is tried again at once, and many later too. */
function commandsOf(count: number): readonly string[] {
  const commands = [openSession];
  for (let opened = 1; commands.length < count;) {
    const client = Math.max(1, opened + 1 - below(5));
    const text = sessionCommand(
      client,
      SEQUENCES[below(SEQUENCES.length)]!,
      TEXTS[below(TEXTS.length)]!,
    );
    const earlier = commands[Math.max(0, commands.length - 1 - below(9))]!;
    commands.push(text, text, below(4) === 0 ? openSession : earlier);
    if (commands.at(-1) === openSession) opened++;
  }
  return commands;
}

const commands = commandsOf(450);
const oracle = sessionOracle(commands, maxSessions);
const valueOfRun = (run: number): Json => VALUES[run % VALUES.length] as Json;

function expectAsOracle(response: SessionResponse<Json>, at: number): void {
  const [word, number] = oracle.responses[at]!.split(/[ :]/, 2);
  if (word === "answered")
    expect(JSON.stringify(response)).toBe(
      JSON.stringify({ kind: word, response: valueOfRun(Number(number)) }),
    );
  else if (word === "opened") expect(response).toEqual({ kind: word, client: Number(number) });
  else expect(response).toMatchObject({ kind: "refused", reason: word });
}

it("in memory, with a snapshot in UTF-8 after each command", () => {
  const effects: string[] = [];
  const machine = withSessions<null, Json>(
    {
      initial: null,
      apply: (state, command) => ({ state, response: valueOfRun(effects.push(command)) }),
      snapshot: String,
      restore: () => null,
    },
    { maxSessions },
  );
  let state = machine.initial;
  for (const [at, command] of commands.entries()) {
    const next = machine.apply(state, command, at + 1);
    expectAsOracle(next.response, at);
    state = machine.restore(Buffer.from(machine.snapshot(next.state)).toString());
  }
  expect(effects).toEqual(oracle.effects);
  expect(effects.length).toBeGreaterThan(VALUES.length);
});

it("in SQLite, which is opened anew now and then", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-sessions-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const effects: string[] = [];
  for (let from = 0; from < commands.length; from += 100) {
    const machine = sqliteMachine<Json>({
      file: join(folder, "data.db"),
      apply: (_, command) => valueOfRun(effects.push(command)),
      sessions: { maxSessions },
    });
    await machine.open("n1");
    for (const [at, command] of commands.slice(from, from + 100).entries())
      expectAsOracle(machine.apply(command, from + at + 1, 0), from + at);
    await machine.close?.();
  }
  expect(effects).toEqual(oracle.effects);
});
