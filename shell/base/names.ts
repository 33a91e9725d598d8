/**
 * Names and ids. Raft needs an id that never returns with another disk, but a pod cannot change its
 * name. So the first data directory of `n2` has the id `n2`, and the next `n2~directory:2`. The
 * kernel, the log and connections have ids. Programs, operators and certificates have names.
 */
import type { Configuration, ServerId } from "../../kernel/index.ts";

/** Logs, snapshots and journals have it, so it never changes. No name may contain it. */
const ID_MARKER = "~directory:";
export const RESERVED_TEXT: string = `a name cannot contain "${ID_MARKER}"`;
const SUFFIXES = new RegExp(`${ID_MARKER}\\d+`, "g");

/** Whether it is of a later directory than the first of its name. */
export function isLaterId(id: ServerId): boolean {
  return id.includes(ID_MARKER);
}

/** The name of an id, or a text with names in the place of its ids. */
export function nameOf<T extends string | null>(id: T): T {
  return (id !== null && isLaterId(id) ? id.replace(SUFFIXES, "") : id) as T;
}

/** Which directory of its name this is, from 1. */
export function numberOf(id: ServerId): number {
  return Number(id.split(ID_MARKER)[1] ?? 1);
}

/** Those of `ids` that have this name, the oldest first. */
export function idsOf(name: ServerId, ids: Iterable<ServerId>): readonly ServerId[] {
  const own = [...new Set(ids)].filter((id) => nameOf(id) === name);
  return own.sort((a, b) => numberOf(a) - numberOf(b));
}

/**
 * It is not random: a directory may take its id from an entry that is then lost, and the next
 * leader must choose the same one.
 */
export function nextId(name: ServerId, used: Iterable<ServerId>): ServerId {
  return `${name}${ID_MARKER}${numberOf(idsOf(name, used).at(-1) ?? name) + 1}`;
}

/** Whether an earlier directory of its name still votes, if only as an outgoing voter. */
export function isReturning(id: ServerId, { voters, outgoingVoters }: Configuration): boolean {
  const [oldest = id] = idsOf(nameOf(id), [...voters, ...outgoingVoters]);
  return numberOf(oldest) < numberOf(id);
}

/** The names of the members that are returning. `members` must have ids. */
export function returningNames(members: Configuration): readonly ServerId[] {
  const ids = [...members.voters, ...members.learners];
  return ids.filter((id) => isReturning(id, members)).map(nameOf);
}

export function withNames({ voters, outgoingVoters, learners }: Configuration): Configuration {
  return {
    voters: voters.map(nameOf),
    outgoingVoters: outgoingVoters.map(nameOf),
    learners: learners.map(nameOf),
  };
}

export function memberIds({
  voters,
  outgoingVoters,
  learners,
}: Configuration): readonly ServerId[] {
  return [...voters, ...outgoingVoters, ...learners];
}

export function isName(value: unknown): boolean {
  return typeof value === "string" && value !== "" && value.isWellFormed();
}

export function expectedName(value: unknown): string {
  return `expected the name of a server, got ${kindOfValue(value)}`;
}

export function kindOfValue(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  return Array.isArray(value) ? "a list" : `a value of type ${typeof value}`;
}
