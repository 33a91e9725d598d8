/**
 * Hints for the proof of progress: invariants of the kernel's loops, and lemmas about its
 * functions. The prover shows each hint before it uses it.
 */
import type {
  Configurations,
  Entry,
  LeaderRole,
  Peer,
  ReadName,
  ServerId,
  State,
} from "../../../kernel/index.ts";
import { forwardedBy, sameRead } from "../../contract/reads.ts";
import { type Clauses, each, excludes, latest, leads, sameMembers } from "../../contract/terms.ts";
import { at, first, some, sum, sumsAreExact } from "../../statement/logic.ts";
import type { Scene } from "../terms.ts";
import { keepPace, wereHeard } from "../theorem.ts";
import type { Deeds } from "./deeds.ts";
import { agreeWith, flows } from "./flow.ts";
import { charsIn } from "./messages.ts";
import { isSnapshotOwed } from "./replication.ts";

/** A loop after `round` rounds: see `prover/raft/hints.ts`. */
interface Loop<Item> {
  readonly items: readonly Item[];
  readonly round: number;
  readonly before: readonly [number];
  readonly now: readonly [number];
}

interface Transition {
  readonly state: State;
}

/** Whether none of the items that the loop has handled so far satisfies `isIt`. */
function notYet<Item>({ items, round }: Loop<Item>, isIt: (it: Item) => boolean): boolean {
  return !some(0, round, (k) => isIt(at(items, k)));
}

/**
 * The invariants of loops, each under the name of its function and the number of the loop in it.
 * Each gets the step, what the step has done so far, and the loop.
 */
export const loops = {
  "sendHeartbeats 1": ({ event, watch }: Scene, did: Deeds, loop: Loop<Peer>) => ({
    beatIsDue:
      event.kind !== "heartbeat-timeout" || did.beat || notYet(loop, ({ id }) => id === watch.peer),
  }),
  "sendPreVoteRequests 1": ({ watch }: Scene, did: Deeds, loop: Loop<ServerId>) => ({
    requestIsDue: did.asksPreVote || notYet(loop, (to) => to === watch.peer),
  }),
  "startElection 1": ({ watch }: Scene, did: Deeds, loop: Loop<ServerId>) => ({
    requestIsDue: did.asksVote || notYet(loop, (to) => to === watch.peer),
  }),
  peers: ofPeers,
  "serveReads 1": answersAll,
  "confirmReads 1": answersAll,
  "abandonReads 1": ({ s, watch }: Scene, did: Deeds, loop: Loop<string>) => ({
    rejectionIsDue: did.rejectsRead || notYet(loop, (it) => it === watch.read.read),
    rejectionIsDueOnlyThen: !did.rejectsRead || leads(s) || forwardedBy(s).length > 0,
  }),
  "abandonReads 2": ({ config, watch: { read } }: Scene, did: Deeds, loop: Loop<ReadName>) => ({
    rejectionIsDue:
      read.origin !== config.id || did.rejectsRead || notYet(loop, (it) => sameRead(it, read)),
  }),
  "forwardReadsAgain 1": ({ watch }: Scene, did: Deeds, loop: Loop<string>) => ({
    forwardIsDue: did.forwards || notYet(loop, (it) => it === watch.read.read),
  }),
  "batchFrom 1": ({ config }: Scene, _: Deeds, { items, round, now }: Loop<Entry>) => {
    const chars = charsIn(items, round);
    return {
      charsFit: !sumsAreExact() || round <= 1 || chars <= config.maxCharsPerMessage,
      charsAreSummed: !sumsAreExact() || now[0] === chars,
    };
  },
  "onPropose 1": (_: Scene, _did: Deeds, { items, round, before, now }: Loop<string>) => {
    const charsFrom = (from: number): number => sum(from, items.length, (k) => at(items, k).length);
    const areDue = now[0] + charsFrom(round) === before[0] + charsFrom(0);
    return { charsAreDue: !sumsAreExact() || areDue };
  },
};

function answersAll({ config, watch: { read } }: Scene, did: Deeds, loop: Loop<ReadName>): Clauses {
  const isAnswered = read.origin === config.id ? did.readies : did.serves;
  return { answerIsDue: isAnswered || notYet(loop, (it) => sameRead(it, read)) };
}

const isReady = ({ mode, inFlight, matchIndex, nextIndex }: Peer): boolean =>
  mode !== "snapshot" && nextIndex === matchIndex + 1 && inFlight.length === 0;

/**
 * The invariant of each loop that changes a leader's peers. It compares the record of the watched
 * peer `before` the loop with that record `now`.
 */
function ofPeers(scene: Scene, did: Deeds, before: State, now: State): Clauses {
  const [was, is] = [(before.role as LeaderRole).peers, (now.role as LeaderRole).peers];
  const k = first(0, was.length, (j) => at(was, j).id === scene.watch.peer);
  if (k >= was.length) return {};
  const [x, y] = [at(was, k), at(is, k)];
  const keepsItsPlace = isReady(x)
    ? isReady(y)
    : y.mode === "replicate" || y.nextIndex === x.nextIndex;
  return {
    peerFlows: flows(y),
    copiesAgree: agreeWith(is, y),
    peerIsKnown:
      y.matchIndex === x.matchIndex &&
      y.silentFor === x.silentFor &&
      y.isUnreachable === x.isUnreachable,
    peerKeepsRank:
      x.matchIndex !== scene.peer?.matchIndex || did.sure || (y.mode === x.mode && keepsItsPlace),
    peerIsOwed: isSnapshotOwed(now, x, y, did.snapshot),
  };
}

const isNew = (it: Peer): boolean => it.mode === "probe" && it.matchIndex === 0;

function isKept(x: Peer, y: Peer): boolean {
  return (
    y.matchIndex === x.matchIndex &&
    y.nextIndex === x.nextIndex &&
    y.mode === x.mode &&
    y.silentFor === x.silentFor &&
    y.isUnreachable === x.isUnreachable &&
    y.inFlight.length === x.inFlight.length &&
    (!flows(x) || flows(y))
  );
}

/**
 * Lemmas that hold when the named function returns. Each gets the step, what the step has done so
 * far, the function's result, and then its arguments.
 */
export const lemmasAfter = {
  // Compaction keeps the last configuration but one, unless the last is committed.
  configurationsFrom(
    _: Scene,
    _did: Deeds,
    is: Configurations,
    was: Configurations,
    index: number,
  ) {
    const configurationsShrink = is.length < 2 || was.length > 1;
    const configurationsStay = is.length > 1 || at(was, was.length - 1).index <= index;
    if (is.length < 2 || was.length < 2) return { configurationsShrink, configurationsStay };
    const [x, y] = [at(was, was.length - 2), at(is, is.length - 2)];
    return {
      configurationsShrink,
      configurationsStay,
      configurationsAreEarlier: is.length === 2 || (y.index > index && y.index <= x.index),
      configurationsAreKept: x.index <= index || (is.length > 2 && y.index === x.index),
      configurationsKeepTheLastButOne: sameMembers(y.configuration, x.configuration),
    };
  },
  heardLately: ({ config, s, watch: { up } }: Scene, _: Deeds, heard: readonly ServerId[]) => ({
    upIsAmongThem: !wereHeard(config, s, up) || each(up, (id) => heard.includes(id)),
  }),
  hasCaughtUp: ({ s }: Scene, _: Deeds, result: boolean, _t: Transition, voters: ServerId[]) => ({
    paceIsSeen: result || !keepPace(s, voters),
  }),
  silentVoters: ({ config, s, watch: { up } }: Scene, _: Deeds, silent: readonly ServerId[]) => ({
    silentIsNotUp: silent.length === 0 || !wereHeard(config, s, up) || !up.includes(at(silent, 0)),
  }),
  trackPeers(
    { config, watch: { peer } }: Scene,
    _: Deeds,
    result: readonly Peer[],
    { state }: Transition,
    known: readonly Peer[],
  ): Clauses {
    const j = first(0, known.length, (i) => at(known, i).id === peer);
    const k = first(0, result.length, (i) => at(result, i).id === peer);
    return {
      peerIsListed:
        k < result.length || peer === config.id || excludes(latest(state).configuration, peer),
      peerIsAsItWas:
        k >= result.length ||
        (j < known.length ? isKept(at(known, j), at(result, k)) : isNew(at(result, k))),
      copiesAgree: k >= result.length || agreeWith(result, at(result, k)),
    };
  },
};

/** Lemmas that hold when the named function is called. There are none. */
export const lemmasBefore = {};
