/** Small protocols whose steps, properties and bounds are drawn at random. */
import * as fc from "fast-check";
import type {
  Property,
  Protocol,
  ProtocolBounds,
  Reaction,
  Sending,
} from "../../../model-checker/protocol/protocol.ts";

interface Process {
  readonly mode: number;
  /** The sender of the last message received. */
  readonly heard: string | null;
}
type Message = "ask" | "answer" | "tell";
type Draft = Reaction<Process, Message, string>;
export type RandomProtocol = Protocol<Process, Message, string, string, unknown, unknown>;

const MODES = 3;
const NAMES = ["a", "b", "c"];
const MESSAGES = ["ask", "answer", "tell"] as const;
const INPUTS = ["tick", "work"];

/** The reaction of a process to one event in one mode. */
const reaction = fc.record({
  kind: fc.constantFrom(
    "step",
    "step",
    "step",
    "step",
    "step",
    "step",
    "ignore",
    "refuse",
    "throw",
  ),
  mode: fc.nat(MODES - 1),
  remembers: fc.boolean(),
  sends: fc.array(fc.constantFrom(...MESSAGES), { maxLength: 2 }),
  to: fc.constantFrom("others", "sender", "self", "everybody"),
  seen: fc.option(fc.constantFrom("red", "green"), { freq: 2 }),
});
type DrawnReaction = typeof reaction extends fc.Arbitrary<infer T> ? T : never;

const property = fc.record({
  over: fc.constantFrom(
    "process",
    "pair",
    "history",
    "process-history",
    "quorum",
    "all",
    "processes",
    "step",
  ),
  mode: fc.nat(MODES - 1),
  other: fc.nat(MODES - 1),
  color: fc.constantFrom("red", "green"),
});
type PropertyDraw = typeof property extends fc.Arbitrary<infer T> ? T : never;

const modeOf = (view: unknown): number =>
  typeof view === "number" ? view : (view as Process).mode;
const hasSeen = (history: unknown, color: string): boolean =>
  Object.values((history ?? {}) as Record<string, string>).includes(color);

/** True where what was drawn is the case; `isWanted`: for `sometimes`, else it must not be. */
function propertyOf(
  { over, mode, other, color }: PropertyDraw,
  isWanted: boolean,
): Property<Process, Message, string, string, unknown, unknown> {
  switch (over) {
    case "process":
      return { over, holds: (process) => (process.mode === mode) === isWanted };
    case "pair":
      return { over, holds: (a, b) => (modeOf(a) === mode && modeOf(b) === other) === isWanted };
    case "history":
      return { over, holds: (history) => hasSeen(history, color) === isWanted };
    case "process-history":
      return {
        over,
        holds: (view, history) => (modeOf(view) === mode && hasSeen(history, color)) === isWanted,
      };
    case "quorum":
      return {
        over,
        holds: (view) => modeOf(view) === mode,
        enough: (names, history) => (names.length > 1 && hasSeen(history, color)) === isWanted,
      };
    case "all":
      return {
        over,
        holds: (views) => Object.values(views).every((view) => modeOf(view) === mode) === isWanted,
      };
    case "processes":
      return {
        over,
        holds: (processes) => {
          const modes = Object.values(processes).map((it) => it.mode);
          return (modes.includes(mode) && modes.includes(other)) === isWanted;
        },
      };
    case "step":
      return {
        over,
        holds: ({ before, next }) => (before.mode === mode && next.mode === other) === isWanted,
      };
  }
}

const drawn = fc.record({
  count: fc.integer({ min: 1, max: 3 }),
  isSymmetric: fc.boolean(),
  hasView: fc.boolean(),
  hasHistory: fc.boolean(),
  survives: fc.boolean(),
  hasBegun: fc.boolean(),
  reactions: fc.array(reaction, { minLength: 45, maxLength: 45 }),
  always: property,
  sometimes: fc.array(property, { maxLength: 3 }),
  bounds: fc.record({
    network: fc.constantFrom(
      "unordered-duplicating",
      "unordered-non-duplicating",
      "unordered-non-duplicating",
      "fifo",
    ),
    messages: fc.integer({ min: 1, max: 3 }),
    mergeEqual: fc.boolean(),
    isFull: fc.boolean(),
    loss: fc.boolean(),
    duplications: fc.nat(1),
    crashes: fc.nat(1),
    inputs: fc.integer({ min: 1, max: 2 }),
    hasByzantine: fc.boolean(),
    quotes: fc.boolean(),
  }),
});
type Drawn = typeof drawn extends fc.Arbitrary<infer T> ? T : never;

function isOpenMultiset({ bounds }: Drawn): boolean {
  return (
    bounds.network === "unordered-non-duplicating" &&
    !bounds.mergeEqual &&
    !bounds.isFull &&
    !bounds.hasByzantine
  );
}

function stepOf(
  draw: Drawn,
  names: readonly string[],
  name: string,
  process: Process,
  event: Parameters<RandomProtocol["step"]>[2],
): Draft | null {
  const text = event.kind === "input" ? event.input : event.message;
  const what = [...MESSAGES, ...INPUTS].indexOf(text);
  const role = draw.isSymmetric ? 0 : names.indexOf(name);
  const made = draw.reactions[(role * 5 + what) * MODES + process.mode] as DrawnReaction;
  if (made.kind === "ignore") return { next: process };
  if (made.kind === "refuse") return null;
  if (made.kind === "throw" && process.mode === 2) throw new Error("cannot be");
  const sender = event.kind === "message" ? event.from : name;
  const receivers = {
    others: names.filter((it) => it !== name),
    sender: [sender],
    self: [name],
    everybody: names,
  }[made.to];
  const all = made.sends.flatMap((message) =>
    receivers.map((to): Sending<Message> => ({ to, message })),
  );
  // In a multiset without a bound, answers must not multiply: the oracle has to end.
  const answer = made.sends.slice(0, 1).map((message) => ({ to: sender, message }));
  const sent = isOpenMultiset(draw) && event.kind === "message" ? answer : all;
  const heard = made.remembers ? sender : process.heard;
  return { next: { mode: made.mode, heard }, sent, seen: made.seen === null ? [] : [made.seen] };
}

function protocolOf(draw: Drawn): { protocol: RandomProtocol; bounds: ProtocolBounds } {
  const names = NAMES.slice(0, draw.count);
  const { isFull, hasByzantine, quotes: _, inputs, messages, ...rest } = draw.bounds;
  const properties = [draw.always, ...draw.sometimes];
  const hasHistory = draw.hasHistory || properties.some(({ over }) => over === "history");
  const protocol: RandomProtocol = {
    processes: Object.fromEntries(names.map((name) => [name, { mode: 0, heard: null }])),
    inputs: (_name, { mode }) => (mode === 1 ? ["tick"] : INPUTS),
    step: (name, process, event) => stepOf(draw, names, name, process, event),
    byzantineMessages: (name) =>
      names.map((to) => {
        // Only on a duplicating network can a Byzantine message quote others.
        if (!draw.bounds.quotes || draw.bounds.network !== "unordered-duplicating")
          return { to, message: "tell" };
        const honest = names.filter((it) => it !== name);
        return { to, message: "tell", quotes: honest.map((from) => ({ from, message: "ask" })) };
      }),
    always: { "what must hold": propertyOf(draw.always, false) },
    sometimes: Object.fromEntries(
      draw.sometimes.map((it, i) => [`${i}: ${it.over}`, propertyOf(it, true)]),
    ),
    ...(draw.isSymmetric ? { symmetry: [names] } : {}),
    ...(draw.hasBegun
      ? { packets: [{ from: "a", to: names.at(-1) as string, message: "ask" }] }
      : {}),
    ...(draw.hasView ? { view: (_name: string, { mode }: Process) => mode } : {}),
    ...(draw.survives ? { restart: (_name: string, it: Process) => ({ ...it, heard: null }) } : {}),
    ...(hasHistory
      ? {
          history: {
            initial: {},
            after: (history: unknown, fact: string, name: string) => {
              const before = history as Record<string, string>;
              return before[name] === "red" ? null : { ...before, [name]: fact };
            },
          },
        }
      : {}),
  };
  const isUnbounded =
    isOpenMultiset(draw) ||
    (!isFull &&
      (rest.network === "unordered-duplicating" ||
        (rest.network === "unordered-non-duplicating" && rest.mergeEqual)));
  return {
    protocol,
    bounds: {
      ...rest,
      mergeEqual: rest.mergeEqual && rest.network !== "fifo",
      inputs: { tick: inputs, work: 1 },
      ...(isUnbounded ? {} : { messages }),
      ...(hasByzantine && names.length > 1 ? { byzantine: [names.at(-1) as string] } : {}),
    },
  };
}

/** A protocol with its bounds; it shrinks to less. */
export const randomProtocol = drawn.map((draw) => ({ draw, ...protocolOf(draw) }));
