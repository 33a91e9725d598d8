/**
 * The statement keeps its tables as functions, and each event wraps them in one more. After a few
 * thousand events a look-up is slow, and then overflows the stack. So after each event we ask each
 * function for all its values, and put a function in its place that looks them up.
 */
import type { Message, ServerId } from "../../../kernel/index.ts";
import type { Cluster, Turn } from "../../../spec/statement/cluster.ts";
import type { Run } from "../../../spec/statement/progress/index.ts";

const TIMERS = ["election", "minimum-election"];

const keys = new WeakMap<Message, string>();

const withSortedFields = (_: string, value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/** The same text for messages that the statement calls the same. */
function keyOf(message: Message): string {
  const key = keys.get(message) ?? JSON.stringify(message, withSortedFields);
  keys.set(message, key);
  return key;
}

/** The function `valueAt`, which must have the value `other` outside of `names`. */
function tabled<T>(names: readonly string[], valueAt: (name: string) => T, other: T) {
  const values = new Map<string, T>();
  for (const name of names) values.set(name, valueAt(name));
  return (name: string): T => values.get(name) ?? other;
}

export class Tables {
  /** The messages of which `wasLate` is true. */
  late: readonly Message[] = [];
  readonly #first: Cluster;
  readonly #turns = new Map<ServerId, Turn[]>();
  readonly #sent = new Set<string>();
  /** The messages that are due or were late. Only a step that sends a message adds one. */
  #open = new Map<string, Message>();

  constructor(first: Cluster) {
    this.#first = first;
  }

  /** The servers that have ever started. */
  get ids(): readonly ServerId[] {
    return [...this.#turns.keys()];
  }

  afterSend(run: Run, message: Message): Run {
    this.#sent.add(keyOf(message));
    return { ...run, cluster: { ...run.cluster, wasSent: (it) => this.#sent.has(keyOf(it)) } };
  }

  afterWrite(run: Run): Run {
    const { ids } = this;
    const { lastDurable, disk } = run.cluster;
    const disks = tabled(ids, disk, null);
    const cluster = {
      ...run.cluster,
      lastDurable: tabled(ids, lastDurable, -1),
      disk: (id: ServerId) => disks(id) ?? this.#first.disk(id),
    };
    return { ...run, cluster };
  }

  /** After a start or a step of `id`. */
  afterTurn(run: Run, id: ServerId): Run {
    const number = run.cluster.lastTurn(id);
    const turn = run.cluster.turn(id, number);
    const turns = this.#turns.get(id) ?? [];
    turns[number] = turn;
    this.#turns.set(id, turns);
    for (const it of turn.effects)
      if ("message" in it) this.#open.set(keyOf(it.message), it.message);

    const { ids } = this;
    // These are only for the properties of safety. They forbid no event that we use.
    const { machine, wasIn, requests, clocks, history } = this.#first;
    const cluster: Cluster = {
      ...run.cluster,
      machine,
      wasIn,
      requests,
      clocks,
      history: { ...history, areFirstMembersSound: run.cluster.history.areFirstMembersSound },
      isUp: tabled(ids, run.cluster.isUp, false),
      lastTurn: tabled(ids, run.cluster.lastTurn, -1),
      turn: (server, it) => this.#turns.get(server)?.[it] ?? this.#first.turn(server, it),
    };
    return this.afterNotes({ ...run, cluster });
  }

  /** After an event that changes what is due. */
  afterNotes(run: Run): Run {
    const { ids } = this;
    const rows = new Map<string, { arrival: number; report: number; wasLate: boolean }>();
    for (const [key, it] of this.#open) {
      const row = { arrival: run.arrival(it), report: run.report(it), wasLate: run.wasLate(it) };
      if (row.arrival > 0 || row.report > 0 || row.wasLate) rows.set(key, row);
      else this.#open.delete(key);
    }
    const wasLate = (it: Message): boolean => rows.get(keyOf(it))?.wasLate ?? false;
    this.late = [...this.#open.values()].filter(wasLate);
    const startsOf = (timer: string) => tabled(ids, (id) => run.started(id, timer), 0);
    const started = tabled(TIMERS, startsOf, () => 0);
    return {
      ...run,
      arrival: (it) => rows.get(keyOf(it))?.arrival ?? 0,
      report: (it) => rows.get(keyOf(it))?.report ?? 0,
      wasLate,
      timeout: tabled(TIMERS, run.timeout, 0),
      started: (id, timer) => started(timer)(id),
      office: { ...run.office, hasJoined: tabled(ids, run.office.hasJoined, false) },
    };
  }
}
