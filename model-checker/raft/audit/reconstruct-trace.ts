/**
 * Journals as a schedule, so that the explorer shows what an audit found. Each journal says what
 * happened to one server, and nothing says which server came first. So a server goes on until it
 * gets a message that is not sent yet, and then its sender does. That order may not be the real
 * one, but no server can tell the difference.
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
import { eventOfToday } from "./version-1.ts";

/** A page shows no more steps, and nobody watches them. */
const MOST_STEPS = 3000;
/** More servers than a cluster of the explorer has. */
const MOST_SERVERS = 9;
/** More changes of the members than a journal of so many steps has. */
const CHANGES = MOST_STEPS;

/** Why journals cannot be retold, in a sentence. */
export interface ReconstructionError {
  readonly fault: string;
}

/** What happened to one server, in order. */
type Deed = { readonly kind: "start"; readonly durable: Durable } | Event;

/** One server, and how much of its journal has happened. */
interface Teller {
  readonly id: ServerId;
  readonly deeds: readonly Deed[];
  /** It stops here. */
  readonly end: number;
  next: number;
}

/** The steps that led to `fault`, as a schedule for `quorate explore`. */
export function reconstructTrace(
  directories: readonly string[],
  fault: AuditViolation,
): Schedule | ReconstructionError {
  const files = journalFiles(directories);
  const reading = prescan(files);
  let read = reading.next();
  while (read.done !== true) read = reading.next(false);
  const { members, founding, configs } = read.value;
  const [config] = configs;
  if (config === undefined || founding.voters.length === 0) {
    return { fault: "no journal says how the cluster began" };
  }
  if (members.length > MOST_SERVERS) return { fault: `it has more than ${MOST_SERVERS} servers` };
  const bounds = boundsOf(members, founding, config);
  const names = new Names(members, founding, bounds);
  const tellers: Teller[] = [];
  for (const [server, own] of files) {
    const deeds: Deed[] = [];
    let end = Number.POSITIVE_INFINITY;
    for (const { path } of own) {
      for (const { text, number } of linesOf(path)) {
        const deed = deedOf(text);
        if (deed !== null) deeds.push(names.inDeed(deed));
        if (path === fault.place?.file && number === fault.place.line) end = deeds.length;
      }
    }
    const [first] = deeds;
    if (first?.kind !== "start" || !isNew(first.durable)) {
      return { fault: `the journal of ${server} does not begin with the cluster` };
    }
    tellers.push({ id: names.of(server), deeds, end: Math.min(end, deeds.length), next: 1 });
  }
  const culprit = fault.place === null ? undefined : names.of(fault.place.server);
  // What several servers did together may need more than what led to the last of it.
  const isShared = culprit === undefined || always.some(({ name }) => name === fault.rule);
  const { property, schedule } = new Retelling(bounds, tellers).upTo(culprit, isShared);
  if (schedule.length > MOST_STEPS)
    return { fault: `more than ${MOST_STEPS} steps led there, even without idle time` };
  // A trace has one line for it.
  const [rule, what] = [fault.rule, fault.what.replace(/\s+/g, " ")];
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
    storage: "asynchronous",
    clocks: "free",
    preVote: config.preVote,
    checkQuorum: config.checkQuorum,
    leaseReads: config.leaseReads,
    uncommitted: config.maxUncommittedChars,
    chars: config.maxCharsPerMessage,
    pending: config.maxPendingReads,
    window: config.maxInFlight,
    batch: config.maxEntriesPerMessage,
    loss: true,
  };
  return { ...unlimited(cluster, 0), changes: [] };
}

/** What a line of a journal lets happen, or null. */
function deedOf(text: string | null): Deed | null {
  try {
    const { event, start } = JSON.parse(text ?? "null") ?? {};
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

  inDeed(deed: Deed): Deed {
    return JSON.parse(JSON.stringify(deed), (field, value) => {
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

/** An action, and what it led to. */
interface Told {
  readonly text: string;
  readonly world: World;
  /** Equal where the same can follow. */
  readonly key: string;
}

/**
 * Most of a journal is heartbeats, after which all is as before. So if the cluster returns to an
 * earlier situation, what happened in between is left out.
 */
class Retelling {
  readonly #tellers: readonly Teller[];
  readonly #told: Told[] = [];
  /** How many actions led to each situation. */
  readonly #seen = new Map<string, number>();
  /** How often each message is still to arrive. */
  readonly #arrivals = new Map<string, number>();
  #world: World;
  #property: string | null = null;
  #culprit: Teller | undefined;
  /** Whether this is the last that the culprit does. */
  #isLast = false;

  constructor(bounds: Bounds, tellers: readonly Teller[]) {
    this.#tellers = tellers;
    this.#world = { ...initialWorld(bounds), bounds: unlimited(bounds, CHANGES) };
    for (const { deeds, end } of tellers) {
      for (const deed of deeds.slice(0, end))
        if (deed.kind === "message") this.#count(deed.message, 1);
    }
  }

  /** Lets all happen that led to the end of `culprit`; then the rest, if `isAll`. */
  upTo(culprit: ServerId | undefined, isAll: boolean): Pick<Schedule, "property" | "schedule"> {
    const first = this.#tellers.filter(({ id }) => id === culprit);
    this.#culprit = first[0];
    const others = isAll ? this.#tellers.filter((it) => !first.includes(it)) : [];
    for (const it of [...first, ...others]) this.#tell(it, () => it.next >= it.end);
    return { property: this.#property, schedule: this.#told.map(({ text }) => text) };
  }

  #count(message: Message, by: number): number {
    const text = textOf(message);
    const count = (this.#arrivals.get(text) ?? 0) + by;
    this.#arrivals.set(text, count);
    return count;
  }

  get #isOver(): boolean {
    return this.#property !== null || this.#told.length > MOST_STEPS;
  }

  /** Lets a server go on until `isDone`. Others do what it waits for. */
  #tell(teller: Teller, isDone: () => boolean): void {
    const waiting = [{ teller, isDone }];
    for (let at = waiting.at(-1); at !== undefined && !this.#isOver; at = waiting.at(-1)) {
      const deed = at.isDone() ? undefined : at.teller.deeds[at.teller.next];
      if (deed === undefined || at.teller.next >= at.teller.end) {
        waiting.pop();
        continue;
      }
      const message = deed.kind === "message" ? deed.message : null;
      const sender = this.#tellers.find(({ id }) => id === message?.from);
      if (message === null || this.#isInFlight(message)) this.#perform(at.teller, deed);
      else if (sender === undefined || waiting.some((it) => it.teller === sender)) return;
      else if (sender.next >= sender.end) return;
      else waiting.push({ teller: sender, isDone: () => this.#isInFlight(message) });
    }
  }

  #isInFlight(message: Message): boolean {
    const text = textOf(message);
    return this.#world.network.messages.some((it) => textOf(it) === text);
  }

  #processOf(id: ServerId): Process {
    return this.#world.processes.find((it) => it.id === id) as Process;
  }

  #perform(teller: Teller, deed: Deed): void {
    teller.next++;
    this.#isLast = teller === this.#culprit && teller.next >= teller.end;
    const { id } = teller;
    if (deed.kind === "start") return this.#restart(id, deed.durable);
    if (deed.kind === "persisted") return this.#act({ kind: "flush", server: id });
    if (deed.kind === "message") {
      const isLast = this.#count(deed.message, -1) <= 0;
      return this.#act({ kind: isLast ? "deliver" : "duplicate", message: deed.message });
    }
    const process = this.#processOf(id);
    const event = process.kind === "up" ? eventOfToday(deed, process.state) : deed;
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
    // What is refused here was ignored there, or is what the audit complains of.
    if ("refused" in outcome) return;
    const text = formatAction(this.#world, action);
    const { world } = outcome;
    this.#world = world;
    this.#property = firstViolation(outcome);
    const key = this.#keyOf(world);
    const earlier = this.#seen.get(key);
    // The last action is what the audit complains of, even if it changes nothing.
    if (earlier === undefined || this.#property !== null || this.#isLast) {
      this.#told.push({ text, world, key });
      if (earlier === undefined) this.#seen.set(key, this.#told.length);
      return;
    }
    for (const { key } of this.#told.splice(earlier)) this.#seen.delete(key);
    this.#world = this.#told.at(-1)?.world ?? world;
  }

  /** What the rest of the journals can depend on. */
  #keyOf({ processes, network, environment }: World): string {
    const awaited = network.messages.map(textOf).filter((it) => (this.#arrivals.get(it) ?? 0) > 0);
    const { leaders, committed } = environment.history;
    const history = [JSON.stringify(leaders), committed.length];
    return digestOf([...processes.map(textOf), ...awaited.sort(), ...history].join("\n"));
  }
}
