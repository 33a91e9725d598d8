/** Takes a leader's snapshot from the link. It is checked and stored before the kernel sees it. */

import type { InstallSnapshotRequest, Snapshot } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/state-machine.ts";
import type { Diagnosis } from "../base/codes.ts";
import { messageOf } from "../base/error-message.ts";
import { TransportError } from "../base/errors.ts";
import type { Lifetime } from "../base/lifetime.ts";
import type { LogFunction } from "../base/log.ts";
import { throttled } from "../base/log.ts";
import { chunksOfBytes, sourceOfBytes } from "../base/snapshot-source.ts";
import type { Receiver } from "../interfaces/link.ts";
import type { Store } from "../interfaces/store.ts";
import type { Restored } from "../machine/apply-entry.ts";
import type { SnapshotSize } from "../memory/snapshot-size.ts";
import type { Permissions } from "../participation/participation.ts";
import { diagnose } from "../storage/errors.ts";
import { restorerOf } from "./snapshot-contents.ts";
import type { SnapshotInput, Snapshots } from "./snapshot-scheduler.ts";

/** A leader's snapshot is stored. The machine has not seen it yet. */
export interface ReceivedSnapshot<S> {
  readonly kind: "snapshot-received";
  readonly message: InstallSnapshotRequest;
  /** Null for a machine on disk, which installs the stored file itself. */
  readonly restoring: Restoring<S> | null;
  readonly bytes?: number;
}

/** How a machine in memory gets the state of a leader's snapshot. */
export interface Restoring<S> {
  /** Calls the machine's `restore`. The driver does so only if the server will use the result. */
  readonly restore: () => Restored<S>;
  /** Called when the driver has dealt with the snapshot, with what `restore` threw, if it did. */
  readonly done: (thrown?: { readonly error: unknown }) => void;
}

export interface ReceivingHost<S, R> {
  readonly lifetime: Lifetime;
  readonly machine: StateMachine<S, R>;
  readonly store: Pick<Store, "saveSnapshot">;
  readonly snapshots: Pick<Snapshots, "arriving">;
  readonly snapshotSize: Pick<SnapshotSize, "note">;
  readonly permissions: Pick<Permissions, "may" | "is">;
  readonly isFromStranger: (message: InstallSnapshotRequest) => boolean;
  /** Stores the snapshot of a machine on disk, and gives its size. Null for one in memory. */
  readonly storeImage:
    | ((snapshot: Snapshot, chunks: AsyncIterable<Uint8Array>, bytes: number) => Promise<number>)
    | null;
  readonly offer: (input: SnapshotInput | ReceivedSnapshot<S>) => void;
  readonly log: LogFunction;
}

export class SnapshotReceiving<S, R> {
  readonly receiveSnapshotStream: Receiver["receiveSnapshotStream"] = null;
  readonly #host: ReceivingHost<S, R>;
  readonly #logRarely: ReturnType<typeof throttled>;

  constructor(host: ReceivingHost<S, R>) {
    const { storeImage, lifetime } = host;
    this.#host = host;
    this.#logRarely = throttled(host.log);
    if (storeImage === null) return;
    this.receiveSnapshotStream = async (message, chunks, bytes) => {
      this.#admit(message);
      const save = (): Promise<number> =>
        storeImage(message.snapshot, chunks, bytes).catch((error) => {
          throw this.#unrestorable(message, diagnose(error));
        });
      await lifetime.track(this.#handOver(message, null, save));
    };
  }

  readonly receiveSnapshot: Receiver["receiveSnapshot"] = async (message, data) => {
    if (this.receiveSnapshotStream)
      return this.receiveSnapshotStream(message, sourceOfBytes(data).read(0), data.length);
    const { machine, store, snapshotSize, lifetime } = this.#host;
    this.#admit(message);
    snapshotSize.note(data.length);
    const refusal = (error: unknown): TransportError =>
      this.#unrestorable(message, { code: "wrong-machine", message: messageOf(error) });
    let restore: Restoring<S>["restore"];
    try {
      restore = restorerOf(machine, message.snapshot, data);
    } catch (error) {
      throw refusal(error);
    }
    const save = (): Promise<number> =>
      store.saveSnapshot(message.snapshot, chunksOfBytes(data), lifetime.signal).then(
        () => data.length,
        (error) => Promise.reject(new TransportError(diagnose(error))),
      );
    // The leader must hear whether `restore` threw, and must not give up while it runs.
    const outcome = Promise.withResolvers<Parameters<Restoring<S>["done"]>[0]>();
    await lifetime.track(this.#handOver(message, { restore, done: outcome.resolve }, save));
    const thrown = await outcome.promise;
    if (thrown) throw refusal(thrown.error);
  };

  /** Throws unless this server takes a snapshot from that sender. */
  #admit(message: InstallSnapshotRequest): void {
    const { permissions, isFromStranger } = this.#host;
    if (!permissions.may("receive")) {
      const why = permissions.is("blank") ? "it belongs to no cluster yet" : "it takes no part";
      throw new TransportError({ message: why });
    }
    if (!isFromStranger(message)) return;
    const why = `${message.from} is not a member, as far as this server knows`;
    throw new TransportError({ message: why });
  }

  /** The driver learns of a snapshot before it is stored, or it might delete the file as unused. */
  async #handOver(
    message: InstallSnapshotRequest,
    restoring: Restoring<S> | null,
    /** Stores the snapshot, and gives its size. */
    save: () => Promise<number>,
  ): Promise<void> {
    const { snapshots, offer } = this.#host;
    const { snapshot } = message;
    snapshots.arriving(snapshot);
    try {
      offer({ kind: "snapshot-received", message, restoring, bytes: await save() });
    } catch (error) {
      offer({ kind: "snapshot-dropped", snapshot });
      throw error;
    }
  }

  /** The leader sends the same snapshot again and again, so only an operator can help. */
  #unrestorable({ from, snapshot }: InstallSnapshotRequest, why: Diagnosis): TransportError {
    const { message, code } = why;
    const { lastIndex } = snapshot;
    const what = `cannot restore the snapshot of ${from} up to entry ${lastIndex}`;
    const text = `${what}, and cannot catch up without it: ${message}`;
    if (!this.#host.lifetime.signal.aborted)
      this.#logRarely(from, "error", "snapshot", text, { from, lastIndex, code });
    if (code === "wrong-machine")
      this.#host.offer({ kind: "snapshot-refused", snapshot, why: { message: text, code } });
    return new TransportError({ message, code });
  }
}
