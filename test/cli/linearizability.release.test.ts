/** `quorate linearizability` as a user runs it. */
import { execFileSync, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { file, moduleOf, quorate, refusalTable, reportOf, transcript } from "./run.ts";

const MAIN = fileURLToPath(new URL("../../cli/main.ts", import.meta.url));

const lines = (...events: readonly object[]): string =>
  events.map((event) => `${JSON.stringify(event)}\n`).join("");

const put = (process: number, key: string, value: string): readonly object[] => [
  { process, type: "invoke", f: "put", key, value },
  { process, type: "ok" },
];
const get = (process: number, key: string, value: string): readonly object[] => [
  { process, type: "invoke", f: "get", key },
  { process, type: "ok", value },
];

const good = lines(...put(0, "x", "1"), ...get(1, "x", "1"), ...put(0, "y", "2"));
const bad = lines(
  ...get(2, "y", ""),
  ...put(0, "x", "1"),
  { process: 3, type: "invoke", f: "put", key: "x", value: "3" },
  ...get(1, "x", ""),
);

/** Concurrent enqueues, each value twice, and then an empty queue: undecided for very long. */
const endless = lines(
  ...Array.from({ length: 26 }, (_, process) => {
    return { process, type: "invoke", f: "enqueue", value: process >> 1 };
  }),
  ...Array.from({ length: 26 }, (_, process) => ({ process, type: "ok" })),
  { process: 0, type: "invoke", f: "dequeue" },
  { process: 0, type: "ok", value: null },
);

const keyValue = ["--model", "key-value"];

describe("linearizability", () => {
  it.each([
    ["a linearizable history", good, []],
    ["it with --quiet", good, ["--quiet"]],
    ["the operations that contradict one another", bad, []],
  ])("reports %s", async (_, history, flags) => {
    const args = ["linearizability", file("history.jsonl", history), ...keyValue, ...flags];
    expect(await reportOf(args)).toMatchSnapshot();
  });

  it("explains a long queue's violation by the items that were taken out of order", async () => {
    const call = (f: string, value: number): readonly object[] => [
      { process: 0, type: "invoke", f, value: f === "enqueue" ? value : null },
      { process: 0, type: "ok", value },
    ];
    const values = Array.from({ length: 40 }, (_, n) => n);
    const history = lines(
      ...values.flatMap((it) => call("enqueue", it)),
      ...values.slice(0, 37).flatMap((it) => call("dequeue", it)),
      { process: 1, type: "invoke", f: "dequeue" },
      ...call("dequeue", 39),
    );
    const args = ["linearizability", file("queue.jsonl", history), "--model", "queue"];
    expect(await reportOf(args)).toMatchSnapshot();
  });

  it("keeps to ASCII where the locale does", async () => {
    const args = ["linearizability", file("ascii.jsonl", bad), ...keyValue];
    const { stdout } = await quorate(args, { env: { LC_ALL: "C" } });
    expect(stdout).toContain("|-|");
    expect(stdout).toMatch(/^[\n -~]*$/);
  });

  it("prints one JSON object with --json", async () => {
    const args = ["linearizability", "--json", file("json.jsonl", bad), ...keyValue];
    const { code, stdout } = await quorate(args);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: "violated",
      model: "key-value",
      operations: 4,
      withoutOutcome: 1,
      partitions: 2,
      reason: null,
      failure: {
        key: "x",
        core: [
          { process: "0", f: "put", value: "1", invokedAt: 3, respondedAt: 4, answer: null },
          { process: "1", f: "get", value: null, invokedAt: 6, respondedAt: 7, answer: "" },
        ],
        isMinimal: true,
        unexplained: { process: "1", respondedAt: 7 },
        longest: { state: '"1"' },
        window: null,
      },
    });
  });

  it("stops at --max-seconds: exit code 3", async () => {
    const path = file("endless.jsonl", endless);
    const args = ["linearizability", path, "--model", "queue", "--max-seconds", "0.2"];
    expect(await reportOf([...args, "--quiet"])).toMatchSnapshot();
  });

  it("is interrupted: exit code 130, with what was found so far", async () => {
    const path = file("interrupted.jsonl", endless);
    const args = ["linearizability", path, "--model", "queue"];
    // The signal comes once the check listens for it, and goes through its supervisor.
    const preload = moduleOf(`
      const on = process.on.bind(process);
      if (process.env.QUORATE_SUPERVISOR) process.on = (event, listener) => {
        if (event === "SIGTERM") setImmediate(() => process.kill(process.ppid, "SIGINT"));
        return on(event, listener);
      };
    `);
    expect(transcript(await quorate([...args, "--quiet"], { preload }))).toMatchSnapshot();
  });

  it("reads standard input, and detects the format", () => {
    const input = [
      "INFO  jepsen.util - 0\t:invoke\t:write\t1",
      "INFO  jepsen.util - 0\t:ok\t:write\t1",
      "INFO  jepsen.util - 1\t:invoke\t:cas\t[nil 2]",
      "INFO  jepsen.util - 1\t:ok\t:cas\t[nil 2]",
    ].join("\n");
    const args = [MAIN, "linearizability", "-", "--model", "cas-register", "--quiet"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { input });
    expect(stderr.toString()).toBe("");
    expect(stdout.toString()).toMatchSnapshot();
    expect(status).toBe(1);
    const fixed = input.replaceAll("nil", "1");
    const passed = execFileSync(process.execPath, [...args, "--json"], { input: fixed });
    expect(JSON.parse(passed.toString()).verdict).toBe("linearizable");
  });

  it.each([
    [
      ["linearizability", "--help"],
      ["--model", "jepsen.util", '"type": "invoke"', "EXIT CODES"],
    ],
  ])("%j explains itself", async (args, parts) => {
    const { code, stdout } = await quorate(args);
    expect(code).toBe(0);
    for (const part of parts) expect(stdout).toContain(part);
  });

  it("refuses bad flags and files, each with its reason", async () => {
    const rows = [
      ["x.jsonl"],
      keyValue,
      ["x", "--model", "stack"],
      ["x", ...keyValue, "--format", "xml"],
      ["x", ...keyValue, "--max-seconds", "0"],
      ["/nowhere", ...keyValue],
      [file("empty.jsonl", ""), ...keyValue],
      [file("cut.jsonl", `${good}{"pro`), ...keyValue],
      [file("other.jsonl", good), "--model", "lock"],
      [file("binary", "\0\u0001\n\0"), ...keyValue],
    ];
    expect(await refusalTable(["linearizability"], rows)).toMatchSnapshot();
  });
});
