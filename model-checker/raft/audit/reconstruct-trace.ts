/**
 * Merges journals into one schedule, so that the explorer can show a violation. Journals have no
 * global order, so this builds a causal one: a server runs until it receives a message that is not
 * sent yet, and then the sender runs. No server can tell this order from the real one.
 */
import {
  type Configuration,
  type Durable,
  durableAfter,
  type Event,
  type KernelConfig,
  type Message,
  type ServerId,
} from "../../../kernel/index.ts";
import { always } from "../../../spec/index.ts";
import { digestOf, textOf } from "../../search/canonical.ts";
import { type Bounds, defaultBounds, serverNames } from "../model/bounds.ts";
import type { Process } from "../model/process.ts";
import { type Action, initialWorld, perform, serverActionOf, type World } from "../model/world.ts";
import { unlimited } from "../trace/prefix.ts";
import { firstViolation } from "../trace/replay.ts";
import { formatAction } from "../trace/schedule.ts";
import type { Schedule } from "../trace/trace.ts";
import { journalFiles, linesOf } from "./files.ts";
import { prescan } from "./prescan.ts";
import type { AuditViolation } from "./report.ts";
import { upgradeEvent } from "./version-1.ts";

/** A page shows no more steps, and nobody watches them. */
const MOST_STEPS = 3000;
/** More servers than a cluster of the explorer has. */
const MOST_SERVERS = 9;
/** More membership changes than a journal of so many steps has. */
const CHANGES = MOST_STEPS;

/** Why no trace can be reconstructed. */
export interface ReconstructionError {
  /** The error message. */
  readonly fault: string;
}

/** A line of a journal: a start, or an event. */
type JournalEvent = { readonly kind: "start"; readonly durable: Durable } | Event;

/** A cursor in the journal of one server. */
interface Cursor {
  readonly id: ServerId;
  readonly records: readonly JournalEvent[];
  /** The index at which it stops. */
  readonly end: number;
  next: number;
}

/** The steps that led to `fault`, as a schedule for `quorate explore`. */
export function reconstructTrace(
  directories: readonly string[],
  violation: AuditViolation,
): Schedule | ReconstructionError {
  const files = journalFiles(directories);
  const reading = prescan(files);
  let read = reading.next();
  while (read.done !== true) read = reading.next(false);
  const { members, bootstrap, configs } = read.value;
  const [config] = configs;
  if (config === undefined || bootstrap.voters.length === 0) {
    return { fault: "no journal says how the cluster began" };
  }
  if (members.length > MOST_SERVERS) return { fault: `it has more than ${MOST_SERVERS} servers` };
  const bounds = boundsOf(members, bootstrap, config);
  const names = new Names(members, bootstrap, bounds);
  const cursors: Cursor[] = [];
  for (const [server, own] of files) {
    const records: JournalEvent[] = [];
    let end = Number.POSITIVE_INFINITY;
    for (const { path } of own) {
      for (const { text, number } of linesOf(path)) {
        const record = parseRecord(text);
        if (record !== null) records.push(names.inRecord(record));
        if (path === violation.place?.file && number === violation.place.line) end = records.length;
      }
    }
    const [first] = records;
    if (first?.kind !== "start" || !isNew(first.durable)) {
      return { fault: `the journal of ${server} does not begin with the cluster` };
    }
    cursors.push({ id: names.of(server), records, end: Math.min(end, records.length), next: 1 });
  }
  const violator = violation.place === null ? undefined : names.of(violation.place.server);
  // A property of several servers may need steps that do not causally precede the last one.
  const isShared = violator === undefined || always.some(({ name }) => name === violation.rule);
  const { property, schedule } = new CausalMerge(bounds, cursors).upTo(violator, isShared);
  if (schedule.length > MOST_STEPS)
    return { fault: `more than ${MOST_STEPS} steps led there, even without idle time` };
  // A trace has one line for it.
  const [rule, what] = [violation.rule, violation.what.replace(/\s+/g, " ")];
  return { property, bounds, schedule, ...(property === null && { claim: { rule, what } }) };
}

function boundsOf(
  members: readonly ServerId[],
  { voters, learners }: Configuration,
  config: KernelConfig,
): Bounds {
  const cluster: Bounds = {
    ...defaultBounds,
    servers: voters.length,
    learners: learners.length,
    joining: members.length - voters.length - learners.length,
    storage: "overtaking",
    clocks: "free",
    preVote: config.preVote,
    checkQuorum: config.checkQuorum,
    leaseReads: config.leaseReads,
    pairReads: config.pairReads ?? false,
    uncommitted: config.maxUncommittedChars,
    chars: config.maxCharsPerMessage,
    pending: config.maxPendingReads,
    window: config.maxInFlight,
    batch: config.maxEntriesPerMessage,
    loss: true,
  };
  return { ...unlimited(cluster, 0), changes: [] };
}

function parseRecord(text: string): JournalEvent | null {
  try {
    const { event, start } = JSON.parse(text) ?? {};
    return event ?? (start ? { kind: "start", durable: start.durable } : null);
  } catch {
    return null;
  }
}

function isNew({ currentTerm, snapshot, entries }: Durable): boolean {
  return currentTerm + snapshot.lastIndex + entries.length === 0;
}

/** Fields that hold names of servers. */
const NAMED = [
  "from",
  "to",
  "peer",
  "leaderId",
  "votedFor",
  "voters",
  "outgoingVoters",
  "learners",
];
/** Commands that a line of a schedule can hold as they are. */
const PLAIN = /^(?![#=])\S+( (?![#=])\S+)*$/;
const LONGEST = 80;

/** The names that servers and commands have in a schedule. */
class Names {
  readonly #servers: ReadonlyMap<string, ServerId>;
  readonly #commands = new Map<string, string>();

  constructor(members: readonly string[], { voters, learners }: Configuration, bounds: Bounds) {
    const first = [...voters, ...learners];
    const sorted = [...first, ...members.filter((id) => !first.includes(id))];
    const names = serverNames(bounds);
    this.#servers = new Map(sorted.map((id, i) => [id, names[i] as ServerId]));
  }

  of(server: string): ServerId {
    return this.#servers.get(server) ?? server;
  }

  inRecord(record: JournalEvent): JournalEvent {
    return JSON.parse(JSON.stringify(record), (field, value) => {
      if (field === "command" && typeof value === "string") return this.#command(value);
      if (!NAMED.includes(field)) return value;
      return Array.isArray(value) ? value.map((id) => this.of(id)).sort() : this.of(value);
    });
  }

  #command(text: string): string {
    if (PLAIN.test(text) && text.length <= LONGEST) return text;
    const known = this.#commands.get(text) ?? `command-${this.#commands.size + 1}`;
    this.#commands.set(text, known);
    return known;
  }
}

interface ScheduledStep {
  readonly text: string;
  readonly world: World;
  /** Equal for equivalent states. */
  readonly key: string;
}

/**
 * Most of a journal is heartbeats, which change nothing. So if the cluster returns to an earlier
 * state, the cycle is cut out.
 */
class CausalMerge {
  readonly #cursors: readonly Cursor[];
  readonly #steps: ScheduledStep[] = [];
  /** The length of the schedule at each state. */
  readonly #seen = new Map<string, number>();
  /** How often each message is still to arrive. */
  readonly #arrivals = new Map<string, number>();
  #world: World;
  #property: string | null = null;
  #violator: Cursor | undefined;
  /** Whether this is the last step of the violating server. */
  #isLast = false;

  constructor(bounds: Bounds, cursors: readonly Cursor[]) {
    this.#cursors = cursors;
    this.#world = { ...initialWorld(bounds), bounds: unlimited(bounds, CHANGES) };
    for (const { records, end } of cursors) {
      for (const record of records.slice(0, end))
        if (record.kind === "message") this.#count(record.message, 1);
    }
  }

  /** Runs the causal past of the violator's last step. With `isAll`, then all other steps. */
  upTo(violator: ServerId | undefined, isAll: boolean): Pick<Schedule, "property" | "schedule"> {
    const first = this.#cursors.filter(({ id }) => id === violator);
    this.#violator = first[0];
    const others = isAll ? this.#cursors.filter((it) => !first.includes(it)) : [];
    for (const it of [...first, ...others]) this.#advance(it, () => it.next >= it.end);
    return { property: this.#property, schedule: this.#steps.map(({ text }) => text) };
  }

  #count(message: Message, by: number): number {
    const text = textOf(message);
    const count = (this.#arrivals.get(text) ?? 0) + by;
    this.#arrivals.set(text, count);
    return count;
  }

  get #isOver(): boolean {
    return this.#property !== null || this.#steps.length > MOST_STEPS;
  }

  /** Advances a server until `isDone`, and first the senders that it waits for. */
  #advance(cursor: Cursor, isDone: () => boolean): void {
    const waiting = [{ cursor, isDone }];
    for (let at = waiting.at(-1); at !== undefined && !this.#isOver; at = waiting.at(-1)) {
      const record = at.isDone() ? undefined : at.cursor.records[at.cursor.next];
      if (record === undefined || at.cursor.next >= at.cursor.end) {
        waiting.pop();
        continue;
      }
      const message = record.kind === "message" ? record.message : null;
      const sender = this.#cursors.find(({ id }) => id === message?.from);
      if (message === null || this.#isInFlight(message)) this.#perform(at.cursor, record);
      else if (sender === undefined || waiting.some((it) => it.cursor === sender)) return;
      else if (sender.next >= sender.end) return;
      else waiting.push({ cursor: sender, isDone: () => this.#isInFlight(message) });
    }
  }

  #isInFlight(message: Message): boolean {
    const text = textOf(message);
    return this.#world.network.messages.some((it) => textOf(it) === text);
  }

  #processOf(id: ServerId): Process {
    return this.#world.processes.find((it) => it.id === id) as Process;
  }

  #perform(cursor: Cursor, record: JournalEvent): void {
    cursor.next++;
    this.#isLast = cursor === this.#violator && cursor.next >= cursor.end;
    const { id } = cursor;
    if (record.kind === "start") return this.#restart(id, record.durable);
    if (record.kind === "persisted") return this.#act({ kind: "flush", server: id });
    if (record.kind === "message") {
      const isLast = this.#count(record.message, -1) <= 0;
      return this.#act({ kind: isLast ? "deliver" : "duplicate", message: record.message });
    }
    const process = this.#processOf(id);
    const event = process.kind === "up" ? upgradeEvent(record, process.state) : record;
    if (event.kind === "snapshot-taken") {
      return this.#act({ kind: "snapshot", server: id, lastIndex: event.lastIndex });
    }
    if (event.kind !== "persisted") this.#act(serverActionOf(event, id));
  }

  /** Some of the writes that were asked for may have been done before the crash. */
  #restart(id: ServerId, durable: Durable): void {
    const wanted = textOf(durable as never);
    const process = this.#processOf(id);
    let stored = process.durable;
    const writes =
      process.kind === "up" ? process.stream.filter((it) => it.kind === "persist") : [];
    for (const write of writes) {
      if (textOf(stored as never) === wanted) break;
      stored = durableAfter(stored, write);
      this.#act({ kind: "flush", server: id });
    }
    this.#act({ kind: "crash", server: id });
    this.#act({ kind: "restart", server: id });
  }

  #act(action: Action): void {
    const outcome = perform(this.#world, action);
    // The real server ignored this action, or it is the violation itself.
    if ("refused" in outcome) return;
    const text = formatAction(this.#world, action);
    const { world } = outcome;
    this.#world = world;
    this.#property = firstViolation(outcome);
    const key = this.#keyOf(world);
    const earlier = this.#seen.get(key);
    // The violating action stays, even if it changes nothing.
    if (earlier === undefined || this.#property !== null || this.#isLast) {
      this.#steps.push({ text, world, key });
      if (earlier === undefined) this.#seen.set(key, this.#steps.length);
      return;
    }
    for (const { key } of this.#steps.splice(earlier)) this.#seen.delete(key);
    this.#world = this.#steps.at(-1)?.world ?? world;
  }

  /** A digest of the state that later steps can depend on. */
  #keyOf({ processes, network, environment }: World): string {
    const awaited = network.messages.map(textOf).filter((it) => (this.#arrivals.get(it) ?? 0) > 0);
    const { leaders, committed } = environment.history;
    const history = [JSON.stringify(leaders), committed.length];
    return digestOf([...processes.map(textOf), ...awaited.sort(), ...history].join("\n"));
  }
}
