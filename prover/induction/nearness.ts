/**
 * The tactics for voters. They grant only `QUORUM_FACTS`, which are proved by counting, and the
 * definition of `hasVoter`.
 */
import { keepsItsVoters } from "../../spec/statement/notices.ts";
import { sentence } from "../argument/argument.ts";
import { that } from "../argument/formulas.ts";
import { DEFINITION, proved } from "../argument/grounds.ts";
import { isInNear, QUORUM_FACTS, QUORUMS, type Use } from "../cluster/quorums.ts";
import { configuration } from "../raft/shapes.ts";
import type { Term } from "../smt/terms.ts";
import type { Value } from "../symbolic/values.ts";
import type { Exports, Reasoning } from "./reasoning.ts";

export function nearnessTactics(reasoning: Reasoning): Exports {
  const { kinds, link, run } = reasoning;
  const grant = (name: string, fact: Term): void => reasoning.grant(sentence(name, fact), proved());
  const pairOf = (args: Value[]): [Term, Term] => kinds.termsOf("Int Int", args) as [Term, Term];
  const useOf = (config: Value, has: Value): Use => {
    const voters = kinds.termOf("Int", config);
    const isMember = kinds.total(["Name", "Bool"], has) as (name: Value) => Term;
    return { voters, isMember, holds: link.quorums.isQuorum(voters, isMember) };
  };
  return {
    isNear: (...args) => isInNear(...pairOf(args)),
    isQuorumOf: (config, has) => useOf(config, has).holds,
    byNearness: reasoning.tactic((...args) =>
      grant(QUORUMS.nearness, QUORUM_FACTS.nearness(...pairOf(args))),
    ),
    byVoters: reasoning.tactic((members, id) => {
      reasoning.show(sentence("byVoters needs a configuration", configuration.fits(members)));
      reasoning.grant(that(keepsItsVoters, members, kinds.cast("Name", id)), DEFINITION);
    }),
    inBoth: reasoning.tactic((c, p, d, q) => {
      const id = run.fresh("Str", "in both");
      grant(QUORUMS.share, QUORUM_FACTS.share(useOf(c, p), useOf(d, q), id));
      return id;
    }),
  };
}
