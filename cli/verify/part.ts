/** A part of `quorate verify`: one claim, and the check that decides it. */
import * as Schema from "effect/Schema";
import { EXIT } from "../common/exit-codes.ts";
import { quoted } from "../common/shell-quote.ts";
import type { LinkName } from "./links.ts";

/** Only `passed` supports a claim. */
export const RESULTS = [
  "failed",
  "crashed",
  "inconclusive",
  "stopped",
  "skipped",
  "passed",
] as const;
export type Result = (typeof RESULTS)[number];

export const Outcome = Schema.Struct({
  result: Schema.Literals(RESULTS),
  /** One sentence: what was found, or why nothing was. */
  summary: Schema.String,
  /** Lists by their headings, such as the properties and the witnesses. */
  findings: Schema.Record(Schema.String, Schema.Array(Schema.String)),
  /** A counterexample, or the error output of a crash. */
  output: Schema.NullOr(Schema.String),
  figures: Schema.Record(Schema.String, Schema.Union([Schema.Number, Schema.String])),
});
export type Outcome = typeof Outcome.Type;

export function outcome(result: Result, summary: string, more: Partial<Outcome> = {}): Outcome {
  return { result, summary, findings: {}, output: null, figures: {}, ...more };
}

/** What a report says about a part before it has run. */
export interface Claim {
  /** `KIND/NAME`, as `--only` takes it. */
  readonly id: string;
  readonly link: LinkName;
  readonly claim: string;
  readonly bounds: readonly string[];
  /** Beside those of its link. */
  readonly assumptions: readonly string[];
  /** Commands that make the same check and print all of it, in the folder of the package. */
  readonly details: readonly string[];
}

export interface Part extends Claim {
  /** An optional peer dependency, without which the part is skipped. */
  readonly needs?: "z3-solver" | "fast-check";
  /** Runs in the main process: it starts `quorate` for the work, and reads what that prints. */
  readonly run: (context: Context) => Promise<Outcome>;
  /** The work of a part that no other subcommand does. `verify --compute ID` calls it. */
  readonly compute?: () => Promise<Outcome>;
}

export interface Context {
  /** Runs `quorate ARGS` in a process of its own. @throws Crash unless it prints JSON. */
  readonly quorate: <Data>(args: readonly string[]) => Promise<Printed<Data>>;
  /** Where certificates and other files go. */
  readonly folder: string;
}

export interface Printed<Data> {
  readonly code: typeof EXIT.ok | typeof EXIT.violated | typeof EXIT.limit;
  readonly data: Data;
}

/** A process ended without a verdict. */
export class Crash extends Error {
  readonly output: string;

  constructor(message: string, output: string) {
    super(message);
    this.output = output;
  }
}

/** A command passes only if its exit code and its JSON agree that it did. */
export function resultOf(code: Printed<unknown>["code"], isAsClaimed: boolean): Result {
  if (code === EXIT.limit) return "inconclusive";
  return code === EXIT.ok && isAsClaimed ? "passed" : "failed";
}

export function commandOf(args: readonly string[]): string {
  return ["npx quorate", ...args.map(quoted)].join(" ");
}
