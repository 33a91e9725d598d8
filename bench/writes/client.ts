/**
 * The `quorate/client` of a checkout, in a process of its own: `CHECKOUT URL...`. It answers each
 * `Order` on its input with a `Point`. Of two clients in one process, the one that runs first meets
 * a small heap, and V8 then treats its objects worse for good.
 */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import type { Point } from "../shell/load.ts";
import { anyKey, keyText, VALUE } from "../shell/system.ts";
import { closedLoop } from "./closed-loop.ts";
import type { Order } from "./contenders.ts";

const [root = "", ...endpoints] = process.argv.slice(2);
const { makePromiseClient }: typeof import("../../service/client/index.ts") = await import(
  pathToFileURL(join(root, "dist/service/client/index.js")).href
);
const byDefault = makePromiseClient({ endpoints });

async function answerTo(order: Order): Promise<Point> {
  const { inFlight, keys, sessionForEach } = order;
  if (!sessionForEach) return closedLoop(order, () => byDefault.put(`${anyKey(keys)}`, VALUE));
  const client = makePromiseClient({ endpoints, maxSessions: inFlight });
  const put = () => client.put(keyText(anyKey(keys)), VALUE);
  // It finds the leader, and opens its sessions and connections.
  await put();
  await Promise.all(Array.from({ length: inFlight }, put));
  return closedLoop(order, put).finally(client.close);
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await answerTo(JSON.parse(line))));
}
await byDefault.close();
