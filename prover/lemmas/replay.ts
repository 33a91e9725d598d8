/** Runs a lemma in Node, on arguments that the solver has found. No proof rests on this file. */
import { createHash } from "node:crypto";
import { appendAll, emptyVector } from "../../kernel/vector.ts";
import { importSources } from "../../lib/import-sources.ts";
import type { Trial, tryLemma } from "../../spec/contract/lemmas/words.ts";
import { nameOf } from "../argument/formulas.ts";
import { withRoundLimit } from "../interpreter/round-limit.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { IDENTITY } from "../symbolic/values.ts";
import { type Lemma, sourcesFor, WORDS } from "./lemma.ts";

/** The arguments by name, as `concrete` gives them. */
export type PlainArguments = Readonly<Record<string, unknown>>;
/** Null if the code throws. */
export type Replay = (args: PlainArguments) => Trial | null;

/** With real vectors, and with one object for each identity. */
function revived(value: unknown, objects: Map<string, object>): unknown {
  if (Array.isArray(value)) return value.map((it) => revived(it, objects));
  if (typeof value !== "object" || value === null) return value;
  const record: Record<string, unknown> = {};
  let identity: string | null = null;
  for (const [key, field] of Object.entries(value)) {
    if (key.startsWith(IDENTITY)) identity = `${key} ${field}`;
    else record[key] = revived(field, objects);
  }
  const { start, items } = record;
  if (Array.isArray(items)) return appendAll(emptyVector(start as number), items);
  if (identity === null) return record;
  if (!objects.has(identity)) objects.set(identity, record);
  return objects.get(identity);
}

/** Call it only once the prover has read all that the lemma imports. */
export async function replayOf(lemma: Lemma, given: Sources): Promise<Replay> {
  const { file, name } = nameOf(lemma.proves);
  const sources = sourcesFor(lemma, given);
  const digest = createHash("sha256")
    .update(JSON.stringify([...sources]))
    .digest("hex");
  const [lemmas, words] = await importSources(withRoundLimit(sources), digest, [file, WORDS]);
  const call = (lemmas as Record<string, (...args: unknown[]) => unknown>)[name];
  return (args) => {
    try {
      const values = revived(Object.values(args), new Map()) as unknown[];
      return (words as { tryLemma: typeof tryLemma }).tryLemma(() => call?.(...values));
    } catch {
      return null;
    }
  };
}
