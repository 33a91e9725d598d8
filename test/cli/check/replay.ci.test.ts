import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { KERNEL_REVISION } from "../../../kernel/index.ts";
import { file, quorate, quorateJson, refusalOf, refusalTable, reportOf, steady } from "../run.ts";

/** A trace by hand: lines 1 to 3, then `actions` from line 4 on. */
function trace(name: string, actions: readonly string[], property = "none"): string {
  const lines = ["quorate trace 1", `property ${property}`, "", ...actions, ""];
  return file(name, lines.join("\n"));
}

const PRE_VOTE = ["timeout n1", "deliver n1 n2 pre-vote#1"];

describe("replay", () => {
  it.each([[[]], [["--verbose"]], [["--quiet"]]])("shows what happens, with %j", async (flags) => {
    expect(await reportOf(["replay", trace("good.trace", PRE_VOTE), ...flags])).toMatchSnapshot();
  });

  it("draws a picture with --svg, or says why it cannot", async () => {
    const [path, picture] = [trace("drawn.trace", PRE_VOTE), file("drawn.svg", "")];
    await quorate(["replay", path, "--svg", picture]);
    expect(readFileSync(picture, "utf8")).toContain(">asks for pre-votes</text>");
    const { code, stderr } = await quorate(["replay", path, "--svg", "/nowhere/drawn.svg"]);
    expect(stderr).toContain("/nowhere/drawn.svg");
    expect(code).toBe(2);
  });

  it("keeps to ASCII where the locale does", async () => {
    const path = trace("ascii.trace", PRE_VOTE);
    const { stdout } = await quorate(["replay", path], { env: { LC_ALL: "C" } });
    expect(stdout).toContain(":------->|");
    expect(stdout).toMatch(/^[\n -~]*$/);
  });

  it("prints one JSON object with --json", async () => {
    const { code, stdout } = await quorate(["replay", "--json", trace("json.trace", PRE_VOTE)]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      replayed: true,
      property: null,
      violation: null,
      bounds: { servers: 3, network: "unordered" },
      steps: [
        { line: 4, action: "timeout n1" },
        { line: 5, action: PRE_VOTE[1] },
      ],
      fault: null,
    });
  });

  it("names file, line and reason of a mismatch", async () => {
    const head = `quorate trace 2\nproperty none\nkernel ${KERNEL_REVISION}`;
    const paths = [
      trace("parse.trace", ["timeout n1 = abc"]),
      trace("syntax.trace", ["timeout n1", "fly n2"]),
      file("state.trace", `${head}\ntimeout n1 = 000000000000`),
      trace("name.trace", PRE_VOTE, "Speed"),
      file("empty.trace", ""),
      file("binary.trace", "\u0001"),
    ];
    const rows = paths.map((path) => [path]);
    const table = await refusalTable(["replay"], rows);
    expect(table.replace(/\b[\da-f]{12}\b/, "DIGEST")).toMatchSnapshot();
  });

  it("takes actions alone, as check --from does", async () => {
    const path = file("bare", "timeout n1\ndeliver n1 n2 request-vote#1\n");
    expect(await quorateJson(["replay", path])).toMatchObject({ code: 0, steps: { length: 2 } });
  });

  it("says that it runs the real kernel where a trace may be of another", async () => {
    const path = trace("other.trace", PRE_VOTE, "Log Matching");
    expect(await refusalOf(["replay", path])).toMatchSnapshot();
  });

  it("says what was possible instead, also as JSON", async () => {
    const path = trace("impossible.trace", ["restart n1"]);
    const { code, stdout, stderr } = await quorate(["replay", "--json", path]);
    expect(code).toBe(2);
    expect(steady(stderr)).toMatchSnapshot();
    expect(JSON.parse(stdout)).toMatchObject({
      replayed: false,
      fault: { line: 4, why: expect.stringContaining("n1") },
    });
    expect(stderr).toContain(JSON.parse(stdout).fault.why);
  });

  it("ends quietly when nobody reads its output any more", async () => {
    const path = trace("long.trace", Array(500).fill("timeout n1"));
    const main = fileURLToPath(new URL("../../../cli/main.ts", import.meta.url));
    const child = spawn(process.execPath, [main, "replay", path]);
    child.stdout.destroy();
    let stderr = "";
    child.stderr.on("data", (chunk: Buffer) => {
      stderr += chunk;
    });
    const code = await new Promise((resolve) => child.on("close", resolve));
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  });
});
