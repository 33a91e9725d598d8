/** A history passes only if it could have failed. Each slip stands beside a sound history. */
import { describe, expect, it } from "vitest";
import {
  checkLinearizability,
  type History,
  isHistoryError,
  type Model,
  namedModels,
  operationsOf,
  parseHistory,
  register,
  unknown,
} from "../../linearizability/index.ts";

type AnyModel = Model<unknown, unknown, unknown>;

function verdictOf(model: unknown, history: History<unknown, unknown>): string {
  const result = checkLinearizability(model as AnyModel, history);
  return result.verdict === "incomplete" ? `incomplete: ${result.gap}` : result.verdict;
}

function call(input: unknown, invoked: number, at: number, output: unknown, process = "a") {
  return { process, input, invoked, response: { at, output } };
}

const WRITE = { kind: "write", value: 1 };
const READ = { kind: "read" };
const written = call(WRITE, 1, 2, null);
const lost = { ...written, response: null };
const checked = [written, call(READ, 3, 4, 1)];

function readOf(key: unknown, output: unknown) {
  return call({ ...READ, key }, 7, 8, output);
}

function apart(writtenKey: unknown, readKey: unknown) {
  return [call({ ...WRITE, key: writtenKey }, 5, 6, null), readOf(readKey, null)];
}

describe("in a program", () => {
  it.each([
    ["a read of a write", [written, call(READ, 3, 4, 1)]],
    ["a read beside a write", [written, call(READ, 2, 3, null, "b")]],
    ["a lost write", [{ ...written, response: null }, call(READ, 3, 4, null, "b")]],
    ["two lost writes beside one that is acknowledged", [written, lost, lost, call(READ, 3, 4, 1)]],
    ["one long overlap", [call(WRITE, 0, 5000, null), call(READ, 0, 5000, 1, "b")]],
    ["keys that are only written or only read", [...checked, ...apart("user/1", "user/2")]],
    ["two spellings that are both read", [...checked, ...apart("a", "A"), readOf("a", 1)]],
    ["a key with a million spaces", [...checked, ...apart(`a${" ".repeat(1e6)}b`, "b")]],
    ["times that touch", [written, call(READ, 2, 2, 1), call(READ, 2, 3, 1)]],
    ["overlapping calls of a process", [written, call(READ, 1, 3, null), call(READ, 4, 5, 1)]],
  ])("%s is linearizable", (_, history) => {
    expect(verdictOf(register, history)).toBe("linearizable");
  });

  it.each(["a", "constructor"])("finds the order of the process %s among equal times", (name) => {
    const history = [
      call(READ, 1, 1, null, name),
      call(WRITE, 1, 2, null, name),
      call(READ, 2, 2, 1, name),
      call(WRITE, 2, 3, null, name),
      call(READ, 3, 3, 1, name),
      call(READ, 5, 6, 1, name),
    ];
    expect(verdictOf(register, history)).toBe("linearizable");
  });

  it("takes keys that differ in case for two, if two such keys are both written", () => {
    const others = ["xY", "Xy"].map((key, at) => call({ ...WRITE, key }, 1, 2, null, `p${at}`));
    const verdictWith = (written: string, read: string) =>
      verdictOf(register, [...checked, ...apart(written, read), ...others]);
    expect(verdictWith("aB", "Ab")).toBe("linearizable");
    expect(verdictWith("/user", "user")).toMatch(/^incomplete: .*is only written/);
  });

  it("finds the order that keeps that of each process, if the first does not", () => {
    const other = call({ ...WRITE, value: null }, 0, 9, null, "b");
    expect(verdictOf(register, [written, call(READ, 2, 3, null), other])).toBe("linearizable");
  });

  it.each([
    ["no operation has succeeded", []],
    ["no operation has succeeded", [{ ...written, response: null }]],
    ["would accept any answer", [written, call(READ, 3, 4, unknown)]],
    ["no object is both", [written, call({ ...READ, key: "x" }, 3, 4, null)]],
    ["any order would do", [call(WRITE, 5, 5, null), call(READ, 5, 5, null, "b")]],
    ["any order would do", [call(WRITE, 1, 1e12, null), call(READ, 2, 2e12, null)]],
    ["any order would do", [call(WRITE, 1, 1e12, null), call(READ, 9, 1e12 + 9, null, "b")]],
    ["no write is acknowledged", [lost, lost, call(READ, 3, 4, 1, "b")]],
    ["is only written", [...checked, ...apart("é/7", "%C3%A9%2F7")]],
    ["is only written", [...checked, ...apart("/User", "user")]],
    ["is only written", [...checked, ...apart(7, "7")]],
    ["equal times", [call(READ, 0, 0, null), written, call(READ, 2, 3, null)]],
  ])("is incomplete because %s: %#", (gap, history) => {
    expect(verdictOf(register, history)).toMatch(new RegExp(`^incomplete: .*${gap}`));
  });

  it.each([
    ["one of read, write, found put", call({ kind: "put", value: 1 }, 1, 2, null)],
    ["needs `value`", call({ kind: "write", val: 1 }, 1, 2, null)],
    ["has value, but no output", { ...written, response: { at: 2, value: 1 } as never }],
    ["must be a text", call({ ...READ, key: ["x"] }, 1, 2, null)],
  ])("is refused with: %s", (error, operation) => {
    expect(() => verdictOf(register, [operation])).toThrow(error);
  });

  it("takes a model that refuses by its state, and not by an output", () => {
    const step = (isHeld: boolean, input: string) =>
      isHeld === (input === "lock") ? [] : [!isHeld];
    const history = [call("lock", 1, 2, null), call("unlock", 3, 4, null)];
    expect(verdictOf({ name: "mutex", initial: false, step }, history)).toBe("linearizable");
  });

  describe("with a counter that ignores unknown kinds", () => {
    const step = (n: number, { kind }: { kind: string }, output: unknown) => {
      if (kind === "add") return [n + 1];
      return kind !== "read" || output === unknown || output === n ? [n] : [];
    };
    const counter = { name: "counter", initial: 0, step };
    const add = call({ kind: "add" }, 1, 2, "ok");
    const sound = [add, call(READ, 3, 4, 1)];
    const get = call({ kind: "get" }, 5, 6, 0);

    it("is incomplete if such a kind has an answer", () => {
      expect(verdictOf(counter, [...sound, call({ kind: "ping" }, 5, 6, null)])).toBe(
        "linearizable",
      );
      expect(verdictOf(counter, [...sound, get])).toContain('ignores "get"');
    });

    it("passes if the model names the kind", () => {
      const strict: typeof step = (n, input, output) =>
        ["add", "read", "get"].includes(input.kind) ? step(n, input, output) : [];
      expect(verdictOf({ ...counter, step: strict }, [...sound, get])).toBe("linearizable");
    });

    it("is incomplete if no change is acknowledged", () => {
      const open = [add, add].map((it) => ({ ...it, response: null }));
      expect(verdictOf(counter, [...open, ...sound])).toBe("linearizable");
      expect(verdictOf(counter, [...open, call(READ, 3, 4, 1)])).toContain("no write is");
    });
  });

  it("passes a model that forbids only some answers", () => {
    const step = (state: null, _input: unknown, output: unknown) =>
      Object(output).balance < 0 ? [] : [state];
    const history = [call("pay", 1, 2, { balance: 7 })];
    expect(verdictOf({ name: "till", initial: null, step }, history)).toBe("linearizable");
  });

  it("does not pass a model that refuses nothing", () => {
    const counter = (step: (count: number, input: unknown, output: unknown) => unknown) =>
      verdictOf({ name: "counter", initial: 0, step }, [call("add", 1, 2, 7)]);
    expect(counter((n, _, output) => [output === n + 1 && output])).toContain("would accept any");
    expect(() => counter((n) => `${n + 1}`)).toThrow("must return a list");
  });
});

describe("in a file", () => {
  function verdictIn(events: readonly object[], model = "register"): string {
    const calls = parseHistory(JSON.stringify(events));
    const named = namedModels.get(model)!;
    const operations = isHistoryError(calls) ? calls : operationsOf(named, calls);
    return isHistoryError(operations) ? operations.fault : verdictOf(named.model, operations);
  }

  type Stamp = (second: number, isInvocation: boolean) => object;
  const write = (stamp: Stamp, type = "ok") => [
    { process: 0, type: "invoke", f: "write", value: 1, ...stamp(1, true) },
    { process: 0, type, ...stamp(2, false) },
  ];
  const read = (stamp: Stamp, value: unknown, type = "ok") => [
    { process: 1, type: "invoke", f: "read", ...stamp(5, true) },
    { process: 1, type, value, ...stamp(6, false) },
  ];
  const date = (second: number) => new Date(Date.UTC(2026, 0, 1, 10, 0, second));
  const none = () => ({});

  it.each<readonly [string, Stamp]>([
    ["ISO dates", (it) => ({ time: date(it) })],
    ["microseconds of ISO dates", (it) => ({ time: `2026-01-01T10:00:00.000${it}00000+01:00` })],
    ["dates of HTTP", (it) => ({ time: date(it).toUTCString() })],
    ["times of day", (it) => ({ time: `10:00:0${it}` })],
    ["numbers in texts", (it) => ({ time: `${it * 5}` })],
    ["pairs of hrtime", (it) => ({ time: [1, it] })],
    ["a timestamp", (it) => ({ timestamp: it })],
    ["times of invocations", (time, isInvocation) => (isInvocation ? { time } : {})],
    ["times of completions", (time, isInvocation) => (isInvocation ? {} : { time })],
  ])("%s show that logs were joined end to end", (_, stamp) => {
    expect(verdictIn([...write(stamp), ...read(stamp, 1)])).toBe("linearizable");
    expect(verdictIn([...read(stamp, null), ...write(stamp)])).toContain("sort the events");
  });

  it("refuses an unknown format", () => {
    expect(parseHistory("[]", "jsonl" as never)).toHaveProperty(
      "fault",
      expect.stringMatching("found jsonl"),
    );
  });

  it("refuses a time that it cannot read", () => {
    expect(verdictIn(write(() => ({ time: "noon" })))).toContain('expected "time" to be');
    const at = () => ({ at: "n1" });
    expect(verdictIn([...write(at), ...read(at, 1)])).toBe("linearizable");
  });

  it("is incomplete unless a read succeeds", () => {
    expect(verdictIn([...write(none, "fail"), ...read(none, 1, "fail")])).toContain("succeeded");
    expect(verdictIn([...write(none), ...read(none, 1, "info")])).toContain("any answer");
  });

  it("refuses a key or a failure under another name", () => {
    expect(verdictIn(write(() => ({ k: "x" })))).toContain('name it "key"');
    const acquire = (more: object) => [
      { process: 0, type: "invoke", f: "acquire" },
      { process: 0, type: "ok", ...more },
    ];
    expect(verdictIn(acquire({ success: true }), "lock")).toBe("linearizable");
    expect(verdictIn(acquire({ success: false }), "lock")).toContain('name it "value"');
  });
});
