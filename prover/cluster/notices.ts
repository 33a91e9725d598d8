/** The cases for `spec/cluster/requests.ts` about notices: who leads, and who is removed. */
import {
  hasTheFounders,
  hearsRightly,
  isInformed,
  listsEveryMember,
  sendsRightly,
} from "../../spec/cluster/history.ts";
import { knowsALeader, namesALeader, removing } from "../../spec/cluster/requests.ts";
import { effectRules } from "../../spec/contract/effects.ts";
import { noticeRules, requestRules } from "../../spec/contract/requests.ts";
import { bootstrapped, holds } from "../../spec/contract/storage.ts";
import { wasReached } from "../../spec/proof/cluster/link.ts";
import { by, named, type Premise } from "../argument/argument.ts";
import { nameOf, that } from "../argument/formulas.ts";
import {
  ABOVE,
  assumed,
  BEFORE,
  BY_INVARIANT,
  BY_STEP,
  earlier,
  proved,
  RUN,
} from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { app } from "../smt/terms.ts";
import { type Rec, rec, type Value } from "../symbolic/values.ts";
import { anyLaterCore } from "./growth.ts";
import type { LinkCase } from "./link.ts";
import { anyEarlierState, anyServer, anyStart, anyStep } from "./premises.ts";
import { anyCore } from "./states.ts";
import { any, anyEvent, anyInt, anyName, eventShapes, sendings, termOf } from "./values.ts";

export function anySeat(): Rec {
  const isFoundingVoter = app("seat.isFoundingVoter", "Bool");
  return named(
    "seat",
    rec({ id: anyName("seat.id"), index: anyInt("seat.index"), isFoundingVoter }),
  );
}

const starts: LinkCase = {
  title: "a server starts with the right members, and no leader",
  explore(link) {
    const g = anyCore("g");
    const seat = anySeat();
    const disk = any(shapes.durable, "disk");
    const members = any(shapes.configuration, "members");
    const { n } = anyStart(link, g, disk);
    const goal = that(isInformed, g, seat, n.state);
    link.show(goal, {
      from: [
        by(that(bootstrapped, members, disk), proved()),
        by(that(hasTheFounders, seat, members), assumed("founders")),
      ],
      baseOf: RUN,
    });
    const s = anyEarlierState(link, g, "s", link.id);
    link.given(that(holds, disk, s.state), BY_INVARIANT, assumed("writes"));
    link.given(that(isInformed, g, seat, s.state), BEFORE);
    link.show(goal);
  },
};

const stays: LinkCase = {
  title: "what is true of leaders and members stays true",
  explore(link) {
    const { core: g, state: s } = anyServer(link);
    const h = anyLaterCore(link, g);
    const seat = anySeat();
    link.given(that(isInformed, g, seat, s), BEFORE);
    link.show(that(isInformed, h, seat, s));
    link.show(that(knowsALeader, h, s));
    for (const [kind, shape] of eventShapes()) {
      const event = any(shape, "event");
      link.show(that(hearsRightly, h, seat, event), {
        when: that(hearsRightly, g, seat, event),
        inParts: kind,
      });
    }
  },
};

const lists: LinkCase = {
  title: "a committed configuration lists every member",
  explore(link) {
    const { core: g, state: s } = anyServer(link);
    const seat = anySeat();
    link.given(that(isInformed, g, seat, s), BEFORE);
    link.given(that(wasReached, g, link.id, s), BY_INVARIANT);
    link.show(that(listsEveryMember, g, seat, s, anyInt("index")));
  },
};

const tells: LinkCase = {
  title: "a step names only true leaders and removals",
  explore(link) {
    const { id } = link;
    const s = anyServer(link);
    const event = anyEvent();
    const { n, step } = anyStep(link, s, event, shapes.role);
    const seat = anySeat();
    // The core at any time after the step. What was true before the step still is.
    const h = anyCore("h");
    const wasSent = earlier(nameOf(sendsRightly));
    link.given(that(isInformed, h, seat, s.state), BEFORE, proved(stays.title));
    link.given(
      that(hearsRightly, h, seat, event),
      wasSent,
      proved(stays.title),
      assumed("messages"),
    );
    link.given(that(wasReached, h, id, n.state), BY_INVARIANT);
    const response = any(shapes.messages["pre-vote-response"], "out");
    for (const index of [n.base, termOf(response.raw("removedAt"))])
      link.given(that(listsEveryMember, h, seat, s.state, index), proved());
    link.given(that(requestRules, step), BY_STEP);
    link.given(link.show(that(isInformed, h, seat, n.state)), ABOVE);
    const allowing = (effect: Value): readonly Premise[] =>
      [effectRules, noticeRules].map((it) => by(that(it, step, effect), BY_STEP));
    for (const [kind, effect] of sendings())
      link.show(that(sendsRightly, h, seat, effect), {
        from: allowing(effect),
        inParts: `tells by ${kind}`,
      });
    const reject = any(shapes.effects.reject, "effect");
    link.show(that(namesALeader, h, s.state, n.state, reject), { from: allowing(reject) });
    const removed = any(shapes.effects.removed, "effect");
    link.show(that(removing, h, seat, id, s.state, removed), { from: allowing(removed) });
  },
};

export const NOTICE_CASES: readonly LinkCase[] = [starts, stays, lists, tells];
