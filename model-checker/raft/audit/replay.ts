/**
 * Replays one server's journal through the kernel. It checks the hash chain, the durable state at
 * each restart, and each step's outcome. An observer gets every step for further checks.
 */
import {
  type Durable,
  type Effect,
  type Event,
  KERNEL_REVISION,
  type KernelConfig,
  lastIndex,
  type Message,
  recover,
  type State,
  step,
} from "../../../kernel/index.ts";
import { type JournalFile, linesOf, type RawLine } from "./files.ts";
import {
  claimedHash,
  digestOf,
  type Header,
  isCompleteLine,
  kernelOf,
  NO_HASH,
  type Record,
  type RunStart,
  readLine,
  type Version,
} from "./format.ts";
import { diskOf, type Host, isPossibleAfterCrash, performEffects, type Write } from "./host.ts";
import {
  AuditFailure,
  fail,
  failAssumption,
  type JournalGaps,
  type JournalPosition,
  type ServerReport,
} from "./report.ts";
import { upgradeEvent } from "./version-1.ts";

/** One step of a kernel, with the server around it. */
export interface Transition {
  readonly place: JournalPosition;
  readonly config: KernelConfig;
  readonly event: Event;
  readonly before: Host;
  readonly after: Host;
  readonly effects: readonly Effect[];
  /** The messages that were sent in this step. */
  readonly sent: readonly Message[];
}

/** Gets the events of a replay, in order. */
export interface Observer {
  /** A run began; `isFirst` where nothing is known of what came before. */
  readonly started: (
    place: JournalPosition,
    config: KernelConfig,
    host: Host,
    isFirst: boolean,
  ) => void;
  readonly stepped: (transition: Transition) => void;
  /** An event of an older kernel that was not replayed. */
  readonly skipped?: (event: Event, place: JournalPosition) => void;
}

/** The rest of a run, from the step at which its older kernel did something else than this one. */
export interface Divergence {
  readonly place: JournalPosition;
  readonly kernel: number;
  steps: number;
}

export class ServerReplay {
  readonly divergences: Divergence[] = [];
  /** Of the run that was started last. */
  #divergence: Divergence | null = null;
  #kernel = KERNEL_REVISION;
  readonly #server: string;
  readonly #cluster: string;
  readonly #observer: Observer;
  #files: readonly JournalFile[] = [];
  #hash = NO_HASH;
  #host: Host | null = null;
  #config: KernelConfig | null = null;
  #version: Version = 2;
  #run = 0;
  #runStep = 0;
  #steps = 0;
  #runs = 0;
  #crashes = 0;
  #isSealed = true;
  /** A line that was not finished: nothing may follow it in its run. */
  #torn: JournalPosition | null = null;
  /** The first run that is given, and the term that was stored then. */
  #first: { readonly run: number; readonly term: number } | null = null;
  /** Whether the journal begins with the server's first run, on an empty disk. */
  #isComplete = true;

  constructor(server: string, cluster: string, observer: Observer) {
    this.#server = server;
    this.#cluster = cluster;
    this.#observer = observer;
  }

  /** Replays the files of the server, in order; gives the steps so far after each line. */
  *replay(files: readonly JournalFile[]): Generator<number> {
    this.#files = files;
    let previous: JournalFile | null = null;
    for (const file of files) {
      this.#follows(file, previous);
      let count = 0;
      for (const line of linesOf(file.path)) {
        this.#take(file, line);
        count++;
        yield this.#steps;
      }
      if (count === 0) this.#torn = this.#placeOf(file, 1);
      previous = file;
    }
  }

  get missing(): JournalGaps {
    if (this.divergences.length > 0) return { upTo: null, from: 0 };
    return {
      upTo: this.#isComplete ? null : (this.#first?.term ?? 0),
      from: this.#isSealed ? null : (this.#host?.state.currentTerm ?? 0),
    };
  }

  /** The first run that is given, if the server did something before. */
  get beginsLate(): number | null {
    return this.#isComplete ? null : (this.#first?.run ?? null);
  }

  report(files: readonly JournalFile[]): ServerReport {
    const state = this.#host?.state;
    return {
      server: this.#server,
      runs: this.#runs,
      files: files.length,
      bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
      steps: this.#steps,
      term: state?.currentTerm ?? 0,
      commitIndex: state?.commitIndex ?? 0,
      lastIndex: state === undefined ? 0 : lastIndex(state.log),
      head: this.#hash,
      isSealed: this.#isSealed,
      crashes: this.#crashes,
    };
  }

  #placeOf({ path, run }: JournalFile, line: number, step: number | null = null): JournalPosition {
    return { server: this.#server, run, file: path, line, step };
  }

  /** Whether `file` is the next one after `previous`. */
  #follows(file: JournalFile, previous: JournalFile | null): void {
    const place = this.#placeOf(file, 1);
    const isNext =
      previous === null
        ? file.file === 1
        : file.run === previous.run
          ? file.file === previous.file + 1
          : file.run === previous.run + 1 && file.file === 1;
    if (!isNext) {
      const after = previous === null ? "the beginning" : previous.path;
      fail("Complete Journal", `a file is missing between ${after} and ${file.path}`, place);
    }
    if (previous === null) this.#isComplete = file.run === 1;
    if (file.run === previous?.run && this.#torn !== null) {
      fail("Complete Journal", "the file ends within a line, and another follows it", this.#torn);
    }
    if (file.run === this.#run) return;
    if (this.#run > 0 && !this.#isSealed) this.#crashes++;
    this.#run = file.run;
    this.#runStep = 0;
  }

  /** The step that a line holds, or held before it was damaged. */
  #stepAt({ file }: JournalFile, { number, text }: RawLine): number | null {
    if (number === 1) return file === 1 ? 0 : null;
    return text.startsWith('{"seal":') ? null : this.#runStep + 1;
  }

  #take(file: JournalFile, line: RawLine): void {
    const place = this.#placeOf(file, line.number, this.#stepAt(file, line));
    if (line.isTorn) {
      if (isCompleteLine(line)) fail("Hash Chain", "the line break at the end was changed", place);
      this.#torn = place;
      return;
    }
    // Earlier runs are missing, so the chain starts at the hash that this header names.
    if (line.number === 1 && file.file === 1 && !this.#isComplete && this.#runs === 0) {
      this.#hash = linkOf(line) ?? this.#hash;
    }
    if (line.number === 1 && file.file === 1) this.#checkOverlap(linkOf(line), place);
    const { record, hash } = readLine(line, this.#hash, place);
    if (record.kind === "header" ? line.number > 1 : line.number === 1) {
      fail("Format", "a file begins with its header, which is nowhere else", place);
    }
    try {
      this.#consume(record, file, place);
    } catch (error) {
      // `JSON.parse` takes any depth, but code that recurses into the value overflows the stack.
      if (error instanceof RangeError) fail("Format", `no room for this: ${error.message}`, place);
      throw error;
    }
    this.#hash = hash;
  }

  /** `link` is the last line of the run before, as this run found it at its start. */
  #checkOverlap(link: string | null, place: JournalPosition): void {
    if (link === null || link === this.#hash) return;
    const before = this.#files.filter(({ run }) => run === place.run - 1);
    if (!before.some(({ path }) => hasLine(path, link))) return;
    const what = "the run before went on after this one had begun: two processes ran at once";
    failAssumption("names", "Hash Chain", what, place);
  }

  #consume(record: Record, file: JournalFile, place: JournalPosition): void {
    if (record.kind === "header") this.#begin(record.header, file, place);
    else if (this.#isSealed) fail("Complete Journal", "a line follows the seal", place);
    else if (record.kind === "step") {
      const event = upgradeEvent(record.event, (this.#host as Host).state);
      this.#step(event, record.digest, place);
    } else this.#seal(record.steps, place);
  }

  #begin(header: Header, file: JournalFile, place: JournalPosition): void {
    if (header.cluster !== this.#cluster) {
      const what = `a journal of cluster ${header.cluster}, among those of ${this.#cluster}`;
      fail("One Cluster", what, place);
    }
    const { server, run, start, version } = header;
    this.#version = version;
    if (server !== this.#server || run !== file.run || header.file !== file.file) {
      const what = `this is file ${header.file} of run ${run} of ${server}: it was renamed`;
      fail("Format", what, place);
    }
    if ((start !== null) !== (file.file === 1)) fail("Format", "a run starts in file 1", place);
    if (start !== null) this.#kernel = kernelOf(header);
    if (start !== null) this.#start(start, place);
    else if (this.#isSealed) fail("Complete Journal", "a file follows the seal", place);
  }

  #start({ previous, config, durable }: RunStart, place: JournalPosition): void {
    this.#torn = null;
    if (config.id !== this.#server) fail("Format", `the kernel is ${config.id}`, place);
    if (this.#host !== null) {
      if (previous?.run !== place.run - 1 || previous.hash !== this.#hash) {
        const what = `the run before ended in another line than it does here: lines of it`;
        fail("Hash Chain", `${what} are missing`, place);
      }
      // Revision 1 of the kernel reads no lease promise.
      const found = this.#kernel > 1 ? durable : { ...durable, leasePromise: Infinity };
      if (this.#divergence === null && !isPossibleAfterCrash(this.#host, found)) {
        const what = "the durable state is not between what the previous run knew to be";
        failAssumption(
          "writes",
          "Durable State",
          `${what} stored and what it had asked to be stored`,
          place,
        );
      }
    }
    const isFirst = this.#host === null;
    if (isFirst) this.#first = { run: place.run, term: durable.currentTerm };
    if (isFirst && !isEmpty(durable)) this.#isComplete = false;
    try {
      const { state } = recover(config, durable);
      this.#host = { state, disk: diskOf(durable), writes: [] };
    } catch (error) {
      const what = `the kernel refuses it: ${(error as Error).message}`;
      failAssumption("writes", "Durable State", what, place);
    }
    this.#config = config;
    this.#runs++;
    this.#isSealed = false;
    this.#observer.started(place, config, this.#host as Host, isFirst || this.#divergence !== null);
    this.#divergence = null;
  }

  #step(event: Event, digest: string, place: JournalPosition): void {
    this.#runStep++;
    if (this.#divergence === null) this.#replayStep(event, digest, place);
    if (this.#divergence === null) return;
    this.#divergence.steps++;
    this.#observer.skipped?.(event, place);
  }

  #replayStep(event: Event, digest: string, place: JournalPosition): void {
    this.#steps++;
    const config = this.#config as KernelConfig;
    const before = this.#host as Host;
    const done = event.kind === "persisted" ? confirmed(before, event, place) : null;
    let outcome: ReturnType<typeof step>;
    try {
      outcome = stepped(config, before.state, event, place);
      this.#compare(outcome, digest, event, place);
    } catch (error) {
      if (this.#kernel === KERNEL_REVISION || !(error instanceof AuditFailure)) throw error;
      this.#steps--;
      this.#divergence = { place, kernel: this.#kernel, steps: 0 };
      this.divergences.push(this.#divergence);
      return;
    }
    const { state, effects } = outcome;
    const rest =
      done === null ? before : { ...before, disk: done.disk, writes: before.writes.slice(1) };
    const { host, sent } = performEffects(rest, state, effects);
    this.#host = host;
    const all = done === null ? sent : [...done.held, ...sent];
    this.#observer.stepped({ place, config, event, before, after: host, effects, sent: all });
  }

  #compare(
    { state, effects }: ReturnType<typeof step>,
    digest: string,
    event: Event,
    place: JournalPosition,
  ): void {
    for (const effect of effects) {
      if (effect.kind !== "ignored" || effect.reason !== "malformed") continue;
      fail("Format", `event.message is no message: ${effect.detail}`, place);
    }
    if (digestOf(state, effects, this.#version) !== digest) {
      const what = "the kernel comes to another state or other effects than the journal has";
      failAssumption("states", "Reproducible Step", what, place, event);
    }
  }

  #seal(steps: number, place: JournalPosition): void {
    if (steps !== this.#runStep) {
      const what = `sealed after ${steps} steps, of which ${this.#runStep} are here`;
      fail("Complete Journal", what, place);
    }
    this.#isSealed = true;
  }
}

function hasLine(path: string, hash: string): boolean {
  for (const line of linesOf(path)) if (claimedHash(line) === hash) return true;
  return false;
}

function isEmpty({ currentTerm, votedFor, snapshot, entries }: Durable): boolean {
  return currentTerm + snapshot.lastIndex + entries.length === 0 && votedFor === null;
}

/** The hash of the previous run, as a header names it. */
function linkOf(line: RawLine): string | null {
  if (claimedHash(line) === null) return null;
  try {
    const header = JSON.parse(line.text) as Partial<Header>;
    return header.start?.previous?.hash ?? null;
  } catch {
    return null;
  }
}

/** The write that is reported durable: it must be the oldest one. */
function confirmed(
  { writes }: Host,
  event: Extract<Event, { kind: "persisted" }>,
  place: JournalPosition,
): Write {
  const [write] = writes;
  const isIt =
    write !== undefined &&
    write.effect.currentTerm === event.currentTerm &&
    write.effect.lastIndex === event.lastIndex &&
    write.effect.lastTerm === event.lastTerm;
  if (isIt) return write;
  return failAssumption("writes", "Durable State", "no such write was asked for", place, event);
}

function stepped(config: KernelConfig, state: State, event: Event, place: JournalPosition) {
  try {
    return step(config, state, event);
  } catch (error) {
    return fail("Reproducible Step", `the kernel stops: ${(error as Error).message}`, place, event);
  }
}
