/**
 * A deep bug of a consensus protocol is usually a short story: some servers elect a leader, it
 * writes to some others, and then a third set elects another leader. A scheduler that draws each
 * step by itself seldom lets several such rounds finish in a row.
 *
 * An *episode* is one input or fault, followed by all the messages that it causes within a random
 * group of processes. The other messages stay in flight, and a later episode may deliver them.
 */
import { NONE } from "./layout.ts";
import { drawnIndex, oneOf } from "./schedulers.ts";
import type { Task } from "./task.ts";
import type { Candidate, Own, Walker, WalkState, WalkStep } from "./walker.ts";

/** The chance of a process to be in the group, until a broadcast to it decides that anew. */
const REACHES = [0.6, 0.8, 1];
/**
 * The share of its receivers that a broadcast reaches, rounded up. These are the smallest quorums
 * against crashes and against Byzantine faults, which leave the most processes behind.
 */
const QUORUMS = [1 / 2, 1 / 2, 2 / 3];
/** The chance that a broadcast reaches any number of its receivers instead. */
const IRREGULAR_SHARES = [0.15, 0.4, 0.7];
/** The first broadcast of an episode draws its receivers. A later one does so with this chance. */
const CHURNS = [0, 0.5, 1];
/** The chance that the same process begins the next episode, as a leader does in its term. */
const STAYS = [0, 0.5, 0.8];
/** Each kind of input or fault has a weight between 1 and e^-SPREAD for a whole run. */
const SPREAD = 2;
/** The share of the episodes that begin with the delayed messages of one sender. */
const RESUMED_SHARE = 0.15;
/** The share of the other episodes that also deliver all delayed messages. */
const LATE_SHARE = 0.05;
/** The chance that a message is duplicated, where the bounds allow that. */
const DUPLICATED_SHARE = 0.1;
/** The chance that a delayed message is lost if it is in the way, where the bounds allow that. */
const LOST_SHARES = [0.3, 1, 1];

/** Chooses the steps of one run from the initial state. `Walker` decides which are possible. */
export class Episodes {
  private readonly task: Task;
  private readonly walker: Walker;
  private readonly random: () => number;

  // These are drawn once for the run.
  private readonly quorum: number;
  private readonly irregularShare: number;
  private readonly stay: number;
  private readonly lostShare: number;
  private readonly weights = new Map<string | null, number>();
  private hasEnding = true;

  // These belong to the current episode.
  private actor = NONE;
  /** By process: whether it is in the group. */
  private group: boolean[] = [];
  /** The deliveries that the episode makes if both ends are in the group. */
  private pending: Candidate[] = [];
  private churn = 0;
  private hasBroadcast = false;
  /** Whether the episode is over, and the next one waits for room in the network. */
  private isMakingRoom = false;

  constructor(task: Task, walker: Walker, random: () => number) {
    this.task = task;
    this.walker = walker;
    this.random = random;
    this.quorum = oneOf(QUORUMS, random);
    this.irregularShare = oneOf(IRREGULAR_SHARES, random);
    this.stay = oneOf(STAYS, random);
    this.lostShare = oneOf(LOST_SHARES, random);
    this.open(NONE, this.deliveriesOf(walker.first.packets));
  }

  /** The next step, which the caller must take. Null ends the run. */
  stepIn(state: WalkState): WalkStep | null {
    const arrival = this.isMakingRoom ? null : (this.delivery(state) ?? this.resumption(state));
    const step = arrival ?? this.beginning(state) ?? this.ending(state);
    if (step !== null && step.candidate.kind !== "lose") {
      this.follow(step.candidate.actor, this.deliveriesOf(this.task.moves.sentBy(step.slot)));
    }
    return step;
  }

  /** Goes on with the current episode. Null if it is over. */
  private delivery(state: WalkState): WalkStep | null {
    const { walker, pending, random } = this;
    for (let at = this.drawPending(); at !== NONE; at = this.drawPending()) {
      const wanted = pending[at] as Candidate;
      if (state.packets.includes(wanted.packet)) {
        const way = this.clearingFor(state, wanted);
        if (way !== null) return way;
      }
      pending.splice(at, 1);
      if (walker.alikeIn(state, wanted).length === 0) continue;
      const isDuplicated = this.task.rules.mayRepeat && random() < DUPLICATED_SHARE;
      const copy = isDuplicated ? this.stepOf(state, wanted.packet, "duplicate") : null;
      const step = copy ?? walker.take(state, wanted);
      if (step !== null && walker.matters(state, step)) return step;
    }
    return null;
  }

  /** The position of a random pending delivery within the group, or `NONE`. */
  private drawPending(): number {
    const { pending, group } = this;
    let [drawn, count] = [NONE, 0];
    for (let at = 0; at < pending.length; at++) {
      const { actor, sender } = pending[at] as Candidate;
      const isWithin = group[actor] && (sender === NONE || group[sender]);
      if (isWithin && this.random() * ++count < 1) drawn = at;
    }
    return drawn;
  }

  /**
   * A step that removes a packet which is in the way of `wanted`: ahead of it on a FIFO link, or in
   * a network that has no room for what it sends. Null if there is no such packet or step.
   */
  private clearingFor(state: WalkState, wanted: Candidate): WalkStep | null {
    const { walker } = this;
    const isQueued = this.task.rules.isFifo && wanted.kind !== "own";
    const first = isQueued ? (walker.firstOnLink(state, wanted.packet) as number) : wanted.packet;
    if (first !== wanted.packet) return this.removal(state, first);
    if (!walker.lacksRoom(state, wanted)) return null;
    // The oldest packets come first.
    for (const { kind, packet } of walker.candidatesIn(state)) {
      if (kind !== "deliver" || packet === wanted.packet) continue;
      const step = this.removal(state, packet);
      if (step !== null && step.next.packets.length < state.packets.length) return step;
    }
    return null;
  }

  /** The loss or the delivery of a packet. A packet of the current episode is rather delivered. */
  private removal(state: WalkState, packet: number): WalkStep | null {
    const at = this.pending.findIndex((it) => it.packet === packet);
    const { actor } = this.walker.candidatesFor(packet)[0] as Candidate;
    const isLost = !(at !== -1 && this.group[actor]) && this.random() < this.lostShare;
    const delivered = isLost ? null : this.stepOf(state, packet, "deliver");
    // On a duplicating network, a delivered packet stays in flight.
    if (delivered !== null && delivered.removed !== NONE) return delivered;
    return this.stepOf(state, packet, "lose") ?? this.stepOf(state, packet, "deliver");
  }

  private stepOf(state: WalkState, packet: number, kind: Candidate["kind"]): WalkStep | null {
    const candidate = this.walker.candidatesFor(packet).find((it) => it.kind === kind);
    return candidate === undefined ? null : this.walker.take(state, candidate);
  }

  /** Now and then begins an episode with the delayed messages of one sender. */
  private resumption(state: WalkState): WalkStep | null {
    if (this.random() >= RESUMED_SHARE) return null;
    const delayed = this.deliveriesOf(state.packets);
    if (delayed.length === 0) return null;
    const { sender } = oneOf(delayed, this.random);
    const own = delayed.filter((it) => it.sender === sender);
    this.open(sender, own);
    return this.delivery(state);
  }

  /** Begins an episode with an input or a fault. Null if none is possible. */
  private beginning(state: WalkState): WalkStep | null {
    const { random } = this;
    const all = this.walker.ownIn(state);
    const same = random() < this.stay ? all.filter((it) => it.actor === this.actor) : [];
    const step = this.drawOwn(state, same) ?? this.drawOwn(state, all);
    this.isMakingRoom = step !== null && step.candidate.kind !== "own";
    if (step === null || this.isMakingRoom) return step;
    this.open(step.candidate.actor, random() < LATE_SHARE ? this.deliveriesOf(state.packets) : []);
    return step;
  }

  /** Draws the kind first, so that an input with many variants does not crowd out the others. */
  private drawOwn(state: WalkState, all: readonly Own[]): WalkStep | null {
    const kinds = [...new Set(all.map((it) => it.move.budget))];
    const weights = kinds.map((it) => this.weightOf(it));
    for (let left = kinds.length; left > 0; left--) {
      const at = drawnIndex(weights, kinds.length, this.random);
      weights[at] = 0;
      for (const untried = all.filter((it) => it.move.budget === kinds[at]); untried.length > 0;) {
        const [own] = untried.splice(Math.floor(this.random() * untried.length), 1) as [Own];
        const step = this.walker.take(state, own) ?? this.clearingFor(state, own);
        if (step !== null && this.walker.matters(state, step)) return step;
      }
    }
    return null;
  }

  private weightOf(kind: string | null): number {
    if (!this.weights.has(kind)) this.weights.set(kind, Math.exp(-SPREAD * this.random()));
    return this.weights.get(kind) as number;
  }

  /** When the budgets are used up, one last episode delivers delayed messages. */
  private ending(state: WalkState): WalkStep | null {
    if (!this.hasEnding) return null;
    this.hasEnding = false;
    this.open(NONE, this.deliveriesOf(state.packets));
    return this.delivery(state);
  }

  private open(actor: number, pending: Candidate[]): void {
    const { random } = this;
    const reach = oneOf(REACHES, random);
    this.actor = actor;
    this.group = this.task.initial.map((_, at) => at === actor || random() < reach);
    this.pending = pending;
    this.churn = oneOf(CHURNS, random);
    this.hasBroadcast = false;
  }

  /** Adds the messages of a step to the episode. A broadcast may change the group. */
  private follow(sender: number, sent: readonly Candidate[]): void {
    const { random } = this;
    const receivers: number[] = [];
    for (const delivery of sent) {
      const { actor } = delivery;
      this.pending.push(delivery);
      if (actor !== sender && !receivers.includes(actor)) receivers.push(actor);
    }
    if (receivers.length < 2 || (this.hasBroadcast && random() >= this.churn)) return;
    this.hasBroadcast = true;
    let wanted =
      random() < this.irregularShare
        ? Math.floor(random() * (receivers.length + 1))
        : Math.ceil(this.quorum * receivers.length);
    for (const [at, receiver] of receivers.entries()) {
      this.group[receiver] = random() * (receivers.length - at) < wanted;
      if (this.group[receiver]) wanted--;
    }
  }

  /** A packet for a Byzantine process has no delivery: it only stays to be quoted. */
  private deliveriesOf(packets: Iterable<number>): Candidate[] {
    const deliveries: Candidate[] = [];
    for (const packet of packets) {
      const delivery = this.walker.candidatesFor(packet)[0] as Candidate;
      if (delivery.actor !== NONE) deliveries.push(delivery);
    }
    return deliveries;
  }
}
