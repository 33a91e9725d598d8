/** The options of a server, their defaults, and the settings that its driver gets from them. */
import { type KernelConfig, kernelConfig, type ServerId } from "../../kernel/index.ts";
import { validateMachine } from "../../state-machine/contract.ts";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import { assertRoomOptions, HeapRoom, type RoomOptions } from "../../state-machine/heap-room.ts";
import type { StateMachine, StoredMachine, TextMachineOptions } from "../../state-machine/index.ts";
import { assertRewriteHistory } from "../../state-machine/seals/record.ts";
import {
  assertDigest,
  type Sealer,
  sealerOf,
  sealerOfRanges,
} from "../../state-machine/seals/sealer.ts";
import { assertCheckSnapshots } from "../../state-machine/snapshot-check.ts";
import { isStoredMachine, validateStoredMachine } from "../../state-machine/stored-machine.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { LogFunction, Logger } from "../base/log.ts";
import { isLaterId, RESERVED_TEXT } from "../base/names.ts";
import { type Timing, timingOf, validateTiming, withTiming } from "../base/timers.ts";
import { MAX_OPEN } from "../calls/call-queue.ts";
import type { OnLeader } from "../driver/announcements.ts";
import type { DriverOptions } from "../driver/driver-io.ts";
import { fittedTo, withRoomForRecords } from "../driver/message-sizes.ts";
import type { Link } from "../interfaces/link.ts";
import { heapLimit, roomForState } from "../memory/heap-rule.ts";
import type { SnapshotPolicy } from "../snapshots/snapshot-policy.ts";
import { snapshotTrialsOf } from "../snapshots/snapshot-trials.ts";
import type { StoredReplica } from "../stored-machine/stored-replica.ts";

/**
 * What a server needs beside its storage and transport. For a machine without `snapshot`, `M` is
 * `TextMachineOptions`.
 */
export interface ServerOptions<S, R, M = StateMachine<S, R>> extends RoomOptions {
  readonly id: ServerId;
  readonly stateMachine: M;
  /** The addresses of the servers, `host:port` each. Replicated ones are tried before them. */
  readonly peers: ReadonlyMap<ServerId, string>;
  /**
   * Founds a new cluster with the other initial members. Pass it at the first start only: without
   * it or `join`, a server that has no data refuses to start, as it must if its disk is missing. A
   * lone server on port 0 needs neither. With both, the server joins.
   */
  readonly create?: boolean;
  /** The settings of Raft itself, such as `maxCommandChars` and `leaseReads`. */
  readonly kernel?: Partial<KernelConfig>;
  /** Times that are not given follow from `electionTimeout`. */
  readonly timing?: Partial<Timing>;
  /** When the server takes a snapshot, and so shortens its log. */
  readonly snapshots?: Partial<SnapshotPolicy>;
  /**
   * How many requests may wait for an answer. More are refused as `overloaded`. The default is
   * 10,000, and another 100,000 for sessions and forwarded proposals.
   */
  readonly maxRequests?: number;
  /** How many messages may wait to be handled: 10,000. More are lost, as on a network. */
  readonly maxArrivals?: number;
  /**
   * A follower sends a proposal to its leader, instead of failing with `NotLeader`. Responses
   * arrive as structured clones.
   */
  readonly forwardProposals?: boolean;
  /**
   * The text, whole or in parts, that equal states have in common. Seals then hash that, in place
   * of the state or its snapshot. `false` makes no seals.
   */
  readonly digest?: ((state: S) => string | Iterable<string>) | false;
  /**
   * Accepts that a replay of the log up to this entry gives another state than it did. The server's
   * refusal names the entry. Later seals are still checked, so the option may stay.
   */
  readonly rewriteHistory?: number;
  /** Called with the machine's state after entries were applied. */
  readonly onApplied?: (state: S) => void;
  /**
   * Called when another server leads, with its name, or when none is known, with null. A leader
   * that is cut off learns late that another one leads.
   */
  readonly onLeader?: OnLeader;
  /** Such as `console`. By default only errors are logged, as process warnings. */
  readonly logger?: Logger;
  /**
   * How the server looks for data that a snapshot loses. By default it compares the state with the
   * snapshot's text, and never calls `restore` for that. With `"round-trip"` it also restores each
   * snapshot before it stores it, and refuses one that has lost a type such as `Date`. That blocks
   * the server meanwhile, and is safe only if `restore` has no side effects. `false` checks
   * nothing.
   */
  readonly checkSnapshots?: boolean | "round-trip";
}

/** The options `O` of a server whose machine keeps its state on disk. It takes no `digest`. */
export type WithStoredMachine<O, R, V> = Omit<O, "stateMachine" | "digest"> & {
  readonly stateMachine: StoredMachine<R, V>;
};

/** Lone commands fill a narrow window during one fsync. `maxCharsInFlight` bounds the memory. */
export const kernelDefaults: Partial<KernelConfig> = {
  maxInFlight: 64,
  maxEntriesPerMessage: 512,
  pairReads: true,
};
export const snapshotDefaults: SnapshotPolicy = {
  every: 50_000,
  trailing: 5_000,
  expansion: 4,
  // Such a log fits a heap of 256 MiB, although a character can take two bytes, and a leader keeps
  // twice as many characters for a slow follower.
  maxLogChars: 1 << 24,
};

export type GivenOptions<S, R> =
  ServerOptions<S, R, TextMachineOptions<S, R>> | WithStoredMachine<ServerOptions<S, R>, R, S>;

/** What only the key-value service says of its machine. */
export type OwnOptions<S, R> = Pick<DriverOptions<S, R>, "bytesInHeap">;

/** Throws RangeError or TypeError for options with which no server starts. */
export function assertValid<S, R>(options: ServerOptions<S, R>): void {
  kernelConfig(options.id, options.kernel);
  if (isLaterId(options.id)) throw new RangeError(`id: ${RESERVED_TEXT}`);
  if (!(Symbol.iterator in Object(options.peers ?? [])))
    throw new TypeError("peers: expected a Map");
  const timingError = validateTiming(timingOf(options.timing));
  if (timingError !== null) throw new RangeError(timingError);
  const machine: unknown = options.stateMachine;
  const isStored = isStoredMachine(machine);
  const machineError = isStored
    ? validateStoredMachine(machine)
    : validateMachine(withDefaultSnapshot(options.stateMachine));
  if (machineError !== null) throw new TypeError(machineError);
  assertCheckSnapshots(options.checkSnapshots);
  const { digest = false } = options;
  if (digest !== false && isStored)
    throw new TypeError("digest: a stored machine takes none but its own `rangeDigests`");
  assertDigest(digest);
  assertRewriteHistory(options.rewriteHistory);
  assertRoomOptions(options);
}

export function trialsOf<S, R>(options: ServerOptions<S, R>, log: LogFunction) {
  const { stateMachine, checkSnapshots = true } = options;
  if (checkSnapshots === false) return {};
  return { trials: snapshotTrialsOf(stateMachine, checkSnapshots, log) };
}

/** The key-value service limits its data itself, so that its deletes go on. */
export function roomOf<S, R>(options: GivenOptions<S, R> & OwnOptions<S, R>): HeapRoom | undefined {
  const { maxStateBytes = roomForState(heapLimit()), acceptWhenFull, bytesInHeap } = options;
  const hasSessions = options.stateMachine.hasSessions === true;
  return bytesInHeap ? undefined : new HeapRoom({ maxStateBytes, acceptWhenFull }, hasSessions);
}

/** The driver's settings, with defaults. */
export function driverSettingsOf<S, R>(
  id: ServerId,
  options: ServerOptions<S, R> & OwnOptions<S, R>,
  timing: Timing,
  link: Link,
  log: LogFunction,
) {
  const { version } = options.stateMachine;
  if (version !== undefined && version !== versionOf(options.stateMachine)) {
    const why = "it is no whole number from 0";
    log("error", "machine-version", `ignores the \`version\` of its machine: ${why}`);
  }
  const given = kernelConfig(id, { ...kernelDefaults, ...options.kernel });
  const config = fittedTo(link, withTiming(given, timing), log);
  return {
    config: withRoomForRecords(config),
    maxCommandChars: config.maxCommandChars,
    maxMessageBytes: link.maxMessageBytes,
    machine: options.stateMachine,
    timing,
    snapshots: { ...snapshotDefaults, ...options.snapshots },
    heapLimit: heapLimit(),
    bytesInHeap: options.bytesInHeap,
    maxRequests: options.maxRequests ?? 10_000,
    ...(options.maxRequests === undefined && { maxQueued: MAX_OPEN }),
    onApplied: options.onApplied,
    rewriteHistory: options.rewriteHistory,
    ...(options.onLeader && { onLeader: options.onLeader }),
  };
}

/** Null if the server makes no seals. */
export function sealerFor<S, R>(
  { stateMachine, digest }: ServerOptions<S, R>,
  stored: StoredReplica<S, R> | undefined,
): Sealer<S> | null {
  if (digest === false) return null;
  if (stored === undefined) return sealerOf(stateMachine, digest);
  return stored.rangeDigests ? sealerOfRanges(stored.rangeDigests) : null;
}

/** `base` with other properties. Unlike a spread, it keeps those that an instance inherits. */
export function withProperties<B extends object, M extends object>(
  base: B,
  properties: M,
): Omit<B, keyof M> & M {
  return Object.setPrototypeOf({ ...base, ...properties }, base);
}
