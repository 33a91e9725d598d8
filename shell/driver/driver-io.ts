/** The driver's inputs and options, and the interface of its host. */

import type { Hint } from "../../host/index.ts";
import type {
  Durable,
  Event,
  InstallSnapshotRequest,
  KernelConfig,
  LogIndex,
  Message,
  PersistEffect,
  recover,
  ServerId,
  Snapshot,
  step,
} from "../../kernel/index.ts";
import type { HeapRoom } from "../../state-machine/heap-room.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { Sealer } from "../../state-machine/seals/sealer.ts";
import type { SnapshotTrials } from "../../state-machine/snapshot-trials.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { StorageError } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import type { Timing } from "../base/timers.ts";
import type { ServerRequest } from "../calls/requests.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { ReplicaReport } from "../interfaces/replica-report.ts";
import type { PeerRegistry, SnapshotFiles } from "../interfaces/store.ts";
import type { Restored } from "../machine/apply-entry.ts";
import type { Installed, MachineDisk } from "../machine/machine-disk.ts";
import type { Subscriptions } from "../machine/subscriptions.ts";
import type { AddressBook } from "../members/address-book.ts";
import type { SnapshotPolicy } from "../snapshots/snapshot-policy.ts";
import type { ReceivedSnapshot } from "../snapshots/snapshot-receiving.ts";
import type { SnapshotInput } from "../snapshots/snapshot-scheduler.ts";
import type { OnLeader } from "./announcements.ts";
import type { SwitchedOff } from "./protections.ts";

export type Input<S, R> =
  | { readonly kind: "event"; readonly event: Event }
  | { readonly kind: "request"; readonly request: ServerRequest<S, R> }
  | ReceivedSnapshot<S>
  /** The write in flight is durable. */
  | { readonly kind: "written" }
  /** This server has learnt that it must not participate. */
  | { readonly kind: "excluded"; readonly why: Diagnosis }
  /** The server is about to stop. `done` is called when a successor needs nothing more of it. */
  | { readonly kind: "stopping"; readonly done: () => void }
  | Hint
  /** A timer may have run out. */
  | { readonly kind: "wake" }
  | MachineInput<S>;

/** The inputs that concern the machine, and not the kernel. */
export type MachineInput<S> =
  | Installed<S>
  | SnapshotInput
  /** `DriverIo.readSnapshot` has ended. */
  | {
      readonly kind: "snapshot-read";
      readonly snapshot: Snapshot;
      readonly result: Uint8Array | StorageError;
    }
  /** The answer to `Pacing.nextSlice`. */
  | { readonly kind: "slice" }
  | { readonly kind: "report"; readonly from: ServerId; readonly report: ReplicaReport };

/** The driver's I/O. No call blocks: outcomes come back as inputs. */
export interface DriverIo {
  readonly send: (message: Message) => void;
  readonly report: (peer: ServerId, report: ReplicaReport) => void;
  readonly sendSnapshot: (message: InstallSnapshotRequest) => void;
  /** Whether the snapshot for `peer` is still being read, so that its transfer has not begun. */
  readonly isReadingFor: (peer: ServerId) => boolean;
  /** Why the last snapshot for a peer did not arrive, or was refused there. */
  readonly transferFailures: ReadonlyMap<ServerId, string>;
  /** As `Store.lostFile`. */
  readonly lostFile: () => string | null;
  readonly write: (write: PersistEffect, isLeader?: boolean) => void;
  /** `parts` are the snapshot's text at this moment, after `preamble`. They are made lazily. */
  readonly saveSnapshot: (
    snapshot: Snapshot,
    parts: Iterable<string>,
    preamble: Uint8Array,
  ) => void;
  readonly snapshotFiles: SnapshotFiles;
  /** For the rebuild of a machine in memory. */
  readonly readSnapshot: (snapshot: Snapshot) => void;
  /** Divides the applying of entries into slices of time. */
  readonly pacing: Pacing;
  readonly log: LogFunction;
  /** Keeps any server from starting on this storage until an operator has examined it. */
  readonly quarantine: (why: string) => void;
}

export interface KernelCode {
  readonly step: typeof step;
  readonly recover: typeof recover;
}

export interface Pacing {
  /** Milliseconds of a clock that also runs during a batch. */
  readonly stopwatch: () => number;
  /** Begins another batch, after the event loop has had its turn. */
  readonly nextSlice: () => void;
}

export interface DriverOptions<S, R> {
  readonly config: KernelConfig;
  readonly machine: StateMachine<S, R>;
  /** Present if the machine keeps its state on disk. */
  readonly disk?: MachineDisk<S>;
  readonly timing: Timing;
  readonly snapshots: SnapshotPolicy;
  /** The bytes of heap that the state and the log must fit into. If absent, there is no limit. */
  readonly heapLimit?: number;
  /** The heap that a state takes, if its machine is immutable and counts that. */
  readonly bytesInHeap?: ((state: S) => number) | undefined;
  /** How many requests may wait for an answer. More are refused as `overloaded`. */
  readonly maxRequests: number;
  /** The limit on the calls of the `CallQueue`. Without it, they count towards `maxRequests`. */
  readonly maxQueued?: number;
  /** The limit for the commands of clients. The kernel's also has room for records. */
  readonly maxCommandChars: number;
  /** As in `Link`. */
  readonly maxMessageBytes: number;
  readonly peerRegistry: PeerRegistry;
  readonly admission: Admission;
  readonly addresses: AddressBook;
  /** Null if this server makes no seals. */
  readonly sealer: Sealer<S> | null;
  readonly rewriteHistory?: LogIndex | undefined;
  /** Absent if the state is on disk, or has a limit of its own. */
  readonly room?: HeapRoom | undefined;
  /** The protections that the options and the machine of the server switch off. */
  readonly switchedOff: readonly SwitchedOff[];
  /** Without it, nothing tests what a snapshot of a machine in memory keeps. */
  readonly trials?: SnapshotTrials<S>;
  /** Called with the machine's state after entries were applied. */
  readonly onApplied?: ((state: S) => void) | undefined;
  readonly onLeader?: OnLeader;
  /** Notified of each applied entry and each installed snapshot. */
  readonly subscriptions: Pick<
    Subscriptions<S, R>,
    "applied" | "installed" | "suspend" | "stop" | "isEmpty" | "reached"
  >;
  /** Replaces the kernel, so that simulations can run seeded bugs. */
  readonly code?: KernelCode;
}

export interface Boot<S> {
  readonly durable: Durable;
  /** The state of the durable snapshot, if there is one. A machine on disk may be ahead of it. */
  readonly restored: Restored<S> | null;
  /** The size of the durable snapshot. */
  readonly snapshotBytes?: number;
  /** A unique name of this run of the server. The names of reads begin with it. */
  readonly run: string;
  readonly now: number;
  readonly random: () => number;
  /** Milliseconds of a clock that goes on while the computer is suspended. */
  readonly wallClock?: () => number;
}
