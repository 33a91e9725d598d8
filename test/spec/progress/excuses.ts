/** Names each way in which a claim is let off, other than by reaching its goal. */
import type { Event, Message } from "../../../kernel/index.ts";
import { leads } from "../../../spec/statement/log-words.ts";
import { storedBy } from "../../../spec/statement/progress/catch-up.ts";
import type { Run } from "../../../spec/statement/progress/index.ts";
import { isMissed, isToldToCampaign, type Step } from "../../../spec/statement/progress/rounds.ts";

const CLAIMS = ["vacancy", "refusals", "campaign", "office", "commit", "catchUp"] as const;

const endedBetween = (before: Run, after: Run) =>
  CLAIMS.filter((claim) => before[claim].isOn && !after[claim].isOn);

export const nameOf = (event: Event): string =>
  event.kind === "message" ? event.message.kind : event.kind;

/** What the host still owed when the round of `before` ended. */
export function excusesOfRound(before: Run, after: Run, late: readonly Message[]): string[] {
  const dues = {
    "heartbeat timer": before.heartbeat,
    "election timer": before.timeout("election"),
    "minimum-election timer": before.timeout("minimum-election"),
    "write of the own vote": before.campaign.isOn ? before.campaign.ownVote : 0,
    "write of the entry": before.commit.isOn ? before.commit.write : 0,
  };
  const missed = Object.entries(dues).filter(([, due]) => isMissed(before, due));
  const isReport = (it: Message): boolean => isMissed(before, before.report(it));
  const newlyLate = late.filter((it) => !before.wasLate(it));
  return [
    ...missed.map(([what]) => `late: ${what}`),
    ...newlyLate.map((it) => `late: ${isReport(it) ? "report on a snapshot" : it.kind}`),
    ...endedBetween(before, after).map((claim) => `${claim} ends: the host is late`),
  ];
}

export function excusesOfCrash(before: Run, after: Run): string[] {
  return endedBetween(before, after).map((claim) => `${claim} ends: crash`);
}

/** `isOld` says that the step is the timeout of a timer that began before the round of the mark. */
export function excusesOfStep(before: Run, after: Run, step: Step, isOld: boolean): string[] {
  const { id, event, state, next } = step;
  const isOwn = id === before.server;
  const hasLeader = leads(next) || next.leaderId !== null;
  const goals = {
    vacancy: isOwn && hasLeader,
    refusals: isOwn && leads(next),
    campaign: isOwn && leads(next),
    office: false,
    commit: false,
    catchUp: isOwn && storedBy(before.other, next) > before.catchUp.stored,
  };
  const begins = isOwn && isToldToCampaign(step);
  const isStirred = before.vacancy.isOn && before.vacancy.isIdle && !after.vacancy.isIdle;
  const ended = endedBetween(before, after).filter((claim) => !goals[claim]);
  const cause = `${nameOf(event)}${isOld ? " of a timer from before the mark" : ""}`;
  const wins = isOwn && !leads(state) && leads(next);
  return [
    ...ended.map((claim) => `${claim} ends: ${cause}`),
    ...(wins && !begins && !before.campaign.isOn ? ["a win that no claim awaited"] : []),
    ...(isStirred && !begins ? [`serverCampaigns ends: ${nameOf(event)}`] : []),
    ...(begins && before.campaign.isOn ? ["campaign begins again"] : []),
  ];
}
