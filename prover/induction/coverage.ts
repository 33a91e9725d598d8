/**
 * The rule grants the contract for all arguments, but the kernel's cases each prove it for some:
 * one role, one kind of event, one side of a split. This obligation shows that none is left out.
 */
import { sentence } from "../argument/argument.ts";
import { eventShapes } from "../cluster/values.ts";
import type { Case, Inputs } from "../raft/cases.ts";
import * as shapes from "../raft/shapes.ts";
import { Subject } from "../raft/subject.ts";
import { forgetTerms, or } from "../smt/terms.ts";
import type { Obligation } from "./rule.ts";

export const coverageOf = (cases: readonly Case[]): Obligation => ({
  title: "the kernel's cases cover all inputs",
  explore(sources, run) {
    forgetTerms();
    const subject = new Subject(run, sources);
    const showCovered = (what: string, inputs: Inputs): void => {
      const isCovered = or(...cases.flatMap(({ covers }) => covers?.(subject, inputs) ?? []));
      subject.show(sentence(`some case has ${what}`, isCovered));
    };
    const s = shapes.state.any("s", []);
    for (const [kind, shape] of eventShapes())
      showCovered(`each ${kind}`, { call: "step", s, event: shape.any(kind, []) });
    showCovered("each disk", { call: "recover", disk: shapes.durable.any("disk", []) });
    return subject.lines;
  },
});
