/**
 * Malformed input: messages of the right kernel with each field wrong in each way, and requests
 * that make no sense. A server must ignore or reject them, and stay as it was.
 */

import type { Event, KernelConfig, Message, State } from "../../kernel/index.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";

/** A message that a server got, and the server as it was. */
export interface Receipt {
  readonly config: KernelConfig;
  readonly state: State;
  readonly message: Message;
}

type Fields = Readonly<Record<string, unknown>>;

const NO_TEXT: readonly unknown[] = [undefined, null, 7, []];

/** Invalid values for a field, by its type. Undefined: the field is missing. */
const WRONG: Readonly<Record<string, readonly unknown[]>> = {
  number: [undefined, null, "1", -1, 0.5, 2 ** 53, Number.NaN],
  string: NO_TEXT,
  boolean: [undefined, null, 1, "true"],
  object: [undefined, null, 7, "text"],
};

/** Fields that may be missing. */
const OPTIONAL = ["removedAt"];

/** Every copy of `value` with one thing wrong in it, however deep. */
function* wrongCopies(value: unknown): Generator<unknown> {
  yield* WRONG[typeof value] ?? [];
  if (typeof value !== "object" || value === null) return;
  if (Array.isArray(value)) {
    yield { ...value, length: value.length };
    for (const [at, element] of value.entries()) {
      for (const wrong of wrongCopies(element)) yield value.with(at, wrong);
    }
    return;
  }
  yield { ...value, more: 1 };
  for (const [field, part] of Object.entries(value)) {
    for (const wrong of wrongCopies(part)) {
      if (wrong !== undefined || !OPTIONAL.includes(field)) yield { ...value, [field]: wrong };
    }
  }
}

/** Messages of the right types that still make no sense. */
function* impossible(message: Message): Generator<Fields> {
  const { term } = message;
  yield { ...message, kind: "unheard-of" };
  yield { ...message, from: "" };
  yield { ...message, to: "" };
  yield { ...message, from: message.to };
  if ("context" in message) yield { ...message, context: [{ origin: "", read: "r1" }] };
  if (message.kind.endsWith("vote-response")) yield { ...message, removedAt: 0 };
  if (message.kind === "install-snapshot-request") {
    const { snapshot } = message;
    yield { ...message, snapshot: { ...snapshot, lastIndex: 0 } };
    for (const lastTerm of [0, term + 1]) yield { ...message, snapshot: { ...snapshot, lastTerm } };
    for (const configuration of wrongMembers) {
      yield { ...message, snapshot: { ...snapshot, configuration } };
    }
  }
  if (message.kind !== "append-entries-request") return;
  const { prevLogIndex, prevLogTerm } = message;
  const noOp = { index: prevLogIndex + 1, term, payload: { kind: "no-op" } };
  yield { ...message, prevLogTerm: term + 1, entries: [] };
  yield { ...message, prevLogIndex: 0, prevLogTerm: 1, entries: [] };
  yield { ...message, prevLogIndex: 1, prevLogTerm: 0, entries: [] };
  for (const wrong of [
    { index: prevLogIndex },
    { index: prevLogIndex + 2 },
    { term: term + 1 },
    { term: prevLogTerm - 1 },
    { term: 0 },
    { payload: { kind: "unheard-of" } },
    { payload: { kind: "no-op", command: "x" } },
    { payload: { kind: "command", command: "x", more: 1 } },
    ...wrongMembers.map((configuration) => ({ payload: { kind: "configuration", configuration } })),
  ]) {
    yield { ...message, entries: [{ ...noOp, ...wrong }] };
  }
  yield { ...message, entries: [noOp, { ...noOp, index: prevLogIndex + 2, term: term - 1 }] };
}

const members = { voters: ["n1"], outgoingVoters: [], learners: [] };
const wrongMembers = [
  { ...members, voters: [] },
  { ...members, voters: ["n1", "n1"] },
  { ...members, voters: ["n1", ""] },
  { ...members, learners: ["n1"] },
  { ...members, learners: "n2" },
  { ...members, more: 1 },
];

/** Messages with the least values that make sense. */
function* sound(message: Message): Generator<Fields> {
  const { term, kind } = message;
  if (term === 0) return;
  if (kind === "pre-vote-response" || kind === "request-vote-response") {
    yield { ...message, removedAt: 1 };
  } else if (kind === "install-snapshot-request") {
    yield { ...message, snapshot: { lastIndex: 1, lastTerm: 1, configuration: members } };
  } else if (kind === "append-entries-request") {
    const payloads = [
      { kind: "no-op" },
      { kind: "command", command: "" },
      { kind: "configuration", configuration: members },
    ];
    const entries = payloads.map((payload, at) => ({ index: at + 1, term: 1, payload }));
    yield { ...message, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, entries };
  }
}

/** Requests that make no sense. */
const requests: readonly unknown[] = [
  ...NO_TEXT.map((command) => ({ kind: "propose", command })),
  ...NO_TEXT.map((read) => ({ kind: "read", read })),
  ...[{ voters: [] }, { voters: "n1" }, { voters: ["n1", "n1"] }, { learners: ["n1"] }].map(
    (change) => ({ kind: "propose-configuration", ...members, ...change, force: true }),
  ),
  { kind: "propose-configuration", voters: ["n1"], learners: [], force: "yes" },
];

/** Replaces `receipts` with malformed messages. Returns the first error of `kernel`, or null. */
export function checkMalformed(kernel: Kernel, receipts: readonly Receipt[]): string | null {
  for (const { config, state, message } of receipts) {
    /** Whether the server only says that the input is malformed. */
    const isRefused = (event: unknown): boolean => {
      const { state: after, effects } = kernel.step(config, state, event as Event);
      const reasons = effects.map((it) => ("reason" in it ? it.reason : it.kind));
      return after === state && reasons.join() === "malformed";
    };
    for (const wrong of [...wrongCopies(message), ...impossible(message)]) {
      if (!isRefused({ kind: "message", message: wrong })) return "Malformed Messages Are Refused";
    }
    for (const right of sound(message)) {
      if (isRefused({ kind: "message", message: right })) return "Sound Messages Are Taken";
    }
    if (!requests.every(isRefused)) return "Malformed Requests Are Refused";
  }
  return null;
}

/** One receipt for each role and shape of message: what is left without numbers and names. */
export function oneOfEachShape(all: readonly Receipt[]): readonly Receipt[] {
  const shapes = all.map((receipt) => {
    const shape = JSON.stringify(receipt.message).replaceAll(/\d+/g, "");
    return [`${receipt.state.role.kind} ${shape}`, receipt] as const;
  });
  return [...new Map(shapes).values()];
}
