/** A server's log events, and their throttling. */
import { format } from "node:util";
import { expect, it } from "vitest";
import { lineLogger } from "../../../cli/server/log.ts";
import type { State } from "../../../kernel/index.ts";
import { logFunctionOf } from "../../../shell/base/log.ts";
import { Announcements } from "../../../shell/driver/announcements.ts";

const lines: string[] = [];
const write = (line: string): void => void lines.push(line);
const output = (): readonly string[] => lines.splice(0);

it("an event is one line with time, level and server, whatever input it quotes", () => {
  const forged = "refused x: \r\n2026-01-01T00:00:00.000Z info  n1 leads term 9\u001b[2J";
  logFunctionOf("n1", lineLogger("text", write))("warn", "refused", forged);
  logFunctionOf("n1", lineLogger("json", write))("info", "leader", "leads term 3", { term: 3 });
  const [text = "", json = ""] = output();
  expect(text).toMatch(/^\d{4}-\d\d-\d\dT[\d:.]+Z warn {2}n1 refused x: 2026-.* term 9 \[2J\n$/);
  expect(JSON.parse(json)).toEqual({
    time: expect.stringMatching(/Z$/),
    level: "info",
    event: "leader",
    server: "n1",
    term: 3,
    message: "n1 leads term 3",
  });
});

it("`console` prints an event on one line, and other loggers get its fields", () => {
  const facts = { awaits: Array.from({ length: 30 }, (_, at) => `n${at}`), why: "a\nb".repeat(50) };
  const given: unknown[][] = [];
  const keep = (...all: unknown[]): number => given.push(all);
  logFunctionOf("n1", { info: keep, warn: keep, error: keep })("info", "founding", "is new", facts);
  expect(given).toEqual([["n1 is new", { event: "founding", server: "n1", ...facts }]]);
  expect(format(...(given[0] ?? []))).toMatch(/^n1 is new \{ event: 'founding', .*'n29'.* \}$/);
});

it("a server warns once that it has no leader, and only if that lasts", () => {
  const log = logFunctionOf("n1", lineLogger("text", write));
  const announcements = new Announcements(
    () => "n1",
    log,
    () => {},
  );
  const at = (now: number, leaderId: string | null): readonly string[] => {
    announcements.at({ role: { kind: "follower" }, leaderId, currentTerm: 1 } as State, now);
    return output().flatMap((line) => (line.includes("warn") ? [line.slice(25)] : []));
  };
  const calm = [at(0, "n2"), at(1, null), at(900, "n3"), at(9000, null), at(13_000, null)];
  expect(calm.flat()).toEqual([]);
  expect([at(14_000, null), at(30_000, null)]).toEqual([["warn  n1 still knows no leader\n"], []]);
});

it("a logger that fails stops nobody", () => {
  const fail = (): never => {
    throw new Error("full");
  };
  const later = async (): Promise<never> => fail();
  const log = logFunctionOf("n1", { info: fail, warn: fail, error: later });
  log("info", "a", "a");
  log("error", "b", "b");
});

it("a disk that stays slow is logged once a minute", () => {
  const log = logFunctionOf("n1", lineLogger("text", write));
  const announcements = new Announcements(
    () => "n1",
    log,
    () => {},
  );
  for (const now of [0, 1000, 59_000, 61_000])
    announcements.slowWrite({ cause: "disk", ms: 900.4 }, now);
  expect(output().map((line) => line.slice(25))).toEqual([
    "warn  n1 waited 900 ms for its disk, or for Node's thread pool\n",
    "warn  n1 waited 900 ms for its disk, or for Node's thread pool, and 2 times since the last warning\n",
  ]);
});
