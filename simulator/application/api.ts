/** What the test of an application is given. */
import type { ServerId } from "../../kernel/index.ts";
import type { EmbeddedServer } from "../../shell/api/promise-server.ts";

type RemoteFunction<F> = F extends (...given: infer Given) => infer Result
  ? (...given: Given) => Promise<Awaited<Result>>
  : never;

/** Data cannot be read from afar. A member of the type `any` counts as a method. */
type RemoteMember<T> = unknown extends T ? RemoteFunction<T> : T extends object ? Remote<T> : never;

/** A function, or the methods of an object at any depth, as another process calls them. */
export type Remote<T> = T extends (...given: never) => unknown
  ? RemoteFunction<T>
  : { readonly [Name in keyof T]: RemoteMember<T[Name]> };

/**
 * Refuses a result such as `string | undefined`, since a check that only asserts has undefined. It
 * also refuses a list, which is truthy even if it is empty.
 */
type Decisive<T> = [T] extends [ReturnType<() => void>]
  ? unknown
  : undefined extends T
    ? "a check must assert, or return a value that is never undefined"
    : [T] extends [Iterable<unknown> & object]
      ? "a check must not return a collection"
      : unknown;

/** The cluster of one run. Its servers take commands `C`, and apply them as `A`. */
export interface SimulatedCluster<S, R, C = string, A = C extends string ? string : unknown> {
  /** The names of the servers: `n1`, `n2` and so on. */
  readonly ids: readonly ServerId[];
  /**
   * Starts the servers, and resolves when they are ready. `program` is your code of one server. It
   * is called at each start of each server, freezes in its pauses, and ends at its crash. It
   * returns the handlers that clients can call: a function, or an object with methods.
   *
   * The result is the function `connect`. It gives the handlers of the server `id`, or of a random
   * one. A call rejects with `Stopped` if that server is down, and with `OutcomeUnknown` if the
   * connection breaks.
   *
   * With `upgradeFrom`, the servers begin with that program, which runs today. They get `program`
   * one at a time, while the clients work.
   */
  readonly start: <Handlers>(
    program: (server: EmbeddedServer<S, R, C, A>) => Handlers,
    // biome-ignore lint/suspicious/noExplicitAny: the old release has types of its own
    options?: { readonly upgradeFrom?: (server: EmbeddedServer<any, any, any, any>) => unknown },
  ) => Promise<(id?: ServerId) => Remote<Awaited<Handlers>>>;
  /**
   * Makes `service`, a function or an object with methods, a system outside the cluster, such as a
   * mail server. A call takes time to get there and back, and the service outlives its caller.
   */
  readonly external: <Service extends object>(service: Service) => Remote<Service>;
  /**
   * Injects the faults, while each client calls `operation` again and again with its name: `c1`,
   * `c2` and so on. Resolves when the faults have ended, each operation has returned, and all
   * servers have caught up. Each run must call it once. An operation that returns false fails it.
   */
  readonly runClients: (operation?: (client: string) => unknown) => Promise<void>;
  /**
   * Repeats `check` until it passes, for at most `timeToRecover`. A check either asserts and
   * returns nothing, or returns a condition, which must become truthy.
   */
  readonly eventually: <T>(check: (() => T) & NoInfer<Decisive<Awaited<T>>>) => Promise<void>;
  /** The state or its `part`, with every command that was answered before. Waits for a leader. */
  readonly read: { <V>(part: (state: S) => V): Promise<V>; (): Promise<S> };
  /** Adds a line to the report of a failure. */
  readonly log: (text: string) => void;
}
