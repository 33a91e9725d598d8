/**
 * One of three portable servers, on the file and the TCP of `examples/reference-host/`. It speaks
 * the protocol of `--peer` in `../writes.ts` for a number in flight.
 */
import { createInterface } from "node:readline";
import { startServer } from "quorate/portable";
import { storeIn } from "../../examples/reference-host/store.ts";
import { listen, send } from "../../examples/reference-host/tcp.ts";
import { closedLoop } from "./closed-loop.ts";
import type { Order } from "./contenders.ts";

const [index = "", firstPort, directory = ""] = process.argv.slice(2);
const { DIAL_PORT = firstPort } = process.env;
const server = await startServer({
  id: index,
  cluster: "bench",
  create: ["0", "1", "2"],
  machine: {
    initial: 0,
    apply: (count: number) => ({ state: count + 1, response: count + 1 }),
    snapshot: String,
    restore: Number,
  },
  store: storeIn(directory),
  send: (to, text) => send(`${Number(DIAL_PORT) + Number(to)}`, text),
  timing: { electionTimeout: 1000 },
});
await listen(`${Number(firstPort) + Number(index)}`, server.receive);

let next = 1e11;
for await (const line of createInterface({ input: process.stdin })) {
  const order: Order | null = JSON.parse(line);
  // Twelve digits come before it.
  const fill = "v".repeat((order?.bytes ?? 256) - 12);
  const point = order && (await closedLoop(order, () => server.propose(`${++next}${fill}`)));
  console.log(JSON.stringify(point ?? server.status().role === "leader"));
}
process.exit();
