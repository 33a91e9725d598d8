/** Embedded servers whose state machines differ, as during the upgrade of a program. */

import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { PersistEffect } from "../../../kernel/index.ts";
import {
  LocalNetwork,
  memoryStorage,
  type PromiseServer,
  type ServerOptions,
  startServer,
} from "../../../shell/index.ts";
import { commandOf } from "../../../shell/machine/apply-entry.ts";
import { ledgerCommand, outcomeRecordOf } from "../../../shell/machine/ledger.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";
import { storeOf } from "../parts.ts";

/**
 * A leader sends entries before it has stored them. If the only server that campaigns lost one in a
 * crash, nobody would vote for it again.
 */
function keepingItsLog<S, R>(server: PromiseServer<S, R>, disk: ReturnType<typeof memoryStorage>) {
  const hasUnstored = () => {
    const { role, lastIndex } = server.status();
    const { entries, snapshot } = storeOf(disk).load();
    return role === "leader" && lastIndex > snapshot.lastIndex + entries.length;
  };
  const crash = async () => {
    while (hasUnstored()) await setImmediate();
    await server.crash();
  };
  return { ...server, crash };
}

/** n1 leads. The others campaign only if they are told to, however slow the machine is. */
export async function cluster<S, R>(
  machines: readonly StateMachine<S, R>[],
  common: Partial<ServerOptions<S, R>> = {},
  learners: readonly string[] = [],
) {
  const network = new LocalNetwork();
  const ids = machines.map((_, at) => `n${at + 1}`);
  const voters = ids.filter((id) => !learners.includes(id));
  const disks = new Map(
    ids.map((id) => [id, memoryStorage({ voters, outgoingVoters: [], learners })]),
  );
  const errors: string[] = [];
  /** The lines below the level of an error. */
  const logged: string[] = [];
  const note = (text: string) => void logged.push(text);
  const all: Record<string, PromiseServer<S, R>> = {};
  const start = async (id: string, stateMachine: StateMachine<S, R>, own: typeof common = {}) => {
    await all[id]?.crash();
    // Its last messages arrive first, or a follower would wait for a leader that is gone.
    await setImmediate();
    if (!disks.has(id))
      disks.set(id, memoryStorage({ voters: [], outgoingVoters: [], learners: [] }));
    const server = owned(
      await startServer({
        ...{ id, stateMachine, peers: new Map([...ids, "n9"].map((it) => [it, it])) },
        storage: disks.get(id)!,
        transport: network.transport(id),
        kernel: { checkQuorum: false, preVote: true },
        timing: { electionTimeout: id === "n1" ? 100 : 600_000, heartbeatInterval: 20 },
        logger: { info: note, warn: note, error: (text) => errors.push(text) },
        ...common,
        ...own,
      }),
    );
    all[id] = id === "n1" ? keepingItsLog(server, disks.get(id)!) : server;
    return all[id];
  };
  // Tests expect term 1, but on a busy machine the first election may time out.
  for (;;) {
    const servers = await Promise.all(ids.map((id, at) => start(id, machines[at]!)));
    await Promise.all(servers.map((server) => server.ready()));
    if (servers.every((server) => server.status().term === 1)) break;
    for (const server of servers) await server.crash();
    for (const id of ids) disks.set(id, memoryStorage({ voters, outgoingVoters: [], learners }));
  }
  const leading = () => Object.values(all).find((it) => it.status().role === "leader");
  return {
    ...{ network, disks, start, errors, logged },
    all: all as Record<`n${1 | 2 | 3 | 4 | 9}`, PromiseServer<S, R>>,
    troubled: () => Object.keys(all).filter((id) => all[id]!.status().trouble !== undefined),
    alarmed: () => Object.keys(all).filter((id) => all[id]!.status().alarms !== undefined),
    /** Ends when each disk has an outcome record on its last command. */
    settled: () =>
      until(() =>
        [...disks.values()].every((disk) => {
          const { entries } = storeOf(disk).load();
          const last = entries.findLast((it) => commandOf(it) !== null)?.index ?? 0;
          return entries.some((it) => (outcomeRecordOf(it)?.upTo ?? -1) >= last);
        }),
      ),
    /** Asks whoever leads, until something else than "nothing happened" comes back. */
    async atLeader<A>(ask: (server: PromiseServer<S, R>) => Promise<A>): Promise<A> {
      for (;;) {
        await until(leading);
        try {
          return await ask(leading()!);
        } catch (error) {
          if (!["NotLeader", "Stopped", "Refused"].includes((error as { _tag: string })._tag))
            throw error;
          await sleep(5);
        }
      }
    },
  };
}

/** The opening of a rehearsed term, which has no judge. */
export const rehearsedOpening = ledgerCommand("none", {
  kind: "opening",
  version: 0,
  by: "n1",
  code: 0,
  isRehearsed: true,
  isInSnapshots: true,
});

/** Appends to a log that has only the no-op of term 1. */
export function writeOf(commands: readonly string[]): PersistEffect {
  const entries = commands.map((command, at) => ({
    index: at + 2,
    term: 1,
    payload: { kind: "command", command } as const,
  }));
  const ends = { replaceFrom: 2, lastIndex: commands.length + 1, lastTerm: 1 };
  return { kind: "persist", currentTerm: 1, votedFor: "n1", snapshot: null, entries, ...ends };
}
