/** What keeps a server from giving or taking images: its alarms, and when it tries again. */
import type { ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { ImageHealth } from "../machine/machine-disk.ts";
import { Damaged } from "../storage/errors.ts";
import { freeBytes, NoRoom, reserveFor } from "../storage/room.ts";

const LEAST_REST_MS = 5_000;
const LONGEST_REST_MS = 120_000;
const LOOK_EVERY_MS = 20;

/** Attempts that fail take a small share of the server's time. */
function endOfRest(beganAt: number): number {
  const now = performance.now();
  return now + Math.min(Math.max(LEAST_REST_MS, 10 * (now - beganAt)), LONGEST_REST_MS);
}

export class ImageWatch implements ImageHealth {
  readonly #folder: string | null;
  /** If no attempt has renewed it `until` then, nobody needs the image any more. */
  #shortage: { readonly error: NoRoom; until: number } | null = null;
  #damage: Damaged | null = null;
  /** Captures in a row that have failed, and not for lack of room. */
  #failures = 0;
  #restsUntil = 0;
  /** Until when each peer that has no room is left alone. */
  readonly #fullPeers = new Map<ServerId, number>();
  /** The size of the image in `#folder`; 0 if there is none. */
  #storedBytes = 0;
  #nextLookAt = 0;

  /** `folder` has the snapshots. It is null if no image there can be given up. */
  constructor(folder: string | null) {
    this.#folder = folder;
  }

  get alarms(): readonly Diagnosis[] {
    return [this.#damage, this.#shortage?.error].flatMap((it) => it ?? []);
  }

  get isBroken(): boolean {
    return this.#damage !== null || this.#failures > 1;
  }

  get mayCapture(): boolean {
    return performance.now() >= this.#restsUntil;
  }

  /** Whether the log needs the room of an image of that size. */
  isInTheWay(bytes: number): boolean {
    return (
      this.#folder !== null && freeBytes(this.#folder) < Math.min(bytes, reserveFor(bytes) * 0.75)
    );
  }

  isFull(peer: ServerId): boolean {
    const until = this.#fullPeers.get(peer);
    return until !== undefined && performance.now() < until;
  }

  mayServe(peer: ServerId): boolean {
    return this.mayCapture && !this.isFull(peer);
  }

  look(): boolean {
    if (this.#shortage === null && this.#storedBytes === 0) return false;
    const now = performance.now();
    if (now < this.#nextLookAt) return false;
    this.#nextLookAt = now + LOOK_EVERY_MS;
    if (this.#shortage !== null) {
      const { error, until } = this.#shortage;
      if (now > until || freeBytes(error.folder) >= error.needed) this.#shortage = null;
    }
    if (this.#storedBytes === 0 || this.#folder === null) return false;
    return this.#shortage !== null || this.isInTheWay(this.#storedBytes);
  }

  /** The latest snapshot has an image of so many bytes, or 0. */
  stored(bytes: number): void {
    this.#storedBytes = bytes;
    if (bytes > 0) this.#shortage = null;
  }

  /** The machine has given or taken a whole image. */
  provedSound(): void {
    this.#damage = null;
    this.#failures = 0;
  }

  captureBegins(): void {
    if (this.#shortage !== null) this.#shortage.until = Number.POSITIVE_INFINITY;
  }

  captureFailed(error: unknown, beganAt: number): void {
    this.#restsUntil = endOfRest(beganAt);
    this.#shortage = null;
    if (error instanceof NoRoom)
      this.#shortage = { error, until: this.#restsUntil + LEAST_REST_MS };
    else if (error instanceof Damaged) this.#damage = error;
    else this.#failures++;
  }

  cannotReceive(error: NoRoom): void {
    this.#shortage = { error, until: performance.now() + 2 * LONGEST_REST_MS };
  }

  peerIsFull(peer: ServerId, beganAt: number): void {
    this.#fullPeers.set(peer, endOfRest(beganAt));
  }
}
