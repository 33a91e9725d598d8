/**
 * A schedule of reigns. Deep bugs need several elections by chosen majorities, and an answer that
 * waits through all of them. So a candidate reaches one server after another, and stops when it has
 * won. A leader does the same until it commits. That finds the library's smallest quorums, whatever
 * its members are. The next reign often begins with the servers that this one left out.
 */
import type { Envelope } from "./actions.ts";
import type { Chance } from "./chance.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { EXCHANGE, type Moves, type Script, star } from "./moves.ts";
import { drawOdds, type Odds } from "./themes.ts";
import { firstLostIndex, isUpToDate, lastIndexOf, termAt } from "./views.ts";

export class Reigns {
  private readonly cluster: LiveCluster;
  private readonly chance: Chance;
  private readonly moves: Moves;
  private readonly odds: Odds;
  private readonly names: readonly string[];
  /** The leader of this reign and the servers that it reached, and the same of the last reign. */
  private reached: string[] = [];
  private reachedBefore: readonly string[] = [];
  /** No leader or candidate reaches these. */
  private cutOff: readonly string[] = [];

  constructor(cluster: LiveCluster, moves: Moves, chance: Chance) {
    this.cluster = cluster;
    this.chance = chance;
    this.moves = moves;
    this.odds = drawOdds(cluster.setup, chance);
    this.names = [...cluster.views.keys()];
  }

  *next(): Script {
    const { chance, moves, odds } = this;
    const leader = this.candidate();
    yield* this.elect(leader);
    if (moves.leads(leader) && chance.happens(odds.comeback)) yield* this.comeback(leader);
    for (let goesOn = chance.happens(odds.rule); goesOn && moves.leads(leader); ) {
      const changes = this.cluster.setup.hasChanges && chance.happens(odds.configure);
      yield* changes ? this.changeMembers(leader) : this.round(leader);
      if (chance.happens(odds.snapshot / 2)) yield* this.sendSnapshot(leader);
      goesOn = chance.happens(odds.stay);
    }
    if (moves.leads(leader)) yield* this.lastWords(leader);
    yield* moves.maybe(odds.crash, chance.pick(this.reached), "crash");
    yield* moves.maybe(odds.disconnect, chance.pick(this.names), "break");
    yield* moves.maybe(
      odds.disconnect,
      chance.pick([leader, chance.pick(this.names)]),
      "disconnect",
    );
    yield* moves.lose(odds.lose);
  }

  private *elect(leader: string): Script {
    const { chance, moves } = this;
    [this.reachedBefore, this.reached] = [this.reached, [leader]];
    moves.hold(() => true);
    if (chance.happens(0.85)) yield* moves.depose(leader);
    for (let tries = 0; tries < 3 && !moves.leads(leader); tries++) yield* this.campaign(leader);
  }

  /** Answers to `leader` wait while a rival overwrites its entries, and until it leads again. */
  private *comeback(leader: string): Script {
    const { chance, moves, cluster } = this;
    const minority = Math.max(1, (cluster.setup.servers >> 1) - 1);
    const slow = this.peersOf(leader).slice(0, minority);
    for (let i = chance.pick([1, 1, 2]); i > 0; i--) yield* moves.input(leader, "propose");
    for (const peer of slow) {
      yield* moves.catchUp(leader, peer, { crash: 0, goesOn: () => !moves.hasLogOf(peer, leader) });
    }
    this.cutOff = slow;
    const rival = this.candidate();
    yield* this.elect(rival);
    yield* moves.maybe(0.5, rival, "propose");
    yield* moves.catchUp(rival, leader, { crash: 0, goesOn: () => !moves.hasLogOf(leader, rival) });
    yield* this.elect(leader);
    const answered = Math.max(...slow.map((name) => lastIndexOf(moves.view(name))));
    for (let i = answered - lastIndexOf(moves.view(leader)); i > 0; i--) {
      yield* moves.input(leader, "propose");
    }
    yield* moves.release(({ from, to }) => to === leader && slow.includes(from), EXCHANGE);
    yield* this.commit(leader);
    this.cutOff = [];
  }

  private mayVote(voter: string, candidate: string): boolean {
    return isUpToDate(this.moves.view(candidate), this.moves.view(voter));
  }

  private candidate(): string {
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
  private peersOf(leader: string): string[] {
    const { chance, moves } = this;
    const peers = chance.shuffled(
      this.names.filter((it) => it !== leader && !this.cutOff.includes(it)),
    );
    const { voters = [] } = moves.view(leader);
    const wasLeftOut = (name: string): number =>
      Number(!this.reachedBefore.includes(name)) + Number(!moves.leads(name));
    if (chance.happens(this.odds.split)) peers.sort((a, b) => wasLeftOut(b) - wasLeftOut(a));
    const sign = chance.pick([-1, 0, 1]);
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

  private *round(leader: string): Script {
    const { chance, moves, odds } = this;
    yield* moves.maybe(odds.read, chance.pick([leader, chance.pick(this.names)]), "read");
    for (let i = chance.pick([1, 1, 2]); i > 0; i--) {
      yield* moves.maybe(odds.propose, leader, "propose");
    }
    if (chance.happens(odds.late)) yield* this.late(leader);
    yield* chance.happens(odds.commit) ? this.commit(leader) : this.replicate(leader);
    if (chance.happens(odds.late)) yield* this.late(chance.pick(this.reached));
    if (chance.happens(odds.read / 2)) yield* this.read(leader);
    yield* moves.maybe(odds.snapshot / 2, chance.pick(this.reached), "snapshot");
  }

  /** A change that stops at any stage. A library may refuse it before a commit in the term. */
  private *changeMembers(leader: string): Script {
    const { chance, moves, odds } = this;
    const { commit, term } = moves.view(leader);
    const isSettled = termAt(moves.view(leader), commit) === term;
    if (!isSettled && chance.happens(0.85)) yield* this.commit(leader);
    yield* moves.input(leader, "configure");
    yield* moves.maybe(0.25, leader, "configure");
    for (let stages = chance.pick([0, 1, 2, 2, 3]); stages > 0; stages--) {
      yield* moves.maybe(odds.propose / 2, leader, "propose");
      yield* this.commit(leader);
    }
    yield* moves.maybe(odds.snapshot / 2, leader, "snapshot");
    if (chance.happens(0.5)) yield* this.replicate(leader);
  }

  /** A server that lags gets a snapshot. The next commit counts on that server, or avoids it. */
  private *sendSnapshot(leader: string): Script {
    const { chance, moves, odds } = this;
    yield* moves.input(leader, "snapshot");
    const laggard = this.peersOf(leader).find((name) => moves.needsSnapshot(name, leader));
    if (laggard === undefined || !moves.leads(leader)) return;
    const [isAvoided, crash] = [chance.happens(0.5), odds.crash / 3];
    moves.hold(({ to }) => to === laggard);
    yield* moves.catchUp(leader, laggard, {
      crash,
      goesOn: () => moves.needsSnapshot(laggard, leader),
    });
    yield* moves.input(leader, "propose");
    if (isAvoided) this.cutOff = [laggard];
    else yield* moves.catchUp(leader, laggard, { crash, goesOn: () => true });
    yield* this.commit(leader);
    this.cutOff = [];
    const { term } = moves.view(leader);
    if (!isAvoided)
      yield* moves.releaseAny((it) => it.to === laggard && it.message.senderTerm === term, 4);
  }

  /** The leader reaches one server after another, until it has committed its log. */
  private *commit(leader: string): Script {
    const { chance, moves, odds } = this;
    const goal = lastIndexOf(moves.view(leader));
    const isOpen = (): boolean => moves.leads(leader) && moves.view(leader).commit < goal;
    const peers = this.peersOf(leader);
    const isNew = (name: string): number => Number(!this.reached.includes(name));
    if (chance.happens(0.5)) peers.sort((a, b) => isNew(a) - isNew(b));
    for (const peer of peers) {
      if (!isOpen()) return;
      this.reached.push(peer);
      yield* moves.catchUp(leader, peer, { crash: odds.crash / 3, goesOn: isOpen });
    }
  }

  /** The leader reaches a few servers, often one whose entries it overwrites. */
  private *replicate(leader: string): Script {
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

  private *read(leader: string): Script {
    const { chance, moves } = this;
    const reader = chance.pick([leader, chance.pick(this.names)]);
    moves.hold(() => true);
    yield* moves.input(reader, "read");
    yield* moves.flow(star(leader, [reader, ...this.reached]), EXCHANGE);
  }

  /** What a leader begins and does not finish. Answers to it wait until it is deposed. */
  private *lastWords(leader: string): Script {
    const { chance, moves, odds } = this;
    const burst = chance.happens(odds.burst) ? chance.pick([1, 3, 6]) : 0;
    for (let i = 0; i < burst; i++) yield* moves.input(leader, "propose");
    if (odds.read === 0 || !chance.happens(odds.hold)) return;
    moves.hold(() => true);
    yield* moves.input(leader, chance.pick(["read", "heartbeat"]));
    yield* moves.flow(({ from }) => from === leader, this.names.length);
  }

  /** Messages that `name` has missed. Those of a higher term would only depose it. */
  private *late(name: string): Script {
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
