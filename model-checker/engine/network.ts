/**
 * Interned messages in flight. On FIFO links a packet includes its rank in the queue, so that a sum
 * of keys still distinguishes two orders.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import type { ByzantineMessage, Packet } from "../protocol/protocol.ts";
import { signed } from "../protocol/reference-model.ts";
import type { NamePermutation } from "../protocol/symmetry.ts";
import { InternTable, type Rename } from "../search/intern-table.ts";

/** A message in flight; `rank` counts those before it on its link, on FIFO links. */
export type RankedPacket = Packet<unknown> & { readonly rank: number };

/** Interned packets. */
export class Network {
  readonly components: InternTable<RankedPacket>;
  /** The position of the receiver, by packet; -1: a Byzantine process, which may quote it. */
  readonly receivers = new Int32List();
  /** Equal for packets from the same sender to the same receiver. */
  readonly links = new Int32List();
  readonly ranks = new Int32List();
  /** By packet: the id of its sender and message if a Byzantine message quotes them, else -1. */
  readonly signatures = new Int32List();
  private readonly quotable = new Map<string, number>();

  constructor(
    names: readonly string[],
    group: readonly { readonly names: NamePermutation }[],
    rename: Rename,
    byzantineMessages: readonly ByzantineMessage<unknown>[],
  ) {
    for (const quoted of byzantineMessages.flatMap(({ quotes = [] }) => quotes)) {
      const text = signed(quoted);
      if (!this.quotable.has(text)) this.quotable.set(text, this.quotable.size);
    }
    const senders: string[] = [];
    this.components = new InternTable("packet", group, rename, ({ from, to, message, rank }) => {
      if (!senders.includes(from)) senders.push(from);
      const receiver = names.indexOf(to);
      this.receivers.push(receiver);
      this.signatures.push(
        this.quotable.size === 0 ? -1 : (this.quotable.get(signed({ from, message })) ?? -1),
      );
      this.links.push(senders.indexOf(from) * names.length + receiver);
      this.ranks.push(rank);
    });
  }

  /** The signatures that a Byzantine message quotes. */
  quotesOf({ quotes = [] }: ByzantineMessage<unknown>): readonly number[] {
    return quotes.map((quoted) => this.quotable.get(signed(quoted)) as number);
  }

  isQuotable(packet: Packet<unknown>): boolean {
    return this.quotable.size > 0 && this.quotable.has(signed(packet));
  }

  intern(packet: Packet<unknown>, rank = 0): number {
    return this.components.intern({ ...packet, rank });
  }

  /** The packet with the same message at another rank in its link. */
  atRank(id: number, rank: number): number {
    return this.intern(this.components.valueOf(id), rank);
  }
}
