/**
 * State partitioning: which states the abstraction keeps apart. Every choice is sound. One that is
 * too coarse raises false alarms, and one that is too fine is slow.
 */
import { PairTable } from "../../lib/tables/pair-table.ts";
import { Tuples } from "../../lib/tables/tuples.ts";
import type { Packet } from "../protocol/protocol.ts";
import { Interned } from "../search/interned.ts";
import { EMPTY, widened } from "./id-sets.ts";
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

interface Located {
  readonly location: number;
  readonly permutations: readonly number[];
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
  /** By phase and packet: 1 if it is tracked, -1 if not, 0 if that was not asked yet. */
  private readonly answers: Int32Array[] = [];
  /** By permutation and place: the place that it maps there. */
  private readonly sources: readonly (readonly number[])[];
  private readonly asked = new Tuples();
  private readonly located: Located[] = [];
  private readonly stabilizers: (readonly number[])[] = [];
  private readonly keys = new Tuples();
  private readonly locations = new Tuples();

  constructor(model: MonotonicModel, hints: Partitioning<unknown, unknown>) {
    this.model = model;
    this.hints = hints;
    this.sources = model.group.map(({ to }) => to.map((_, place) => to.indexOf(place)));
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
  canonical(auxiliary: number, phases: readonly number[], inboxes: Inboxes): Canonical {
    const { model } = this;
    const { location, permutations } = this.locationOf(auxiliary, phases);
    const tracked = phases.map((it, i) => this.trackedIn(it, inboxes[i] as number));
    tracked.push(this.trackedQuotable(inboxes));
    const [image, [permutation = 0]] = this.least(permutations, tracked, (set, r) =>
      model.packetsUnder(set, r),
    );
    image.push(location);
    return { key: this.keys.intern(image), location, permutation };
  }

  /** The orbit of an auxiliary state with phases, and the permutations to its least member. */
  locationOf(auxiliary: number, phases: readonly number[]): Located {
    const id = this.asked.intern([auxiliary, ...phases]);
    const known = this.located[id];
    if (known !== undefined) return known;
    const [image, permutations] = this.least(this.minimising(auxiliary), phases, (phase, r) =>
      this.phaseUnder(phase, r),
    );
    const { components } = this.model.transitions.auxiliary;
    image.push(components.image(auxiliary, permutations[0] as number));
    this.located[id] = { location: this.locations.intern(image), permutations };
    return this.located[id];
  }

  /** The least image of a list by process, and those of `candidates` that give it. */
  private least(
    candidates: readonly number[],
    list: readonly number[],
    under: (id: number, r: number) => number,
  ): [image: number[], permutations: readonly number[]] {
    const image: number[] = [];
    let remaining = candidates;
    for (let place = 0; place < list.length; place++) {
      const ids = remaining.map((r) => under(list[this.sources[r]?.[place] ?? place] ?? 0, r));
      const least = ids.reduce((a, b) => Math.min(a, b));
      if (remaining.length > 1) remaining = remaining.filter((_, k) => ids[k] === least);
      image.push(least);
    }
    return [image, remaining];
  }

  private phaseUnder(phase: number, r: number): number {
    const sample = this.samples[phase] as number;
    return r === 0 ? phase : this.phaseOf(this.model.transitions.processes.image(sample, r));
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
    const { components } = transitions.network;
    let answers = this.answers[phase] ?? new Int32Array(0);
    if (answers.length < components.values.length) {
      answers = widened(answers, 2 * components.values.length);
      this.answers[phase] = answers;
    }
    const members = sets.membersOf(inbox);
    const tracked: number[] = [];
    for (let i = 0; i < members.length; i++) {
      const packet = members[i] as number;
      answers[packet] ||= this.hints.isTracked(components.valueOf(packet), this.sampleOf(phase))
        ? 1
        : -1;
      if (answers[packet] === 1) tracked.push(packet);
    }
    const set = sets.intern(tracked);
    this.tracked.add(phase, inbox, set);
    return set;
  }
}
