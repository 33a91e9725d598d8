/** The moves of which a reign consists. They read views and terms, never the kind of a message. */

import type { Chance } from "../../../lib/tables/chance.ts";
import type { Packet } from "../../protocol/protocol.ts";
import type { Action, Envelope, Input } from "./actions.ts";
import type { Allowance } from "./allowance.ts";
import { isEnabled } from "./bounds.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { isUpToDate, lastIndexOf, snapshotIndexOf } from "./views.ts";
import type { View } from "./wire.ts";

/** Whoever runs it takes each action before asking for the next. */
export type Script = Generator<Action, void>;
export type Filter = (packet: Packet<Envelope>) => boolean;

/** Enough messages for a short exchange to end. */
export const EXCHANGE = 16;
const MAX_CATCH_UP = 40;

interface CatchUp {
  /** The probability that the peer crashes before a message. */
  readonly crash: number;
  /** The peer gets no more messages once its log is so long. */
  readonly upTo?: number;
  goesOn(): boolean;
}

export class Moves {
  private readonly cluster: LiveCluster;
  private readonly allowance: Allowance;
  private readonly chance: Chance;
  private readonly odds: Readonly<Record<"duplicate" | "reorder", number>>;
  /** On an unordered network, newer messages pass these. */
  private readonly held = new WeakSet<Packet<Envelope>>();

  constructor(cluster: LiveCluster, allowance: Allowance, chance: Chance) {
    this.cluster = cluster;
    this.allowance = allowance;
    this.chance = chance;
    this.odds = { duplicate: chance.pick([0.01, 0.1]), reorder: chance.pick([0, 0, 0.1, 0.5]) };
  }

  view(name: string): View {
    return this.cluster.views.get(name) as View;
  }

  leads(name: string): boolean {
    return this.view(name).role === "leader";
  }

  hasLogOf(name: string, leader: string): boolean {
    return isUpToDate(this.view(name), this.view(leader));
  }

  needsSnapshot(name: string, leader: string): boolean {
    return lastIndexOf(this.view(name)) < snapshotIndexOf(this.view(leader));
  }

  /** Whether its sender is still in the term of the message. On a FIFO link no message can pass. */
  isCurrent({ from, message }: Packet<Envelope>): boolean {
    return this.cluster.setup.network === "fifo" || message.senderTerm >= this.view(from).term;
  }

  /** Gives `name` an input of this kind, if the bounds and its role allow one. */
  *input(name: string, kind: Input["kind"]): Script {
    const input = this.chance.pick(this.allowance.inputsOf(name).filter((it) => it.kind === kind));
    if (input !== undefined && isEnabled(input, this.view(name)))
      yield { kind: "input", name, input };
  }

  /** With this probability. */
  *maybe(probability: number, name: string, kind: Input["kind"]): Script {
    if (this.chance.happens(probability)) yield* this.input(name, kind);
  }

  hold(isHeld: Filter): void {
    for (const packet of this.cluster.packets) if (isHeld(packet)) this.held.add(packet);
  }

  /** Of the messages of `sender`, only the latest to each server stays on its way. */
  holdAllButLatest(sender: string): void {
    const own = this.cluster.packets.filter(({ from }) => from === sender);
    for (const onLink of Map.groupBy(own, ({ to }) => to).values()) {
      for (const packet of onLink.slice(0, -1)) this.held.add(packet);
    }
  }

  /** Delivers up to `limit` messages that are open and not held. */
  *flow(isOpen: Filter, limit: number): Script {
    yield* this.release((it) => this.isOnItsWay(it) && isOpen(it), limit);
  }

  private isOnItsWay(packet: Packet<Envelope>): boolean {
    return this.cluster.setup.network === "fifo" || !this.held.has(packet);
  }

  /** An old leader must learn of a higher term, or restart, before it can campaign. */
  *depose(name: string): Script {
    const { term } = this.view(name);
    const informed = [...this.cluster.views.keys()].filter((it) => this.view(it).term > term);
    if (!this.leads(name) || informed.length === 0) return;
    const tells: Filter = ({ to, message }) => to === name && message.senderTerm > term;
    yield* this.release((it) => this.leads(name) && tells(it), EXCHANGE);
    const isOpen = star(name, [this.chance.pick(informed)]);
    yield* this.input(name, "heartbeat");
    yield* this.flow((it) => this.leads(name) && isOpen(it), EXCHANGE);
    if (this.leads(name)) yield* this.input(name, "crash");
  }

  /** `name` times out. With PreVote, it asks `voters` until it is a candidate. */
  *stand(name: string, voters: readonly string[]): Script {
    this.hold(({ from, to }) => from === name || to === name);
    yield* this.input(name, "timeout");
    const asks = (): boolean => this.view(name).role === "pre-candidate";
    for (const voter of voters.filter((it) => it !== name)) {
      if (!asks()) return;
      const { role, log } = this.view(voter);
      // A follower refuses pre-votes until its own timer has fired.
      if (role === "follower" && log.length > 0) yield* this.maybe(0.9, voter, "timeout");
      this.hold(({ from }) => from === voter);
      const isOpen = star(name, [voter]);
      yield* this.flow((it) => asks() && isOpen(it), EXCHANGE);
    }
  }

  /** `leader` and `peer` exchange messages while `goesOn`. A heartbeat starts them again, once. */
  *catchUp(leader: string, peer: string, options: CatchUp): Script {
    const { upTo = Number.POSITIVE_INFINITY } = options;
    const isBetween = star(leader, [peer]);
    const isOpen: Filter = (it) =>
      isBetween(it) && (it.to !== peer || lastIndexOf(this.view(peer)) < upTo);
    const isWaiting = (): boolean =>
      this.cluster.packets.some((it) => isOpen(it) && this.isOnItsWay(it));
    let hasBeaten = false;
    for (let i = 0; i < MAX_CATCH_UP && options.goesOn(); i++) {
      if (!isWaiting()) {
        if (hasBeaten) return;
        hasBeaten = true;
        yield* this.input(leader, "heartbeat");
      }
      yield* this.maybe(options.crash * (this.needsSnapshot(peer, leader) ? 4 : 1), peer, "crash");
      yield* this.flow(isOpen, 1);
    }
  }

  /** Delivers up to `limit` messages that are open, held or not. */
  *release(isOpen: Filter, limit: number): Script {
    const { cluster, chance, odds } = this;
    for (let i = 0; i < limit; i++) {
      const open = cluster.arrivals().filter(isOpen);
      const packet = chance.happens(odds.reorder) ? chance.pick(open) : open[0];
      if (packet === undefined) return;
      const copyOdds = this.needsSnapshot(packet.to, packet.from) ? 0.5 : odds.duplicate;
      const staysInFlight = this.allowance.has("duplicate") && chance.happens(copyOdds);
      if (staysInFlight && chance.happens(0.7)) this.held.add(packet);
      yield { kind: staysInFlight ? "duplicate" : "deliver", ...packet };
    }
  }

  /** Delivers up to `limit` of the open messages, in any order that the network allows. */
  *releaseAny(isOpen: Filter, limit: number): Script {
    for (let i = 0; i < limit; i++) {
      const packet = this.chance.pick(this.cluster.arrivals().filter(isOpen));
      if (packet !== undefined) yield { kind: "deliver", ...packet };
    }
  }

  /** Loses messages in flight, each with this probability. */
  *lose(probability: number): Script {
    if (!this.allowance.has("lose")) return;
    for (const packet of this.cluster.arrivals()) {
      if (this.chance.happens(probability)) yield { kind: "lose", ...packet };
    }
  }
}

/** The messages between `center` and its `group`, and those that a server sends to itself. */
export function star(center: string, group: readonly string[]): Filter {
  return ({ from, to }) =>
    from === to || (from === center ? group.includes(to) : to === center && group.includes(from));
}
