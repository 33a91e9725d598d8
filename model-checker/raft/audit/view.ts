/**
 * A projection of a server onto the part that a step can touch, which keeps checks fast on long
 * logs. It omits two things:
 *
 * - The log up to a window. The window ends at the first entry that is uncommitted, or that the
 * step names. The kernel and `tla/Raft.tla` treat a log that begins later alike: compaction rests
 * on the same fact (thesis §5.1).
 * - Pending writes that the step leaves alone. `Persisted` in `tla/Raft.tla` completes the oldest
 * write, and `Persist` adds messages to the newest or a write after it. So the writes between those
 * two are omitted, and the messages that the newest already holds.
 */
import {
  baseIndex,
  compactTo,
  configurationAt,
  type Durable,
  entriesBetween,
  type Log,
  type LogIndex,
  lastIndex,
  type Message,
  type PersistEffect,
  promiseOf,
  type Snapshot,
  type State,
  termAt,
} from "../../../kernel/index.ts";
import { emptyHostRecord, once } from "../../../spec/index.ts";
import type { Up } from "../model/process.ts";
import type { Disk, Host } from "./host.ts";
import type { Transition } from "./replay.ts";

/** The last index that the window can hide from a step; 0: the step needs the whole log. */
export function windowOf({ event, before, after, effects, sent }: Transition): LogIndex {
  const base = baseIndex(before.state.log);
  if (base !== baseIndex(after.state.log)) return 0;
  if (baseIndex(before.disk.log) !== baseIndex(after.disk.log)) return 0;
  const { configurations, commitIndex } = before.state;
  let window = commitIndex;
  const limit = (index: number): void => {
    if (index < window) window = index;
  };
  for (const { state, disk, writes } of [before, after]) {
    limit(lastIndex(state.log));
    limit(lastIndex(disk.log));
    for (const { effect } of writes) limit(effect.replaceFrom - 1);
  }
  const membersAt = configurationAt(configurations, commitIndex).index;
  const name = (message: Message): void => {
    if (message.kind === "install-snapshot-request") limit(0);
    if (message.kind === "append-entries-request") limit(message.prevLogIndex);
    // A rejection names the first index of a term, which may have been committed long ago.
    if (message.kind === "append-entries-rejected") limit(message.conflictIndex - 1);
    // A refusal may name the index of the configuration that removed the candidate.
    if ("voteGranted" in message && !message.voteGranted) limit(membersAt);
  };
  if (event.kind === "message") name(event.message);
  if (event.kind === "snapshot-taken") limit(0);
  for (const message of sent) name(message);
  for (const effect of effects) if (effect.kind === "send") name(effect.message);
  return window <= base ? 0 : window;
}

/** One server, seen as if its log began after a window. */
export class View {
  readonly window: LogIndex;
  readonly #id: string;
  /** The snapshot before a log that begins after the window; null if the window hides nothing. */
  readonly #begin: Snapshot | null;

  /** `state` is any state of the server that the view is for; `window` 0 hides nothing. */
  constructor(id: string, { log, configurations }: State, window: LogIndex) {
    this.#id = id;
    this.window = window;
    this.#begin =
      window === 0
        ? null
        : {
            lastIndex: window,
            lastTerm: termAt(log, window),
            configuration: configurationAt(configurations, window).configuration,
          };
  }

  /** The server before and after a step, without the pending writes that the step leaves alone. */
  ofStep({ before, after }: Transition): { readonly before: Up; readonly after: Up } {
    const between = new Set(before.writes.slice(1, -1));
    const newest = before.writes.at(-1);
    const isWaiting = after.writes.some(({ effect }) => effect === newest?.effect);
    const held = isWaiting ? (newest?.held.length ?? 0) : 0;
    if (between.size === 0 && held === 0) return { before: this.of(before), after: this.of(after) };
    const changing = (host: Host): Host => {
      const writes = host.writes
        .filter((write) => !between.has(write))
        .map((it) => (it.effect === newest?.effect ? { ...it, held: it.held.slice(held) } : it));
      return { ...host, writes };
    };
    return { before: this.of(changing(before)), after: this.of(changing(after)) };
  }

  /** The whole server. What stays the same from step to step is the same object in each view. */
  readonly of = once(
    ({ state, disk, writes }: Host): Up => ({
      kind: "up",
      id: this.#id,
      state: this.#state(state),
      host: emptyHostRecord,
      durable: this.#durable(disk),
      stream: writes.flatMap(({ effect, disk: stored, held }): Up["stream"] => [
        this.#write(effect, stored),
        ...held.map((message) => ({ kind: "send", message, early: false }) as const),
      ]),
    }),
  );

  /** Some invariants ask whether a step has left the state alone: it is the same object then. */
  readonly #state = once((state: State): State => {
    if (this.#begin === null) return state;
    const { lastIndex: index, configuration } = this.#begin;
    const later = state.configurations.filter((it) => it.index > index);
    const configurations = [{ index, configuration }, ...later];
    return { ...state, log: this.#log(state.log), configurations };
  });

  readonly #log = once((log: Log): Log => compactTo(log, this.window));

  readonly #durable = once((disk: Disk): Durable => {
    const { currentTerm, votedFor, snapshot, log } = disk;
    const base = this.#begin ?? snapshot;
    const entries = entriesBetween(log, base.lastIndex + 1, lastIndex(log));
    return { currentTerm, votedFor, snapshot: base, entries, ...promiseOf(disk) };
  });

  /** The write as if it wrote all that is durable after it. */
  #write(effect: PersistEffect, stored: Disk): PersistEffect {
    const durable = this.#durable(stored);
    return { ...effect, ...durable, replaceFrom: durable.snapshot.lastIndex + 1 };
  }
}
