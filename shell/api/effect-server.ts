/** A running server for programs that use Effect, around the plain one. */
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Stream from "effect/Stream";
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import type { RequestError, Stopped } from "../base/errors.ts";
import type { AppliedEvent, SubscribeOptions } from "../base/events.ts";
import type { Counters, Status } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import { mapped } from "../base/task.ts";
import { successorOf } from "../driver/successors.ts";
import type { MemberCalls, MemberOptions, MembersWanted } from "../interfaces/membership.ts";
import type { Subscription } from "../machine/subscriptions.ts";
import { assertSubscribeOptions } from "../machine/subscriptions.ts";
import type { PlainServer } from "../server/plain-server.ts";
import { copyOfPart, soundState } from "../server/plain-server.ts";
import { TRANSFER_MS } from "../server/step-down.ts";

/** A running server with a state machine of states `S` and responses `R`. */
export interface Server<S, R> {
  readonly id: ServerId;
  /** Returns the machine's response once the command is committed and applied. */
  readonly propose: (command: string) => Effect.Effect<R, RequestError>;
  /**
   * The machine's state. It includes every command that was answered before this call (ReadIndex,
   * §6.4).
   */
  readonly read: Effect.Effect<S, RequestError>;
  /** The machine's state on this server, which may be old. */
  readonly stale: Effect.Effect<S>;
  /**
   * The commands that this server applies from the moment when the stream is run, in the order of
   * the log. It ends when the server is shut down, and fails if the server stops by itself.
   */
  readonly subscribe: (options?: SubscribeOptions) => Stream.Stream<AppliedEvent<S, R>, Stopped>;
  /** Changes the members. Completes when the new configuration is committed (§4.3). */
  readonly changeMembers: (members: MembersWanted) => Effect.Effect<void, RequestError>;
  /** Transfers leadership to `to`. Completes when this server follows it (§3.10). */
  readonly transfer: (to: ServerId) => Effect.Effect<void, RequestError>;
  /** Stores a snapshot now, and compacts the log up to it, both durably (§5.1). */
  readonly takeSnapshot: Effect.Effect<Snapshot, RequestError>;
  readonly status: Effect.Effect<Status>;
  readonly counters: Effect.Effect<Counters>;
  /** Completes with the reason when the server has stopped. */
  readonly failed: Effect.Effect<Stopped>;
}

/** Reads that give a copy of what `part` returns. If `part` throws, that is a defect. */
export interface PartialReads<S> {
  /** Calls `part` with the state that `read` would give, before any later command changes it. */
  readonly readWith: <V>(part: (state: S) => V) => Effect.Effect<V, RequestError>;
  /** Calls `part` with the state that `stale` would give. */
  readonly staleWith: <V>(part: (state: S) => V) => Effect.Effect<V>;
}

/** What a membership call gives in Effect. */
export type MemberChange = Effect.Effect<void, RequestError>;

/** The calls that change members. They return `A`, and take the options `O`. */
export interface Membership<A = MemberChange, O = MemberOptions> extends MemberCalls<A, O> {}

/** Proposes commands that take effect at most once, however often they must be sent. */
export interface Session<R> {
  /**
   * Returns the machine's response, at any server. It sends the command again across changes of
   * leader, for 20 election timeouts and at least 15 seconds. After an attempt in doubt it fails
   * only with `MachineFailed` or `OutcomeUnknown`. Concurrent calls take effect in any order.
   */
  readonly propose: (command: string) => Effect.Effect<R, RequestError>;
}

/** What `makeServer` and `serverLayer` give. A mock of `Server` needs none of these members. */
export interface RunningServer<S, R> extends Server<S, R>, PartialReads<S>, Membership {
  /** For exactly-once commands. It costs nothing, and needs no closing. */
  readonly session: () => Session<R>;
  /** The status and the counters, also the transport's, in the text format of Prometheus. */
  readonly metrics: Effect.Effect<string>;
}

/** Runs `task`. An interruption cancels it. */
export function effectOf<A, E>(task: Task<A, E>): Effect.Effect<A, E> {
  return Effect.callback((resume) => {
    const cancel = task((result) =>
      resume("error" in result ? Effect.fail(result.error) : Effect.succeed(result.value)),
    );
    return cancel && Effect.sync(cancel);
  });
}

export function withEffects<S, R>(server: PlainServer<S, R>): RunningServer<S, R> {
  const session = { propose: (command: string) => effectOf(server.proposeInSession(command)) };
  const readWith = <V>(part: (state: S) => V): Effect.Effect<V, RequestError> => {
    // It runs inside the driver's answer. By the time a fiber went on, commands may have run.
    const use = (state: S) => Effect.runSyncExit(Effect.sync(() => copyOfPart(state, part)));
    return Effect.flatten(effectOf(mapped(server.read, use)));
  };
  return {
    id: server.id,
    propose: (command) => effectOf(server.propose(command)),
    session: () => session,
    read: effectOf(server.read),
    readWith,
    stale: Effect.sync(() => soundState(server)),
    staleWith: (part) => Effect.sync(() => copyOfPart(soundState(server), part)),
    subscribe: (options) => streamOf(server, options),
    changeMembers: (wanted) => effectOf(server.changeMembers(wanted)),
    transfer: (to) => effectOf(server.transfer(to)),
    takeSnapshot: effectOf(server.takeSnapshot),
    addMember: (...it) => effectOf(server.addMember(...it)),
    promoteMember: (...it) => effectOf(server.promoteMember(...it)),
    removeMember: (...it) => effectOf(server.removeMember(...it)),
    replaceMember: (...it) => effectOf(server.replaceMember(...it)),
    moveMember: (...it) => effectOf(server.moveMember(...it)),
    setPeers: server.setPeers,
    status: Effect.sync(server.status),
    counters: Effect.sync(server.counters),
    metrics: Effect.sync(server.metrics),
    failed: Effect.promise(() => server.failed),
  };
}

/** A subscription that begins when the stream is run, and ends with it. */
function streamOf<S, R>(
  server: PlainServer<S, R>,
  options: SubscribeOptions = {},
): Stream.Stream<AppliedEvent<S, R>, Stopped> {
  assertSubscribeOptions(options);
  const opened = Effect.acquireRelease(
    Effect.sync(() => server.subscribe(options)),
    (subscription) => Effect.sync(() => subscription.close()),
  );
  const pull = (subscription: Subscription<S, R>) =>
    Effect.flatMap(
      Effect.tryPromise({ try: () => subscription.next(), catch: (it) => it as Stopped }),
      (event) => (event === null ? Cause.done() : Effect.succeed([event] as const)),
    );
  return Stream.scoped(Stream.fromPull(Effect.map(opened, pull)));
}

/**
 * Transfers leadership to the best other voter, if this server leads and there is one. Ends when
 * that server leads, when it is certain that it does not, or after two seconds. Never fails.
 */
export function transferLeadership<S, R>(server: Server<S, R>): Effect.Effect<void> {
  return Effect.gen(function* () {
    const successor = successorOf(yield* server.status);
    if (successor !== null) yield* server.transfer(successor);
  }).pipe(Effect.timeoutOption(TRANSFER_MS), Effect.ignore);
}
