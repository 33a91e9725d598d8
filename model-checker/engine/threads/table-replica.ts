/**
 * A worker's replica of the tables. Only the coordinator can call the protocol, so a worker that
 * meets a new auxiliary state requests the missing rows.
 */
import { Int32List } from "../../../lib/tables/growable.ts";
import { PairTable } from "../../../lib/tables/pair-table.ts";
import { UNKNOWN } from "../layout.ts";
import type { LocalTransitions } from "../local-transitions.ts";
import type { Column, KeyedBy, LoopTables } from "../loop-tables.ts";
import { Moves, type MovesData } from "../moves.ts";
import type { Plan, Task } from "../task.ts";

/** Rows of the auxiliary tables that a worker does not have yet. */
export interface AuxiliaryDelta {
  readonly keys: Int32Array;
  readonly histories: Int32Array;
  /** Triples: before, change, after. */
  readonly changes: Int32Array;
}

/** A plan in a form that can be cloned to a worker. */
export interface PlanData extends Pick<Plan, "rules" | "group" | "isReduced" | "initial"> {
  readonly moves: MovesData;
  readonly processKeys: Column;
  readonly packetKeys: Column;
  readonly packets: Pick<LoopTables["network"], "receivers" | "links" | "ranks" | "signatures">;
  readonly projections: Column;
  readonly isPairwise: boolean;
  readonly quotes: LoopTables["quotes"];
}

/** The data of `task`, all of whose moves must be known. */
export function dataOf({ transitions, moves, rules, group, isReduced, initial }: Task): PlanData {
  const { components, receivers, links, ranks, signatures } = transitions.network;
  return {
    moves: moves.data(),
    processKeys: moves.processes.keys,
    packetKeys: components.keys,
    packets: { receivers, links, ranks, signatures },
    projections: transitions.projections,
    isPairwise: transitions.isPairwise,
    quotes: transitions.quotes,
    rules,
    group,
    isReduced,
    initial,
  };
}

/** Tracks which auxiliary rows one worker has been sent. */
export class DeltaTracker {
  private readonly transitions: LocalTransitions;
  private keys = 0;
  private histories = 0;
  private changes = 0;

  constructor(transitions: LocalTransitions) {
    this.transitions = transitions;
  }

  /** The rows added since the last call. */
  delta(): AuxiliaryDelta {
    const { components, historyOf, known } = this.transitions.auxiliary;
    const delta = {
      keys: components.keys.toArray(this.keys),
      histories: historyOf.toArray(this.histories),
      changes: known.toArray(this.changes),
    };
    this.keys += delta.keys.length;
    this.histories += delta.histories.length;
    this.changes += delta.changes.length;
    return delta;
  }
}

/** Only an exact search permutes values, and it has one thread. */
function image(): never {
  throw new Error("a thread has no values");
}
const keyed = (keys: Column): KeyedBy => ({ keys, image });

/** The auxiliary tables, as far as this worker has received them. */
class AuxiliaryReplica {
  readonly historyOf = new Int32List();
  private readonly keys = new Int32List();
  readonly components = keyed(this.keys);
  private readonly next = new PairTable();
  /** Look-ups that failed, as pairs: before, change. */
  readonly missing: number[] = [];

  apply({ keys, histories, changes }: AuxiliaryDelta): void {
    for (const key of keys) this.keys.push(key);
    for (const history of histories) this.historyOf.push(history);
    for (let i = 0; i < changes.length; i += 3) {
      const [before, change, after] = changes.subarray(i, i + 3) as unknown as number[];
      this.next.add(before as number, change as number, after as number);
    }
  }

  after(auxiliary: number, change: number): number {
    const known = this.next.get(auxiliary, change, UNKNOWN);
    if (known === UNKNOWN) this.missing.push(auxiliary, change);
    return known;
  }
}

/** The plan of a worker. */
export interface ThreadPlan extends Plan {
  readonly transitions: LoopTables & { readonly auxiliary: AuxiliaryReplica };
}

/** The inverse of `dataOf`. */
export function planFrom(data: PlanData): ThreadPlan {
  const network = { ...data.packets, components: keyed(data.packetKeys), atRank: image };
  const unmet = (): never => {
    throw new Error("a thread met a move that is not known");
  };
  return {
    transitions: {
      network,
      auxiliary: new AuxiliaryReplica(),
      projections: data.projections,
      isPairwise: data.isPairwise,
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
