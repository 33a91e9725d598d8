/** Lists the protections that are off on this server, and logs each of them once. */
import { versionOf } from "../../state-machine/version.ts";
import type { LogFunction } from "../base/log.ts";
import type { Protection, ProtectionOff } from "../base/status.ts";
import type { View } from "../base/view.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { Monitor } from "../machine/monitor.ts";

/** What can happen without each protection. */
export const RISKS: Readonly<Record<Protection, string>> = {
  identity: "a server with an empty or old disk votes at once, which can lose committed commands",
  "state-comparison": "a server can go on serving a wrong state",
  "machine-version": "the `version` of the state machine does not come into force",
  "snapshot-check": "a snapshot that loses data goes unnoticed",
};

export interface SwitchedOff extends Omit<ProtectionOff, "risk"> {
  /** An option has asked for just this, so it is no cause for a warning. */
  readonly isOnPurpose: boolean;
}

interface Options {
  readonly stateMachine: { readonly version?: number | undefined };
  readonly digest?: unknown;
  readonly checkSnapshots?: boolean | "round-trip";
}

export function switchedOffBy(
  { stateMachine, digest, checkSnapshots }: Options,
  isStored: boolean,
): SwitchedOff[] {
  const off: SwitchedOff[] = [];
  const note = (protection: Protection, cause: string, isOnPurpose: boolean): void =>
    void off.push({ protection, cause, isOnPurpose });
  if (digest === false) note("state-comparison", "the option `digest` is false", true);
  if ((stateMachine.version ?? 0) !== versionOf(stateMachine))
    note("machine-version", "it is no whole number from 0", false);
  if (checkSnapshots === false && !isStored)
    note("snapshot-check", "the option `checkSnapshots` is false", true);
  if (checkSnapshots === "round-trip" && isStored) {
    const cause = "the option `checkSnapshots` has no effect on a stored state machine";
    note("snapshot-check", cause, false);
  }
  return off;
}

export interface ProtectionsHost<S, R> {
  readonly core: Pick<View, "state">;
  readonly monitor: Monitor<S, R>;
  readonly admission: Pick<Admission, "whyUnchecked">;
  readonly switchedOff: readonly SwitchedOff[];
  readonly log: LogFunction;
}

export class Protections<S, R> {
  readonly #host: ProtectionsHost<S, R>;
  /** The protections that were off when this server last looked. */
  #logged: readonly ProtectionOff[] = [];

  constructor(host: ProtectionsHost<S, R>) {
    this.#host = host;
  }

  get off(): readonly ProtectionOff[] {
    const { switchedOff, admission } = this.#host;
    const found: { readonly [P in Protection]?: string | null } = {
      identity: admission.whyUnchecked,
      "state-comparison": this.#whyNoComparison(),
    };
    return (Object.keys(RISKS) as Protection[]).flatMap((protection) => {
      const cause =
        switchedOff.find((it) => it.protection === protection)?.cause ?? found[protection];
      return cause ? [{ protection, cause, risk: RISKS[protection] }] : [];
    });
  }

  /** Logs each protection that has gone off, has another cause, or is back. */
  logChanges(): void {
    const { off } = this;
    const { log, switchedOff } = this.#host;
    const before = this.#logged;
    this.#logged = off;
    for (const { protection, cause, risk } of off) {
      if (before.some((it) => it.protection === protection && it.cause === cause)) continue;
      const isOnPurpose = switchedOff.some((it) => it.protection === protection && it.isOnPurpose);
      const text = `runs without the protection ${protection}, so ${risk}. The cause: ${cause}`;
      log(isOnPurpose ? "info" : "warn", "protection-off", text, { protection });
    }
    for (const { protection } of before) {
      if (off.some((it) => it.protection === protection)) continue;
      log("info", "protection-on", `has the protection ${protection} again`, { protection });
    }
  }

  #whyNoComparison(): string | null {
    const { monitor, core } = this.#host;
    const { seals } = monitor;
    if (seals === undefined) return "the stored state machine has no `rangeDigests`";
    if (!monitor.isComparedWithNobody(core.state)) return seals.whyOff ?? null;
    return "no other member makes seals, as during an upgrade";
  }
}
