/** The tactics by which the proof of progress learns the duties of a call of the kernel. */
import { type Formula, sentence } from "../argument/argument.ts";
import { exportsOf, that } from "../argument/formulas.ts";
import { BY_STEP, byRule, proved } from "../argument/grounds.ts";
import { listOf, recordOf } from "../cluster/values.ts";
import { STEP } from "../raft/calls.ts";
import { dutiesOf } from "../raft/duties.ts";
import { and, app, eq, implies, le, not, str, type Term, within, ZERO } from "../smt/terms.ts";
import { Rec, rec, refuse, type Value } from "../symbolic/values.ts";
import { aroundKernel } from "./cluster.ts";
import { Kernel } from "./kernel.ts";
import { call, textOf, wordsIn } from "./kinds.ts";
import type { Exports, Reasoning } from "./reasoning.ts";
import type { Surroundings } from "./statement.ts";

const { deedsOf, KINDS, moveOf } = exportsOf("spec/progress/duties", "deeds");
const { flow, hasAName } = exportsOf("spec/progress/duties", "flow");
const { effectDuties } = exportsOf("spec/progress/duties", "messages");
const { peerIn, sceneOf } = exportsOf("spec/progress", "terms");
const { acceptance, timersRun, timersStart } = exportsOf("spec/progress", "theorem");

const BY_FLAGS = byRule("the kernel's cases set a flag exactly if some effect is such a deed");

function watchOf(peer: Value, index: Value, members: Value): Rec {
  const read = rec({ origin: str(""), read: str("") });
  return rec({ peer, read, index, up: recordOf(members).raw("voters") });
}

/** A step has the same `deedAt` whichever servers are live, so no deed may read those. */
const withoutLiveServers = (watch: Rec): Rec =>
  new Rec(watch.keys, (key) =>
    key === "up" ? refuse("a deed that reads the live servers") : watch.raw(key),
  );

/** Grants what `raft/duties.ts` shows. Those cases take any `Watch`, so also the one made here. */
function dutyTactics(reasoning: Reasoning, kernel: Kernel): Exports {
  const { kinds, link } = reasoning;

  /** The position of an effect that is a deed of this kind, or -1. */
  const deedAt = (kind: string, args: readonly Value[]): Term =>
    (KINDS as readonly string[]).includes(kind)
      ? app(`deed ${kind}`, "Int", kinds.termsOf("Config State Event Name Int", args))
      : refuse(`the deed ${kind}`);

  function byFirstTimers([config, disk]: Value[]): void {
    reasoning.show(sentence("recover returns", kernel.returns("recover", config, disk)));
    const result = recordOf(kernel.functions.recover(config, disk));
    const goal = that(timersStart, config, result.raw("state"), result.raw("effects"));
    reasoning.grant(goal, proved("recover"));
  }

  function byFlow([config, s, peer, members]: Value[]): void {
    const isDutiful = call(kernel.tactics["isDutiful"], config, s) as Term;
    reasoning.show(sentence("flow needs isDutiful", isDutiful));
    const { file, name } = that(peerIn, s, peer);
    const [record] = link.within(() => [link.program.function(file, name)(s, peer)]) as [Value];
    reasoning.grant(that(hasAName, config), proved("recover"));
    reasoning.grant(that(flow, config, s, watchOf(peer, ZERO, members), record), BY_STEP);
  }

  function byDuties([model, config, s, event, peer, index, members, position, names]: Value[]) {
    // This demands the premises of the kernel's cases.
    call(kernel.tactics["byStep"], model, config, s, event, position, names);
    const words = wordsIn(textOf(names));
    const grant = (...goals: readonly Formula[]): void => {
      for (const goal of goals) if (words.includes(goal.name)) reasoning.grant(goal, BY_STEP);
    };
    const result = recordOf(kernel.functions.step(config, s, event));
    const [n, { length, at }] = [result.raw("state"), listOf(result.raw("effects"))];
    const placeOf = (kind: string): Term => deedAt(kind, [config, s, event, peer, index]);
    const did = rec(Object.fromEntries(KINDS.map((it) => [it, le(ZERO, placeOf(it))])));
    const scene = link.record(sceneOf, config, s, event, watchOf(peer, index, members));
    const move = link.record(moveOf, scene, n, did);
    grant(that(timersRun, scene, n, did), ...dutiesOf(move));
    grant(that(acceptance, scene, n));

    const blind = withoutLiveServers(watchOf(peer, index, members));
    const deedsAt = (place: Term): Rec =>
      link.record(deedsOf, link.record(sceneOf, config, s, event, blind), at(place));
    const isDeed = (kind: string, place: Term): Term => link.field(deedsAt(place), kind);
    const chosen = position as Term;
    // The duties use all kinds of deeds, so the refusal must come even if `names` has none.
    deedsAt(chosen);
    const isWrite = eq(link.field(at(chosen), "kind"), str("persist"));
    link.where(sentence("it is no write", and(within(ZERO, chosen, length), not(isWrite))), () => {
      const step = rec({ config, s, event, n });
      grant(that(effectDuties, scene, at(chosen)), STEP.valuesOfEffect(step, at(chosen)));
      for (const kind of KINDS.filter((it) => words.includes(it))) {
        const counts = implies(isDeed(kind, chosen), le(ZERO, placeOf(kind)));
        reasoning.grant(sentence("each deed counts", counts), BY_FLAGS);
      }
    });
    for (const kind of KINDS.filter((it) => words.includes(it))) {
      const isThere = and(within(ZERO, placeOf(kind), length), isDeed(kind, placeOf(kind)));
      const isReal = implies(le(ZERO, placeOf(kind)), isThere);
      reasoning.grant(sentence("a deed is an effect", isReal), BY_FLAGS);
    }
  }

  const typed = (takes: string, work: (args: Value[]) => void): Value =>
    reasoning.tactic((...args) => work(kinds.castAll(takes, args)));
  return {
    deedAt: (kind, ...args) => deedAt(textOf(kind), args),
    byFirstTimers: typed("Config Disk", byFirstTimers),
    byFlow: typed("Config State Name Members", byFlow),
    byDuties: typed("Model Config State Event Name Int Members Int Name", byDuties),
  };
}

export function aroundDuties(reasoning: Reasoning): Surroundings {
  const kernel = new Kernel(reasoning);
  const around = aroundKernel(reasoning, kernel);
  const tactics = { "spec/proof/progress/tactics.ts": dutyTactics(reasoning, kernel) };
  return { ...around, models: { ...around.models, ...tactics } };
}
