/** The clusters that `writes.ts` compares, each with one way to write to it. */
import { mkdirSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { txnCall } from "../shell/etcd.ts";
import { runGrpcLoad } from "../shell/grpc.ts";
import { type Point, type Run, runLoad } from "../shell/load.ts";
import { giveUp, start } from "../shell/process.ts";
import { KEY_DIGITS, leaderOf, type System, until, VALUE } from "../shell/system.ts";
import { closedLoop } from "./closed-loop.ts";

export interface Contender {
  readonly name: string;
  /** The processes of its three servers. */
  readonly pids: () => readonly number[];
  /** Counts writes, not requests. */
  readonly load: (run: Run) => Promise<Point>;
}

const SERVERS = [0, 1, 2];

/** Three processes of `command`, which answer as `embedded-server.ts` does. */
export function embedded(
  name: string,
  [program = "", ...words]: readonly string[],
  port: number,
  place: string,
  measures: "writes" | "follower reads" = "writes",
): Contender {
  const servers = SERVERS.map((at) => {
    const directory = join(place, `${port}-${at}`);
    mkdirSync(directory);
    const child = start(program, [...words, `${at}`, `${port}`, directory], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    child.once("close", (code) => code && giveUp(`${name}: server ${at} ended with code ${code}`));
    const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
    const answers = lines[Symbol.asyncIterator]();
    const ask = async (run: (Run & { readonly reads?: true }) | null): Promise<unknown> => {
      child.stdin?.write(`${JSON.stringify(run)}\n`);
      return JSON.parse(`${(await answers.next()).value}`);
    };
    return { pid: child.pid as number, ask };
  });
  const leader = async () => {
    for (const server of servers) if (await server.ask(null)) return server;
    return null;
  };
  return {
    name,
    pids: () => servers.map(({ pid }) => pid),
    load: async (run) => {
      const leading = await until(`a leader of ${name}`, 50, leader);
      if (measures === "writes") return leading.ask(run) as Promise<Point>;
      // A read waits for notices only while somebody writes.
      const writing = leading.ask({ ...run, inFlight: 1 });
      const point = await servers.find((it) => it !== leading)?.ask({ ...run, reads: true });
      await writing;
      return point as Point;
    },
  };
}

function atLeader(
  name: string,
  system: System,
  load: (url: string, run: Run) => Promise<Point>,
): Contender {
  return {
    name,
    pids: () => SERVERS.map((at) => system.pid(at)),
    load: async (run) => load(system.urls[await leaderOf(system)] as string, run),
  };
}

const keyText = (key: number): string => String(key).padStart(KEY_DIGITS, "0");
const anyKey = (keys: number): number => Math.floor(Math.random() * keys);

/** A request for each put, without sessions. etcd's requests share `connections`. */
export function singlePuts(
  name: string,
  system: System,
  place: string,
  connections = 1,
): Contender {
  const { grpc, put } = system;
  return atLeader(name, system, (url, run) =>
    grpc === undefined
      ? runLoad(url, put, run, place)
      : runGrpcLoad(url, grpc.put, run, Math.min(connections, run.inFlight)),
  );
}

/** A prime: the keys of a batch lie far apart, and differ, as a `Txn` demands. */
const STRIDE = 7919;

/** Batches of `size` puts, without sessions. etcd gets each as a `Txn`, all on one connection. */
export function batchedPuts(name: string, system: System, size: number): Contender {
  return atLeader(`${name}, batches of ${size}`, system, async (url, run) => {
    const requests = { ...run, inFlight: run.inFlight / size };
    const keysOf = (first: number): number[] =>
      Array.from({ length: size }, (_, at) => (first + at * STRIDE) % run.keys);
    const agent = new Agent({ keepAlive: true });
    const point = await (system.grpc === undefined
      ? closedLoop(requests, () => postBatch(url, agent, keysOf(anyKey(run.keys))))
      : runGrpcLoad(url, txnCall(keysOf), requests, 1));
    agent.destroy();
    return { ...point, done: point.done * size, perSecond: point.perSecond * size };
  });
}

/** Rejects unless every put has succeeded. */
async function postBatch(url: string, agent: Agent, keys: readonly number[]): Promise<void> {
  const commands = keys.map((key) => ({ op: "put", key: keyText(key), value: VALUE }));
  const options = { method: "POST", agent, headers: { "content-type": "application/json" } };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${url}/v1/batch`, options, resolve)
      .on("error", reject)
      .end(JSON.stringify({ commands }));
  });
  const answer = (await json(response)) as { results?: { status: number }[] };
  const failed = answer.results?.find(({ status }) => status !== 200);
  if (failed !== undefined || answer.results?.length !== keys.length) {
    throw new Error(`a put failed: ${JSON.stringify(failed ?? answer)}`);
  }
}

/** The `quorate/client` of the checkout `root`, with a session for each put in flight. */
export function clientPuts(name: string, system: System, root: string): Contender {
  return atLeader(name, system, async (_, run) => {
    const { makePromiseClient }: typeof import("../../service/client/index.ts") = await import(
      pathToFileURL(join(root, "dist/service/client/index.js")).href
    );
    const client = makePromiseClient({ endpoints: system.urls, maxSessions: run.inFlight });
    const put = () => client.put(keyText(anyKey(run.keys)), VALUE);
    // It finds the leader, and opens its sessions and connections.
    await put();
    await Promise.all(Array.from({ length: run.inFlight }, put));
    return closedLoop(run, put).finally(client.close);
  });
}
