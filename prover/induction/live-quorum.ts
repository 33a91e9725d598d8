/** `spec/statement/progress/live-quorum.ts` for the rule of induction. */
import type { Run } from "../../spec/statement/progress/live-quorum.ts";
import { sentence } from "../argument/argument.ts";
import { assumed, BY_STEP } from "../argument/grounds.ts";
import { listOf, recordOf } from "../cluster/values.ts";
import { RECIPIENTS } from "../raft/calls.ts";
import { and, eq, not, str, type Term, within, ZERO } from "../smt/terms.ts";
import { names } from "../symbolic/shapes.ts";
import { rec, type Value } from "../symbolic/values.ts";
import { aroundKernel, CLUSTER_STATEMENT } from "./cluster.ts";
import { Kernel } from "./kernel.ts";
import { call, type Kind } from "./kinds.ts";
import type { Exports, Reasoning } from "./reasoning.ts";
import { CLUSTER, FOUNDING, OF_EVENTS } from "./signature.ts";
import type { Statement } from "./statement.ts";

/** Grants what `judgeRecipients` in `raft/cases.ts` shows, for any server `id`. */
function recipientTactics(reasoning: Reasoning, kernel: Kernel): Exports {
  const { kinds, link } = reasoning;

  function byRecipients([model, config, s, event, chosen, id]: Value[]): void {
    // This demands the premises of the kernel's cases.
    call(kernel.tactics["byStep"], model, config, s, event, chosen, str(""));
    reasoning.show(RECIPIENTS.invariant(s, id));
    const result = recordOf(kernel.functions.step(config, s, event));
    const [n, { length, at }] = [result.raw("state"), listOf(result.raw("effects"))];
    reasoning.grant(RECIPIENTS.ofReceiver(rec({ config, s, event, n })), BY_STEP);
    reasoning.grant(RECIPIENTS.invariant(n, id), BY_STEP);
    const position = chosen as Term;
    const isWrite = eq(link.field(at(position), "kind"), str("persist"));
    link.where(sentence("it is no write", and(within(ZERO, position, length), not(isWrite))), () =>
      reasoning.grant(RECIPIENTS.ofEffect(n, id, at(position)), BY_STEP),
    );
  }

  const takes = "Model Config State Event Int Name";
  return { byRecipients: reasoning.tactic((...args) => byRecipients(kinds.castAll(takes, args))) };
}

const RUN: Record<keyof Run, Kind> = { cluster: CLUSTER, live: "Names" };

export const LIVE_QUORUM_STATEMENT: Statement = {
  noun: "run",
  file: "spec/statement/progress/live-quorum.ts",
  reads: /^spec\/proof\/progress\/(same-cluster|live-quorum\/(?!tactics))/,
  surroundings(reasoning) {
    reasoning.kinds.addShape("Names", names);
    const kernel = new Kernel(reasoning);
    const around = aroundKernel(reasoning, kernel);
    const tactics = {
      "spec/proof/progress/live-quorum/tactics.ts": recipientTactics(reasoning, kernel),
    };
    return { ...around, models: { ...around.models, ...tactics } };
  },
  state: RUN,
  first: {
    name: "firstRun",
    takes: { founding: FOUNDING, live: "Names" },
    assumes: { name: "startsApart", ground: assumed("newcomers") },
  },
  events: OF_EVENTS,
  properties: "Config State Members Name Name",
  proof: "spec/proof/progress/live-quorum/index.ts",
  lemmas: [
    "committedTermGrows",
    "sameLogsPutNoChangeAhead",
    "stepPutsNoChangeAhead",
    "newcomerFactsStayTrue",
    "stepBeginsRight",
    "stepKnowsOnlyByChange",
    "stepSendsAfterAChange",
    "stepPutsNoNewcomerAhead",
    "restartKeepsNewcomerFacts",
    "firstStartHasNewcomerFacts",
    "voterSinceLastCommitCampaigns",
    "knowsTheLastCommit",
  ],
  inner: CLUSTER_STATEMENT,
  innerTactics: "spec/proof/system/inner.ts",
};
