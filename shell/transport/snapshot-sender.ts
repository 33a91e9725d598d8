/** Sends a snapshot to a peer (Figure 5.3), on a connection of its own, which may break. */

import { createHash } from "node:crypto";
import type { Socket } from "node:net";
import * as Effect from "effect/Effect";
import * as Result from "effect/Result";
import type { InstallSnapshotRequest } from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import { TransportError } from "../base/errors.ts";
import type { SnapshotSource } from "../base/snapshot-source.ts";
import { decoderOf, encode } from "./codec.ts";
import { dial, MAX_HANDSHAKE_BYTES, refusalReason } from "./dial.ts";
import { FRAME, FrameReader, frame, readFrames } from "./frames.ts";
import { type SnapshotHeader, SnapshotOffsetSchema } from "./schema.ts";
import { backoff, type Settings } from "./settings.ts";

const readOffset = decoderOf(SnapshotOffsetSchema);
/** After so many attempts in a row without progress, the transfer fails. */
const MAX_STALLED_ATTEMPTS = 5;
/** How long the receiver may take to store the snapshot, as a multiple of `stallMs`. */
const STORE_STALLS = 6;
/** Chunks that may wait in the socket. */
const CHUNKS_AHEAD = 4;

interface Ended {
  readonly why: string;
  /** The receiver refused the snapshot, so another attempt is useless. */
  readonly isRefused: boolean;
  /** The offset from which the attempt continued; 0 if it did not get so far. */
  readonly offset: number;
}

/**
 * Sends `source` and then `message` to the server at `address`. Completes when the snapshot is
 * stored there. Fails if the server refuses it, or if repeated attempts make no progress.
 */
export const transferSnapshot = Effect.fnUntraced(function* (
  settings: Settings,
  address: string,
  message: InstallSnapshotRequest,
  source: SnapshotSource,
): Effect.fn.Return<void, TransportError> {
  const removed = settings.peerRegistry.removed();
  const header = { message, bytes: source.bytes, sha256: yield* sha256(source), removed };
  let farthest = 0;
  for (let stalled = 1; ; stalled++) {
    const ended = yield* attempt(settings, address, header, source);
    if (ended === null) return settings.counts.add("snapshots_sent");
    if (ended.offset > farthest) {
      farthest = ended.offset;
      stalled = 1;
    }
    if (ended.isRefused || stalled >= MAX_STALLED_ATTEMPTS) {
      settings.counts.add("snapshots_failed");
      return yield* new TransportError({ message: `snapshot to ${message.to}: ${ended.why}` });
    }
    yield* backoff(settings.limits, stalled);
  }
});

function sha256(source: SnapshotSource): Effect.Effect<string, TransportError> {
  return Effect.tryPromise({
    try: async (signal) => {
      const hash = createHash("sha256");
      for await (const chunk of source.read(0)) {
        signal.throwIfAborted();
        hash.update(chunk);
      }
      return hash.digest("hex");
    },
    catch: (error) => new TransportError({ message: messageOf(error) }),
  });
}

function attempt(
  settings: Settings,
  address: string,
  header: SnapshotHeader,
  source: SnapshotSource,
): Effect.Effect<Ended | null> {
  return dial(settings, header.message.to, address, "snapshots").pipe(
    Effect.flatMap((socket) => transfer(settings, socket, header, source)),
    Effect.catch(({ message }) => Effect.succeed({ why: message, isRefused: false, offset: 0 })),
    Effect.scoped,
  );
}

/** One transfer on a new connection. Null means that the receiver has stored the snapshot. */
function transfer(
  settings: Settings,
  socket: Socket,
  header: SnapshotHeader,
  source: SnapshotSource,
): Effect.Effect<Ended | null> {
  const { snapshotChunkBytes, stallMs } = settings.limits;
  return Effect.callback<Ended | null>((resume) => {
    let offset = 0;
    let at: number | null = null;
    const end = (why: string, isRefused: boolean): false => {
      resume(Effect.succeed({ why, isRefused, offset }));
      return false;
    };
    const pump = async (): Promise<void> => {
      let sent = offset;
      for await (const piece of source.read(offset)) {
        for (let from = 0; from < piece.length; from += snapshotChunkBytes) {
          if (socket.destroyed) return;
          const chunk = piece.subarray(from, from + snapshotChunkBytes);
          sent += chunk.length;
          at = sent;
          const flushed = new Promise((done) =>
            socket.write(frame(FRAME.snapshotChunk, chunk), done),
          );
          if (socket.writableLength >= snapshotChunkBytes * CHUNKS_AHEAD) await flushed;
        }
      }
      socket.setTimeout(stallMs * STORE_STALLS);
    };
    const reader = new FrameReader(MAX_HANDSHAKE_BYTES, false, (type, body) => {
      if (type === FRAME.snapshotStored && at === source.bytes) {
        resume(Effect.succeed(null));
        return false;
      }
      if (type === FRAME.refusal) return end(refusalReason(body), true);
      const read = type === FRAME.snapshotOffset ? readOffset(body) : Result.fail("");
      if (at !== null || Result.isFailure(read) || read.success.offset > source.bytes) {
        return end(`an unexpected frame of type ${type}`, false);
      }
      offset = read.success.offset;
      at = offset;
      pump().catch((error: unknown) => end(messageOf(error), true));
      return true;
    });
    readFrames(socket, reader, ({ message }) => end(message, false));
    socket.on("close", () => end("the connection broke", false));
    socket.setTimeout(stallMs, () => end("the receiver takes no more", false));
    socket.write(frame(FRAME.snapshotHeader, encode(header)));
    if (socket.destroyed) end("the connection broke", false);
  });
}
