/** `quorate audit --views FILE...`: the safety of another Raft system, by its recorded views. */

import { resolve } from "node:path";
import { counted } from "../../lib/text/format.ts";
import { MAX_BYTES } from "../../lib/text/read.ts";
import {
  auditViews,
  parseViews,
  type ViewAudit,
} from "../../model-checker/raft/adapter/audit-views.ts";
import { asUsageError } from "../common/adapter-error.ts";
import type { Conclusion } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { givenFlags } from "../common/flags.ts";
import { type Judgement, judge } from "../common/judge.ts";
import { readUserFile } from "../common/user-files.ts";

interface Input {
  readonly directories: readonly string[];
  readonly json: boolean;
  readonly quiet: boolean;
}

function judgeViews({ violation, views, servers, gaps, warnings }: ViewAudit): Judgement {
  const warned = warnings.length === 0 ? "" : `, with ${counted(warnings.length, "warning")}`;
  const extent = `${counted(views, "view")} of ${counted(servers.length, "server")}`;
  return judge({
    violation:
      violation &&
      `Violated: ${violation.property}, at ${violation.place}: ${violation.explanation}`,
    stop: null,
    gaps,
    holds: `no violation in ${extent}${warned}`,
    pass: "Passed",
  });
}

/** @throws UsageError for an invalid file. */
export async function runViewAudit(input: Input): Promise<Conclusion> {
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
  const judgement = judgeViews(audit);
  const shown = [
    `leaders of ${counted(audit.termsWithLeader, "term")}`,
    counted(audit.committedEntries, "committed entry", "committed entries"),
    counted(audit.appliedCommands, "applied command"),
  ];
  const unapplied = audit.appliedCommands === 0 ? "what was applied, " : "";
  return {
    ...judgement,
    data: () => audit,
    lines: (paint) => [
      `${judgement.painted(paint)}.`,
      `  properties  ${audit.properties.join(", ")}`,
      `  shown       ${shown.join(", ")}`,
      ...audit.warnings.map(({ warning, place }) => `  warning     ${place}: ${warning}`),
      "",
      `Not checked: Durability, reads, ${unapplied}and whatever happened between two views.`,
    ],
  };
}
