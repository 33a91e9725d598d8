/** Takes the steps of a saved counterexample again, in the reference model. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { evaluateProperties, type Visit } from "../protocol/evaluate-properties.ts";
import { usesNetwork, withOptionalDuplicates } from "../protocol/fair-network.ts";
import { actionText } from "../protocol/format-counterexample.ts";
import { ProtocolError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { budgetOf, countOf, referenceModel, THROWN } from "../protocol/reference-model.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import { contentOf } from "../protocol/values/packed.ts";
import { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { encode, isEqual, isIdentical } from "../search/canonical.ts";
import { LivelockSearch } from "../search/livelocks.ts";
import type { Model } from "../search/reference-search.ts";
import { CheckedProtocol } from "./checked-protocol.ts";
import { instancesOf } from "./liveness.ts";
import { withoutSymmetry } from "./representations.ts";
import type { AnyViolation } from "./result.ts";
import { type ProtocolTrace, parseProtocolTrace } from "./trace-file.ts";
import { validateProtocol } from "./validate-protocol.ts";
import { ProtocolViolation } from "./violation.ts";

type Action = ProtocolAction<unknown, unknown>;
type AnyVisit = Visit<unknown, unknown, unknown>;
type AnyModel = Model<AnyVisit, Action>;

export interface ReplayResult {
  readonly bounds: ProtocolBounds;
  readonly violation: AnyViolation | null;
  /** How many steps were taken. */
  readonly taken: number;
  /** The next step in words, if it cannot happen. */
  readonly impossible: string | null;
}

/**
 * A regression test: takes the steps of a saved counterexample within its saved bounds, without a
 * search. If your fix rules one of these steps out, give its number as `impossibleStep`.
 * @param trace The text that `quorate check FILE.ts --trace` or `traceText()` has saved.
 * @throws ProtocolViolation if a property is still violated.
 * @throws Error if any other step cannot happen, because the trace then tests nothing.
 * @example
 * ```ts
 * import { readFileSync } from "node:fs";
 * import { type Protocol, replayProtocol } from "quorate/model-checker";
 *
 * declare const protocol: Protocol<number, string>; // your protocol
 * replayProtocol(protocol, readFileSync("charged-twice.json", "utf8"));
 * ```
 */
export function replayProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  trace: string,
  options: { readonly impossibleStep?: number } = {},
): void {
  assertKnownOptions("options", options, { impossibleStep: true });
  const given = protocol as unknown as AnyProtocol;
  const { bounds, violation, taken, impossible } = replayTrace(given, trace);
  if (violation !== null) throw new ProtocolViolation(given, bounds, violation);
  if (options.impossibleStep === (impossible === null ? undefined : taken + 1)) return;
  if (impossible === null) throw new Error("Every step can happen: leave out impossibleStep");
  throw new Error(
    `Step ${taken + 1} of the trace cannot happen: ${impossible}\n` +
      `If your fix rules it out, pass { impossibleStep: ${taken + 1} }. Else save a new trace.`,
  );
}

/** @throws ProtocolError if the protocol is invalid, or `text` is no trace of its properties. */
export function replayTrace(
  given: AnyProtocol,
  text: string,
  onCall: (what: string | null) => void = () => {},
): ReplayResult {
  const trace = parseProtocolTrace(text);
  const result = followTrace(given, trace, onCall);
  if (result.violation !== null) return result;
  // A trace does not say whether its search told messages apart by the order of their keys.
  const ordered = followTrace(given, trace, onCall, true);
  return ordered.violation === null ? result : ordered;
}

/** As `replayTrace`. Sets and Maps keep their order here, as they do in the user's program. */
export function followTrace(
  given: AnyProtocol,
  trace: ProtocolTrace,
  onCall: (what: string | null) => void = () => {},
  keepsKeyOrder = false,
): ReplayResult {
  const { property, again, bounds } = trace;
  validateProtocol(given, bounds);
  const properties = (again === undefined ? given.always : given.eventually) ?? {};
  if (!Object.hasOwn(properties, property) && !property.startsWith(THROWN)) {
    throw new ProtocolError(`the trace violates "${property}", but there is no such property`);
  }
  const packed = new PackedProtocol(given, keepsKeyOrder);
  const checked = new CheckedProtocol(withoutSymmetry(packed.protocol), bounds, { onCall });
  const [protocol, network] =
    trace.version === 2
      ? withOptionalDuplicates(checked.protocol, bounds)
      : [checked.protocol, bounds];
  const model = referenceModel(protocol, network, false, again !== undefined);
  const { visits, steps } = follow(model, trace.actions);
  const { violated } = visits.at(-1) as AnyVisit;
  checked.contracts.throwIfBroken(violated);
  const next = trace.actions[steps.length];
  const result = { bounds, violation: null, taken: steps.length, impossible: null };
  const run = { steps: mapSteps(steps, packed.unpack) };
  if (violated !== null) {
    return { ...result, violation: checked.properties.withError({ property: violated, ...run }) };
  }
  if (next !== undefined) return { ...result, impossible: actionText(next) };
  if (again === undefined) return result;
  const start = endlessFrom(checked.protocol, { ...trace, again }, model, visits);
  return start === null ? result : { ...result, violation: { property, ...run, again: start } };
}

/**
 * The step from which the run of `visits` misses the goal for ever, or null. After a change of the
 * protocol, the saved cycle may have become a shorter one, or a dead end.
 */
export function endlessFrom(
  protocol: AnyProtocol,
  trace: Pick<ProtocolTrace, "property" | "bounds"> & { readonly again: number },
  model: AnyModel,
  visits: readonly AnyVisit[],
): number | null {
  const isEndless = (from: number): boolean =>
    missesGoal(protocol, trace, model, visits.slice(from));
  if (!isEndless(trace.again)) return null;
  const texts = visits.map(model.encode as (visit: AnyVisit) => string);
  const closing = [...texts.keys()].slice(trace.again).filter((at) => texts[at] === texts.at(-1));
  return closing.find(isEndless) ?? trace.again;
}

/** Up to a violation, or to an action that cannot happen. */
function follow(
  model: AnyModel,
  actions: readonly Action[],
): { readonly visits: readonly AnyVisit[]; readonly steps: AnyViolation["steps"] } {
  const visits = [...model.initial];
  const steps: AnyViolation["steps"][number][] = [];
  for (const [i, wanted] of actions.entries()) {
    const visit = visits[i];
    if (visit?.violated !== null) break;
    const step = stepFor(wanted, model.steps(visit));
    if (step === undefined) break;
    const [action, next] = step;
    visits.push(next);
    steps.push({ action, state: next.state });
  }
  return { visits, steps };
}

/** Among equal actions, one with the same order of keys is preferred. */
export function stepFor<Next>(
  wanted: Action,
  steps: Iterable<readonly [Action, Next]>,
): readonly [Action, Next] | undefined {
  const payloadOf = (it: Action): unknown => Object(it).message ?? Object(it).input;
  let equal: readonly [Action, Next] | undefined;
  for (const step of steps) {
    const action = contentOf(step[0]);
    if (!isEqual(action, wanted)) continue;
    if (isIdentical(payloadOf(action), payloadOf(wanted))) return step;
    equal ??= step;
  }
  return equal;
}

/** Whether a fair run can stay among the states of `cycle`, and never reach the goal. */
function missesGoal(
  protocol: AnyProtocol,
  { property, bounds }: Pick<ProtocolTrace, "property" | "bounds">,
  model: AnyModel,
  cycle: readonly AnyVisit[],
): boolean {
  const start = cycle[0] as AnyVisit;
  const names = Object.keys(start.state.processes);
  const rule = protocol.eventually?.[property] as AnyProtocol["always"][string];
  const textOf = model.encode as (visit: AnyVisit) => string;
  const inside = new Set(cycle.map(textOf));
  const constraintOf = (action: Action): string | null => {
    if (action.kind === "deliver" || action.kind === "duplicate")
      return encode({ ...action, kind: "deliver" });
    if (action.kind !== "input") return null;
    return countOf(bounds.inputs, budgetOf(bounds, action.input)) === undefined
      ? encode(action)
      : null;
  };
  return (instancesOf(rule, names) ?? [rule]).some((goal) => {
    const withGoal = { ...protocol, always: { goal }, sometimes: {} };
    const search = new LivelockSearch<AnyVisit, Action>({
      isRecurrent: true,
      encode: textOf,
      countsAsTaken: ({ state }, action) =>
        usesNetwork(protocol, action, (name) => state.processes[name]),
      isReached: ({ state }) => evaluateProperties(withGoal, names, state, null).violated === null,
      steps: (visit) =>
        [...model.steps(visit)].map(([action, next]) => ({
          action,
          constraint: constraintOf(action),
          next: inside.has(textOf(next)) ? next : null,
        })),
    });
    return search.from(start) !== null;
  });
}
