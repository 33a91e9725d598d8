/**
 * Keeps a server's state within its heap. All servers hold the same state, so at a full heap they
 * would abort together, and again at each start.
 *
 * Only a snapshot tells the size of a state. So each command since the last one counts as growth.
 * If that sum reaches the limit, the server takes a snapshot, and only a state that has really
 * reached the limit is refused. The live heap does not count: the program may use it otherwise.
 *
 * A short command may make much state. So if the state has lately grown by more than its commands,
 * each entry also counts for that excess. This too only brings the next snapshot forward.
 */
import {
  baseIndex,
  type Entry,
  entriesBetween,
  type LogIndex,
  lastIndex,
  type State,
} from "../kernel/index.ts";
import { parseSessionCommand } from "./session-command.ts";
import { reasonOf } from "./text-of.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";

/** The options of both servers. */
export interface RoomOptions {
  /**
   * The size of a snapshot from which on the leader refuses commands. By default it follows from
   * the heap, in Node. `Infinity` sets no limit.
   */
  readonly maxStateBytes?: number | undefined;
  /**
   * Picks the commands that a server takes beyond `maxStateBytes`, because they shrink the state.
   * It gets a command's text, which is JSON if the machine has a schema, without its session.
   */
  readonly acceptWhenFull?: ((command: string) => boolean) | undefined;
}

export interface Held {
  /** The size of the last snapshot. */
  readonly snapshot: number;
  /** The characters of the commands that were applied since, and `ENTRY_CHARS` for each entry. */
  readonly since: number;
  /** The last attempt at a snapshot has failed, so the log stays. */
  readonly isFailing: boolean;
  /** The entry of that snapshot, and how many were applied since. */
  readonly index: LogIndex;
  readonly entries: number;
}

interface Proposal {
  readonly command: string;
  /** It is the server's own, and no command of the program. */
  readonly isRecord?: boolean | undefined;
}

/** About how many characters an entry takes besides its command. */
export const ENTRY_CHARS = 100;
/** While a snapshot measures the state, commands go on up to this multiple of the limit. */
const OVERSHOOT = 1.25;
/** A state near the limit is measured again after commands of this share of the limit. */
const SPACING = 1 / 8;
/** Half the size at which trials end. Commands of less than this do not explain such a state. */
const FEW_CHARS = 1 << 17;
/** A full server rests so long between two snapshots, and a second more for each 5 MB. */
const REST_MS = 5000;
const BYTES_PER_MS = 5000;

export function assertRoomOptions({ maxStateBytes = 1, acceptWhenFull }: RoomOptions): void {
  if (typeof maxStateBytes !== "number" || !(maxStateBytes >= 1))
    throw new RangeError("maxStateBytes: expected a number of at least 1");
  if (acceptWhenFull !== undefined && typeof acceptWhenFull !== "function")
    throw new TypeError("acceptWhenFull: expected a function");
}

export class HeapRoom {
  readonly #limit: number;
  readonly #accepts: (command: string) => boolean;
  #attemptedAt = Number.NEGATIVE_INFINITY;
  /** By how much an entry has outgrown its command between the last two snapshots, on average. */
  #excess: number | undefined;

  /** `hasSessions` says that the machine is inside `withSessions`. */
  constructor(options: RoomOptions, hasSessions: boolean) {
    const { maxStateBytes = Infinity, acceptWhenFull = () => false } = options;
    this.#limit = maxStateBytes;
    this.#accepts = (text) => {
      if (!hasSessions) return acceptWhenFull(text);
      const parsed = parseSessionCommand(text);
      // A new client needs a session before it can shrink the state.
      return parsed.kind === "command" ? acceptWhenFull(parsed.command) : parsed.kind === "open";
    };
  }

  /**
   * Whether to measure the state now. That snapshot waits for no follower. `hasOutgrownTrials` says
   * that the state has become too large for trial snapshots.
   */
  needsSnapshot(held: Held, now: number, hasOutgrownTrials: boolean): boolean {
    const { snapshot, isFailing, entries } = held;
    if (hasOutgrownTrials && this.#isUnexplained(held)) return true;
    const since = held.since + entries * this.#excessIn(held);
    if (since === 0 || snapshot + since < this.#limit) return false;
    if (!isFailing && since >= SPACING * this.#limit) return true;
    const hasRested = now - this.#attemptedAt >= REST_MS + (snapshot + since) / BYTES_PER_MS;
    return hasRested && (isFailing || snapshot >= this.#limit);
  }

  /** Call it when a snapshot begins. */
  attempted(now: number): void {
    this.#attemptedAt = now;
  }

  /** Call it with the `size` of a new snapshot, and with what the server held before that. */
  measured(size: number, { snapshot, since, entries }: Held): void {
    // A full server takes only commands that shrink its state, which say nothing of the others.
    if (entries === 0 || snapshot >= this.#limit) return;
    this.#excess = Math.max(0, size - snapshot - since) / entries;
  }

  /** Why the server takes no more commands; undefined if it does. */
  refusal({ snapshot, since, isFailing }: Held): string | undefined {
    const hasOutgrown = isFailing && snapshot + since >= OVERSHOOT * this.#limit;
    if (!hasOutgrown && snapshot < this.#limit) return undefined;
    const limit = `the limit of ${inMB(this.#limit)} (\`maxStateBytes\`)`;
    if (isFailing)
      return `${IS_FULL}: its snapshots fail, and it holds more than ${limit}. ${MEND}`;
    return `${IS_FULL}: its snapshot of ${inMB(snapshot)} has reached ${limit}. ${MAKE_ROOM}`;
  }

  /**
   * Takes the refused proposals out of `queue`, and returns how many of the others may enter the
   * log of `state` now. The rest wait for a snapshot.
   */
  admit<P extends Proposal>(
    queue: P[],
    held: Held,
    { state, applied }: { state: State; applied: LogIndex },
    refuse: (proposal: P, why: string) => void,
  ): number {
    const { role, log, commitIndex } = state;
    if (role.kind !== "leader" || this.#limit === Infinity) return queue.length;
    const why = this.refusal(held);
    if (why !== undefined) {
      for (const proposal of queue.splice(0)) {
        const refusal = proposal.isRecord ? undefined : this.#refusalOf(proposal.command, why);
        if (refusal === undefined) queue.push(proposal);
        else refuse(proposal, refusal);
      }
      // No snapshot would end the wait.
      if (held.isFailing) return queue.length;
    }
    const first = Math.max(applied, baseIndex(log)) + 1;
    const unapplied = first > commitIndex ? 0 : charsOf(entriesBetween(log, first, commitIndex));
    const chars = held.since + role.uncommittedChars + unapplied;
    const excess = this.#excessIn(held);
    const entries = held.entries + lastIndex(log) + 1 - first;
    let size = Math.min(held.snapshot, this.#limit) + chars + entries * excess;
    let count = 0;
    for (const { command } of queue) {
      if (size >= OVERSHOOT * this.#limit) break;
      size += command.length + excess;
      count++;
    }
    return count;
  }

  /** Whether a large state has had few commands, and no snapshot has told how much each adds. */
  #isUnexplained({ snapshot, since }: Held): boolean {
    const isFirst = this.#attemptedAt === Number.NEGATIVE_INFINITY && this.#limit !== Infinity;
    return isFirst && since > 0 && snapshot + since < FEW_CHARS;
  }

  /**
   * After a start, only the average of all entries is known. While snapshots fail, none could
   * correct an estimate, so commands would wait for ever.
   */
  #excessIn({ snapshot, index, isFailing }: Held): number {
    if (isFailing || snapshot >= this.#limit) return 0;
    return this.#excess ?? (index === 0 ? 0 : snapshot / index);
  }

  /** Undefined if `acceptWhenFull` picks `command`. Otherwise `why`, with that option's error. */
  #refusalOf(command: string, why: string): string | undefined {
    try {
      const answer: unknown = this.#accepts(command);
      if (answer === true) return undefined;
      silenceIfPromise(answer);
      return answer ? `${why}. \`acceptWhenFull\` must return true or false, at once` : why;
    } catch (error) {
      return `${why}. \`acceptWhenFull\` threw: ${reasonOf(error)}`;
    }
  }
}

export const IS_FULL = "the server is full";
const MAKE_ROOM =
  "Restart the servers with a larger heap or limit, or send commands that shrink the state and " +
  "that the option `acceptWhenFull` picks";
const MEND = "The server's alarm says why they fail: mend that, and restart the servers";

function charsOf(entries: readonly Entry[]): number {
  let chars = 0;
  for (const { payload } of entries)
    chars += payload.kind === "command" ? payload.command.length : 0;
  return chars;
}

function inMB(bytes: number): string {
  return `${Number((bytes / 1e6).toPrecision(3))} MB`;
}
