/** What the shell needs of its own servers. It is no part of `Server`, which programs may mock. */
import type * as Effect from "effect/Effect";
import type { RequestError } from "./server.ts";

/** Keeps lazy `parts` of the state as they are now, whatever later commands do. */
export type Pin = (parts: Iterable<string>) => Iterable<string>;

export interface Internals {
  /** A read that calls `use` at once, while the machine is at its applied index. */
  readonly whileRead: <A>(use: (pin: Pin) => A) => Effect.Effect<A, RequestError>;
  /** A leader takes no more proposals, and puts the outcomes of the earlier ones into the log. */
  readonly settle: Effect.Effect<void>;
}

/** By a server's `read`, which the objects that are made of its members have too. */
export const internals: WeakMap<object, Internals> = new WeakMap();
