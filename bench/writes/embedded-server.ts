/**
 * One of three embedded servers that count commands: `CHECKOUT INDEX FIRST_PORT DIRECTORY`. Each
 * line of its input is JSON, and gets a line: null asks whether it leads, and a `Run` for a load.
 */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { closedLoop } from "./closed-loop.ts";

const [root = "", index, firstPort, dataDir = ""] = process.argv.slice(2);
const { startServer }: typeof import("../../shell/index.ts") = await import(
  pathToFileURL(join(root, "dist/compat/shell.js")).href
);
const server = await startServer({
  id: `n${index}`,
  cluster: "bench",
  members: Object.fromEntries(
    [0, 1, 2].map((at) => [`n${at}`, `127.0.0.1:${Number(firstPort) + at}`]),
  ),
  dataDir,
  machine: {
    initial: 0,
    apply: (count: number) => ({ state: count + 1, response: count + 1 }),
    snapshot: String,
    restore: Number,
  },
  // As hashicorp/raft has it.
  timing: { electionTimeout: 1000 },
});

/** With twelve digits before it, a command has 256 bytes. */
const FILL = "v".repeat(244);
let next = 1e11;

for await (const line of createInterface({ input: process.stdin })) {
  const run = JSON.parse(line);
  const answer =
    run === null
      ? server.status().role === "leader"
      : await closedLoop(run, () => server.propose(`${next++}${FILL}`));
  console.log(JSON.stringify(answer));
}
await server.crash();
