/** `--with FILE`: invariants and goals, loaded from a user's module. */

import { messageOf } from "../../lib/text/error-message.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import { withProperties } from "../../model-checker/raft/model/own-properties.ts";
import type { Invariant, Reachable } from "../../spec/index.ts";
import { UsageError } from "../common/exit-codes.ts";
import { textFlag } from "../common/flags.ts";
import { readUserFile } from "../common/user-files.ts";
import { importUserModule } from "./user-modules.ts";

export const withFlag = textFlag(
  "with",
  "FILE",
  "Add your own properties: a module that exports invariants and goals, made with quorate/spec",
);

/**
 * `kernel` with the properties that `file` exports, if a file is given.
 * @throws UsageError if the file does not load, or exports no property or an invalid one.
 */
export async function withPropertiesFile(kernel: Kernel, file?: string): Promise<Kernel> {
  if (file === undefined) return kernel;
  readUserFile(file, "--with");
  const module = await importUserModule(file).catch((error) => {
    throw new UsageError(`${file} does not load: ${messageOf(error)}`);
  });
  const properties = propertiesIn(module);
  if (properties.length === 0) {
    const advice = "export the result of invariant(...) or reachable(...) of quorate/spec";
    throw new UsageError(`${file} exports no property: ${advice}`);
  }
  try {
    return withProperties(kernel, properties as (Invariant | Reachable)[]);
  } catch (error) {
    throw new UsageError(`${file}: ${messageOf(error)}`);
  }
}

/**
 * Each export that looks like a property, also inside a list, a Set, a Map or an object. The module
 * may export other things too, such as helper functions.
 */
function propertiesIn(module: object): readonly object[] {
  const properties: object[] = [];
  const found = new Set<unknown>(Object.values(module));
  for (const value of found) {
    if (typeof value !== "object" || value === null) continue;
    if (["over", "holds", "reached", "then"].some((field) => field in value)) {
      properties.push(value);
      continue;
    }
    const isCollection = value instanceof Set || value instanceof Map;
    for (const part of isCollection ? value.values() : Object.values(value)) found.add(part);
  }
  return properties;
}
