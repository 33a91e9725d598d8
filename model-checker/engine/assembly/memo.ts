/** The loop's view of a protocol: the table of moves, and memoised calls of the host. */
import { NO_CHANGE, UNKNOWN, WIDTH } from "../layout.ts";
import { cells } from "./columns.ts";
import * as host from "./host.ts";
import { List, PairCache } from "./lists.ts";

/** A row of `cells`, in the order of `../layout.ts`. */
@unmanaged
export class Move {
  actor: i32;
  to: i32;
  change: i32;
  changeAgain: i32;
  sentFrom: i32;
  sentCount: i32;
  sentBits: i32;
  arrives: i32;
  arrivesBit: i32;
  triggered: i32;
  order: i32;
  quotes: i32;

  @inline static of(slot: i32): Move {
    return changetype<Move>(cells.address(slot * WIDTH));
  }
}

/** The functions of `host.ts`, memoised. */
@unmanaged
class Memo {
  private slots: PairCache = new PairCache();
  private changed: PairCache = new PairCache();
  private ranked: PairCache = new PairCache();
  private sorting: PairCache = new PairCache();
  private owns: List = new List();
  private quoted: List = new List();
  private signatures: List = new List();

  @inline onPacket(process: i32, packet: i32): i32 {
    const known = this.slots.get(process, packet);
    if (known !== UNKNOWN) return known;
    return this.slots.set(process, packet, host.onPacket(process, packet));
  }

  @inline after(auxiliary: i32, change: i32): i32 {
    if (change === NO_CHANGE) return auxiliary;
    const known = this.changed.get(auxiliary, change);
    if (known !== UNKNOWN) return known;
    return this.changed.set(auxiliary, change, host.after(auxiliary, change));
  }

  atRank(packet: i32, rank: i32): i32 {
    const known = this.ranked.get(packet, rank);
    return known !== UNKNOWN ? known : this.ranked.set(packet, rank, host.atRank(packet, rank));
  }

  @inline permutations(ranking: i32): i32 {
    const known = this.sorting.get(0, ranking);
    return known !== UNKNOWN ? known : this.sorting.set(0, ranking, host.permutations(ranking));
  }

  @inline own(process: i32): i32 {
    const known = cachedIn(this.owns, process);
    return known !== UNKNOWN ? known : cacheIn(this.owns, process, host.own(process));
  }

  quotes(id: i32): i32 {
    const known = cachedIn(this.quoted, id);
    return known !== UNKNOWN ? known : cacheIn(this.quoted, id, host.quotes(id));
  }

  @inline signature(process: i32): i32 {
    const known = cachedIn(this.signatures, process);
    return known !== UNKNOWN ? known : cacheIn(this.signatures, process, host.signature(process));
  }
}

export const memo = new Memo();

function cachedIn(answers: List, id: i32): i32 {
  return id < answers.length ? answers.at(id) : UNKNOWN;
}

function cacheIn(answers: List, id: i32, value: i32): i32 {
  answers.padTo(id + 1, UNKNOWN);
  answers.set(id, value);
  return value;
}
