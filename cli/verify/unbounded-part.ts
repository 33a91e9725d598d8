/** The part that finds an inductive invariant in one process, and verifies it in another. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { counted } from "../../lib/text/format.ts";
import type { Scope } from "../../model-checker/raft/catalog/scopes.ts";
import type { UnboundedResult } from "../../model-checker/raft/check/check-unbounded.ts";
import { lifted } from "../../model-checker/raft/check/unbounded-cluster.ts";
import { titleOf, titlesOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import { sha256 } from "../common/package-files.ts";
import { grouped } from "../common/progress.ts";
import { CONFORMANCE } from "./links.ts";
import { commandOf, outcome, type Part, resultOf } from "./part.ts";
import { clockAssumptions, scopeBounds } from "./scope-parts.ts";
import { type Variant, variantArguments } from "./variant.ts";

const HELD_SENDS = "A reply that waits for a write may leave whenever the disk holds that write.";

export function unboundedPart(scope: Scope, variant: Variant, conforms: boolean): Part {
  const { name, bounds } = scope;
  const check = [
    "check",
    name,
    conforms ? "--conform" : "--no-conform",
    ...variantArguments(variant),
  ];
  const search = (file: string) => [...check, "--unbounded", "--certificate", file];
  const verify = (file: string) => [...check, "--verify-certificate", file];
  const faults = bounds.crashes > 0 ? "duplicates, losses and crashes" : "duplicates and losses";
  const conformance = conforms ? "Raft.tla permits every step." : "Conformance is not checked.";
  const fileName = `certificate-${name}.json`;
  return {
    id: `unbounded/${name}`,
    link: "unbounded",
    claim: `Every safety property holds for any number of messages, ${faults}. ${conformance}`,
    bounds: scopeBounds(scope, lifted(bounds)),
    assumptions: [
      ...clockAssumptions(scope),
      ...(conforms ? [CONFORMANCE] : []),
      ...(bounds.storage !== "synchronous" ? [HELD_SENDS] : []),
    ],
    details: [search(fileName), verify(fileName)].map(commandOf),
    async run({ quorate, folder }) {
      const [file, trace] = [join(folder, fileName), join(folder, `unbounded-${name}.trace`)];
      for (const old of [file, trace]) rmSync(old, { force: true });
      const json = ["--json", "--quiet"];
      const found = await quorate<UnboundedResult>([...search(file), "--trace", trace, ...json]);
      const { verdict, unreached, witnesses, boxes } = found.data;
      const searched = resultOf(found.code, verdict === "verified" && unreached.length === 0);
      if (searched !== "passed") {
        const output = existsSync(trace) ? readFileSync(trace, "utf8") : null;
        return outcome(searched, problemOf(found.data), { output });
      }
      const { code, data } = await quorate<CertificateResult>([...verify(file), ...json]);
      const invariant = `an inductive invariant of ${grouped(boxes)} abstract states`;
      const summary =
        data.verdict === "accepted"
          ? `The verifier accepts ${invariant}.`
          : `The verifier does not accept ${invariant}: ${data.reason ?? data.stoppedBy}.`;
      return outcome(resultOf(code, data.verdict === "accepted"), summary, {
        findings: { "Reached by concrete runs": witnesses },
        figures: { boxes, certificate: fileName, certificateSha256: sha256(readFileSync(file)) },
      });
    },
  };
}

function problemOf({ trace, alarm, stoppedBy, unreached }: UnboundedResult): string {
  if (trace !== null) {
    return `Violated: ${titleOf(trace.property)}, by ${counted(trace.schedule.length, "action")}.`;
  }
  if (alarm !== null)
    return `The abstraction violates ${titleOf(alarm)}, but no concrete run was found.`;
  if (stoppedBy !== null) return `Met a limit (${stoppedBy}): nothing is decided.`;
  return `No violation, but no run was found for: ${titlesOf(unreached)}.`;
}
