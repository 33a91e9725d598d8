/**
 * A bootstrap member that gets a new directory after the bootstrap, but before the first term.
 *
 * Each other bootstrap member without a term durably binds the name to the new directory, once.
 * The new directory participates when all of them have. Then nobody has counted a vote of the old
 * one, and nobody will. If one of them had a term, the others return to the old directory.
 */
import type { ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { type ClusterIdentity, hasWritten, valueFor } from "../interfaces/identity.ts";
import { replaceAdvice } from "../participation/messages.ts";
import { type AdmissionState, type Peer, without } from "./admission-state.ts";

/** Whether `peer` will bind the name of this blank server anew, when it meets it. */
export function mayBeRebound(
  { id, blank }: AdmissionState,
  { data, identity, ...peer }: Peer,
): boolean {
  if (blank?.bootstrapMembers.includes(peer.id) !== true || data.earlier === undefined)
    return false;
  const { cluster, backup } = identity;
  return !hasWritten(data) && backup === undefined && isOpenTo(cluster, id);
}

/** The message of a blank server that some bootstrap members have bound anew, but not all. */
export function partlyRebound(id: ServerId): Diagnosis {
  const unused = "if the cluster never held data, start all servers on new directories";
  const what = `${id} had another data directory before: start it with that one`;
  const message = `${what}; ${unused}; otherwise ${replaceAdvice(id)}`;
  return { code: "wrong-directory", message };
}

/**
 * The transition of a server that already has its cluster. It may bind the name of `peer` to a new
 * directory, or take back such a binding that `peer` shows to have failed.
 */
export function afterRebinding(self: AdmissionState, peer: Peer): AdmissionState {
  const { stored } = self;
  if (stored.cluster === undefined || self.excluded !== null) return self;
  const cluster = rebound(self, stored.cluster, peer) ?? reverted(self, stored.cluster, peer);
  return cluster === null ? self : { ...self, stored: { ...stored, cluster } };
}

function isOpenTo(cluster: ClusterIdentity | undefined, id: ServerId): boolean {
  return cluster?.isLogged === false && valueFor(cluster.replaced, id) === undefined;
}

function rebound(
  self: AdmissionState,
  cluster: ClusterIdentity,
  peer: Peer,
): ClusterIdentity | null {
  const { id, data, identity } = peer;
  const knowsOfTerm =
    self.hasTerm || hasWritten(self.data) || Object.keys(self.stored.peers).length > 0;
  const isFounder = self.bootstrapHash !== "" && identity.founding === self.bootstrapHash;
  // A peer whose run could not be recorded has no lineage, and is not bound anew.
  if (knowsOfTerm || !isFounder || peer.hasTwin || data.earlier === undefined) return null;
  const old = valueFor(cluster.incarnations, id);
  if (old === undefined || old === data.directory || !isOpenTo(cluster, id)) return null;
  const incarnations = { ...cluster.incarnations, [id]: data.directory };
  return { ...cluster, incarnations, replaced: { ...cluster.replaced, [id]: old } };
}

function reverted(
  self: AdmissionState,
  cluster: ClusterIdentity,
  peer: Peer,
): ClusterIdentity | null {
  const { data, identity } = peer;
  const { replaced, incarnations } = cluster;
  if (replaced === undefined || identity.cluster?.id !== cluster.id) return null;
  if (data.earlier === undefined || !hasWritten(data)) return null;
  const failed = Object.entries(replaced).filter(([id]) => {
    const hasParticipated = id === self.id || valueFor(self.stored.peers, id) !== undefined;
    return id !== peer.id && !hasParticipated && !valueFor(identity.cluster?.replaced, id);
  });
  if (failed.length === 0) return null;
  return {
    ...cluster,
    incarnations: { ...incarnations, ...Object.fromEntries(failed) },
    replaced: without(replaced, ...failed.map(([id]) => id)),
  };
}
