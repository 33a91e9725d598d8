/** The premises for a step that ends as a leader, which is the only event that extends a log. */
import { isLinked } from "../../spec/cluster/link.ts";
import { appendedAt, coreAt } from "../../spec/cluster/moves.ts";
import { restated, that } from "../argument/formulas.ts";
import { BY_EVENTS, BY_INVARIANT } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { add, ONE } from "../smt/terms.ts";
import { type Callable, rec, type Value } from "../symbolic/values.ts";
import { recallServer } from "./hints.ts";
import type { Link } from "./link.ts";
import { anyServer, anyStep, Server } from "./premises.ts";
import type { Cluster } from "./states.ts";
import { anyEvent, partOf } from "./values.ts";

export interface Leading {
  readonly link: Link;
  readonly s: Server;
  /** With the logs after the step. */
  readonly n: Server;
  readonly now: Cluster;
}

export function linkedLeaderStep(link: Link): Leading {
  const s = anyServer(link);
  const { state, last, commit, base } = anyStep(link, s, anyEvent(), shapes.roles.leader).n;
  const now = s.inMemory("g");
  recallServer(link, now, s, [commit, add(s.last, ONE), base]);
  s.givenInForce();
  link.given(restated(coreAt), BY_EVENTS);
  const core = link.record(coreAt, s.core, s.state, state, rec({ last, commit }));
  link.given(that(isLinked, core, state), BY_INVARIANT);
  return { link, s, n: new Server(link, core, state), now };
}

/** The arguments of `Elect`: the voters, and the first entry. */
export function electionOf({ link, s, n }: Leading): Value[] {
  const haveVoted: Callable = (id) => partOf(s.core, "voted", id, s.term, link.id);
  const first = link.record(appendedAt, s.core, s.state, n.state, add(s.last, ONE));
  return [haveVoted, first.raw("value")];
}
