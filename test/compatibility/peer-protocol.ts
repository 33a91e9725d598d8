/** Records the bytes between two transports of a release, and plays them to another transport. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import type * as Effects from "effect/Effect";
import type * as Layers from "effect/Layer";
import type * as Runtimes from "effect/ManagedRuntime";
import type { InstallSnapshotRequest, Message } from "quorate/kernel";
import type * as Shell from "quorate/shell";
import { type Checkout, freePort, importEntry } from "./checkout.ts";

const envelope = { from: "n1", to: "n2", term: 3 };
const configuration = { voters: ["n1", "n2"], outgoingVoters: ["n1"], learners: ["n3"] };
const last = { lastLogIndex: 4, lastLogTerm: 2 };
const context = [{ origin: "n2", read: "r1" }];

/** With `INSTALL`, one message of every kind. */
const MESSAGES: readonly Message[] = [
  { ...envelope, kind: "pre-vote-request", ...last },
  { ...envelope, kind: "pre-vote-response", voteGranted: true },
  { ...envelope, kind: "request-vote-request", ...last, leadershipTransfer: true },
  { ...envelope, kind: "request-vote-response", voteGranted: false },
  {
    ...envelope,
    kind: "append-entries-request",
    prevLogIndex: 4,
    prevLogTerm: 2,
    leaderCommit: 4,
    entries: [
      { index: 5, term: 3, payload: { kind: "no-op" } },
      { index: 6, term: 3, payload: { kind: "command", command: "grüß 🌍" } },
      { index: 7, term: 3, payload: { kind: "configuration", configuration } },
    ],
  },
  { ...envelope, kind: "append-entries-accepted", matchIndex: 7 },
  {
    ...envelope,
    kind: "append-entries-rejected",
    prevLogIndex: 4,
    conflictTerm: 1,
    conflictIndex: 2,
  },
  { ...envelope, kind: "heartbeat-request", leaderCommit: 7, context },
  { ...envelope, kind: "heartbeat-response", context },
  { ...envelope, kind: "timeout-now-request" },
  { ...envelope, kind: "read-index-request", read: "r1" },
  { ...envelope, kind: "read-index-response", read: "r1", index: 7 },
];
const INSTALL: InstallSnapshotRequest = {
  ...envelope,
  kind: "install-snapshot-request",
  snapshot: { lastIndex: 7, lastTerm: 3, configuration },
};
const REPORT: Shell.ReplicaReport = {
  run: "first",
  confirmed: 7,
  health: "sound",
  version: 1,
  checkpoints: { scheme: "snapshot", digests: [[6, "digest"]], wantsNext: true },
  failures: [],
  votes: [[5, "failed"]],
  digests: [],
};

const DATA = { directory: "first", run: "second", found: 3, writes: 9, takesLaterIds: true };
/** With the fields that came with 0.6.0, for a joiner in the place of a restored voter. */
export const CREDENTIALS = {
  data: DATA,
  identity: {
    cluster: { id: "restored", incarnations: { n1: "first" }, isLogged: true },
    backup: "fingerprint",
    isSuccessor: true,
    mustHear: { n3: "third", n4: "" },
    voterAddresses: { n3: "127.0.0.1:9003" },
    isMember: true,
  },
};

/** What the transports exchange besides messages. */
type Mode = "plain" | "with reports" | "with credentials";

/** Presents `CREDENTIALS`, admits everybody, and delivers what they present after the handshake. */
function admissionOf(deliver: (it: unknown) => void): NonNullable<Shell.Receiver["admission"]> {
  const short = { data: DATA, identity: { isMember: true, isPartial: true } };
  return {
    credentials: (_peer, isHandshake) => (isHandshake ? short : CREDENTIALS),
    meet: (_peer, presented) => {
      if (!presented.identity?.isPartial) deliver(presented);
      return null;
    },
    admits: () => true,
    refusedPermanently: () => {},
    watch: () => {},
  };
}

/** One connection: each turn has the bytes sent and the bytes of the reply, as Latin-1. */
type Connection = { sent: string; reply: string }[];

export interface Recording {
  readonly connections: Connection[];
  /** The messages and snapshots that the receiving transport delivered. */
  readonly delivered: unknown[];
}

/** `quorate/shell` with the checkout's own version of Effect. */
export async function shellOf(checkout: Checkout) {
  const effect = pathToFileURL(join(checkout.root, "node_modules/effect/dist"));
  const Effect: typeof Effects = await import(`${effect}/Effect.js`);
  const ManagedRuntime: typeof Runtimes = await import(`${effect}/ManagedRuntime.js`);
  const Layer: typeof Layers = await import(`${effect}/Layer.js`);
  return {
    Effect,
    Layer,
    ManagedRuntime,
    ...(await importEntry<typeof Shell>(checkout, "quorate/shell")),
  };
}

async function startTransport(
  checkout: Checkout,
  id: string,
  mode: Mode,
  deliver: (it: unknown) => void,
) {
  const { Effect, ManagedRuntime, tcpTransport, Transport } = await shellOf(checkout);
  const listen = { host: "127.0.0.1", port: await freePort() };
  const runtime = ManagedRuntime.make(
    tcpTransport({ id, cluster: "quorate", listen, tls: null, insecure: "loopback" }),
  );
  const transport = await runtime.runPromise(Effect.service(Transport));
  const reported = (_: string, report: unknown): void => deliver(report);
  const starting = transport.start({
    ...(mode === "with reports" && { reported }),
    ...(mode === "with credentials" && { admission: admissionOf(deliver) }),
    receive: (arrival) => {
      if (arrival.kind === "message") deliver(arrival.message);
      return true;
    },
    receiveSnapshot: (message, data) => Effect.sync(() => deliver({ message, data: [...data] })),
  });
  await new Promise((resolve, reject) => {
    const started = Effect.map(starting, resolve);
    runtime.runPromise(Effect.scoped(Effect.andThen(started, Effect.never))).catch(reject);
  });
  return { transport, runtime, port: listen.port, [Symbol.asyncDispose]: () => runtime.dispose() };
}

export async function recordPeers(checkout: Checkout, mode: Mode = "plain"): Promise<Recording> {
  const { connections, delivered }: Recording = { connections: [], delivered: [] };
  const all = Promise.withResolvers<void>();
  await using receiver = await startTransport(checkout, "n2", mode, (it) => {
    delivered.push(it);
    if (isDeepStrictEqual(it, MESSAGES.at(-1))) all.resolve();
  });
  await using proxy = createServer((near) => {
    const turns: Connection = [];
    connections.push(turns);
    const far = connect(receiver.port, "127.0.0.1");
    near.on("data", (bytes) => {
      if (turns.at(-1)?.reply !== "") turns.push({ sent: "", reply: "" });
      turns.at(-1)!.sent += bytes.toString("latin1");
    });
    far.on("data", (bytes) => {
      turns.at(-1)!.reply += bytes.toString("latin1");
    });
    near.pipe(far).pipe(near);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  await using sender = await startTransport(checkout, "n1", mode, () => {});
  const { transport, runtime } = sender;
  transport.setPeers(new Map([["n2", `127.0.0.1:${(proxy.address() as AddressInfo).port}`]]));
  // A transport drops messages until it is connected.
  while (delivered.length === 0) {
    transport.send(MESSAGES[0]!);
    await setImmediate();
  }
  if (mode === "with reports") transport.report!("n2", REPORT);
  for (const message of MESSAGES) transport.send(message);
  await all.promise;
  await runtime.runPromise(transport.sendSnapshot(INSTALL, Uint8Array.of(0, 1, 254, 255)));
  return { connections, delivered };
}

/** Sends the recorded bytes to a transport of `checkout`, and records its part anew. */
export async function playPeers(
  checkout: Checkout,
  recorded: Recording,
  mode: Mode = "plain",
): Promise<Recording> {
  const { connections, delivered }: Recording = { connections: [], delivered: [] };
  await using receiver = await startTransport(checkout, "n2", mode, (it) => delivered.push(it));
  for (const turns of recorded.connections) {
    const socket = connect(receiver.port, "127.0.0.1").setEncoding("latin1");
    const replies = socket[Symbol.asyncIterator]();
    const played: Connection = [];
    for (const { sent, reply: expected } of turns) {
      socket.write(sent, "latin1");
      let reply = "";
      while (reply !== expected && expected.startsWith(reply)) {
        reply += (await replies.next()).value ?? "(closed)";
      }
      played.push({ sent, reply });
      if (reply !== expected) break;
    }
    // The receiver closes its side after it has read everything.
    socket.end();
    while (!(await replies.next()).done);
    connections.push(played);
  }
  return { connections, delivered };
}
