/** The model only grows, so what is true of a state or a message stays true. */

import type { KernelConfig, Message, State } from "../../../kernel/index.ts";
import { byLogsMatch, byServerKnows, byStoredWasSent } from "../model/fact-lemmas.ts";
import { knowQueue, Lawful, Prefixes, Reach } from "../model/invariant.ts";
import { ALL, fold, have, lemma, type Model, unfold, value } from "../tactics.ts";
import { lastTerm } from "./link.ts";
import { areInRange, beginsRight, changesAreListed, noChangeBetween } from "./members.ts";
import {
  Grows,
  InForce,
  Inv,
  inMemory,
  isValid,
  Kept,
  LatestInForce,
  Linked,
  moved,
  NO_TERM,
  Reached,
  SameLogs,
  sound,
  Told,
  Voters,
} from "./predicates.ts";

export function know(g: Model, c: KernelConfig, s: State): void {
  unfold(Inv, g, c, s);
  unfold(Linked, g, s);
}

export const tip = (s: State): number => value(() => lastTerm(s));

export const growsAt = (g: Model, h: Model, t: number): void =>
  unfold(Grows, g, h, "", "", t, 0, 0);

export const invStays = lemma({
  takes: "Model Model Config State",
  given: (g, h, c, s) => Grows(g, h) && Inv(g, c, s),
  shows: (_g, h, c, s) => Inv(h, c, s),
  proof: (g, h, c, s) => {
    unfold(Inv, g, c, s);
    unfold(Grows, g, h, ALL, c.id, s.currentTerm, 0, 0);
    fold(Inv, h, c, s);
  },
});

export const linkStays = lemma({
  takes: "Model Model Config State",
  given: (g, h, c, s) => Grows(g, h) && sound(g, c, s),
  shows: (_g, h, c, s) => sound(h, c, s),
  proof: (g, h, c, s) => {
    invStays(g, h, c, s);
    know(g, c, s);
    growsAt(g, h, tip(s));
    fold(Linked, h, s);
  },
});

export const stateStays = lemma({
  takes: "Model Model Config State",
  given: (g, h, c, s) => Grows(g, h) && sound(g, c, s) && Reached(g, c.id, s),
  shows: (_g, h, c, s) => sound(h, c, s) && Reached(h, c.id, s),
  proof: (g, h, c, s) => {
    linkStays(g, h, c, s);
    unfold(Inv, g, c, s);
    unfold(Reached, g, c.id, s);
    unfold(Grows, g, h, c.id, "", s.currentTerm, 0, s.commitIndex);
    fold(Reached, h, c.id, s);
  },
});

/** The index about which a message asserts something. */
function indexIn(m: Message): number {
  if (m.kind === "request-vote-request") return m.lastLogIndex;
  if (m.kind === "install-snapshot-request") return m.snapshot.lastIndex;
  return "leaderCommit" in m ? m.leaderCommit : 0;
}

export const toldStays = lemma({
  takes: "Model Model Message",
  given: (g, h, m) => Grows(g, h) && Told(g, m),
  shows: (_g, h, m) => Told(h, m),
  proof: (g, h, m) => {
    unfold(Told, g, m);
    unfold(
      Grows,
      g,
      h,
      m.from,
      m.to,
      m.term,
      m.kind === "request-vote-request" ? m.lastLogTerm : 0,
      indexIn(m),
    );
    unfold(Grows, g, h, m.to, m.to, m.term, 0, 0);
    fold(Told, h, m);
  },
});

/** `moved` is reflexive. */
export const stands = lemma({
  takes: "Model Name Int",
  given: (g) => isValid(g),
  shows: (g, id, to) => moved(g, g, id, to),
  proof: (g, id, to) => {
    fold(Grows, g, g);
    fold(Kept, g, g, id, to);
  },
});

export const byTransitivity = lemma({
  takes: "Model Model Model",
  given: (_f, g, h) => Grows(g, h),
  shows: (f, g, h) => !Grows(f, g) || Grows(f, h),
  proof: (f, g, h) => {
    if (!Grows(f, g)) return;
    fold(Grows, f, h, (p, q, t, u, i) => {
      unfold(Grows, f, g, p, q, t, u, i);
      unfold(Grows, g, h, p, q, t, u, i);
    });
  },
});

/** `moved` is transitive. */
export const chains = lemma({
  takes: "Model Model Model Name Int Int",
  given: (f, g, h, id, to, later) => moved(f, g, id, to) && moved(g, h, id, later) && to <= later,
  shows: (f, _g, h, id, to) => moved(f, h, id, to),
  proof: (f, g, h, id, to, later) => {
    byTransitivity(f, g, h);
    fold(Kept, f, h, id, to, (p, k) => {
      unfold(Kept, f, g, id, to, p, k);
      unfold(Kept, g, h, id, later, p, k);
    });
  },
});

/** `SameLogs` is transitive. From `g` to `h`, only the log of `next` has grown. */
export function chainLogs(f: Model, g: Model, h: Model, own: number, next: number): void {
  fold(SameLogs, f, h, own, (t) => {
    unfold(SameLogs, f, g, own, t);
    unfold(SameLogs, g, h, next, t);
  });
}

export const votersStay = lemma({
  takes: "Model Model",
  given: (g, h) => Grows(g, h) && SameLogs(g, h, NO_TERM) && Voters(g),
  shows: (_g, h) => Voters(h),
  proof: (g, h) =>
    fold(Voters, h, (t, i, j) => {
      growsAt(g, h, t);
      unfold(SameLogs, g, h, NO_TERM, t);
      unfold(Voters, g, t, i, j);
    }),
});

/** Learns what the model knows of a server with `s` in memory, and of the leader of `t`. */
export function recallServer(g: Model, c: KernelConfig, s: State, t: number): void {
  byServerKnows(g, c.id, t);
  byStoredWasSent(g, c.id, t);
  byLogsMatch(g, tip(s), t);
  unfold(Lawful, g);
  unfold(Reach, g, s.currentTerm, t, s.commitIndex);
  unfold(Reach, g, t, t, ALL);
}

export const inForce = lemma({
  takes: "Model Config State",
  given: (g, c, s) => sound(g, c, s) && Voters(g),
  shows: (g, _c, s) => InForce(g, s) && LatestInForce(g, s),
  proof: (g, c, s) => {
    know(g, c, s);
    have(() => areInRange(s));
    have(() => changesAreListed(g, s));
    fold(InForce, g, s, (k, i) => {
      unfold(Voters, g, tip(s), s.configurations[k]?.index ?? 0, i);
      have(() => beginsRight(g, s, k));
      have(() => noChangeBetween(g, s, k, i));
    });
    unfold(InForce, g, s, s.configurations.length - 1, ALL);
    fold(LatestInForce, g, s);
  },
});

/** The model has recorded all that a state in memory has led or committed. */
export const reached = lemma({
  takes: "Model Config State",
  given: (g, c, s) => Lawful(g) && sound(g, c, s) && inMemory(g, c.id, s),
  shows: (g, c, s) => Reached(g, c.id, s),
  proof: (g, c, s) => {
    know(g, c, s);
    recallServer(g, c, s, s.currentTerm);
    unfold(Prefixes, g, c.id, g.now(c.id));
    knowQueue(g, c.id);
    fold(Reached, g, c.id, s);
  },
});
