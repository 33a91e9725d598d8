/**
 * A leader counts for how long each peer was silent. Only a quorum check and a membership change
 * without `force` read that count, so elsewhere it only multiplies the states. A search keeps one
 * state for all that differ in nothing else. It does not assume that the kernel under test ignores
 * the difference: `KernelContract` repeats each step of a leader from the states that were merged.
 */
import type { KernelConfig, Peer, State } from "../../../kernel/index.ts";
import { isEqual } from "../../search/canonical.ts";
import { asksWhoAnswered, type Bounds } from "./bounds.ts";
import type { Process } from "./process.ts";
import { settingsOf } from "./step-process.ts";
import type { World } from "./world.ts";

export type Silence = Peer["silentFor"];
/** How long each peer of a leader was silent, in the order of the peers. */
export type Counts = readonly Silence[];

/** The counts that the search takes for one. It keeps the last. */
export function mergedCounts(
  config: KernelConfig,
  bounds: Pick<Bounds, "changes">,
): readonly Silence[] {
  if (asksWhoAnswered(bounds)) return [];
  return config.checkQuorum ? [1, 2] : [0, 1, 2];
}

/** `state` with other peers, if it is a leader's. */
export function withPeers(state: State, peers: readonly Peer[]): State {
  return state.role.kind === "leader" ? { ...state, role: { ...state.role, peers } } : state;
}

/** The state that a search keeps for `state`. */
export function prunedState(state: State, merged: readonly Silence[]): State {
  const isPruned = ({ silentFor }: Peer): boolean => silentFor === 2 || !merged.includes(silentFor);
  if (state.role.kind !== "leader" || state.role.peers.every(isPruned)) return state;
  const peers = state.role.peers.map((it): Peer => (isPruned(it) ? it : { ...it, silentFor: 2 }));
  return withPeers(state, peers);
}

/** The process that a search keeps for `process`. `usual`: the settings of its bounds. */
export function pruned(process: Process, usual: KernelConfig, bounds: Bounds): Process {
  if (process.kind === "down") return process;
  const state = prunedState(process.state, mergedCounts(settingsOf(usual, process), bounds));
  return state === process.state ? process : { ...process, state };
}

/** The world that a search keeps for `world`. */
export function prunedWorld(world: World): World {
  const { processes, configs, bounds } = world;
  const kept = processes.map((it, at) => pruned(it, configs[at] as KernelConfig, bounds));
  return { ...world, processes: kept };
}

/** The other counts for which a search keeps the same state as for `own`. */
export function countsLike(own: Counts, merged: readonly Silence[]): readonly Counts[] {
  let lists: readonly Counts[] = [[]];
  for (const count of own) {
    const counts = merged.includes(count) ? merged : [count];
    lists = lists.flatMap((list) => counts.map((it) => [...list, it]));
  }
  return lists.filter((counts) => !isEqual(counts, own));
}
