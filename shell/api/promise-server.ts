/** A running server for programs that use promises, around the plain one. */
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import type { Stopped } from "../base/errors.ts";
import { OutcomeUnknown } from "../base/errors.ts";
import type { AppliedEvent, SubscribeOptions } from "../base/events.ts";
import type { Logger } from "../base/log.ts";
import type { Counters, Status } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import { mapped, promiseOf } from "../base/task.ts";
import type { MemberCalls, MemberOptions, MembersWanted } from "../interfaces/membership.ts";
import type { Subscription } from "../machine/subscriptions.ts";
import type { HasBackupSource } from "../server/backup-source.ts";
import { BACKUP_SOURCE } from "../server/backup-source.ts";
import type { PlainServer } from "../server/plain-server.ts";
import { copyOfPart, soundState } from "../server/plain-server.ts";
import { ready } from "./ready.ts";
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
  /** As in `MemberCalls`. */
  readonly setPeers: (addresses: ReadonlyMap<ServerId, string>) => void;
  /** Resolves with the reason when the server has stopped. */
  readonly failed: Promise<Stopped>;
  /**
   * Stops the server. Open calls of sessions and forwarded proposals get up to four seconds, and
   * new ones are refused. Then a leader tries a leadership transfer. All that can take ten seconds
   * or more.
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
    MemberCalls<Promise<void>, MemberOptions & CallOptions> {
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

export function withPromises<S, R, C, A>(
  server: PlainServer<S, R, C>,
  leave: () => Promise<void>,
  close: () => Promise<void>,
  decode: (text: string) => A,
  logger: Logger | undefined,
): Omit<EmbeddedServer<S, R, C, A>, "whileLeader"> & HasBackupSource {
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    stopping ??= leave().then(close);
    return stopping;
  };
  const inSession = (command: C, call?: CallOptions) =>
    runChange(server.proposeInSession(command), call);
  return {
    id: server.id,
    ready: (call?: CallOptions) => promiseOf(ready(server, logger), call?.signal),
    propose: (command: C, call?: CallOptions) => runChange(server.propose(command), call),
    session: () => ({ propose: inSession }),
    ...readsOf(server),
    subscribe: (options) => iterableOf(server.subscribe(options), decode),
    changeMembers: (members: MembersWanted, call?: CallOptions) =>
      runChange(server.changeMembers(members), call),
    transfer: (to: ServerId, call?: CallOptions) => runChange(server.transfer(to), call),
    takeSnapshot: (call?: CallOptions) => runChange(server.takeSnapshot, call),
    addMember: (id, address, call) => runChange(server.addMember(id, address, call), call),
    promoteMember: (id, call) => runChange(server.promoteMember(id, call), call),
    removeMember: (id, call) => runChange(server.removeMember(id, call), call),
    replaceMember: (old, id, address, call) =>
      runChange(server.replaceMember(old, id, address, call), call),
    moveMember: (id, address, call) => runChange(server.moveMember(id, address, call), call),
    setPeers: server.setPeers,
    status: server.status,
    counters: server.counters,
    metrics: server.metrics,
    failed: server.failed,
    stop,
    crash: () => {
      server.expectCrash();
      return close();
    },
    [Symbol.asyncDispose]: stop,
    [BACKUP_SOURCE]: server.backupSource,
  };
}

type Reads<S> = Pick<EmbeddedServer<S, unknown>, "read" | "stale">;

function readsOf<S, R, C>(server: PlainServer<S, R, C>): Reads<S> {
  type Part = (state: S) => unknown;
  const read = (first?: Part | CallOptions, call?: CallOptions): Promise<unknown> => {
    if (typeof first !== "function") return promiseOf(server.read, first?.signal);
    // It runs inside the driver's answer. By the time a promise went on, commands may have run.
    const use = (state: S): Promise<unknown> => Promise.try(copyOfPart, state, first);
    return promiseOf(mapped(server.read, use), call?.signal);
  };
  const stale = (part?: Part): unknown =>
    typeof part === "function" ? copyOfPart(soundState(server), part) : soundState(server);
  return { read, stale } as Reads<S>;
}

export interface CallOptions {
  /**
   * Ends the wait, not the request. The promise rejects with the signal's reason if nothing can
   * have changed, and else with `OutcomeUnknown`, whose `cause` is that reason.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a request that may take effect from the moment when it begins. */
function runChange<A>(request: Task<A>, options?: CallOptions): Promise<A> {
  return promiseOf(request, options?.signal, abortedChange);
}

function abortedChange(cause: unknown): OutcomeUnknown {
  const message = `the request was aborted, but may still take effect: ${messageOf(cause)}`;
  return Object.assign(new OutcomeUnknown({ message }), { cause });
}

/** Values for `for await`. To leave the loop ends them, as do `return` and `await using`. */
export interface AsyncEvents<A> extends AsyncIterableIterator<A, undefined>, AsyncDisposable {
  return(): Promise<IteratorResult<A, undefined>>;
}

function iterableOf<S, R, A>(
  events: Subscription<S, R>,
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
