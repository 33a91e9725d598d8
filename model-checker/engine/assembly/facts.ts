/** What the loop knows of a protocol. It asks the host, and keeps the answers. */
import { NO_CHANGE, UNKNOWN, WIDTH } from "../layout.ts";
import { cells } from "./columns.ts";
import * as host from "./host.ts";
import { Answers, List } from "./lists.ts";

/** A row of `cells`, in the order of `../layout.ts`. */
@unmanaged
export class Move {
  mover: i32;
  to: i32;
  change: i32;
  changeAgain: i32;
  sentFrom: i32;
  sentCount: i32;
  sentBits: i32;
  arrives: i32;
  arrivesBit: i32;
  matters: i32;
  order: i32;
  quotes: i32;

  @inline static of(slot: i32): Move {
    return changetype<Move>(cells.address(slot * WIDTH));
  }
}

/** The questions of `host.ts`, with their answers so far. */
@unmanaged
class Facts {
  private slots: Answers = new Answers();
  private changed: Answers = new Answers();
  private ranked: Answers = new Answers();
  private sorting: Answers = new Answers();
  private owns: List = new List();
  private quoted: List = new List();
  private signatures: List = new List();

  @inline onPacket(process: i32, packet: i32): i32 {
    const known = this.slots.get(process, packet);
    if (known !== UNKNOWN) return known;
    return this.slots.keep(process, packet, host.onPacket(process, packet));
  }

  @inline after(surroundings: i32, change: i32): i32 {
    if (change === NO_CHANGE) return surroundings;
    const known = this.changed.get(surroundings, change);
    if (known !== UNKNOWN) return known;
    return this.changed.keep(surroundings, change, host.after(surroundings, change));
  }

  atRank(packet: i32, rank: i32): i32 {
    const known = this.ranked.get(packet, rank);
    return known !== UNKNOWN ? known : this.ranked.keep(packet, rank, host.atRank(packet, rank));
  }

  @inline exchanges(ranking: i32): i32 {
    const known = this.sorting.get(0, ranking);
    return known !== UNKNOWN ? known : this.sorting.keep(0, ranking, host.exchanges(ranking));
  }

  @inline own(process: i32): i32 {
    const known = answerIn(this.owns, process);
    return known !== UNKNOWN ? known : keepIn(this.owns, process, host.own(process));
  }

  quotes(id: i32): i32 {
    const known = answerIn(this.quoted, id);
    return known !== UNKNOWN ? known : keepIn(this.quoted, id, host.quotes(id));
  }

  @inline signature(process: i32): i32 {
    const known = answerIn(this.signatures, process);
    return known !== UNKNOWN ? known : keepIn(this.signatures, process, host.signature(process));
  }
}

export const facts = new Facts();

function answerIn(answers: List, id: i32): i32 {
  return id < answers.length ? answers.at(id) : UNKNOWN;
}

function keepIn(answers: List, id: i32, answer: i32): i32 {
  answers.padTo(id + 1, UNKNOWN);
  answers.set(id, answer);
  return answer;
}
