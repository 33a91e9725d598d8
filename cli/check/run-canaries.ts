/** `quorate check --canaries`: every canary of a scope must violate an end-to-end property. */
import { checkCanary } from "../../model-checker/raft/bugs/canary.ts";
import type { CheckResult } from "../../model-checker/raft/check/result.ts";
import { scopeNamed } from "../../model-checker/raft/model/scopes.ts";
import { counted } from "../../text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { jsonText } from "../common/json.ts";
import { tableLines } from "../common/table.ts";
import { printLines } from "../common/terminal.ts";
import { withProgress } from "../common/with-progress.ts";
import type { AllSettings } from "./run-all-scopes.ts";

interface CanaryResult extends CheckResult {
  readonly scope: string;
  readonly bug: string;
}

/** Runs the canaries of all tasks, prints a table, and sets the exit code. */
export async function runCanaries({
  tasks,
  json,
  quiet,
}: Pick<AllSettings, "tasks" | "json" | "quiet">): Promise<void> {
  const canaries = tasks.flatMap((task) =>
    (scopeNamed(task.scope)?.canaries ?? []).map((bug) => ({ ...task, bug })),
  );
  const results: CanaryResult[] = [];
  const signalCode = await withProgress(quiet, async ({ signal, exitCode, show }) => {
    for (const { scope, bug, options } of canaries) {
      if (signal.aborted) break;
      show(`${results.length}/${canaries.length}  ${scope}: ${bug}`);
      results.push({ scope, bug, ...(await checkCanary({ ...options, signal }, bug)) });
    }
    return exitCode();
  });
  const caught = results.filter(({ verdict }) => verdict === "violated").length;
  const isMissed = results.some(({ verdict }) => verdict === "exhausted");
  const failure = isMissed ? EXIT.violated : EXIT.limit;
  process.exitCode = signalCode ?? (caught === canaries.length ? EXIT.ok : failure);
  const summary = `${caught} of ${counted(canaries.length, "canary", "canaries")} caught`;
  const rows = [["scope", "canary", "violates"], ...results.map(cellsOf)];
  if (json) printLines([jsonText({ canaries: results })]);
  else printLines(quiet ? [summary] : [...tableLines(rows, { words: 3 }), "", summary]);
}

function cellsOf({ scope, bug, trace, stoppedBy }: CanaryResult): readonly string[] {
  const missed = stoppedBy === null ? "nothing: NOT CAUGHT" : `not known: stopped (${stoppedBy})`;
  return [scope, bug, trace?.property ?? missed];
}
