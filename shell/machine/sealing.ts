/** Gives a driver its seals, stores their record, and logs their alarms. */

import type { Timing } from "../../host/index.ts";
import type { Durable, LogIndex } from "../../kernel/index.ts";
import type { Remedies } from "../../state-machine/seals/advice.ts";
import { recordAtStart, type SealRecord } from "../../state-machine/seals/record.ts";
import type { Sealer } from "../../state-machine/seals/sealer.ts";
import { Seals } from "../../state-machine/seals/seals.ts";
import type { LogFunction } from "../base/log.ts";
import type { Count, View } from "../base/view.ts";
import type { PeerRegistry } from "../interfaces/store.ts";
import type { Permissions } from "../participation/participation.ts";

const REMEDIES: Remedies = {
  change: "declare a `version` for the change",
  save: "call `takeSnapshot` on the leader",
  replace: "start it on an empty directory with `join`, and call `replaceMember`",
};

const REPLACE_ON_DISK =
  "start it on an empty directory and a new database with `join`, and call `replaceMember`";

/** The text of a failure may vary without end. */
const MOST_FAILURES = 8;

export interface SealingHost<S> {
  readonly core: View;
  readonly timing: Timing;
  /** Null if this server makes no seals. */
  readonly sealer: Sealer<S> | null;
  readonly rewriteHistory?: LogIndex | undefined;
  readonly peerRegistry: Pick<PeerRegistry, "seal">;
  readonly permissions: Pick<Permissions, "may">;
  /** Milliseconds of a clock that also runs during a batch. */
  readonly stopwatch: () => number;
  readonly log: LogFunction;
  readonly count: Count;
}

export class Sealing<S> {
  /** Undefined if this server makes none. */
  readonly seals: Seals<S> | undefined;
  readonly #host: SealingHost<S>;
  #stored: SealRecord | undefined;
  #logged: readonly string[] = [];
  /** The failures that were logged. A range that cannot be hashed fails in every pass. */
  readonly #failures = new Set<string>();

  constructor(host: SealingHost<S>, durable: Durable, index: LogIndex) {
    const { sealer, rewriteHistory, peerRegistry, timing, core } = host;
    this.#host = host;
    if (sealer === null) return;
    const hasData = durable.snapshot.lastIndex + durable.entries.length > 0;
    this.seals = new Seals({
      get id() {
        return core.config.id;
      },
      sealer,
      record: recordAtStart(peerRegistry.seal.read(), hasData, rewriteHistory),
      index,
      electionTimeout: timing.electionTimeout,
      remedies: sealer.kind === "ranges" ? { ...REMEDIES, replace: REPLACE_ON_DISK } : REMEDIES,
      now: () => core.now,
      stopwatch: host.stopwatch,
      onMade: () => host.count("digests"),
    });
  }

  /** Only a change of whether it serves is worth waiting for the disk. */
  store(isLast = false): void {
    const record = this.seals?.record;
    const { permissions, peerRegistry } = this.#host;
    if (record === undefined || record === this.#stored || !permissions.may("persist")) return;
    const mustBeDurable = isLast || record.fault !== this.#stored?.fault;
    peerRegistry.seal.write(record, mustBeDurable);
    this.#stored = record;
  }

  logAlarms(): void {
    const { log } = this.#host;
    const { alarms = [], disputants: peers, failure } = this.seals ?? {};
    const failures = this.#failures;
    if (failure !== undefined && !failures.has(failure) && failures.size < MOST_FAILURES) {
      failures.add(failure);
      log("error", "digest", `cannot compare its state with other servers: ${failure}`);
    }
    for (const alarm of alarms.filter((it) => !this.#logged.includes(it))) {
      log("error", "state-differs", `raises an alarm: ${alarm}`, { peers, code: "states-differ" });
    }
    if (alarms.length === 0 && this.#logged.length > 0)
      log("info", "state-differs", "sees no difference of states any more");
    this.#logged = alarms;
  }
}
