/** Replays a run as events of `cluster.ts`, around any kernel, and evaluates its properties. */
import { noConfiguration } from "../../../kernel/index.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import type * as Statement from "../../../spec/statement/cluster.ts";
import { votersNamed } from "../induction/walk.ts";
import type { Run } from "./schedule.ts";
import { chosenKernel, ofCluster } from "./switchable.ts";

const { EVENTS, firstCluster, properties } = ofCluster;

/** The first property that is false in the run, or null. @throws if an event is forbidden. */
export function falsePropertyIn(kernel: Kernel, { founders, noted }: Run): string | null {
  chosenKernel.code = kernel;
  const members = (id: string) =>
    founders.includes(id) ? votersNamed(...founders) : noConfiguration;
  let cluster = firstCluster({
    founders: votersNamed(...founders),
    members,
    noTurn: null as never,
  });
  /** The last state of each server, and of each leader of a term. */
  const others = new Map<string, Statement.Turn>();
  const falseAt = (id: string, { config, state }: Statement.Turn) => {
    try {
      return Object.entries(properties(cluster, id, config, state)).find(([, it]) => !it)?.[0];
    } catch (error) {
      // The prover shows that each property is defined, so this also fails a proof.
      if (`${error}`.includes("the contract reads")) return "a property is undefined";
      throw error;
    }
  };

  for (const [name, id, ...args] of noted) {
    const next = Reflect.apply(EVENTS[name as "crash"], null, [cluster, id, ...args]);
    if (next === null) throw new Error(`the statement forbids ${name} at ${id}`);
    cluster = next;
    if (name !== "start" && name !== "step" && name !== "write") continue;
    const turn = cluster.turn(id, cluster.lastTurn(id));
    const { role, currentTerm } = turn.state;
    const found = [falseAt(id, turn)];
    if (name !== "write") {
      for (const other of others.values())
        found.push(falseAt(id, other), falseAt(other.config.id, turn));
      others.set(role.kind === "leader" ? `${id} ${currentTerm}` : id, turn);
      for (let fed = EVENTS.feed(cluster, id); fed !== null; fed = EVENTS.feed(cluster, id)) {
        cluster = fed;
        const { turn: number, position } = cluster.machine(id);
        const kind = cluster.turn(id, number).effects[position]?.kind;
        if (kind === "apply" || kind === "install-snapshot") found.push(falseAt(id, turn));
      }
    }
    const property = found.find(Boolean);
    if (property !== undefined) return property;
  }
  return null;
}
