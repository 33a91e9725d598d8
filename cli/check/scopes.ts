/** `quorate scopes`: the named scopes, with what each is for and its bounds. */

import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import { wrapped } from "../../lib/text/format.ts";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import {
  scopesOfChangedText,
  scopesOfFile,
  sourceNamed,
} from "../../model-checker/raft/catalog/bugs/scopes-of-file.ts";
import { type Scope, scopes } from "../../model-checker/raft/catalog/scopes.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { UsageError } from "../common/exit-codes.ts";
import { switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { printLines, screen } from "../common/terminal.ts";

function scopesLines(): readonly string[] {
  return scopes.flatMap(({ name, about, bounds, isLong, prefix, witnesses, canaries }) => [
    `${name}${isLong ? " (large)" : ""}: ${about}`,
    ...boundsPhrases(bounds).map((phrase) => `  ${phrase}`),
    ...Object.entries({ prefix, witnesses: witnesses?.map(titleOf), canaries }).flatMap(
      ([label, items]) =>
        items === undefined
          ? []
          : wrapped(`${label}: ${items.join("; ")}`, 2, screen(false).width, 2),
    ),
  ]);
}

/** The scopes to run after a change of `files`, and why. */
function selection(files: readonly string[]): { chosen: readonly Scope[]; notes: string[] } {
  const sources = kernelSources();
  const found = new Set(scopesOfChangedText(sources));
  const notes = found.size === 0 ? [] : ["Scopes with a canary that no longer fits are included."];
  for (const file of files) {
    const path = sourceNamed(sources, file);
    if (path === undefined) {
      throw new UsageError(`--changed: ${file}: expected a file of kernel/ or state-machine/`);
    }
    const { patched, scopes: ofFile } = scopesOfFile(sources, path);
    for (const scope of ofFile.length === 0 ? scopes : ofFile) found.add(scope);
    const instead =
      patched.length === 0
        ? "or a file that imports it, so all scopes are listed"
        : `so these are the scopes of files that use it: ${patched.join(", ")}`;
    if (!patched.includes(path)) notes.push(`No canary patches ${path}, ${instead}.`);
  }
  return { chosen: scopes.filter((scope) => found.has(scope)), notes };
}

function changedLines(files: readonly string[], isJson: boolean): readonly string[] {
  const { chosen, notes } = selection(files);
  if (isJson) return [jsonText(chosen)];
  return [
    ...notes.map((note) => `# ${note}`),
    ...chosen.map(({ name, isLong }) => `npx quorate check ${name}${isLong ? " # large" : ""}`),
  ];
}

const parameters = {
  changed: Flag.String("changed").pipe(
    Flag.withMetavar("FILE"),
    Flag.withDescription("Only the scopes to run after a change of this kernel file (repeatable)"),
    Flag.atLeast(0),
  ),
  json: switchFlag("json", "Print them as one JSON array"),
};

export const command = Command.make("scopes", parameters, ({ changed, json }) =>
  work(async () => {
    if (changed.length > 0) printLines(changedLines(changed, json));
    else printLines(json ? [jsonText(scopes)] : scopesLines());
  }),
).pipe(Command.withDescription("List the named scopes with their bounds, witnesses and canaries"));
