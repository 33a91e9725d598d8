/** Where the bytes of an incoming snapshot go: into memory, or as a stream to the server. */
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import type { InstallSnapshotRequest } from "../../kernel/index.ts";
import type { Receiver, TransportError } from "../interfaces/services.ts";
import { ChunkQueue } from "./chunk-queue.ts";

/** Bytes that may wait for the disk. */
const BUFFERED = 1 << 22;

export interface SnapshotSink {
  /** Returns false if it is full. Then it calls `onRoom` when it takes more. */
  readonly write: (body: Uint8Array, at: number, onRoom: () => void) => boolean;
  /** All bytes have come, and match their checksum. Completes when the snapshot is stored. */
  readonly end: (message: InstallSnapshotRequest) => Effect.Effect<void, TransportError>;
  readonly discard: () => void;
}

/** Null if there is not enough memory. */
export function memorySink(receiver: Receiver, bytes: number): SnapshotSink | null {
  let data: Buffer;
  try {
    // Not zeroed: all of it is written before use.
    data = Buffer.allocUnsafeSlow(bytes);
  } catch {
    return null;
  }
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
export function streamSink(
  receive: (chunks: AsyncIterable<Uint8Array>) => Effect.Effect<void, TransportError>,
  fork: (effect: Effect.Effect<void>) => void,
  onRefusal: (reason: string) => void,
): SnapshotSink {
  const queue = new ChunkQueue(BUFFERED);
  const stored = Deferred.makeUnsafe<void, TransportError>();
  let isOpen = true;
  // In a later turn, when the transfer has its connection.
  const received = Effect.tapError(receive(queue.read()), ({ message }) =>
    Effect.sync(() => setImmediate(() => isOpen && onRefusal(message))),
  );
  fork(Effect.asVoid(Deferred.into(received, stored)));
  return {
    write: (body, _, onRoom) => queue.write(Buffer.from(body), onRoom),
    end: () => {
      isOpen = false;
      queue.end();
      return Deferred.await(stored);
    },
    discard: () => {
      isOpen = false;
      queue.fail(new Error("the transfer has ended before its last byte"));
    },
  };
}
