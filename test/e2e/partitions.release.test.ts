/** Servers under network partitions: no acknowledged write is lost, and no read is stale. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFailed, onTestFinished } from "vitest";
import { quorate } from "../cli/run.ts";
import { newFolder } from "../tools/folders.ts";
import { UNSHARE } from "./partitions/namespaces.ts";
import { IDS } from "./partitions/network.ts";

const SCENARIO = fileURLToPath(new URL("./partitions/scenario.ts", import.meta.url));
const env = { ...process.env, NODE_V8_COVERAGE: undefined };

/** Why this machine gives no network namespaces; null where it does. */
function namespacesError(): string | null {
  const [program = "", ...words] = [...UNSHARE, process.execPath, SCENARIO, "probe"];
  const { status, error, stderr } = spawnSync(program, words, { env, encoding: "utf8" });
  return status === 0 ? null : (error?.message ?? stderr.trim());
}

const fault = namespacesError();
if (fault !== null) {
  console.warn(`No network namespaces, so the network is cut by proxies instead: ${fault}`);
}

/** Runs the scenario to its end, then checks what clients saw and what servers recorded. */
async function survives(prefix: readonly string[], network: string): Promise<void> {
  const folder = newFolder();
  const [program = "", ...words] = [...prefix, process.execPath, SCENARIO, network, folder];
  const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (piece: Buffer) => (output += piece));
  }
  onTestFailed(() => console.error(output));
  const [code] = await once(child, "close");
  expect(code).toBe(0);
  const journals = IDS.map((id) => join(folder, "journals", id));
  const clients = ["--history", join(folder, "history.jsonl"), "--model", "key-value"];
  const audit = await quorate(["audit", ...journals, ...clients]);
  expect(audit.stderr + audit.stdout).toContain("Verified");
  expect(audit.code).toBe(0);
}

describe("a network that breaks", () => {
  // Reported as skipped without namespaces, because the proxies are a weaker substitute.
  it.skipIf(fault !== null)("between hosts, which are network namespaces", async () => {
    await survives(UNSHARE, "namespaces");
  });
  if (fault !== null) {
    it("between processes, cut by proxies", async () => {
      await survives([], "proxies");
    });
  }
});
