/** Starts a server from its store, and turns the calls of a program into inputs of its loop. */

import { baseIndex, configurationOf, lastIndex } from "../kernel/index.ts";
import { causeOf } from "../state-machine/command-schema.ts";
import { partOf } from "../state-machine/data-copy.ts";
import { withDefaultSnapshot } from "../state-machine/default-snapshot.ts";
import { recordAtStart } from "../state-machine/seals/record.ts";
import { sealerOf } from "../state-machine/seals/sealer.ts";
import type { StateMachine, TextMachineOptions } from "../state-machine/state-machine.ts";
import { acceptorOf } from "../state-machine/text-commands.ts";
import { messageOf, OutcomeUnknown, Refused, Stopped } from "./errors.ts";
import { Loop } from "./loop.ts";
import { Replica } from "./replica.ts";
import { within } from "./requests.ts";
import { settingsOf } from "./settings.ts";
import { StoredLog } from "./stored-log.ts";
import type { RunningServer, ServerOptions, Status } from "./types.ts";

/**
 * Starts one server. With a wrong option, machine or store, it rejects and writes nothing.
 * @example
 * ```ts
 * import { type Store, startServer } from "quorate/portable";
 *
 * let texts: readonly string[] = []; // a real store makes each write atomic and durable
 * const store: Store = {
 *   load: () => texts,
 *   append: (more) => (texts = [...texts, ...more]),
 *   replace: (all) => (texts = all),
 * };
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const machine = { initial: 0, apply };
 * const create = ["a"]; // the founding voters: pass them only at the very first start
 * const server = await startServer({ id: "a", cluster: "sum", create, machine, store, send() {} });
 * await server.ready();
 * await server.propose("5");
 * console.log(await server.read((sum) => sum)); // 5
 * await server.stop();
 * ```
 */
export async function startServer<S, R>(
  options: ServerOptions<S, R, TextMachineOptions<S, R>>,
): Promise<RunningServer<S, R>> {
  const settings = settingsOf(options);
  const { id, store, create, digest, rewriteHistory } = options;
  const machine = withDefaultSnapshot(options.machine);
  const replica = new Replica(settings, machine);
  const log = new StoredLog(settings, store);
  const { durable, image } = await log.load(create);
  const { lastIndex: index } = durable.snapshot;
  const record = recordAtStart(log.seal, index + durable.entries.length > 0, rewriteHistory);
  // Before `restore`, which may close or overwrite the initial state.
  const sealer = digest === false ? undefined : sealerOf(machine, digest);
  if (image === null) replica.begin();
  else replica.install(durable.snapshot.lastIndex, image);
  if (sealer) log.seal = replica.startSeals(sealer, record);
  // After a kill or a failed write, `load` may return texts that a power cut would still take away.
  // Writing them again makes them durable before the server acts on them.
  await log.rewrite(durable, image);

  const accept = acceptorOf(machine);
  const loop = new Loop(settings, replica, log, durable, image);
  const stale = <V>(part?: (state: S) => V): V => {
    if (replica.refusal) throw new Refused("not-ready", replica.refusal);
    if (part || machine.isImmutable) replica.seals?.expose(replica);
    return replica.copy(part ? partOf(replica.state, part) : replica.state) as V;
  };
  return {
    id,
    failed: loop.failed,
    stale,
    receive: (text) => loop.receive(text),
    async propose(given) {
      let command = given;
      try {
        if (accept && typeof given === "string") command = accept(given);
      } catch (error) {
        const cause = await causeOf(error);
        throw Object.assign(new Refused("malformed", messageOf(cause)), { cause });
      }
      const fault = faultOf(machine, command);
      if (fault !== null) throw new Refused("malformed", fault);
      return loop.request((ticket) => ({ kind: "propose", proposals: [{ ticket, command }] }));
    },
    read: async <V>(part?: (state: S) => V) => loop.read(() => stale(part)),
    ready: (call) => loop.readiness.wait(call?.signal),
    campaign: () => loop.campaign(),
    async changeMembers(wanted) {
      const { voters, learners = [], ...others } = Object(wanted);
      if (![voters, learners].every(Array.isArray) || Object.keys(others).length > 0)
        throw new Refused("malformed", "expected { voters, learners }");
      const members = { voters: [...voters], learners: [...learners] };
      const comparison = loop.sealing?.comparison(voters, () => loop.host.kernel);
      if (comparison) await comparison;
      return loop.request((ticket) => ({ kind: "propose-configuration", ticket, ...members }));
    },
    transfer: async (to) => loop.request((ticket) => ({ kind: "transfer-leadership", ticket, to })),
    onApplied(listener) {
      replica.listeners.add(listener);
      return () => void replica.listeners.delete(listener);
    },
    status: () => statusOf(id, loop, replica),
    async stop() {
      const isFree = await within(settings, loop.stop(new Stopped(`${id} was stopped`)));
      if (!isFree) throw new OutcomeUnknown("a write hangs, so the store is in use");
    },
  };
}

/**
 * Why `command` is refused, or null. A `check` that throws only refuses the command. The server
 * need not stop, because the command has not entered any log.
 */
function faultOf<S, R>(machine: StateMachine<S, R>, command: string): string | null {
  try {
    return typeof command === "string" ? (machine.check?.(command) ?? null) : "expected a text";
  } catch (error) {
    return messageOf(error);
  }
}

function statusOf<S, R>(id: string, loop: Loop<S, R>, replica: Replica<S, R>): Status {
  const state = loop.host.kernel;
  return {
    id,
    role: loop.stopped ? "stopped" : state.role.kind,
    term: state.currentTerm,
    leaderId: loop.stopped ? null : state.leaderId,
    commitIndex: state.commitIndex,
    appliedIndex: replica.index,
    lastIndex: lastIndex(state.log),
    snapshotIndex: baseIndex(state.log),
    configuration: structuredClone(configurationOf(state)),
    followers: loop.peers
      .filter((peer) => peer.id !== id)
      .map((peer) => ({
        id: peer.id,
        matchIndex: peer.matchIndex,
        isSilent: peer.silentFor === 2,
      })),
    isRemoved: loop.isRemoved,
    trouble: loop.whyNotServing,
    alarms: loop.alarms,
  };
}
