/** The premises for a step that ends as a leader, which is the only event that extends a log. */
import { isLinked } from "../../spec/proof/cluster/link.ts";
import { coreAt } from "../../spec/proof/cluster/moves.ts";
import { restated, that } from "../argument/formulas.ts";
import { BY_EVENTS, BY_INVARIANT } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { rec } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyServer, anyStep, Server } from "./premises.ts";
import { anyEvent } from "./values.ts";

interface Leading {
  readonly s: Server;
  /** With the logs after the step. */
  readonly n: Server;
}

export function linkedLeaderStep(link: Link): Leading {
  const s = anyServer(link);
  const { state, last, commit } = anyStep(link, s, anyEvent(), shapes.roles.leader).n;
  s.givenKnown(s.term);
  s.givenInForce();
  link.given(restated(coreAt), BY_EVENTS);
  const core = link.record(coreAt, s.core, s.state, state, rec({ last, commit }));
  link.given(that(isLinked, core, state), BY_INVARIANT);
  return { s, n: new Server(link, core, state) };
}
