/** One server of the model: the least host around the real `Seals`. Raft is a given. */
import { initialDurable, kernelConfig, recover, type State } from "../../../kernel/index.ts";
import type { Note } from "../../../state-machine/seals/notes.ts";
import { NEW_RECORD, type SealRecord } from "../../../state-machine/seals/record.ts";
import type { Sealer } from "../../../state-machine/seals/sealer.ts";
import type { Seals } from "../../../state-machine/seals/seals.ts";
import type { Code } from "./code.ts";
import type { Scope } from "./scopes.ts";

export interface Letter {
  readonly term: number;
  readonly run: number;
  /** The end of the sender's log. */
  readonly last: number;
  readonly note: Note;
}

/** The clock begins above every other number of a state. A rest is much shorter than a timeout. */
const TIME = { start: 1e6, rest: 2000, timeout: 1e6 };
const REMEDIES = { change: "", save: "", replace: "" };
/** These fields cannot change what a server does here: each print is one slice, without readers. */
const IRRELEVANT = [
  "news",
  "_options",
  "_printer",
  "_sealer",
  "_remedies",
  "compared",
  "_sealing",
  "_voters",
];
/** So are the texts of alarms, and the time of an answer, which only puts off a snapshot. */
const ONLY_SHOWN = ["_rebuiltAlarm", "answeredAt", "what"];

/** A state is one letter. Its response is that letter in lower case. */
function sealerOf(kind: "values" | "snapshot"): Sealer<string> {
  return {
    kind,
    isImmutable: true,
    *print({ state }) {
      yield* [];
      return { way: kind, sum: state.charCodeAt(0) };
    },
  };
}

export class Host {
  /** What its memory holds. */
  value = "";
  snapshot: { readonly value: string; readonly index: number } | undefined;
  term = 1;
  isLeader: boolean;
  last = 1;
  applied = 0;
  run = 0;
  hasTimedOut = false;
  seals: Seals<string>;
  /** The latest run of each peer that has answered it. */
  readonly runs: Record<string, number> = {};
  readonly #id: string;
  readonly #scope: Scope;
  readonly #code: Code;
  readonly #first: State;
  #now = TIME.start;

  constructor(id: string, scope: Scope, code: Code) {
    const { states, learners = [] } = scope;
    const voters = Object.keys(states).filter((it) => !learners.includes(it));
    const durable = initialDurable({ voters, outgoingVoters: [], learners });
    this.#id = id;
    this.#scope = scope;
    this.#code = code;
    this.#first = recover(kernelConfig(id), durable).state;
    this.isLeader = id === scope.leaders[0];
    this.seals = this.#sealsWith(NEW_RECORD);
    this.seals.tick(this.#kernel);
    this.apply();
    if (scope.deployed?.includes(id)) {
      this.seals.finish({ state: this.value });
      this.restart();
    }
  }

  /** Equal for two hosts that behave alike from now on. */
  get key(): string {
    return JSON.stringify(this, (name, it) => {
      if (IRRELEVANT.includes(name) || ONLY_SHOWN.includes(name)) return undefined;
      if (name === "_responses" || name === "responses") return JSON.stringify(it?.byIndex ?? it);
      if (it instanceof Map || it instanceof Set) return [...it].sort();
      if (name !== "_answeredAt" || it === undefined) return it;
      const age = this.#now - it;
      return age === 0 ? "now" : age < TIME.timeout ? "rested" : "overdue";
    });
  }

  /** A second command may overtake the call for the seal before it. */
  lettersTo(peer: string): readonly Letter[] {
    const { term, run, last, isLeader } = this;
    const note = JSON.parse(JSON.stringify(this.seals.noteFor(peer, this.#kernel)));
    const notes = isLeader && last > 1 ? [note, {}] : [note];
    return notes.map((it) => ({ term, run, last, note: it }));
  }

  /** As on real connections, nothing arrives from a run once a later one has been heard. */
  hear(from: string, { term, run, last, note }: Letter): void {
    if (run < (this.runs[from] ?? 0)) return;
    if (run > (this.runs[from] ?? 0)) {
      this.runs[from] = run;
      this.seals.forget(from);
    }
    if (term > this.term) this.isLeader = false;
    this.term = Math.max(this.term, term);
    this.last = Math.max(this.last, last);
    this.seals.heard(from, note, this.#kernel);
    this.#settle();
  }

  lead(term: number): void {
    this.term = term;
    this.isLeader = true;
    this.#settle();
    if (!this.#scope.allAcknowledge) return;
    this.seals.applied({ index: this.applied, term }, this.value.toLowerCase());
    this.#settle();
  }

  wait(time: "rest" | "timeout"): void {
    this.hasTimedOut ||= time === "timeout";
    this.#now += time === "rest" ? TIME.rest : 10 * TIME.timeout;
    this.#settle();
  }

  write(): void {
    this.last++;
    this.apply();
  }

  apply(): void {
    const { length } = this.#letters;
    const isFaulty = ++this.applied === (this.#scope.commands ?? 1);
    this.value = isFaulty ? this.#letters.charAt(Math.min(this.run, length - 1)) : "0";
    this.seals.applied({ index: this.applied, term: 1 }, this.value.toLowerCase());
    this.#settle();
  }

  rebuild(): void {
    const check = this.seals.rebuild!;
    const state = this.snapshot?.value ?? this.#letters.at(-1)!;
    if (!this.snapshot) check.responses.add(this.applied, state.toLowerCase());
    for (const _ of check.compare({ state }));
    if (this.seals.rebuilt()) this.value = state;
    this.#settle();
  }

  takeSnapshot(): void {
    this.seals.needsSnapshot = false;
    this.snapshot = { value: this.value, index: this.applied };
  }

  /** A crash, after which it replays its log. */
  restart(): void {
    const { applied } = this;
    this.run++;
    this.isLeader = false;
    this.applied = this.snapshot?.index ?? 0;
    this.value = this.snapshot?.value ?? "";
    this.seals = this.#sealsWith(this.seals.record);
    while (this.applied < applied) this.apply();
    this.#settle();
  }

  get #letters(): string {
    return this.#scope.states[this.#id]!;
  }

  get #kernel(): State {
    const role = { kind: this.isLeader ? "leader" : "follower" };
    const log = { ...this.#first.log, entries: Array(this.last) };
    const leaderId = this.#scope.leaders[this.term - 1];
    return { ...this.#first, currentTerm: this.term, role, log, leaderId } as unknown as State;
  }

  #sealsWith(record: SealRecord): Seals<string> {
    return new this.#code({
      id: this.#id,
      sealer: sealerOf(this.#scope.kind ?? "values"),
      record,
      index: this.applied,
      electionTimeout: TIME.timeout,
      remedies: REMEDIES,
      now: () => this.#now,
      stopwatch: () => 0,
    });
  }

  /** Runs the batches that follow an input, until they have no news. */
  #settle(): void {
    for (let news = -1; news !== this.seals.news;) {
      news = this.seals.news;
      this.seals.tick(this.#kernel);
      this.seals.prepare({ state: this.value }, "idle", () => true);
    }
  }
}
