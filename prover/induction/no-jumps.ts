/**
 * Whatever the contract says, it must let no term or index jump in a step. This obligation derives
 * the formulas of `spec/statement/numbers.ts` from the goals of the cases of `step`. The cases of
 * the kernel's other functions show those formulas themselves.
 */
import {
  isSmallEffect,
  isSmallEvent,
  isSmallState,
  mostAfter,
} from "../../spec/statement/numbers.ts";
import { by, named } from "../argument/argument.ts";
import { that } from "../argument/formulas.ts";
import { BY_STEP, DEFINITION } from "../argument/grounds.ts";
import { anyEvent } from "../cluster/values.ts";
import { STEP } from "../raft/calls.ts";
import * as shapes from "../raft/shapes.ts";
import { Subject } from "../raft/subject.ts";
import { app, forgetTerms } from "../smt/terms.ts";
import { rec } from "../symbolic/values.ts";
import type { Obligation } from "./rule.ts";

export const NO_JUMPS: Obligation = {
  title: "no term or index jumps",
  explore(sources, run) {
    forgetTerms();
    const subject = new Subject(run, sources);
    const { config, past } = subject;
    const s = named("s", shapes.state.any("s", []));
    const n = named("n", shapes.state.any("n", []));
    const event = anyEvent();
    const step = named("step", rec({ config, s, event, n, past }));
    const most = app("most", "Int");
    const after = subject.value("assumption", that(mostAfter, most, event)).value;

    for (const it of STEP.premises(config, s, event, past)) subject.given(it.claim, ...it.grounds);
    for (const goal of [...STEP.goals(step), STEP.ofValues(step)]) subject.given(goal, BY_STEP);
    subject.given(that(isSmallState, most, s), DEFINITION);
    subject.given(that(isSmallEvent, most, event), DEFINITION);
    subject.show(that(isSmallState, after, n));

    for (const [kind, shape] of Object.entries(shapes.effects)) {
      const effect = named(kind, shape.any(kind, []));
      const goals =
        kind === "persist"
          ? [STEP.ofWrite(step, effect)]
          : [...STEP.ofEffect(step, effect), STEP.valuesOfEffect(step, effect)];
      const from = goals.map((it) => by(it, BY_STEP));
      subject.show(that(isSmallEffect, after, effect), { from });
    }
    return subject.lines;
  },
};
