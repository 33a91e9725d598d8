/**
 * The rules of `docs/hosts.md`, stated a second time: programs around `host/` that keep their own
 * books, and use nothing of `spec/`. Each method says whether the manual allows an event, and
 * performs it if so.
 */
import {
  type Action,
  type Answer,
  type Clock,
  type HostInput,
  type HostSettings,
  type HostState,
  startHost,
  stepHost,
} from "../../../host/index.ts";
import {
  type Durable,
  durableAfter,
  type Message,
  type PersistEffect,
} from "../../../kernel/index.ts";
import { keyOf } from "./tables.ts";

export type Input = HostInput<number, number>;

/** What the programs of one cluster share. */
export class Books {
  readonly sent = new Set<string>();
  /** The term of each entry that some state machine has got. */
  readonly terms = new Map<number, number>();
  committed = 0;
  tickets = 0;
}

export class Program {
  readonly id: string;
  readonly #books: Books;
  disk: Durable;
  isUp = false;
  now = 0;
  settings!: HostSettings;
  host!: HostState<number>;
  actions: Action[] = [];
  answers: Answer<number, number>[] = [];
  #inFlight: PersistEffect | null = null;
  #owesReport = false;

  constructor(books: Books, id: string, disk: Durable) {
    this.#books = books;
    this.id = id;
    this.disk = disk;
  }

  start(settings: HostSettings, clock: Clock): boolean {
    if (this.isUp || settings.config.id !== this.id || clock.jitterMs < 0) return false;
    [this.isUp, this.settings, this.host] = [true, settings, startHost(settings, this.disk, clock)];
    [this.actions, this.answers, this.#inFlight, this.#owesReport] = [[], [], null, false];
    return true;
  }

  call(input: Input, clock: Clock): boolean {
    const isIdle = this.isUp && this.actions.length + this.answers.length === 0;
    if (!isIdle || clock.jitterMs < 0 || !this.#isTrue(input)) return false;
    const tickets = ticketsIn(input);
    if (tickets.some((it, at) => it !== null && it !== this.#books.tickets + at)) return false;
    const { host, actions, answers } = stepHost(this.settings, this.host, input, clock);
    [this.host, this.actions, this.answers] = [host, [...actions], [...answers]];
    if (input.kind === "written") this.#owesReport = false;
    for (const it of actions) if (it.kind === "persist") this.#inFlight = it;
    this.#books.tickets += tickets.length;
    this.#books.committed = Math.max(this.#books.committed, host.kernel.commitIndex);
    return true;
  }

  /** Like a write, a message or an answer may still be on its way out after a crash. */
  send(): boolean {
    if (!this.actions[0]?.kind.startsWith("send")) return false;
    this.#books.sent.add(keyOf((this.actions.shift() as { message: Message }).message));
    return true;
  }

  feed(): boolean {
    if (this.actions[0]?.kind.startsWith("send") ?? true) return false;
    const [action, { terms }] = [this.actions.shift()!, this.#books];
    if (action.kind === "apply") for (const it of action.entries) terms.set(it.index, it.term);
    if (action.kind === "install-snapshot")
      terms.set(action.snapshot.lastIndex, action.snapshot.lastTerm);
    return true;
  }

  tell(): boolean {
    return this.answers.shift() !== undefined;
  }

  write(): boolean {
    if (this.#inFlight === null) return false;
    this.disk = durableAfter(this.disk, this.#inFlight);
    [this.#inFlight, this.#owesReport] = [null, true];
    return true;
  }

  tick(now: number): boolean {
    if (now < this.now) return false;
    this.now = now;
    return true;
  }

  crash(): boolean {
    this.isUp = false;
    return true;
  }

  /** Whether the input reports only what has happened. */
  #isTrue(input: Input): boolean {
    const { sent, terms, committed } = this.#books;
    const isKnown = (index: number, term: number) =>
      terms.get(index) === term && index <= this.host.kernel.commitIndex;
    if (input.kind === "written") return this.#owesReport;
    if (input.kind === "installed") return isKnown(input.lastIndex, input.lastTerm);
    if (input.kind === "abandon-reads") return input.count >= 0;
    if (input.kind === "serve-reads")
      return 0 <= input.appliedIndex && input.appliedIndex <= committed;
    if (input.kind === "applied")
      return input.entries.every(
        ({ index, term, response }, at, all) =>
          isKnown(index, term) &&
          response === index &&
          index === (all[at - 1]?.index ?? index - 1) + 1,
      );
    if (input.kind !== "event") return true;
    const { event } = input;
    return event.kind === "message" ? sent.has(keyOf(event.message)) : event.kind !== "persisted";
  }
}

/** The ticket of each request in the input. One that comes as an event has none. */
function ticketsIn(input: Input): readonly (number | null)[] {
  if ("ticket" in input) return [input.ticket];
  if ("tickets" in input) return input.tickets;
  if ("proposals" in input) return input.proposals.map(({ ticket }) => ticket);
  if (input.kind !== "event") return [];
  if (input.event.kind === "propose-batch") return input.event.commands.map(() => null);
  return /^(propose|transfer)/.test(input.event.kind) ? [null] : [];
}
