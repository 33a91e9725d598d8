/** The URL fragment for the file of a run of Raft. */
import { linkTo, withoutOwn } from "../../explorer/model/link.ts";
import { isProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { notCovered, replay } from "../../model-checker/raft/trace/replay.ts";
import { formatAction } from "../../model-checker/raft/trace/schedule.ts";
import { UsageError } from "../common/exit-codes.ts";
import { quoted } from "../common/shell-quote.ts";
import { readUserFile } from "../common/user-files.ts";
import { conformanceOf } from "./counterexample-report.ts";
import { mismatchText, readTrace } from "./replay.ts";
import { kernelFor } from "./seeded-bugs.ts";

/** @throws UsageError if `quorate replay` refuses the file too, or the page must open it. */
export async function linkToTrace(file: string): Promise<string> {
  const text = readUserFile(file);
  if (text.includes("\n----")) {
    throw new UsageError(`${file} is a script: open it in the page, under File`);
  }
  if (isProtocolTrace(text)) {
    throw new UsageError(
      `${file} holds only the steps of a run. Name the file of its protocol too: ` +
        `quorate explore FILE.ts --replay ${quoted(file)}`,
    );
  }
  const trace = readTrace(file, text);
  const kernel = await kernelFor(trace.bug, trace.properties);
  const outcome = replay(withoutOwn(trace), kernel, await conformanceOf(trace));
  if (!outcome.ok) throw new UsageError(mismatchText(file, trace, outcome));
  for (const it of notCovered(trace, outcome.steps)) process.stderr.write(`${it}\n`);
  const schedule = outcome.steps.map(({ before, action }) => formatAction(before, action));
  return linkTo({ ...trace, schedule });
}
