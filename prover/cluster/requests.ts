/** The cases for `spec/cluster/requests.ts` that are about entries: proposed, new and committed. */

import { keepsTheDisk, onlyAppends, summaryOf } from "../../spec/cluster/overtaking.ts";
import {
  appendsOnce,
  appendsWhatIsNew,
  appendsWhatWasAsked,
  committedTerms,
  compactsAtASnapshot,
  givesCommitted,
  isCommittedAsItIs,
  operating,
  refusing,
  requesting,
  sending,
} from "../../spec/cluster/requests.ts";
import {
  noticeRules,
  outcomeRules,
  rejectionRules,
  requestRules,
} from "../../spec/contract/requests.ts";
import { writeRules } from "../../spec/contract/rules.ts";
import { appliedAfter, latest } from "../../spec/contract/terms.ts";
import { wasReached } from "../../spec/proof/cluster/link.ts";
import {
  committedArePlaces,
  committedIsALog,
  committedTermsGrow,
  logComesFromLeaders,
  termsGrow,
  winnerIsFirst,
} from "../../spec/proof/model/facts.ts";
import { application } from "../../spec/statement/safety.ts";
import { type Sentence, sentence } from "../argument/argument.ts";
import { that } from "../argument/formulas.ts";
import {
  ABOVE,
  assumed,
  BY_INVARIANT,
  BY_STATEMENT,
  BY_STEP,
  hypothesis,
} from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { app, le, type Term, ZERO } from "../smt/terms.ts";
import { recall } from "./facts.ts";
import { linkedLeaderStep } from "./leading.ts";
import type { LinkCase } from "./link.ts";
import { anyEarlierState, anyServer, anyStep } from "./premises.ts";
import { anyCore } from "./states.ts";
import { any, anyEvent, anyInt, anyName, partOf } from "./values.ts";

const anyTruth = (name: string): Term => app(name, "Bool");

const asked: LinkCase = {
  title: "a step does what was asked, or refuses",
  explore(link) {
    const s = anyServer(link);
    const event = anyEvent();
    const { n, step } = anyStep(link, s, event, shapes.role);
    const isRejected = anyTruth("isRejected");
    link.given(that(requestRules, step), BY_STEP);
    link.given(that(outcomeRules, step, isRejected), BY_STEP);
    link.show(that(compactsAtASnapshot, s.state, event, n.state));
    link.show(that(appendsWhatWasAsked, s.state, event, n.state));
    link.show(that(requesting, s.state, event, n.state, isRejected));
    link.show(that(operating, s.state, event, n.state, isRejected));
    const effect = any(shapes.effect, "effect");
    const wasRejected = anyTruth("wasRejected");
    link.given(that(noticeRules, step, effect), BY_STEP);
    link.given(that(rejectionRules, event, wasRejected, effect), BY_STEP);
    link.show(that(refusing, s.state, event, n.state, wasRejected, effect));
    link.show(that(sending, n.state, effect));
  },
};

const EFFECTS = "the effects since a start";

const gives: LinkCase = {
  title: "a state machine gets the committed entries",
  explore(link) {
    const isNatural = (index: Term): Sentence =>
      sentence("the applied index is not negative", le(ZERO, index));
    link.show(isNatural(ZERO), { baseOf: EFFECTS });
    // The core is that of any time after the call that gave `n` and `effect`.
    const n = anyEarlierState(link, anyCore("g"), "n", link.id);
    const effect = any(shapes.effect, "effect");
    const applied = anyInt("applied");
    link.given(that(wasReached, n.core, link.id, n.state), BY_INVARIANT);
    link.given(
      that(application, n.state, applied, effect),
      BY_STATEMENT,
      assumed("order"),
      assumed("snapshots"),
    );
    link.given(isNatural(applied), hypothesis(EFFECTS));
    link.show(isNatural(link.term(appliedAfter, applied, effect)));
    link.show(that(givesCommitted, n.core, effect));
  },
};

const sequence: LinkCase = {
  title: "a log has the committed entries as they are",
  explore(link) {
    const g = anyCore("g");
    recall(link, committedTermsGrow, g);
    recall(link, committedArePlaces, g);
    link.show(that(committedTerms, g));
    const n = anyEarlierState(link, g, "n", link.id);
    recall(link, committedIsALog, g, n.lastTerm);
    link.show(that(isCommittedAsItIs, g, n.state, anyInt("index")));
  },
};

const isNew: LinkCase = {
  title: "a leader's step fills only new places",
  explore(link) {
    const { s, n } = linkedLeaderStep(link);
    const members = link.record(latest, s.state).raw("configuration");
    recall(link, winnerIsFirst, s.inMemory(), link.id, members);
    const endsBefore = le(partOf(s.core, "last", s.term), s.last);
    link.given(link.show(sentence("its term has no entry after its log", endsBefore)), ABOVE);
    recall(link, termsGrow, s.core, s.lastTerm);
    recall(link, committedArePlaces, s.core);
    link.show(that(appendsWhatIsNew, s.core, s.state, n.state));
    const a = anyEarlierState(link, s.core, "a", anyName("earlier"));
    recall(link, logComesFromLeaders, s.core, a.lastTerm);
    link.show(that(appendsOnce, a.state, s.state, n.state));
  },
};

const overtaken: LinkCase = {
  title: "a write that only appends keeps the entries on disk",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), shapes.role);
    const write = any(shapes.effects.persist, "write");
    link.given(that(writeRules, step, write), BY_STEP);
    const when = that(onlyAppends, link.record(summaryOf, s.state), write);
    link.show(that(keepsTheDisk, s.state, n.state), { when });
  },
};

export const REQUEST_CASES: readonly LinkCase[] = [asked, gives, sequence, isNew, overtaken];
