/**
 * Receives snapshots (Figure 5.3), in chunks on connections of their own. If a connection breaks,
 * the bytes so far are kept for a while, and the sender continues from there.
 */

import { createHash, type Hash } from "node:crypto";
import type { Socket } from "node:net";
import * as Result from "effect/Result";
import type { InstallSnapshotRequest, ServerId } from "../../kernel/index.ts";
import { messageOf, unlessThrows } from "../base/error-message.ts";
import { LogThrottle } from "../base/log.ts";
import type { Receiver } from "../interfaces/link.ts";
import { decoderOf, encode } from "./codec.ts";
import { FRAME, frame } from "./frames.ts";
import type { MessageFilter } from "./inbound.ts";
import { type ConnectionHandler, type FrameHandler, refusalFrame, refuse } from "./inbound.ts";
import { type SnapshotHeader, SnapshotHeaderSchema } from "./schema.ts";
import type { Settings } from "./settings.ts";

const readHeader = decoderOf(SnapshotHeaderSchema);
/** How long an incomplete snapshot is kept, as a multiple of `stallMs`. */
const KEPT_STALLS = 6;

interface Partial {
  readonly key: string;
  readonly sink: SnapshotSink;
  /** Refuses on the connection that continues the transfer. */
  refuse: (reason: string) => void;
  readonly hash: Hash;
  received: number;
  /** Discards it. The timer runs while no connection continues the transfer. */
  timer?: NodeJS.Timeout;
}

export class SnapshotReceiver {
  private readonly settings: Settings;
  private readonly filter: MessageFilter;
  private readonly receiver: Receiver;
  /** At most one of each peer, so that memory is bounded. */
  private readonly partials = new Map<ServerId, Partial>();
  private readonly throttle = new LogThrottle();
  /** The server has stopped, so nothing may be written to its directory any more. */
  private isClosed = false;

  constructor(settings: Settings, filter: MessageFilter, receiver: Receiver) {
    this.settings = settings;
    this.filter = filter;
    this.receiver = receiver;
  }

  close(): void {
    this.isClosed = true;
    for (const peer of [...this.partials.keys()]) this.forget(peer);
  }

  readonly handler: ConnectionHandler = (peer, socket, reader) => {
    const { limits, counts } = this.settings;
    reader.maxBody = Math.max(limits.maxFrameBytes, limits.snapshotChunkBytes);
    socket.setTimeout(limits.stallMs, () => {
      counts.add("stalled");
      socket.destroy();
    });
    let take: FrameHandler | null = null;
    const refused = (kind: string, reason: string): false => {
      counts.add(`refused_${kind}`);
      return refuse(socket, reason);
    };
    const tooLarge = (reason: string): false => {
      if (this.throttle.missed(peer, performance.now()) !== null) {
        const text = `refuses a snapshot of ${peer} that is too large: ${reason}`;
        this.settings.log("error", "snapshot", text, { from: peer });
      }
      return refused("snapshot_size", reason);
    };
    return (type, body) => {
      if (take !== null) return take(type, body);
      const read =
        type === FRAME.snapshotHeader
          ? readHeader(body)
          : Result.fail("the first frame is not a header");
      if (Result.isFailure(read)) return refused("malformed", read.failure);
      const { bytes } = read.success;
      const message = this.filter.admit(read.success.message, peer);
      if (typeof message === "string") return refused(message, `the message: ${message}`);
      if (message.kind !== "install-snapshot-request") {
        return refused("malformed", `${message.kind} brings no snapshot`);
      }
      if (bytes > limits.maxSnapshotBytes && !this.receiver.receiveSnapshotStream) {
        return tooLarge(`${bytes} bytes, at most ${limits.maxSnapshotBytes}`);
      }
      const header = { ...read.success, message };
      const partial = this.partialOf(peer, header);
      if (partial === null) return tooLarge(`${bytes} bytes: no memory for them`);
      take = this.taking(peer, socket, header, partial, refused);
      return true;
    };
  };

  /** Tells the sender how much of the snapshot is here, and takes the rest. */
  private taking(
    peer: ServerId,
    socket: Socket,
    header: SnapshotHeader,
    partial: Partial,
    refused: (kind: string, reason: string) => false,
  ): FrameHandler {
    socket.on("close", () => this.keepForAWhile(peer, partial));
    socket.write(frame(FRAME.snapshotOffset, encode({ offset: partial.received })));
    // The sender closes. With unread chunks, a close here would be a reset that loses the reason.
    let isRefused = false;
    partial.refuse = (reason) => {
      isRefused = true;
      this.settings.counts.add("refused_snapshot");
      socket.end(refusalFrame(reason));
      socket.resume();
    };
    const onRoom = (): void => void socket.resume();
    const finish = (): boolean => {
      this.partials.delete(peer);
      if (partial.hash.digest("hex") !== header.sha256) {
        partial.sink.discard();
        return refused("checksum", "the bytes do not match their checksum");
      }
      socket.setTimeout(0).resume();
      this.store(socket, header, partial.sink);
      return true;
    };
    if (partial.received === header.bytes) finish();
    return (type, body) => {
      if (type !== FRAME.snapshotChunk || partial.received + body.length > header.bytes) {
        return refused("malformed", `a frame of type ${type} and ${body.length} bytes`);
      }
      if (body.length === 0) return refused("malformed", "an empty chunk");
      if (isRefused) {
        partial.received += body.length;
        return true;
      }
      if (this.partials.get(peer) !== partial) return refused("snapshot", "another one has begun");
      if (!partial.sink.write(body, partial.received, onRoom)) socket.pause();
      partial.hash.update(body);
      partial.received += body.length;
      return partial.received < header.bytes || finish();
    };
  }

  private store(socket: Socket, header: SnapshotHeader, sink: SnapshotSink): void {
    const { counts } = this.settings;
    const onStored = (): void => {
      counts.add("snapshots_received");
      // The receiver has taken the message, so the sender passed the non-member filter.
      this.settings.peerRegistry.remove(header.removed);
      socket.end(frame(FRAME.snapshotStored), () => socket.destroy());
    };
    const onRefused = (error: unknown): void => {
      counts.add("refused_snapshot");
      refuse(socket, messageOf(error));
    };
    sink
      .end(header.message)
      .then(() => this.isClosed || onStored())
      .catch(onRefused);
  }

  /** The incomplete snapshot; null if there is no memory. Another one of this peer is forgotten. */
  private partialOf(peer: ServerId, header: SnapshotHeader): Partial | null {
    const { lastIndex, lastTerm } = header.message.snapshot;
    // A stream is bound to the message with which it began.
    const term = this.receiver.receiveSnapshotStream ? header.message.term : 0;
    const key = `${term} ${lastIndex} ${lastTerm} ${header.bytes} ${header.sha256}`;
    const found = this.partials.get(peer);
    clearTimeout(found?.timer);
    if (found?.key === key) {
      this.settings.counts.add("snapshots_resumed");
      return found;
    }
    this.forget(peer);
    const { receiveSnapshotStream: receive } = this.receiver;
    const onRefusal = (reason: string): void => {
      if (this.partials.get(peer) === partial) this.forget(peer);
      partial.refuse(reason);
    };
    const sink = receive
      ? streamSink((chunks) => receive(header.message, chunks, header.bytes), onRefusal)
      : memorySink(this.receiver, header.bytes);
    if (sink === null) return null;
    const hash = createHash("sha256");
    const partial: Partial = { key, sink, hash, received: 0, refuse: () => {} };
    this.partials.set(peer, partial);
    return partial;
  }

  private keepForAWhile(peer: ServerId, partial: Partial): void {
    if (this.partials.get(peer) !== partial) return;
    clearTimeout(partial.timer);
    const { limits, counts } = this.settings;
    partial.timer = setTimeout(() => {
      counts.add("snapshots_forgotten");
      this.forget(peer);
    }, limits.stallMs * KEPT_STALLS);
  }

  private forget(peer: ServerId): void {
    clearTimeout(this.partials.get(peer)?.timer);
    this.partials.get(peer)?.sink.discard();
    this.partials.delete(peer);
  }
}

/** Bytes that may wait for the disk. */
const BUFFERED = 1 << 22;

interface SnapshotSink {
  /** Returns false if it is full. Then it calls `onRoom` when it takes more. */
  readonly write: (body: Uint8Array, at: number, onRoom: () => void) => boolean;
  /** All bytes have come, and match their checksum. Completes when the snapshot is stored. */
  readonly end: (message: InstallSnapshotRequest) => Promise<void>;
  readonly discard: () => void;
}

/** Null if there is not enough memory. */
function memorySink(receiver: Receiver, bytes: number): SnapshotSink | null {
  // Not zeroed: all of it is written before use.
  const data = unlessThrows(() => Buffer.allocUnsafeSlow(bytes));
  if (data === undefined) return null;
  return {
    write: (body, at) => {
      data.set(body, at);
      return true;
    },
    end: (message) => receiver.receiveSnapshot(message, data),
    discard: () => {},
  };
}

/** `onRefusal` is called if `receive` fails before it has got all bytes. */
function streamSink(
  receive: (chunks: AsyncIterable<Uint8Array>) => Promise<void>,
  onRefusal: (reason: string) => void,
): SnapshotSink {
  const queue = new ChunkQueue(BUFFERED);
  let isOpen = true;
  const stored = receive(queue.read());
  // In a later turn, when the transfer has its connection.
  stored.catch((error) => setImmediate(() => isOpen && onRefusal(messageOf(error))));
  return {
    write: (body, _, onRoom) => queue.write(Buffer.from(body), onRoom),
    end: () => {
      isOpen = false;
      queue.end();
      return stored;
    },
    discard: () => {
      isOpen = false;
      queue.fail(new Error("the transfer has ended before its last byte"));
    },
  };
}

/** Bytes on their way from one writer, which can pause, to one reader, which can be slow. */
export class ChunkQueue {
  readonly #capacity: number;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #hasEnded = false;
  #failure: Error | null = null;
  #wakeReader: (() => void) | null = null;
  #onRoom: (() => void) | null = null;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Returns false if the queue is full now. Then it calls `onRoom` when it takes more. */
  write(chunk: Uint8Array, onRoom: () => void): boolean {
    if (this.#failure !== null) return false;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    this.#wakeReader?.();
    if (this.#bytes < this.#capacity) return true;
    this.#onRoom = onRoom;
    return false;
  }

  /** The reader gets the remaining chunks, and then the end. */
  end(): void {
    this.#hasEnded = true;
    this.#wakeReader?.();
  }

  /** The reader gets `failure` in the place of the remaining chunks. */
  fail(failure: Error): void {
    this.#failure = failure;
    this.#chunks = [];
    this.#wakeReader?.();
  }

  async *read(): AsyncGenerator<Uint8Array> {
    for (;;) {
      if (this.#failure !== null) throw this.#failure;
      const chunk = this.#chunks.shift();
      if (chunk === undefined) {
        if (this.#hasEnded) return;
        await new Promise<void>((resolve) => {
          this.#wakeReader = resolve;
        });
        continue;
      }
      this.#bytes -= chunk.length;
      const onRoom = this.#bytes < this.#capacity ? this.#onRoom : null;
      if (onRoom !== null) this.#onRoom = null;
      onRoom?.();
      yield chunk;
    }
  }
}
