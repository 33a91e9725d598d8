/**
 * Chooses actions one at a time, by weight. Each run draws its own weights (swarm testing), and
 * isolates servers for a while: often a leader that was just elected, or has just committed.
 */

import type { Chance } from "../../../lib/tables/chance.ts";
import type { Action, Input } from "./actions.ts";
import type { Allowance } from "./allowance.ts";
import { isEnabled } from "./bounds.ts";
import { factsOf } from "./history.ts";
import type { LiveCluster } from "./live-cluster.ts";
import type { Script } from "./moves.ts";
import type { View } from "./wire.ts";

/**
 * The weights to draw from, by kind. A link that has a message has the weight 1. The inputs of one
 * kind at a server share its weight.
 */
const WEIGHTS: Readonly<Record<Input["kind"] | "lose" | "duplicate", readonly number[]>> = {
  timeout: [0.003, 0.015, 0.08],
  heartbeat: [0.1, 0.3],
  propose: [0.1, 0.3],
  read: [0, 0.02, 0.05],
  configure: [0.1, 0.5],
  snapshot: [0, 0.03, 0.2],
  crash: [0, 0.005, 0.04],
  disconnect: [0, 0.03],
  break: [0, 0.01],
  lose: [0, 0.05],
  duplicate: [0.02, 0.2],
};
/** The least weight of a timeout while no leader is in reach. Else faults would fill the run. */
const LEADERLESS_TIMEOUT = 0.1;
/** The inputs of an isolated server are so much rarer, but for reads, which may be stale there. */
const ISOLATED = 0.15;
const LONGEST_STALL = 150;

type Choice = readonly [weight: number, action: Action];

export class MemorylessSteps {
  private readonly cluster: LiveCluster;
  private readonly allowance: Allowance;
  private readonly chance: Chance;
  private readonly weights: ReadonlyMap<string, number>;
  private readonly odds: Readonly<Record<"isolate" | "isolateLeader" | "stall", number>>;
  /** By link: the step until which it delivers nothing. */
  private readonly stalled = new Map<string, number>();
  private isolated: string | undefined;
  private previous: ReadonlyMap<string, View>;

  constructor(cluster: LiveCluster, allowance: Allowance, chance: Chance) {
    this.cluster = cluster;
    this.allowance = allowance;
    this.chance = chance;
    this.weights = new Map(
      Object.entries(WEIGHTS).map(([kind, all]) => [kind, this.chance.pick(all)]),
    );
    this.odds = {
      isolate: this.chance.pick([0.01, 0.03, 0.1]),
      isolateLeader: this.chance.pick([0, 0.15, 0.8]),
      stall: this.chance.pick([0, 0, 0.02, 0.06]),
    };
    this.previous = new Map(cluster.views);
  }

  *take(steps: number): Script {
    for (let step = 0; step < steps; step++) {
      const action = this.next();
      if (action !== null) yield action;
    }
  }

  /** An enabled action, or null if there is none. */
  private next(): Action | null {
    this.partition();
    const choices = [...this.cluster.views]
      .flatMap(([name, view]) => [...this.inputs(name, view), ...this.arrivals(name)])
      .filter(([weight]) => weight > 0);
    let lot = this.chance.next() * choices.reduce((sum, [weight]) => sum + weight, 0);
    for (const [weight, action] of choices) {
      lot -= weight;
      if (lot < 0) return action;
    }
    return null;
  }

  private partition(): void {
    const { views, packets, steps } = this.cluster;
    const { chance, odds } = this;
    if (chance.happens(odds.isolate))
      this.isolated = this.chance.pick([undefined, ...views.keys()]);
    for (const [name, view] of views) {
      const hasNews = factsOf(this.previous.get(name) as View, view).length > 0;
      if (view.role === "leader" && hasNews && chance.happens(odds.isolateLeader)) {
        this.isolated = name;
      }
    }
    this.previous = new Map(views);
    const latest = packets.at(-1);
    if (latest === undefined || !chance.happens(odds.stall)) return;
    this.stalled.set(latest.from + latest.to, steps.length + chance.next() * LONGEST_STALL);
  }

  private inputs(name: string, view: View): readonly Choice[] {
    const inputs = this.allowance.inputsOf(name).filter((it) => isEnabled(it, view));
    const hasLeader = [...this.cluster.views].some(([other, { role, term }]) => {
      return role === "leader" && other !== this.isolated && term >= view.term;
    });
    return inputs.map((input) => {
      const { kind } = input;
      const least = kind === "timeout" && !hasLeader ? LEADERLESS_TIMEOUT : 0;
      const share =
        Math.max(least, this.weightOf(kind)) / inputs.filter((it) => it.kind === kind).length;
      const factor = name === this.isolated && kind !== "read" ? ISOLATED : 1;
      const isPointless = kind === "read" && view.commit === 0;
      return [isPointless ? 0 : share * factor, { kind: "input", name, input }];
    });
  }

  private arrivals(to: string): readonly Choice[] {
    const { cluster, isolated } = this;
    return [...cluster.views.keys()].flatMap((from): Choice[] => {
      const isStalled = cluster.steps.length < (this.stalled.get(from + to) ?? 0);
      if (isStalled || (from !== to && (isolated === from || isolated === to))) return [];
      const packets = cluster.deliverable(from, to);
      const packet = this.chance.happens(0.5) ? packets.at(-1) : this.chance.pick(packets);
      if (packet === undefined) return [];
      return (["deliver", "lose", "duplicate"] as const).map((kind) => [
        this.weightOf(kind),
        { kind, ...packet },
      ]);
    });
  }

  private weightOf(kind: string): number {
    return this.allowance.has(kind) ? (this.weights.get(kind) ?? 1) : 0;
  }
}
