/** The driver's `Host` on a `Storage` and a `Transport`. Each I/O operation runs in a fiber. */

import * as Effect from "effect/Effect";
import { type InstallSnapshotRequest, transferOf } from "../../kernel/index.ts";
import type { Host } from "../driver/host.ts";
import { copyOf, copyOfMessage, copyOfWrite } from "../interfaces/copies.ts";
import { memberOf } from "../interfaces/deprecated-members.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type LogFunction, LogThrottle } from "../interfaces/log.ts";
import { type Storage, type Transport, TransportError } from "../interfaces/services.ts";
import { SnapshotEncoder } from "../interfaces/snapshot-chunks.ts";
import { PeerReads } from "./peer-reads.ts";
import type { Runtime } from "./runtime.ts";
import type { StoredHost } from "./stored-host.ts";

/** Followers should write to their disks while the leader writes to its own (thesis §10.2.1). */
const afterSends: Effect.Effect<void> = Effect.promise(() => Promise.resolve());

export function hostOf<S, R>(
  { driver, offer, fork, run, whenStored, stop }: Runtime<S, R>,
  storage: typeof Storage.Service,
  transport: typeof Transport.Service,
  stored: StoredHost<S, R> | null,
  log: LogFunction,
): Host {
  const logFailure = transferFailureLog(log);
  const reads = new PeerReads();
  const sendWhole = (message: InstallSnapshotRequest): Effect.Effect<void, TransportError | null> =>
    reads.track(message.to, storage.readSnapshot(message.snapshot)).pipe(
      // An older snapshot may be deleted by now. The one that the log begins at must be good.
      Effect.tapError((error) =>
        driver().status.snapshotIndex === message.snapshot.lastIndex
          ? stop(`the storage failed: ${error.message}`)
          : Effect.void,
      ),
      Effect.mapError(() => null),
      Effect.flatMap((data) => transport.sendSnapshot(message, data)),
    );
  return {
    log,
    snapshotFiles: storage.snapshotFiles,
    pacing: {
      stopwatch: () => performance.now(),
      nextSlice: () => void setImmediate(() => offer({ kind: "slice" })),
    },
    readSnapshot: (snapshot) => {
      const read = Effect.catch(storage.readSnapshot(copyOf(snapshot)), Effect.succeed);
      whenStored(read, (result) => ({ kind: "snapshot-read", snapshot, result }));
    },
    isReadingFor: (peer) => reads.has(peer),
    quarantine: (why) => run(Effect.ignore(memberOf(storage, "quarantine")?.(why) ?? Effect.void)),
    send: (message) => transport.send(copyOfMessage(message)),
    write: (write) =>
      whenStored(Effect.andThen(afterSends, storage.write(copyOfWrite(write))), () => ({
        kind: "written",
      })),
    saveSnapshot: (snapshot, parts, preamble) => {
      const made = new SnapshotEncoder(parts, preamble);
      // If the machine gives no snapshot, the log stays and nothing is lost.
      const saved = storage
        .saveSnapshot(copyOf(snapshot), made.chunks())
        .pipe(
          Effect.catchCause((cause) =>
            made.failure === null ? Effect.failCause(cause) : Effect.void,
          ),
        );
      whenStored(saved, () => {
        const { failure, bytes } = made;
        if (failure === null) return { kind: "snapshot-saved", snapshot, bytes };
        return { kind: "snapshot-impossible", failure };
      });
    },
    sendSnapshot: (message) =>
      fork(
        (stored?.send(transport, copyOf(message), reads) ?? sendWhole(copyOf(message))).pipe(
          // Unless the kernel hears of the end, it sends this peer nothing more.
          Effect.catchDefect((it) => Effect.fail(new TransportError({ message: messageOf(it) }))),
          Effect.tapError((error) => (error === null ? Effect.void : logFailure(message, error))),
          Effect.tap(() =>
            Effect.sync(() => {
              const { to, snapshot } = message;
              const text = `sent ${to} a snapshot up to entry ${snapshot.lastIndex}`;
              log("info", "snapshot", text, { to, lastIndex: snapshot.lastIndex });
            }),
          ),
          Effect.match({
            onSuccess: () => "snapshot-sent" as const,
            onFailure: () => "snapshot-failed" as const,
          }),
          Effect.map((kind) => offer({ kind: "event", event: { kind, ...transferOf(message) } })),
        ),
      ),
  };
}

/** The kernel retries a failed transfer for ever. This logs each reason once a minute. */
function transferFailureLog(
  log: LogFunction,
): (request: InstallSnapshotRequest, error: TransportError) => Effect.Effect<void> {
  const throttle = new LogThrottle();
  return ({ to, snapshot: { lastIndex } }, { message }) =>
    Effect.sync(() => {
      const kind = `${to} ${message.replace(/\d+/g, "")}`;
      if (throttle.missed(kind, performance.now()) === null) return;
      log("warn", "snapshot", `will try again after a failure: ${message}`, { to, lastIndex });
    });
}
