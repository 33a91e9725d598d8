/**
 * The admission protocol, as pure functions: whom a server talks to, and when it participates.
 * `test/shell/identity/model.ts` model-checks it. `docs/members.md` explains it.
 *
 * Servers tell each other what they have seen, and each draws its own conclusions. A server refuses
 * the peers that contradict what it knows, and excludes only itself. So an empty, foreign or stray
 * server expels no running member.
 */
import { isQuorum, noConfiguration, otherMembers, type ServerId } from "../../kernel/index.ts";
import { type Diagnosis, within } from "../base/codes.ts";
import { idsOf, isLaterId, nameOf, numberOf } from "../base/names.ts";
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
import { RESTORE, replaceAdvice, returnAdvice, TWO_CLUSTERS } from "../participation/messages.ts";
import {
  type AdmissionState,
  awaitsId,
  directoryOf,
  hasNothingToLose,
  isUnknownVoter,
  type Peer,
} from "./admission-state.ts";
import { afterBootstrapStep } from "./bootstrap.ts";
import { haveForked, lastWritingRun, missingWrites } from "./lineage.ts";
import {
  accusationOf,
  afterReplacement,
  afterTestimony,
  afterWitnessing,
  noteCloneOfSelf,
  oldCopyAdvice,
  oldCopyText,
} from "./old-copy.ts";
import { afterRebinding, mayBeRebound } from "./rebinding.ts";
import { afterSecondRestore, detectOtherBackup, isSecondRestore } from "./restores.ts";

/** The most marks of other members that a handshake has room for. */
const MAX_MARKS = 6;

/**
 * The fields of the stored identity that must be durable as soon as they change. Peers hear of a
 * change only after that, and before any message that depends on it.
 */
const DURABLE = [
  "cluster",
  "addresses",
  "backup",
  "promised",
  "excluded",
  "accusers",
  "contradictions",
  "configuredFrom",
] as const;

export interface Start extends Pick<AdmissionState, "id" | "data" | "stored"> {
  /**
   * The voters with which this server's directory was made, sorted. Empty if this server is not one
   * of them.
   */
  readonly bootstrapMembers: readonly ServerId[];
  /** The fingerprint of `bootstrapMembers`; "" if there are none. */
  readonly bootstrapHash: string;
  /** This server is the only member in its snapshot, and its log has no other configuration. */
  readonly isAlone: boolean;
}

export function started({
  bootstrapMembers,
  bootstrapHash,
  isAlone,
  ...start
}: Start): AdmissionState {
  const { stored, data } = start;
  const { id = start.id } = stored;
  const self: AdmissionState = {
    ...start,
    id,
    bootstrapHash,
    blank: null,
    excluded: stored.excluded ?? null,
    configuration: noConfiguration,
    snapshotVoters: bootstrapMembers,
    liveIds: [],
    hasTerm: false,
    accusers: stored.accusers ?? {},
    disowned: {},
    strays: [],
    vouchers: [],
    witnesses: {},
  };
  if (stored.cluster ?? stored.excluded) return self;
  // A server that was added to a restored cluster has its `backup` too, but is no founder.
  const isFounder = bootstrapMembers.length > 0 && !stored.isAdded;
  if (stored.backup !== undefined && (hasWritten(data) || !isFounder)) return self;
  if (!hasWritten(data)) {
    const blank = { bootstrapMembers, bootstrapHash, met: {} };
    return { ...self, ...afterBootstrapStep({ ...self, blank }, null) };
  }
  // The directory has data but no cluster id: it is from before identities, or was imported. A
  // server that is the only member can choose the id itself: nobody else has to agree.
  const cluster = { id: data.run, incarnations: { [id]: data.directory }, isLogged: false };
  return isAlone ? afterRecord(self, cluster) : self;
}

/** The identity to present to `peer`, which has this role in the configuration. */
export function introduction(
  self: AdmissionState,
  peer: ServerId,
  role: "voter" | "learner" | null,
): Introduction {
  const { peers, cluster, backup, promised, excluded } = self.stored;
  const seen = valueFor(peers, peer);
  const accuser = valueFor(self.accusers, peer)?.run;
  const disowns = valueFor(self.disowned, peer);
  const marks = marksOfOthers(self, peer).flatMap((mark) => lastWritingRun(mark) ?? []);
  const isSuccessor = isLaterId(peer) && idsOf(nameOf(peer), self.liveIds)[0] === peer;
  const isUnbound = role === "voter" && directoryOf(self.stored, peer) === undefined;
  const mayHaveVoted = isUnbound && isUnknownVoter(self, peer);
  return {
    ...(cluster && { cluster }),
    ...(backup !== undefined && { backup }),
    ...(promised !== undefined && { promised }),
    ...(excluded !== undefined && { isExcluded: true }),
    ...(accuser !== undefined && { accuser }),
    ...(disowns !== undefined && { disowns }),
    ...(marks.length > 0 && { marks: marks.slice(0, MAX_MARKS) }),
    ...(self.blank && { founding: self.blank.bootstrapHash }),
    ...(awaitsId(self) && { awaitsId: true }),
    ...(isLaterId(peer) && { receiver: peer }),
    ...(isSuccessor && { isSuccessor }),
    ...(isUnbound && backup !== undefined && !mayHaveVoted && { isNewVoter: true }),
    ...(seen && { seen }),
    // An empty server of 0.10.0 would join any peer that calls it a member.
    isMember: role !== null && !mayHaveVoted,
    isVoter: role === "voter",
  };
}

interface Meeting {
  readonly next: AdmissionState;
  readonly refusal: PeerRefusal | null;
}

/** The id that the sender of these credentials expects this server to have. */
export function receiverOf({ id }: AdmissionState, { identity }: Credentials): ServerId {
  return identity.receiver ?? nameOf(id);
}

/** The transition on a peer's credentials, and the refusal if the peer is not admitted. */
export function meet(self: AdmissionState, peer: Peer): Meeting {
  const id = receiverOf(self, peer);
  if (isSecondRestore(self, peer, id)) return meetAsItself(afterSecondRestore(self, peer), peer);
  if (id === self.id) return meetAsItself(self, peer);
  if (self.blank === null || nameOf(id) !== self.id) return meetAsAnother(self, peer, id);
  // The peer expects a later id of this blank server's name, such as `n2~directory:2`. Meet the
  // peer as a new server with that id would, and keep the id only if that server would join.
  const blank = { bootstrapMembers: [], bootstrapHash: "", met: {}, isTooLate: true };
  const { next, refusal } = meetAsItself({ ...self, id, blank, excluded: null }, peer);
  if (next.blank === null) return { next: { ...next, stored: { ...next.stored, id } }, refusal };
  return { next: { ...self, excluded: self.excluded ?? nameOf(next.excluded) }, refusal };
}

/** The peer expects this server to have the id `id`, which belongs to another data directory. */
function meetAsAnother(self: AdmissionState, peer: Peer, id: ServerId): Meeting {
  const foreign = detectForeignPeer(self, peer);
  if (foreign !== null) return { next: self, refusal: refusalOf(foreign) };
  const what = `${peer.id} expects another data directory of ${self.id}`;
  const stray = `if ${peer.id} is a stray copy, stop it and start all real voters`;
  const own = `start ${self.id} with that directory; if it is lost, ${returnAdvice(self.id)}`;
  const message = `${what}: ${stray}; otherwise ${own}`;
  const isLater = nameOf(id) === nameOf(self.id) && numberOf(id) > numberOf(self.id);
  const isReplaced = isLater && peer.identity.isSuccessor && isCredible(self, peer);
  const next = isReplaced ? afterReplacement(self, nameOf(message)) : self;
  return { next, refusal: refusalOf({ code: "wrong-directory", message }) };
}

function meetAsItself(before: AdmissionState, peer: Peer): Meeting {
  const heard = afterHearing(afterRebinding(noteCloneOfSelf(before, peer), peer), peer);
  const exclusion = exclusionOf(heard);
  if (exclusion !== null) {
    return { next: heard, refusal: refusalOf(within(`${heard.id} takes no part`, exclusion)) };
  }
  const dispute = detectForeignPeer(heard, peer) ?? detectDispute(heard, peer);
  if (dispute !== null) return { next: heard, refusal: refusalOf(dispute) };
  const self = afterLearning(heard, peer);
  const lost = detectLoss(self, peer);
  if (lost !== null) return { next: self, refusal: refusalOf(lost, true) };
  if (self.blank !== null) return { next: self, refusal: null };
  // The first vote of a restored voter may arrive before the credentials that show its first write.
  // So store its directory now, although `withMark` would skip it.
  const isFirst = peer.identity.founding === undefined && isUnknownVoter(self, peer.id);
  const stored = isFirst
    ? { ...self.stored, peers: { ...self.stored.peers, [peer.id]: peer.data } }
    : withMark(self.stored, peer.id, peer.data);
  return { next: afterWitnessing({ ...self, stored }, peer), refusal: null };
}

/**
 * Whether `next.stored` must be durable before the server goes on. A change that only raises
 * high-water marks may be stored later.
 */
export function mustBeDurable(before: AdmissionState, next: AdmissionState): boolean {
  return (
    DURABLE.some((field) => next.stored[field] !== before.stored[field]) ||
    (next.blank === null) !== (before.blank === null) ||
    Object.keys(next.stored.peers).some((id) => isUnknownVoter(before, id))
  );
}

function refusalOf({ message, code }: Diagnosis, isFinal = false): PeerRefusal {
  return { reason: message, code, isFinal };
}

/**
 * The state after `leader` has contradicted a committed entry. This server refuses that peer from
 * now on. `isOutvoted` says that a quorum of the members have contradicted this server as leaders,
 * so its own history is the one that the cluster has abandoned.
 */
export function afterContradiction(
  self: AdmissionState,
  leader: ServerId,
  why: string,
): { readonly next: AdmissionState; readonly isOutvoted: boolean } {
  const isKnown = valueFor(self.stored.contradictions, leader) !== undefined;
  const contradictions = { ...self.stored.contradictions, [leader]: why };
  const next = isKnown ? self : { ...self, stored: { ...self.stored, contradictions } };
  return { next, isOutvoted: isQuorum(self.configuration, Object.keys(contradictions)) };
}

/** Why this server refuses `peer` for a contradiction, and the ways out; null if it does not. */
export function contradictionOf({ id, stored }: AdmissionState, peer: ServerId): Diagnosis | null {
  const why = valueFor(stored.contradictions, peer);
  if (why === undefined) return null;
  const safely = `by a server with a new name, and keep the real ${peer} running until then`;
  const stray = `if ${peer} is a stray copy, stop it and replace ${peer} ${safely}`;
  const message = `${why}: ${stray}; if a majority follows it, ${replaceAdvice(id)}`;
  return { code: "conflicting-logs", message };
}

/**
 * The state after an identity record of the log was applied. A server that has no cluster id yet
 * takes that of the record.
 */
export function afterRecord(self: AdmissionState, record: ClusterIdentity): AdmissionState {
  const cluster = mergedIdentity(self.stored.cluster, record);
  return cluster === self.stored.cluster ? self : { ...self, stored: { ...self.stored, cluster } };
}

/** Why server `id` has lost data, if it now has `data`; null if nothing shows that. */
function detectDataLoss(known: StoredIdentity, id: ServerId, data: DataIdentity): Diagnosis | null {
  const mark = valueFor(known.peers, id);
  const incarnation = directoryOf(known, id);
  if (incarnation !== undefined && incarnation !== data.directory) return otherDirectory(id);
  // Credentials of one run may arrive out of order, so a lower count from that run shows no loss.
  const missing = mark?.run === data.run ? 0 : missingWrites(mark, data);
  if (missing === 0) return null;
  return { code: "old-copy", message: `${oldCopyText(id, missing)}: ${oldCopyAdvice(id)}` };
}

/** `known` with the high-water mark of `id` raised. A directory without data leaves no mark. */
function withMark(known: StoredIdentity, id: ServerId, data: DataIdentity): StoredIdentity {
  const mark = valueFor(known.peers, id);
  const isHigher = mark?.directory !== data.directory || data.writes > mark.writes;
  if (isHigher && hasWritten(data)) return { ...known, peers: { ...known.peers, [id]: data } };
  // An upgrade or a rollback of the peer need not raise its count of writes.
  const { readsReferences = false } = data;
  if (mark === undefined || readsReferences === (mark.readsReferences ?? false)) return known;
  return { ...known, peers: { ...known.peers, [id]: { ...mark, readsReferences } } };
}

/** Why this server does not participate, and the ways out; null if it does. */
export function exclusionOf(
  self: Pick<AdmissionState, "id" | "excluded" | "stored">,
): Diagnosis | null {
  const { id, excluded, stored } = self;
  if (excluded === null) return null;
  // Most stored exclusions say how to get out of them. The oldest, which peers can lift, are
  // recognised only by the lack of that advice, so it is added below.
  if (excluded.includes(RESTORE))
    return { code: stored.accusers ? "old-copy" : "wrong-directory", message: excluded };
  const message = `${excluded}; if ${id} has its latest data, start all other voters; ${RESTORE}`;
  return { code: "waiting-for-members", message };
}

/**
 * Whether to believe what `peer` says about this server. A known stray copy, or a peer that has
 * lost data itself, must not be able to make this server exclude itself.
 */
function isCredible(self: AdmissionState, peer: Peer): boolean {
  if (detectStray(self, peer) !== null) return false;
  return detectDataLoss(self.stored, peer.id, peer.data) === null;
}

/** The state after hearing what `peer` says about this server, which may exclude or readmit it. */
function afterHearing(self: AdmissionState, peer: Peer): AdmissionState {
  const { id, data, stored } = self;
  if (self.excluded !== null && stored.excluded === undefined) return self;
  if (!isCredible(self, peer)) return self;
  const mismatch = detectOwnMismatch(self, peer);
  if (mismatch === null) {
    return detectForeignPeer(self, peer) === null ? afterTestimony(self, peer) : self;
  }
  // If this server's own cluster identity binds it to this directory, it believes that rather than
  // the peer, which may belong to a copy of the cluster.
  const isBound = valueFor(stored.cluster?.incarnations, id) === data.directory;
  if (isBound || self.excluded !== null) return self;
  // A server with an empty directory may only have met a server of another cluster, and can do no
  // harm after a restart. So its exclusion is not stored, unless the peer has seen this directory.
  const isPermanent = peer.identity.seen?.directory === data.directory || !hasNothingToLose(self);
  const next = { ...self, excluded: mismatch.message };
  return isPermanent ? { ...next, stored: { ...stored, excluded: mismatch.message } } : next;
}

/** Why this server and a peer of its cluster cannot both be what they claim; null if they can. */
function detectDispute(self: AdmissionState, peer: Peer): Diagnosis | null {
  return detectStray(self, peer) ?? accusationOf(self, peer) ?? detectOwnMismatch(self, peer);
}

/** Why the peer must not participate, whichever history is the cluster's; null if it may. */
function detectLoss({ stored }: AdmissionState, { id, data, identity }: Peer): Diagnosis | null {
  const lost = detectDataLoss(stored, id, data);
  if (lost !== null || !identity.isExcluded) return lost;
  return { code: "refused-peer", message: `${id} takes no part: its status says why` };
}

/**
 * Why the peer is a stray copy; null if nothing shows that. A stray may have all the writes that
 * this server has seen of it, so `detectDataLoss` would let it pass.
 */
function detectStray(self: AdmissionState, peer: Peer): Diagnosis | null {
  const { id, data, identity } = peer;
  const contradiction = contradictionOf(self, id);
  if (contradiction !== null) return contradiction;
  if (peer.hasTwin)
    return {
      code: "refused-peer",
      message: `two servers run as ${id}: stop the one that is a copy`,
    };
  const mark = valueFor(self.stored.peers, id);
  if (mark === undefined || data.writes <= mark.writes) return null;
  if (lastWritingRun(data)?.run === lastWritingRun(mark)?.run) return null;
  const sawForkedPeers = marksOfOthers(self, id).some((own) =>
    identity.marks?.some((it) => haveForked(it, own)),
  );
  if (!sawForkedPeers) return null;
  const advice = `stop the copy, and start the real ${id}; if there is none, ${replaceAdvice(id)}`;
  const message = `${id} has run with copies of other members, apart from ${self.id}: ${advice}`;
  return { code: "refused-peer", message };
}

function marksOfOthers(self: AdmissionState, peer: ServerId): readonly DataIdentity[] {
  return otherMembers(self.configuration, self.id)
    .filter((id) => id !== peer)
    .flatMap((id) => valueFor(self.stored.peers, id) ?? []);
}

/** Why, by the peer's account, this server has the wrong directory; null if nothing shows that. */
function detectOwnMismatch(self: AdmissionState, peer: Peer): Diagnosis | null {
  const { id, data, stored, blank } = self;
  const { cluster, seen, backup, founding: peerHash, isVoter, isNewVoter } = peer.identity;
  const isEmpty = blank !== null && stored.backup === undefined;
  const isOwnCluster = hasNothingToLose(self)
    ? isEmpty || backup === stored.backup
    : cluster !== undefined && cluster.id === stored.cluster?.id;
  const incarnation =
    valueFor(cluster?.incarnations, id) ?? (hasNothingToLose(self) ? seen?.directory : undefined);
  if (incarnation === data.directory || mayBeRebound(self, peer)) return null;
  if (incarnation !== undefined && isOwnCluster) return otherDirectory(id);
  // If a running cluster counts this blank server as a voter, the server may have voted with a disk
  // that is now lost, and could vote twice in one term. Any other server can wait to be added.
  const mayHaveVoted = peerHash === undefined && isVoter;
  if (!mayHaveVoted || !isEmpty) return null;
  if (backup !== undefined && !isNewVoter) return unrestoredVoter(id);
  // A cluster without an id cannot tell which voters have had a directory, so `join` is no excuse.
  if (cluster === undefined && backup === undefined) return voterWithoutData(id);
  if (!blank.bootstrapMembers.includes(nameOf(peer.id))) return null;
  const isNew = "if it was just added by force and never took part, start it empty and with join";
  const advice = `start it with its data directory; ${isNew}; if it has none, ${returnAdvice(id)}`;
  const message = `${peer.id} belongs to a cluster that ${id} has not founded: ${advice}`;
  return { code: "wrong-directory", message };
}

/** Why the peer is not of this server's cluster; null if it is, or may come to be. */
function detectForeignPeer(self: AdmissionState, peer: Peer): Diagnosis | null {
  const { id, stored, blank } = self;
  const { identity } = peer;
  const otherBackup = detectOtherBackup(self, peer);
  if (otherBackup !== null) return otherBackup;
  if (blank !== null) {
    const differ =
      blank.bootstrapHash && identity.founding && blank.bootstrapHash !== identity.founding;
    if (!differ) return null;
    const advice = "delete their data directories, and give all initial members the same `members`";
    const message = `${peer.id} and ${id} were started with different bootstrap members: ${advice}`;
    return { code: "settings-differ", message };
  }
  if (identity.founding !== undefined) return null;
  const own = stored.cluster;
  const other = identity.cluster;
  const incarnation = valueFor(other?.incarnations, id) ?? self.data.directory;
  const isOther = own && other ? own.id !== other.id : incarnation !== self.data.directory;
  if (!isOther) return null;
  const ids = `${other?.id} and ${own?.id ?? "one without an id"}`;
  const what = `${peer.id} and ${id} have the data of different clusters, ${ids}`;
  return { code: "wrong-directory", message: `${what}: ${TWO_CLUSTERS}` };
}

/** Adopts the identity of the peer's cluster, if this server belongs to it. */
function afterLearning(self: AdmissionState, peer: Peer): AdmissionState {
  const { stored, blank } = self;
  if (blank !== null) return { ...self, ...afterBootstrapStep({ ...self, blank }, peer) };
  const { cluster, isPartial } = peer.identity;
  if (cluster === undefined || isPartial) return self;
  const belongs =
    stored.cluster !== undefined ||
    stored.backup !== undefined ||
    valueFor(cluster.incarnations, self.id) === self.data.directory;
  return belongs ? afterRecord(self, cluster) : self;
}

function voterWithoutData(id: ServerId): Diagnosis {
  const what = `${id} is a voter, but its data directory is empty`;
  const lost = `if it has none, remove ${id}, and add a server with another name`;
  return {
    code: "wrong-directory",
    message: `${what}: start it with its data; ${lost}; ${RESTORE}`,
  };
}

function unrestoredVoter(id: ServerId): Diagnosis {
  const what = `${id} is a voter of a restored cluster, but its data directory is empty`;
  const message = `${what}: start it with its data; if it has none, ${returnAdvice(id)}`;
  return { code: "wrong-directory", message };
}

function otherDirectory(id: ServerId): Diagnosis {
  const what = `${id} had another data directory before`;
  const message = `${what}: start it with that one; if it is lost, ${returnAdvice(id)}`;
  return { code: "wrong-directory", message };
}
