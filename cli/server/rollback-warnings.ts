/** What a directory holds that earlier releases cannot read, whatever the format of its log. */
import { ledgerRecordOf, verdictOf } from "../../shell/outcomes/ledger.ts";
import { splitPreamble } from "../../shell/replica/snapshot-contents.ts";
import { openSnapshot } from "../../shell/storage/load.ts";
import { readStoredWith } from "../../shell/storage/salvage.ts";

/** No first line of a snapshot is longer. */
const HEAD_BYTES = 1 << 20;

async function readPreamble(
  ...where: Parameters<typeof openSnapshot>
): Promise<ReturnType<typeof splitPreamble>> {
  await using file = await openSnapshot(...where);
  let head = Buffer.alloc(0);
  for await (const piece of file.read(0)) {
    head = Buffer.concat([head, piece]);
    if (head.length >= HEAD_BYTES) break;
  }
  return splitPreamble(head);
}

export async function rollbackWarnings(directory: string): Promise<readonly string[]> {
  const {
    durable: { entries },
    data,
    warnings = [],
  } = await readStoredWith(directory, readPreamble);
  const needs = (release: string, what: string): readonly string[] => [
    ...warnings,
    `releases before ${release} will refuse this directory or stop, because it has ${what}; ` +
      `run ${release} or later, or restore a backup`,
  ];
  const opensSessions = entries
    .map(ledgerRecordOf)
    .some((it) => it !== "unknown" && it?.kind === "sessions");
  if (opensSessions || data?.ledger.sessions) return needs("0.4.0", "commands of server.session()");
  if (data?.image?.ahead) return needs("0.3.0", "an image that is ahead of its snapshot");
  const isStrict = entries.some((it) => verdictOf(it)?.failure?.isStrict);
  return isStrict ? needs("0.3.0", "a command that has broken a newer rule for SQL") : warnings;
}
