/**
 * Earlier releases proved three modules of TLA+ as cases of the proof. So `--case` with a module's
 * name still gives its verdict, by handing over to `quorate tla prove`.
 */
import { join } from "node:path";
import { type CaseResult, emptyResult } from "../../prover/raft/prove-case.ts";
import type { ProgressHandle, Session } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { ROOT } from "../common/package-files.ts";
import { runProof } from "../tla/run-proof.ts";

/** Into how many cases each module was divided. Their titles still select it. */
const PARTS = { RaftHosts: 4, RaftCore: 4, RaftReads: 1 } as const;

export type ModuleName = keyof typeof PARTS;

/** The modules of which a former title contains one of these words. */
export function modulesNamedBy(words: readonly string[]): readonly ModuleName[] {
  return (Object.keys(PARTS) as ModuleName[]).filter((name) => {
    const length = PARTS[name];
    const titles = Array.from({ length }, (_, at) => `${name}.tla, part ${at + 1} of ${length}`);
    return words.some((word) => titles.some((title) => title.includes(word)));
  });
}

export const commandFor = (name: ModuleName): string => `quorate tla prove tla/${name}.tla`;

export interface ModuleRun extends Session {
  readonly steps: number | undefined;
  readonly maxSeconds: number | undefined;
}

export async function proveModule(
  name: ModuleName,
  { steps, ...run }: ModuleRun,
  progress: ProgressHandle,
): Promise<CaseResult & { readonly link: ModuleName; readonly solver: string }> {
  progress.tell(`The theorem does not rest on ${name}.tla. Running: ${commandFor(name)}`);
  const { exitCode, verdict, data } = await runProof({
    ...run,
    withProgress: (work) => work(progress),
    module: join(ROOT, "tla", `${name}.tla`),
    invariants: [],
    init: undefined,
    next: undefined,
    lemmas: undefined,
    stepProperties: undefined,
    assume: undefined,
    libraries: [],
    solver: "package",
    steps: steps ?? null,
    saveHints: false,
    search: false,
    verbose: false,
  });
  const { count, solver } = data() as { readonly count: number; readonly solver: string };
  const isProved = exitCode === EXIT.ok;
  return {
    ...emptyResult(`${name}.tla`),
    link: name,
    solver,
    verdict: isProved ? "proved" : "unknown",
    conditions: count,
    open: isProved ? [] : [verdict],
  };
}
