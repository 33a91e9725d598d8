/**
 * The predicates of the proof. In this folder, `g` and `h` are an earlier and a later state of the
 * model. A server with the settings `c` takes the event `e`, and goes from the state `s` to `n`.
 */

import {
  durableAfter,
  type Effect,
  type Event,
  type KernelConfig,
  type Message,
  type PersistEffect,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { effectRules } from "../../contract/effects.ts";
import { given, invariant as ofServer, settings } from "../../contract/invariant.ts";
import { rules, type Step } from "../../contract/rules.ts";
import { holds } from "../../contract/storage.ts";
import { base, last, leads } from "../../contract/terms.ts";
import { all, at } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { safety, stepSafety } from "../../statement/safety.ts";
import type { CoreEntry, View } from "../model/core.ts";
import { Lawful } from "../model/invariant.ts";
import { isDutiful, type Model, predicate, returns } from "../tactics.ts";
import {
  isEntry,
  isLinked,
  lastTerm,
  pastOf,
  roleOf,
  sameView,
  viewOf,
  wasReached,
} from "./link.ts";
import { changesNameTheirVoters, isInForce, latestIsInForce, staysOrChanges } from "./members.ts";
import { hasEnded, isPromised, isTrue } from "./messages.ts";
import { coreAt } from "./moves.ts";

export const after = (c: KernelConfig, s: State, e: Event): State => step(c, s, e).state;

const stepOf = (g: Model, c: KernelConfig, s: State, e: Event): Step => ({
  config: c,
  s,
  event: e,
  n: after(c, s, e),
  past: pastOf(g, c.id),
});

export const isSend = (it: Effect): boolean => it.kind === "send" || it.kind === "send-snapshot";

export const within = (j: number, effects: readonly Effect[]): boolean =>
  j >= 0 && j < effects.length;

export const sendsAt = (effects: readonly Effect[], j: number): boolean =>
  within(j, effects) && isSend(at(effects, j));

export const messageAt = (effects: readonly Effect[], j: number): Message =>
  (at(effects, j) as Effect & { message: Message }).message;

export const Usable = predicate({
  takes: "Config",
  body: (c) => settings(c),
});

/** The state has the contract's invariant. */
export const Inv = predicate({
  takes: "Model Config State",
  body: (g, c, s) => ({ ...ofServer(c, s, pastOf(g, c.id)), isDutiful: isDutiful(c, s) }),
});

export const Linked = predicate({
  takes: "Model State",
  body: (g, s) => isLinked(g, s),
});

export const Reached = predicate({
  takes: "Model Name State",
  body: (g, id, s) => wasReached(g, id, s),
});

/** The message is true. */
export const Told = predicate({
  takes: "Model Message",
  body: (g, m) => isTrue(g, m) && (m.kind !== "append-entries-rejected" || m.term >= 0),
});

export const Holds = predicate({
  takes: "Disk State",
  body: (disk, s) => holds(disk, s),
});

export const AppendOnly = predicate({
  takes: "State State",
  body: (s, n) => stepSafety(s, n),
});

export const Safe = predicate({
  takes: "Name State Name State",
  body: (p, a, id, b) => safety({ id: p, state: a }, { id, state: b }),
});

/** The event is as the contract assumes. */
export const Expected = predicate({
  takes: "Model Config State Event",
  body: (g, c, s, e) => given(c, s, e, pastOf(g, c.id)),
});

/** All premises of the contract of `step`. */
export const mayStep = (g: Model, c: KernelConfig, s: State, e: Event): boolean =>
  Usable(c) && Inv(g, c, s) && Expected(g, c, s, e);

/** The step keeps the contract's rules for states. */
export const Stepped = predicate({
  takes: "Model Config State Event",
  body: (g, c, s, e) => rules(stepOf(g, c, s, e)),
});

/** Each message of the step keeps the contract's rules for effects. */
export const Allowed = predicate({
  takes: "Model Config State Event",
  all: "Int",
  body: (g, c, s, e, j) => {
    const { effects } = step(c, s, e);
    return sendsAt(effects, j) ? effectRules(stepOf(g, c, s, e), at(effects, j)) : {};
  },
});

/** A disk that holds `s` also holds `n`. */
export const Keeps = predicate({
  takes: "State State",
  all: "Disk",
  body: (s, n, disk) => !Holds(disk, s) || Holds(disk, n),
});

/** The write turns a disk that holds `s` into one that holds `n`. */
export const Writes = predicate({
  takes: "State State Effect",
  all: "Disk",
  body: (s, n, write, disk) =>
    !Holds(disk, s) ||
    (write.kind === "persist" &&
      returns(durableAfter, disk, write) &&
      Holds(durableAfter(disk, write), n)),
});

/** In each leader's log, the voters change only at configuration entries. */
export const Voters = predicate({
  takes: "Model",
  all: "Int Int Int",
  body: (g, t, i, j) => ({
    changes: t < 0 || changesNameTheirVoters(g, t),
    others: t < 0 || staysOrChanges(g, t, i, j),
  }),
});

/** The configurations that the state lists are those that the model has in force. */
export const InForce = predicate({
  takes: "Model State",
  all: "Int Int",
  body: (g, s, k, i) => isInForce(g, s, k, i),
});

export const LatestInForce = predicate({
  takes: "Model State",
  body: (g, s) => latestIsInForce(g, s),
});

/** A view of `p` with the term `t` may have ended between `g` and `h`. */
const mayHaveWritten = (g: Model, h: Model, p: ServerId, t: number): boolean =>
  h.done(p) === g.done(p) + 1
    ? t === h.termOnDisk(p)
    : g.done(p) < h.done(p) && g.termOnDisk(p) <= t;

/** `h` has forgotten nothing that `g` records, and only writes have added votes. */
export const Grows = predicate({
  takes: "Model Model",
  all: "Name Name Int Int Int",
  body: (g, h, p, q, t, u, i) => ({
    reach: g.reach(t) <= h.reach(t),
    election: t < 0 || !g.hasLeader(t) || g.election(t).index === h.election(t).index,
    last: t < 0 || g.last(t) <= h.last(t),
    log: t < 0 || all(0, g.last(t) + 1, (k) => isSame(g.entry(t, k), h.entry(t, k))),
    hasLeader: t < 0 || !g.hasLeader(t) || h.hasLeader(t),
    isCommitted: t < 0 || i < 0 || !g.isCommitted(t, i) || h.isCommitted(t, i),
    requested: t < 0 || i < 0 || u < 0 || !g.requested(p, t, i, u) || h.requested(p, t, i, u),
    voted: t < 0 || !g.voted(p, t, q) || h.voted(p, t, q),
    newVote: t < 0 || g.voted(p, t, q) || !h.voted(p, t, q) || mayHaveWritten(g, h, p, t),
    done: g.done(p) < h.done(p) || (g.done(p) === h.done(p) && g.termOnDisk(p) === h.termOnDisk(p)),
    stored: t < 0 || g.stored(p, t) <= h.stored(p, t),
    termOnDisk: g.termOnDisk(p) <= h.termOnDisk(p),
    hasLed: t < 0 || !g.hasLed(p, t) || h.hasLed(p, t),
    lastCommitted: g.lastCommitted <= h.lastCommitted,
    committed: all(0, g.lastCommitted + 1, (k) => isSame(g.committed(k), h.committed(k))),
  }),
});

export const precedes = (f: Model, g: Model): boolean => Lawful(f) && Grows(f, g);

/** All that holds of the model alone. */
export const isValid = (g: Model): boolean => Lawful(g) && Voters(g);

export const isView = (a: View, b: View): boolean =>
  sameView(a, b) &&
  a.vote === b.vote &&
  a.promise === b.promise &&
  a.upTo === b.upTo &&
  a.upToTerm === b.upToTerm;

/** Only the queue of `id` changes, and only after position `to`. */
export const Kept = predicate({
  takes: "Model Model Name Int",
  all: "Name Int",
  body: (g, h, id, to, p, k) => ({
    others:
      p === id || (h.now(p) === g.now(p) && h.done(p) === g.done(p) && h.role(p) === g.role(p)),
    views: k < 0 || (p === id && k > to) || isView(h.view(p, k), g.view(p, k)),
  }),
});

/** No leader's log has grown, except that of the term `own`, which may be `NO_TERM`. */
export const SameLogs = predicate({
  takes: "Model Model Int",
  all: "Int",
  body: (g, h, own, t) => t < 0 || t === own || h.last(t) === g.last(t),
});

export const NO_TERM = -1;

/** After a leader's step from `s` to `n`, `h` has the logs and the commits of `coreAt`. */
export const Extends = predicate({
  takes: "Model Model State State",
  all: "Int Int",
  body: (g, h, s, n, t, i) => {
    if (t < 0 || i < 0) return {};
    const core = coreAt(g, s, n, { last: last(n), commit: n.commitIndex });
    const isAsInH = ({ term, value, config }: CoreEntry): boolean =>
      isEntry(h.entry(t, i), i, { index: i, term, payload: value }) &&
      h.entry(t, i).config === config;
    return {
      last: h.last(t) === core.last(t),
      entry: i > core.last(t) || isAsInH(core.entry(t, i)),
      isCommitted: !core.isCommitted(t, i) || h.isCommitted(t, i),
    };
  },
});

/** What a step does to the leaders' logs. Only the arguments on paper need this. */
export const logsFollow = (g: Model, h: Model, s: State, n: State): boolean =>
  leads(n) ? Extends(g, h, s, n) : SameLogs(g, h, NO_TERM);

/** The view at position `k` in the queue of `id` is that of `s`. */
export const mirrors = (g: Model, id: ServerId, k: number, s: State): boolean =>
  last(s) >= base(s) && sameView(g.view(id, k), viewOf(s, g.view(id, k)));

export const inMemory = (g: Model, id: ServerId, s: State): boolean =>
  g.now(id) >= 0 && mirrors(g, id, g.now(id), s) && g.role(id) === roleOf(s);

export const sound = (g: Model, c: KernelConfig, s: State): boolean => Inv(g, c, s) && Linked(g, s);

/** The server has the sound state `s` in memory, so it can take a step. */
export const ready = (g: Model, c: KernelConfig, s: State): boolean =>
  sound(g, c, s) && isValid(g) && inMemory(g, c.id, s);

/** What the event asserts is true. */
export const heard = (g: Model, id: ServerId, e: Event): boolean =>
  e.kind === "message" ? Told(g, e.message) : e.kind !== "persisted" || hasEnded(g, id, e);

export const stepping = (g: Model, c: KernelConfig, s: State, e: Event): boolean =>
  ready(g, c, s) && Stepped(g, c, s, e) && Inv(g, c, after(c, s, e));

/** The model went from `g` to `h` by actions of `id`, which kept its views up to `to`. */
export const moved = (g: Model, h: Model, id: ServerId, to: number): boolean =>
  Grows(g, h) && isValid(h) && Kept(g, h, id, to);

/** Those actions only added views. */
export const pushed = (g: Model, h: Model, id: ServerId): boolean =>
  moved(g, h, id, g.now(id)) && h.done(id) === g.done(id) && g.now(id) <= h.now(id);

/** The message waits for the write of `view`, whose end will make it true. */
export const waits = (id: ServerId, view: View, it: Effect): boolean =>
  it.kind === "send" && !it.early && isPromised(id, view, it.message);

export const sendsRight = (
  g: Model,
  id: ServerId,
  k: number,
  effects: readonly Effect[],
  j: number,
): boolean =>
  !sendsAt(effects, j) ||
  waits(id, g.view(id, k), at(effects, j)) ||
  Told(g, messageAt(effects, j));

/** `write`, or the lack of one, takes the disk from `s` to `n`. */
export const carries = (s: State, n: State, write: PersistEffect | null): boolean =>
  write === null
    ? Keeps(s, n)
    : Writes(s, n, write) &&
      write.currentTerm === n.currentTerm &&
      write.lastIndex === last(n) &&
      write.lastTerm === lastTermOrZero(n);

const lastTermOrZero = (s: State): number => (last(s) >= base(s) ? lastTerm(s) : 0);

/** Each message of the step is true in `h`, or will be when it leaves. */
export const Sends = predicate({
  takes: "Model Config State Event",
  all: "Int",
  body: (h, c, s, e, j) => sendsRight(h, c.id, h.now(c.id), step(c, s, e).effects, j),
});
