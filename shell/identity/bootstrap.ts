/**
 * The bootstrap: how a blank server (one with an empty or a newly restored directory) gets its
 * cluster. The bootstrap members are the voters of the bootstrap configuration.
 *
 * Bootstrap members run a two-phase commit. The first by name coordinates, and proposes the name of
 * its run as the cluster id. Each other bootstrap member durably promises to accept no other id
 * from a coordinator. With all promises, the coordinator binds the bootstrap members' incarnations.
 * A majority would not do: those servers may be blank only because they have lost their disks, and
 * would then found a second cluster beside the member that still has the data.
 *
 * A server that is no bootstrap member joins the cluster of the first peer that has it as a member.
 * So does an empty bootstrap member that finds a running cluster, which has never known it.
 */
import type { ServerId } from "../../kernel/index.ts";
import { nameOf } from "../base/names.ts";
import {
  type ClusterIdentity,
  type Credentials,
  type DataIdentity,
  type StoredIdentity,
  valueFor,
} from "../interfaces/identity.ts";

/** The volatile bootstrap state of a blank server. */
export interface Blank {
  /** Sorted. Empty if this server waits to be added. */
  readonly bootstrapMembers: readonly ServerId[];
  readonly bootstrapHash: string;
  readonly met: Readonly<Record<ServerId, BootstrapPeer>>;
  /**
   * This server is a late founder: it was started as a bootstrap member, but has met another one
   * that already belongs to a cluster founded without it.
   */
  readonly isTooLate?: boolean;
}

/** Another bootstrap member, as it was last met. */
interface BootstrapPeer {
  readonly data?: DataIdentity;
  /**
   * - `blank`: it has the same bootstrap members. `promised`: it has also promised this run's id.
   * - `idless`: its cluster began without agreeing on an id, and knows no other directory of this
   *   server.
   */
  readonly phase: "blank" | "promised" | "idless" | "none";
  /**
   * The id of the peer's cluster, if the peer has bound this server's name to this server's new
   * directory: see `rebinding.ts`.
   */
  readonly reboundIn?: string;
}

interface Server {
  readonly id: ServerId;
  readonly data: DataIdentity;
  readonly stored: StoredIdentity;
  readonly blank: Blank;
}

type Peer = Credentials & {
  readonly id: ServerId;
  readonly mayBeLate?: boolean;
};
type Outcome = { readonly stored: StoredIdentity; readonly blank: Blank | null };

/** The transition of a blank server at its start (`peer` is null), or on admitting a peer. */
export function afterBootstrapStep(self: Server, peer: Peer | null): Outcome {
  const { stored, blank } = self;
  if (peer === null) return decided(self);
  if (blank.bootstrapMembers.length === 0) return joined(self, peer);
  if (!blank.bootstrapMembers.includes(nameOf(peer.id))) return { stored, blank };
  const { cluster, isPartial, founding: peerHash, seen } = peer.identity;
  const isCoordinator = peer.id === blank.bootstrapMembers[0];
  // A restored server meets only peers of the same backup and voters, so it is never late.
  const isRestored = stored.backup !== undefined;
  if (cluster !== undefined && !isPartial) {
    const names = (id: ServerId, data: DataIdentity): boolean =>
      valueFor(cluster.incarnations, id) === data.directory;
    const namesBoth = names(self.id, self.data) && names(peer.id, peer.data);
    if (namesBoth && valueFor(cluster.replaced, self.id)) return rebound(self, peer.id, cluster);
    // The log has bound this directory, which had no part in the bootstrap.
    if (namesBoth && cluster.isLogged && !hasPromised(stored, cluster.id))
      return isRestored ? founded(stored, { cluster }) : late(self, peer);
    // Accept the coordinator's own decision only for the id that this server has promised last: a
    // coordinator that has since been replaced may have decided on another. Any other member that
    // has the cluster has kept its promise, so its word is enough.
    const isValid = !isCoordinator || cluster.id === stored.promised;
    if (isValid && namesBoth) return founded(stored, { cluster });
  }
  const known = valueFor(cluster?.incarnations, self.id) ?? seen?.directory;
  if (peerHash === undefined && known === undefined && !isRestored) return late(self, peer);
  // Promise nothing on credentials that may be from a coordinator's run that has ended. That would
  // supersede the promise to its current run, and a superseded id is never promised again.
  const isAsked = isCoordinator && peerHash === blank.bootstrapHash && !peer.mayBeLate;
  const asked = isAsked ? peer.data.run : undefined;
  return decided({
    ...self,
    stored: asked === undefined ? stored : withPromise(stored, asked),
    blank: { ...blank, met: { ...blank.met, [peer.id]: bootstrapPeerOf(self, peer) } },
  });
}

export function awaitedMembers(
  id: ServerId,
  { bootstrapMembers, met }: Blank,
): readonly ServerId[] {
  const others = bootstrapMembers.filter((other) => other !== id);
  const missing = others.filter((other) => {
    const member = valueFor(met, other);
    return !isReady(member) && member?.reboundIn === undefined;
  });
  if (missing.length > 0) return missing;
  return id === bootstrapMembers[0]
    ? others.filter((other) => valueFor(met, other)?.phase !== "promised")
    : others.slice(0, 1);
}

/**
 * The state after `peer` has gone. Its promise no longer counts, because it may come back with
 * another directory.
 */
export function afterDeparture(blank: Blank, peer: ServerId): Blank {
  const met = valueFor(blank.met, peer);
  if (met?.phase !== "blank" && met?.phase !== "promised") return blank;
  const others = Object.entries(blank.met).filter(([id]) => id !== peer);
  return { ...blank, met: Object.fromEntries(others) };
}

/** Joins `cluster` once all other bootstrap members have bound this directory in it. */
function rebound({ id, stored, blank }: Server, peer: ServerId, cluster: ClusterIdentity): Outcome {
  const member: BootstrapPeer = { phase: "none", reboundIn: cluster.id };
  const met: Blank["met"] = { ...blank.met, [peer]: member };
  const haveAll = blank.bootstrapMembers.every(
    (other) => other === id || valueFor(met, other)?.reboundIn === cluster.id,
  );
  if (!haveAll) return { stored, blank: { ...blank, met } };
  return founded(stored, { cluster });
}

/** The end of the bootstrap. The server forgets its promises, and stores what it has `learnt`. */
function founded({ peers, backup }: StoredIdentity, learnt: Partial<StoredIdentity>): Outcome {
  return { stored: { peers, ...(backup !== undefined && { backup }), ...learnt }, blank: null };
}

function late(self: Server, peer: Peer): Outcome {
  const blank = { bootstrapMembers: [], bootstrapHash: "", met: {}, isTooLate: true };
  return joined({ ...self, blank }, peer);
}

function hasPromised({ promised, superseded = [] }: StoredIdentity, id: string): boolean {
  return id === promised || superseded.includes(id);
}

function withPromise(stored: StoredIdentity, id: string): StoredIdentity {
  const { promised, superseded = [] } = stored;
  if (promised === undefined) return { ...stored, promised: id };
  if (hasPromised(stored, id)) return stored;
  return { ...stored, promised: id, superseded: [...superseded, promised] };
}

function bootstrapPeerOf(self: Server, { data, identity }: Peer): BootstrapPeer {
  const { id, data: own, stored, blank } = self;
  if (identity.founding === blank.bootstrapHash)
    return { data, phase: identity.promised === own.run ? "promised" : "blank" };
  // 0.10.0 starts a restored cluster with a majority. Any member may have seen an earlier directory
  // of this server, and would exclude it. So it goes on only when it has heard them all.
  const goesOnWithoutId =
    stored.backup === undefined
      ? !identity.cluster && identity.seen?.directory === own.directory
      : identity.founding === undefined && !valueFor(identity.cluster?.incarnations, id);
  return { data, phase: goesOnWithoutId ? "idless" : "none" };
}

function isReady(member: BootstrapPeer | undefined): boolean {
  return member !== undefined && member.phase !== "none";
}

/** Ends the bootstrap if all other bootstrap members have agreed. */
function decided({ id, data, stored, blank }: Server): Outcome {
  const others = blank.bootstrapMembers.filter((other) => other !== id);
  const met = Object.entries(blank.met);
  const areAllReady = others.every((other) => isReady(valueFor(blank.met, other)));
  if (blank.bootstrapMembers.length === 0 || !areAllReady) return { stored, blank };
  const all = met.flatMap(([name, it]) => (it.data ? [[name, it.data] as const] : []));
  if (met.some(([, { phase }]) => phase === "idless")) {
    // A restored peer that is still blank may be a second restore, so its directory is not stored.
    if (stored.backup !== undefined) return founded(stored, {});
    // The cluster gets its id from its leader, once all members run together.
    return founded(stored, { peers: { ...Object.fromEntries(all), ...stored.peers } });
  }
  const isDecided =
    id === blank.bootstrapMembers[0] && met.every(([, it]) => it.phase === "promised");
  if (!isDecided) return { stored, blank };
  const bound = [...all, [id, data] as const].map(([name, it]) => [name, it.directory]);
  const cluster = { id: data.run, incarnations: Object.fromEntries(bound), isLogged: false };
  return founded(stored, { cluster });
}

function joined({ stored, blank }: Server, peer: Peer): Outcome {
  const { cluster, backup, founding: peerHash, isMember, isPartial } = peer.identity;
  if (peerHash !== undefined || !isMember || isPartial) return { stored, blank };
  const own = { peers: stored.peers, ...(blank.isTooLate && { isAdded: true }) };
  const origin = { ...(cluster && { cluster }), ...(backup !== undefined && { backup }) };
  return { stored: { ...own, ...origin }, blank: null };
}
