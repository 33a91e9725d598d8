/** The folder that `--smt` writes and `--confirm` reads: a script for each case, and an index. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Schema from "effect/Schema";
import type { CaseResult } from "../../prover/raft/prove-case.ts";
import { makeDirectory } from "../../shell/storage/files.ts";
import { UsageError } from "../common/exit-codes.ts";
import { sha256 } from "../common/package-files.ts";

const INDEX = "index.json";
const AGAIN = 'Write the folder with "quorate prove --smt DIR"';

const Listed = Schema.Struct({
  title: Schema.String,
  conditions: Schema.Int,
  sha256: Schema.String,
});
/** `subject` is a hash of all that the conditions were made from. Only proved cases are listed. */
const Index = Schema.Struct({ subject: Schema.String, cases: Schema.Array(Listed) });

export type Listed = typeof Listed.Type;

export const fileOf = (title: string): string => `${title.match(/\w+/g)?.join("-")}.smt2`;

function writing(write: () => void): void {
  try {
    write();
  } catch (error) {
    throw new UsageError(`--smt: ${(error as Error).message}`);
  }
}

/** Begins a new index, and returns the function that adds a case. */
export function exportTo(folder: string, subject: string): (result: CaseResult) => void {
  const cases: Listed[] = [];
  const writeIndex = (): void =>
    writeFileSync(join(folder, INDEX), JSON.stringify({ subject, cases }, null, 2));
  writing(() => makeDirectory(folder, 0o777));
  writing(writeIndex);
  return ({ title, verdict, conditions, script }) =>
    writing(() => {
      const path = join(folder, fileOf(title));
      if (script === "") rmSync(path, { force: true });
      else writeFileSync(path, script);
      if (verdict === "proved") cases.push({ title, conditions, sha256: sha256(script) });
      writeIndex();
    });
}

function reading<T>(path: string, decode: (text: string) => T): T {
  try {
    return decode(readFileSync(path, "utf8"));
  } catch (error) {
    throw new UsageError(`--confirm: cannot use ${path}: ${(error as Error).message}. ${AGAIN}`);
  }
}

/** @throws UsageError unless it is the script that the proof wrote. */
export function scriptOf(folder: string, listed: Listed): string {
  return reading(join(folder, fileOf(listed.title)), (text) => {
    if (sha256(text) !== listed.sha256) throw new Error("it has changed since it was written");
    return text;
  });
}

/** @throws UsageError unless the folder has all these cases, proved of this subject. */
export function casesIn(
  folder: string,
  subject: string,
  titles: readonly string[],
): readonly Listed[] {
  const cases = reading(join(folder, INDEX), (text) => {
    const index = Schema.decodeUnknownSync(Index)(JSON.parse(text));
    if (index.subject !== subject) throw new Error("it is about other sources than these");
    return titles.map((title) => {
      const listed = index.cases.find((it) => it.title === title);
      if (listed === undefined) throw new Error(`it lists no proof of the case "${title}"`);
      return listed;
    });
  });
  // A damaged file should not show only after the solver has worked for minutes.
  for (const it of cases) scriptOf(folder, it);
  return cases;
}
