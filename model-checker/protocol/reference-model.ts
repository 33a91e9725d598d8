/**
 * A protocol as a plain model: every state is written out, nothing is remembered or left out. It is
 * what `Protocol` and `ProtocolBounds` mean, and the oracle that the engine must agree with.
 */
import { encode, textOf } from "../search/canonical.ts";
import type { Model } from "../search/reference-search.ts";
import { evaluateProperties, type ProtocolState, type Visit } from "./evaluate-properties.ts";
import { ProtocolError } from "./plain-data.ts";
import type {
  Packet,
  Protocol,
  ProtocolAction,
  ProtocolBounds,
  ProtocolEvent,
  Sending,
  TakenStep,
} from "./protocol.ts";
import { type Renaming, renamings, textAfter } from "./symmetry.ts";

/** The name under which a `step` that throws is reported, before what it said. */
export const THROWN = "a step throws: ";

/** The text that `bounds.inputs` knows an input by. */
export function kindOf(input: unknown): string {
  const kind = typeof input === "object" && input !== null && "kind" in input ? input.kind : input;
  return typeof kind === "string" ? kind : encode(kind);
}

/** A crash and its restart, as properties over steps see it. */
export function crashStep<P, M, I, F>(name: string, before: P, next: P): TakenStep<P, M, I, F> {
  const event = { kind: "input", input: "crash" as I } as const;
  return { name, before, event, next, sent: [], seen: [], isCrash: true };
}

/** All behaviours of `protocol`; with `symmetry`, up to the names of those alike. */
export function referenceModel<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
  symmetry = true,
): Model<Visit<P, M, H>, ProtocolAction<M, I>> {
  const { liars = [], network = "once" } = bounds;
  const honest = Object.keys(protocol.processes).filter((name) => !liars.includes(name));
  const texts = symmetriesOf(protocol, bounds, symmetry).map((names) =>
    textAfter(names, protocol.rename?.bind(protocol)),
  );
  const surroundings = { protocol, bounds, network, honest, ...liesOf(protocol, bounds, honest) };
  const beginning = beginningOf(protocol, bounds);
  const initial = { ...beginning, packets: beginning.packets.filter(isKept(surroundings)) };
  return {
    initial: [evaluateProperties(protocol, honest, initial, null)],
    *steps({ state }) {
      for (const move of [messagesArrive, liarsSpeak, processesAct]) {
        for (const [action, visit] of move(surroundings, state)) {
          if (visit !== null) yield [action, visit];
        }
      }
    },
    violation: ({ violated }) => violated,
    sometimes: Object.fromEntries(
      Object.keys(protocol.sometimes ?? {}).map((name) => [
        name,
        ({ reached }) => reached.includes(name),
      ]),
    ),
    encode: ({ state }) => texts.map((it) => textOfState(state, network, it)).sort()[0] ?? "",
  };
}

/** The state before anything happened. */
function beginningOf<P, M, I, F, H, V>(
  { processes, packets = [], history }: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
): ProtocolState<P, M, H> {
  const { liars = [] } = bounds;
  const honest = Object.entries(processes).filter(([name]) => !liars.includes(name));
  return {
    processes: Object.fromEntries(honest),
    packets: inNetwork(packets, bounds),
    history: (history?.initial ?? null) as H,
    spent: {},
  };
}

function textOfState<P, M, H>(
  { processes, packets, history, spent }: ProtocolState<P, M, H>,
  network: ProtocolBounds["network"],
  textOf: (value: unknown) => string,
): string {
  const named = Object.entries(processes).map(([name, it]) => textOf(name) + textOf(it));
  const inFlight =
    network === "fifo" ? byLink(packets, textOf).map(textOf) : packets.map(textOf).sort();
  return [...named.sort(), textOf(history), textOf(spent), ...inFlight].join();
}

/** The ways to exchange processes that are alike and leave beginning and budgets as they are. */
export function symmetriesOf<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
  symmetry: boolean,
): readonly Renaming[] {
  const beginning = beginningOf(protocol, bounds);
  const textAs = (names: Renaming): string =>
    textOfState(beginning, bounds.network, textAfter(names, protocol.rename?.bind(protocol)));
  const all = renamings(symmetry ? (protocol.alike ?? []) : [], bounds.liars);
  const text = textAs(new Map());
  // A budget for an input that is, or holds, a name sets that process apart.
  const budgets = Object.keys(bounds.inputs ?? {});
  const isLimited = (name: string): boolean =>
    budgets.some((kind) => kind === name || kind.includes(encode(name)));
  const keepsBudgets = (names: Renaming): boolean =>
    [...names].every(([from, to]) => from === to || !isLimited(from));
  return all.filter((names) => keepsBudgets(names) && textAs(names) === text);
}

/** Whether messages may be lost. */
export function losesMessages({ network = "once", loss }: ProtocolBounds): boolean {
  return network === "fifo" ? loss === true : network === "once" && loss !== false;
}

/** Whether equal messages in flight count as one. On `again` nothing could tell them apart. */
export function mergesEqual({ network = "once", mergeEqual = false }: ProtocolBounds): boolean {
  return network === "again" || (network === "once" && mergeEqual);
}

/** The number for `item`, which may be a name that every object inherits, such as `toString`. */
export function countOf(
  counts: Readonly<Record<string, number>> | undefined,
  item: string,
): number | undefined {
  return counts !== undefined && Object.hasOwn(counts, item) ? counts[item] : undefined;
}

/** Everything that does not change during a search. */
interface Surroundings<P, M, I, F, H, V> {
  readonly protocol: Protocol<P, M, I, F, H, V>;
  readonly bounds: ProtocolBounds;
  readonly network: NonNullable<ProtocolBounds["network"]>;
  readonly honest: readonly string[];
  readonly lies: readonly { readonly packet: Packet<M>; readonly quotes: readonly string[] }[];
  /** What a liar may quote stays known, even where it was sent to liars alone. */
  readonly quotable: ReadonlySet<string>;
}

/** What can happen, each with what it leads to; null: it cannot, after all. */
type Moves<P, M, I, H> = Iterable<readonly [ProtocolAction<M, I>, Visit<P, M, H> | null]>;

function liesOf<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  { liars = [], network = "once" }: ProtocolBounds,
  honest: readonly string[],
): Pick<Surroundings<P, M, I, F, H, V>, "lies" | "quotable"> {
  const lies = liars.flatMap((from) =>
    (protocol.lies?.(from) ?? [])
      .filter(({ to }) => honest.includes(to))
      .map(({ to, message, quotes = [] }) => ({
        packet: { from, to, message },
        quotes: quotes.map((quoted) => signed(quoted)),
      })),
  );
  const quotable = new Set(lies.flatMap(({ quotes }) => quotes));
  if (quotable.size > 0 && network !== "again") {
    throw new ProtocolError(`lies that quote need the network "again", not "${network}"`);
  }
  return { lies, quotable };
}

function* messagesArrive<P, M, I, F, H, V>(
  around: Surroundings<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const { protocol, bounds, network, honest } = around;
  for (const packet of deliverable(state.packets, network)) {
    const { from, to, message } = packet;
    if (!honest.includes(to)) continue;
    const event = { kind: "message", message, from } as const;
    const rest = { ...state, packets: state.packets.toSpliced(state.packets.indexOf(packet), 1) };
    const left = network === "again" ? state : rest;
    yield [{ kind: "deliver", ...packet }, take(around, left, to, event)];
    if (losesMessages(bounds)) {
      yield [{ kind: "lose", ...packet }, evaluateProperties(protocol, honest, rest, null)];
    }
    const again = spend(state, "duplications", bounds.duplications ?? 0);
    if (network !== "again") {
      yield [{ kind: "duplicate", ...packet }, take(around, again, to, event)];
    }
  }
}

function* liarsSpeak<P, M, I, F, H, V>(
  around: Surroundings<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const sent = new Set(around.quotable.size === 0 ? [] : state.packets.map(signed));
  for (const { packet, quotes } of around.lies) {
    const { from, to, message } = packet;
    if (!quotes.every((quoted) => sent.has(quoted))) continue;
    yield [{ kind: "lie", ...packet }, take(around, state, to, { kind: "message", message, from })];
  }
}

function* processesAct<P, M, I, F, H, V>(
  around: Surroundings<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const { protocol, bounds, honest } = around;
  for (const name of honest) {
    const process = state.processes[name] as P;
    for (const input of protocol.inputs?.(name, process) ?? []) {
      const paid = spend(state, kindOf(input), countOf(bounds.inputs, kindOf(input)));
      yield [{ kind: "input", name, input }, take(around, paid, name, { kind: "input", input })];
    }
    const crashed = spend(state, "crashes", bounds.crashes ?? 0);
    if (crashed === null) continue;
    const next = protocol.restart?.(name, process) ?? (protocol.processes[name] as P);
    const processes = { ...state.processes, [name]: next };
    const step = crashStep<P, M, I, F>(name, process, next);
    yield [
      { kind: "crash", name },
      evaluateProperties(protocol, honest, { ...crashed, processes }, step),
    ];
  }
}

/** `state` after one more of `item`, or null where it is used up. */
function spend<S extends { readonly spent: Readonly<Record<string, number>> }>(
  state: S,
  item: string,
  limit: number | undefined,
): S | null {
  if (limit === undefined) return state;
  const used = countOf(state.spent, item) ?? 0;
  return used >= limit ? null : { ...state, spent: { ...state.spent, [item]: used + 1 } };
}

/** What `event` leads to. Null: it does not happen, or `state` was null already. */
function take<P, M, I, F, H, V>(
  around: Surroundings<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H> | null,
  name: string,
  event: ProtocolEvent<M, I>,
): Visit<P, M, H> | null {
  const { protocol, honest } = around;
  const before = state?.processes[name];
  if (state === null || before === undefined) return null;
  let step: ReturnType<typeof protocol.step>;
  try {
    step = protocol.step(name, before, event);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return { state, violated: THROWN + why, reached: [] };
  }
  if (step === null) return null;
  let history = state.history;
  for (const fact of step.seen ?? []) {
    if (protocol.history === undefined) break;
    const after = protocol.history.after(history, fact, name);
    if (after === null) return null;
    history = after;
  }
  const processes = { ...state.processes, [name]: step.next };
  const next = send(around, { ...state, processes, history }, name, step.sent ?? []);
  return next && evaluateProperties(protocol, honest, next, { ...step, name, before, event });
}

/** `state` with more in flight, or null where that is beyond the bounds. */
function send<P, M, I, F, H, V>(
  around: Surroundings<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
  from: string,
  sent: readonly Sending<M>[],
): ProtocolState<P, M, H> | null {
  const { bounds } = around;
  const known = sent.map((sending) => ({ from, ...sending })).filter(isKept(around));
  const inFlight = inNetwork([...state.packets, ...known], bounds);
  return inFlight.length > (bounds.messages ?? Number.POSITIVE_INFINITY)
    ? null
    : { ...state, packets: inFlight };
}

/** Whether anybody will get it, or may quote it. */
function isKept<P, M, I, F, H, V>({ honest, quotable }: Surroundings<P, M, I, F, H, V>) {
  return (packet: Packet<M>): boolean => {
    return honest.includes(packet.to) || quotable.has(signed(packet));
  };
}

/** A message as its sender signs it, whoever gets it. */
export function signed({
  from,
  message,
}: {
  readonly from: string;
  readonly message: unknown;
}): string {
  return encode([from, message]);
}

/** Packets as the network holds them: a list on `fifo` links, else a sorted multiset or set. */
function inNetwork<M>(packets: readonly Packet<M>[], bounds: ProtocolBounds): readonly Packet<M>[] {
  if (bounds.network === "fifo") return packets;
  const sorted = packets.toSorted((a, b) => (textOf(a) < textOf(b) ? -1 : 1));
  return mergesEqual(bounds) ? distinct(sorted) : sorted;
}

function distinct<M>(packets: readonly Packet<M>[]): readonly Packet<M>[] {
  return [...new Map(packets.map((packet) => [textOf(packet), packet])).values()];
}

/** Packets sorted by sender and receiver: only the order on each link can be seen. */
function byLink<M>(
  packets: readonly Packet<M>[],
  textOf: (name: string) => string,
): readonly Packet<M>[] {
  const linkOf = ({ from, to }: Packet<M>): string => textOf(from) + textOf(to);
  return packets.toSorted((a, b) => (linkOf(a) < linkOf(b) ? -1 : linkOf(a) > linkOf(b) ? 1 : 0));
}

/** Those that may arrive next: on `fifo` links, the oldest of each. */
function deliverable<M>(
  packets: readonly Packet<M>[],
  network: ProtocolBounds["network"],
): readonly Packet<M>[] {
  if (network !== "fifo") return distinct(packets);
  return packets.filter(
    (packet, i) => packets.findIndex((it) => it.from === packet.from && it.to === packet.to) === i,
  );
}
