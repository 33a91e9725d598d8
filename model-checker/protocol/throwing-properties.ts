/** What it means if a property throws. */
import { ProtocolError } from "./plain-data.ts";
import type { Protocol } from "./protocol.ts";
import { mapRecord } from "./values/map-values.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
type AnyProperty = Any["always"][string];

/**
 * A failed assertion means false. Any other exception does so only where false is a violation
 * (`isDecisive`), because elsewhere it would go unnoticed.
 */
export function meansFalse(error: unknown, isDecisive: boolean): boolean {
  if (error instanceof ProtocolError) return false;
  return isDecisive || (error as Error | null)?.name === "AssertionError";
}

/** `protocol` with that rule, for a run without contract checks. */
export function withCaughtAssertions(protocol: Any): Any {
  const caught = (holds: (...values: never[]) => boolean, isDecisive: boolean) => {
    return (...values: never[]): boolean => {
      try {
        return holds(...values);
      } catch (error) {
        if (meansFalse(error, isDecisive)) return false;
        throw error;
      }
    };
  };
  const all = (properties: Any["always"], isAlways: boolean): Any["always"] =>
    mapRecord(properties, (it) => {
      const holds = caught(it.holds.bind(it), isAlways && it.over !== "quorum");
      const enough = it.over === "quorum" && { enough: caught(it.enough.bind(it), isAlways) };
      return { ...it, holds, ...enough } as AnyProperty;
    });
  const { always, sometimes, eventually } = protocol;
  return {
    ...protocol,
    always: all(always, true),
    ...(sometimes && { sometimes: all(sometimes, false) }),
    ...(eventually && { eventually: all(eventually, false) }),
  };
}
