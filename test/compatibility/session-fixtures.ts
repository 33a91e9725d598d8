/** The formats that came with 0.4.0: sessions, replicated addresses and calls between peers. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import { type Checkout, importEntry } from "./checkout.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { notesOptions } from "./embedded-machines.ts";
import { shellOf } from "./shell-of.ts";

/** Together they fill several segments of the log. */
export const LONG_NOTES = ["x", "y", "z"].map((it) => it.repeat(20_000));

export interface Call {
  readonly request: unknown;
  readonly answer: unknown;
}

/** Starts the voter n1 and the learner n2 below `folder`, and records the calls that n2 makes. */
export async function startPair(checkout: Checkout, folder: string) {
  const { Effect, ManagedRuntime, Layer, ...shell } = await shellOf(checkout);
  const { n1, n2 } = await freeMembers();
  const options = (id: string) => notesOptions(shell, "memory", join(folder, id), { version: 0 });
  const leader = await shell.startServer({ ...options("n1"), members: { n1 } });
  const listen = { host: "127.0.0.1", port: Number(n2.split(":")[1]) };
  const tcp = { id: "n2", cluster: "notes", listen, tls: null, insecure: "loopback" } as const;
  const runtime = ManagedRuntime.make(shell.tcpTransport(tcp));
  const transport = await runtime.runPromise(Effect.service(shell.Transport));
  const peers = await runtime.runPromise(Effect.service(shell.PeerRequests));
  const calls: Call[] = [];
  const ask: typeof peers.ask = (peer, request) =>
    Effect.tap(peers.ask(peer, request), (answer) =>
      Effect.sync(() => calls.push({ request, answer })),
    );
  const { machine, dataDir: directory } = options("n2");
  const founding = { voters: [], outgoingVoters: [], learners: [] };
  const learner = await shell.startServer({
    id: "n2",
    stateMachine: machine,
    peers: new Map(Object.entries({ n1 })),
    storage: shell.sqliteStorage({ directory, cluster: "notes", server: "n2", founding }),
    transport: Layer.merge(
      Layer.succeed(shell.Transport, transport),
      Layer.succeed(shell.PeerRequests, { ...peers, ask }),
    ),
  });
  // Given at the start, its new port would be announced, and the recorded calls have the old one.
  learner.setPeers(new Map(Object.entries({ n1, n2 })));
  await leader.ready();
  return {
    leader,
    learner,
    calls,
    addresses: { n1, n2 },
    repeat: ({ request }: Call) => Effect.runPromise(peers.ask("n1", request)),
    async [Symbol.asyncDispose]() {
      for (const server of [learner, leader]) await server.stop();
      await runtime.dispose();
    },
  };
}

/** The notes of one server, inside `withSessions`. */
export function wrappedOptions(shell: typeof Shell, machines: typeof Machines, folder: string) {
  const options = notesOptions(shell, "memory", folder, { version: 0 });
  return { ...options, machine: machines.withSessions(options.machine, { maxSessions: 10 }) };
}

/** Writes `embedded/pair` and `embedded/wrapped` below `folder`. */
export async function writeSessionFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  const at = (name: string): string => join(folder, "embedded/pair", name);
  await using pair = await startPair(checkout, at("snapshot"));
  const { leader, learner, addresses, calls } = pair;
  await leader.addMember("n2", addresses.n2, { learner: true });
  for (const note of LONG_NOTES) await leader.session().propose(note);
  await learner.ready();
  cpSync(at("snapshot"), at("before"), { recursive: true });
  await learner.session().propose("once");
  await learner.addMember("n2", addresses.n2, { learner: true });
  await learner.read();
  cpSync(at("snapshot"), at("log"), { recursive: true });
  await leader.takeSnapshot();
  await shell.backupServer(
    at("running.backup"),
    leader,
    notesOptions(shell, "memory", at("snapshot/n1"), { version: 0 }),
  );
  writeFileSync(at("recorded.json"), JSON.stringify({ addresses, calls }));

  const wrapped = wrappedOptions(shell, machines, join(folder, "embedded/wrapped"));
  await using server = await shell.startServer(wrapped);
  await server.ready();
  await server.propose(machines.openSession);
}
