/** `quorate audit --views FILE...`: the safety of another Raft system, by its recorded views. */
import { resolve } from "node:path";
import {
  auditViews,
  parseViews,
  type ViewAudit,
} from "../../model-checker/raft/adapter/audit-views.ts";
import { counted } from "../../text/format.ts";
import { MAX_BYTES } from "../../text/read.ts";
import { asUsageError } from "../common/adapter-error.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { givenFlags } from "../common/flags.ts";
import { paintVerdict, printReport } from "../common/report.ts";
import { readUserFile } from "../common/user-files.ts";

interface Input {
  readonly directories: readonly string[];
  readonly json: boolean;
  readonly quiet: boolean;
}

function sentenceOf({ violation, views, servers, gaps, warnings }: ViewAudit): string {
  if (violation !== null) {
    return `Violated: ${violation.property}, at ${violation.place}: ${violation.explanation}`;
  }
  const warned = warnings.length === 0 ? "" : `, with ${counted(warnings.length, "warning")}`;
  const extent = `${counted(views, "view")} of ${counted(servers.length, "server")}`;
  const holds = `no violation in ${extent}${warned}`;
  return gaps.length === 0
    ? `Passed: ${holds}`
    : `Incomplete: ${holds}, but ${gaps.join(", and ")}`;
}

/** Prints the report, and sets the exit code. @throws UsageError for an invalid file. */
export async function runViewAudit(input: Input, canColor: boolean): Promise<void> {
  const { directories: files, json, quiet, ...others } = input;
  const stray = givenFlags(others);
  if (stray.length > 0) throw new UsageError(`${stray.join(", ")}: not supported with --views`);
  // The second copy would put a server's views out of order.
  const twice = files.find((file, i) => files.findIndex((it) => resolve(it) === resolve(file)) < i);
  if (twice !== undefined) throw new UsageError(`--views: ${twice} is given twice`);
  const views = await asUsageError("", () =>
    files.flatMap((file) => parseViews(readUserFile(file, "--views", MAX_BYTES.history), file)),
  );
  const audit = auditViews(views);
  const code = audit.violation === null && audit.gaps.length === 0 ? EXIT.ok : EXIT.violated;
  const verdict = sentenceOf(audit);
  const shown = [
    `leaders of ${counted(audit.termsWithLeader, "term")}`,
    counted(audit.committedEntries, "committed entry", "committed entries"),
    counted(audit.appliedCommands, "applied command"),
  ];
  const unapplied = audit.appliedCommands === 0 ? "what was applied, " : "";
  process.exitCode = code;
  printReport(
    { json, quiet, canColor },
    {
      data: () => audit,
      verdict,
      lines: (paint) => [
        `${paintVerdict(verdict, code, paint)}.`,
        `  properties  ${audit.properties.join(", ")}`,
        `  shown       ${shown.join(", ")}`,
        ...audit.warnings.map(({ warning, place }) => `  warning     ${place}: ${warning}`),
        "",
        `Not checked: Durability, reads, ${unapplied}and whatever happened between two views.`,
      ],
    },
  );
}
