/**
 * Reachability properties of membership changes. Thesis §4.1, §4.2, §4.3. Each is required if
 * `changes` allows a change of that kind.
 */
import {
  baseIndex,
  type Configuration,
  configurationOf,
  entriesBetween,
  isJoint,
  isMember,
  isVoter,
  lastIndex,
  latestConfiguration,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { committedBy } from "./logs.ts";
import type { KernelStep, Needs, Sometimes } from "./property.ts";
import { isIgnored, received, sends, sometimesStep } from "./steps.ts";

function leads({ role }: State): boolean {
  return role.kind === "leader";
}

/** The configurations that a step newly knows to be committed. */
function committed(step: KernelStep): readonly Configuration[] {
  return committedBy(step).flatMap(({ payload }) =>
    payload.kind === "configuration" ? [payload.configuration] : [],
  );
}

function appended({ before, after }: KernelStep): readonly Configuration[] {
  // A deposed leader may cut its log, or replace it by a snapshot.
  const [known, last] = [
    Math.max(lastIndex(before.log), baseIndex(after.log)),
    lastIndex(after.log),
  ];
  const entries = known < last ? entriesBetween(after.log, known + 1, last) : [];
  return entries.flatMap(({ payload }) =>
    payload.kind === "configuration" ? [payload.configuration] : [],
  );
}

function refused({ effects }: KernelStep, reason: string): boolean {
  return effects.some(
    (effect) =>
      effect.kind === "reject" &&
      effect.request === "propose-configuration" &&
      effect.reason === reason,
  );
}

/** Two servers suffice: the others may be on their way in or out. */
const change: Needs = { servers: 2, changes: 1, log: 4, messages: 3 };
const voters: Needs = { ...change, changeThat: "changes voters" };

export const membershipSometimes: readonly Sometimes[] = [
  sometimesStep("joint configuration committed", "C_old,new is committed (§4.3).", voters, (s) =>
    committed(s).some(isJoint),
  ),
  sometimesStep("members changed", "C_new is committed (§4.3).", voters, (s) =>
    committed(s).some((it) => !isJoint(it)),
  ),
  sometimesStep(
    "inherited change finished",
    "A leader leaves a joint configuration that an earlier one began (§4.3).",
    { ...voters, terms: 2, log: 5 },
    (s) =>
      leads(s.before) &&
      isJoint(configurationOf(s.before)) &&
      isInherited(s.before) &&
      appended(s).some((it) => !isJoint(it)),
  ),
  sometimesStep(
    "change rolled back",
    "A configuration in force is truncated, and the one before it is in force again (§4.1).",
    { ...voters, servers: 3, terms: 2, messages: 4 },
    ({ before, after }) => latestConfiguration(after).index < latestConfiguration(before).index,
  ),
  sometimesStep(
    "change refused before a commit in the term",
    "A leader that has not committed in its term is asked for a change (Ongaro, 2015).",
    change,
    (s) => refused(s, "not-ready"),
  ),
  sometimesStep(
    "change refused while another is open",
    "A second change has to wait for the first (§4.1).",
    { ...voters, changes: 2 },
    (s) => refused(s, "change-in-progress"),
  ),
  sometimesStep(
    "second change begun",
    "A leader begins a change after another one has ended (§4.1).",
    { ...voters, changes: 2, log: 6 },
    (s) =>
      s.event.kind === "propose-configuration" &&
      appended(s).length > 0 &&
      latestConfiguration(s.before).index > 0,
  ),
  sometimesStep(
    "elected by two majorities",
    "A candidate wins while the configuration in force is joint (§4.3).",
    { ...voters, terms: 2 },
    (s) => !leads(s.before) && leads(s.after) && isJoint(configurationOf(s.before)),
  ),
  sometimesStep(
    "vote for a stranger",
    "A server votes for a candidate that is no member by its own log (§4.2.1).",
    { ...voters, changeThat: "adds", terms: 2, log: 5 },
    (s) => grants(s) && isFromNonMember(s),
  ),
  sometimesStep(
    "vote of a server that is no voter",
    "A server that is no voter by its own log votes, for the candidate's may be ahead (§4.2.1).",
    { ...voters, changeThat: "adds", terms: 2, log: 5 },
    (s) => grants(s) && !isVoter(configurationOf(s.before), s.config.id),
  ),
  sometimesStep(
    "removed leader hands over",
    "A leader commits its own removal, and hands over (§3.10, §4.2.2).",
    { ...voters, changeThat: "removes" },
    (s) =>
      leads(s.after) &&
      sends(s).some(({ message }) => message.kind === "timeout-now-request") &&
      committed(s).some((it) => !isVoter(it, s.config.id)),
  ),
  sometimesStep(
    "campaign of a leader that removed itself",
    "A server campaigns that its own log leaves out: nobody else may have a log as long (§4.2.2).",
    { ...voters, changeThat: "removes", terms: 2, crashes: 1 },
    ({ before, after, config }) =>
      (after.role.kind === "candidate" || after.role.kind === "pre-candidate") &&
      before.role.kind === "follower" &&
      !isMember(configurationOf(after), config.id),
  ),
  sometimesStep(
    "removed server disturbs nobody",
    "A server that was not told of its removal campaigns, and is not listened to (§4.2.3).",
    { ...voters, changeThat: "removes", terms: 2, checkQuorum: true },
    (s) => isIgnored(s, "leader-contact") && isFromNonMember(s),
  ),
  sometimesStep(
    "change refused because servers are silent",
    "A change would need a server that has not answered lately (§4.2.1).",
    { ...change, unforced: true },
    (s) => refused(s, "silent"),
  ),
  sometimesStep(
    "promotion refused",
    "A learner that lags behind is to become a voter (§4.2.1).",
    { ...voters, changeThat: "promotes", unforced: true },
    (s) => refused(s, "not-caught-up"),
  ),
  sometimesStep(
    "learner promoted",
    "A learner becomes a voter (§4.2.1).",
    { ...voters, changeThat: "promotes" },
    ({ before, after, config }) =>
      configurationOf(before).learners.includes(config.id) &&
      configurationOf(after).voters.includes(config.id),
  ),
  sometimesStep(
    "voter demoted",
    "A voter becomes a learner, and votes in the old set until that is left (§4.3).",
    { ...voters, changeThat: "demotes" },
    ({ after, config }) => {
      const { outgoingVoters, learners } = configurationOf(after);
      return [outgoingVoters, learners].every((part) => part.includes(config.id));
    },
  ),
];

/** Whether the configuration in force is in the log, not the snapshot, and of an earlier term. */
function isInherited(state: State): boolean {
  const { index } = latestConfiguration(state);
  return index > baseIndex(state.log) && termAt(state.log, index) < state.currentTerm;
}

function grants(step: KernelStep): boolean {
  return (
    !isIgnored(step) &&
    sends(step).some(
      ({ message }) => message.kind === "request-vote-response" && message.voteGranted,
    )
  );
}

/** Whether a step's message is of a server that is no member by the receiver's log. */
function isFromNonMember(step: KernelStep): boolean {
  const message = received(step);
  return message !== null && !isMember(configurationOf(step.before), message.from);
}
