/** Keeps a dead server from blocking a change of members, and the cluster with it. */

import type { Timing } from "../../host/index.ts";
import type { Message, ServerId, State } from "../../kernel/index.ts";
import { configurationOf, isQuorum, isVoter, step } from "../../kernel/index.ts";
import type { View } from "../base/view.ts";
import type { ChangeRequest } from "../calls/requests.ts";

interface Held {
  readonly change: ChangeRequest;
  /** A server that has not answered by then is silent. */
  readonly deadline: number;
  readonly heard: Set<ServerId>;
}

export interface ProbeHost {
  readonly core: View;
  readonly timing: Timing;
}

/**
 * Delays a membership change until the servers that it needs have answered a fresh heartbeat. The
 * kernel only knows who answered in its last two election timeouts. A server may have died since,
 * and a change that needs a dead server blocks the cluster for ever.
 */
export class QuorumProbe {
  readonly #host: ProbeHost;
  #held: Held[] = [];

  constructor(host: ProbeHost) {
    this.#host = host;
  }

  /** Whether `change` must wait. One that is forced does not, nor one that the kernel refuses. */
  holds(change: ChangeRequest): boolean {
    if (change.force) return false;
    const { core, timing } = this.#host;
    const { config, state, now } = core;
    if (step(config, state, change).effects.some(({ kind }) => kind === "reject")) return false;
    const held = { change, deadline: now + timing.electionTimeout, heard: new Set([config.id]) };
    if (silentOf(held, state).length === 0) return false;
    this.#held.push(held);
    return true;
  }

  /** Only an answer to the leader counts. */
  heard({ kind, from, term }: Message): void {
    if (this.#held.length === 0 || term !== this.#host.core.state.currentTerm) return;
    if (kind !== "heartbeat-response" && kind !== "append-entries-accepted") return;
    for (const { heard } of this.#held) heard.add(from);
  }

  /**
   * Removes and returns the changes that wait no longer. A change with `silent` servers has timed
   * out. The kernel decides on any other.
   */
  take(): readonly { change: ChangeRequest; silent: readonly ServerId[] }[] {
    if (this.#held.length === 0) return [];
    const { state, now } = this.#host.core;
    const all = this.#held.map((held) => {
      const silent = state.role.kind === "leader" ? silentOf(held, state) : [];
      return { ...held, silent, isOver: silent.length === 0 || now >= held.deadline };
    });
    this.#held = all.filter(({ isOver }) => !isOver);
    return all.filter(({ isOver }) => isOver);
  }

  /** Removes all waiting changes. The caller answers them. */
  clear(): readonly ChangeRequest[] {
    return this.#held.splice(0).map(({ change }) => change);
  }
}

/**
 * The servers for which a change still waits. As in the kernel, each new voter must answer, and so
 * must a majority of the old voters and a majority of the new ones.
 */
function silentOf({ change, heard }: Held, state: State): readonly ServerId[] {
  const { voters } = change;
  const inForce = configurationOf(state);
  const joint = { voters, outgoingVoters: inForce.voters, learners: [] };
  const needed = isQuorum(joint, [...heard])
    ? voters.filter((id) => !isVoter(inForce, id))
    : [...new Set([...voters, ...inForce.voters])];
  return needed.filter((id) => !heard.has(id)).sort();
}
