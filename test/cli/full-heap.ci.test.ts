/** A checker ends with a report at a full heap, and its supervisor is otherwise not to be seen. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { file, moduleOf, quorate, quorateJson } from "./run.ts";

const MAIN = fileURLToPath(new URL("../../cli/main.ts", import.meta.url));
const SMALL_HEAP = { env: { NODE_OPTIONS: "--max-old-space-size=64" } };

function tlaCheck(name: string, initial: string, next: string): readonly string[] {
  file(`${name}.cfg`, "INIT Init NEXT Next");
  const head = `---- MODULE ${name} ----\nEXTENDS Integers, Sequences, TLC\nVARIABLE x`;
  const text = `${head}\nInit == x = ${initial}\nNext == ${next}\n====`;
  return ["tla", "check", file(`${name}.tla`, text)];
}

describe.skipIf(process.platform === "win32")("at the limit of memory", () => {
  it("a search for states without a bound stops with exit code 3", async () => {
    const next = "\\E v \\in 1..9 : x' = Append(x, [term |-> Len(x), value |-> v])";
    const result = await quorateJson(tlaCheck("Log", "<<>>", next), SMALL_HEAP);
    expect(result).toMatchObject({ code: 3, verdict: "limit", stoppedBy: "memory" });
  });

  it("one allocation that is larger than the heap gets a report, and no crash dump", async () => {
    const args = tlaCheck("Huge", "0", "x' = [i \\in 1..20000000 |-> <<i>>]");
    const { code, stdout, stderr } = await quorate(args, SMALL_HEAP);
    expect([code, stderr]).toEqual([3, ""]);
    expect(stdout).toMatch(/^Stopped at the limit of memory: Node's heap of 64 MiB is full/);
    expect(stdout).toContain("--max-old-space-size");
  });

  it("a value that no heap could hold is no internal error", async () => {
    // A module would need seconds to build such a text, so the line of progress does.
    const rss = vi.spyOn(process.memoryUsage, "rss");
    onTestFinished(() => rss.mockRestore());
    rss.mockImplementation(() => "x".repeat(2 ** 30).length);
    const result = await quorateJson(tlaCheck("Count", "0", "x' = x + 1"));
    expect(result).toMatchObject({ code: 3, verdict: "limit", stoppedBy: "memory" });
    expect(result.cause).toContain("larger than Node allows");
  });

  it("a history that does not fit is undecided", async () => {
    const put = (n: number): string => `0 :invoke :write ${n}\n0 :ok :write ${n}\n`;
    const history = file("long.txt", Array.from({ length: 300_000 }, (_, n) => put(n)).join(""));
    const result = await quorateJson(["linearizability", history, "--model=register"], SMALL_HEAP);
    expect(result).toMatchObject({ code: 3, verdict: "unknown", reason: "memory" });
  });
});

describe.skipIf(process.platform === "win32")("the supervisor of a checker", () => {
  it("shows another crash as it is, and dies of the same signal", async () => {
    const preload = moduleOf(`
      import { writeSync } from "node:fs";
      if (process.env.QUORATE_SUPERVISOR) {
        writeSync(2, "before\\nFATAL ERROR: another cause\\n");
        process.kill(process.pid, "SIGKILL");
      }`);
    const ran = await quorate(["replay", "none.trace"], { preload });
    expect(ran).toEqual({ code: null, stdout: "", stderr: "before\nFATAL ERROR: another cause\n" });
  });

  it("passes on a descriptor that an argument names, and a file as standard error", () => {
    const [history, errors] = [file("cut.txt", "0 :invoke :pop nil\n"), file("errors.txt")];
    const [input, output] = [openSync(history, "r"), openSync(errors, "w")];
    const args = [MAIN, "linearizability", "/dev/fd/4", "--model=queue"];
    const stdio = ["ignore", "ignore", output, "ignore", input] as const;
    const { status } = spawnSync(process.execPath, args, { stdio: [...stdio] });
    for (const it of [input, output]) closeSync(it);
    expect(readFileSync(errors, "utf8")).toContain('/dev/fd/4:1: expected "f" to be one of');
    expect(status).toBe(2);
  });

  it("supervises a checker that writes a file to /dev/stderr", async () => {
    const preload = moduleOf(`if (process.env.QUORATE_SUPERVISOR) console.log("supervised");`);
    const trace = file("one.trace", "timeout n1\n");
    const ran = await quorate(["replay", trace, "--svg", "/dev/stderr"], { preload });
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining("</svg>") });
    expect(ran.stdout).toMatch(/^supervised\n/);
  });

  it.each([
    ["--inspect=127.0.0.1:0", true],
    ["--inspect-port=0", false],
  ])("says whether %s leaves a checker without it", async (NODE_OPTIONS, isSaid) => {
    const { stderr } = await quorate(["replay", "none.trace"], { env: { NODE_OPTIONS } });
    expect(stderr.includes("under --inspect, a full heap aborts")).toBe(isSaid);
  });

  it("leaves no endless evaluation behind when it is killed", async () => {
    const endless = "PrintT(x) /\\ x' = x /\\ \\A a, b, c \\in 1..100000 : a + b + c > x";
    const supervisor = spawn(process.execPath, [MAIN, ...tlaCheck("Endless", "0", endless)]);
    onTestFinished(() => void supervisor.kill("SIGKILL"));
    await once(supervisor.stderr, "data");
    supervisor.kill("SIGKILL");
    // The checker has the other end of this pipe.
    await once(supervisor.stdout.resume(), "end");
    expect(supervisor.stdout.readableEnded).toBe(true);
  });
});
