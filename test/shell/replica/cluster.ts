/** Embedded servers whose state machines differ, as during the upgrade of a program. */

import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import {
  LocalNetwork,
  memoryStorage,
  type PromiseServer,
  type ServerOptions,
  startServer,
} from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../embed/servers.ts";

/**
 * n1 leads. The others campaign only if they are told to, however slow the machine is. So they
 * also rest long between digests, unless `timing` is given.
 */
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
  const all: Record<string, PromiseServer<S, R>> = {};
  const start = async (id: string, stateMachine: StateMachine<S, R>, own: typeof common = {}) => {
    await all[id]?.crash();
    // Its last messages arrive first, or a follower would wait for a leader that is gone.
    await setImmediate();
    if (!disks.has(id))
      disks.set(id, memoryStorage({ voters: [], outgoingVoters: [], learners: [] }));
    all[id] = owned(
      await startServer({
        ...{ id, stateMachine, peers: new Map([...ids, "n9"].map((it) => [it, it])) },
        storage: disks.get(id)!,
        transport: network.transport(id),
        kernel: { checkQuorum: false, preVote: true },
        timing: { electionTimeout: id === "n1" ? 100 : 600_000, heartbeatInterval: 20 },
        logger: { info() {}, warn() {}, error: (text) => errors.push(text) },
        ...common,
        ...own,
      }),
    );
    return all[id];
  };
  const servers = await Promise.all(ids.map((id, at) => start(id, machines[at]!)));
  await Promise.all(servers.map((server) => server.ready()));
  const leading = () => Object.values(all).find((it) => it.status().role === "leader");
  return {
    ...{ network, disks, start, errors },
    all: all as Record<`n${1 | 2 | 3 | 4 | 9}`, PromiseServer<S, R>>,
    troubled: () => Object.keys(all).filter((id) => all[id]!.status().trouble !== undefined),
    alarmed: () => Object.keys(all).filter((id) => all[id]!.status().alarms !== undefined),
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
