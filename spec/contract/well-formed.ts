/** The configurations, messages, settings and disks that a kernel must not refuse. */
import type {
  Configuration,
  Durable,
  Entry,
  KernelConfig,
  LogIndex,
  Message,
  ServerId,
} from "../../kernel/index.ts";
import { all, at } from "../statement/logic.ts";
import { areInRange, hasSoundNames } from "../statement/valid-starts.ts";
import { each } from "./terms.ts";

export function isSound(members: Configuration): boolean {
  return members.voters.length > 0 && hasSoundNames(members);
}

/**
 * Whether a log may begin at `index` with these members. Only at index 0 may there be no voters: a
 * server that waits to be added knows none.
 */
export function isSoundBase(index: LogIndex, members: Configuration): boolean {
  return (index === 0 || members.voters.length > 0) && hasSoundNames(members);
}

export function isSoundEntry({ payload }: Entry): boolean {
  return payload.kind !== "configuration" || isSound(payload.configuration);
}

export function hasSoundChanges(m: Message): boolean {
  if (m.kind === "install-snapshot-request") return isSound(m.snapshot.configuration);
  return m.kind !== "append-entries-request" || each(m.entries, isSoundEntry);
}

/**
 * Whether `recover` must accept `disk`. The proof of the cluster shows this of every disk, so a
 * definition that demanded too much would make that proof fail.
 */
export function isSoundDisk(disk: Durable): boolean {
  const { currentTerm, entries } = disk;
  const { lastIndex, lastTerm, configuration } = disk.snapshot;
  return (
    disk.votedFor !== "" &&
    (disk.leasePromise ?? 0) >= 0 &&
    (lastIndex === 0 ? lastTerm === 0 : lastIndex > 0 && lastTerm > 0) &&
    lastTerm <= currentTerm &&
    isSoundBase(lastIndex, configuration) &&
    all(0, entries.length, (k) => at(entries, k).index === lastIndex + 1 + k) &&
    each(entries, ({ term }) => term >= 1 && term >= lastTerm && term <= currentTerm) &&
    all(0, entries.length, (j) => all(0, j, (i) => at(entries, i).term <= at(entries, j).term)) &&
    each(entries, isSoundEntry)
  );
}

/** When `recover` may throw. The prover shows that this holds wherever it does throw. */
export function mayRefuseToStart(config: KernelConfig, disk: Durable): boolean {
  return !areInRange(config.id, config) || !isSoundDisk(disk);
}

/** When `kernelConfig` may throw. The prover shows that this holds wherever it does throw. */
export function mayRefuseOptions(
  id: ServerId,
  options: Partial<KernelConfig> | undefined,
): boolean {
  return !areInRange(id, options);
}
