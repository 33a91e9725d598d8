/**
 * The admission protocol, as pure functions: whom a server talks to, and when it participates.
 * `test/shell/identity/model.ts` model-checks it. `docs/identity.md` explains it.
 *
 * Servers exchange facts, never verdicts. Each refuses the peers that contradict what it knows,
 * and excludes only itself. So an empty or foreign server expels nobody.
 */
import type { ServerId } from "../../kernel/index.ts";
import {
  type ClusterIdentity,
  type Credentials,
  type DataIdentity,
  hasWritten,
  type Introduction,
  mergedIdentity,
  type PeerRefusal,
  type StoredIdentity,
  valueFor,
} from "../interfaces/identity.ts";
import { afterBootstrapStep, type Blank } from "./bootstrap.ts";

/** The state of one server. Only `stored` and `data` outlive a restart. */
export interface Admission {
  readonly id: ServerId;
  readonly data: DataIdentity;
  readonly stored: StoredIdentity;
  /** The bootstrap state, while its kernel waits. Null once it belongs to a cluster. */
  readonly blank: Blank | null;
  /** Why it does not participate until it restarts. */
  readonly excluded: string | null;
  /** Its state machine ignores identity records, so peers of earlier releases may get them. */
  readonly isRecordHarmless: boolean;
}

/** A peer, and the credentials that it has just presented. */
export interface Peer extends Credentials {
  readonly id: ServerId;
  /** It has accepted a connection of this server. Earlier releases say no more than that. */
  readonly hasWelcomed?: boolean;
}

export interface Start extends Omit<Admission, "blank" | "excluded"> {
  /** The voters with which its directory was made, sorted, if it is one of them; else none. */
  readonly bootstrapMembers: readonly ServerId[];
  /** The fingerprint of `bootstrapMembers`; "" if there are none. */
  readonly bootstrapHash: string;
  /** Its snapshot names it as the only member, and its log has no other configuration. */
  readonly isAlone: boolean;
}

export function started({ bootstrapMembers, bootstrapHash, isAlone, ...start }: Start): Admission {
  const { id, stored, data } = start;
  const self = { ...start, blank: null, excluded: stored.excluded ?? null };
  if (stored.cluster ?? stored.backup ?? stored.excluded) return self;
  if (!hasWritten(data)) {
    const blank = { bootstrapMembers, bootstrapHash, met: {} };
    return { ...self, ...afterBootstrapStep({ ...self, blank }, null) };
  }
  // An earlier release wrote its data. Alone, it needs nobody's agreement on an id.
  const cluster = { id: data.run, incarnations: { [id]: data.directory }, isLogged: false };
  return isAlone ? afterRecord(self, cluster) : self;
}

/** The identity to present to `peer`, which has this role in the configuration. */
export function introduction(
  self: Admission,
  peer: ServerId,
  role: "voter" | "learner" | null,
): Introduction {
  const { peers, superseded, excluded, isAdded, ...stored } = self.stored;
  const seen = valueFor(peers, peer);
  return {
    ...stored,
    ...(self.blank && { founding: self.blank.bootstrapHash }),
    ...(seen && { seen }),
    isMember: role !== null,
    isVoter: role === "voter",
  };
}

/** The transition on a peer's credentials, and the refusal if the peer is not admitted. */
export function meet(
  before: Admission,
  peer: Peer,
): { readonly next: Admission; readonly refusal: PeerRefusal | null } {
  const excluded = before.excluded ?? detectOwnMismatch(before, peer);
  if (excluded !== null) {
    const reason = `${before.id} takes no part: ${excluded}`;
    // An empty directory may only have met a foreign server. It can do no harm after a restart.
    const isKnown = peer.identity?.seen?.directory === before.data.directory;
    const isPermanent = before.excluded === null && (isKnown || !hasNothingToLose(before));
    const stored = isPermanent ? { ...before.stored, excluded } : before.stored;
    return { next: { ...before, stored, excluded }, refusal: { reason, isFinal: false } };
  }
  const foreign = detectForeignPeer(before, peer);
  if (foreign !== null) return { next: before, refusal: { reason: foreign, isFinal: false } };
  const self = afterLearning(before, peer);
  const { stored } = self;
  const lost = peer.data === undefined ? null : detectDataLoss(stored, peer.id, peer.data);
  if (lost !== null) return { next: self, refusal: { reason: lost, isFinal: true } };
  if (peer.data === undefined || self.blank !== null) return { next: self, refusal: null };
  return { next: { ...self, stored: withMark(stored, peer.id, peer.data) }, refusal: null };
}

/** The state after an identity record of the log was applied. The first one gives the id. */
export function afterRecord(self: Admission, record: ClusterIdentity): Admission {
  const cluster = mergedIdentity(self.stored.cluster, record);
  return cluster === self.stored.cluster ? self : { ...self, stored: { ...self.stored, cluster } };
}

/** The state after an earlier release has refused this server permanently. */
export function afterFinalRefusal(self: Admission, why: string): Admission {
  // Such a peer trusts the first directory that it sees, so its refusal excludes only a server
  // without data.
  return hasNothingToLose(self) ? { ...self, excluded: self.excluded ?? why } : self;
}

/** Why server `id` has lost data, if it now has `data`; null if nothing shows that. */
export function detectDataLoss(
  known: StoredIdentity,
  id: ServerId,
  data: DataIdentity,
): string | null {
  const mark = valueFor(known.peers, id);
  const incarnation = valueFor(known.cluster?.incarnations, id) ?? mark?.directory;
  if (incarnation !== undefined && incarnation !== data.directory) return otherDirectory(id);
  // Within one run, a peer's credentials may be reordered.
  return mark?.run === data.run ? null : detectRollback(id, mark, data.directory, data.found);
}

/** `known` with the high-water mark of `id` raised. A directory without data leaves no mark. */
export function withMark(known: StoredIdentity, id: ServerId, data: DataIdentity): StoredIdentity {
  const mark = valueFor(known.peers, id);
  const isHigher = mark?.directory !== data.directory || data.writes > mark.writes;
  return isHigher && hasWritten(data) ? { ...known, peers: { ...known.peers, [id]: data } } : known;
}

/** Whether an earlier release would make another state of this server's log. */
export function needsThisRelease({ stored, isRecordHarmless }: Admission): boolean {
  return stored.backup !== undefined || (stored.cluster?.isLogged === true && !isRecordHarmless);
}

function hasNothingToLose({ data, stored }: Admission): boolean {
  return !hasWritten(data) && stored.cluster === undefined;
}

/** Why the peer's credentials exclude this server; null if they do not. */
function detectOwnMismatch(self: Admission, peer: Peer): string | null {
  const { id, data, stored, blank } = self;
  const { cluster, seen, backup, founding: peerHash, isVoter } = peer.identity ?? {};
  const floor = seen?.run === data.run ? data.writes : data.found;
  const rollback = detectRollback(id, seen, data.directory, floor);
  if (rollback !== null) return rollback;
  const isOwnCluster = hasNothingToLose(self)
    ? blank !== null || backup === stored.backup
    : cluster !== undefined && cluster.id === stored.cluster?.id;
  const incarnation =
    valueFor(cluster?.incarnations, id) ?? (hasNothingToLose(self) ? seen?.directory : undefined);
  if (incarnation === data.directory) return null;
  if (incarnation !== undefined && isOwnCluster) return otherDirectory(id);
  // A voter of a running cluster may have voted before. Any other server can wait to be added.
  const mayHaveVoted = peer.identity
    ? peerHash === undefined && isVoter
    : (peer.data?.found ?? 0) > 1;
  if (!mayHaveVoted || blank?.bootstrapMembers.includes(peer.id) !== true) return null;
  const advice = `start it with its data directory; if it has none, ${replace(id)}, with --join`;
  return `${peer.id} belongs to a cluster that ${id} has not founded: ${advice}`;
}

/** Why the peer is not of this server's cluster; null if it is, or may come to be. */
function detectForeignPeer(self: Admission, peer: Peer): string | null {
  const { id, stored, blank } = self;
  const { identity } = peer;
  if (identity === undefined) {
    if (!needsThisRelease(self)) return null;
    return `${peer.id} runs a release that cannot apply the log of ${id}: upgrade it`;
  }
  if (blank !== null) {
    const differ =
      blank.bootstrapHash && identity.founding && blank.bootstrapHash !== identity.founding;
    if (!differ) return null;
    const advice =
      "delete their data directories, and give all bootstrap members the same --members";
    return `${peer.id} and ${id} were started with different bootstrap members: ${advice}`;
  }
  if (identity.founding !== undefined) return null;
  if (identity.backup !== stored.backup) {
    const advice = "restore every server from the same file, with the same --members";
    return `${peer.id} and ${id} were not restored from the same backup: ${advice}`;
  }
  const [own, other] = [stored.cluster, identity.cluster];
  const incarnation = valueFor(other?.incarnations, id) ?? self.data.directory;
  const isOther = own && other ? own.id !== other.id : incarnation !== self.data.directory;
  if (!isOther) return null;
  const ids = `${other?.id} and ${own?.id ?? "one without an id"}`;
  const advice = "see that each has its own data directory";
  return `${peer.id} and ${id} have the data of different clusters, ${ids}: ${advice}`;
}

/** Adopts the identity of the peer's cluster, if this server belongs to it. */
function afterLearning(self: Admission, peer: Peer): Admission {
  const { stored, blank } = self;
  if (blank !== null) return { ...self, ...afterBootstrapStep({ ...self, blank }, peer) };
  const { cluster, isPartial } = peer.identity ?? {};
  if (cluster === undefined || isPartial) return self;
  const belongs =
    stored.cluster !== undefined ||
    stored.backup !== undefined ||
    valueFor(cluster.incarnations, self.id) === self.data.directory;
  return belongs ? afterRecord(self, cluster) : self;
}

function detectRollback(
  id: ServerId,
  mark: DataIdentity | undefined,
  directory: string,
  writes: number,
): string | null {
  if (mark?.directory !== directory || mark.writes <= writes) return null;
  const what = `the data of ${id} is an old copy, which lacks ${mark.writes - writes} writes`;
  return `${what}: start it with its latest data; if that is lost, ${replace(id)}`;
}

function otherDirectory(id: ServerId): string {
  const what = `${id} had another data directory before`;
  return `${what}: start it with that one; if it is lost, ${replace(id)}`;
}

function replace(id: ServerId): string {
  return `replace ${id} by a server with a new name and an empty directory`;
}
