/** A counterexample as JSON lines: a header, then each action with the adapter's reply. */
import * as Schema from "effect/Schema";
import { encode } from "../../search/canonical.ts";
import { actionText } from "./format.ts";
import type { LiveRun } from "./live-run.ts";
import { firstDifference, replayed } from "./replay.ts";
import { TRACE_FORMAT } from "./trace-format.ts";
import {
  type Adapter,
  AdapterError,
  Count,
  decoderOf,
  excerpt,
  Greeting,
  LocalEvent,
  Message,
  NetworkKind,
  numberedLines,
  Outcome,
  Panic,
  parseObject,
} from "./wire.ts";

const decodeHeader = decoderOf(
  Schema.Struct({
    format: Schema.Literal(TRACE_FORMAT),
    version: Schema.Literals([1, 2]),
    /** Version 2, for a violation of Progress: the steps before the ending, and all steps. */
    ending: Schema.optionalKey(Schema.Struct({ at: Count, steps: Count })),
    library: Schema.String,
    setup: Schema.Struct({
      servers: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 9 })),
      joining: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 8 })),
      network: NetworkKind,
      preVote: Schema.Boolean,
      hasResets: Schema.Boolean,
      hasChanges: Schema.Boolean,
      isStrict: Schema.Boolean,
      supports: Greeting.fields.supports,
    }),
    started: Schema.Array(Outcome),
  }),
);

const Break = Schema.Struct({ kind: Schema.Literal("break"), peer: Schema.String });
const decodeStep = decoderOf(
  Schema.Struct({
    action: Schema.Union([
      Schema.Struct({
        kind: Schema.Literal("input"),
        name: Schema.String,
        input: Schema.Union([LocalEvent, Break]),
      }),
      Schema.Struct({
        kind: Schema.Literals(["deliver", "duplicate", "lose"]),
        from: Schema.String,
        to: Schema.String,
        message: Schema.Struct({ body: Message, senderTerm: Count, isFirst: Schema.Boolean }),
      }),
    ]),
    reply: Schema.NullOr(Schema.Union([Outcome, Panic])),
  }),
);

export interface AdapterTrace {
  /** The name in the adapter's greeting. The command is not stored: a file runs nothing. */
  readonly library: string;
  readonly run: LiveRun;
}

export function adapterTraceText({ library, run }: AdapterTrace): string {
  const { setup, started, steps, endingAt: at } = run;
  const versioned =
    at === undefined ? { version: 1 } : { version: 2, ending: { at, steps: steps.length } };
  const header = { format: TRACE_FORMAT, ...versioned, library, setup, started };
  return [header, ...steps].map((line) => `${JSON.stringify(line)}\n`).join("");
}

/**
 * Reads a trace, and evaluates the properties on its recorded replies.
 * @throws AdapterError with the place in `file`.
 */
export function parseAdapterTrace(text: string, file: string): AdapterTrace {
  const [[place, line] = [file, ""], ...rest] = numberedLines(text, file);
  const { version, ending, library, setup, started } = decodeHeader(
    parseObject(line, place),
    place,
  );
  if ((version === 2) !== (ending !== undefined)) {
    throw new AdapterError(
      `${place} is invalid: version 2 has an "ending", and version 1 has none`,
    );
  }
  const steps = rest.map(([place, line]) => decodeStep(parseObject(line, place), place));
  const replies = [...started, ...steps.flatMap(({ reply }) => reply ?? [])].values();
  const ask: Adapter["ask"] = () => {
    const { value } = replies.next();
    if (value === undefined) throw new AdapterError(`${file} lacks a reply`);
    return value;
  };
  const isWhole = ending?.steps === steps.length && ending.at < steps.length;
  const recorded = {
    setup,
    started,
    steps,
    violation: null,
    ...(isWhole && { endingAt: ending.at }),
  };
  const run = replayExactly({ ask }, recorded, file);
  if (run.violation !== null) return { library, run };
  // Only counterexamples are saved. The start of one must not pass as a run without a violation.
  throw new AdapterError(`${file} ends before its violation: it was cut short, or edited`);
}

/** @throws AdapterError unless `adapter` gives the replies of `recorded`. */
export function replayExactly(
  adapter: Pick<Adapter, "ask">,
  recorded: LiveRun,
  file: string,
): LiveRun {
  const run = replayed(adapter, recorded);
  const at = firstDifference(recorded, run);
  if (at === null) return run;
  const [was, is] = [recorded.steps[at - 1], run.steps[at - 1]];
  const fail = (why: string): never => {
    throw new AdapterError(`${file}:${at + 1}: does not replay: ${why}`);
  };
  if (was === undefined) return fail("the servers start in another state");
  const action = actionText(was.action, true);
  if (is === undefined) {
    return fail(run.violation === null ? `"${action}" cannot happen` : "it follows a violation");
  }
  const [then, now] = [was, is].map(({ reply }) => excerpt(encode(reply)));
  return fail(`"${action}" gave\n  ${then}\nand now gives\n  ${now}`);
}
