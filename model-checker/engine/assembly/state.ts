/** A state as a record of numbers, and its successor under a step. */
import { DROPPED, HEAD, LOSS, NONE } from "../layout.ts";
import { links, ranks, receivers, sent } from "./columns.ts";
import { isDropping, isFifo, isSet, processCount } from "./host.ts";
import { List } from "./lists.ts";
import { Move, memo } from "./memo.ts";

/** The head of a record, in the order of `../layout.ts`. Processes and packets follow. */
@unmanaged
export class State {
  last: i32;
  added: i32;
  countBefore: i32;
  count: i32;
  auxiliary: i32;

  @inline get length(): i32 {
    return HEAD + processCount + this.count;
  }

  @inline process(position: i32): i32 {
    return load<i32>(this.part(position));
  }

  @inline packet(place: i32): i32 {
    return load<i32>(this.part(processCount + place));
  }

  @inline private part(i: i32): usize {
    return changetype<usize>(this) + 4 * usize(HEAD + i);
  }

  @inline private setPacket(place: i32, packet: i32): void {
    store<i32>(this.part(processCount + place), packet);
  }

  /** The index of `packet`, or `NONE`. */
  @inline placeOf(packet: i32): i32 {
    let place = NONE;
    for (let i = 0; i < this.count; i++) place = select(i, place, this.packet(i) === packet);
    return place;
  }

  /** Whether an equal packet precedes the one at `place`. */
  @inline isCopy(place: i32): bool {
    const packet = this.packet(place);
    for (let i = place - 1; i >= 0; i--) if (this.packet(i) === packet) return true;
    return false;
  }

  /**
   * Writes the successor under `slot` beyond the end of `list`, whose length stays. The packet at
   * index `removed` is consumed.
   */
  successorIn(list: List, slot: i32, removed: i32, auxiliary: i32): State {
    const mostAdded = slot === LOSS ? 0 : Move.of(slot).sentCount;
    const next = changetype<State>(list.reserve(this.length + mostAdded));
    next.follow(this, slot, removed, auxiliary);
    return next;
  }

  @inline private follow(parent: State, slot: i32, removed: i32, auxiliary: i32): void {
    this.last = slot;
    this.added = 0;
    this.countBefore = parent.count;
    this.auxiliary = auxiliary;
    for (let i = 0; i < processCount; i++) store<i32>(this.part(i), parent.process(i));
    let count = 0;
    for (let i = 0; i < parent.count; i++) {
      this.setPacket(count, parent.packet(i));
      count += i32(i !== removed);
    }
    this.count = count;
    if (isFifo && removed !== NONE) this.advance(links.at(parent.packet(removed)));
    if (slot !== LOSS) this.make(Move.of(slot));
  }

  @inline private make(move: Move): void {
    if (isDropping && this.process(move.actor) !== move.to) this.dropFor(move);
    store<i32>(this.part(move.actor), move.to);
    const kept = this.count;
    for (let i = 0; i < move.sentCount; i++) {
      let packet = sent.at(move.sentFrom + i);
      if (isFifo) packet = this.queued(packet);
      else if (isSet && this.placeOf(packet) !== NONE) continue;
      else if (isDropping && this.isDropped(packet)) continue;
      this.setPacket(this.count++, packet);
    }
    this.added = this.count - kept;
  }

  /** Drops the packets that are dead after `move`: the actor will never react to them. */
  @inline private dropFor(move: Move): void {
    let count = 0;
    for (let i = 0; i < this.count; i++) {
      const packet = this.packet(i);
      this.setPacket(count++, packet);
      if (receivers.at(packet) !== move.actor) continue;
      count -= i32(memo.onPacket(move.to, packet) === DROPPED);
    }
    this.count = count;
  }

  @inline private isDropped(packet: i32): bool {
    const receiver = receivers.at(packet);
    return receiver !== NONE && memo.onPacket(this.process(receiver), packet) === DROPPED;
  }

  /** The first packet of `link` left, so the others move up. */
  private advance(link: i32): void {
    for (let i = 0; i < this.count; i++) {
      const packet = this.packet(i);
      if (links.at(packet) === link) this.setPacket(i, memo.atRank(packet, ranks.at(packet) - 1));
    }
  }

  /** `packet` with the rank of the tail of its link. */
  private queued(packet: i32): i32 {
    let rank = 0;
    for (let i = 0; i < this.count; i++) rank += i32(links.at(this.packet(i)) === links.at(packet));
    return memo.atRank(packet, rank);
  }
}
