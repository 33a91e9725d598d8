import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import { Refused } from "./server.ts";

/** Refusals that share their error: making one costs more than serving the request would. */
export function makeOverloaded(): (leaderId: ServerId | null) => Effect.Effect<never, Refused> {
  let error: Refused | null = null;
  return (leaderId) => {
    if (error?.leaderId !== leaderId) error = new Refused({ reason: "overloaded", leaderId });
    return Effect.fail(error);
  };
}
