/**
 * The sources that say what the theorem means: its statement, the words in it, and which events and
 * messages the link takes for possible. No condition can show these right. So each is pinned to a
 * digest of its code, and whoever changes it must read `spec/cluster/README.md` again.
 */
import { createHash } from "node:crypto";
import { parseModule, type Sources } from "../interpreter/syntax.ts";
import type { CaseResult } from "../raft/prove-case.ts";

const PINNED: Readonly<Record<string, string>> = {
  "spec/contract/terms.ts": "f80d3540ca78427b",
  "spec/cluster/history.ts": "1bbf3cdfff259506",
  "spec/cluster/link.ts": "a77a6dab7a4a6909",
  "spec/cluster/members.ts": "87f35e0a249231e5",
  "spec/cluster/messages.ts": "326e286650116620",
  "spec/cluster/moves.ts": "ae63307ea3f0643f",
  "spec/cluster/reads.ts": "b4d253510597d329",
  "spec/cluster/requests.ts": "3e6b2bc5191b0d8f",
  "spec/cluster/theorem.ts": "b2da885f66e5e685",
};

/** Comments, types and layout do not count. */
function digestOf(file: string, text: string): string {
  const isPlace = (key: string): boolean => ["start", "end", "loc"].includes(key);
  const code = JSON.stringify(parseModule(file, text), (key, it) =>
    isPlace(key) ? undefined : it,
  );
  return createHash("sha256").update(code).digest("hex").slice(0, 16);
}

/** The first of these sources that has changed, or null. */
export function changedSource(sources: Sources): CaseResult["refusal"] {
  for (const [file, digest] of Object.entries(PINNED)) {
    const found = digestOf(file, sources.get(file) ?? "");
    if (found === digest) continue;
    const advice = `if the induction still holds, pin ${found} in prover/cluster/pinned.ts`;
    return { place: file, reason: `this trusted text has changed: ${advice}` };
  }
  return null;
}
