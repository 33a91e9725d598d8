/** A server's log events, and their throttling. */
import { expect, it } from "vitest";
import { lineLogger } from "../../../cli/server/log.ts";
import { Announcements } from "../../../shell/driver/announcements.ts";
import { logFunctionOf } from "../../../shell/interfaces/log.ts";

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
  const announcements = new Announcements("n1", log, () => {});
  for (const now of [0, 1000, 59_000, 61_000]) announcements.slowWrite(900.4, now);
  expect(output().map((line) => line.slice(25))).toEqual([
    "warn  n1 waited 900 ms for its disk\n",
    "warn  n1 waited 900 ms for its disk, and 2 times since the last warning\n",
  ]);
});
