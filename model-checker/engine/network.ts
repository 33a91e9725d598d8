/**
 * Messages in flight as ids. On FIFO links a packet has its place in the queue with it, so that a
 * sum of keys still tells two orders apart.
 */
import { Int32List } from "../../tables/growable.ts";
import type { ByzantineMessage, Packet } from "../protocol/protocol.ts";
import { signed } from "../protocol/reference-model.ts";
import type { Renaming } from "../protocol/symmetry.ts";
import { InternTable, type Rename } from "../search/intern-table.ts";

/** A message in flight; `rank` counts those before it on its link, on FIFO links. */
export type RankedPacket = Packet<unknown> & { readonly rank: number };

/** Interned packets. */
export class Network {
  readonly components: InternTable<RankedPacket>;
  /** The position of the receiver, by packet; -1: a liar, who may quote it. */
  readonly receivers = new Int32List();
  /** Equal for packets from the same sender to the same receiver. */
  readonly links = new Int32List();
  readonly ranks = new Int32List();
  /** What a liar can quote, by packet: a number for its sender and message, or -1. */
  readonly signatures = new Int32List();
  private readonly quotable = new Map<string, number>();

  constructor(
    names: readonly string[],
    group: readonly { readonly names: Renaming }[],
    rename: Rename,
    lies: readonly ByzantineMessage<unknown>[],
  ) {
    for (const quoted of lies.flatMap(({ quotes = [] }) => quotes)) {
      const text = signed(quoted);
      if (!this.quotable.has(text)) this.quotable.set(text, this.quotable.size);
    }
    const senders: string[] = [];
    this.components = new InternTable("packet", group, rename, ({ from, to, message, rank }) => {
      if (!senders.includes(from)) senders.push(from);
      const receiver = names.indexOf(to);
      this.receivers.push(receiver);
      this.signatures.push(this.quotable.get(signed({ from, message })) ?? -1);
      this.links.push(senders.indexOf(from) * names.length + receiver);
      this.ranks.push(rank);
    });
  }

  /** What a liar quotes, as numbers. */
  quotesOf({ quotes = [] }: ByzantineMessage<unknown>): readonly number[] {
    return quotes.map((quoted) => this.quotable.get(signed(quoted)) as number);
  }

  isQuotable(packet: Packet<unknown>): boolean {
    return this.quotable.size > 0 && this.quotable.has(signed(packet));
  }

  intern(packet: Packet<unknown>, rank = 0): number {
    return this.components.intern({ ...packet, rank });
  }

  /** The packet with the same message at another place of its link. */
  atRank(id: number, rank: number): number {
    return this.intern(this.components.valueOf(id), rank);
  }
}
