/**
 * What a thread knows: copies of all tables. Only the first thread can ask the protocol. Others
 * meet surroundings that are new, and ask it for them.
 */
import { Int32List } from "../../../tables/growable.ts";
import { PairTable } from "../../../tables/pair-table.ts";
import type { Column, Facts, KeyedBy } from "../facts.ts";
import { UNKNOWN } from "../layout.ts";
import type { LocalTransitions } from "../local-transitions.ts";
import { Moves, type MovesData } from "../moves.ts";
import type { Plan, Task } from "../task.ts";

/** Surroundings that one thread knows and another does not. */
export interface News {
  readonly keys: Int32Array;
  readonly histories: Int32Array;
  /** What comes of a change: before, change, after. */
  readonly changes: Int32Array;
}

/** All that a thread is told before it begins. */
export interface PlanData extends Pick<Plan, "rules" | "group" | "isReduced" | "initial"> {
  readonly moves: MovesData;
  readonly processKeys: Column;
  readonly packetKeys: Column;
  readonly packets: Pick<Facts["network"], "receivers" | "links" | "ranks" | "signatures">;
  readonly looks: Column;
  readonly quotes: Facts["quotes"];
}

/** What another thread needs for `task`, of which all moves are known. */
export function dataOf({ behaviour, moves, rules, group, isReduced, initial }: Task): PlanData {
  const { components, receivers, links, ranks, signatures } = behaviour.network;
  return {
    moves: moves.data(),
    processKeys: moves.processes.keys,
    packetKeys: components.keys,
    packets: { receivers, links, ranks, signatures },
    looks: behaviour.looks,
    quotes: behaviour.quotes,
    rules,
    group,
    isReduced,
    initial,
  };
}

/** Tells one thread of surroundings, each once. */
export class Reporter {
  private readonly behaviour: LocalTransitions;
  private keys = 0;
  private histories = 0;
  private changes = 0;

  constructor(behaviour: LocalTransitions) {
    this.behaviour = behaviour;
  }

  /** What is new since the last call. */
  news(): News {
    const { components, historyOf, known } = this.behaviour.surroundings;
    const news = {
      keys: components.keys.toArray(this.keys),
      histories: historyOf.toArray(this.histories),
      changes: known.toArray(this.changes),
    };
    this.keys += news.keys.length;
    this.histories += news.histories.length;
    this.changes += news.changes.length;
    return news;
  }
}

/** Nobody renames values here: only an exact search does, and it has one thread. */
function image(): never {
  throw new Error("a thread has no values");
}
const keyed = (keys: Column): KeyedBy => ({ keys, image });

/** Surroundings, as far as this thread was told. */
class KnownSurroundings {
  readonly historyOf = new Int32List();
  private readonly keys = new Int32List();
  readonly components = keyed(this.keys);
  private readonly next = new PairTable();
  /** What was met and is not known: before, change. */
  readonly asked: number[] = [];

  learn({ keys, histories, changes }: News): void {
    for (const key of keys) this.keys.push(key);
    for (const history of histories) this.historyOf.push(history);
    for (let i = 0; i < changes.length; i += 3) {
      const [before, change, after] = changes.subarray(i, i + 3) as unknown as number[];
      this.next.add(before as number, change as number, after as number);
    }
  }

  after(surroundings: number, change: number): number {
    const known = this.next.get(surroundings, change, UNKNOWN);
    if (known === UNKNOWN) this.asked.push(surroundings, change);
    return known;
  }
}

/** The plan of a thread, with what it has to ask. */
export interface ThreadPlan extends Plan {
  readonly behaviour: Facts & { readonly surroundings: KnownSurroundings };
}

/** What `data` stands for. */
export function planFrom(data: PlanData): ThreadPlan {
  const network = { ...data.packets, components: keyed(data.packetKeys), atRank: image };
  const unmet = (): never => {
    throw new Error("a thread met a move that is not known");
  };
  return {
    behaviour: {
      network,
      surroundings: new KnownSurroundings(),
      looks: data.looks,
      quotes: data.quotes,
      onPacket: unmet,
      own: unmet,
    },
    moves: Moves.from(data.moves, keyed(data.processKeys), network.components, data.group.length),
    rules: data.rules,
    group: data.group,
    isReduced: data.isReduced,
    initial: data.initial,
    exact: false,
  };
}
