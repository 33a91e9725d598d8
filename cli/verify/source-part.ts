/** The part that proves the theorem: a run of `quorate prove`. */
import { counted } from "../../lib/text/format.ts";
import { grouped } from "../common/progress.ts";
import { commandOf, outcome, type Part, resultOf } from "./part.ts";
import { type Variant, variantArguments } from "./variant.ts";

export const THEOREM_PART = "source/kernel";

/** What `prove --json` prints. */
interface Proved {
  readonly verdict: string;
  readonly summary: string;
  readonly theorem: {
    readonly checkedByMachine?: { readonly properties: readonly string[] };
  } | null;
  readonly conditions: number;
  readonly assumed: readonly string[];
  readonly assumedWithHost: readonly string[];
  readonly assumedForProgress: readonly string[];
  readonly notProvedAboutCode: readonly string[];
  readonly trusted: readonly string[];
  readonly refutation: { readonly test: string } | null;
  readonly cases: readonly { title: string; verdict: string; open: readonly string[] }[];
}

/** None for the module of `--kernel`, which need not be a folder that the prover can read. */
export function sourceParts(variant: Variant): readonly Part[] {
  if (variant !== null && "file" in variant) return [];
  const args = ["prove", ...variantArguments(variant)];
  const part: Part = {
    id: THEOREM_PART,
    link: "source",
    claim:
      "Every cluster of this kernel is safe and keeps bounds on progress: see docs/theorem.md.",
    bounds: ["none: any number of servers, terms, entries and messages"],
    assumptions: [],
    details: [commandOf(args)],
    needs: "z3-solver",
    async run({ quorate }) {
      const printed = quorate<Proved>([...args, "--workers", "1", "--json", "--quiet"]);
      const { code, data } = await printed;
      const { verdict, theorem, cases, conditions } = data;
      const result = resultOf(code, verdict === "proved" && theorem !== null);
      const counts = `${counted(cases.length, "case")}, ${grouped(conditions)} conditions.`;
      return outcome(result, `${data.summary} ${counts}`, {
        findings: {
          "Checked by machine from the first state on": theorem?.checkedByMachine?.properties ?? [],
          "Assumed of hosts": data.assumed,
          "Assumed of those that run on host/": data.assumedWithHost,
          "Assumed for progress": data.assumedForProgress,
          "Not proved about this code": data.notProvedAboutCode,
          Trusted: data.trusted,
          "Not proved": cases.flatMap(({ title, open }) => open.map((it) => `${title}: ${it}`)),
        },
        output: data.refutation?.test ?? null,
        figures: { cases: cases.length, conditions },
      });
    },
  };
  return [part];
}
