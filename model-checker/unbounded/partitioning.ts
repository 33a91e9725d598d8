/**
 * State partitioning: which states the abstraction keeps apart. Every choice is sound. One that is
 * too coarse raises false alarms, and one that is too fine is slow.
 */
import { PairTable } from "../../tables/pair-table.ts";
import { Tuples } from "../../tables/tuples.ts";
import type { Packet } from "../protocol/protocol.ts";
import type { Permutation } from "../protocol/symmetry.ts";
import { Interned } from "../search/interned.ts";
import { EMPTY } from "./id-sets.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";

/** What a protocol tells the unbounded search. No mistake in it can hide a violation. */
export interface Partitioning<Process, Message> {
  /** Plain data. Local states of one phase are merged into a set, and lose their correlations. */
  phaseOf(process: Process): unknown;
  /** Whether states with and without `packet` stay apart. It may read only the receiver's phase. */
  isTracked(packet: Packet<Message>, receiver: Process): boolean;
  /** Whether to track the packets to Byzantine processes, which these may quote. */
  readonly tracksQuotable?: boolean;
  /** A small natural number that grows along runs. Low ranks go first, so few boxes are redone. */
  rankOf?(process: Process): number;
}

/** A class of the partition, in the naming that represents its symmetry orbit. */
export interface Canonical {
  /** Equal for equal auxiliary states, phases and tracked packets. */
  readonly key: number;
  /** Equal for equal auxiliary states and phases, whatever was sent. */
  readonly location: number;
  /** The index of the permutation that leads to that naming. */
  readonly permutation: number;
}

/** The classes of a `Partitioning` as dense ids. */
export class Partition {
  private readonly model: MonotonicModel;
  private readonly hints: Partitioning<unknown, unknown>;
  private readonly phases = new Interned<unknown>();
  private readonly phaseByState: number[] = [];
  /** One local state of each phase. */
  private readonly samples: number[] = [];
  private readonly tracked = new PairTable();
  private readonly stabilizers: (readonly number[])[] = [];
  private readonly keys = new Tuples();
  private readonly locations = new Tuples();

  constructor(model: MonotonicModel, hints: Partitioning<unknown, unknown>) {
    this.model = model;
    this.hints = hints;
  }

  phaseOf(state: number): number {
    const known = this.phaseByState[state];
    if (known !== undefined) return known;
    const { name, process } = this.model.transitions.processes.valueOf(state);
    const phase = this.phases.intern([name, this.hints.phaseOf(process)]);
    this.samples[phase] ??= state;
    this.phaseByState[state] = phase;
    return phase;
  }

  rankOf(phases: readonly number[]): number {
    const ranks = phases.map((phase) => this.hints.rankOf?.(this.sampleOf(phase)) ?? 0);
    const rank = ranks.reduce((sum, it) => sum + it, 0);
    if (Number.isInteger(rank) && rank >= 0) return rank;
    throw new RangeError(`rankOf must give natural numbers, not ${ranks.join(", ")}`);
  }

  private sampleOf(phase: number): unknown {
    return this.model.transitions.processes.valueOf(this.samples[phase] as number).process;
  }

  /** The least image of a class. Phases are compared first, so `location` is canonical too. */
  canonical(auxiliary: number, phases: readonly number[], inboxes: Inboxes | null): Canonical {
    const { model } = this;
    const { processes, auxiliary: table } = model.transitions;
    const size = phases.length;
    const tracked = inboxes && phases.map((it, i) => this.trackedIn(it, inboxes[i] as number));
    const quotable = inboxes === null ? EMPTY : this.trackedQuotable(inboxes);
    let [least, permutation]: [number[] | null, number] = [null, 0];
    for (const r of this.minimising(auxiliary)) {
      const { to } = model.group[r] as Permutation;
      const image = new Array<number>(2 + 2 * size).fill(0);
      image[0] = table.components.image(auxiliary, r);
      for (let i = 0; i < size; i++) {
        const [phase, at] = [phases[i] as number, 1 + (to[i] as number)];
        const sample = this.samples[phase] as number;
        image[at] = r === 0 ? phase : this.phaseOf(processes.image(sample, r));
        if (tracked !== null) image[at + size] = model.packetsUnder(tracked[i] as number, r);
      }
      image[1 + 2 * size] = model.packetsUnder(quotable, r);
      if (least === null || isLess(image, least)) [least, permutation] = [image, r];
    }
    const key = least as number[];
    const location = this.locations.intern(key.slice(0, 1 + size));
    return { key: this.keys.intern(key), location, permutation };
  }

  /** The permutations that map `auxiliary` to the least of its orbit. */
  private minimising(auxiliary: number): readonly number[] {
    const known = this.stabilizers[auxiliary];
    if (known !== undefined) return known;
    const { group, transitions } = this.model;
    const images = group.map((_, r) => transitions.auxiliary.components.image(auxiliary, r));
    const least = images.reduce((a, b) => Math.min(a, b));
    this.stabilizers[auxiliary] = [...images.keys()].filter((r) => images[r] === least);
    return this.stabilizers[auxiliary];
  }

  /** The set of tracked packets to Byzantine processes. */
  trackedQuotable(inboxes: Inboxes): number {
    return this.hints.tracksQuotable === true ? (inboxes.at(-1) as number) : EMPTY;
  }

  /** The set of packets of `inbox` that are tracked for a receiver in `phase`. */
  trackedIn(phase: number, inbox: number): number {
    const known = this.tracked.get(phase, inbox, -1);
    if (known !== -1) return known;
    const { sets, transitions } = this.model;
    const isTracked = (packet: number): boolean =>
      this.hints.isTracked(transitions.network.components.valueOf(packet), this.sampleOf(phase));
    const set = sets.intern(sets.membersOf(inbox).filter(isTracked));
    this.tracked.add(phase, inbox, set);
    return set;
  }
}

function isLess(a: readonly number[], b: readonly number[]): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return (a[i] as number) < (b[i] as number);
  return false;
}
