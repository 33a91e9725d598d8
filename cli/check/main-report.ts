/** The report of the main check. If all its stages pass, it fits on one screen. */

import { counted, wrapped } from "../../lib/text/format.ts";
import type { CheckResult } from "../../model-checker/raft/check/result.ts";
import { lifted } from "../../model-checker/raft/check/unbounded-cluster.ts";
import { omissionPhrases, sizePhrase } from "../../model-checker/raft/trace/render/bounds.ts";
import type { Conclusion } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict, STOPPED } from "../common/judge.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";

const WIDTH = 80;

const NEXT: readonly (readonly string[])[] = [
  ["npx quorate check server", "check the settings of our real servers"],
  ["npx quorate check --bug vote-twice", "see the check catch a seeded bug"],
  ["npx quorate scopes", "list the scopes with other features"],
  ["npx quorate check --verbose", "repeat this, with all bounds and figures"],
];

function titlesOf({ bounds }: CheckResult): readonly string[] {
  const messages = counted(bounds.messages, "message");
  const crashes = counted(bounds.crashes, "crash", "crashes");
  return [
    `Bounded search: ${messages} in flight, reordered or lost, and ${crashes}`,
    "Unbounded search: looks for an inductive invariant, and makes a certificate",
    "A separate verifier checks that certificate",
  ];
}

/** What was checked, and the bounds that all stages share. */
function headLines({ bounds, properties, conformance }: CheckResult): readonly string[] {
  const always = properties.filter(({ kind }) => kind === "always").length;
  const steps = conformance === null ? "" : ", and every step against tla/Raft.tla";
  return [
    `Model-checked the kernel: ${counted(always, "property", "properties")}${steps}.`,
    `Bounds: ${sizePhrase(bounds)}`,
    ...omissionPhrases(lifted(bounds)).flatMap((phrase) => wrapped(phrase, 2, WIDTH, 2)),
  ];
}

/** `stages` are those that ran. Only the last can have failed, and then its report is whole. */
export function mainLines(
  first: CheckResult,
  stages: readonly Conclusion[],
  { verbose, paint }: { readonly verbose: boolean; readonly paint: Paint },
): readonly string[] {
  const titles = titlesOf(first);
  const failed = stages.find(({ exitCode }) => exitCode !== EXIT.ok);
  const isWhole = failed === undefined && stages.length === titles.length;
  const isShort = isWhole && !verbose;
  const reports = stages.flatMap(({ verdict, lines }, at) => {
    const title = `${at + 1}. ${titles[at]}`;
    return isShort ? [title, ...wrapped(verdict, 3, WIDTH)] : [title, "", ...lines(paint), ""];
  });
  if (!isWhole) {
    const word = failed?.verdict.split(":")[0] ?? STOPPED.interrupted;
    const passed = stages.filter((it) => it !== failed).length;
    const last = `${word}: ${passed} of the ${titles.length} checks passed.`;
    return [...reports, paintVerdict(last, failed?.exitCode ?? EXIT.limit, paint)];
  }
  const last = `Verified: all ${titles.length} checks passed, within the bounds above.`;
  const next = ["", "Try next:", ...tableLines(NEXT, { words: 2, isIndented: true }), ""];
  const body = isShort ? [...headLines(first), "", ...reports, ...next] : reports;
  return [...body, paintVerdict(last, EXIT.ok, paint)];
}
