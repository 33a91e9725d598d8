/**
 * Which facts the costly conditions need, as `npm run shortcuts` has found. They are tried first,
 * and save most of the solver's time. Hiding a fact cannot prove anything false.
 */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Condition, Fact } from "./symbolic/execution.ts";

export const SHORTCUTS = new URL(
  "prover/shortcuts.json",
  import.meta.resolve("quorate/package.json"),
);

/** Of one case. Each value is a list of `kindOf` facts, with spaces between. */
export interface Shortcuts {
  /** All that the case had. So a fact of changed code is known to be new, and is not hidden. */
  readonly facts: string;
  /** By `nameOf` a condition. */
  readonly needs: Readonly<Record<string, string>>;
}

const innermost = (calls: readonly string[]): string => calls.filter(Boolean).slice(-3).join(" ");

export function kindOf({ label, calls }: Fact): string {
  const text = label === calls.join(" ") ? innermost(calls) : `${label} ${innermost(calls)}`;
  return hash("sha256", text, "base64url").slice(0, 3);
}

export function nameOf({ label, calls }: Condition): string {
  return `${label.replace(/^(\S+\.ts):\d+/, "$1")} ${innermost(calls.split(" "))}`.trim();
}

let known: ReadonlyMap<string, Shortcuts> | undefined;

/** The facts to try first for a condition of the case with this title, if any are known. */
export function shortcutOf(title: string, condition: Condition): ((it: Fact) => boolean) | null {
  known ??= new Map(Object.entries(JSON.parse(readFileSync(SHORTCUTS, "utf8"))));
  const { facts = "", needs = {} } = known.get(title) ?? {};
  if (!Object.hasOwn(needs, nameOf(condition))) return null;
  const needed = needs[nameOf(condition)]?.split(" ");
  const hidden = new Set(facts.split(" ").filter((it) => !needed?.includes(it)));
  return (fact) => !hidden.has(kindOf(fact));
}
