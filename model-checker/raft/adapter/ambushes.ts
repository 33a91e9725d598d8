/**
 * A mistake of a library is seldom a violation at once, and the next steps often repair it. So
 * after each step, the schedule looks for an opening in the views, and tries to use it. With fixed
 * members, a correct library gives no opening for an election, and these cost no step.
 */

import type { Chance } from "../../../lib/tables/chance.ts";
import { type Action, actorOf } from "./actions.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { EXCHANGE, type Moves, type Script, star } from "./moves.ts";
import { firstLostIndex, isUpToDate, lastIndexOf, ledTerm } from "./views.ts";
import type { View } from "./wire.ts";

/** A candidate is at most so many terms behind the term that it is to win. */
const MAX_TIMEOUTS = 4;

export class Ambushes {
  private readonly cluster: LiveCluster;
  private readonly moves: Moves;
  private readonly chance: Chance;
  private readonly names: readonly string[];
  private readonly odds: Readonly<Record<"coup" | "patience" | "staleRead" | "crash", number>>;
  /** The sets of voters that may be in force somewhere. */
  private readonly electorates: (readonly string[])[];
  private readonly seen: Map<string, View>;
  /** The coups that failed: the rival, its last index, and its voters. */
  private readonly losers = new Set<string>();
  /** The latest election. */
  private won: { readonly leader: string; readonly term: number } | null = null;

  constructor(cluster: LiveCluster, moves: Moves, chance: Chance) {
    this.cluster = cluster;
    this.moves = moves;
    this.chance = chance;
    this.names = [...cluster.views.keys()];
    this.odds = {
      coup: cluster.setup.hasChanges ? chance.pick([0.5, 0.9]) : 1,
      patience: cluster.setup.hasChanges ? chance.pick([0, 1, 1]) : 0,
      staleRead: chance.pick([0.5, 1, 1]),
      crash: chance.pick([0, 0, 0.5]),
    };
    this.electorates = [this.names.slice(0, cluster.setup.servers)];
    this.seen = new Map(cluster.views);
  }

  /** `action` was just taken. */
  *after(action: Action): Script {
    const name = actorOf(action);
    const [before, after] = [this.seen.get(name) as View, this.moves.view(name)];
    if (action.kind === "input" && action.input.kind === "configure") {
      this.electorates.push(action.input.voters);
    }
    const isElected = after.role === "leader" && ledTerm(before) !== after.term;
    if (isElected) this.won = { leader: name, term: after.term };
    const forgets = after.term < before.term || (after.term === before.term && after.vote === null);
    if (isElected || (forgets && before.vote !== null)) yield* this.secondLeader();
    const isRewritten = firstLostIndex(before, after) !== undefined;
    if (isRewritten) yield* this.moves.maybe(this.odds.crash, name, "crash");
    if (after.role === "leader" && after.commit > before.commit) {
      const hasApplied = after.applied.length > before.applied.length;
      if (hasApplied && this.chance.happens(this.odds.staleRead)) yield* this.staleReads(name);
      // A coup would end the term in which a deposed leader is to get its read.
      const hasDeposed = this.names.some((it) => it !== name && this.moves.leads(it));
      const waits = hasDeposed && !hasApplied && this.chance.happens(this.odds.patience);
      if (!waits && this.chance.happens(this.odds.coup)) yield* this.coup();
    }
    for (const [server, view] of this.cluster.views) this.seen.set(server, view);
  }

  /** Those of `voters` whose logs let them vote for `candidate`, if they may be a quorum. */
  private quorumFor(candidate: string, voters: readonly string[]): readonly string[] | null {
    const view = this.moves.view(candidate);
    // A server that joins knows no members before it has a log.
    if (lastIndexOf(view) === 0 && !this.electorates[0]?.includes(candidate)) return null;
    const willing = voters.filter((it) => isUpToDate(view, this.moves.view(it)));
    const isQuorum = this.electorates.some(
      (all) => 2 * all.filter((it) => willing.includes(it)).length > all.length,
    );
    return isQuorum ? willing.filter((it) => it !== candidate) : null;
  }

  /** Against Election Safety: a quorum is still free to vote in a term that has a leader. */
  private *secondLeader(): Script {
    const { moves, won } = this;
    if (won === null) return;
    for (const rival of this.chance.shuffled(this.names)) {
      const free = this.names.filter((name) => {
        const { term, vote } = moves.view(name);
        return term < won.term || (term === won.term && (vote ?? rival) === rival);
      });
      const { term, role } = moves.view(rival);
      const canStand = term < won.term || (term === won.term && role === "candidate");
      const voters = rival !== won.leader && canStand ? this.quorumFor(rival, free) : null;
      if (voters === null || !this.chance.happens(this.odds.coup ** 2)) continue;
      yield* moves.depose(rival);
      for (let i = 0; i < MAX_TIMEOUTS && moves.view(rival).term < won.term; i++) {
        yield* moves.stand(rival, voters);
      }
      const isOpen = star(rival, voters);
      yield* moves.release((it) => isOpen(it) && moves.isCurrent(it), EXCHANGE);
      return;
    }
  }

  /** Against Leader Completeness: a server that lacks a committed entry may win an election. */
  private *coup(): Script {
    for (const rival of this.chance.shuffled(this.names)) {
      const voters = this.cluster.hasAllCommitted(rival) ? null : this.quorumFor(rival, this.names);
      const attempt = `${rival} ${lastIndexOf(this.moves.view(rival))} ${voters}`;
      if (voters === null || this.losers.has(attempt)) continue;
      this.losers.add(attempt);
      yield* this.campaign(rival, voters);
    }
  }

  private *campaign(rival: string, voters: readonly string[]): Script {
    const { moves, names } = this;
    const highest = Math.max(...names.map((name) => moves.view(name).term));
    yield* moves.maybe(this.odds.crash, rival, "crash");
    yield* moves.depose(rival);
    for (let i = 0; i < MAX_TIMEOUTS; i++) {
      const before = moves.view(rival);
      yield* moves.stand(rival, voters);
      if (moves.view(rival).term === before.term) return;
      if (moves.view(rival).term > highest) break;
    }
    yield* moves.flow(star(rival, voters), EXCHANGE);
  }

  /** Against linearizable reads: a deposed leader reaches those who know no later term. */
  private *staleReads(successor: string): Script {
    const { moves, names } = this;
    const { term: latest } = moves.view(successor);
    for (const reader of names) {
      const { role, term } = moves.view(reader);
      if (role !== "leader" || term >= latest) continue;
      const loyal = names.filter((name) => moves.view(name).term <= term);
      moves.hold(({ from }) => from === reader);
      yield* moves.input(reader, "read");
      yield* moves.release((it) => it.to === reader && it.message.senderTerm === term, EXCHANGE);
      yield* moves.flow(star(reader, loyal), EXCHANGE);
    }
  }
}
