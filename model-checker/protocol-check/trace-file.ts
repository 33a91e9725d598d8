/** A counterexample as JSON. It holds no states, so it still applies after a fix. */
import { ProtocolError } from "../protocol/plain-data.ts";
import type { ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { mapPayload } from "../protocol/values/map-values.ts";
import { packContent } from "../protocol/values/pack.ts";
import { isObject } from "../protocol/values/packed.ts";
import type { AnyViolation } from "./result.ts";

const FORMAT = "quorate-protocol-trace";
const KINDS: readonly unknown[] = ["input", "crash", "deliver", "duplicate", "lose", "lie"];

export interface ProtocolTrace {
  /** 2 for a lasso on a duplicating network whose deliveries take their messages away. */
  readonly version: 1 | 2;
  readonly property: string;
  readonly bounds: ProtocolBounds;
  /** With packed messages and inputs. */
  readonly actions: readonly ProtocolAction<unknown, unknown>[];
  /** For `eventually`: the index at which the cycle begins. */
  readonly again?: number;
}

export function traceOf(
  bounds: ProtocolBounds,
  { property, steps, again }: AnyViolation,
): ProtocolTrace {
  const actions = steps.map(({ action }) => mapPayload(action, packContent));
  const isDuplicating = bounds.network === "unordered-duplicating";
  const version = again !== undefined && isDuplicating ? 2 : 1;
  return { version, property, bounds, ...(again !== undefined && { again }), actions };
}

export function formatProtocolTrace(bounds: ProtocolBounds, violation: AnyViolation): string {
  return `${JSON.stringify({ format: FORMAT, ...traceOf(bounds, violation) }, null, 2)}\n`;
}

/** Whether `text` is meant as such a trace, even if it is damaged. */
export function isProtocolTrace(text: string): boolean {
  return text.trimStart().startsWith("{") && text.includes(`"${FORMAT}"`);
}

/**
 * The bounds of a saved trace. The format also allows `liars` for `byzantine`, and `again` and
 * `once` for the two unordered networks.
 */
function parseBounds(saved: unknown): unknown {
  if (!isObject(saved)) return saved;
  const { liars, ...bounds }: Record<string, unknown> = saved;
  if (bounds["network"] === "again") bounds["network"] = "unordered-duplicating";
  if (bounds["network"] === "once") bounds["network"] = "unordered-non-duplicating";
  return liars === undefined ? bounds : { ...bounds, byzantine: liars };
}

/** The caller validates the bounds. @throws ProtocolError if `text` is no trace. */
export function parseProtocolTrace(text: string): ProtocolTrace {
  try {
    const { format, ...trace } = JSON.parse(text);
    if (format !== FORMAT || ![1, 2].includes(trace.version))
      throw new Error(`expected ${FORMAT}, version 1 or 2`);
    const { property, actions, again = 0 } = trace;
    const isAction = (it: unknown): boolean => isObject(it) && KINDS.includes(it["kind"]);
    const isWhole = typeof property === "string" && actions.every(isAction);
    if (isWhole && Number.isInteger(again) && again >= 0 && again <= actions.length)
      return { ...trace, bounds: parseBounds(trace.bounds) };
    throw new Error("it is damaged");
  } catch (error) {
    throw new ProtocolError(`this is not the text of a saved trace: ${(error as Error).message}`);
  }
}
