/** The JSON-lines protocol between quorate and an adapter. See `docs/adapters.md`. */
import * as Result from "effect/Result";
import * as Schema from "effect/Schema";

export const PROTOCOL_VERSION = 1;

/** A mistake of the adapter, or of a file in its format. It says nothing about the library. */
export class AdapterError extends Error {
  override readonly name = "AdapterError";
}

/** The adapter's process has exited, or hangs. A bug of the library may be the cause. */
export class AdapterEnded extends AdapterError {}

export const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0));
const Names = Schema.Array(Schema.String);

const Feature = Schema.Literals([
  "digest",
  "symmetry",
  "heartbeat",
  "crash",
  "crash-before-write",
  "crash-after-write",
  "disconnect",
  "pre-vote",
  "snapshot",
  "read",
  "configure",
]);
export type Feature = typeof Feature.Type;

export const NetworkKind = Schema.Literals(["unordered", "fifo"]);

/** The first line that an adapter prints. */
export const Greeting = Schema.Struct({
  protocol: Schema.Literal(PROTOCOL_VERSION),
  name: Schema.NonEmptyString,
  network: NetworkKind,
  supports: Schema.Array(Feature),
});
export type Greeting = typeof Greeting.Type;

/** `command` is null in the library's own entries, such as a no-op or a configuration. */
const Entry = Schema.Struct({ term: Count, command: Schema.NullOr(Schema.String) });
export type Entry = typeof Entry.Type;

/** The state of a server, in terms that every Raft implementation has. */
export const View = Schema.Struct({
  term: Count,
  vote: Schema.NullOr(Schema.String),
  role: Schema.Literals(["follower", "pre-candidate", "candidate", "leader"]),
  /** The last compacted entry. `log` begins after it. */
  snapshot: Schema.optionalKey(Schema.Struct({ index: Count, term: Count })),
  log: Schema.Array(Entry),
  commit: Count,
  /** The commands that the state machine reflects, in order, with those of a snapshot. */
  applied: Names,
  /** The voters of the last committed configuration. */
  voters: Schema.optionalKey(Names),
});
export type View = typeof View.Type;

/** Opaque but for its `kind`, which reports show. */
export const Message = Schema.StructWithRest(Schema.Struct({ kind: Schema.String }), [
  Schema.Record(Schema.String, Schema.Unknown),
]);
export type Message = typeof Message.Type;

/** The events that are not the arrival of a message. */
export const LocalEvent = Schema.Union([
  Schema.Struct({ kind: Schema.Literals(["timeout", "heartbeat", "snapshot"]) }),
  Schema.Struct({ kind: Schema.Literal("propose"), command: Schema.String }),
  Schema.Struct({ kind: Schema.Literal("read"), read: Schema.String }),
  Schema.Struct({ kind: Schema.Literal("configure"), voters: Names, learners: Names }),
  Schema.Struct({ kind: Schema.Literal("disconnect"), peer: Schema.String }),
  Schema.Struct({
    kind: Schema.Literal("crash"),
    at: Schema.Literals(["now", "before-write", "after-write"]),
  }),
]);
export type LocalEvent = typeof LocalEvent.Type;

export type WireEvent =
  LocalEvent | { readonly kind: "message"; readonly from: string; readonly message: Message };

/** How a new server starts. */
export interface Start {
  readonly voters: readonly string[];
  readonly preVote: boolean;
}

/** A request, without the `id` that the connection adds. */
export interface Request {
  readonly server: string;
  /** Replaces the server by a new one with an empty disk. */
  readonly start?: Start;
  readonly events: readonly WireEvent[];
  readonly digest: boolean;
}

/** The state after the last event of a request, and the outputs of that event. */
export const Outcome = Schema.Struct({
  view: View,
  sent: Schema.Array(Schema.Struct({ to: Schema.String, message: Message })),
  /** The reads that were answered, from the state machine as `view.applied` shows it. */
  reads: Schema.optionalKey(Names),
  restarted: Schema.optionalKey(Schema.Boolean),
  digest: Schema.optionalKey(Schema.NonEmptyString),
});
export type Outcome = typeof Outcome.Type;

/** The library threw an exception, or failed an assertion. */
export const Panic = Schema.Struct({ panic: Schema.String });
export type Reply = Outcome | typeof Panic.Type;

/** A running adapter. */
export interface Adapter {
  readonly greeting: Greeting;
  /** @throws AdapterError, and then the same one for every later request. */
  ask(request: Request): Reply;
}

const MAX_QUOTED = 300;

/** The start of a text that may be long. */
export function excerpt(text: string): string {
  return text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}...` : text;
}

/** The checker recurses into messages, so deeper ones could overflow its stack. */
const MAX_DEPTH = 500;

/** @throws AdapterError unless `line` is a JSON object within the limit. `place` names the line. */
export function parseObject(line: string, place: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    // Reported below, like any other line that is no object.
  }
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new AdapterError(`${place} is not a JSON object: ${excerpt(line)}`);
  // Each level takes two characters.
  if (line.length > 2 * MAX_DEPTH && isDeeperThan(MAX_DEPTH, value))
    throw new AdapterError(`${place} is nested deeper than the limit of ${MAX_DEPTH} levels`);
  return { ...value };
}

function isDeeperThan(levels: number, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((it) => isDeeperThan(levels - 1, it));
}

/** A strict decoder: a misspelt optional field would silently turn a check off. */
export function decoderOf<A>(schema: Schema.Decoder<A>): (value: unknown, place: string) => A {
  const decode = Schema.decodeUnknownResult(schema, { onExcessProperty: "error" });
  return (value, place) => {
    const result = decode(value);
    if (Result.isSuccess(result)) return result.success;
    const why = result.failure.message.replaceAll(/\s*\n\s*/g, " ");
    throw new AdapterError(`${place} is invalid: ${excerpt(why)}`);
  };
}

/** The lines of a file that are not blank, each after its place: `FILE:LINE`. */
export function numberedLines(text: string, file: string): readonly (readonly [string, string])[] {
  return text
    .split("\n")
    .flatMap((line, i) => (line.trim() === "" ? [] : [[`${file}:${i + 1}`, line] as const]));
}
