/** A leader's step: perhaps an election or a commit, then each entry, then perhaps a commit. */

import { type Event, type KernelConfig, type State, step } from "../../../kernel/index.ts";
import { last, leads } from "../../contract/terms.ts";
import { writeOf } from "../../statement/cluster.ts";
import { byStoredWasSent } from "../model/fact-lemmas.ts";
import { countVotes, lastEntryOf } from "../model/safety.ts";
import { Quorum } from "../model/state.ts";
import { AllStored, holdersOf, modelAppends, modelCommits, modelElects } from "../model/steps.ts";
import {
  ALL,
  entryOf,
  fold,
  type Lemma,
  lemma,
  type Model,
  returns,
  unfold,
  value,
} from "../tactics.ts";
import {
  chainLogs,
  chains,
  growsAt,
  inForce,
  know,
  recallServer,
  stands,
  tip,
  votersStay,
} from "./growth.ts";
import { appendedAt, commitBefore } from "./moves.ts";
import {
  Allowed,
  AppendOnly,
  after,
  carries,
  Expected,
  Grows,
  heard,
  LatestInForce,
  messageAt,
  NO_TERM,
  pushed,
  ready,
  SameLogs,
  Sends,
  sendsAt,
  Told,
  Usable,
} from "./predicates.ts";
import {
  appended,
  atTheEnd,
  Before,
  extendsItsLog,
  knowLeader,
  knowQuorums,
  leading,
  Midway,
} from "./stages.ts";
import {
  afterStep,
  brings,
  kernelSteps,
  knowStep,
  onEntries,
  onHeartbeat,
  onOther,
  onSnapshot,
  onVoteRequest,
  recallRequest,
} from "./steps.ts";

/** A candidate is elected, and appends its first entry. A leader does nothing yet. */
export const begins = lemma({
  takes: "Model Config State Event Int",
  gives: "Model",
  given: (g, c, s, e, before) => leading(g, c, s, e) && Before(g, c, s, e, before),
  shows: (g, c, s, e, before, h) => ({
    stage:
      pushed(g, h, c.id) && Midway(g, h, c, s, e, leads(s) ? last(s) : last(s) + 1, s.commitIndex),
    order:
      s.commitIndex <= before &&
      before <= after(c, s, e).commitIndex &&
      last(s) <= last(after(c, s, e)),
    elected: leads(s) || (before === s.commitIndex && last(s) < last(after(c, s, e))),
  }),
  proof: (g, c, s, e, before) => {
    knowLeader(g, c, s, e);
    unfold(Before, g, c, s, e, before);
    if (leads(s)) {
      stands(g, c.id, g.now(c.id));
      fold(SameLogs, g, g, s.currentTerm);
      fold(Midway, g, g, c, s, e, last(s), s.commitIndex);
      return g;
    }
    const added = entryOf(s.currentTerm, lastEntryOf(g, c.id).config, after(c, s, e), last(s) + 1);
    const h = modelElects(g, c.id, added, countVotes(g, c.id, s.currentTerm));
    appended(g, h, s.currentTerm, tip(s), last(s));
    fold(Midway, g, h, c, s, e, last(s) + 1, s.commitIndex);
    return h;
  },
});

/** The leader commits, either before or after it appends. */
export const commits = lemma({
  takes: "Model Model Config State Event Int Int Int Int",
  gives: "Model",
  given: (g, h, c, s, e, before, end, from, to) =>
    leading(g, c, s, e) &&
    Before(g, c, s, e, before) &&
    pushed(g, h, c.id) &&
    Midway(g, h, c, s, e, end, from) &&
    from <= to &&
    ((end === last(s) && from === s.commitIndex && to === before) ||
      (end === last(after(c, s, e)) && from === before && to === after(c, s, e).commitIndex)),
  shows: (g, _h, c, s, e, _before, end, _from, to, next) =>
    pushed(g, next, c.id) && Midway(g, next, c, s, e, end, to),
  proof: (g, h, c, s, e, before, end, from, to) => {
    if (from === to) return h;
    const [n, own] = [after(c, s, e), s.currentTerm];
    knowLeader(g, c, s, e);
    knowQuorums(g, own);
    unfold(Before, g, c, s, e, before);
    unfold(Midway, g, h, c, s, e, end, from);
    unfold(Grows, g, h, ALL, "", own, 0, 0);
    if (end === last(n)) {
      atTheEnd(g, h, c, s, e, from);
      inForce(h, c, n);
      unfold(LatestInForce, h, n);
    }
    const holders = holdersOf(g, own, to);
    fold(Quorum, lastEntryOf(h, c.id), holders);
    fold(AllStored, h, holders, own, to);
    const next = modelCommits(h, c.id, to, holders);
    votersStay(h, next);
    chains(g, h, next, c.id, g.now(c.id), h.now(c.id));
    chainLogs(g, h, next, own, NO_TERM);
    growsAt(h, next, own);
    unfold(SameLogs, h, next, NO_TERM, own);
    fold(Midway, g, next, c, s, e, end, to);
    return next;
  },
});

const midway = (
  g: Model,
  h: Model,
  c: KernelConfig,
  s: State,
  e: Event,
  before: number,
  end: number,
): boolean =>
  leading(g, c, s, e) &&
  Before(g, c, s, e, before) &&
  pushed(g, h, c.id) &&
  Midway(g, h, c, s, e, end, before) &&
  (leads(s) || end > last(s));

/** The leader appends its next entry. */
export const appendsOne = lemma({
  takes: "Model Model Config State Event Int Int",
  gives: "Model",
  given: (g, h, c, s, e, before, end) =>
    midway(g, h, c, s, e, before, end) && end < last(after(c, s, e)),
  shows: (g, _h, c, s, e, before, end, next) =>
    pushed(g, next, c.id) && Midway(g, next, c, s, e, end + 1, before),
  proof: (g, h, c, s, e, before, end) => {
    const n = after(c, s, e);
    knowLeader(g, c, s, e);
    knowQuorums(g, s.currentTerm);
    unfold(Before, g, c, s, e, before);
    unfold(Midway, g, h, c, s, e, end, before);
    const { config } = value(() => appendedAt(g, s, n, end + 1));
    const next = modelAppends(h, c.id, entryOf(s.currentTerm, config, n, end + 1));
    appended(h, next, s.currentTerm, s.currentTerm, end);
    chains(g, h, next, c.id, g.now(c.id), h.now(c.id));
    chainLogs(g, h, next, s.currentTerm, s.currentTerm);
    fold(Midway, g, next, c, s, e, end + 1, before);
    return next;
  },
});

/** The inner induction over the entries. */
export const appendsAll: Lemma<"Model Model Config State Event Int Int", "Model"> = lemma({
  takes: "Model Model Config State Event Int Int",
  gives: "Model",
  rank: (_g, _h, c, s, e, _before, end) => last(after(c, s, e)) - end,
  given: (g, h, c, s, e, before, end) =>
    midway(g, h, c, s, e, before, end) && end <= last(after(c, s, e)),
  shows: (g, _h, c, s, e, before, _end, next) =>
    pushed(g, next, c.id) && Midway(g, next, c, s, e, last(after(c, s, e)), before),
  proof: (g, h, c, s, e, before, end) =>
    end === last(after(c, s, e))
      ? h
      : appendsAll(g, appendsOne(g, h, c, s, e, before, end), c, s, e, before, end + 1),
});

export const leaderSends = lemma({
  takes: "Model Model Config State Event",
  given: (g, h, c, s, e) =>
    leading(g, c, s, e) &&
    Allowed(g, c, s, e) &&
    heard(g, c.id, e) &&
    Grows(g, h) &&
    ready(h, c, after(c, s, e)),
  shows: (_g, h, c, s, e) => Sends(h, c, s, e),
  proof: (g, h, c, s, e) => {
    const { state: n, effects } = step(c, s, e);
    fold(Sends, h, c, s, e, (j) => {
      if (!sendsAt(effects, j)) return;
      const m = messageAt(effects, j);
      unfold(Allowed, g, c, s, e, j);
      know(h, c, n);
      recallServer(h, c, n, n.currentTerm);
      byStoredWasSent(h, m.to, n.currentTerm);
      unfold(Grows, g, h, m.to, "", n.currentTerm, 0, 0);
      // A leader could vote only for itself, and its own request names an earlier log.
      if (brings("request-vote-request")(e)) {
        unfold(Told, g, e.message);
        recallRequest(g, e.message);
      }
      fold(Told, h, m);
    });
  },
});

export const leaderStep = lemma({
  takes: "Model Config State Event",
  gives: "Model",
  given: (g, c, s, e) => leading(g, c, s, e) && Allowed(g, c, s, e) && heard(g, c.id, e),
  shows: afterStep,
  proof: (g, c, s, e) => {
    const n = after(c, s, e);
    knowStep(g, c, s, e);
    const before = value(() => commitBefore(g, s, n));
    fold(Before, g, c, s, e, before);
    const begun = begins(g, c, s, e, before);
    const first = leads(s)
      ? commits(g, begun, c, s, e, before, last(s), s.commitIndex, before)
      : begun;
    const full = appendsAll(g, first, c, s, e, before, leads(s) ? last(s) : last(s) + 1);
    const h = commits(g, full, c, s, e, before, last(n), before, n.commitIndex);
    atTheEnd(g, h, c, s, e, n.commitIndex);
    extendsItsLog(g, h, c, s, e);
    leaderSends(g, h, c, s, e);
    return h;
  },
});

/** The model can follow each step of the kernel. */
export const anyStep = lemma({
  takes: "Model Config State Event",
  gives: "Model",
  given: (g, c, s, e) => ready(g, c, s) && Usable(c) && heard(g, c.id, e),
  shows: (g, c, s, e, h) =>
    returns(step, c, s, e) &&
    Expected(g, c, s, e) &&
    afterStep(g, c, s, e, h) &&
    AppendOnly(s, after(c, s, e)) &&
    carries(s, after(c, s, e), writeOf(step(c, s, e))),
  proof: (g, c, s, e) => {
    kernelSteps(g, c, s, e);
    if (leads(after(c, s, e))) return leaderStep(g, c, s, e);
    if (brings("request-vote-request")(e)) return onVoteRequest(g, c, s, e);
    if (brings("append-entries-request")(e)) return onEntries(g, c, s, e);
    if (brings("install-snapshot-request")(e)) return onSnapshot(g, c, s, e);
    return brings("heartbeat-request")(e) ? onHeartbeat(g, c, s, e) : onOther(g, c, s, e);
  },
});
