/** Sends a stored snapshot to a peer, and tells the kernel how that has ended. */

import type { InstallSnapshotRequest, ServerId, Snapshot } from "../../kernel/index.ts";
import { type Event, transferOf } from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import { StorageError, TransportError } from "../base/errors.ts";
import type { Lifetime } from "../base/lifetime.ts";
import type { LogFunction } from "../base/log.ts";
import { throttled } from "../base/log.ts";
import type { SnapshotSource } from "../base/snapshot-source.ts";
import type { Link } from "../interfaces/link.ts";
import type { Store } from "../interfaces/store.ts";

/** Waits for a read that a transfer needs before it can begin. */
export type Reading = <A>(read: Promise<A>) => Promise<A>;

/** Resolves with false if there is nothing to send yet. Rejects if the transfer fails. */
export type Transfer = (message: InstallSnapshotRequest, reading: Reading) => Promise<boolean>;

export interface SendingHost {
  readonly lifetime: Lifetime;
  readonly offer: (input: { readonly kind: "event"; readonly event: Event }) => void;
  readonly log: LogFunction;
}

export class SnapshotSending {
  /** Why the last snapshot for a peer did not arrive, or was refused there. */
  readonly transferFailures = new Map<ServerId, string>();
  readonly #host: SendingHost;
  readonly #transfer: Transfer;
  readonly #logRarely: ReturnType<typeof throttled>;
  /** Only the latest read for a peer counts: one of an abandoned transfer may still hang. */
  readonly #reads = new Map<ServerId, Promise<unknown>>();

  constructor(host: SendingHost, transfer: Transfer) {
    this.#host = host;
    this.#transfer = transfer;
    this.#logRarely = throttled(host.log);
  }

  /** The link cannot time such a read, because it has not been called yet. */
  readonly isReadingFor = (peer: ServerId): boolean => this.#reads.has(peer);

  readonly sendSnapshot = (message: InstallSnapshotRequest): void =>
    void this.#host.lifetime.track(this.#send(message));

  async #send(message: InstallSnapshotRequest): Promise<void> {
    const { lifetime, offer, log } = this.#host;
    const [{ to }, { lastIndex }] = [message, message.snapshot];
    let isSent = false;
    try {
      isSent = await this.#transfer(message, (read) => this.#reading(to, read));
    } catch (error) {
      if (lifetime.signal.aborted) return;
      const why = messageOf(error);
      const code = error instanceof TransportError ? error.code : undefined;
      this.transferFailures.set(to, why);
      // The kernel retries a failed transfer for ever, so each reason is logged once a minute.
      const kind = `${to} ${why.replace(/\d+/g, "")}`;
      const text = `will try again after a failure: ${why}`;
      this.#logRarely(kind, "warn", "snapshot", text, { to, lastIndex, code });
    }
    if (isSent) {
      this.transferFailures.delete(to);
      const text = `sent ${to} a snapshot up to entry ${lastIndex}`;
      log("info", "snapshot", text, { action: "sent", to, lastIndex });
    }
    // Unless the kernel hears of the end, it sends this peer nothing more.
    const kind = isSent ? "snapshot-sent" : "snapshot-failed";
    offer({ kind: "event", event: { kind, ...transferOf(message) } });
  }

  #reading<A>(peer: ServerId, read: Promise<A>): Promise<A> {
    this.#reads.set(peer, read);
    return read.finally(() => this.#reads.get(peer) === read && this.#reads.delete(peer));
  }
}

/** The transfer for a machine in memory. `onUnreadable` gets each error of the store. */
export function transferOfFile(
  store: Pick<Store, "openSnapshot">,
  link: Pick<Link, "sendSnapshot">,
  signal: AbortSignal,
  onUnreadable: (snapshot: Snapshot, error: StorageError) => void,
): Transfer {
  /** So damage is an error of this store, and not one of a transfer. */
  const readOnce = async (source: SnapshotSource): Promise<void> => {
    for await (const _ of source.read(0)) signal.throwIfAborted();
  };
  return async (message, reading) => {
    try {
      await using source = await reading(store.openSnapshot(message.snapshot));
      await reading(readOnce(source));
      await link.sendSnapshot(message, source, signal);
      return true;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      onUnreadable(message.snapshot, error);
      return false;
    }
  };
}
