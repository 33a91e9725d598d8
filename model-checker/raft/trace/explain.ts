/** Explains the violation at the end of a run, for every kind of property. */
import { messageOf } from "../../../lib/text/error-message.ts";
import { always, endToEnd, FAIR_PROGRESS, PROGRESS, type Witness } from "../../../spec/index.ts";
import {
  CONFORMANCE,
  type Conformance,
  firstNonconformance,
  nonconformanceLines,
} from "../conformance/contract.ts";
import { FAULTS_STOP, missingGoals, missingLines } from "../liveness/progress.ts";
import { KERNEL_INVARIANTS, witnessIn } from "../model/evaluate.ts";
import type { OwnKind } from "../model/kernel.ts";
import { ENDLESS_WRITES } from "../model/step-process.ts";
import type { WorldStep } from "../model/world.ts";
import { lassoFrom, lassoLines } from "./lasso.ts";

/** A witness, with further lines where a sentence is not enough. */
export interface Explanation extends Witness {
  readonly details: readonly string[];
  /** Present if the property is one of `withProperties`. */
  readonly own?: { readonly kind: OwnKind; readonly rule: string };
}

/** Why the last step of `run`, which starts in the initial state, violates `property`. */
export function explain(
  property: string,
  run: readonly WorldStep[],
  conformance: Conformance | null = null,
): Explanation {
  const outcome = run.at(-1);
  const server = outcome?.server ?? null;
  const explained = (sentence: string, details: readonly string[] = []): Explanation => {
    const servers = server === null ? [] : [server];
    return { sentence, servers, indexes: [], steps: [run.length], details };
  };
  if (outcome === undefined) return explained("Nothing has happened.");
  if (property === KERNEL_INVARIANTS) {
    const broken = outcome.broken ?? "no property can read its state";
    if (broken === ENDLESS_WRITES) return explained(`${server} does not come to rest: ${broken}.`);
    return explained(
      `${server} notices a contradiction, and a real server would stop here: ${broken}.`,
    );
  }
  if (property === CONFORMANCE) {
    const violation = firstNonconformance(conformance, outcome.serverSteps);
    return explained(
      `What ${server} does here is no step of tla/Raft.tla.`,
      violation === null ? [] : nonconformanceLines(violation),
    );
  }
  if (property === PROGRESS) {
    const details = missingLines(missingGoals(outcome.world) ?? []);
    return explained(
      "From here the cluster cannot get back to work, even without faults.",
      details,
    );
  }
  if (property === FAIR_PROGRESS) {
    const lasso = lassoFrom(outcome.world);
    const details = lasso === null ? [] : [FAULTS_STOP, ...lassoLines(lasso)];
    return explained(
      "From here the cluster may never get back to work, even without faults.",
      details,
    );
  }
  const own = outcome.world.kernel.own?.find(({ name }) => name === property);
  const found = own && witnessIn(own, run);
  if (own && found) return { ...found, details: [], own: { kind: own.own, rule: own.rule } };
  const clauses = [...new Set([...always, ...endToEnd])].filter(({ name }) => name === property);
  try {
    const witness = clauses.map((clause) => witnessIn(clause, run)).find((it) => it !== null);
    return witness === undefined
      ? explained(`Nothing violates ${property} here.`)
      : { ...witness, details: [] };
  } catch (error) {
    return explained(unreadableState(property, error));
  }
}

/** The sentence for a property that throws: the state is malformed, or the property is wrong. */
export function unreadableState(property: string, error: unknown): string {
  const why = messageOf(error);
  return `The property "${property}" throws on this state: ${why}.`;
}
