/** The induction: the first cluster, each event, and the properties. */
import {
  type Event,
  type KernelConfig,
  recover,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { type Cluster, type Founding, writeOf } from "../cluster.ts";
import { any, byInitialDurable, firstModel, fold, lemma, recall, unfold } from "../tactics.ts";
import { endsViews, Quiet, restarts } from "./disks.ts";
import { know, reached, tip } from "./growth.ts";
import {
  type Choice,
  carry,
  type Ghost,
  type Hypothesis,
  ofTurn,
  type Probe,
  withPosition,
} from "./invariant.ts";
import { anyStep } from "./leaders.ts";
import {
  AppendOnly,
  after,
  Inv,
  Keeps,
  Kept,
  messageAt,
  Reached,
  ready,
  Safe,
  Sends,
  sound,
  Told,
  Voters,
  Writes,
} from "./predicates.ts";

export function atFirst(f: Founding, founded: (id: ServerId) => void): Choice {
  const g = firstModel({});
  const check = ({ id }: Probe): void => {
    founded(id);
    byInitialDurable(f.members(id));
    firstModel({ Server: [id], Term: [0], Nat: [0] });
    recall("FoundingStays", g, { Term: [0] });
    fold(Voters, g, (t) => firstModel({ Term: [t] }));
  };
  return { ghost: { g, position: () => 0 }, check };
}

/** For each event of the statement, the proof that it keeps the invariant. */
export const KEEPS = {
  step: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    e: Event,
    k: number,
  ): Choice => {
    const [{ g, position }, now] = [ghost, cluster.lastTurn(id)];
    const { config: c, state: s } = cluster.turn(id, now);
    ofTurn(cluster, before, id, now, now, 0, any("Message"));
    ofTurn(cluster, before, id, k, k, 0, e.kind === "message" ? e.message : any("Message"));
    const h = anyStep(g, c, s, e);
    reached(h, c, after(c, s, e));
    const check = (probe: Probe): void => {
      carry(cluster, before, ghost, h, id, g.now(id), probe);
      unfold(Sends, h, c, s, e, probe.j);
    };
    return { ghost: { g: h, position: withPosition(position, id, now + 1, h.now(id)) }, check };
  },

  write: (cluster: Cluster, ghost: Ghost, before: Hypothesis, id: ServerId): Choice => {
    const [{ g, position }, k] = [ghost, cluster.lastDurable(id) + 1];
    const [s, { config, state: n }, write] = [
      cluster.turn(id, k - 1).state,
      cluster.turn(id, k),
      writeOf(cluster.turn(id, k)),
    ];
    ofTurn(cluster, before, id, k - 1, k, 0, any("Message"));
    ofTurn(cluster, before, id, k, cluster.lastTurn(id), 0, any("Message"));
    const h = endsViews(g, id, position(id, k));
    if (k > 0 && write === null) unfold(Keeps, s, n, cluster.disk(id));
    if (k > 0 && write !== null) unfold(Writes, s, n, write, cluster.disk(id));
    unfold(Kept, g, h, id, g.now(id), id, position(id, k));
    unfold(Inv, g, config, n);
    recall("DisksKnow", h, { Server: [id] });
    return {
      ghost: { g: h, position },
      check: (probe) => carry(cluster, before, ghost, h, id, g.now(id), probe),
    };
  },

  send: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    k: number,
    j: number,
  ): Choice => {
    const [{ g, position }, m] = [ghost, messageAt(cluster.turn(id, k).effects, j)];
    ofTurn(cluster, before, id, k, cluster.lastDurable(id), j, m);
    recall("EndedWritesKeepTheirPromise", g, { Server: [id], Nat: [position(id, k)] });
    if (!Told(g, m)) fold(Told, g, m);
    return { ghost, check: before };
  },

  crash: (_cluster: Cluster, ghost: Ghost, before: Hypothesis): Choice => ({
    ghost,
    check: before,
  }),

  start: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    c: KernelConfig,
  ): Choice => {
    const [{ g, position }, done, disk] = [ghost, cluster.lastDurable(id), cluster.disk(id)];
    ofTurn(cluster, before, id, done, done, 0, any("Message"));
    const h = restarts(
      g,
      cluster.turn(id, done).config,
      cluster.turn(id, done).state,
      c,
      disk,
      done < 0,
    );
    reached(h, c, recover(c, disk).state);
    const check = (probe: Probe): void => {
      carry(cluster, before, ghost, h, id, g.done(id), probe);
      unfold(Quiet, c, disk, probe.j);
      unfold(Quiet, c, disk, 0);
    };
    return { ghost: { g: h, position: withPosition(position, id, done + 1, h.now(id)) }, check };
  },
};

/** The four properties that compare two states. */
export const twoStates = lemma({
  takes: "Model Config State Config State",
  given: (g, old, a, c, b) =>
    sound(g, old, a) && Reached(g, old.id, a) && ready(g, c, b) && Reached(g, c.id, b),
  shows: (_g, old, a, c, b) => Safe(old.id, a, c.id, b),
  proof: (g, old, a, c, b) => {
    know(g, old, a);
    know(g, c, b);
    unfold(Reached, g, old.id, a);
    unfold(Reached, g, c.id, b);
    recall("ElectionSafety", g, { Server: [old.id, c.id], Term: [b.currentTerm] });
    recall("LeaderLogsMatch", g, { Term: [tip(a), tip(b)] });
    recall("LeadersHaveTheCommitted", g, {
      Term: [a.currentTerm, b.currentTerm],
      Index: [a.commitIndex],
    });
    recall("LeadersAreAtTheirEnd ServersKnow CommittedIsALeadersLog", g, {
      Server: [c.id],
      Term: [b.currentTerm],
    });
    fold(Safe, old.id, a, c.id, b);
  },
});

/** The properties follow from the invariant. */
export function concludes(
  cluster: Cluster,
  { g }: Ghost,
  before: Hypothesis,
  id: ServerId,
  old: KernelConfig,
  a: State,
): void {
  if (!cluster.isUp(id) || !cluster.wasIn(old, a)) return;
  const [now, { config, state }] = [cluster.lastTurn(id), cluster.turn(id, cluster.lastTurn(id))];
  ofTurn(cluster, before, id, now, now, 0, any("Message"));
  before({ id, k: now, l: now, j: 0, message: any("Message"), config: old, state: a });
  twoStates(g, old, a, config, state);
  unfold(Safe, old.id, a, id, state);
  const previous = cluster.turn(id, Math.max(0, now - 1));
  ofTurn(cluster, before, id, Math.max(0, now - 1), now, 0, any("Message"));
  if (now > 0) unfold(AppendOnly, previous.state, state);
  unfold(Inv, g, previous.config, previous.state);
  unfold(Inv, g, config, state);
  unfold(Inv, g, old, a);
}
