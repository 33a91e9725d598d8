/** The situations in which the rule of votes is checked. */

export interface Scope {
  /**
   * For each server: the state that it first has, and then the one that each replay gives, if that
   * is another. So "WR" is a state that a reader has changed, and "XY" has made-up values.
   */
  readonly states: Readonly<Record<string, string>>;
  /** Who leads each term. The first has acknowledged the first command. */
  readonly leaders: string;
  /** A later leader has acknowledged a result too. */
  readonly allAcknowledge?: boolean;
  readonly learners?: readonly string[];
  /** These never take part. */
  readonly down?: string;
  /** These have been stopped, and have replayed their logs, before the first round. */
  readonly deployed?: string;
  /** Each of these may crash once. */
  readonly crashes?: string;
  /** With 2, the states differ only after the second command, which followers apply late. */
  readonly commands?: 1 | 2;
  /** With an own snapshot, the letters "R" and "r" are two texts with one response. */
  readonly kind?: "snapshot";
  /** Some server refuses in some run. Otherwise none ever may. */
  readonly refuses: boolean;
}

const [refuses, healthy] = [{ refuses: true }, { refuses: false }];

export const SMALL = {
  "a wrong follower": { states: { a: "R", b: "R", c: "W" }, leaders: "a", ...refuses },
  "a wrong leader": { states: { a: "W", b: "R", c: "R" }, leaders: "a", ...refuses },
  "three different states": { states: { a: "XU", b: "YV", c: "Z" }, leaders: "a", ...refuses },
  "a reader on the leader": { states: { a: "WR", b: "R", c: "R" }, leaders: "a", ...refuses },
  "a server that is down": {
    ...{ states: { a: "XU", b: "Y", c: "Y" }, leaders: "ab", down: "c" },
    ...refuses,
  },
  "a restart while one is down": {
    ...{ states: { a: "XU", b: "Y", c: "Y" }, leaders: "a", down: "c", crashes: "b" },
    ...refuses,
  },
  "two failed replays": {
    ...{ states: { a: "R", b: "RW", c: "RW" }, leaders: "a", deployed: "bc" },
    ...refuses,
  },
  "a failed replay beside new code": {
    ...{ states: { a: "R", b: "RW", c: "W" }, leaders: "a", deployed: "b" },
    ...refuses,
  },
  "a result that no replay gives": {
    ...{ states: { a: "XY", b: "Y", c: "Y" }, leaders: "ab", down: "c", allAcknowledge: true },
    ...refuses,
  },
  "a wrong learner": {
    ...{ states: { a: "R", b: "W", c: "W" }, leaders: "a", learners: ["c"] },
    ...refuses,
  },
  "texts that differ alone": {
    ...{ states: { a: "R", b: "r", c: "r" }, leaders: "a", kind: "snapshot" },
    ...healthy,
  },
  "two commands": {
    ...{ states: { a: "R", b: "R", c: "R" }, leaders: "a", down: "c", commands: 2 },
    ...healthy,
  },
} satisfies Record<string, Scope>;

export const LARGE = {
  "a wrong leader and its successor": { ...SMALL["a wrong leader"], leaders: "ab" },
  "a wrong successor": { ...SMALL["a wrong follower"], leaders: "ac" },
  "three states and two leaders": { ...SMALL["three different states"], leaders: "ab" },
  "three terms while one is down": { ...SMALL["a server that is down"], leaders: "aba" },
  "restarts of both leaders": { ...SMALL["a server that is down"], leaders: "aba", crashes: "ab" },
  "a restart of the wrong follower": { ...SMALL["a wrong follower"], crashes: "c" },
  "a restart after a reader": {
    states: { a: "R", b: "R", c: "WR" },
    leaders: "a",
    crashes: "c",
    ...refuses,
  },
  "a wrong leader and a restart": { ...SMALL["a wrong leader"], crashes: "b" },
  "a leader whose replay has failed": { ...SMALL["two failed replays"], leaders: "ab" },
  "a wrong second command": { ...SMALL["a wrong follower"], commands: 2 },
  "a wrong response": {
    ...{ states: { a: "R", b: "r", c: "W" }, leaders: "a", kind: "snapshot" },
    ...refuses,
  },
} satisfies Record<string, Scope>;
