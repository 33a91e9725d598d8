/** What a server concludes from a peer whose cluster comes from another restore than its own. */
import type { ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { nameOf } from "../base/names.ts";
import { valueFor } from "../interfaces/identity.ts";
import { returnAdvice, TWO_CLUSTERS } from "../participation/messages.ts";
import type { AdmissionState, Peer } from "./admission-state.ts";

/**
 * Whether this server was restored alone a second time, beside the cluster that has grown from its
 * first restore. `peer` is of that cluster, and has it as the member `receiver`.
 *
 * A server that has ever had another member does not believe that, or one forgotten server of an
 * abandoned restore could stop a whole cluster. Nor does one that was not restored: without the
 * fingerprint of a backup, the peer may be of any cluster with the same names.
 */
export function isSecondRestore(self: AdmissionState, peer: Peer, receiver: ServerId): boolean {
  const { cluster: own, backup } = self.stored;
  const { cluster: other, isMember, isExcluded } = peer.identity;
  if (backup === undefined || backup !== peer.identity.backup || !own || !other) return false;
  if (self.excluded !== null || isExcluded || !isMember || other.id === own.id) return false;
  const isAlone = Object.keys(own.incarnations).every((id) => id === self.id);
  const bound = valueFor(other.incarnations, receiver) ?? self.data.directory;
  return isAlone && nameOf(receiver) === self.id && bound !== self.data.directory;
}

/** No peer can lift this exclusion, because this server's cluster has no other voter. */
export function afterSecondRestore(self: AdmissionState, peer: Peer): AdmissionState {
  const { id, stored } = self;
  const what = `${id} was restored twice, and ${peer.id} is of the cluster of the other restore`;
  const keep = `keep this directory, which has the writes that ${id} has acknowledged alone`;
  const stray = `if you have given that cluster up, back up ${id} and restore it under a new name`;
  const excluded = nameOf(`${what}: ${keep}; ${stray}; otherwise ${returnAdvice(id)}`);
  return { ...self, excluded, stored: { ...stored, excluded } };
}

interface Side {
  readonly id: ServerId;
  /** Only a blank server has certainly never served. */
  readonly isBlank: boolean;
  readonly backup: string | undefined;
}

const isEmpty = ({ isBlank, backup }: Side): boolean => isBlank && backup === undefined;

/** Why the backups of the two servers keep them apart; null if they do not. */
export function detectOtherBackup(self: AdmissionState, peer: Peer): Diagnosis | null {
  const { backup, founding } = peer.identity;
  if (backup === self.stored.backup) return null;
  const own = { id: self.id, isBlank: self.blank !== null, backup: self.stored.backup };
  const other = { id: peer.id, isBlank: founding !== undefined, backup };
  // An empty server can be added to a restored cluster, but cannot be one of its founders.
  const areFounders = self.blank?.bootstrapMembers.includes(peer.id) && other.isBlank;
  if (!areFounders && (isEmpty(own) || isEmpty(other))) return null;
  const what = `${peer.id} and ${self.id} were not restored from the same backup`;
  return { code: "settings-differ", message: `${what}: ${adviceFor(own, other)}` };
}

/** It never counts servers: the minority may have the only directory that matters. */
function adviceFor(one: Side, other: Side): string {
  if (!one.isBlank && !other.isBlank) return TWO_CLUSTERS;
  if (!one.isBlank) return adviceBesideData(one.id, other.id);
  if (!other.isBlank) return adviceBesideData(other.id, one.id);
  const wrong = [one, other].find(isEmpty)?.id ?? "the one with the wrong file or members";
  return `restore ${wrong} into a new directory, with the file and the members of the other`;
}

function adviceBesideData(served: ServerId, blank: ServerId): string {
  const keep = `keep the directory of ${served}, which may have acknowledged writes`;
  const stray = `if you have given its cluster up, stop ${served}`;
  const own = `start ${blank}, which has never served, with its earlier data`;
  return `${keep}; ${stray}; otherwise ${own}; if it has none, ${returnAdvice(blank)}`;
}
