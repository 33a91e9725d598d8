/** The report of a checker that has run out of memory, and could not report that by itself. */
import { oldSpaceLimit } from "../../lib/tables/heap.ts";
import { EXIT } from "../common/exit-codes.ts";
import { jsonText } from "../common/json.ts";
import { STOPPED } from "../common/judge.ts";
import { canRewrite, printLines, rewrite } from "../common/terminal.ts";

const HINT = "  Does something grow for ever?";
const TOO_LARGE = /^Invalid (?:string|array) length|maximum size exceeded|allocation failed/;

/** Whether V8 has refused to make a text, an array or a table, because of its size. */
export function isTooLarge(error: unknown): error is RangeError {
  return error instanceof RangeError && TOO_LARGE.test(error.message);
}

/** Prints the report of `quorate ARGS` on such an error, and returns the exit code. */
export function reportTooLarge(args: readonly string[], { message }: RangeError): number {
  return report(args, `a value is larger than Node allows (${message})`, HINT);
}

/** The same after V8 has aborted. */
export function reportFullHeap(args: readonly string[]): number {
  const cause = `Node's heap of ${Math.round(oldSpaceLimit() / 2 ** 20)} MiB is full`;
  return report(args, cause, `${HINT} If not, set NODE_OPTIONS=--max-old-space-size=MEGABYTES.`);
}

function report(args: readonly string[], cause: string, hint: string): number {
  const verdict = `${STOPPED.heap}: ${cause}, and nothing is decided`;
  if (canRewrite() && !args.includes("--quiet")) rewrite("");
  if (args.includes("--json")) printLines([jsonText({ ...stopIn(args), cause })]);
  else printLines(args.includes("--quiet") ? [verdict] : [verdict, hint]);
  return EXIT.limit;
}

/** The fields by which the command's own JSON tells of a limit. */
function stopIn([command, subcommand]: readonly string[]): object {
  if (command === "linearizability") return { verdict: "unknown", reason: "memory" };
  if (command === "audit") return { verdict: "interrupted", stoppedBy: "memory" };
  const isProof = command === "tla" && subcommand === "prove";
  return { verdict: isProof ? "unknown" : "limit", stoppedBy: "memory" };
}
