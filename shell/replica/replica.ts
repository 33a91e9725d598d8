/**
 * The state machine of one server. A leader *rehearses*: it applies entries before they are
 * committed, and keeps the results apart until they are. So it knows the outcome of a command
 * before it appends it, and each entry is still applied once.
 */
import {
  baseIndex,
  type Entry,
  entriesBetween,
  hasEntry,
  type Log,
  type LogIndex,
  lastIndex,
  type Term,
} from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { applyCommand, applyEntry, beginningOf, type Restored, type Step } from "./apply-entry.ts";

/**
 * Each rehearsed entry keeps a state alive. A machine may copy all of its state for a command, so
 * the time that the entries took is limited too: it bounds the memory.
 */
const MAX_REHEARSED = { entries: 2048, ms: 100 };

/** No code helps a replica whose snapshot has another state than the leader had. */
const OTHER_STATE = "if it stops again, replace it under a new name";

interface Rehearsed<S, R> {
  /** The text of the entry, if it is a command. */
  readonly text: string | null;
  readonly step: Step<S, R>;
  readonly ms: number;
}

export interface RehearsalChecks {
  /** Milliseconds of a clock that also runs during a batch. */
  readonly stopwatch?: () => number;
  /** Whether the machine is known to change its state in place. It may be slow. */
  readonly hasMutated?: () => boolean;
}

export class Replica<S, R> {
  readonly #machine: StateMachine<S, R>;
  readonly #stopwatch: () => number;
  readonly #hasMutated: () => boolean;
  /** The entries that follow `#at` without a gap. */
  readonly #rehearsed = new Map<LogIndex, Rehearsed<S, R>>();
  #rehearsedMs = 0;
  #at: Restored<S>;
  #halt: string | null = null;

  constructor(machine: StateMachine<S, R>, at: Restored<S> | null, checks: RehearsalChecks = {}) {
    this.#machine = machine;
    this.#stopwatch = checks.stopwatch ?? (() => 0);
    this.#hasMutated = checks.hasMutated ?? (() => false);
    this.#at = at ?? beginningOf(machine);
  }

  /** The state after the last committed entry that was applied. */
  get at(): Restored<S> {
    return this.#at;
  }

  /** Why it applies no more entries; null if it does. */
  get halt(): string | null {
    return this.#halt;
  }

  /** Applies the next committed entry; null if the replica has halted. Throws as `applyEntry`. */
  apply(entry: Entry): Step<S, R> | null {
    if (this.#halt !== null) return null;
    const rehearsed = this.#takeRehearsed(entry);
    if (this.#halt !== null) return null;
    const step = rehearsed ?? applyEntry(this.#machine, this.#at, entry);
    if (step.halt !== undefined) {
      const otherwise = step.outcome ? `; ${OTHER_STATE}` : "";
      this.#halt = `${step.halt.what}; restart this server with ${step.halt.needs}${otherwise}`;
      return null;
    }
    this.#at = step.at;
    return step;
  }

  /** Goes on from a snapshot, also after a halt. */
  install(at: Restored<S>): void {
    this.#at = at;
    this.#halt = null;
    this.#forgetAll();
  }

  /** Rehearses the rest of a leader's log. Returns whether `rehearse` may follow. */
  catchUp(log: Log): boolean {
    // A received snapshot may still wait for the disk.
    if (this.#halt !== null || this.#at.index < baseIndex(log)) return false;
    let hasLostCommand = false;
    while (this.#rehearsed.size > 0 && !hasEntry(log, this.#tip.index, this.#tip.term)) {
      hasLostCommand ||= this.#rehearsed.get(this.#tip.index)?.step.outcome !== undefined;
      this.takeBack();
    }
    if (hasLostCommand) this.#noteLoss();
    if (this.#halt !== null) return false;
    while (this.hasRoom && this.#tip.index < lastIndex(log)) {
      const [tip, began] = [this.#tip, this.#stopwatch()];
      const entry = entriesBetween(log, tip.index + 1, tip.index + 1)[0] as Entry;
      this.#keep(textOf(entry), applyEntry(this.#machine, tip, entry), began);
    }
    return this.hasRoom;
  }

  get hasRoom(): boolean {
    const { size } = this.#rehearsed;
    if (this.#rehearsed.get(this.#at.index + size)?.step.halt !== undefined) return false;
    return size === 0 || (size < MAX_REHEARSED.entries && this.#rehearsedMs < MAX_REHEARSED.ms);
  }

  /**
   * Rehearses `command` as the next entry, and returns the text to append: the command, or the
   * record that `recordOf` makes of its failure.
   */
  rehearse(command: string, term: Term, recordOf: (message: string) => string): string {
    const [tip, began] = [this.#tip, this.#stopwatch()];
    const step = applyCommand(this.#machine, tip, term, command);
    if (!step.outcome?.failure) {
      this.#keep(command, step, began);
      return command;
    }
    const text = recordOf(step.outcome.failure.message);
    const entry = {
      index: step.at.index,
      term,
      payload: { kind: "command", command: text },
    } as const;
    this.#keep(text, applyEntry(this.#machine, tip, entry), began);
    return text;
  }

  /** Forgets the last rehearsed entry. */
  takeBack(): void {
    const { index } = this.#tip;
    this.#rehearsedMs -= this.#rehearsed.get(index)?.ms ?? 0;
    this.#rehearsed.delete(index);
  }

  get #tip(): Restored<S> {
    return this.#rehearsed.get(this.#at.index + this.#rehearsed.size)?.step.at ?? this.#at;
  }

  #keep(text: string | null, step: Step<S, R>, began: number): void {
    const ms = this.#stopwatch() - began;
    this.#rehearsed.set(step.at.index, { text, step, ms });
    this.#rehearsedMs += ms;
  }

  #takeRehearsed(entry: Entry): Step<S, R> | null {
    const found = this.#rehearsed.get(entry.index);
    if (found?.step.at.term !== entry.term || found.text !== textOf(entry)) {
      if (this.#rehearsed.size === 0) return null;
      if ([...this.#rehearsed.values()].some(({ step }) => step.outcome)) this.#noteLoss();
      this.#forgetAll();
      return null;
    }
    this.#rehearsed.delete(entry.index);
    this.#rehearsedMs -= found.ms;
    return found.step;
  }

  /** A rehearsed command will never be committed. */
  #noteLoss(): void {
    if (this.#halt !== null || !this.#hasMutated()) return;
    const what = "`apply` has changed its state in place, for a command that was not committed";
    this.#halt = `${what}; restart this server's process, and let \`apply\` return a new state`;
  }

  #forgetAll(): void {
    if (this.#rehearsed.size > 0) this.#rehearsed.clear();
    this.#rehearsedMs = 0;
  }
}

function textOf({ payload }: Entry): string | null {
  return payload.kind === "command" ? payload.command : null;
}
