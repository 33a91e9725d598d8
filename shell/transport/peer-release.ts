/**
 * Which releases a server works with: its own, and the one before. Both ends of a connection name
 * their release in the handshake, and the later of the two refuses a peer that is too old.
 *
 * 0.10.0 names no release, and its handshake is that of several releases before it. Only its
 * reports differ from theirs. So no message goes to such a run, and none is taken from it, until
 * its first report has come. When `OLDEST_PEER` rises, only the comparison with it is left.
 */
import type { ServerId } from "../../kernel/index.ts";
import type { Credentials } from "../interfaces/identity.ts";
import type { ReplicaReport } from "../interfaces/replica-report.ts";
import type { Greeting, Purpose } from "./schema.ts";

/** Raise it with each release, to the release before. */
export const OLDEST_PEER = "0.10.0";

const BOTH_WAYS =
  "stop all servers and upgrade them together, " + `or first upgrade each to ${OLDEST_PEER}`;

/** A later release has a higher rank. This runs at each heartbeat, and `localeCompare` is slow. */
function rankOf(release: string): number {
  const [major = 0, minor = 0, patch = 0] = (release.match(/\d+/g) ?? []).map(Number);
  return 1e8 * major + 1e4 * minor + patch;
}

export class PeerReleases {
  /** What the reports of each peer's latest run have shown. */
  readonly #reported = new Map<ServerId, { readonly run: string; readonly isTooOld: boolean }>();

  /** Why `peer` must not take part; null if it may, or may once `isKnown`. */
  refusalOf(peer: ServerId, greeting: Greeting): string | null {
    const { release, data, identity } = greeting;
    if (release !== undefined) {
      const isTooOld = rankOf(release) < rankOf(OLDEST_PEER);
      return isTooOld ? `${peer} runs ${release}, which is too old: ${BOTH_WAYS}` : null;
    }
    if (identity === undefined && greeting.reports)
      return `${peer} runs on a storage of its own: stop it, and move its data with importStorage`;
    const isTooOld = !data?.takesLaterIds || this.#reportedBy(peer, greeting)?.isTooOld;
    return isTooOld ? `${peer} runs a release before ${OLDEST_PEER}: ${BOTH_WAYS}` : null;
  }

  /** Whether the run that has sent `greeting` has shown that it is recent enough. */
  isKnown(peer: ServerId, greeting: Greeting): boolean {
    return greeting.release !== undefined || this.#reportedBy(peer, greeting)?.isTooOld === false;
  }

  /** Until a run is known, only the connection for messages may open, which brings its report. */
  mayConnect(peer: ServerId, greeting: Greeting, purpose: Purpose): boolean {
    return purpose === "messages" || this.isKnown(peer, greeting);
  }

  /** Takes a report of an unknown run. The release before 0.10.0 sends the same, and passes. */
  reported(peer: ServerId, { data }: Greeting, report: unknown): void {
    const { outcomes, anyResponse } = Object(report);
    if (data === undefined || report === undefined || outcomes?.isBrief) return;
    this.#reported.set(peer, { run: data.run, isTooOld: anyResponse !== true });
  }

  #reportedBy(peer: ServerId, { data }: Greeting): { readonly isTooOld: boolean } | undefined {
    const found = this.#reported.get(peer);
    return found?.run === data?.run ? found : undefined;
  }
}

/** Without these fields in a hello or a welcome, 0.10.0 would send no reports, pings or blocks. */
export const GREETING_FIELDS: object = { reports: true, pongs: true, blocks: true };

/**
 * Without `takesLaterIds`, 0.10.0 would let no name return. Without `readsReferences`, a peer would
 * write its snapshots for 0.10.0.
 */
export function credentialsToSend({ data, identity }: Credentials): object {
  return { data: { ...data, takesLaterIds: true, readsReferences: true }, identity };
}

/**
 * Without these fields, 0.10.0 would drop the report, or take this server for an old one. It
 * answers a report with `failures` at once, even while it is new and reports to nobody.
 */
export function reportToSend(report: ReplicaReport, wantsAnswer: boolean): object {
  return {
    ...report,
    outcomes: { ...report.outcomes, canJudge: true },
    ledgerFormat: report.ledgerFormat ?? 3,
    dropsUndefined: true,
    anyResponse: true,
    failures: wantsAnswer ? [0] : [],
    votes: [],
    digests: [],
  };
}
