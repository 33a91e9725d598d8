/**
 * A closed-loop load of unary gRPC calls, written as HTTP/2 frames (RFC 9113). The load shares the
 * processors with the servers. So it must be as cheap as `wrk`, and `node:http2` is not.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { Point, Run } from "./load.ts";
import type { GrpcCall } from "./system.ts";

const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, window: 8 } as const;
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const;
const HEAD = 9;
/** Also the window of each stream, so no request may be larger. */
const FIRST_WINDOW = 65_535;
const MAX_FRAME = 16_384;
/** A call that takes longer counts as an error, as with `wrk`. */
const TIMEOUT_MS = 10_000;

function frame(type: number, flags: number, stream: number, body: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(HEAD + body.length);
  bytes.writeUIntBE(body.length, 0, 3);
  bytes[3] = type;
  bytes[4] = flags;
  bytes.writeUInt32BE(stream, 5);
  bytes.set(body, HEAD);
  return bytes;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** The headers of the first call, which enter HPACK's table, and their indexes (RFC 7541, §6). */
function headerBlocks(authority: string, path: string): readonly [first: Buffer, later: Buffer] {
  const fields = Object.entries({
    ...{ ":method": "POST", ":scheme": "http", ":path": path, ":authority": authority },
    ...{ "content-type": "application/grpc", te: "trailers" },
  });
  const text = (it: string): number[] => [it.length, ...Buffer.from(it)];
  const first = fields.flatMap(([name, value]) => [0x40, ...text(name), ...text(value)]);
  const later = fields.map((_, at) => 0x80 | (61 + fields.length - at));
  return [Buffer.from(first), Buffer.from(later)];
}

interface Tally {
  readonly end: number;
  readonly latenciesUs: number[];
  errors: number;
}

/** One connection, which keeps `streams` calls in flight. */
class Connection {
  readonly #socket: Socket;
  readonly #headers: readonly [first: Buffer, later: Buffer];
  readonly #request: () => Buffer;
  readonly #streams: number;
  readonly #tally: Tally;
  /** A call that fails has no message: gRPC answers it with trailers only. */
  readonly #open = new Map<number, { readonly since: number; hasMessage: boolean }>();
  #out: Buffer[] = [];
  #rest: Buffer = Buffer.alloc(0);
  #nextStream = 1;
  #window = FIRST_WINDOW;

  constructor(url: URL, call: GrpcCall, keys: number, streams: number, tally: Tally) {
    this.#socket = connect({ host: url.hostname, port: Number(url.port), noDelay: true });
    this.#headers = headerBlocks(url.host, call.path);
    this.#request = () => call.request(Math.floor(Math.random() * keys));
    this.#streams = streams;
    this.#tally = tally;
  }

  /** Completes when the time is over and all calls have ended, or when the connection breaks. */
  async run(): Promise<void> {
    const socket = this.#socket.setTimeout(TIMEOUT_MS, () => socket.destroy());
    socket.on("data", (piece: Buffer) => this.#read(piece));
    this.#out.push(Buffer.from(PREFACE), frame(TYPE.settings, 0, 0, Buffer.alloc(0)));
    this.#out.push(frame(TYPE.window, 0, 0, uint32(2 ** 31 - 1 - FIRST_WINDOW)));
    this.#send();
    await once(socket, "close").catch(() => {});
    const isEarly = performance.now() < this.#tally.end;
    this.#tally.errors += Math.max(this.#open.size, isEarly ? 1 : 0);
  }

  #send(): void {
    const since = performance.now();
    while (since < this.#tally.end && this.#open.size < this.#streams) {
      const request = this.#request();
      // A message begins with a flag for compression, and its length.
      const message = Buffer.concat([Buffer.alloc(1), uint32(request.length), request]);
      if (message.length > this.#window) break;
      this.#window -= message.length;
      const stream = this.#nextStream;
      this.#nextStream += 2;
      this.#open.set(stream, { since, hasMessage: false });
      const headers = this.#headers[stream === 1 ? 0 : 1];
      this.#out.push(frame(TYPE.headers, FLAG.endHeaders, stream, headers));
      for (let at = 0; at < message.length; at += MAX_FRAME) {
        const flags = at + MAX_FRAME < message.length ? 0 : FLAG.endStream;
        this.#out.push(frame(TYPE.data, flags, stream, message.subarray(at, at + MAX_FRAME)));
      }
    }
    if (since >= this.#tally.end && this.#open.size === 0) this.#socket.destroy();
    else if (this.#out.length > 0) this.#socket.write(Buffer.concat(this.#out));
    this.#out = [];
  }

  #read(piece: Buffer): void {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    let at = 0;
    while (at + HEAD <= bytes.length) {
      const end = at + HEAD + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      const [type, flags] = [bytes.readUInt8(at + 3), bytes.readUInt8(at + 4)];
      this.#take(type, flags, bytes.readUInt32BE(at + 5), bytes.subarray(at + HEAD, end));
      at = end;
    }
    this.#rest = bytes.subarray(at);
    this.#send();
  }

  #take(type: number, flags: number, stream: number, body: Buffer): void {
    const call = this.#open.get(stream);
    if (call !== undefined) {
      if (type === TYPE.data && body.length > 0) call.hasMessage = true;
      const ends = type <= TYPE.headers && (flags & FLAG.endStream) !== 0;
      if (!ends && type !== TYPE.reset) return;
      this.#open.delete(stream);
      const micros = (performance.now() - call.since) * 1000;
      if (ends && call.hasMessage) this.#tally.latenciesUs.push(micros);
      else this.#tally.errors++;
    } else if (type === TYPE.window && stream === 0) this.#window += body.readUInt32BE(0);
    else if (type === TYPE.goAway) this.#socket.destroy();
    else if ((type === TYPE.settings || type === TYPE.ping) && (flags & FLAG.ack) === 0) {
      this.#out.push(frame(type, FLAG.ack, 0, type === TYPE.ping ? body : Buffer.alloc(0)));
    }
  }
}

/** Keeps `run.inFlight` calls in flight, spread over `connections`, for random keys. */
export async function runGrpcLoad(
  url: string,
  call: GrpcCall,
  { inFlight, seconds, keys }: Run,
  connections: number,
): Promise<Point> {
  const start = performance.now();
  const tally: Tally = { end: start + seconds * 1000, latenciesUs: [], errors: 0 };
  const runs = Array.from({ length: connections }, (_, at) => {
    const streams = Math.floor((inFlight + at) / connections);
    return new Connection(new URL(url), call, keys, streams, tally).run();
  });
  await Promise.all(runs);
  const elapsed = (performance.now() - start) / 1000;
  const sorted = Float64Array.from(tally.latenciesUs).sort();
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map((it) => sorted[Math.floor(it * sorted.length)]);
  const { length: done } = sorted;
  return { done, perSecond: done / elapsed, p50, p99, errors: tally.errors };
}
