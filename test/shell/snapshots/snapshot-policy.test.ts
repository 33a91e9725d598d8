/** Under any restarts and failures the log and the files stay bounded, and followers catch up. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  nextSnapshotAction,
  type SnapshotFacts,
} from "../../../shell/snapshots/snapshot-policy.ts";
import { runDetailsOf } from "../../tools/run-details.ts";
import { SEED } from "../../tools/seed.ts";
import { type Fault, type Setting, World } from "./snapshot-world.ts";

const between = (min: number, max: number) => fc.integer({ min, max });

const settings: fc.Arbitrary<Setting> = fc.record({
  policy: fc.oneof(
    fc.record({
      every: between(1, 30),
      trailing: between(0, 20),
      expansion: fc.constantFrom(0, 1, 4),
      maxLogChars: fc.constant(1 << 26),
    }),
    fc.record({
      every: fc.constant(50_000),
      trailing: fc.constant(5_000),
      expansion: fc.constant(4),
      maxLogChars: between(100, 3_000),
    }),
  ),
  room: fc.constant(Infinity),
  commandChars: fc.constantFrom(1, 50, 200),
  imageEntries: between(6, 60),
  canSkipImage: fc.boolean(),
  saveTicks: between(1, 4),
  link: fc.constantFrom(0, 0.1, 0.9, 1, 1.25, 2.5, 100),
  returnsAt: between(0, 300),
});

/** A schedule repeats, since a leak shows only if its cause comes again and again. */
const schedules = fc.array(
  fc.record({
    ticks: between(1, 40),
    fault: fc.constantFrom<Fault>(
      "crash",
      "failed-save",
      "stray-snapshot",
      "broken-transfer",
      "request",
    ),
  }),
  { minLength: 1, maxLength: 4 },
);

/** The documented bound in entries. No policy can make up for attempts that were lost. */
function logBound(setting: Setting, { imageBytes, lost }: World): number {
  const { every, trailing, expansion, maxLogChars } = setting.policy;
  const entriesOf = (chars: number) => Math.ceil(chars / setting.commandChars);
  const cost = setting.canSkipImage ? 0 : imageBytes;
  const due = Math.min(
    entriesOf(Math.max(maxLogChars, cost)),
    Math.max(every + trailing, entriesOf(expansion * cost)),
  );
  const lag = Math.min(
    every + trailing + 2 * setting.imageEntries,
    entriesOf(maxLogChars + 2 * imageBytes),
  );
  const kept = setting.link === 0 ? Math.min(trailing, entriesOf(maxLogChars / 4)) : 2 * lag;
  const saves = (2 + lost.interrupted + lost.failed) * (setting.saveTicks + 1);
  return due + kept + saves + lost.failed * Math.min(every, entriesOf(maxLogChars));
}

function property(decide: typeof nextSnapshotAction) {
  return fc.property(settings, schedules, (setting, schedule) => {
    const world = new World(setting, decide);
    const tick = (): void => {
      world.tick();
      if (world.logEntries > logBound(setting, world)) throw new Error("the log is too long");
      if (world.files.size > 2) throw new Error("there are too many files");
    };
    while (world.now < 600) {
      for (const { ticks, fault } of schedule) {
        for (let i = 0; i < ticks; i++) tick();
        world.inject(fault);
      }
    }
    if (setting.link <= 1) return;
    const deadline = world.now + 5_000;
    while (world.lag > 0 && world.now < deadline) tick();
    if (world.lag > 0) throw new Error("the follower never catches up");
  });
}

it("the log and the files stay bounded, and a follower that outruns the writes catches up", async () => {
  await fc.assert(property(nextSnapshotAction), { seed: SEED, numRuns: 300 });
});

interface SeededBug {
  readonly name: string;
  /** The facts that the decision gets wrong. */
  readonly mistakes: (facts: SnapshotFacts) => Partial<SnapshotFacts>;
  readonly violation: string;
}

const bugs: readonly SeededBug[] = [
  {
    name: "each run waits anew to compact",
    mistakes: () => ({ lastAtStart: 0 }),
    violation: "the log is too long",
  },
  {
    name: "each run counts characters anew",
    mistakes: ({ chars, lastAtStart }) => ({
      chars: (after, last) => chars(Math.min(last, Math.max(after, lastAtStart)), last),
    }),
    violation: "the log is too long",
  },
  {
    name: "each failure counts as too large",
    mistakes: ({ failed }) => ({ failed: failed && { ...failed, isTooLarge: true } }),
    violation: "the log is too long",
  },
  {
    name: "unused files stay",
    mistakes: () => ({ files: [] }),
    violation: "there are too many files",
  },
  {
    name: "only a transfer keeps the log",
    mistakes: ({ followers, base }) => ({ followers: followers.filter((it) => it === base) }),
    violation: "the follower never catches up",
  },
  {
    name: "a follower may lag without limit",
    mistakes: (facts) => (facts.canSkipImage ? { imageBytes: 1e9 } : {}),
    violation: "the log is too long",
  },
  {
    name: "a compaction is durable at once",
    mistakes: ({ base }) => ({ durableBase: base }),
    violation: "a snapshot in use is deleted",
  },
  {
    name: "an arriving snapshot is unused",
    mistakes: () => ({ arriving: [] }),
    violation: "a snapshot in use is deleted",
  },
];

it.each(bugs)("the property catches the seeded bug $name", async ({ mistakes, violation }) => {
  const seeded = property((policy, facts) =>
    nextSnapshotAction(policy, { ...facts, ...mistakes(facts) }),
  );
  const { errorInstance } = await runDetailsOf(seeded, {
    seed: 1,
    numRuns: 1_000,
    endOnFailure: true,
  });
  expect(errorInstance).toEqual(new Error(violation));
});
