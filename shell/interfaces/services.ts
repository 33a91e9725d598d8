/** The errors of a server's disk, network and journal, and the service `Journal`. */

import * as Context from "effect/Context";
import * as Schema from "effect/Schema";
import type {
  Durable,
  Event,
  KernelConfig,
  Effect as KernelEffect,
  State,
} from "../../kernel/index.ts";
import { diagnosisFields, socketFields } from "./error-fields.ts";

/**
 * The storage cannot be read, written or trusted. The message says what is wrong, where, and what
 * to do. After one failure every later call fails too: a write that failed may have happened, and
 * a retry would hide that.
 */
export class StorageError extends Schema.TaggedError<StorageError>()(
  "StorageError",
  diagnosisFields,
) {}

/**
 * The journal cannot be written. The message says what is wrong, where, and what to do. The server
 * stops, because nobody could audit what it does then.
 */
export class JournalError extends Schema.TaggedError<JournalError>()(
  "JournalError",
  diagnosisFields,
) {}

/** The transport cannot start, or could not transfer a snapshot. */
export class TransportError extends Schema.TaggedError<TransportError>()(
  "TransportError",
  socketFields,
) {}

/**
 * Records what a kernel does, for an audit. Plain functions, because they run at every step. A
 * journal gets the kernel's own objects, and must not change them.
 */
export class Journal extends Context.Service<
  Journal,
  {
    /** A kernel started from this durable state. Called once, before `stepped`. */
    readonly started: (config: KernelConfig, durable: Durable, state: State) => void;
    /** The kernel took `event`, which led to `state` and `effects`. */
    readonly stepped: (event: Event, state: State, effects: readonly KernelEffect[]) => void;
    /**
     * Writes what was recorded so far. The driver calls it before any effect of these steps becomes
     * visible. So a crash loses no step that another server has seen. Throws `JournalError`.
     */
    readonly flush: () => void;
  }
>()("quorate/shell/driver/services/Journal") {}
