/** The lemma of `spec/cluster/members.ts`. Each step has only the premises that it names. */
import { isLinked } from "../../spec/cluster/link.ts";
import {
  areInRange,
  beginsRight,
  changesAreListed,
  isInForce,
  lastIsInForce,
  latestIsInForce,
  noChangeBetween,
  votersFollowChanges,
} from "../../spec/cluster/members.ts";
import { invariant } from "../../spec/contract/invariant.ts";
import { by, type Formula, type Premise } from "../argument/argument.ts";
import { nameOf, that } from "../argument/formulas.ts";
import { ABOVE, BEFORE, proved } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import type { LinkCase } from "./link.ts";
import { Server } from "./premises.ts";
import { anyCore } from "./states.ts";
import { any, anyInt } from "./values.ts";

export const membersCase: LinkCase = {
  title: "the listed configurations are in force",
  explore(link) {
    const server = new Server(link, anyCore("g"), any(shapes.state, "s"));
    const { core: g, state: s } = server;
    const k = anyInt("k");
    const i = anyInt("i");
    const known = [
      that(invariant, link.config, s, server.past),
      that(isLinked, g, s),
      that(votersFollowChanges, g, server.lastTerm),
    ].map((it) => link.evaluate(it));
    const clauses = (...labels: string[]): readonly Premise[] =>
      known
        .map((it) => ({ ...it, clauses: it.clauses.filter(([label]) => labels.includes(label)) }))
        .filter((it) => it.clauses.length > 0)
        .map((it) => by(it, BEFORE));
    const step = (goal: Formula, ...from: Premise[]): Premise => {
      link.show(goal, { from, inParts: goal.name });
      return by(link.evaluate(goal), ABOVE);
    };
    for (const { claim } of clauses("commitIsInLog", "configurationsBegin", "length"))
      link.given(claim, BEFORE);
    const inRange = step(that(areInRange, s), ...clauses("configurationsAreInLog"));
    const listed = step(
      that(changesAreListed, g, s),
      ...clauses("entries", "configurationsAreComplete"),
    );
    const begins = step(
      that(beginsRight, g, s, k),
      ...clauses("entries", "baseVoters", "configurationsAreInLog", "changes"),
    );
    const stays = step(
      that(noChangeBetween, g, s, k, i),
      listed,
      inRange,
      ...clauses("configurationsAscend"),
    );
    step(that(isInForce, g, s, k, i), stays, begins, inRange, ...clauses("others"));
    // Since `k` and `i` are arbitrary, that holds for all of them.
    const everywhere = by(that(lastIsInForce, g, s), proved("", nameOf(isInForce)));
    step(that(latestIsInForce, g, s), everywhere, inRange);
  },
};
