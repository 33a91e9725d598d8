/**
 * One of three embedded servers: `CHECKOUT LOAD INDEX FIRST_PORT DIRECTORY`. It speaks the protocol
 * of `--peer` in `../writes.ts`, and takes the other fields of `Order` too.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import type { StateMachine } from "../../state-machine/index.ts";
import type { Point } from "../shell/load.ts";
import { closedLoop } from "./closed-loop.ts";
import type { Order } from "./contenders.ts";
import { openLoop } from "./open-loop.ts";

const [root = "", load, index, firstPort, dataDir = ""] = process.argv.slice(2);
const { DIAL_PORT = firstPort, CERTIFICATES } = process.env;
const { startServer }: typeof import("../../shell/index.ts") = await import(
  pathToFileURL(join(root, "dist/shell/index.js")).href
);
// The checkout's own copy, or one contender would have two in memory.
const Schema: typeof import("effect/Schema") = await import(
  pathToFileURL(createRequire(join(root, "package.json")).resolve("effect/Schema")).href
);

const Put = Schema.Struct({ key: Schema.String, value: Schema.String });
const typed = { command: Schema.toStandardSchemaV1(Put) };
const KEYS_OF_FILL = 5000;

function count(before: number, command: unknown) {
  if (typeof command === "string" && command.startsWith("!")) throw new Error("it is refused");
  const state = before + 1;
  const response = load === "objects" ? { isGranted: true, owner: "ann", token: state } : state;
  return { state, response };
}

/** The key `fill` adds many keys, so that a large state is quick to make. */
function put(state: Record<string, string>, { key, value }: typeof Put.Type) {
  state[key] = value;
  for (let at = 0; key === "fill" && at < KEYS_OF_FILL; at++) {
    state[`key-${Number(value) + at}`] = Buffer.alloc(100, `${at}`).toString();
  }
  return { state, response: null };
}

function machine(): object {
  if (load === "state") return { ...typed, initial: {}, apply: put };
  if (load === "recommended") return { ...typed, initial: 0, apply: count };
  const counter = { initial: 0, apply: count, snapshot: String, restore: Number };
  return load === "bytes" ? { ...counter, command: "bytes" } : counter;
}

const id = `n${index}`;
const pem = (name: string): string => readFileSync(join(`${CERTIFICATES}`, name), "utf8");
const server = await startServer({
  id,
  cluster: "bench",
  create: true,
  members: Object.fromEntries(
    [0, 1, 2].map((at) => [`n${at}`, `127.0.0.1:${Number(DIAL_PORT) + at}`]),
  ),
  listen: `127.0.0.1:${Number(firstPort) + Number(index)}`,
  dataDir,
  machine: machine() as StateMachine<unknown, unknown>,
  ...(CERTIFICATES && {
    tls: { ca: pem("ca.pem"), cert: pem(`${id}.pem`), key: pem(`${id}.key`) },
  }),
  // As hashicorp/raft has it. The elections of a large state are counted with the default.
  ...(load !== "state" && { timing: { electionTimeout: 1000 } }),
});

const inSession = (command: typeof Put.Type, options?: { signal: AbortSignal }) =>
  server.session().propose(command as never, options);
let next = 1e11;

function callOf({ reads, hasSignals, bytes = 256 }: Order): () => Promise<unknown> {
  if (reads) return () => server.read();
  // Twelve digits come before it.
  const fill = "v".repeat(bytes - 12);
  const buffer = Buffer.alloc(bytes, "bytes");
  if (load === "bytes") return () => server.propose(buffer as never);
  const value = fill.slice('{"key":"","value":""}'.length);
  if (hasSignals) return () => inSession({ key: `k${++next}`, value }, new AbortController());
  if (load === "recommended" || load === "state")
    return () => inSession({ key: `k${++next}`, value });
  return () => {
    const throws = ++next % 100 === 0 && load === "throws";
    if (!throws) return server.propose(`${next}${fill}`);
    return server.propose(`!${next}${fill}`).catch((error) => {
      if (error._tag !== "MachineFailed") throw error;
    });
  };
}

async function answerTo(order: Order): Promise<Point> {
  const { fills, keys, rate, seconds, takesSnapshot } = order;
  for (let at = 0; fills && at < keys; at += KEYS_OF_FILL) {
    await inSession({ key: "fill", value: `${at}` });
  }
  const { term } = server.status();
  const [point, other] = await Promise.all([
    rate ? openLoop({ rate, seconds }, callOf(order)) : closedLoop(order, callOf(order)),
    order.beside && answerTo(order.beside),
    takesSnapshot && server.takeSnapshot(),
  ]);
  const errors = point.errors + (other?.errors ?? 0);
  return { ...point, errors, newTerms: server.status().term - term };
}

for await (const line of createInterface({ input: process.stdin })) {
  const order: Order | null = JSON.parse(line);
  const answer = order === null ? server.status().role === "leader" : await answerTo(order);
  console.log(JSON.stringify(answer));
}
await server.crash();
