/**
 * The fault-free ending of a random run. Its timing assumption:
 *
 * - Nothing is lost or reordered, and messages are faster than timers.
 * - Election timers fire one at a time, in turn, and only at servers that hear no leader.
 * - After its own `timeout` a server no longer sticks to a leader, even if it may not campaign.
 * - Whatever the library retries, it retries on `heartbeat`, within `HEARTBEATS` of them.
 */
import type { Action, Input } from "./actions.ts";
import type { LiveCluster } from "./live-cluster.ts";
import type { Script } from "./moves.ts";
import { FIRST_PROBE, laggardsOf, leaderOf, stuckIn } from "./progress.ts";
import { lastIndexOf } from "./views.ts";
import type { View } from "./wire.ts";

/** The heartbeats that a leader gets, beside those for the length of the logs. */
const HEARTBEATS = 100;
/** A leader may back off by one entry a heartbeat, and then send one entry a heartbeat. */
const HEARTBEATS_PER_ENTRY = 4;
/** To elect a leader, counted anew whenever servers that heard none have timed out. */
const TURNS_PER_SERVER = 10;
/** Timeouts in one turn. Each may gain only one term on the others. */
const MAX_TRIES = 50;
/** A library may answer each answer for ever. Timers fire after so many hops of its messages. */
const MAX_HOPS = 10;
/** Ends an ending that floods the network. For each heartbeat and each server. */
const MAX_STEPS = 20;
/**
 * Servers time out after so many heartbeats without a leader. Each time it doubles, so that a
 * removed server cannot keep every leader from getting all its heartbeats.
 */
const FIRST_SILENCE = 3;
/** A leader may refuse a command, or append it late. */
const PROPOSE_EVERY = 5;

/**
 * Ends the faults, and runs until the cluster has recovered or violates a property.
 * `patience`: the share of the heartbeats that it gets.
 */
export function endRun(cluster: LiveCluster, patience = 1): void {
  const endingAt = cluster.steps.length;
  const longest = Math.max(...[...cluster.views.values()].map(lastIndexOf));
  const heartbeats = Math.ceil(patience * (HEARTBEATS + HEARTBEATS_PER_ENTRY * longest));
  const budget = MAX_STEPS * cluster.views.size * (heartbeats + cluster.packets.length);
  for (const action of new Ending(cluster, heartbeats).actions()) {
    if (cluster.violation !== null || cluster.steps.length > endingAt + budget) break;
    cluster.take(action);
  }
  judgeEnding(cluster, endingAt);
}

/** Gives the cluster a violation of Progress, unless it has recovered since `endingAt`. */
export function judgeEnding(cluster: LiveCluster, endingAt: number): void {
  if (cluster.violation !== null) return;
  cluster.violation = stuckIn(cluster, endingAt);
  if (cluster.violation !== null) cluster.endingAt = endingAt;
}

class Ending {
  private readonly cluster: LiveCluster;
  private readonly heartbeats: number;
  private readonly names: readonly string[];
  private turns = 0;
  private probes = 0;
  private silence = FIRST_SILENCE;
  /** By server: the leader's heartbeats since the server last heard it. */
  private readonly unheard = new Map<string, number>();

  constructor(cluster: LiveCluster, heartbeats: number) {
    this.cluster = cluster;
    this.heartbeats = heartbeats;
    this.names = [...cluster.views.keys()];
  }

  *actions(): Script {
    const { cluster, names } = this;
    let [term, beats] = [-1, 0];
    yield* this.settle();
    while (this.turns <= TURNS_PER_SERVER * names.length) {
      const leader = leaderOf(cluster.views);
      if (leader === null) {
        yield* this.timeOut(names[this.turns++ % names.length] as string);
        continue;
      }
      if (this.view(leader).term !== term) [term, beats] = [this.view(leader).term, 0];
      if (laggardsOf(cluster, leader).length === 0 || beats === this.heartbeats) return;
      yield* this.beat(leader, beats++);
      const deaf = names.filter((name) => (this.unheard.get(name) ?? 0) >= this.silence);
      if (deaf.length === 0 || laggardsOf(cluster, leader).length === 0) continue;
      [this.silence, this.turns] = [2 * this.silence, 0];
      this.unheard.clear();
      for (const name of deaf) if (leaderOf(cluster.views) === leader) yield* this.timeOut(name);
    }
  }

  private view(name: string): View {
    return this.cluster.views.get(name) as View;
  }

  private *beat(leader: string, number: number): Script {
    const { cluster, names } = this;
    const from = cluster.steps.length;
    const { log, applied } = this.view(leader);
    const probe = `c${FIRST_PROBE + this.probes - 1}`;
    const hasProbe = applied.includes(probe) || log.some(({ command }) => command === probe);
    // Without a no-op, only a command of its own term lets a leader commit.
    if (number === 0 || (!hasProbe && number % PROPOSE_EVERY === 0)) {
      yield input(leader, { kind: "propose", command: `c${FIRST_PROBE + this.probes++}` });
    }
    for (const name of names) {
      if (this.view(name).role === "leader") yield input(name, { kind: "heartbeat" });
    }
    yield* this.settle();
    const heard = cluster.steps.slice(from).flatMap(({ action }) => {
      return action.kind === "deliver" && action.from === leader ? [action.to] : [];
    });
    for (const name of names) {
      const { role, term } = this.view(name);
      const follows =
        heard.includes(name) && role === "follower" && term === this.view(leader).term;
      this.unheard.set(name, follows || role === "leader" ? 0 : (this.unheard.get(name) ?? 0) + 1);
    }
  }

  /**
   * `name` times out until it has campaigned in a term that was new to all.
   * Else one fixed order could split the votes for ever, which random timers do not.
   */
  private *timeOut(name: string): Script {
    for (let tries = 0; tries < MAX_TRIES && this.view(name).role !== "leader"; tries++) {
      const { term } = this.view(name);
      const isHighest = this.names.every((it) => this.view(it).term <= term);
      yield input(name, { kind: "timeout" });
      yield* this.settle();
      if (isHighest || this.view(name).term === term) return;
    }
  }

  /** Opens the connections that broke, and delivers messages in the order of sending. */
  private *settle(): Script {
    const { cluster } = this;
    for (let hop = 0; hop < MAX_HOPS; hop++) {
      for (const { from, to } of cluster.brokenConnections()) {
        yield input(from, { kind: "disconnect", peer: to });
      }
      for (const packet of [...cluster.packets]) yield { kind: "deliver", ...packet };
    }
  }
}

function input(name: string, input: Input): Action {
  return { kind: "input", name, input };
}
