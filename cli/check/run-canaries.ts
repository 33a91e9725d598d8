/** `quorate check --canaries`: every canary of a scope must violate an end-to-end property. */
import {
  type Canary,
  judgeCanary,
  verdictOfCanaries,
} from "../../model-checker/raft/bugs/canary.ts";
import { scopeNamed } from "../../model-checker/raft/model/scopes.ts";
import { counted } from "../../text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { jsonText } from "../common/json.ts";
import { tableLines } from "../common/table.ts";
import { printLines } from "../common/terminal.ts";
import { withProgress } from "../common/with-progress.ts";
import type { AllSettings } from "./run-all-scopes.ts";

type Row = Canary & { readonly scope: string; readonly bug: string };

const EXIT_CODES = { passed: EXIT.ok, failed: EXIT.violated, inconclusive: EXIT.limit };

/** Runs the canaries of all tasks, prints a table, and sets the exit code. */
export async function runCanaries({
  tasks,
  json,
  quiet,
}: Pick<AllSettings, "tasks" | "json" | "quiet">): Promise<void> {
  const canaries = tasks.flatMap((task) =>
    (scopeNamed(task.scope)?.canaries ?? []).map((bug) => ({ ...task, bug })),
  );
  const results: Row[] = [];
  const signalCode = await withProgress(quiet, async ({ signal, exitCode, show }) => {
    for (const { scope, bug, options } of canaries) {
      if (signal.aborted) break;
      show(`${results.length}/${canaries.length}  ${scope}: ${bug}`);
      results.push({ scope, bug, ...(await judgeCanary({ ...options, signal }, bug)) });
    }
    return exitCode();
  });
  process.exitCode = signalCode ?? EXIT_CODES[verdictOfCanaries(results)];
  const caught = results.filter(({ status }) => status === "caught").length;
  const unfit = results.filter((it) => it.status === "unfit");
  const names = [...new Set(unfit.map(({ bug }) => bug))].join(", ");
  const tally = `${caught} of ${counted(canaries.length, "canary", "canaries")} caught`;
  const summary = unfit.length === 0 ? tally : `${tally}; no longer fit the sources: ${names}`;
  const rows = [["scope", "canary", "violates"], ...results.map(cellsOf)];
  const reasons = [...new Set(unfit.map(({ why }) => why))].flatMap((why) => [why, ""]);
  if (json) printLines([jsonText({ canaries: results.map(dataOf) })]);
  else printLines(quiet ? [summary] : [...tableLines(rows, { words: 3 }), "", ...reasons, summary]);
}

function dataOf(row: Row): object {
  if (row.status === "unfit") return row;
  const { result, ...about } = row;
  return { ...about, ...result };
}

function cellsOf(row: Row): readonly string[] {
  return [row.scope, row.bug, findingOf(row)];
}

function findingOf(canary: Canary): string {
  if (canary.status === "unfit") return "not known: no longer fits the sources";
  const { trace, stoppedBy } = canary.result;
  if (trace === null) {
    return stoppedBy === null ? "nothing: NOT CAUGHT" : `not known: stopped (${stoppedBy})`;
  }
  return canary.status === "caught"
    ? trace.property
    : `${trace.property} in the prefix: NOT CAUGHT`;
}
