/** Lists the protections that are off on this server, and logs each of them once. */
import type { Protection, ProtectionOff } from "../interfaces/server.ts";
import { judgeIn } from "../outcomes/ledger.ts";
import type { Digesting } from "../replica/checkpoints.ts";
import type { Applier } from "./applier.ts";
import type { Causes, SetUp } from "./driver-io.ts";
import type { Shared } from "./shared.ts";

/** What can happen without each protection. */
export const RISKS: Readonly<Record<Protection, string>> = {
  identity: "a server with an empty or old disk votes at once, which can lose committed commands",
  quarantine: "a server whose log contradicts the leader's takes part again after a restart",
  "recorded-failures": "a command that has failed can take effect once `apply` is mended",
  "state-comparison": "servers can have different states without an alarm",
  "machine-version": "the `version` of the state machine does not come into force",
  "sessions-check": "a state machine that has lost its `withSessions` goes unnoticed",
  "any-response": "a retry runs again if its response is not plain JSON",
  "stack-margin": "a command that recurses deeply can stop every server at its next start",
  "strict-sql": "SQL that reads the clock is accepted, and so is a `DROP TABLE` that cascades",
  "snapshot-check": "a snapshot that loses data goes unnoticed",
};

const INCOMPARABLE =
  "no other member hashes its state alike: they differ in `digest`, `initial` or `version`";

export class Protections<S, R> {
  readonly #shared: Shared<S, R>;
  readonly #applier: Applier<S, R>;
  /** The protections that were off when this server last looked. */
  #logged: readonly ProtectionOff[] = [];

  constructor(shared: Shared<S, R>, applier: Applier<S, R>) {
    this.#shared = shared;
    this.#applier = applier;
  }

  get off(): readonly ProtectionOff[] {
    const { setUp, admission, reporting, machine, disk } = this.#shared.options;
    if (setUp === undefined) return [];
    const { judge, replica, monitor } = this.#applier;
    const { hasSessions } = replica.settings;
    const openings = judge.recorder.whyNoOpenings ?? this.#lackOfLeader();
    const found: Causes = {
      identity: admission?.whyUnchecked ?? null,
      "recorded-failures": openings,
      "state-comparison":
        whyNoComparison(openings, reporting?.digesting ?? null, setUp) ??
        (monitor.isComparedWithNobody ? INCOMPARABLE : null),
      "machine-version": machine.version ? openings : null,
      "sessions-check": hasSessions ? openings : null,
      "any-response": hasSessions ? openings : null,
      "stack-margin": openings,
      "strict-sql": disk ? openings : null,
    };
    return (Object.keys(RISKS) as Protection[]).flatMap((protection) => {
      const cause = setUp.causes[protection] ?? found[protection];
      const isListed = cause && !setUp.unneeded.includes(protection);
      return isListed ? [{ protection, cause, risk: RISKS[protection] }] : [];
    });
  }

  /** The cause, if another leader has run commands without an opening. */
  #lackOfLeader(): string | null {
    const { state, options } = this.#shared;
    const { replica, monitor } = this.#applier;
    const { currentTerm: term, leaderId } = state;
    const isKnown = monitor.lastCommandTerm === term && replica.state.unknownTerm !== term;
    if (!isKnown || leaderId === null || leaderId === options.config.id) return null;
    if (judgeIn(replica.at.ledger, term) !== undefined) return null;
    return `the leader ${leaderId} runs without it: see its status`;
  }

  /** Logs each protection that has gone off, has another cause, or is back. */
  logChanges(): void {
    const { off } = this;
    const { log, options } = this.#shared;
    const before = this.#logged;
    this.#logged = off;
    for (const { protection, cause, risk } of off) {
      if (before.some((it) => it.protection === protection && it.cause === cause)) continue;
      const level = options.setUp?.declined.includes(protection) ? "info" : "warn";
      const text = `runs without the protection ${protection}, so ${risk}. The cause: ${cause}`;
      log(level, "protection-off", text, { protection });
    }
    for (const { protection } of before) {
      if (off.some((it) => it.protection === protection)) continue;
      log("info", "protection-on", `has the protection ${protection} again`, { protection });
    }
  }
}

function whyNoComparison<S>(
  openings: string | null,
  digesting: Digesting<S> | null,
  { hasDigest }: SetUp,
): string | null {
  if (openings !== null)
    return hasDigest ? `the option \`digest\` has no effect, because ${openings}` : openings;
  if (digesting === null) return "the stored state machine has no `rangeDigests`";
  if (digesting.hasEnded) return "hashing the state holds up commands for too long: pass `digest`";
  if (digesting.hasThrown) return "hashing the state throws";
  return digesting.scheme() === null ? "one state gives different texts: pass `digest`" : null;
}
