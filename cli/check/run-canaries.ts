import { counted } from "../../lib/text/format.ts";
import { scopeNamed } from "../../model-checker/raft/catalog/scopes.ts";
import {
  type Canary,
  judgeCanary,
  verdictOfCanaries,
} from "../../model-checker/raft/check/canary.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { tableLines } from "../common/table.ts";
import type { Task } from "./run-all-scopes.ts";

type Row = Canary & { readonly scope: string; readonly bug: string };

const EXIT_CODES = { passed: EXIT.ok, failed: EXIT.violated, inconclusive: EXIT.limit };

export async function runCanaries(tasks: readonly Task[], session: Session): Promise<Conclusion> {
  const canaries = tasks.flatMap((task) =>
    (scopeNamed(task.scope)?.canaries ?? []).map((bug) => ({ ...task, bug })),
  );
  const results: Row[] = [];
  await session.withProgress(async ({ signal, show }) => {
    for (const { scope, bug, options } of canaries) {
      if (signal.aborted) break;
      show(`${results.length}/${canaries.length}  ${scope}: ${bug}`);
      results.push({ scope, bug, ...(await judgeCanary({ ...options, signal }, bug)) });
    }
  });
  const caught = results.filter(({ status }) => status === "caught").length;
  const unfit = results.filter((it) => it.status === "unfit");
  const names = [...new Set(unfit.map(({ bug }) => bug))].join(", ");
  const tally = `${caught} of ${counted(canaries.length, "canary", "canaries")} caught`;
  const summary = unfit.length === 0 ? tally : `${tally}; no longer fit the sources: ${names}`;
  const rows = [["scope", "canary", "violates"], ...results.map(cellsOf)];
  const reasons = [...new Set(unfit.map(({ why }) => why))].flatMap((why) => [why, ""]);
  return {
    exitCode: EXIT_CODES[verdictOfCanaries(results)],
    isInterrupted: session.wasSignalled(),
    data: () => ({ canaries: results.map(dataOf) }),
    verdict: summary,
    lines: () => [...tableLines(rows, { words: 3 }), "", ...reasons, summary],
  };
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
    ? titleOf(trace.property)
    : `${titleOf(trace.property)} in the prefix: NOT CAUGHT`;
}
