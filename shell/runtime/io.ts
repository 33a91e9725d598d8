/** A driver's I/O on a store and a link: what it sends and stores, and what arrives. */

import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type * as Scope from "effect/Scope";
import {
  type Durable,
  type InstallSnapshotRequest,
  type PersistEffect,
  type ServerId,
  type Snapshot,
  transferOf,
} from "../../kernel/index.ts";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import type { StateMachine, StoredMachine, TextMachineOptions } from "../../state-machine/index.ts";
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import type { Driver } from "../driver/driver.ts";
import type { DriverIo, Input, Restoring } from "../driver/driver-io.ts";
import { onStore } from "../interfaces/abortable.ts";
import { messageOf, unlessThrows } from "../interfaces/error-message.ts";
import type { Receiver } from "../interfaces/link.ts";
import { type LogFunction, throttled } from "../interfaces/log.ts";
import { StorageError, TransportError } from "../interfaces/services.ts";
import { chunksOfBytes, SnapshotEncoder, sourceOfBytes } from "../interfaces/snapshot-source.ts";
import type { Store } from "../interfaces/store.ts";
import type { SnapshotSize } from "../metrics/snapshot-size.ts";
import type { Diagnosis } from "../participation/codes.ts";
import { restored, restorerOf } from "../replica/snapshot-contents.ts";
import type { Parts } from "./parts.ts";
import type { Inbox, Runtime } from "./runtime.ts";
import { type Opened, PeerReads, StoredHost } from "./stored-host.ts";

/** Followers should write to their disks while the leader writes to its own (thesis §10.2.1). */
const sendsDone: Promise<void> = Promise.resolve();

function beginWrite<S, R>(
  { whenSettled, writes }: Runtime<S, R>,
  store: Store,
  write: PersistEffect,
  isLeader = false,
): void {
  const askedAt = performance.now();
  const written = (): Input<S, R> => {
    writes.add((performance.now() - askedAt) / 1000);
    return { kind: "written" };
  };
  whenSettled(isLeader ? sendsDone.then(() => store.write(write)) : store.write(write), written);
}

function beginSnapshot<S, R>(
  runtime: Runtime<S, R>,
  store: Store,
  snapshot: Snapshot,
  made: SnapshotEncoder,
): void {
  // If the machine gives no snapshot, the log stays and nothing is lost.
  const saved = onStore((signal) => store.saveSnapshot(snapshot, made.chunks(), signal)).pipe(
    Effect.catchCause((cause) => (made.failure === null ? Effect.failCause(cause) : Effect.void)),
  );
  runtime.whenStored(saved, () => {
    const { failure, bytes } = made;
    if (failure !== null) return { kind: "snapshot-impossible", failure };
    runtime.snapshotSize.note(bytes);
    return { kind: "snapshot-saved", snapshot, bytes };
  });
}

/** Reads the file once, so that damage is an error of this store, and not one of a transfer. */
const openChecked = Effect.fnUntraced(function* (store: Store, snapshot: Snapshot) {
  const source = yield* Effect.acquireRelease(
    onStore(() => store.openSnapshot(snapshot)),
    (it) => Effect.promise(async () => it[Symbol.asyncDispose]()),
  );
  yield* onStore(async (signal) => {
    for await (const _ of source.read(0)) signal.throwIfAborted();
  });
  return source;
});

/** Each I/O operation runs in a fiber, but for a write to the log. */
export function driverIoOf<S, R>(
  runtime: Runtime<S, R>,
  { store, link }: Parts,
  stored: StoredHost<S, R> | null,
  log: LogFunction,
): DriverIo {
  const { driver, offer, fork, whenStored, fail } = runtime;
  const logRarely = throttled(log);
  const reads = new PeerReads();
  const transferFailures = new Map<ServerId, string>();
  const sendFile = Effect.fnUntraced(function* (message: InstallSnapshotRequest) {
    const source = yield* reads.track(message.to, openChecked(store, message.snapshot)).pipe(
      // An older snapshot may be deleted by now. The one that the log begins at must be good.
      Effect.tapError((error) =>
        driver().status.snapshotIndex === message.snapshot.lastIndex ? fail(error) : Effect.void,
      ),
      Effect.mapError(() => null),
    );
    yield* link.sendSnapshot(message, source);
  }, Effect.scoped);
  return {
    log,
    snapshotFiles: store.snapshotFiles,
    pacing: {
      stopwatch: () => performance.now(),
      nextSlice: () => void setImmediate(() => offer({ kind: "slice" })),
    },
    readSnapshot: (snapshot) => {
      const read = Effect.catch(
        onStore(() => store.readSnapshot(snapshot)),
        Effect.succeed,
      );
      whenStored(read, (result) => ({ kind: "snapshot-read", snapshot, result }));
    },
    transferFailures,
    lostFile: () => store.lostFile(),
    isReadingFor: (peer) => reads.has(peer),
    // The server withdraws in any case.
    quarantine: (why) => unlessThrows(() => store.quarantine(why)),
    send: link.send,
    report: link.report,
    write: (write, isLeader) => beginWrite(runtime, store, write, isLeader),
    saveSnapshot: (snapshot, parts, preamble) =>
      beginSnapshot(runtime, store, snapshot, new SnapshotEncoder(parts, preamble)),
    sendSnapshot: (message) => {
      const sent = stored?.send(link, message, reads) ?? sendFile(message);
      const ended = (error: TransportError | null | "sent"): void => {
        const [{ to }, { lastIndex }] = [message, message.snapshot];
        if (error === "sent") {
          transferFailures.delete(to);
          const text = `sent ${to} a snapshot up to entry ${lastIndex}`;
          log("info", "snapshot", text, { action: "sent", to, lastIndex });
        } else if (error !== null) {
          transferFailures.set(to, error.message);
          // The kernel retries a failed transfer for ever, so each reason is logged once a minute.
          const kind = `${to} ${error.message.replace(/\d+/g, "")}`;
          const text = `will try again after a failure: ${error.message}`;
          logRarely(kind, "warn", "snapshot", text, { to, lastIndex, code: error.code });
        }
        const kind = error === "sent" ? "snapshot-sent" : "snapshot-failed";
        offer({ kind: "event", event: { kind, ...transferOf(message) } });
      };
      // Unless the kernel hears of the end, it sends this peer nothing more.
      const failure = (it: unknown) => Effect.fail(new TransportError({ message: messageOf(it) }));
      const outcome = Effect.catchDefect(sent, failure);
      fork(Effect.match(outcome, { onSuccess: () => ended("sent"), onFailure: ended }));
    },
  };
}

/** Queues inbound messages. A snapshot is checked and stored before the kernel sees it. */
export function receiverOf<S, R>(
  store: Store,
  runtime: Runtime<S, R>,
  options: { readonly stateMachine: StateMachine<S, R>; readonly maxArrivals?: number },
  stored: StoredHost<S, R> | null,
  log: LogFunction,
): Pick<Receiver, "receive" | "hint" | "reported" | "receiveSnapshot" | "receiveSnapshotStream"> {
  const { stateMachine: machine, maxArrivals = 10_000 } = options;
  const [driver, inbox] = [runtime.driver(), runtime.inbox];
  const { permissions } = driver;
  const arrives = (input: Input<S, R>): boolean =>
    permissions.may("receive") && inbox.offerLossy(input, input.kind, maxArrivals);
  const logRarely = throttled(log);
  /** The leader sends the same snapshot again and again, so only an operator can help. */
  const unrestorable = ({ from, snapshot }: InstallSnapshotRequest, why: Diagnosis) => {
    const { message, code } = why;
    const what = `cannot restore the snapshot of ${from} up to entry ${snapshot.lastIndex}`;
    const text = `${what}, and cannot catch up without it: ${message}`;
    logRarely(from, "error", "snapshot", text, { from, lastIndex: snapshot.lastIndex, code });
    if (code === "wrong-machine")
      inbox.offer({ kind: "snapshot-refused", snapshot, why: { message: text, code } });
    return new TransportError({ message, code });
  };
  const admitted = Effect.fnUntraced(function* (message: InstallSnapshotRequest) {
    if (!permissions.may("receive")) {
      const why = permissions.is("blank") ? "it belongs to no cluster yet" : "it takes no part";
      return yield* new TransportError({ message: why });
    }
    if (driver.nonMemberReason(message) === null) return;
    const error = `${message.from} is not a member, as far as this server knows`;
    return yield* new TransportError({ message: error });
  });
  const receiveStream =
    stored &&
    Effect.fnUntraced(function* (
      message: InstallSnapshotRequest,
      chunks: AsyncIterable<Uint8Array>,
      bytes: number,
    ) {
      yield* admitted(message);
      const saved = stored
        .receive(message.snapshot, chunks, bytes)
        .pipe(Effect.mapError((error) => unrestorable(message, error)));
      yield* handOver(driver, inbox, message, null, saved);
    });
  return {
    receive: (event) => arrives({ kind: "event", event }),
    hint: (peer, isUp) => void arrives({ kind: "hint", peer, isUp }),
    reported: (from, report) => void arrives({ kind: "report", from, report }),
    receiveSnapshotStream: receiveStream,
    receiveSnapshot: Effect.fnUntraced(function* (message, data) {
      if (receiveStream)
        return yield* receiveStream(message, sourceOfBytes(data).read(0), data.length);
      yield* admitted(message);
      runtime.snapshotSize.note(data.length);
      const refusal = (error: unknown): TransportError =>
        unrestorable(message, { code: "wrong-machine", message: messageOf(error) });
      const restore = yield* Effect.try({
        try: () => restorerOf(machine, message.snapshot, data),
        catch: refusal,
      });
      const saved = onStore((signal) =>
        store.saveSnapshot(message.snapshot, chunksOfBytes(data), signal),
      ).pipe(
        Effect.as(data.length),
        Effect.mapError(({ message, code }) => new TransportError({ message, code })),
      );
      // The leader must hear whether `restore` threw, and must not give up while it runs.
      const outcome = yield* Deferred.make<void, TransportError>();
      const done: Restoring<S>["done"] = (thrown) =>
        void Deferred.doneUnsafe(outcome, thrown ? Exit.fail(refusal(thrown.error)) : Exit.void);
      yield* handOver(driver, inbox, message, { restore, done }, saved);
      yield* Deferred.await(outcome);
    }),
  };
}

/** The driver learns of a snapshot before it is stored, or it might delete the file as unused. */
function handOver<S, R>(
  driver: Driver<S, R>,
  inbox: Inbox<Input<S, R>>,
  message: InstallSnapshotRequest,
  restoring: Restoring<S> | null,
  /** Stores the snapshot, and gives its size. */
  saved: Effect.Effect<number, TransportError>,
): Effect.Effect<number, TransportError> {
  const { snapshot } = message;
  const inputOf = (exit: Exit.Exit<number, TransportError>): Input<S, R> =>
    Exit.isSuccess(exit)
      ? { kind: "snapshot-received", message, restoring, bytes: exit.value }
      : { kind: "snapshot-dropped", snapshot };
  return Effect.acquireUseRelease(
    Effect.sync(() => driver.expectSnapshot(snapshot)),
    () => saved,
    (_, exit) => Effect.sync(() => void inbox.offer(inputOf(exit))),
  );
}

export interface ServerMachine<S, R> {
  /** What the driver applies commands to. */
  readonly machine: StateMachine<S, R>;
  /** Null if it is in memory. */
  readonly stored: StoredHost<S, R> | null;
  /** Calls `makeDurable` before the machine stores anything that depends on `durable`. */
  readonly open: (
    durable: Durable,
    makeDurable: () => void,
  ) => Effect.Effect<Opened<S>, StorageError, Scope.Scope>;
}

/** Brings a server's machine to where its store begins, whether it is in memory or on disk. */
export function serverMachineOf<S, R>(
  id: ServerId,
  given: TextMachineOptions<S, R> | StoredMachine<R, S>,
  store: Store,
  runtime: Runtime<S, R>,
): ServerMachine<S, R> {
  if (!isStoredMachine(given)) {
    const machine = withDefaultSnapshot(given);
    const open = (durable: Durable) => restoring(store, machine, durable, runtime.snapshotSize);
    return { machine, stored: null, open };
  }
  const stored = new StoredHost(given as StoredMachine<R, S>, store, runtime);
  return {
    machine: stored.replica.machine,
    stored,
    open: (...it) => stored.open(store.ownerName(id), ...it),
  };
}

function restoring<S, R>(
  store: Store,
  machine: StateMachine<S, R>,
  { snapshot }: Durable,
  size: SnapshotSize,
): Effect.Effect<Opened<S>, StorageError> {
  if (snapshot.lastIndex === 0) return Effect.succeed({ at: null, data: null, bytes: 0 });
  const read = Effect.tap(
    onStore(() => store.readSnapshot(snapshot)),
    (data) => Effect.sync(() => size.note(data.length)),
  );
  return Effect.flatMap(read, (data) =>
    Effect.try({
      try: () => ({ at: restored(machine, snapshot, data), data, bytes: data.length }),
      catch: (error) => {
        const what = `snapshot ${snapshot.lastIndex} of term ${snapshot.lastTerm}`;
        const advice = "start this server with the state machine that made it";
        const message = `${what}: ${messageOf(error)}; ${advice}`;
        return new StorageError({ code: "wrong-machine", message });
      },
    }),
  );
}
