/**
 * Pins the two lemmas that the tactics of `host.ts` follow. Both sides share the premises and goals
 * of the protocol, but each calls its functions for itself. A lemma that skipped one, changed its
 * arguments or allowed a further throw would prove less than the tactics grant.
 */
import { createHash } from "node:crypto";
import { nameOf } from "../argument/formulas.ts";
import { nodesOf, parseModule, type Sources } from "../interpreter/syntax.ts";
import { HOST_LEMMAS } from "../lemmas/host-cases.ts";
import type { Execution } from "../symbolic/execution.ts";
import { refuse } from "../symbolic/values.ts";

/** Digests of their code. Whoever changes a lemma must check that the tactics still follow it. */
const FOLLOWED = { starts: "232e34d239ae546b", takes: "961c100d60be80db" };

/** @throws Unsupported if a lemma has changed, other than in its comments, types or layout. */
export function checkLemmas(run: Execution, sources: Sources): void {
  const shared = HOST_LEMMAS.filter((it) => it.isShared).map((it) => nameOf(it.proves));
  for (const [name, pin] of Object.entries(FOLLOWED)) {
    const { file } = shared.find((it) => it.name === name) ?? refuse(`the lack of ${name}`);
    run.place = file;
    const declarations = nodesOf(parseModule(file, sources.get(file) ?? "")).filter(
      (it) => it.type === "FunctionDeclaration" && it.id?.name === name,
    );
    const code = JSON.stringify(declarations, (key, it) =>
      ["start", "end", "loc"].includes(key) ? undefined : it,
    );
    const digest = createHash("sha256").update(code).digest("hex").slice(0, 16);
    if (digest !== pin)
      refuse(`a change of the lemma ${name}, which prover/induction/ follows (now ${digest}),`);
  }
}
