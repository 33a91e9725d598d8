/** A core that breaks a lease or stalls gets no proof. The slow tier has cheaper ones. */
import { afterAll, it } from "vitest";
import { close } from "./chain.ts";
import { type Edit, expectNoProof } from "./host-edits.ts";

afterAll(close);

it.each<Edit>([
  [
    "a tick fires no heartbeat",
    "takes tick",
    "haveFired",
    "kernel-steps",
    '["heartbeat", "minimum',
    '["lease", "minimum',
  ],
  [
    "a tick campaigns only if it is told to",
    "takes tick",
    "firesWhatIsDue",
    "step",
    "mayCampaign ?? true",
    "mayCampaign ?? false",
  ],
  [
    "a hint postpones the election",
    "takes hint",
    "electionTimerRuns",
    "kernel-steps",
    "return resultOf({ ...host, turns });",
    `{
      const timers = resetTimer(settings.timing, host.timers, "election", clock);
      return resultOf({ ...host, turns, timers });
    }`,
  ],
  [
    "turns never end",
    "takes tick",
    "turnsEnd",
    "early-election",
    "{ ...turns, next: next <= turns.until ? next : null }",
    "{ ...turns, next, until: next }",
  ],
  [
    "a server yields for ever",
    "takes event",
    "passesEachEventOn",
    "step",
    " && isInTurns(settings.timing, host.turns, clock.now)",
    "",
  ],
  [
    "a server that has yielded drops all messages",
    "takes event",
    "passesEachEventOn",
    "early-election",
    'event.message?.kind === "pre-vote-response" && event.message.voteGranted',
    "true",
  ],
  [
    "early sends behind a write are lost",
    "takes flush",
    "dropsNoEffect",
    "barrier",
    "inTurn.concat(unseen.filter(overtakes))",
    "inTurn",
  ],
  [
    "snapshots are not sent",
    "takes flush",
    "dropsNoEffect",
    "barrier",
    'kind !== "persist" &&',
    'kind !== "persist" && kind !== "send-snapshot" &&',
  ],
  [
    "a rejected batch is not tried again",
    "takes propose",
    "passesEachRequestOn",
    "requests",
    "    steps.push(step);\n  }\n  // One",
    "    return resultOf(next);\n  }\n  // One",
  ],
])("no proof if %s", (...edit) => expectNoProof(edit));
