/** The ledger, model-checked. Each planted bug must show in the same bounds. */
import { expect, it } from "vitest";
import { checkProtocol, formatCounterexample } from "../../../model-checker/index.ts";
import { type Code, digests, outcomes, rightCode } from "./model.ts";

const { applyEntry, applyCommand, compareDigests } = rightCode;
const CHECKS = {
  "a mended throw, with a change of leader": (code: Code) =>
    outcomes(code, {
      ...{ first: ["buggy", "fixed"], releases: ["buggy", "fixed"] },
      left: { terms: 2, commands: 2, restarts: 1, snapshots: 0 },
      witnesses: ["a replica cannot reproduce a success", "fixed code replays a failure"],
    }),
  "a rollback, with a snapshot": (code: Code) =>
    outcomes(code, {
      ...{ first: ["fixed", "buggy"], releases: ["buggy", "fixed"] },
      left: { terms: 1, commands: 2, restarts: 1, snapshots: 1 },
      witnesses: ["a replica cannot reproduce a success"],
    }),
  "a new version": (code: Code) =>
    outcomes(code, {
      ...{ first: ["next", "fixed"], releases: ["fixed", "next"] },
      left: { terms: 1, commands: 2, restarts: 2, snapshots: 1 },
      witnesses: ["a replica lacks the version", "the version rises between two commands"],
    }),
  "three voters": (code: Code) => digests(code, ["a", "b", "c"], []),
  "two voters and a learner": (code: Code) => digests(code, ["a", "b"], ["c"]),
};

async function check(name: keyof typeof CHECKS, code: Code) {
  const protocol = CHECKS[name](code) as Parameters<typeof checkProtocol>[0];
  const result = await checkProtocol(protocol, { network: "unordered-duplicating" });
  const { violation } = result;
  return {
    ...result,
    story: violation && [violation.property, ...formatCounterexample(protocol, violation.steps)],
  };
}

it.each(Object.keys(CHECKS) as (keyof typeof CHECKS)[])("all holds of %s", async (name) => {
  const { story, verdict, unreached, gaps } = await check(name, rightCode);
  expect({ story, verdict, unreached, gaps }).toEqual({
    story: null,
    verdict: "exhausted",
    unreached: [],
    gaps: [],
  });
});

const PAST = "the past never changes";
const bugs: readonly (readonly [string, keyof typeof CHECKS, string, Partial<Code>])[] = [
  [
    "a command that fails is appended as it is",
    "a mended throw, with a change of leader",
    "no replica has the code that it asks for",
    { applyCommand: (...given) => ({ at: applyCommand(...given).at }) },
  ],
  [
    "a replica goes on where it should halt",
    "a mended throw, with a change of leader",
    PAST,
    {
      applyEntry: (...given) => {
        const { halt: _, ...step } = applyEntry(...given);
        return step;
      },
    },
  ],
  [
    "a snapshot lacks the ledger",
    "a rollback, with a snapshot",
    PAST,
    { preambleOf: () => new Uint8Array() },
  ],
  [
    "a machine is told its own version",
    "a new version",
    PAST,
    {
      applyEntry: (machine, ...rest) =>
        applyEntry(
          { ...machine, apply: (s, c, i) => machine.apply(s, c, i, machine.version) },
          ...rest,
        ),
    },
  ],
  [
    "one peer's word stops a replica",
    "three voters",
    "no right replica stops",
    {
      compareDigests: (...given) => {
        const found = compareDigests(...given);
        return {
          ...found,
          decided: found.decided ?? (found.differing[0] ? { index: 1, agrees: false } : null),
        };
      },
    },
  ],
  [
    "schemes are ignored",
    "three voters",
    "an alarm has a cause",
    {
      compareDigests: (id, own, reports, members) =>
        compareDigests(
          id,
          own,
          reports.map(([peer, it]) => [peer, { ...it, scheme: own.scheme }]),
          members,
        ),
    },
  ],
  [
    "learners vote",
    "two voters and a learner",
    "no right replica stops",
    {
      compareDigests: (id, own, reports, members) =>
        compareDigests(id, own, reports, {
          ...members,
          voters: [...members.voters, ...members.learners],
        }),
    },
  ],
];

it.each(bugs)("the check finds that %s", async (_, name, property, bug) => {
  expect((await check(name, { ...rightCode, ...bug })).violation?.property).toBe(property);
});
