/** The hardware under one server's files, with its faults. */

import type { Chance } from "../../lib/tables/chance.ts";
import { upTo } from "../fault-injector.ts";
import type { Drive } from "../world/process.ts";
import type { Stage } from "./stage.ts";

const HANG_STEP_MS = 50;
/** Now and then a call waits for a thread, for longer than a commit takes. */
const QUEUED_MS = 15;

export class FaultyDrive implements Drive {
  /** How many faults keep it full. */
  fullness = 0;
  isHanging = false;
  /** It has reported an error, or been slow, since its server started. */
  hasFailed = false;
  wasSlow = false;
  /** At the call after so many more, `act` runs, and may give that call an error. */
  failAfterCalls: { calls: number; readonly act: () => "EIO" | null } | null = null;
  readonly #stage: Stage;
  readonly #id: string;
  readonly #chance: Chance;
  readonly #writeTimeout: number;
  /** A full file system refuses a write. A full thin pool takes it, and fails its fsync. */
  readonly #needsRoom: "write" | "allocate";

  constructor(stage: Stage, id: string) {
    const { writeTimeout } = stage.bugs;
    this.#stage = stage;
    this.#id = id;
    this.#chance = stage.chance(`drive of ${id}`);
    this.#needsRoom = stage.chance(`pool of ${id}`).happens(0.6) ? "allocate" : "write";
    this.#writeTimeout = writeTimeout ?? Number.POSITIVE_INFINITY;
  }

  access(kind: Parameters<Drive["access"]>[0]): "ENOSPC" | "EIO" | null {
    const code = this.#burn() ?? (this.fullness > 0 && kind === this.#needsRoom ? "ENOSPC" : null);
    if (code !== null) this.hasFailed = true;
    return code;
  }

  wait(isSync: boolean, done: () => void): void {
    const { events, injector } = this.#stage;
    if (this.isHanging || injector.find("slow-disk", this.#id)) this.wasSlow = true;
    if (this.isHanging) return events.after(HANG_STEP_MS, () => this.wait(isSync, done));
    if (isSync)
      return events.after(Math.min(injector.writeTime(this.#id), this.#writeTimeout), done);
    events.after(this.#chance.happens(0.15) ? QUEUED_MS : 1, done);
  }

  blockMs(): number {
    const { fsyncMs } = this.#stage.injector;
    return fsyncMs && Math.ceil(upTo(fsyncMs, this.#chance.next()));
  }

  lies(milliseconds: number): boolean {
    return this.#stage.bugs.neverSyncs === true || milliseconds >= this.#writeTimeout;
  }

  #burn(): "EIO" | null {
    const { failAfterCalls } = this;
    if (failAfterCalls === null || failAfterCalls.calls-- > 0) return null;
    this.failAfterCalls = null;
    return failAfterCalls.act();
  }
}
