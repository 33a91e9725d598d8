/** Gives a driver its seals, stores their record, and logs their alarms. */
import type { LogIndex } from "../../kernel/index.ts";
import type { Remedies } from "../../state-machine/seals/advice.ts";
import { recordAtStart, type SealRecord } from "../../state-machine/seals/record.ts";
import { Seals } from "../../state-machine/seals/seals.ts";
import type { Boot } from "./driver-io.ts";
import type { Shared } from "./shared.ts";

const REMEDIES: Remedies = {
  change: "declare a `version` for the change",
  save: "call `takeSnapshot` on the leader",
  replace: "start it on an empty directory with `join`, and call `replaceMember`",
};

const REPLACE_ON_DISK =
  "start it on an empty directory and a new database with `join`, and call `replaceMember`";

/** The text of a failure may vary without end. */
const MOST_FAILURES = 8;

export class Sealing<S, R> {
  /** Undefined if this server makes none. */
  readonly seals: Seals<S> | undefined;
  readonly #shared: Shared<S, R>;
  #stored: SealRecord | undefined;
  #logged: readonly string[] = [];
  /** The failures that were logged. A range that cannot be hashed fails in every pass. */
  readonly #failures = new Set<string>();

  constructor(shared: Shared<S, R>, { durable }: Boot<S>, index: LogIndex) {
    const { sealer, rewriteHistory, peerRegistry, timing } = shared.options;
    this.#shared = shared;
    if (sealer === null) return;
    const hasData = durable.snapshot.lastIndex + durable.entries.length > 0;
    this.seals = new Seals({
      get id() {
        return shared.options.config.id;
      },
      sealer,
      record: recordAtStart(peerRegistry.seal.read(), hasData, rewriteHistory),
      index,
      electionTimeout: timing.electionTimeout,
      remedies: sealer.kind === "ranges" ? { ...REMEDIES, replace: REPLACE_ON_DISK } : REMEDIES,
      now: () => shared.now,
      stopwatch: shared.io.pacing.stopwatch,
      onMade: () => shared.count("digests"),
    });
  }

  /** Only a change of whether it serves is worth waiting for the disk. */
  store(isLast = false): void {
    const record = this.seals?.record;
    if (record === undefined || record === this.#stored || !this.#shared.may("persist")) return;
    const mustBeDurable = isLast || record.fault !== this.#stored?.fault;
    this.#shared.options.peerRegistry.seal.write(record, mustBeDurable);
    this.#stored = record;
  }

  logAlarms(): void {
    const { log } = this.#shared;
    const { alarms = [], failure } = this.seals ?? {};
    const failures = this.#failures;
    if (failure !== undefined && !failures.has(failure) && failures.size < MOST_FAILURES) {
      failures.add(failure);
      log("error", "digest", `cannot compare its state with other servers: ${failure}`);
    }
    for (const alarm of alarms) {
      if (!this.#logged.includes(alarm))
        log("error", "state-differs", `raises an alarm: ${alarm}`, { code: "states-differ" });
    }
    if (alarms.length === 0 && this.#logged.length > 0)
      log("info", "state-differs", "sees no difference of states any more");
    this.#logged = alarms;
  }
}
