/**
 * What a server does when a peer, its *accuser*, has seen writes of it that it lacks. Either this
 * server runs on an old copy, or the accuser is a stray copy that ran on beside a copy of this one.
 *
 * The two refuse each other in any case. A server that a quorum has seen running on since the fork
 * goes on, unless a quorum accuses it. Any other server has only just started on what may be an old
 * copy. It must not form a majority with peers that know less than its accuser, so it stays out
 * until the accuser is shown to be a stray.
 */
import { isQuorum, isVoter, otherMembers, type ServerId } from "../../kernel/index.ts";
import { type DataIdentity, valueFor } from "../interfaces/identity.ts";
import type { Diagnosis } from "../participation/codes.ts";
import { replaceAdvice } from "../participation/messages.ts";
import { type Admission, hasNothingToLose, type Peer, without } from "./admission-state.ts";
import { commonWrites, descendsFrom, haveForked, missingWrites } from "./lineage.ts";

export function oldCopyText(id: ServerId, missing: number): string {
  return `the data of ${id} is an old copy, which lacks ${missing} writes`;
}

export function oldCopyAdvice(id: ServerId): string {
  return `start ${id} with its latest data; if that is lost, ${replaceAdvice(id)}`;
}

/** What `peer` accuses this server of, and the ways out; null if of nothing. */
export function accusationOf({ id, data }: Admission, peer: Peer): Diagnosis | null {
  const missing = missingWrites(peer.identity?.seen, data);
  if (missing === 0) return null;
  const stray = `if ${peer.id} is a stray copy, stop it and start the real ${peer.id}`;
  const what = `${oldCopyText(id, missing)}, says ${peer.id}`;
  return { code: "old-copy", message: `${what}: ${stray}; otherwise ${oldCopyAdvice(id)}` };
}

/** The transition on the word of a peer of this cluster, against which nothing is known. */
export function afterTestimony(self: Admission, peer: Peer): Admission {
  const { data, identity } = peer;
  if (data === undefined || identity === undefined || self.strays.includes(data.run)) return self;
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
 * The transition on a peer's word that a later directory has replaced this one. That peer may never
 * have met this directory, so it cannot tell an old copy from the original. Neither is needed any
 * more. But the peer may be a stray, so a server goes on if its cluster has accepted this run.
 */
export function afterReplacement(self: Admission, why: string): Admission {
  const { stored, data } = self;
  const isWitnessed = (stored.witnessed ?? 0) > data.found;
  if (self.excluded !== null || isWitnessed || haveAllVouched(self)) return self;
  return { ...self, excluded: why, stored: { ...stored, excluded: why } };
}

/** Notes that a run which this server never had has accused `peer` under this server's name. */
export function noteCloneOfSelf(self: Admission, { id, identity }: Peer): Admission {
  const run = identity?.accuser;
  if (run === undefined || valueFor(self.disowned, id) === run) return self;
  const isOwn = [self.data, ...(self.data.earlier ?? [])].some((it) => it.run === run);
  return isOwn ? self : { ...self, disowned: { ...self.disowned, [id]: run } };
}

/** Notes the writes of this server that an admitted peer has seen, and those that a quorum has. */
export function afterWitnessing(self: Admission, { id, identity }: Peer): Admission {
  const { stored, data, configuration } = self;
  const { witnessed = 0 } = stored;
  const seen = identity?.seen;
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

function hasRunOnSinceFork({ data, stored }: Admission, mark: DataIdentity): boolean {
  const wasCopiedInThisRun = mark.earlier?.some(({ run }) => run === data.run) === true;
  return wasCopiedInThisRun || (stored.witnessed ?? 0) > commonWrites(mark, data);
}

/** Whether the peer, which has the name of `accuser`, runs on although that is not its past. */
function isRealOwner(accuser: DataIdentity, data: DataIdentity, { identity }: Peer): boolean {
  if (accuser.directory !== data.directory || descendsFrom(data, accuser)) return false;
  // Late credentials of the accuser's own past cannot name its run. Earlier releases name none.
  return data.earlier === undefined || identity?.disowns === accuser.run;
}

/**
 * Forgets the accusers that `peer` shows to be strays: it is the real owner of the accuser's name,
 * or it has seen the accuser's directory take another course.
 */
function dropAccusersThatAreClones(self: Admission, peer: Peer, data: DataIdentity): Admission {
  const unmasked = Object.entries(self.accusers).filter(([id, accuser]) =>
    id === peer.id
      ? isRealOwner(accuser, data, peer)
      : peer.identity?.marks?.some((mark) => haveForked(mark, accuser)),
  );
  if (unmasked.length === 0) return self;
  const accusers = without(self.accusers, ...unmasked.map(([id]) => id));
  const strays = [...self.strays, ...unmasked.map(([, { run }]) => run)];
  const next = { ...self, accusers, strays };
  if (self.stored.accusers === undefined) return next;
  const isLast = Object.keys(accusers).length === 0;
  return isLast ? readmitted(next) : { ...next, stored: { ...self.stored, accusers } };
}

/** An exclusion that names no accuser ends when all other voters vouch. */
function afterVouching(self: Admission, peer: Peer): Admission {
  const { id, data, stored, configuration } = self;
  if (stored.excluded === undefined || stored.accusers || hasNothingToLose(self)) return self;
  const { cluster, seen, isMember } = peer.identity ?? {};
  const known = valueFor(cluster?.incarnations, id) ?? seen?.directory;
  if (known !== data.directory || !isMember) return self;
  const vouchers = [...new Set([...self.vouchers, peer.id])].toSorted();
  const next = { ...self, vouchers };
  return haveAllVouched(next) && isVoter(configuration, peer.id) ? readmitted(next) : next;
}

function haveAllVouched({ id, configuration, vouchers }: Admission): boolean {
  const voters = otherMembers(configuration, id).filter((it) => isVoter(configuration, it));
  return voters.every((it) => vouchers.includes(it));
}

function readmitted(self: Admission): Admission {
  const { excluded, accusers, ...stored } = self.stored;
  return { ...self, stored, excluded: null };
}
