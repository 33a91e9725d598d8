/** A leader's step is several actions of the model. These are the stages between them. */

import type { Event, KernelConfig, State } from "../../../kernel/index.ts";
import { base, entry, last, leads } from "../../contract/terms.ts";
import { all } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { votersOf } from "../../statement/voters.ts";
import { byCommitsReachBack, byServerKnows, byStoredWasSent } from "../model/fact-lemmas.ts";
import { Lawful } from "../model/invariant.ts";
import { ALL, fold, lemma, type Model, predicate, unfold } from "../tactics.ts";
import { growsAt, inForce, invStays, recallServer } from "./growth.ts";
import { isEntry, lastTerm, sameView } from "./link.ts";
import { appendedAt, commitBefore, viewAt } from "./moves.ts";
import {
  after,
  Extends,
  Grows,
  InForce,
  inMemory,
  LatestInForce,
  Linked,
  SameLogs,
  sound,
  stepping,
  Voters,
} from "./predicates.ts";
import { knowStep } from "./steps.ts";

export const leading = (g: Model, c: KernelConfig, s: State, e: Event): boolean =>
  stepping(g, c, s, e) && leads(after(c, s, e));

/** In `h`, the leader has appended up to `end` and committed up to `commit`. */
export const Midway = predicate({
  takes: "Model Model Config State Event Int Int",
  body: (g, h, c, s, e, end, commit) => {
    const [n, own, view] = [after(c, s, e), s.currentTerm, h.view(c.id, h.now(c.id))];
    return {
      range:
        last(s) <= end && end <= last(n) && h.last(own) === end && h.entry(own, end).term === own,
      view: h.role(c.id) === "leader" && sameView(view, viewAt(s, { last: end, commit }, view)),
      others: SameLogs(g, h, own),
      old: all(0, last(s) + 1, (i) => isSame(h.entry(own, i), g.entry(lastTerm(s), i))),
      added: all(
        last(s) + 1,
        Math.min(end, last(n)) + 1,
        (i) =>
          isEntry(h.entry(own, i), i, entry(n, i)) &&
          h.entry(own, i).config === appendedAt(g, s, n, i).config,
      ),
    };
  },
});

/** `i` is the commit index with which the model's leader appends. */
export const Before = predicate({
  takes: "Model Config State Event Int",
  body: (g, c, s, e, i) => i === commitBefore(g, s, after(c, s, e)),
});

/** No server has stored more of a term's log than its leader has. */
export const NotBeyond = predicate({
  takes: "Model Int",
  all: "Name",
  body: (g, t, p) => 0 <= g.stored(p, t) && g.stored(p, t) <= Math.max(0, g.last(t)),
});

/** The log of term `own` in `h` is that of term `from` up to `end`, and one entry more. */
export const Appended = predicate({
  takes: "Model Model Int Int Int",
  all: "Int",
  body: (g, h, own, from, end, t) => {
    const { value, config } = h.entry(own, end + 1);
    return {
      range: own >= 0 && from >= 0 && end >= 0 && end <= g.last(from) && h.last(own) === end + 1,
      old: all(0, end + 1, (i) => isSame(h.entry(own, i), g.entry(from, i))),
      others: t < 0 || t === own || h.last(t) === g.last(t),
      voters:
        config ===
        (value.kind === "configuration"
          ? votersOf(value.configuration)
          : g.entry(from, end).config),
    };
  },
});

export const votersFollow = lemma({
  takes: "Model Model Int Int Int",
  given: (g, h, own, from, end) => Voters(g) && Grows(g, h) && Appended(g, h, own, from, end),
  shows: (_g, h) => Voters(h),
  proof: (g, h, own, from, end) =>
    fold(Voters, h, (t, i, j) => {
      unfold(Appended, g, h, own, from, end, t);
      if (t === own) return unfold(Voters, g, from, i, Math.min(j, end));
      growsAt(g, h, t);
      unfold(Voters, g, t, i, j);
    }),
});

export function knowLeader(g: Model, c: KernelConfig, s: State, e: Event): void {
  knowStep(g, c, s, e);
  recallServer(g, c, s, s.currentTerm);
  inForce(g, c, s);
  unfold(LatestInForce, g, s);
}

export function knowQuorums(g: Model, t: number): void {
  fold(NotBeyond, g, t, (p) => byStoredWasSent(g, p, t));
  unfold(NotBeyond, g, t, ALL);
}

export function appended(g: Model, h: Model, own: number, from: number, end: number): void {
  fold(Appended, g, h, own, from, end, (t) => unfold(SameLogs, g, h, own, t));
  votersFollow(g, h, own, from, end);
}

/** Compaction is a step of its own, in which the model does nothing. */
export const atTheEnd = lemma({
  takes: "Model Model Config State Event Int",
  given: (g, h, c, s, e, commit) =>
    leading(g, c, s, e) && Grows(g, h) && Midway(g, h, c, s, e, last(after(c, s, e)), commit),
  shows: (_g, h, c, s, e, commit) =>
    sound(h, c, after(c, s, e)) &&
    (commit !== after(c, s, e).commitIndex || h.now(c.id) < 0 || inMemory(h, c.id, after(c, s, e))),
  proof: (g, h, c, s, e, commit) => {
    const n = after(c, s, e);
    invStays(g, h, c, n);
    knowLeader(g, c, s, e);
    unfold(InForce, g, s, ALL, base(n));
    unfold(Midway, g, h, c, s, e, last(n), commit);
    fold(Linked, h, n);
  },
});

export const extendsItsLog = lemma({
  takes: "Model Model Config State Event",
  given: (g, h, c, s, e) => {
    const n = after(c, s, e);
    return (
      leading(g, c, s, e) &&
      Lawful(h) &&
      Grows(g, h) &&
      Midway(g, h, c, s, e, last(n), n.commitIndex)
    );
  },
  shows: (g, h, c, s, e) => Extends(g, h, s, after(c, s, e)),
  proof: (g, h, c, s, e) => {
    const n = after(c, s, e);
    knowStep(g, c, s, e);
    unfold(Midway, g, h, c, s, e, last(n), n.commitIndex);
    fold(Extends, g, h, s, n, (t, i) => {
      unfold(SameLogs, g, h, s.currentTerm, t);
      unfold(Grows, g, h, "", "", t, 0, i);
      byServerKnows(h, c.id, t);
      byCommitsReachBack(h, s.currentTerm, t, n.commitIndex);
    });
  },
});
