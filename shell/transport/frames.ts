/**
 * A frame is 4 bytes of length (big-endian, of the rest), a byte for its type, and a body. A
 * connection begins with a preamble: the name of the protocol and its version.
 */
import type { Socket } from "node:net";

/**
 * The version of the protocol. A server refuses connections of another one. Raise it with any
 * change of the kernel's messages: a server refuses messages with a field that it does not know.
 */
export const PROTOCOL_VERSION = 1;

const NAME = "quorate";
/** The first bytes of a connection: the protocol's name and, in the last byte, its version. */
export const PREAMBLE: Buffer = Buffer.from([...Buffer.from(NAME), PROTOCOL_VERSION]);

const LENGTH_BYTES = 4;
/** The bytes of a frame beside its body. */
export const FRAME_OVERHEAD: number = LENGTH_BYTES + 1;

export const FRAME = {
  hello: 1,
  welcome: 2,
  refusal: 3,
  message: 4,
  snapshotHeader: 5,
  snapshotOffset: 6,
  snapshotChunk: 7,
  snapshotStored: 8,
  request: 9,
  answer: 10,
  /** These two go only to a peer whose welcome shows that it knows them. */
  credentials: 11,
  report: 12,
  ping: 13,
  pong: 14,
  /** An AppendEntries as a block. */
  block: 15,
} as const;

export class FrameError extends Error {
  readonly reason: "preamble" | "version" | "frame-size";
  constructor(reason: FrameError["reason"], message: string) {
    super(message);
    this.reason = reason;
  }
}

export function frameHead(type: number, length: number): Buffer {
  const head = Buffer.allocUnsafe(FRAME_OVERHEAD);
  head.writeUInt32BE(length + 1, 0);
  head[LENGTH_BYTES] = type;
  return head;
}

export function frame(type: number, body: Uint8Array = new Uint8Array()): Buffer {
  return Buffer.concat([frameHead(type, body.length), body]);
}

/**
 * Cuts a stream into frames. It holds at most one incomplete frame, and refuses a frame that is too
 * long as soon as it knows the length. `onFrame` returns false to end the reading.
 */
export class FrameReader {
  /** The maximum size of a body. It changes with the expected frame. */
  maxBody: number;
  private readonly onFrame: (type: number, body: Buffer) => boolean;
  private awaitsPreamble: boolean;
  private pieces: Buffer[] = [];
  private held = 0;
  private needed: number;
  private hasEnded = false;

  constructor(
    maxBody: number,
    awaitsPreamble: boolean,
    onFrame: (type: number, body: Buffer) => boolean,
  ) {
    this.maxBody = maxBody;
    this.awaitsPreamble = awaitsPreamble;
    this.onFrame = onFrame;
    this.needed = awaitsPreamble ? PREAMBLE.length : LENGTH_BYTES;
  }

  /** Takes bytes. Throws FrameError if they cannot be a frame, and ignores all later ones. */
  push(piece: Buffer): void {
    if (this.hasEnded) return;
    this.pieces.push(piece);
    this.held += piece.length;
    if (this.held < this.needed) return;
    let bytes = this.pieces.length === 1 ? piece : Buffer.concat(this.pieces, this.held);
    this.pieces = [];
    // It stays so if a frame is wrong, because nobody knows where the next one begins.
    this.hasEnded = true;
    for (;;) {
      this.needed = this.awaitsPreamble ? PREAMBLE.length : this.lengthOf(bytes);
      if (bytes.length < this.needed) break;
      const whole = bytes.subarray(0, this.needed);
      bytes = bytes.subarray(this.needed);
      if (this.awaitsPreamble) checkPreamble(whole);
      else if (!this.onFrame(whole[LENGTH_BYTES] ?? 0, whole.subarray(FRAME_OVERHEAD))) return;
      this.awaitsPreamble = false;
    }
    this.hasEnded = false;
    this.held = bytes.length;
    if (bytes.length > 0) this.pieces.push(bytes);
  }

  /** The length of the first frame in `bytes`, or the length that is needed to know it. */
  private lengthOf(bytes: Buffer): number {
    if (bytes.length < LENGTH_BYTES) return LENGTH_BYTES;
    const length = bytes.readUInt32BE(0);
    if (length < 1) throw new FrameError("frame-size", "a frame without a type");
    if (length - 1 > this.maxBody) {
      throw new FrameError("frame-size", `a frame of ${length} bytes, at most ${this.maxBody}`);
    }
    return LENGTH_BYTES + length;
  }
}

/** Gives `reader` the bytes of `socket`. Returns the function that ends this. */
export function readFrames(
  socket: Socket,
  reader: FrameReader,
  onError: (error: Error) => void = () => socket.destroy(),
): () => void {
  const onData = (piece: Buffer): void => {
    try {
      reader.push(piece);
    } catch (error) {
      onError(error as Error);
    }
  };
  socket.on("data", onData);
  return () => socket.off("data", onData);
}

function checkPreamble(bytes: Buffer): void {
  if (!bytes.subarray(0, -1).equals(PREAMBLE.subarray(0, -1))) {
    throw new FrameError("preamble", `this port speaks the protocol of ${NAME}`);
  }
  const version = bytes.at(-1);
  if (version !== PROTOCOL_VERSION) {
    throw new FrameError("version", `protocol version ${version}, not ${PROTOCOL_VERSION}`);
  }
}
