/** The computers that can dial each other, and what the faults do to their bytes. */
import { FRAME, FRAME_OVERHEAD, PREAMBLE } from "../../shell/transport/frames.ts";
import { type FaultInjector, upTo } from "../fault-injector.ts";

/** A piece of a write, which enters its connection after `delay` milliseconds. */
export interface Piece {
  readonly bytes: Buffer;
  readonly delay: number;
}

export interface Frame {
  readonly type: number;
  readonly bytes: Buffer;
}

const MESSAGE_FAULTS = ["message-loss", "message-delay", "message-repeat"] as const;
const MOST_LATENCY = 3;

/** The frames of one write; none if it is not made of whole ones. */
export function framesOf(written: Buffer): readonly Frame[] {
  const frames: Frame[] = [];
  let at = 0;
  while (at + FRAME_OVERHEAD <= written.length && written[at] !== PREAMBLE[0]) {
    const end = at + FRAME_OVERHEAD - 1 + written.readUInt32BE(at);
    frames.push({
      type: written.readUInt8(at + FRAME_OVERHEAD - 1),
      bytes: written.subarray(at, end),
    });
    at = end;
  }
  return at === written.length ? frames : [];
}

export class Network {
  /** The computers without power. They do not even refuse a connection. */
  readonly dark: Set<string> = new Set();
  /** The chance that a connection breaks when bytes arrive. */
  resetChance = 0;
  /** The chance that it breaks with its last bytes on their way, such as an acknowledgement. */
  lastResetChance = 0;
  /** A proxy has forgotten the connections that were made before: they pass nothing any more. */
  silentBefore = 0;
  nextPort = 30_000;
  readonly random: () => number;
  readonly #injector: FaultInjector;

  constructor(injector: FaultInjector) {
    this.#injector = injector;
    this.random = injector.prng("network");
  }

  isCut(from: string, to: string): boolean {
    return this.dark.has(to) || this.#injector.cutsOff(from, to);
  }

  latency(): number {
    const share = this.random();
    return 1 + Math.floor(share * MOST_LATENCY + upTo(this.#injector.roundTripMs / 2, share));
  }

  /** TCP keeps all bytes in order. But a transport may lose, repeat and reorder Raft's messages. */
  piecesOf(from: string, to: string, written: Buffer): readonly Piece[] {
    const isFaulty = MESSAGE_FAULTS.some((kind) => this.#injector.find(kind));
    const frames = isFaulty ? framesOf(written) : [];
    if (frames.length === 0) return [{ bytes: written, delay: 0 }];
    return frames.flatMap(({ type, bytes }) => {
      if (type !== FRAME.message && type !== FRAME.block) return [{ bytes, delay: 0 }];
      return this.#injector.arrivals(from, to).map((delay) => ({ bytes, delay }));
    });
  }
}
