/** What progress adds to the invariant of a server: nothing waits for what cannot come. */
import type { KernelConfig, Peer, State } from "../../../kernel/index.ts";
import { roundOf, waitingIn } from "../../contract/reads.ts";
import { type Clauses, each, excludes, latest, leads } from "../../contract/terms.ts";
import { at, some, sumsAreExact } from "../../statement/logic.ts";
import { uncommittedChars } from "../../statement/progress/limits.ts";
import { hasCommittedInTerm, peersOf, type Watch } from "../terms.ts";
import { haveOrigins, isPlain } from "./messages.ts";

/** Every step may assume this, because `recover` throws for an empty `id`. */
export function hasAName({ id }: KernelConfig): boolean {
  return id !== "";
}

/**
 * The invariant that progress needs. `recover` establishes it, and `step` keeps it. `peer` is a
 * leader's record of the watched server, or null.
 */
export function flow({ id }: KernelConfig, s: State, watch: Watch, peer: Peer | null): Clauses {
  const { role } = s;
  const [round, waiting] = [roundOf(s), waitingIn(s)];
  return {
    memberIsTracked:
      !leads(s) ||
      peer !== null ||
      watch.peer === id ||
      excludes(latest(s).configuration, watch.peer),
    copiesAgree: peer === null || agreeWith(peersOf(s), peer),
    leaderBlocksNobody: !leads(s) || s.blocksCandidate !== true,
    windowFlows: peer === null || flows(peer),
    charsAreCounted:
      !sumsAreExact() || role.kind !== "leader" || role.uncommittedChars <= uncommittedChars(s),
    readsWaitForARound: waiting.length === 0 || round !== null || !hasCommittedInTerm(s),
    roundFollowsACommit: round === null || (round.index >= 0 && hasCommittedInTerm(s)),
    roundIsPlain: round === null || isPlain(id, round.context),
    readsHaveOrigins: haveOrigins(waiting) && (round === null || haveOrigins(round.context)),
  };
}

/**
 * Whether all `peers` with this name agree in `matchIndex` and `silentFor`. The duties speak of the
 * first peer of a name, so a duplicate with other values must not count in its place.
 */
export function agreeWith(peers: readonly Peer[], { id, matchIndex, silentFor }: Peer): boolean {
  return each(
    peers,
    (it) => it.id !== id || (it.matchIndex === matchIndex && it.silentFor === silentFor),
  );
}

/** Whether each message that a pipeline counts as in flight is sent and not yet acknowledged. */
export function flows({ mode, inFlight, matchIndex, nextIndex }: Peer): boolean {
  const isAmiss = (k: number): boolean =>
    at(inFlight, k).lastIndex <= matchIndex || at(inFlight, k).lastIndex >= nextIndex;
  return mode !== "replicate" || !some(0, inFlight.length, isAmiss);
}
