/** A call that breaks the contract: briefly, and as a test. */
import { isAbsolute } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import type { Effect } from "../../kernel/index.ts";
import type { LemmaCall, Refutation } from "../../prover/raft/prove-case.ts";
import type { PlainState } from "../../spec/properties/calls.ts";

const source = (value: unknown, breakLength: number): string =>
  inspect(value, { depth: null, maxArrayLength: null, breakLength, compact: 10 });
const inLine = (value: unknown): string =>
  source(value, Number.POSITIVE_INFINITY).replaceAll(/\n\s*/g, " ");

function logText({ baseTerm, entries }: PlainState["log"]): string {
  const items = entries.items.map(({ index, term, payload }) => `${index}:${term} ${payload.kind}`);
  return `${[`${entries.start}:${baseTerm} base`, ...items].join(", ")} (index:term)`;
}

/** The fields of `state` that differ from those of `before`. */
function stateLines(state: PlainState, before: Partial<PlainState> = {}): readonly string[] {
  return Object.entries(state)
    .filter(([key, it]) => !isDeepStrictEqual(it, before[key as keyof PlainState]))
    .map(([key, it]) => `  ${key}: ${key === "log" ? logText(state.log) : inLine(it)}`);
}

/** For vitest, in the folder in which the command ran. Null for a lemma. */
export function testOf({ call }: Refutation, folder: string | null): string | null {
  if (call.name === "lemma") return null;
  const path =
    folder === null || isAbsolute(folder) || /^\.\.?\//.test(folder) ? folder : `./${folder}`;
  const module = path === null ? "quorate" : `${path.replace(/\/$/, "")}/index.ts`;
  return [
    'import { expect, test } from "vitest";',
    `import * as kernel from ${JSON.stringify(module)};`,
    'import { judgeCall } from "quorate/spec";',
    "",
    `test("${call.name} keeps the contract", () => {`,
    `  const call = ${source(call, 96).replaceAll("\n", "\n  ")};`,
    "  expect(judgeCall(kernel, call)).toMatchObject({ unmet: [], broken: [] });",
    "});",
  ].join("\n");
}

function lemmaLines({ lemma, args }: LemmaCall): readonly string[] {
  return [
    `The lemma ${lemma.name} of ${lemma.file}, with these arguments:`,
    ...Object.entries(args).map(
      ([name, it]) => `  ${name}: ${source(it, 96).replaceAll("\n", "\n  ")}`,
    ),
    "",
    "Node ran this call. The arguments meet its premises, but need not be reachable.",
  ];
}

export function refutationLines(refutation: Refutation, folder: string | null): readonly string[] {
  const { call, result } = refutation;
  if (call.name === "lemma") return lemmaLines(call);
  const asTest = ["As a test:", "", testOf(refutation, folder) as string, ""];
  if (call.name !== "step")
    return [...asTest, `Node ran this call of ${call.name}. It gave ${inLine(result)}`];
  const after = result as { state: PlainState; effects: readonly Effect[] } | undefined;
  return [
    ...asTest,
    `Server ${call.config.id} in this state:`,
    ...stateLines(call.state),
    "gets this event:",
    `  ${inLine(call.event)}`,
    ...(call.watch ? ["The clauses of progress watch:", `  ${inLine(call.watch)}`] : []),
    ...(after ? ["It changes:", ...stateLines(after.state, call.state)] : []),
    ...(after ? ["Its effects:", ...after.effects.map((it) => `  ${inLine(it)}`)] : []),
    "",
    "Node ran this step on the kernel. The state meets the invariant, but need not be reachable.",
  ];
}
