/**
 * A schedule of reigns: a chosen majority elects a server, which reaches only some of the others.
 * Deep bugs need several reigns, and a message that waits through all of them.
 */
import type { Chance } from "../../../lib/tables/chance.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { EXCHANGE, type Filter, type Moves, type Script, star } from "./moves.ts";
import { Quorums } from "./quorums.ts";
import { drawOdds, type Odds } from "./themes.ts";
import { lastIndexOf, termAt } from "./views.ts";

export class Reigns {
  private readonly cluster: LiveCluster;
  private readonly chance: Chance;
  private readonly moves: Moves;
  private readonly odds: Odds;
  private readonly names: readonly string[];
  private readonly quorums: Quorums;

  constructor(cluster: LiveCluster, moves: Moves, chance: Chance) {
    this.cluster = cluster;
    this.chance = chance;
    this.moves = moves;
    this.names = [...cluster.views.keys()];
    this.odds = drawOdds(cluster.setup, chance);
    this.quorums = new Quorums(cluster, moves, chance, this.odds);
  }

  *next(): Script {
    const { chance, moves, odds } = this;
    const leader = this.quorums.candidate();
    yield* this.quorums.elect(leader);
    if (moves.leads(leader) && chance.happens(odds.comeback)) yield* this.comeback(leader);
    for (let goesOn = chance.happens(odds.rule); goesOn && moves.leads(leader);) {
      const changes = this.cluster.setup.hasChanges && chance.happens(odds.configure);
      yield* changes ? this.changeMembers(leader) : this.round(leader);
      if (chance.happens(odds.snapshot / 2)) yield* this.sendSnapshot(leader);
      if (chance.happens(odds.overtake)) yield* this.overtakeSnapshot(leader);
      goesOn = chance.happens(odds.stay);
    }
    if (moves.leads(leader)) yield* this.lastWords(leader);
    yield* moves.maybe(odds.crash, chance.pick(this.quorums.reached), "crash");
    yield* moves.maybe(odds.disconnect, chance.pick(this.names), "break");
    yield* moves.maybe(
      odds.disconnect,
      chance.pick([leader, chance.pick(this.names)]),
      "disconnect",
    );
    yield* moves.lose(odds.lose);
  }

  /** Answers to `leader` wait while a rival overwrites its entries, and until it leads again. */
  private *comeback(leader: string): Script {
    const { chance, moves, cluster } = this;
    const minority = Math.max(1, (cluster.setup.servers >> 1) - 1);
    const slow = this.quorums.peersOf(leader).slice(0, minority);
    for (let i = chance.pick([1, 1, 2]); i > 0; i--) yield* moves.input(leader, "propose");
    for (const peer of slow) {
      yield* moves.catchUp(leader, peer, { crash: 0, goesOn: () => !moves.hasLogOf(peer, leader) });
    }
    this.quorums.cutOff = slow;
    const rival = this.quorums.candidate();
    yield* this.quorums.elect(rival);
    yield* moves.maybe(0.5, rival, "propose");
    yield* moves.catchUp(rival, leader, { crash: 0, goesOn: () => !moves.hasLogOf(leader, rival) });
    yield* this.quorums.elect(leader);
    const answered = Math.max(...slow.map((name) => lastIndexOf(moves.view(name))));
    for (let i = answered - lastIndexOf(moves.view(leader)); i > 0; i--) {
      yield* moves.input(leader, "propose");
    }
    yield* moves.release(({ from, to }) => to === leader && slow.includes(from), EXCHANGE);
    yield* this.quorums.commit(leader);
    this.quorums.cutOff = [];
  }

  private *round(leader: string): Script {
    const { chance, moves, odds } = this;
    yield* moves.maybe(odds.read, chance.pick([leader, chance.pick(this.names)]), "read");
    for (let i = chance.pick([1, 1, 2]); i > 0; i--) {
      yield* moves.maybe(odds.propose, leader, "propose");
    }
    if (chance.happens(odds.late)) yield* this.quorums.late(leader);
    yield* chance.happens(odds.commit)
      ? this.quorums.commit(leader)
      : this.quorums.replicate(leader);
    if (chance.happens(odds.late)) yield* this.quorums.late(chance.pick(this.quorums.reached));
    if (chance.happens(odds.read / 2)) yield* this.read(leader);
    yield* moves.maybe(odds.snapshot / 2, chance.pick(this.quorums.reached), "snapshot");
  }

  /** A change that stops at any stage. A library may refuse it before a commit in the term. */
  private *changeMembers(leader: string): Script {
    const { chance, moves, odds } = this;
    const { commit, term } = moves.view(leader);
    const isSettled = termAt(moves.view(leader), commit) === term;
    if (!isSettled && chance.happens(0.85)) {
      yield* moves.maybe(odds.propose, leader, "propose");
      yield* this.quorums.commit(leader);
    }
    const isBusy = chance.happens(0.25);
    if (isBusy) yield* moves.input(leader, "propose");
    const before = lastIndexOf(moves.view(leader));
    yield* moves.input(leader, "configure");
    if (isBusy) yield* this.quorums.commit(leader, before);
    yield* moves.maybe(0.25, leader, "configure");
    for (let stages = chance.pick([0, 0, 1, 2, 2, 3]); stages > 0; stages--) {
      yield* moves.maybe(odds.propose / 2, leader, "propose");
      yield* this.quorums.commit(leader);
    }
    yield* moves.maybe(odds.snapshot / 2, leader, "snapshot");
    if (chance.happens(0.5)) yield* this.quorums.replicate(leader);
  }

  /** A server that lags gets a snapshot. The next commit counts on that server, or avoids it. */
  private *sendSnapshot(leader: string): Script {
    const { chance, moves, odds } = this;
    yield* moves.input(leader, "snapshot");
    const laggard = this.quorums.peersOf(leader).find((name) => moves.needsSnapshot(name, leader));
    if (laggard === undefined || !moves.leads(leader)) return;
    const [isAvoided, crash] = [chance.happens(0.5), odds.crash / 3];
    moves.hold(({ to }) => to === laggard);
    yield* moves.catchUp(leader, laggard, {
      crash,
      goesOn: () => moves.needsSnapshot(laggard, leader),
    });
    yield* moves.input(leader, "propose");
    if (isAvoided) this.quorums.cutOff = [laggard];
    else yield* moves.catchUp(leader, laggard, { crash, goesOn: () => true });
    yield* this.quorums.commit(leader);
    this.quorums.cutOff = [];
    const { term } = moves.view(leader);
    if (!isAvoided)
      yield* moves.releaseAny((it) => it.to === laggard && it.message.senderTerm === term, 4);
  }

  /** Entries are slow, so the leader sends a snapshot. Then they arrive before it. */
  private *overtakeSnapshot(leader: string): Script {
    const { moves } = this;
    const [slow = leader] = this.quorums.peersOf(leader);
    const isToSlow: Filter = ({ from, to }) => from === leader && to === slow;
    yield* moves.catchUp(leader, slow, { crash: 0, goesOn: () => moves.leads(leader) });
    for (let i = 0; i < 2; i++) yield* moves.input(leader, "propose");
    this.quorums.cutOff = [slow];
    yield* this.quorums.commit(leader, lastIndexOf(moves.view(leader)) - 1);
    this.quorums.cutOff = [];
    yield* moves.input(leader, "snapshot");
    const entries = this.cluster.packets.filter(isToSlow);
    yield* moves.input(leader, "propose");
    yield* moves.flow((it) => isToSlow(it) && !entries.includes(it), 1);
    yield* moves.flow(({ from, to }) => from === slow && to === leader, 1);
    yield* moves.flow((it) => entries.includes(it) || it.from === slow, EXCHANGE);
    yield* moves.flow(isToSlow, 2);
  }

  private *read(leader: string): Script {
    const { chance, moves } = this;
    const reader = chance.pick([leader, chance.pick(this.names)]);
    moves.hold(() => true);
    yield* moves.input(reader, "read");
    yield* moves.flow(star(leader, [reader, ...this.quorums.reached]), EXCHANGE);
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
}
