/** Reads the report of a replica. */
import * as Result from "effect/Result";
import * as Schema from "effect/Schema";
import type { OutcomeReport, ReplicaReport } from "../interfaces/replica-report.ts";
import { decode } from "./codec.ts";
import { ReportSchema } from "./schema.ts";

const readWhole = Schema.decodeUnknownResult(ReportSchema);

/** Null if it is malformed. */
export function reportIn(body: Uint8Array): ReplicaReport | null {
  const value = decode(body) as ReplicaReport | null | undefined;
  if (value?.outcomes?.isBrief === true) return briefReportOf(value.outcomes);
  return Result.getOrNull(readWhole(value));
}

/** One comes with each commit, and the schema is too slow for that. Only its notice counts. */
function briefReportOf({ after, upTo, needs }: OutcomeReport): ReplicaReport | null {
  if (![after, upTo, needs].every((it) => Number.isSafeInteger(it) && it >= 0)) return null;
  const outcomes = { after, upTo, needs, source: "", canJudge: true, isBrief: true };
  return {
    run: "",
    confirmed: upTo,
    health: "sound",
    failures: [],
    votes: [],
    digests: [],
    outcomes,
  };
}
