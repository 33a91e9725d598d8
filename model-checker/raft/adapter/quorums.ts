/**
 * Elections and commits by chosen servers. A candidate reaches one server after another, and stops
 * when it has won. A leader does the same until it commits. That finds the library's smallest
 * quorums, whatever its members are. A quorum often begins with those that the last one left out.
 */

import type { Chance } from "../../../lib/tables/chance.ts";
import type { Envelope } from "./actions.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { EXCHANGE, type Moves, type Script, star } from "./moves.ts";
import type { Odds } from "./themes.ts";
import { firstLostIndex, isUpToDate, lastIndexOf } from "./views.ts";

export class Quorums {
  /** The latest candidate, and the servers that it has reached. */
  reached: string[] = [];
  /** No leader or candidate reaches these. */
  cutOff: readonly string[] = [];
  private reachedBefore: readonly string[] = [];
  private readonly cluster: LiveCluster;
  private readonly chance: Chance;
  private readonly moves: Moves;
  private readonly odds: Odds;
  private readonly names: readonly string[];

  constructor(cluster: LiveCluster, moves: Moves, chance: Chance, odds: Odds) {
    this.cluster = cluster;
    this.chance = chance;
    this.moves = moves;
    this.names = [...cluster.views.keys()];
    this.odds = odds;
  }

  *elect(leader: string): Script {
    const { chance, moves } = this;
    [this.reachedBefore, this.reached] = [this.reached, [leader]];
    moves.hold(() => true);
    if (chance.happens(0.85)) yield* moves.depose(leader);
    for (let tries = 0; tries < 3 && !moves.leads(leader); tries++) yield* this.campaign(leader);
  }

  private mayVote(voter: string, candidate: string): boolean {
    return isUpToDate(this.moves.view(candidate), this.moves.view(voter));
  }

  candidate(): string {
    const { cluster, chance, moves, names, odds } = this;
    const [last = "n1"] = this.reached;
    const founders = names.slice(0, cluster.setup.servers);
    const voters = cluster.setup.hasChanges ? (moves.view(last).voters ?? founders) : founders;
    const others = names.filter((name) => name !== this.reached[0] && !this.cutOff.includes(name));
    const hopeful = others.filter((name) => {
      const votes = voters.filter((voter) => this.mayVote(voter, name)).length;
      return 2 * votes > voters.length && (voters.includes(name) || chance.happens(0.3));
    });
    const pools = [
      chance.happens(0.08) ? others : [],
      chance.happens(odds.feud) ? hopeful.filter((name) => name === this.reachedBefore[0]) : [],
      chance.happens(odds.split) ? hopeful.filter((name) => !this.reached.includes(name)) : [],
      hopeful,
    ];
    return chance.pick(pools.find(({ length }) => length > 0) ?? [last]);
  }

  /** The other servers, in the order in which `leader` reaches them. */
  peersOf(leader: string): string[] {
    const { chance, moves } = this;
    const peers = chance.shuffled(
      this.names.filter((it) => it !== leader && !this.cutOff.includes(it)),
    );
    const founders = this.names.slice(0, this.cluster.setup.servers);
    const voters = chance.pick([founders, moves.view(leader).voters ?? founders]);
    const wasLeftOut = (name: string): number =>
      Number(!this.reachedBefore.includes(name)) + Number(!moves.leads(name));
    if (chance.happens(this.odds.split)) peers.sort((a, b) => wasLeftOut(b) - wasLeftOut(a));
    const sign = chance.pick([-1, 0, 1, 1]);
    return peers.sort((a, b) => sign * (Number(voters.includes(a)) - Number(voters.includes(b))));
  }

  private *campaign(candidate: string): Script {
    const { chance, moves, odds } = this;
    const asksAll = chance.happens(0.2);
    const voters = this.peersOf(candidate).filter((it) => asksAll || this.mayVote(it, candidate));
    const { term } = moves.view(candidate);
    const rival = voters.findLast((it) => moves.view(it).term === term);
    if (rival !== undefined && chance.happens(odds.contest)) yield* moves.stand(rival, voters);
    if (chance.happens(odds.late)) {
      yield* moves.input(candidate, "timeout");
      yield* this.late(candidate);
    } else yield* moves.stand(candidate, voters);
    const asked: string[] = [];
    for (const voter of voters) {
      if (moves.leads(candidate) || moves.view(candidate).role === "follower") break;
      yield* moves.maybe(odds.crash, voter, "crash");
      asked.push(voter);
      this.reached.push(voter);
      const isOpen = star(candidate, asked);
      const isHeld = chance.happens(odds.hold * odds.giveUp);
      const waits = (from: string): boolean => isHeld && from === voter;
      yield* moves.flow((it) => !moves.leads(candidate) && isOpen(it) && !waits(it.from), EXCHANGE);
      moves.hold(({ from }) => waits(from));
      if (chance.happens(odds.giveUp)) break;
    }
    if (this.cluster.setup.preVote)
      yield* moves.maybe(odds.contest, chance.pick(this.reached), "timeout");
    // The requests for votes that it no longer needs.
    if (moves.leads(candidate) && chance.happens(0.8)) moves.holdAllButLatest(candidate);
  }

  /** The leader reaches one server after another, until it commits its log, or only `upTo`. */
  *commit(leader: string, upTo = Number.POSITIVE_INFINITY): Script {
    const { chance, moves, odds } = this;
    const goal = Math.min(upTo, lastIndexOf(moves.view(leader)));
    const isOpen = (): boolean => moves.leads(leader) && moves.view(leader).commit < goal;
    const peers = this.peersOf(leader);
    const isNew = (name: string): number => Number(!this.reached.includes(name));
    if (chance.happens(0.5)) peers.sort((a, b) => isNew(a) - isNew(b));
    for (const peer of peers) {
      if (!isOpen()) return;
      this.reached.push(peer);
      yield* moves.catchUp(leader, peer, { crash: odds.crash / 3, goesOn: isOpen, upTo });
    }
  }

  /** The leader reaches a few servers, often one whose entries it overwrites. */
  *replicate(leader: string): Script {
    const { chance, moves, odds } = this;
    const peers = this.peersOf(leader);
    const agrees = (name: string): number =>
      Number(firstLostIndex(moves.view(name), moves.view(leader)) === undefined);
    if (chance.happens(0.6)) peers.sort((a, b) => agrees(a) - agrees(b));
    for (const peer of peers.slice(0, chance.pick([1, 1, 1, 2, peers.length]))) {
      this.reached.push(peer);
      const isHeld = chance.happens(odds.hold);
      const stopsAfter = chance.pick([1, 2, 3, Infinity, Infinity, Infinity, Infinity]);
      let messages = 0;
      const goesOn = (): boolean =>
        messages++ < stopsAfter && !(isHeld && moves.hasLogOf(peer, leader));
      yield* moves.catchUp(leader, peer, { crash: odds.crash / 3, goesOn });
      if (isHeld) moves.hold(({ from }) => from === peer);
    }
  }

  /** Messages that `name` has missed. Those of a higher term would only depose it. */
  *late(name: string): Script {
    const { chance, moves } = this;
    const { term } = moves.view(name);
    const [least, most] = chance.pick([
      [0, term],
      [0, term],
      [term, term],
      [term, term],
      [0, term],
      [0, Infinity],
    ] as const);
    const isLate = ({ senderTerm }: Envelope): boolean => least <= senderTerm && senderTerm <= most;
    yield* moves.releaseAny((it) => it.to === name && isLate(it.message), chance.pick([1, 3, 8]));
  }
}
