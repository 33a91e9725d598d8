/** Each reason why a server does not take full part, and what it forbids. */
import { ACTIVITIES, type Activity, type Reason, type Rule } from "./vocabulary.ts";

const EVERYTHING = Object.keys(ACTIVITIES) as readonly Activity[];

/** If several reasons forbid an activity, the server names the first. */
export const REASONS: Readonly<Record<Reason, Rule>> = {
  stopped: { forbids: EVERYTHING, isFinal: true },
  // Also an excluded server that has no data: it stores nothing, and stays out for this run.
  quarantined: { forbids: EVERYTHING, isFinal: true },
  // Heartbeats need no disk, so such a leader would lead for ever and commit nothing.
  hanging: { forbids: ["send", "serve", "transfer", "forward", "health", "ready"] },
  excluded: {
    forbids: ["receive", "send", "campaign", "serve", "transfer", "forward", "health", "ready"],
  },
  // Its log is sound, so it still votes and stores entries.
  diverged: { forbids: ["reveal", "serve", "forward", "health", "ready"] },
  late: { forbids: ["forward", "health", "ready"] },
  // The transport refuses single peers. The server goes on with the others.
  isolated: { forbids: ["forward", "health", "ready"] },
  // It goes on listening, because only a leader can show that it is a member after all.
  removed: { forbids: ["health", "ready"] },
  // It may have voted with a disk that is lost. Its kernel refuses requests: it knows no leader.
  blank: { forbids: ["receive", "send", "persist", "campaign", "ready"] },
  unjoined: { forbids: ["ready"] },
  unconfirmed: { forbids: ["campaign"] },
};
