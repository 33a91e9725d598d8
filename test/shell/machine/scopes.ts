/** The bounds in which the rule of outcomes is checked. */
import type { Scope } from "./model.ts";

export const PAST = "the past never changes";
export const SETTLED_PAST = "the past changes only by a new throw at an open success";
export const HEALTHY = "no server stops or raises an alarm";
export const NOTICED = "a replica that has a failed command says so";
export const AGREED = "replicas that have applied the log agree, or one says so";
const PROGRESS = "a leader that has committed its log has applied it";

const left = { terms: 2, restarts: 1, snapshots: 0, records: 0, commands: "b" };
const oneCode = {
  modes: ["prompt"],
  occasions: ["periodic"],
  always: [PAST, HEALTHY, PROGRESS],
} as const;
const twoCodes = {
  ...oneCode,
  first: ["fixed", "buggy"],
  codes: ["buggy", "fixed"],
  always: [
    SETTLED_PAST,
    PROGRESS,
    "no replica has the code that it asks for",
    "code that never throws follows every log",
  ],
} as const;

export const SCOPES = {
  "a change in place before a throw": {
    ...oneCode,
    kind: "in-place",
    first: ["careless", "careless"],
    codes: ["careless"],
    left: { ...left, restarts: 0, snapshots: 1, commands: "ba" },
    witnesses: [
      "a successor records a failure",
      "a snapshot lies between a command and its failure",
    ],
  },
  "one code on disk": {
    ...oneCode,
    isStrict: true,
    kind: "stored",
    first: ["buggy", "buggy"],
    codes: ["buggy"],
    left: { ...left, snapshots: 1 },
    witnesses: ["a successor records a failure"],
  },
  "a burst of failures in place": {
    ...oneCode,
    kind: "in-place",
    first: ["careless", "careless"],
    codes: ["careless"],
    left: { ...left, terms: 2, restarts: 0, commands: "bab" },
    witnesses: ["two failures wait for one commit", "a successor records a failure"],
  },
  "a burst of failures, and a fix": {
    ...twoCodes,
    kind: "in-place",
    first: ["buggy", "fixed"],
    left: { ...left, restarts: 0, commands: "bb" },
    witnesses: ["two failures wait for one commit", "a replica cannot reproduce a success"],
  },
  "another text, and the same behaviour": {
    ...oneCode,
    kind: "in-place",
    first: ["buggy", "buggy"],
    codes: ["reworded"],
    left: { ...left, restarts: 2 },
    witnesses: ["other text records an open failure"],
  },
  "an upgrade that mends a throw": {
    ...twoCodes,
    kind: "in-place",
    first: ["buggy", "fixed"],
    left,
    witnesses: ["fixed code replays a failure", "a replica has rebuilt its state"],
  },
  "a rollback, with a stop": {
    ...twoCodes,
    kind: "immutable",
    modes: ["prompt", "deferred"],
    occasions: ["periodic", "last"],
    left: { ...left, records: 1 },
    witnesses: ["a replica cannot reproduce a success", "a successor revokes a success"],
  },
  "a rollback, with a snapshot": {
    ...twoCodes,
    kind: "immutable",
    left: { ...left, terms: 1, snapshots: 1, records: 1, commands: "ab" },
    witnesses: ["a replica cannot reproduce a success"],
  },
  "three leaders": {
    ...twoCodes,
    kind: "immutable",
    first: ["buggy", "fixed"],
    left: { ...left, terms: 3, restarts: 0 },
    witnesses: ["a successor records a failure"],
  },
  "a rollback on disk": {
    ...twoCodes,
    kind: "stored",
    modes: ["prompt", "deferred"],
    left: { ...left, records: 1 },
    always: [...twoCodes.always, NOTICED, AGREED],
    witnesses: ["a replica is overruled", "a successor revokes a success"],
  },
  "a successor crashes on disk": {
    ...twoCodes,
    kind: "stored",
    first: ["buggy", "fixed"],
    isStrict: true,
    left: { ...left, terms: 3, records: 1 },
    always: [...twoCodes.always, NOTICED, AGREED],
    witnesses: ["a replica cannot reproduce a success"],
  },
  "a hidden change on disk": {
    ...oneCode,
    kind: "stored",
    first: ["hidden", "buggy"],
    codes: ["hidden", "buggy"],
    left: { ...left, records: 1 },
    always: [NOTICED],
    witnesses: ["a replica is overruled"],
  },
  "a server that decides alone": {
    ...oneCode,
    kind: "in-place",
    first: ["buggy", "alone"],
    codes: ["buggy", "alone"],
    left: { ...left, snapshots: 1, commands: "ab" },
    witnesses: ["a failure stays unrecorded"],
  },
  "a server that decides alone, on disk": {
    ...oneCode,
    isStrict: true,
    kind: "stored",
    first: ["buggy", "alone"],
    codes: ["buggy", "alone"],
    left: { ...left, records: 1 },
    witnesses: ["a failure stays unrecorded"],
  },
  "a new version": {
    ...twoCodes,
    kind: "immutable",
    first: ["next", "fixed"],
    codes: ["fixed", "next"],
    left: { ...left, terms: 1, restarts: 2, snapshots: 1, commands: "aa" },
    always: [PAST],
    witnesses: ["a replica lacks the version", "the version rises between two commands"],
  },
} satisfies Record<string, Scope>;
