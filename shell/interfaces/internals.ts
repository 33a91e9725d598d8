/** What the shell needs of its own servers. It is no part of `Server`, which programs may mock. */
import type * as Effect from "effect/Effect";
import type { Activity } from "../participation/vocabulary.ts";
import type { RequestError, Server, Status } from "./server.ts";

/** Keeps lazy `parts` of the state as they are now, whatever later commands do. */
export type Pin = (parts: Iterable<string>) => Iterable<string>;

/** The part of a status that says where a request goes. Its configuration is the kernel's own. */
export interface Route extends Pick<Status, "id" | "term" | "role" | "leaderId" | "configuration"> {
  readonly trouble?: string | undefined;
  /** The leader before this one, if it was replaced because it had fallen silent. */
  readonly silentLeader?: string | undefined;
  /** It has heard a leader, or has started, less than an election timeout ago. */
  readonly expectsLeader?: boolean;
}

export interface Internals {
  /** The replica of its stored machine, if it has one. */
  readonly stored?: object | undefined;
  readonly route: Effect.Effect<Route>;
  /** Why the server must not do this now; null if it may. */
  readonly whyNot: (activity: Activity) => string | null;
  /** Sets the one listener for when a leader that is no voter hands over. */
  readonly onDemoted?: (listener: () => void) => void;
  /** A read that calls `use` at once, while the machine is at its applied index. */
  readonly whileRead: <A>(use: (pin: Pin) => A) => Effect.Effect<A, RequestError>;
  /** A leader takes no more proposals, and puts the outcomes of the earlier ones into the log. */
  readonly settle: Effect.Effect<void>;
}

/** By a server's `read`, which the objects that are made of its members have too. */
export const internals: WeakMap<object, Internals> = new WeakMap();

/** Cheap enough for each request, unless `server` is a mock. */
export function routeOf<S, R>(server: Server<S, R>): Effect.Effect<Route> {
  return internals.get(server.read)?.route ?? server.status;
}

/** Throws TypeError unless `makeServer` has made `server`. */
export function internalsOf<S, R>(server: Server<S, R>): Internals {
  const found = internals.get(server.read);
  if (found === undefined) throw new TypeError("expected a server that makeServer has made");
  return found;
}
