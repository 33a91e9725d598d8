/**
 * Delays a membership change until the servers that it needs have answered a fresh heartbeat. The
 * kernel only knows who answered in its last two election timeouts. A server may have died since,
 * and a change that needs a dead server blocks the cluster for ever.
 */
import {
  configurationOf,
  type Event,
  isQuorum,
  isVoter,
  type KernelConfig,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../kernel/index.ts";

type Change = Extract<Event, { kind: "propose-configuration" }>;

interface Held<C> {
  readonly change: C;
  readonly deadline: number;
  readonly heard: Set<ServerId>;
}

export class QuorumProbe<C extends Change> {
  readonly #config: KernelConfig;
  readonly #timeout: number;
  readonly #now: () => number;
  #held: Held<C>[] = [];

  /** A server that has not answered after `timeout` milliseconds is silent. */
  constructor(config: KernelConfig, timeout: number, now: () => number) {
    this.#now = now;
    this.#config = config;
    this.#timeout = timeout;
  }

  /** Whether `change` must wait. One that is forced does not, nor one that the kernel refuses. */
  holds(change: C, state: State): boolean {
    if (change.force) return false;
    if (step(this.#config, state, change).effects.some(({ kind }) => kind === "reject"))
      return false;
    const held = {
      change,
      deadline: this.#now() + this.#timeout,
      heard: new Set([this.#config.id]),
    };
    if (silentOf(held, state).length === 0) return false;
    this.#held.push(held);
    return true;
  }

  /** Notes a message that arrived in `term`. Only an answer to the leader counts. */
  heard({ kind, from, term: theirs }: Message, term: number): void {
    if (this.#held.length === 0 || theirs !== term) return;
    if (kind !== "heartbeat-response" && kind !== "append-entries-accepted") return;
    for (const { heard } of this.#held) heard.add(from);
  }

  /** The changes that wait no longer. Without `silent` servers, the kernel decides on each. */
  take(state: State): readonly { change: C; silent: readonly ServerId[] }[] {
    if (this.#held.length === 0) return [];
    const all = this.#held.map((held) => {
      const silent = state.role.kind === "leader" ? silentOf(held, state) : [];
      return { ...held, silent, isOver: silent.length === 0 || this.#now() >= held.deadline };
    });
    this.#held = all.filter(({ isOver }) => !isOver);
    return all.filter(({ isOver }) => isOver);
  }

  /** Removes all waiting changes. The caller answers them. */
  clear(): readonly C[] {
    return this.#held.splice(0).map(({ change }) => change);
  }
}

/** As in the kernel: each new voter must answer, and a majority of each set of voters. */
function silentOf({ change: { voters }, heard }: Held<Change>, state: State): readonly ServerId[] {
  const inForce = configurationOf(state);
  const joint = { voters, outgoingVoters: inForce.voters, learners: [] };
  const needed = isQuorum(joint, [...heard])
    ? voters.filter((id) => !isVoter(inForce, id))
    : [...new Set([...voters, ...inForce.voters])];
  return needed.filter((id) => !heard.has(id)).sort();
}
