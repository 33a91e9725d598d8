/** The steps of the model checker do their duties, and the ranking lemmas hold along them. */
import { expect, it } from "vitest";
import { type Event, type Message, step } from "../../../kernel/index.ts";
import { bugs } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { tryLemma } from "../../../spec/contract/lemmas/words.ts";
import { messageOf } from "../../../spec/contract/terms.ts";
import { type Deeds, deedsOf, KINDS } from "../../../spec/progress/duties/deeds.ts";
import * as lemmas from "../../../spec/progress/rankings/index.ts";
import { sceneOf, sent, type Watch } from "../../../spec/progress/terms.ts";
import { neglectedIn, stepsOf, type Taken, watchesOf } from "./steps.ts";

const SCOPES = ["stale-answers", "snapshot", "reads", "membership", "backtracking", "features"];

/** A few steps for each role, event and list of effects. The slow test takes all. */
function sampleOf(all: readonly Taken[]): readonly Taken[] {
  const groups = Map.groupBy(all, ({ config, s, event }) => {
    const effects = step(config, s, event).effects.map((it) => sent(it)?.kind ?? it.kind);
    return [s.role.kind, messageOf(event)?.kind ?? event.kind, ...effects].join();
  });
  return [...groups.values()].flatMap((it) => [...new Set([it[0], it.at(-1)])] as Taken[]);
}

const steps = sampleOf((await Promise.all(SCOPES.map((it) => stepsOf(it, 2000)))).flat());

it("a sample of the steps does its duties", () => {
  expect([...new Set(steps.flatMap((it) => neglectedIn(it)))]).toEqual([]);
  expect(steps.length).toBeGreaterThan(100);
});

it.each([
  ["heartbeat-is-not-armed-again", "heartbeatTimerRuns"],
  ["uncommitted-count-never-falls", "charsAreCounted"],
  ["new-term-keeps-vote", "bestLogGetsVote"],
])("the bug %s neglects %s", async (name, duty) => {
  const kernel = await kernelWith(bugs.find((it) => it.name === name) as never);
  expect(steps.some((it) => neglectedIn(it, kernel).includes(duty))).toBe(true);
});

type Call = lemmas.Call;

/** A real step, with an effect of one of these kinds if it has one. */
function callOf(
  { config, s }: Omit<Taken, "event">,
  event: Event,
  watch: Watch,
  ...kinds: (keyof Deeds)[]
): Call {
  const { state: n, effects } = step(config, s, event);
  const scene = sceneOf(config, s, event, watch);
  const find = (kind: keyof Deeds) => effects.find((it) => deedsOf(scene, it)[kind]);
  const did = Object.fromEntries(KINDS.map((it) => [it, find(it) !== undefined])) as Deeds;
  const effect = kinds.map(find).find(Boolean) ?? { kind: "removed", index: 0 };
  return { config, s, n, did, effect };
}

const after = ({ config, n }: Call) => ({ config, s: n });

/** The step of `server` that takes the message of `from`. Without one, any step will do. */
function next(from: Call, server: Omit<Taken, "event">, watch: Watch, ...kinds: (keyof Deeds)[]) {
  const message = sent(from.effect) as Message;
  return callOf(server, message ? { kind: "message", message } : BEAT, watch, ...kinds);
}

const BEAT: Event = { kind: "heartbeat-timeout" };
const TIMEOUT: Event = { kind: "election-timeout" };

/** A request of `it`, the answer of `other`, and the step that takes that. */
function roundTrip(it: Taken, other: Taken, watch: Watch, ...kinds: (keyof Deeds)[]) {
  const a = callOf(it, it.event, watch, ...kinds);
  const b = next(a, other, { ...watch, index: 0 }, ...kinds);
  return [a, b, next(b, after(a), watch, ...kinds)] as const;
}

function ofOneStep(lemma: (watch: Watch, call: Call, event: Event) => void) {
  return (it: Taken, _: Taken, w: Watch) => lemma(w, callOf(it, it.event, w), it.event);
}

const TRIALS: Record<string, (it: Taken, other: Taken, watch: Watch) => void> = {
  peerIsNeverSetBack: (it, _, w) => lemmas.peerIsNeverSetBack(w, callOf(it, it.event, w), it.event),
  readIsNeverSetBack: (it, _, w) => lemmas.readIsNeverSetBack(w, callOf(it, it.event, w), it.event),
  winnerTakesOffice: ofOneStep(lemmas.winnerTakesOffice),
  leaderStaysInOffice: ofOneStep(lemmas.leaderStaysInOffice),
  leaderKnowsWhoAnswered: ofOneStep(lemmas.leaderKnowsWhoAnswered),
  followerStays: ofOneStep(lemmas.followerStays),
  entryIsNeverSetBack: ofOneStep(lemmas.entryIsNeverSetBack),
  readIsNotLost: ofOneStep(lemmas.readIsNotLost),
  commandIsTaken(it, _, w) {
    const call = callOf(it, { kind: "propose", command: "x" }, w);
    lemmas.commandIsTaken(w, call, "x", call.n.log === call.s.log);
  },
  handoverEnds(it, _, w) {
    const begun = callOf(it, { kind: "transfer-leadership", to: w.peer }, w);
    lemmas.handoverBegins(w, begun);
    lemmas.handoverEnds(w, callOf(after(begun), TIMEOUT, w), TIMEOUT);
  },
  heartbeatKeepsBoth: (it, other, w) =>
    lemmas.heartbeatKeepsBoth(w, ...roundTrip({ ...it, event: BEAT }, other, w, "beat", "echo")),
  readIsAccepted: (it, _, w) =>
    lemmas.readIsAccepted(w, callOf(it, { kind: "read", read: w.read.read }, w)),
  campaignIsNeverSetBack: (it, _, w) =>
    lemmas.campaignIsNeverSetBack(w, callOf(it, it.event, w), it.event),
  quorumCommits: (it, _, w) =>
    lemmas.quorumCommits(w, callOf(it, it.event, w), it.event, it.event.kind === "persisted"),
  sureMessageGains(it, other, w) {
    const [a, b, c] = roundTrip(it, other, w, "sure", "answer");
    lemmas.sureMessageGains(w, a, it.event, b, c);
  },
  heartbeatHelps(it, other, w) {
    const [a, b, c] = roundTrip({ ...it, event: BEAT }, other, w, "beat", "echo", "question");
    const d = next(c, after(b), { ...w, index: 0 }, "answer");
    lemmas.heartbeatHelps(w, a, b, c, d, next(d, after(c), w));
  },
  reportHelps(it, _, w) {
    const a = callOf(it, it.event, w, "snapshot");
    const about = { peer: w.peer, term: it.s.currentTerm, lastIndex: it.s.log.entries.start };
    lemmas.reportHelps(
      w,
      a,
      it.event,
      callOf(after(a), { kind: "snapshot-sent", ...about }, w),
      true,
    );
  },
  staleLeaderYields: (it, other, w) =>
    lemmas.staleLeaderYields(w, ...roundTrip({ ...it, event: BEAT }, other, w, "beat", "echo")),
  commitSpreads(it, other, w) {
    const [a, b] = roundTrip({ ...it, event: BEAT }, other, w, "beat");
    lemmas.commitSpreads(w, a, b);
  },
  heartbeatConfirms: (it, other, w) =>
    lemmas.heartbeatConfirms(w, ...roundTrip({ ...it, event: BEAT }, other, w, "beat", "echo")),
  refusalTeachesTerm(it, other, w) {
    const kinds = ["asksPreVote", "asksVote", "tellsTerm"] as const;
    lemmas.refusalTeachesTerm(w, ...roundTrip({ ...it, event: TIMEOUT }, other, w, ...kinds));
  },
  voteIsWon(it, other, w) {
    const [a, b, c] = roundTrip(it, other, w, "asksPreVote", "asksVote", "grants");
    lemmas.voteIsWon(w, a, it.event, b, c);
  },
};

/** The two servers need not be of one run: a lemma's premises decide whether they fit. */
it.each(Object.entries(TRIALS))("%s holds of real steps", (_, trial) => {
  const byServer = Map.groupBy(steps, ({ config }) => config.id);
  let [complete, tries] = [0, 0];
  for (const [at, it] of steps.entries()) {
    for (const watch of watchesOf(it).filter((_, k) => (k + at) % 3 === 0)) {
      const others = byServer.get(watch.peer) ?? [it];
      const other = others[(31 * at + tries++) % others.length] as Taken;
      const { unmet, broken } = tryLemma(() => trial(it, other, watch));
      expect(broken).toEqual([]);
      if (unmet.length === 0) complete += 1;
    }
    if (complete >= 3) break;
  }
  expect(complete).toBeGreaterThan(0);
});
