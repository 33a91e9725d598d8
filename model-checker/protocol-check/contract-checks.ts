/**
 * Watches the functions of a protocol while the search asks them. Each must answer with plain data,
 * change nothing, answer the same question in the same way, and treat processes alike that are
 * `alike`: the search relies on all of it, and would miss states otherwise.
 */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { textOf } from "../protocol/format-counterexample.ts";
import { copyOf, ProtocolError } from "../protocol/plain-data.ts";
import type { ProtocolEvent } from "../protocol/protocol.ts";
import { THROWN } from "../protocol/reference-model.ts";
import { type Renaming, renamed } from "../protocol/symmetry.ts";
import { encode } from "../search/canonical.ts";
import { completed } from "../search/slices.ts";
import { KeyOrders } from "./key-orders.ts";

type AnyEvent = ProtocolEvent<unknown, unknown>;

/** Replaces names, or leaves everything as it is. */
export type Rename = <T>(value: T) => T;

/** A function of the protocol that is asked `Q`, by the names of its parameters. */
export interface Asked<Q extends object, Answer> {
  /** As the user knows it, such as `step`. */
  readonly title: string;
  call(question: Q): Answer;
  /** @throws TypeError where the answer is not what it must be. */
  demand(answer: Answer): void;
  /** Equal for answers that mean the same. */
  textOf(answer: Answer, rename: Rename): string;
  /** What it throws is a finding of the search, and no mistake in how the protocol is written. */
  readonly mayThrow?: boolean;
}

/** So many questions to each function are asked twice, and under several exchanges of names. */
const FIRST = 2000;
const MOST_EXCHANGES = 6;
/** So many are asked under one exchange. Later questions are compared by chance. */
const MANY = 50_000;
const ONE_IN = 16;
/** So many are asked once more at the end. */
const MOST_KEPT = 1000;
/** The first `MANY` are then asked with so many of the orders of keys that the search merged. */
const MOST_ORDERS = 6;

const CHANGES =
  "it changes what it is given. Make a new object instead, such as { ...process, count: 1 }";
const IMPURE =
  "it answers the same question in different ways. It uses chance, a clock, or a variable " +
  "outside of its arguments";
const ORDER =
  "its answer depends on the order in which keys were added to an object. Sort what " +
  "Object.keys gives";

const same: Rename = (value) => value;

/** Asks, and compares. */
export class ContractChecks {
  /** The first mistake that was found: the search may have caught it when it was thrown. */
  fault: ProtocolError | null = null;
  /** Answers that are no plain data, by the violation that the search takes them for. */
  readonly malformed = new Map<string, ProtocolError>();
  /** Its user notes here all data that becomes part of a state. */
  readonly keyOrders = new KeyOrders();
  private readonly reorderings: (() => void)[] = [];
  private readonly names: readonly string[];
  private readonly exchanges: readonly Renaming[];
  private readonly rename: <T>(value: T, names: Renaming) => T;
  private readonly onCall: ((what: string | null) => void) | undefined;
  private readonly calls = new Map<string, number>();
  private readonly kept: (() => void)[] = [];
  private turn = 0;
  private random = 1;

  constructor(
    protocol: AnyProtocol,
    exchanges: readonly Renaming[],
    onCall?: (what: string | null) => void,
  ) {
    this.names = Object.keys(protocol.processes);
    this.exchanges = exchanges;
    this.rename = protocol.rename?.bind(protocol) ?? renamed;
    this.onCall = onCall;
  }

  /** The answer to `question`. */
  ask<Q extends object, A>(asked: Asked<Q, A>, question: Q): A {
    if (this.fault !== null) throw this.fault;
    this.onCall?.(placeOf(asked.title, question));
    try {
      return this.askAndCompare(asked, question);
    } finally {
      this.onCall?.(null);
    }
  }

  private askAndCompare<Q extends object, A>(asked: Asked<Q, A>, question: Q): A {
    for (const part of Object.values(question)) Object.freeze(part);
    const answer = this.answer(asked, question);
    const calls = this.calls.get(asked.title) ?? 0;
    this.calls.set(asked.title, calls + 1);
    const isDrawn = this.draw(ONE_IN) === 0;
    if (calls < FIRST || isDrawn) this.repeat(asked, question, answer);
    if (calls < MANY) this.reorderings.push(() => this.reorder(asked, question, answer));
    const exchanges = calls < FIRST ? MOST_EXCHANGES : calls < MANY || isDrawn ? 1 : 0;
    for (let i = 0; i < Math.min(this.exchanges.length, exchanges); i++) {
      this.turn = (this.turn + 1) % this.exchanges.length;
      this.exchange(asked, question, answer, this.exchanges[this.turn] as Renaming);
    }
    return answer;
  }

  /** Asks some questions once more: by now a clock or a variable outside has changed. */
  async askAgain(): Promise<void> {
    completed(await this.askingAgain());
  }

  /** The same as work with pauses. */
  async askingAgain(): Promise<Generator<void, void>> {
    await new Promise((resolve) => setTimeout(resolve, 2));
    return this.repetitions();
  }

  private *repetitions(): Generator<void, void> {
    // In another order: else a variable could take the same values again.
    for (const ask of this.kept.toReversed()) yield ask();
    // And in a random one, for a variable that one function writes and another reads.
    const { length } = this.kept;
    for (let i = 0; i < 2 * MOST_KEPT && length > 0; i++) yield this.kept[this.draw(length)]?.();
    if (this.keyOrders.most > 1) for (const ask of this.reorderings) yield ask();
  }

  /** Asks the same with the keys of one argument in other orders. */
  private reorder<Q extends object, A>(asked: Asked<Q, A>, question: Q, answer: A): void {
    const orders = Math.min(this.keyOrders.most, MOST_ORDERS);
    for (const [part, value] of Object.entries(question)) {
      const tried = new Set([JSON.stringify(value)]);
      for (let nth = 0; nth < orders; nth++) {
        const other = this.keyOrders.reordered(value, nth);
        if (tried.size === tried.add(JSON.stringify(other)).size) continue;
        const text = asked.textOf(answer, same);
        const again = answerText(asked, { ...question, [part]: other });
        if (again !== text) this.blame(asked.title, question, `${ORDER}: ${text}, or ${again}`);
      }
    }
  }

  /** A number below `count`, the same ones in each search. */
  private draw(count: number): number {
    this.random = (Math.imul(this.random, 1664525) + 1013904223) >>> 0;
    return Math.floor((this.random / 2 ** 32) * count);
  }

  private answer<Q extends object, A>(asked: Asked<Q, A>, question: Q): A {
    try {
      const answer = asked.call(question);
      asked.demand(answer);
      return answer;
    } catch (error) {
      const why = messageOf(error);
      // What is frozen throws this, but for code that is not strict.
      if (/read.only|not extensible|Cannot (delete|redefine)/i.test(why)) {
        this.blame(asked.title, question, `${CHANGES} (${why})`, error);
      }
      if (asked.mayThrow && !(error instanceof ProtocolError)) throw error;
      const mistake = new ProtocolError(`${describe(asked.title, question)}: ${why}`, {
        cause: error,
      });
      if (asked.mayThrow) this.malformed.set(THROWN + mistake.message, mistake);
      throw mistake;
    }
  }

  /** Asks the same with a copy that can be changed. */
  private repeat<Q extends object, A>(asked: Asked<Q, A>, question: Q, answer: A): void {
    const { title } = asked;
    const text = asked.textOf(answer, same);
    const copy = copyOf(question, this.names) as Q;
    const before = encode(copy);
    const again = answerText(asked, copy);
    if (encode(copy) !== before) this.blame(title, question, CHANGES);
    const compare = (): void => {
      const now = answerText(asked, copyOf(question, []) as Q);
      if (now !== text) this.blame(title, question, `${IMPURE}: first ${text}, then ${now}`);
    };
    if (again !== text) {
      compare();
      this.blame(title, question, `${ORDER}: ${text}, or ${again}`);
    }
    if (this.kept.length < MOST_KEPT) this.kept.push(compare);
    else if (this.draw(4) === 0) this.kept[this.draw(MOST_KEPT)] = compare;
  }

  /** Exchanges names before it asks: that must do the same as to exchange them in the answer. */
  private exchange<Q extends object, A>(
    asked: Asked<Q, A>,
    question: Q,
    answer: A,
    names: Renaming,
  ): void {
    const rename: Rename = (value) => this.rename(value, names);
    const expected = asked.textOf(answer, rename);
    const found = answerText(asked, rename(question));
    if (found === expected) return;
    const moved = [...names].filter(([from, to]) => from !== to).map(([from]) => from);
    const what =
      `protocol.alike says that ${moved.join(" and ")} may change places, but then this ` +
      `answers ${found}, not ${expected}. Leave out \`alike\`, or neither compare names with ` +
      "< nor sort them";
    this.blame(asked.title, question, what);
  }

  private blame(title: string, question: object, what: string, cause?: unknown): never {
    this.fault ??= new ProtocolError(`${describe(title, question)}: ${what}`, { cause });
    throw this.fault;
  }
}

function answerText<Q extends object, A>(asked: Asked<Q, A>, question: Q): string {
  try {
    return asked.textOf(asked.call(question), same);
  } catch (error) {
    return `an error (${messageOf(error)})`;
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The function, and the process that it is asked about. */
function placeOf(title: string, question: { readonly name?: string }): string {
  return question.name === undefined ? title : `${title} of ${question.name}`;
}

function describe(title: string, question: object): string {
  const parts = Object.entries(question).filter(([part]) => part !== "name");
  const texts = parts.map(([part, value]) =>
    part === "event" ? eventText(value as AnyEvent) : `${part} ${textOf(value)}`,
  );
  const place = placeOf(title, question);
  return texts.length === 0 ? place : `${place}, asked with ${texts.join(", ")}`;
}

function eventText(event: AnyEvent): string {
  if (event.kind === "input") return `input ${textOf(event.input)}`;
  return `message ${textOf(event.message)} from ${event.from}`;
}
