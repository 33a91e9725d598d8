/** The clusters that `writes.ts` compares, each with one way to write to it. */
import { mkdirSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { txnCall } from "../shell/etcd.ts";
import { runGrpcLoad } from "../shell/grpc.ts";
import { type Point, type Run, runLoad } from "../shell/load.ts";
import { giveUp, start } from "../shell/process.ts";
import { anyKey, keyText, leaderOf, type System, until, VALUE } from "../shell/system.ts";
import { closedLoop } from "./closed-loop.ts";
import { type Delays, diskOf, slowLinks } from "./delays.ts";

/** A run for an embedded server or a client. */
export interface Order extends Run {
  /** Calls a second, at random times. Then `inFlight` does not count. */
  readonly rate?: number;
  /** Of a command. */
  readonly bytes?: number;
  readonly reads?: boolean;
  /** Each call of a session has an `AbortSignal` of its own. */
  readonly hasSignals?: boolean;
  /** A load that runs meanwhile, and of which only the errors count. */
  readonly beside?: Order;
  /** It first grows its state to `keys`. */
  readonly fills?: boolean;
  readonly takesSnapshot?: boolean;
  /** For `client.ts`: a session for each put in flight, and not the default options. */
  readonly sessionForEach?: boolean;
}

export interface Contender {
  readonly name: string;
  /** The processes of its three servers. */
  readonly pids: () => readonly number[];
  /** The process of its client, if that outlasts a round. */
  readonly clientPid?: number;
  /** Counts writes, not requests. */
  readonly load: (run: Order) => Promise<Point>;
}

interface Server {
  readonly ask: (order: Order) => Promise<Point>;
}

/** Its `load` writes at the leader. */
export interface Embedded extends Contender {
  readonly roles: () => Promise<{ leader: Server; followers: readonly [Server, Server] }>;
}

const SERVERS = [0, 1, 2];

/** A process that answers each line of JSON with one. */
function obeying(name: string, program: string, words: readonly string[], env: NodeJS.ProcessEnv) {
  const child = start(program, words, { env, stdio: ["pipe", "pipe", "inherit"] });
  child.once("close", (code) => code && giveUp(`${name} ended with code ${code}`));
  const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
  const answers = lines[Symbol.asyncIterator]();
  const ask = async (run: Order | null) => {
    child.stdin?.write(`${JSON.stringify(run)}\n`);
    return JSON.parse(`${(await answers.next()).value}`);
  };
  return { pid: child.pid as number, ask };
}

/** Three processes of `command`, which answer as `embedded-server.ts` does. */
export function embedded(
  name: string,
  [program = "", ...words]: readonly string[],
  port: number,
  delays: Delays,
  variables: NodeJS.ProcessEnv = {},
): Embedded {
  const { place, env } = diskOf(delays);
  const DIAL_PORT = `${slowLinks(port, delays)}`;
  const servers = SERVERS.map((at) => {
    const directory = join(place, `${port}-${at}`);
    mkdirSync(directory);
    const own = [...words, `${at}`, `${port}`, directory];
    return obeying(`${name}: server ${at}`, program, own, { ...env, ...variables, DIAL_PORT });
  });
  const leader = async () => {
    for (const server of servers) if (await server.ask(null)) return server;
    return null;
  };
  const roles: Embedded["roles"] = async () => {
    const leading = await until(`a leader of ${name}`, 50, leader);
    const followers: Server[] = servers.filter((it) => it !== leading);
    return { leader: leading, followers: followers as [Server, Server] };
  };
  const load: Contender["load"] = async (run) => (await roles()).leader.ask(run);
  return { name, pids: () => servers.map(({ pid }) => pid), roles, load };
}

export function followerWrites(cluster: Embedded): Contender {
  return { ...cluster, load: async (run) => (await cluster.roles()).followers[0].ask(run) };
}

/** Reads beside one writer. With random arrivals, there is one read for three writes. */
export function readsAt(role: "leader" | "follower", cluster: Embedded): Contender {
  const load: Contender["load"] = async (run) => {
    const { leader, followers } = await cluster.roles();
    const writes = { ...run, inFlight: 1 };
    const reads = { ...run, reads: true, rate: (run.rate ?? 0) / 3 };
    if (role === "leader") return leader.ask({ ...reads, beside: writes });
    const [point, written] = await Promise.all([followers[0].ask(reads), leader.ask(writes)]);
    return { ...point, errors: point.errors + written.errors };
  };
  return { ...cluster, load };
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

/** The same single puts over HTTP, each on a new connection. */
export function withoutKeepAlive(contender: Contender): Contender {
  return { ...contender, load: (run) => contender.load({ ...run, reconnects: true }) };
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

/** Starts the `quorate/client` of the checkout `root`. */
export function clientOf(
  root: string,
  endpoints: readonly string[],
): Required<Pick<Contender, "clientPid" | "load">> {
  const words = [join(import.meta.dirname, "client.ts"), root, ...endpoints];
  const { pid, ask } = obeying(`the client of ${root}`, process.execPath, words, process.env);
  return { clientPid: pid, load: ask };
}

/** Puts through that client, with a session for each one in flight. */
export function clientPuts(name: string, system: System, root: string): Contender {
  const { clientPid, load } = clientOf(root, system.urls);
  const contender = atLeader(name, system, (_, run) => load({ ...run, sessionForEach: true }));
  return { ...contender, clientPid };
}
