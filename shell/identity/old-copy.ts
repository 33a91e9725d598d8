/**
 * What a server does when a peer, its *accuser*, has seen it make writes that its directory lacks.
 * Either this server runs on an old copy of its directory, or the accuser is a stray copy that ran
 * on beside a copy of this server. The point at which the two histories part is the *fork*.
 *
 * The two refuse each other in any case. If a quorum has seen this server write since the fork, it
 * goes on, unless a quorum accuses it. Otherwise it has only just started, on what may be an old
 * copy. It could then form a majority with peers that know less than its accuser, and lose
 * committed entries. So it stays out until the accuser is shown to be a stray.
 */
import { isQuorum, isVoter, otherMembers, type ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { type DataIdentity, valueFor } from "../interfaces/identity.ts";
import { replaceAdvice } from "../participation/messages.ts";
import { type AdmissionState, hasNothingToLose, type Peer, without } from "./admission-state.ts";
import { commonWrites, descendsFrom, haveForked, missingWrites } from "./lineage.ts";

export function oldCopyText(id: ServerId, missing: number): string {
  return `the data of ${id} is an old copy, which lacks ${missing} writes`;
}

export function oldCopyAdvice(id: ServerId): string {
  return `start ${id} with its latest data; if that is lost, ${replaceAdvice(id)}`;
}

/** What `peer` accuses this server of, and the ways out; null if of nothing. */
export function accusationOf({ id, data }: AdmissionState, peer: Peer): Diagnosis | null {
  const missing = missingWrites(peer.identity.seen, data);
  if (missing === 0) return null;
  const stray = `if ${peer.id} is a stray copy, stop it and start the real ${peer.id}`;
  const what = `${oldCopyText(id, missing)}, says ${peer.id}`;
  return { code: "old-copy", message: `${what}: ${stray}; otherwise ${oldCopyAdvice(id)}` };
}

/**
 * The transition on what a credible peer of this cluster says about this server's data. The peer
 * may accuse this server, show an accuser to be a stray copy, or vouch for this server.
 */
export function afterTestimony(self: AdmissionState, peer: Peer): AdmissionState {
  const { data, identity } = peer;
  if (self.strays.includes(data.run)) return self;
  const why = accusationOf(self, peer)?.message ?? null;
  if (why === null) return afterVouching(dropAccusersThatAreClones(self, peer, data), peer);
  const accusers = { ...self.accusers, [peer.id]: data };
  const next = { ...self, accusers, vouchers: self.vouchers.filter((id) => id !== peer.id) };
  const { stored, configuration } = self;
  if (stored.excluded !== undefined) {
    const isNews = stored.accusers !== undefined && !valueFor(stored.accusers, peer.id);
    return isNews ? { ...next, stored: { ...stored, accusers } } : next;
  }
  const goesOn = identity.seen !== undefined && hasRunOnSinceFork(self, identity.seen);
  if (goesOn && !isQuorum(configuration, Object.keys(accusers))) return next;
  return { ...next, excluded: why, stored: { ...stored, excluded: why, accusers } };
}

/**
 * The transition when a peer says that a later directory has replaced this one. That peer may never
 * have met this directory, so it cannot tell an old copy from the original, but the cluster needs
 * neither any more. This server therefore excludes itself. The peer may be a stray copy, though, so
 * the server goes on if a quorum has seen it write in this run, or all other voters have vouched.
 */
export function afterReplacement(self: AdmissionState, why: string): AdmissionState {
  const { stored, data } = self;
  const isWitnessed = (stored.witnessed ?? 0) > data.found;
  if (self.excluded !== null || isWitnessed || haveAllVouched(self)) return self;
  return { ...self, excluded: why, stored: { ...stored, excluded: why } };
}

/**
 * Notes that `peer` was accused under this server's name by a run that is not in this directory's
 * lineage. That run was a copy of this server, which its next credentials tell the peer.
 */
export function noteCloneOfSelf(self: AdmissionState, { id, identity }: Peer): AdmissionState {
  const run = identity.accuser;
  if (run === undefined || valueFor(self.disowned, id) === run) return self;
  const isOwn = [self.data, ...(self.data.earlier ?? [])].some((it) => it.run === run);
  return isOwn ? self : { ...self, disowned: { ...self.disowned, [id]: run } };
}

/**
 * Notes how many of this server's writes an admitted peer has seen, and raises `stored.witnessed`
 * to the highest count that a quorum has seen.
 */
export function afterWitnessing(self: AdmissionState, { id, identity }: Peer): AdmissionState {
  const { stored, data, configuration } = self;
  const { witnessed = 0 } = stored;
  const seen = identity.seen;
  if (seen?.directory !== data.directory || seen.writes <= witnessed) return self;
  const all = Object.entries<number>({ ...self.witnesses, [id]: seen.writes });
  const seenBy = (writes: number): readonly ServerId[] =>
    all.filter(([, it]) => it >= writes).map(([name]) => name);
  const byQuorum = all
    .map(([, writes]) => writes)
    .filter((writes) => isQuorum(configuration, [self.id, ...seenBy(writes)]));
  const most = Math.max(witnessed, ...byQuorum);
  const witnesses = Object.fromEntries(all.filter(([, writes]) => writes > most));
  return {
    ...self,
    witnesses,
    ...(most > witnessed && { stored: { ...stored, witnessed: most } }),
  };
}

function hasRunOnSinceFork({ data, stored }: AdmissionState, mark: DataIdentity): boolean {
  const wasCopiedInThisRun = mark.earlier?.some(({ run }) => run === data.run) === true;
  return wasCopiedInThisRun || (stored.witnessed ?? 0) > commonWrites(mark, data);
}

/**
 * Whether the peer counts as the real server, and `accuser` as a copy of it: the peer runs under
 * the accuser's name and directory id, but does not descend from the accuser's run.
 */
function isRealOwner(accuser: DataIdentity, data: DataIdentity, { identity }: Peer): boolean {
  if (accuser.directory !== data.directory || descendsFrom(data, accuser)) return false;
  // Delayed credentials from before the accuser's run would pass the test above too. So the peer
  // must disown that run by name, which those cannot do. A run without a lineage disowns none.
  return data.earlier === undefined || identity.disowns === accuser.run;
}

/**
 * Forgets the accusers that `peer` shows to be stray copies: either `peer` is the real server of
 * the accuser's name, or it has seen the accuser's directory with another history of writes. If
 * this server was excluded because of its accusers and none is left, it takes part again.
 */
function dropAccusersThatAreClones(
  self: AdmissionState,
  peer: Peer,
  data: DataIdentity,
): AdmissionState {
  const unmasked = Object.entries(self.accusers).filter(([id, accuser]) =>
    id === peer.id
      ? isRealOwner(accuser, data, peer)
      : peer.identity.marks?.some((mark) => haveForked(mark, accuser)),
  );
  if (unmasked.length === 0) return self;
  const accusers = without(self.accusers, ...unmasked.map(([id]) => id));
  const strays = [...self.strays, ...unmasked.map(([, { run }]) => run)];
  const next = { ...self, accusers, strays };
  if (self.stored.accusers === undefined) return next;
  const isLast = Object.keys(accusers).length === 0;
  return isLast ? readmitted(next) : { ...next, stored: { ...self.stored, accusers } };
}

/**
 * Notes that `peer` vouches for this server: it calls the server a member, with this directory. An
 * exclusion that names no accuser ends when all other voters have vouched.
 */
function afterVouching(self: AdmissionState, peer: Peer): AdmissionState {
  const { id, data, stored, configuration } = self;
  if (stored.excluded === undefined || stored.accusers || hasNothingToLose(self)) return self;
  const { cluster, seen, isMember } = peer.identity;
  const known = valueFor(cluster?.incarnations, id) ?? seen?.directory;
  if (known !== data.directory || !isMember) return self;
  const vouchers = [...new Set([...self.vouchers, peer.id])].toSorted();
  const next = { ...self, vouchers };
  return haveAllVouched(next) && isVoter(configuration, peer.id) ? readmitted(next) : next;
}

function haveAllVouched({ id, configuration, vouchers }: AdmissionState): boolean {
  const voters = otherMembers(configuration, id).filter((it) => isVoter(configuration, it));
  return voters.every((it) => vouchers.includes(it));
}

function readmitted(self: AdmissionState): AdmissionState {
  const { excluded, accusers, ...stored } = self.stored;
  return { ...self, stored, excluded: null };
}
