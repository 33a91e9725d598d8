/**
 * Local transitions without their source and event. Most deliveries to a process have one of a few
 * outcomes, above all "nothing changes", so a closure follows each outcome only once.
 */
import { Tuples } from "../../lib/tables/tuples.ts";
import { NO_CHANGE, QUOTES } from "../engine/layout.ts";
import type { OrbitMember } from "../engine/local-orbits.ts";
import { EMPTY, widened } from "./id-sets.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";

/** The target of a move that changes neither its process nor the auxiliary state. */
export const SAME = -1;

/** What a move does. */
export interface Outcome {
  readonly id: number;
  /** The next local state, or `SAME`. */
  readonly target: number;
  readonly change: number;
  /** The step properties that it violates or witnesses, as a set of the evaluator. */
  readonly findings: number;
  /** The set of packets that it sends, and the same by receiver. */
  readonly packets: number;
  readonly sent: Inboxes;
  /** Its images, by permutation. */
  readonly images: (Outcome | undefined)[];
  /** The last round of `forEach` that visited it. */
  round: number;
}

/** Entries of a row besides ids of outcomes, which begin at `FIRST`. */
const [NOT_COMPUTED, DISABLED, FIRST] = [0, 1, 2];

/** The outcomes of each local state. Only the representative of a symmetry orbit has a row. */
export class Outcomes {
  private readonly model: MonotonicModel;
  private readonly all: Outcome[] = [];
  private readonly ids = new Tuples();
  /** By representative: the outcome of each packet, at the packet's column. */
  private readonly rows: Int32Array[] = [];
  private readonly own: (readonly (readonly [quotes: readonly number[], Outcome])[])[] = [];
  /** By packet: its place among the packets to its receiver. */
  private readonly columns: number[] = [];
  private readonly widths: number[] = [];
  private round = 0;

  constructor(model: MonotonicModel) {
    this.model = model;
  }

  /** From now on, `forEach` visits every outcome once more. */
  beginRound(): void {
    this.round += 1;
  }

  /** Visits the outcomes of `state` that are new in this round. */
  forEach(state: number, inbox: number, signatures: number, visit: (it: Outcome) => void): void {
    const { model, round } = this;
    const { representative, r, inverse }: OrbitMember = model.orbitOf(state);
    const offer = (original: Outcome): void => {
      const outcome = r === 0 ? original : (original.images[r] ?? this.image(original, r));
      if (outcome.round === round) return;
      outcome.round = round;
      visit(outcome);
    };
    for (const [quotes, outcome] of this.ownOf(representative)) {
      if (quotes.every((it) => model.sets.membersOf(signatures).includes(it))) offer(outcome);
    }
    const packets = model.sets.membersOf(model.packetsUnder(inbox, inverse));
    const row = this.rowOf(representative, packets);
    for (let i = 0, last = DISABLED; i < packets.length; i++) {
      const packet = packets[i] as number;
      const column = this.columns[packet] as number;
      if (row[column] === NOT_COMPUTED) {
        const slot = model.transitions.onPacket(representative, packet);
        row[column] = slot < 0 ? DISABLED : FIRST + this.ofSlot(representative, slot).id;
      }
      const entry = row[column] as number;
      if (entry !== last && entry !== DISABLED) offer(this.all[entry - FIRST] as Outcome);
      last = entry;
    }
  }

  /** The row of `state`, wide enough for `packets`, which all have one receiver. */
  private rowOf(state: number, packets: Int32Array): Int32Array {
    const { columns, widths } = this;
    const { receivers } = this.model.transitions.network;
    while (columns.length < receivers.length) {
      const place = (receivers.data[columns.length] as number) + 1;
      columns.push(widths[place] ?? 0);
      widths[place] = (widths[place] ?? 0) + 1;
    }
    const row = this.rows[state];
    const last = packets.at(-1);
    const width = last === undefined ? 0 : (columns[last] as number) + 1;
    if (row !== undefined && row.length >= width) return row;
    this.rows[state] = widened(row ?? new Int32Array(0), width + (width >> 2));
    return this.rows[state];
  }

  private ownOf(state: number): readonly (readonly [readonly number[], Outcome])[] {
    const { model } = this;
    this.own[state] ??= model.transitions.own(state).map((slot) => {
      const quotes = model.transitions.quotes[model.cell(slot, QUOTES)] as readonly number[];
      return [quotes, this.ofSlot(state, slot)];
    });
    return this.own[state];
  }

  private ofSlot(state: number, slot: number): Outcome {
    const { model } = this;
    const [target, change] = [model.targetOf(slot), model.changeOf(slot)];
    const packets = model.sends(slot)
      ? model.sets.intern(model.transitions.moves.sentBy(slot))
      : EMPTY;
    const isSame = target === state && change === NO_CHANGE;
    return this.intern(isSame ? SAME : target, change, model.findingsOf(slot), packets);
  }

  private image(outcome: Outcome, r: number): Outcome {
    const { processes, auxiliary } = this.model.transitions;
    const { target, change, findings, packets, images } = outcome;
    images[r] = this.intern(
      target === SAME ? SAME : processes.image(target, r),
      auxiliary.changeUnder(change, r),
      findings,
      this.model.packetsUnder(packets, r),
    );
    return images[r];
  }

  private intern(target: number, change: number, findings: number, packets: number): Outcome {
    const id = this.ids.intern([target, change, findings, packets]);
    if (id === this.all.length) {
      const sent = this.model.sortedByReceiver(packets);
      this.all.push({ id, target, change, findings, packets, sent, images: [], round: 0 });
    }
    return this.all[id] as Outcome;
  }
}
