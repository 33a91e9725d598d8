/** The client with promises, for programs without Effect. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Scope from "effect/Scope";
import { type Client, type ClientOptions, makeClient } from "./client.ts";

/** The same methods, with promises. */
export type Promised<T> = {
  readonly [K in keyof T]: T[K] extends (...args: infer A) => Effect.Effect<infer R, infer _E>
    ? (...args: A) => Promise<R>
    : Promised<T[K]>;
};

/** The same as `Client`, with promises. They reject with `Failed` or `Unknown`. */
export interface PromiseClient extends Promised<Client> {
  readonly close: () => Promise<void>;
}

/**
 * Makes a client of the key-value service whose calls return promises. A call rejects with `Failed`
 * if it did not take effect, and with `Unknown` if it may have. Throws RangeError for bad
 * endpoints.
 * @example
 * ```ts
 * import { makePromiseClient } from "quorate/client";
 *
 * const client = makePromiseClient({ endpoints: ["http://127.0.0.1:8101"] });
 * await client.put("greeting", "hello");
 * console.log((await client.get("greeting"))?.value); // hello
 * await client.close();
 * ```
 */
export function makePromiseClient(options: ClientOptions): PromiseClient {
  const scope = Effect.runSync(Scope.make());
  const client = Effect.runSync(makeClient(options).pipe(Scope.provide(scope)));
  const close = () => Effect.runPromise(Scope.close(scope, Exit.void));
  return { ...(promised(client) as Promised<Client>), close };
}

type Method = (...args: unknown[]) => Effect.Effect<unknown, unknown>;

function promised(methods: object): object {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]: [string, Method | object]) => [
      name,
      typeof method === "function"
        ? (...args: unknown[]) =>
            Effect.runPromise(Effect.suspend(() => (method as Method)(...args)))
        : promised(method),
    ]),
  );
}
