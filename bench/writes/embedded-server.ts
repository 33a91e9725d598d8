/**
 * One of three embedded servers that count commands: `CHECKOUT LOAD INDEX FIRST_PORT DIRECTORY`.
 * It speaks the protocol of `--peer` in `../writes.ts`. A run with `reads` asks for reads.
 */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { closedLoop } from "./closed-loop.ts";

const [root = "", load, index, firstPort, dataDir = ""] = process.argv.slice(2);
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
    apply: (count: number, command: string) => {
      if (command.startsWith("!")) throw new Error("it is refused");
      const state = count + 1;
      const response = load === "objects" ? { isGranted: true, owner: "ann", token: state } : state;
      return { state, response };
    },
    snapshot: String,
    restore: Number,
  },
  // As hashicorp/raft has it.
  timing: { electionTimeout: 1000 },
});

/** With twelve digits before it, a command has 256 bytes. */
const FILL = "v".repeat(244);
let next = 1e11;

function write(): Promise<unknown> {
  const throws = ++next % 100 === 0 && load === "throws";
  if (!throws) return server.propose(`${next}${FILL}`);
  return server.propose(`!${next}${FILL}`).catch((error) => {
    if (error._tag !== "MachineFailed") throw error;
  });
}

for await (const line of createInterface({ input: process.stdin })) {
  const run = JSON.parse(line);
  const answer =
    run === null
      ? server.status().role === "leader"
      : await closedLoop(run, run.reads ? () => server.read() : write);
  console.log(JSON.stringify(answer));
}
await server.crash();
