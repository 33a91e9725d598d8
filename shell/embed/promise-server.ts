/** A running server for programs that use promises, around one that uses Effect. */
import { addAbortListener } from "node:events";
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import {
  type Cancellable,
  type Events,
  type InnerServer,
  type Internals,
  submitOf,
} from "../interfaces/internals.ts";
import { type Logger, logFunctionOf, warningLogger } from "../interfaces/log.ts";
import type { AppliedEvent, SubscribeOptions } from "../interfaces/server.ts";
import {
  type Counters,
  type MemberOptions,
  type Membership,
  type MembersWanted,
  OutcomeUnknown,
  type RunningServer,
  type Server,
  type Status,
  type Stopped,
} from "../interfaces/server.ts";
import { whyNotBack } from "../participation/messages.ts";
import type { LeaderWork } from "./while-leader.ts";

/** A method that takes `CallOptions` last. The first form keeps `commands.map(propose)` valid. */
export interface Abortable<Arguments extends readonly unknown[], A> {
  (...given: Arguments): Promise<A>;
  (...given: [...Arguments, options?: CallOptions]): Promise<A>;
}

/**
 * A running server. Its promises reject with `NotLeader`, `Refused` or `Stopped` if nothing
 * happened, and with `OutcomeUnknown` if the request may have taken effect or still may. It takes
 * commands of type `C`, and its subscribers get them as `A`.
 */
export interface PromiseServer<S, R, C = string, A = C extends string ? string : unknown> {
  readonly id: ServerId;
  /**
   * Resolves when this server knows a leader and has applied all that was committed before. Rejects
   * with `Stopped` if the server stops before that. After five seconds, it warns for whom it waits.
   * A voter that returns with an empty directory is ready once it votes again.
   */
  readonly ready: Abortable<[], void>;
  /** Returns the machine's response once the command is committed and applied. */
  readonly propose: Abortable<[command: C], R>;
  /** The machine's state. It includes every command that was answered before this call (§6.4). */
  readonly read: Abortable<[], S>;
  /** The machine's state on this server, which may be old. */
  readonly stale: () => S;
  /**
   * The commands that this server applies from now on, in the order of the log. They end after
   * `stop` and `crash`, and throw `Stopped` if the server stops by itself. Throws RangeError for
   * bad options.
   */
  readonly subscribe: (options?: SubscribeOptions) => AsyncEvents<AppliedEvent<S, R, A>>;
  /** Changes the members. Resolves when the new configuration is committed (§4.3). */
  readonly changeMembers: Abortable<[members: MembersWanted], void>;
  /** Transfers leadership to `to`. Resolves when this server follows it (§3.10). */
  readonly transfer: Abortable<[to: ServerId], void>;
  /** Stores a snapshot now, and compacts the log up to it, both durably (§5.1). */
  readonly takeSnapshot: Abortable<[], Snapshot>;
  /** What this server knows about itself and its cluster. */
  readonly status: () => Status;
  /** What this server has counted since it started. `metrics` has these and more. */
  readonly counters: () => Counters;
  /** As in `Membership`. */
  readonly setPeers: (addresses: ReadonlyMap<ServerId, string>) => void;
  /** Resolves with the reason when the server has stopped. */
  readonly failed: Promise<Stopped>;
  /**
   * Stops the server. Open calls of sessions and forwarded proposals get up to four seconds, and
   * new ones are refused. Then a leader tries a leadership transfer, for up to two seconds.
   */
  readonly stop: () => Promise<void>;
  /** Stops the server at once, as a crash would, even during `stop`. */
  readonly crash: () => Promise<void>;
  /** The same as `stop`. */
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}

/** Proposes commands of type `C` that take effect at most once, however often they must be sent. */
export interface PromiseSession<R, C = string> {
  /**
   * Returns the machine's response, at any server. It sends the command again across changes of
   * leader, for 20 election timeouts and at least 15 seconds. After an attempt in doubt it rejects
   * only with `MachineFailed` or `OutcomeUnknown`. Concurrent calls take effect in any order.
   */
  readonly propose: Abortable<[command: C], R>;
}

/** A read of a `part` of the state, or of the live state. */
export interface Read<S> {
  <V>(part: (state: S) => V, options?: CallOptions): Promise<V>;
  (): Promise<S>;
  (options?: CallOptions): Promise<S>;
}

/** A stale read of a `part` of the state, or of the live state. */
export interface StaleRead<S> {
  <V>(part: (state: S) => V): V;
  (): S;
}

/** What `startServer` gives. A mock of `PromiseServer` needs none of these members. */
export interface EmbeddedServer<S, R, C = string, A = C extends string ? string : unknown>
  extends Omit<PromiseServer<S, R, C, A>, "setPeers">,
    Membership<Promise<void>, MemberOptions & CallOptions> {
  /**
   * Calls `part` with a state that includes every command that was answered before this call
   * (§6.4), and gives a copy of its result. Without `part`, it gives the state itself, which you
   * must not change, and which later commands may change.
   */
  readonly read: Read<S>;
  /**
   * Like `read`, but at once and from this server's own state, which may be old. Throws
   * `Stopped` if a seal has shown that this state is wrong.
   */
  readonly stale: StaleRead<S>;
  /** For exactly-once commands. It costs nothing, and needs no closing. */
  readonly session: () => PromiseSession<R, C>;
  /**
   * Calls `work` whenever this server leads and has applied all earlier entries, and aborts its
   * signal when that ends. A run begins only after the last one has ended. If `work` throws, it is
   * called again after an election timeout. The result cancels it, and waits for its last run.
   */
  readonly whileLeader: (work: LeaderWork) => () => Promise<void>;
  /** The status and the counters, also the transport's, in the text format of Prometheus. */
  readonly metrics: () => string;
}

/** By a `read` of `startServer`, which the objects that are made of its members have too. */
export const internals: WeakMap<object, Internals> = new WeakMap();

export function withPromises<S, R, A>(
  server: RunningServer<S, R> & InnerServer<S, R>,
  leave: Effect.Effect<void>,
  close: () => Promise<void>,
  decode: (text: string) => A,
  logger: Logger | undefined,
): Omit<EmbeddedServer<S, R, string, A>, "whileLeader"> {
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    stopping ??= Effect.runPromise(leave).then(close);
    return stopping;
  };
  const inSession = proposer(server.session().propose);
  return {
    id: server.id,
    ready: (call?: CallOptions) => runQuery(ready(server, logger), call),
    propose: proposer(server.propose),
    session: () => ({ propose: inSession }),
    ...readsOf(server),
    subscribe: (options) => iterableOf(server.inner.subscribe(options), decode),
    changeMembers: (members: MembersWanted, call?: CallOptions) =>
      runChange(server.changeMembers(members), call),
    transfer: (to: ServerId, call?: CallOptions) => runChange(server.transfer(to), call),
    takeSnapshot: (call?: CallOptions) => runChange(server.takeSnapshot, call),
    status: () => Effect.runSync(server.status),
    counters: () => Effect.runSync(server.counters),
    metrics: () => Effect.runSync(server.metrics),
    ...membershipOf(server),
    failed: Effect.runPromise(server.failed),
    stop,
    crash: () => {
      server.inner.expectCrash();
      return close();
    },
    [Symbol.asyncDispose]: stop,
  };
}

type Reads<S> = Pick<EmbeddedServer<S, unknown>, "read" | "stale">;

function readsOf<S, R>(server: RunningServer<S, R>): Reads<S> {
  type Part = (state: S) => unknown;
  const read = (first?: Part | CallOptions, call?: CallOptions): Promise<unknown> =>
    typeof first === "function"
      ? runQuery(server.readWith(first), call)
      : runQuery(server.read, first);
  const stale = (part?: Part): unknown =>
    Effect.runSync(typeof part === "function" ? server.staleWith(part) : server.stale);
  return { read, stale } as Reads<S>;
}

function membershipOf(own: Membership): Membership<Promise<void>, MemberOptions & CallOptions> {
  return {
    addMember: (id, address, call) => runChange(own.addMember(id, address, call), call),
    promoteMember: (id, call) => runChange(own.promoteMember(id, call), call),
    removeMember: (id, call) => runChange(own.removeMember(id, call), call),
    replaceMember: (old, id, address, call) =>
      runChange(own.replaceMember(old, id, address, call), call),
    moveMember: (id, address, call) => runChange(own.moveMember(id, address, call), call),
    setPeers: own.setPeers,
  };
}

export interface CallOptions {
  /**
   * Ends the wait, not the request. The promise rejects with the signal's reason if nothing can
   * have changed, and else with `OutcomeUnknown`, whose `cause` is that reason.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a request that changes nothing. */
function runQuery<A, E>(request: Effect.Effect<A, E>, options?: CallOptions): Promise<A> {
  return run(request, options?.signal, (reason) => reason);
}

/** Runs a request that may take effect from the moment when it begins. */
function runChange<A, E>(request: Effect.Effect<A, E>, options?: CallOptions): Promise<A> {
  return run(request, options?.signal, abortedChange);
}

function abortedChange(cause: unknown): OutcomeUnknown {
  const message = `the request was aborted, but may still take effect: ${messageOf(cause)}`;
  return Object.assign(new OutcomeUnknown({ message }), { cause });
}

/** `propose` with promises, and without a fiber. */
function proposer<R>(
  propose: Server<unknown, R>["propose"],
): (command: string, options?: CallOptions) => Promise<R> {
  const submit = submitOf(propose);
  return (command, options) =>
    promiseOf((onExit) => submit(command, onExit), options?.signal, abortedChange);
}

function run<A, E>(
  request: Effect.Effect<A, E>,
  signal: AbortSignal | undefined,
  errorOf: (reason: unknown) => unknown,
): Promise<A> {
  if (!signal) return Effect.runPromise(request);
  return promiseOf(
    (onExit) => ({ cancel: Effect.runCallback(request, { onExit }) }),
    signal,
    errorOf,
  );
}

/** The outcome of the request that `begin` makes, unless `signal` aborts first. */
function promiseOf<A>(
  begin: (onExit: (exit: Exit.Exit<A, unknown>) => void) => Cancellable | undefined,
  signal: AbortSignal | undefined,
  errorOf: (reason: unknown) => unknown,
): Promise<A> {
  return new Promise((resolve, reject) => {
    let listener: Disposable | undefined;
    let request: Cancellable | undefined;
    if (signal) {
      if (typeof signal.addEventListener !== "function")
        return reject(new TypeError("signal: expected an AbortSignal"));
      if (signal.aborted) return reject(signal.reason);
      listener = addAbortListener(signal, () => {
        reject(errorOf(signal.reason));
        request?.cancel();
      });
    }
    request = begin((exit) => {
      listener?.[Symbol.dispose]();
      if (Exit.isSuccess(exit)) resolve(exit.value);
      else reject(Cause.squash(exit.cause));
    });
  });
}

/** Servers that are started together find each other sooner. */
const PATIENCE_MS = 5000;

/** A read is answered only when all that was committed before is applied. */
const ready = Effect.fnUntraced(function* <S, R>(
  server: InnerServer<S, R>,
  logger: Logger = warningLogger,
): Effect.fn.Return<void, Stopped> {
  const log = logFunctionOf(server.id, logger);
  const warnAt = performance.now() + PATIENCE_MS;
  for (let hasWarned = false; ; yield* Effect.sleep(hasWarned ? "200 millis" : "10 millis")) {
    const read = yield* Effect.result(server.read);
    if (read._tag === "Failure" && read.failure._tag === "Stopped") return yield* read.failure;
    const { id, configuration } = yield* server.inner.route;
    const why = whyNotBack(id, configuration);
    if (read._tag === "Success" && why === null) return;
    if (hasWarned || performance.now() < warnAt) continue;
    hasWarned = true;
    const text = why === null ? reasonOf(server) : `is not ready: ${why}`;
    log("warn", "not-ready", text, { code: server.inner.whyNot("ready")?.code });
  }
});

function reasonOf<S, R>(server: InnerServer<S, R>): string {
  const { awaits = [], leaderId } = Effect.runSync(server.status);
  if (awaits.length > 0) return `waits for ${awaits.join(", ")}: a first start needs all members`;
  const why = server.inner.whyNot("ready");
  if (why) return `is not ready: ${why.message}`;
  if (leaderId === null) return "waits for a leader, which needs a majority of the voters";
  return `waits to catch up with the leader ${leaderId}`;
}

/** Values for `for await`. To leave the loop ends them, as do `return` and `await using`. */
export interface AsyncEvents<A> extends AsyncIterableIterator<A, undefined>, AsyncDisposable {
  return(): Promise<IteratorResult<A, undefined>>;
}

function iterableOf<S, R, A>(
  events: Events<S, R>,
  decode: (text: string) => A,
): AsyncEvents<AppliedEvent<S, R, A>> {
  const end = async (): Promise<IteratorResult<never, undefined>> => {
    events.close();
    return { done: true, value: undefined };
  };
  return {
    async next() {
      try {
        const event = await events.next();
        if (event === null) return await end();
        if (event.kind !== "applied") return { done: false, value: event };
        return { done: false, value: { ...event, command: decode(event.command) } };
      } catch (error) {
        events.close();
        throw error;
      }
    },
    return: end,
    [Symbol.asyncDispose]: async () => events.close(),
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
