/**
 * How a blank server takes the place of a restored voter.
 *
 * A bootstrap binds all voters before the first term. A restored majority starts without the rest,
 * so a voter may have taken part although some members have never heard of its directory. Hence:
 *
 * 1. A server stores the directory of such a voter before it takes a message from it.
 * 2. A blank server joins under such an id only when it has heard each other voter itself. One that
 *    knows an earlier directory says so, and the blank server then waits for a new id.
 */
import { type Configuration, isVoter, otherMembers, type ServerId } from "../../kernel/index.ts";
import {
  type Credentials,
  type Introduction,
  type StoredIdentity,
  valueFor,
} from "../interfaces/identity.ts";
import { isLaterId } from "../participation/names.ts";

interface Server {
  readonly id: ServerId;
  readonly stored: StoredIdentity;
  readonly configuration: Configuration;
  readonly snapshotVoters: readonly ServerId[];
}

type MustHear = NonNullable<Introduction["mustHear"]>;

/** What a blank server has heard since a restored one first called it a member. */
export interface Invitation {
  /** The restored peer that has last called this server a member. */
  readonly from: ServerId;
  readonly heard: Readonly<
    Record<ServerId, { readonly directory: string; readonly mustHear: MustHear }>
  >;
}

/** The directory to which `id` is bound, or else the one with which it was seen. */
export function directoryOf({ cluster, peers }: StoredIdentity, id: ServerId): string | undefined {
  return valueFor(cluster?.incarnations, id) ?? valueFor(peers, id)?.directory;
}

/** Whether `id` may be a voter of the restore, and this server knows no directory of it. */
export function isUnknownVoter({ stored, snapshotVoters }: Server, id: ServerId): boolean {
  if (stored.backup === undefined || isLaterId(id)) return false;
  const mayBeVoter = snapshotVoters.length === 0 || snapshotVoters.includes(id);
  return mayBeVoter && directoryOf(stored, id) === undefined;
}

/**
 * After a restore, this server may not know whether the id `peer` has voted. These are the voters
 * that a blank `peer` must then hear before it joins: all but this server and `peer`. Each comes
 * with the directory that this server knows of it, or with "", which accepts any directory.
 */
export function votersToHear({ id, stored, configuration }: Server, peer: ServerId): MustHear {
  const voters = otherMembers(configuration, id).filter(
    (it) => it !== peer && isVoter(configuration, it),
  );
  return Object.fromEntries(voters.map((it) => [it, directoryOf(stored, it) ?? ""]));
}

/** The transition of a blank server on a peer that knows no other directory under its id. */
export function invitationAfter(
  before: Invitation | undefined,
  { id, data, identity }: Credentials & { readonly id: ServerId },
): Invitation | undefined {
  if (identity.isPartial) return before;
  const from = identity.mustHear ? id : before?.from;
  if (from === undefined) return undefined;
  const word = { directory: data.directory, mustHear: identity.mustHear ?? {} };
  return { from, heard: { ...before?.heard, [id]: word } };
}

/** The voters for which a blank server still waits, sorted. */
export function unheardVoters({ from, heard }: Invitation): readonly ServerId[] {
  const unheard = new Set<ServerId>();
  // The inviter may lag behind, so the voters that it names can name more.
  const asked = new Set([from]);
  for (const peer of asked) {
    for (const [voter, known] of Object.entries(valueFor(heard, peer)?.mustHear ?? {})) {
      const directory = valueFor(heard, voter)?.directory;
      // A voter counts as heard only with the directory that `peer` knows of it. With another one
      // it has lost its disk, and has forgotten which directories the other voters had.
      if (directory === undefined || (known !== "" && known !== directory)) unheard.add(voter);
      else asked.add(voter);
    }
  }
  return [...unheard].sort();
}
