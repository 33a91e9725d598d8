/** A driver's I/O on a store and a link: what it sends and stores, and what arrives. */

import { unlessThrows } from "../base/error-message.ts";
import type { LogFunction } from "../base/log.ts";
import { SnapshotEncoder } from "../base/snapshot-source.ts";
import type { Driver } from "../driver/driver.ts";
import type { DriverIo, Input } from "../driver/driver-io.ts";
import type { Receiver } from "../interfaces/link.ts";
import { nonMemberReason } from "../members/non-members.ts";
import type { SnapshotSize } from "../memory/snapshot-size.ts";
import { SnapshotReceiving } from "../snapshots/snapshot-receiving.ts";
import type { Transfer } from "../snapshots/snapshot-sending.ts";
import { SnapshotSending, transferOfFile } from "../snapshots/snapshot-sending.ts";
import { storeSnapshot } from "../snapshots/snapshot-storing.ts";
import { asStorageError } from "../storage/errors.ts";
import type { StoredHost } from "../stored-machine/stored-host.ts";
import type { Parts } from "./parts.ts";
import type { Runtime } from "./runtime.ts";

/** What the I/O of one server works with. */
export interface IoHost<S, R> extends Pick<Parts, "store" | "link"> {
  readonly runtime: Runtime<S, R>;
  readonly driver: () => Driver<S, R>;
  /** Null if the machine is in memory. */
  readonly stored: StoredHost<S, R> | null;
  readonly snapshotSize: SnapshotSize;
  readonly log: LogFunction;
}

/** Followers should write to their disks while the leader writes to its own (thesis §10.2.1). */
const sendsDone: Promise<void> = Promise.resolve();

export function driverIoOf<S, R>(host: IoHost<S, R>): DriverIo {
  const { runtime, driver, store, link, stored, snapshotSize, log } = host;
  const { lifetime, offer, whenDone, whenWritten, writes } = runtime;
  const transfer: Transfer = stored
    ? (message, reading) => stored.send(link, message, reading)
    : transferOfFile(store, link, lifetime.signal, ({ lastIndex }, error) => {
        // An older snapshot may be deleted by now. The one that the log begins at must be good.
        if (driver().status.snapshotIndex === lastIndex) runtime.fail(error);
      });
  return {
    ...new SnapshotSending({ lifetime, offer, log }, transfer),
    log,
    snapshotFiles: store.snapshotFiles,
    pacing: {
      stopwatch: () => performance.now(),
      nextSlice: () => void setImmediate(() => offer({ kind: "slice" })),
    },
    lostFile: () => store.lostFile(),
    // The server withdraws in any case.
    quarantine: (why) => unlessThrows(() => store.quarantine(why)),
    send: link.send,
    report: link.report,
    write: (write, isLeader) => {
      const askedAt = performance.now();
      const written = (): Input<S, R> => {
        writes.add((performance.now() - askedAt) / 1000);
        return { kind: "written" };
      };
      const work = isLeader ? sendsDone.then(() => store.write(write)) : store.write(write);
      whenWritten(work, written);
    },
    saveSnapshot: (snapshot, parts, preamble) => {
      const made = new SnapshotEncoder(parts, preamble);
      whenDone(storeSnapshot(store, snapshot, made, snapshotSize, lifetime.signal));
    },
    readSnapshot: (snapshot) => {
      const read = store.readSnapshot(snapshot).catch(asStorageError);
      whenDone(read.then((result) => ({ kind: "snapshot-read", snapshot, result })));
    },
  };
}

/** Queues what peers send. */
export function arrivalsOf<S, R>(
  { runtime, driver, store, stored, snapshotSize, log }: IoHost<S, R>,
  maxArrivals = 10_000,
): Pick<Receiver, "receive" | "hint" | "reported" | "receiveSnapshot" | "receiveSnapshotStream"> {
  const { lifetime, inbox, offer } = runtime;
  const { core, peerRegistry, permissions, machine, snapshots } = driver().parts;
  const arrives = (input: Input<S, R>): boolean =>
    permissions.may("receive") && inbox.offerLossy(input, input.kind, maxArrivals);
  const { receiveSnapshot, receiveSnapshotStream } = new SnapshotReceiving<S, R>({
    lifetime,
    machine,
    store,
    snapshots,
    snapshotSize,
    permissions,
    offer,
    log,
    isFromStranger: (message) => nonMemberReason(core, peerRegistry, message) !== null,
    storeImage: stored && ((...it) => stored.receive(...it)),
  });
  return {
    receive: (event) => arrives({ kind: "event", event }),
    hint: (peer, isUp) => void arrives({ kind: "hint", peer, isUp }),
    reported: (from, report) => void arrives({ kind: "report", from, report }),
    receiveSnapshot,
    receiveSnapshotStream,
  };
}
