/** Which membership calls make sense, and which ids the names in a call stand for. */
import { type Configuration, isMember, type ServerId } from "../../kernel/index.ts";
import type { News } from "../base/clock.ts";
import {
  expectedName,
  idsOf,
  isLaterId,
  isName,
  memberIds,
  nameOf,
  nextId,
  RESERVED_TEXT,
} from "../base/names.ts";
import type { Status } from "../base/status.ts";
import type { CallHost } from "../calls/call.ts";
import type { CallQueue } from "../calls/call-queue.ts";
import type { ServerRequest } from "../calls/requests.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { Link } from "../interfaces/link.ts";
import type { MemberOptions } from "../interfaces/membership.ts";
import type { PeerRegistry } from "../interfaces/store.ts";
import type { AddressBook } from "./address-book.ts";
import type { Fitness } from "./fitness.ts";

/** `id` is to be a member, and `old` none. A removal has only `old`. */
export interface Change extends Omit<MemberOptions, "waitMs"> {
  readonly kind: "add" | "promote" | "remove" | "replace" | "move";
  readonly id?: ServerId | undefined;
  readonly address?: string;
  readonly old?: ServerId | undefined;
  /** An earlier attempt has added `id`. If another call has removed it since, that stands. */
  readonly isAdded?: boolean;
}

/** What the changes of members need of their server. */
export interface MembersHost extends CallHost {
  /** The driver tells of the end of each batch of inputs. */
  readonly batchNews: News;
  readonly enqueue: (request: ServerRequest<unknown, unknown>) => void;
  readonly status: () => Status;
  /** The members, unless a change of them is not applied yet. */
  readonly settledMembers: () => Configuration | null;
  /** Whether a change to these voters must wait until the log has bound their incarnations. */
  readonly awaitsIdentityOf: (voters: readonly ServerId[]) => boolean;
  readonly fitness: Fitness;
  readonly admission: Admission;
  readonly peerRegistry: Pick<PeerRegistry, "removed" | "isRemoved">;
  readonly addresses: AddressBook;
  readonly queue: CallQueue;
  readonly link: Pick<Link, "canonicalAddress" | "whyNotDial" | "dialsAddresses">;
  readonly electionTimeout: number;
}

/** Credentials carry all names and addresses, several times a second. */
const MAX_CHARS = 300;

export function canonical(link: MembersHost["link"], address: unknown): string | null {
  if (typeof address !== "string" || !isName(address) || address.length > MAX_CHARS) return null;
  return link.canonicalAddress(address);
}

const NEEDS: Readonly<Record<Change["kind"], readonly ("old" | "id" | "address")[]>> = {
  add: ["id", "address"],
  promote: ["id"],
  remove: ["old"],
  replace: ["old", "id", "address"],
  move: ["id", "address"],
};

/** What is wrong with a change, whoever the members are; null if nothing is. */
export function inputErrorOf({ link }: MembersHost, change: Change): string | null {
  if (!Object.hasOwn(NEEDS, change.kind)) return `${change.kind} is no change of a member`;
  for (const field of ["old", "id", "address"] as const) {
    const value = change[field];
    if (value === undefined && !NEEDS[change.kind].includes(field)) continue;
    if (field === "address" && canonical(link, value) === null) {
      const got = typeof value === "string" ? `, got "${value.slice(0, MAX_CHARS)}"` : "";
      return `the address of ${change.id}: expected a text such as "10.0.0.4:9101"${got}`;
    }
    if (value === undefined || !isName(value)) return expectedName(value);
    if (isLaterId(value)) return RESERVED_TEXT;
    if (value.length > MAX_CHARS) return `a name has at most ${MAX_CHARS} characters`;
  }
  const refusal = change.address === undefined ? null : link.whyNotDial(change.address);
  if (refusal !== null) return `${change.id} at ${change.address}: ${refusal}`;
  const flags = ["learner", "force", "mayShareAddress"] as const;
  const flag = flags.find((it) => typeof change[it] !== "boolean");
  return flag === undefined ? null : `${flag}: expected true or false`;
}

export function isAt({ addresses, link }: MembersHost, id: ServerId, address: string): boolean {
  const known = addresses.addressOf(id) ?? "";
  const isSame = (it: string): boolean => canonical(link, it) === canonical(link, address);
  return known === address || known.split(",").some(isSame);
}

/**
 * The same change with ids for names. A name gets a new id if it was removed, or if its directory
 * is silent and another server has taken its place. A server that is only down keeps its id.
 */
export function withIds(host: MembersHost, change: Change, members: Configuration): Change {
  const { admission, fitness, peerRegistry } = host;
  const { kind, id: name, address = "", isAdded } = change;
  const all = memberIds(members);
  const old = change.old && (idsOf(change.old, all)[0] ?? change.old);
  if (name === undefined) return { ...change, old };
  const ids = idsOf(name, all);
  const [first, latest] = [ids[0], ids.at(-1)];
  const used = [...all, ...peerRegistry.removed(), ...admission.boundIds];
  const isReturn = change.old === name;
  if (idsOf(name, isReturn ? all : used).length === 0) return { ...change, old };
  // A member returns in its own role. Force could only hide that its new directory has failed.
  const back = { old: undefined, learner: idsOf(name, members.voters).length === 0, force: false };
  const kept = { ...change, id: latest ?? name, old, ...(isReturn && back) };
  if (kind === "move" || kind === "promote") return kept;
  const renewed = { ...kept, id: nextId(name, used), isAdded: false };
  if (first === undefined || latest === undefined) return isAdded ? kept : renewed;
  if (kept.old !== undefined && members.voters.includes(first)) return { ...kept, id: first };
  // The earlier directory may have come back before the later one could take its place.
  if (fitness.answers(first)) return { ...kept, id: first };
  if (fitness.answers(latest)) return kept;
  const isLost = isAt(host, latest, address) ? admission.isVacant(latest) : isReturn && !isAdded;
  return isLost ? renewed : kept;
}

/** Why `members` cannot be changed in this way; null if they can be, or have been. */
export function conflictOf(
  host: MembersHost,
  { kind, id, address, old, learner, isAdded, mayShareAddress }: Change,
  members: Configuration,
): string | null {
  const { admission, fitness, peerRegistry, addresses, link } = host;
  const { voters, learners } = members;
  if (old !== undefined && !isMember(members, old)) {
    const isDone = id === undefined || (learner ? learners : voters).includes(id);
    if (!isDone || !peerRegistry.isRemoved(old))
      return `${old} is not a member${id === old ? ": add it" : ""}`;
  } else if (old !== undefined && id !== undefined) {
    if (voters.includes(id))
      return `${id} is a voter already, so it cannot take the place of ${old}`;
    if (learners.includes(old) !== learner)
      return `${old} is a ${learner ? "voter" : "learner"}: give the option learner: ${!learner}`;
  } else if (voters.length === 1 && voters[0] === old) {
    return `${old} is the only voter: it cannot be removed`;
  }
  if (id === undefined) return null;
  const isReturn = kind === "replace" && old === undefined;
  const needsLaterId = isReturn || (isLaterId(id) && !isMember(members, id));
  const error = needsLaterId ? admission.whyNoReturn(id) : null;
  if (error !== null) return error;
  if (!isMember(members, id)) {
    if (kind === "promote" || kind === "move" || isAdded) return `${id} is not a member`;
    const own = host.route().id;
    if (link.dialsAddresses && addresses.addressOf(own)?.endsWith(":0"))
      return `${own} has port 0, so ${id} could not reach it: start ${own} with a fixed port`;
  }
  const twin = voters.find((it) => it !== id && nameOf(it) === nameOf(id));
  if (twin !== undefined && kind !== "move" && fitness.answers(twin))
    return `two servers run as ${id}: stop the one at ${addresses.addressOf(twin)}, or the new one`;
  if (address === undefined || isAdded) return null;
  if (isMember(members, id) && isAt(host, id, address)) return null;
  const present = isMember(members, id) && kind !== "move" && addresses.addressOf(id);
  // The attempt waits for such a server to fall silent.
  if (present && isReturn) return null;
  if (present) return `${id} is a member already, at ${present}: moveMember changes its address`;
  const other = memberIds(members).find(
    (it) => it !== old && nameOf(it) !== nameOf(id) && isAt(host, it, address),
  );
  const isTaken = other !== undefined && link.dialsAddresses && !mayShareAddress;
  return isTaken ? `${address} is the address of ${other}` : null;
}
