/**
 * A protocol on a monotonic network: a message that was sent stays deliverable for ever. This
 * covers any loss, delay, reordering and duplication, and more messages never disable a step.
 */
import { PairTable } from "../../lib/tables/pair-table.ts";
import { CHANGE, QUOTES, SENT_COUNT, TO, TRIGGERED, WIDTH } from "../engine/layout.ts";
import type { OrbitMember } from "../engine/local-orbits.ts";
import type { LocalTransitions } from "../engine/local-transitions.ts";
import { SymmetricTransitions } from "../engine/symmetric-transitions.ts";
import type { Task } from "../engine/task.ts";
import type { Permutation } from "../protocol/symmetry.ts";
import type { InternTable } from "../search/intern-table.ts";
import { EMPTY, IdSets } from "./id-sets.ts";

/**
 * For each process, the set of packets that were sent to it. One more set follows, with the packets
 * to Byzantine processes, which may quote them.
 */
export type Inboxes = readonly number[];

/** The engine's memoised local transitions, with sets of packets in place of a network. */
export class MonotonicModel {
  readonly sets = new IdSets();
  readonly transitions: LocalTransitions;
  readonly group: readonly Permutation[];
  /** The initial local states, one for each process. */
  readonly initial: readonly number[];
  readonly initialInboxes: Inboxes;
  private readonly symmetric: SymmetricTransitions | null;
  private readonly nothing: Inboxes;
  private readonly sent = new Map<number, Inboxes>();
  private readonly sorted = new Map<number, Inboxes>();
  private readonly stateImages = new PairTable();
  private readonly packetImages = new PairTable();

  constructor({ transitions, group, initial, packets }: Task) {
    this.transitions = transitions;
    this.group = group;
    const { processes, network, auxiliary } = transitions;
    for (const table of [processes, network.components, auxiliary.components])
      table.hasKeys = false;
    this.symmetric = SymmetricTransitions.of(transitions, group);
    this.initial = initial;
    this.nothing = this.inboxesOf([]);
    this.initialInboxes = this.inboxesOf(packets);
  }

  /** `packets`, sorted by receiver. */
  inboxesOf(packets: Iterable<number>): Inboxes {
    const lists = Array.from({ length: this.initial.length + 1 }, (): number[] => []);
    const receivers = this.transitions.network.receivers.data;
    for (const packet of packets) lists.at(receivers[packet] as number)?.push(packet);
    return lists.map((list) => (list.length === 0 ? EMPTY : this.sets.intern(list)));
  }

  /** A set of packets, sorted by receiver. */
  sortedByReceiver(packets: number): Inboxes {
    const sorted = this.sorted.get(packets) ?? this.inboxesOf(this.sets.membersOf(packets));
    this.sorted.set(packets, sorted);
    return sorted;
  }

  /** The local state whose moves stand for those of `state`. */
  orbitOf(state: number): OrbitMember {
    return this.symmetric?.orbits.of(state) ?? { representative: state, r: 0, inverse: 0 };
  }

  /** The set of signed messages that Byzantine processes can quote. */
  signaturesIn(inboxes: Inboxes): number {
    if (!this.transitions.hasByzantineMessages) return EMPTY;
    const signatures = this.transitions.network.signatures.data;
    const packets = inboxes.flatMap((inbox) => [...this.sets.membersOf(inbox)]);
    return this.sets.intern(packets.map((it) => signatures[it] as number).filter((it) => it >= 0));
  }

  /** Calls `visit` with the slot of each move of `state`. Its change may still be impossible. */
  forEachMove(
    state: number,
    inbox: number,
    signatures: number,
    visit: (slot: number) => void,
  ): void {
    const { transitions, sets, symmetric } = this;
    for (const slot of (symmetric ?? transitions).own(state)) {
      const quotes = transitions.quotes[this.cell(slot, QUOTES)] as readonly number[];
      if (quotes.every((it) => sets.membersOf(signatures).includes(it))) visit(slot);
    }
    for (const packet of sets.membersOf(inbox)) {
      const slot = (symmetric ?? transitions).onPacket(state, packet);
      if (slot >= 0) visit(slot);
    }
  }

  cell(slot: number, column: number): number {
    return this.transitions.moves.cells[slot * WIDTH + column] as number;
  }

  /** The local state after a move. */
  targetOf(slot: number): number {
    return this.cell(slot, TO);
  }

  sends(slot: number): boolean {
    return this.cell(slot, SENT_COUNT) > 0;
  }

  sentBy(slot: number): Inboxes {
    if (!this.sends(slot)) return this.nothing;
    const sent = this.sent.get(slot) ?? this.inboxesOf(this.transitions.moves.sentBy(slot));
    this.sent.set(slot, sent);
    return sent;
  }

  /** What a move does to the auxiliary state. */
  changeOf(slot: number): number {
    return this.cell(slot, CHANGE);
  }

  /** The step properties that a move violates or witnesses, as a set of the evaluator. */
  findingsOf(slot: number): number {
    return this.cell(slot, TRIGGERED);
  }

  /** A set of local states under permutation `r`. */
  statesUnder(set: number, r: number): number {
    return this.image(this.stateImages, this.transitions.processes, set, r);
  }

  /** A set of packets under permutation `r`. */
  packetsUnder(set: number, r: number): number {
    return this.image(this.packetImages, this.transitions.network.components, set, r);
  }

  private image<T>(memo: PairTable, table: InternTable<T>, set: number, r: number): number {
    if (r === 0 || set === EMPTY) return set;
    const known = memo.get(set, r, -1);
    if (known !== -1) return known;
    const images: number[] = [];
    for (const it of this.sets.membersOf(set)) images.push(table.image(it, r));
    const image = this.sets.intern(images);
    memo.add(set, r, image);
    return image;
  }
}
