/**
 * Tests that a leader steps alike from all states that a search merges: see `pruning.ts`. A pure
 * function takes the same path whatever the counts are that it does not read. So each call notes
 * the counts that the kernel reads, and stands for all states that agree on those.
 */
import type { Peer, State } from "../../../kernel/index.ts";
import { isEqual } from "../../search/canonical.ts";
import { type Counts, prunedState, type Silence, withPeers } from "../model/pruning.ts";
import type { Result } from "./kernel-calls.ts";

/** A call of the kernel with other counts. */
interface Trial {
  readonly counts: Counts;
  /** What the kernel is given. To copy such a peer reads its count, too. */
  readonly peers: readonly Peer[];
  /** The places of the counts that were read. */
  readonly read: number[];
}

/** The call in progress. */
let trial: Trial = { counts: [], peers: [], read: [] };

/** One getter for all peers, so that they share a shape and the kernel stays fast. */
const WATCHED: PropertyDescriptor = {
  enumerable: true,
  get(this: Peer): Silence | undefined {
    const at = trial.peers.indexOf(this);
    if (!trial.read.includes(at)) trial.read.push(at);
    return trial.counts[at];
  },
};

export class MergedStates {
  private readonly state: State;
  private readonly peers: readonly Peer[];
  private readonly uncounted: readonly Omit<Peer, "silentFor">[];
  private readonly merged: readonly Silence[];
  private readonly others: readonly Counts[];

  /** `others`: the counts of the states that are merged with `state`. */
  constructor(state: State, merged: readonly Silence[], others: readonly Counts[]) {
    this.state = state;
    this.peers = peersOf(state);
    this.uncounted = this.peers.map(({ silentFor: _, ...rest }) => rest);
    this.merged = merged;
    this.others = others;
  }

  /** Whether `step` has the effects of `found` from each state, and ends in a merged state. */
  areAlike(step: (state: State) => Result, found: Result): boolean {
    const kept = found.state && prunedState(found.state as State, this.merged);
    const done: Trial[] = [];
    for (const counts of this.others) {
      if (done.some((it) => it.read.every((at) => it.counts[at] === counts[at]))) continue;
      // New objects each time: a kernel may remember what it has read from one.
      const peers = this.uncounted.map(watched);
      trial = { counts, peers, read: [] };
      done.push(trial);
      const before = withPeers(this.state, peers);
      const { state, effects } = step(before);
      if (!isEqual(effects, found.effects)) return false;
      if (state === before && found.state === this.state) continue;
      if (!isEqual(state && this.kept(state as State, peers), kept)) return false;
    }
    return true;
  }

  /** A peer that the kernel left as it was given is merged with its original, unread. */
  private kept(state: State, given: readonly Peer[]): State {
    const peers = peersOf(state).map((peer) => this.peers[given.indexOf(peer)] ?? peer);
    return prunedState(withPeers(state, peers), this.merged);
  }
}

function watched(peer: Omit<Peer, "silentFor">): Peer {
  return Object.defineProperty({ ...peer }, "silentFor", WATCHED) as Peer;
}

function peersOf({ role }: State): readonly Peer[] {
  return role.kind === "leader" ? role.peers : [];
}
