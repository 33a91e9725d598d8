/** A counterexample as a report, and as the error of a test. */
import { counted } from "../../lib/text/format.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { explanationOf } from "../protocol/explained-properties.ts";
import { boundsText } from "../protocol/format-bounds.ts";
import { formatCounterexample, tellSteps, textOf } from "../protocol/format-counterexample.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { protocolPicture } from "../protocol/protocol-chart.ts";
import { packContent } from "../protocol/values/pack.ts";
import type { AnyViolation } from "./result.ts";
import { formatProtocolTrace } from "./trace-file.ts";

export function violatedText({ property, steps, again }: AnyViolation): string {
  const kind = again === undefined ? "" : " (liveness)";
  return `Violated: ${property}${kind}, by ${counted(steps.length, "step")}`;
}

/** Why the property is false at the end of the steps, if it can say so. */
export function whyViolated(
  { always }: AnyProtocol,
  { property, steps }: AnyViolation,
): string | null {
  const last = steps.at(-1);
  return last === undefined ? null : explanationOf(always[property], last.state.history);
}

/** The counterexample as an SVG picture. */
export function violationPicture(protocol: AnyProtocol, violation: AnyViolation): string {
  const { steps, again } = violation;
  const ending =
    again === steps.length ? "Nothing more has to happen." : "The marked steps repeat for ever.";
  const sentence = again === undefined ? (whyViolated(protocol, violation) ?? "") : ending;
  const headline = { title: violatedText(violation), sentence, again };
  return protocolPicture(Object.keys(protocol.processes), tellSteps(protocol, steps), headline);
}

/** The steps, and then the state in which they end. */
export function violationLines(protocol: AnyProtocol, violation: AnyViolation): readonly string[] {
  const { steps, again, error } = violation;
  const why = whyViolated(protocol, violation);
  const initial = { processes: protocol.processes, history: protocol.history?.initial ?? null };
  const { processes, history } = steps.at(-1)?.state ?? initial;
  const parts = [...Object.entries(processes), ...(history === null ? [] : [["history", history]])];
  return [
    ...formatCounterexample(protocol, steps, again),
    ...(error === undefined ? [] : `The property throws: ${error}`.trimEnd().split("\n")),
    ...(why === null ? [] : ["", why]),
    "",
    "The state at the end:",
    ...parts.map(([name, value]) => `  ${name}: ${textOf(packContent(value))}`),
  ];
}

/**
 * A protocol violates a property. The message has the counterexample.
 * @example
 * ```ts
 * import { writeFileSync } from "node:fs";
 * import { assertProtocol, type Protocol, ProtocolViolation } from "quorate/model-checker";
 *
 * declare const protocol: Protocol<number, string>; // your protocol
 * await assertProtocol(protocol).catch((error) => {
 *   if (error instanceof ProtocolViolation) writeFileSync("bug.json", error.traceText());
 *   throw error;
 * });
 * ```
 */
export class ProtocolViolation extends Error {
  override readonly name = "ProtocolViolation";
  /** The name of the violated property. */
  readonly property: string;
  readonly #trace: string;

  /** @hidden Only the checker makes one. */
  constructor(protocol: AnyProtocol, bounds: ProtocolBounds, violation: AnyViolation) {
    const lines = [boundsText(bounds), "", ...violationLines(protocol, violation)];
    const body = lines.map((line) => `  ${line}`.trimEnd()).join("\n");
    super(`${violatedText(violation)}, within these bounds:\n${body}`);
    this.property = violation.property;
    this.#trace = formatProtocolTrace(bounds, violation);
  }

  /** The text of a trace file, for `replayProtocol` and `quorate check FILE.ts --replay`. */
  traceText(): string {
    return this.#trace;
  }
}
