/** The lemma of `spec/cluster/members.ts`. Each of its steps has only the facts that it names. */
import * as shapes from "../raft/shapes.ts";
import { and, type Term } from "../smt/terms.ts";
import type { Value } from "../symbolic/values.ts";
import { anyInt, type LinkCase, Server } from "./stage.ts";
import { anyCore } from "./states.ts";

export const membersCase: LinkCase = {
  title: "the listed configurations are in force",
  explore(link) {
    const server = new Server(link, anyCore("g"), shapes.state.any("s", []));
    const [{ core: g, state: s }, k, i] = [server, anyInt("k"), anyInt("i")];
    const known = new Map([
      ...link.clauses("assumption", "invariant.invariant", link.config, s, server.past),
      ...link.clauses("assumption", "cluster/link.isLinked", g, s),
      ...link.clauses("assumption", "cluster/members.votersFollowChanges", g, server.lastTerm),
    ]);
    const facts = (names: string): Term =>
      and(...names.split(" ").flatMap((it) => known.get(it) ?? []));
    const show = (name: string, args: readonly Value[], using: string): void => {
      link.show(name, link.goal(`cluster/members.${name}`, ...args), facts(using));
      known.set(name, link.holds(`cluster/members.${name}`, ...args));
    };
    link.run.assume(facts("commitIsInLog configurationsBegin length"));
    show("areInRange", [s], "configurationsAreInLog");
    show("changesAreListed", [g, s], "entries configurationsAreComplete");
    show("beginsRight", [g, s, k], "entries baseVoters configurationsAreInLog changes");
    show("noChangeBetween", [g, s, k, i], "changesAreListed areInRange configurationsAscend");
    show("isInForce", [g, s, k, i], "noChangeBetween beginsRight areInRange others");
    // Since `k` and `i` are arbitrary, that holds for all of them.
    known.set("everywhere", link.holds("cluster/members.lastIsInForce", g, s));
    show("latestIsInForce", [g, s], "everywhere areInRange");
  },
};
