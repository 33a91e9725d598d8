/**
 * How a session learns that its command has failed. An `apply` that throws returns no state, so the
 * session cannot note that itself. Nor may it: only the leader's throw counts. So the server calls
 * `apply` once more, and reports the failure. The session then stores it, and runs nothing.
 *
 * The report is no argument of `apply`, because a program's wrapper would drop it.
 */

/**
 * What a session stores in the place of a response. No response is mistaken for one, because plain
 * JSON has no item that is `undefined`. Unlike an instance of a class, it survives a clone.
 */
export type KeptFailure = readonly [noResponse: undefined, message: string];

/** Thrown at the retry of a command that has failed. It has the message of that failure. */
export class RepeatedFailure extends Error {
  readonly failure: KeptFailure;

  constructor(failure: KeptFailure) {
    super(failure[1]);
    this.failure = failure;
  }
}

let reported: KeptFailure | undefined;
let newCommands = 0;

export function keptFailure(message: string): KeptFailure {
  return [undefined, message];
}

export function isFailure(kept: unknown): kept is KeptFailure {
  return Array.isArray(kept) && kept.length === 2 && kept[0] === undefined;
}

export function failAgain(failure: KeptFailure): never {
  throw new RepeatedFailure(failure);
}

/** Sessions call this before they run a new command. It gives the report, if there is one. */
export function failureOfNewCommand(): KeptFailure | undefined {
  newCommands += 1;
  return reported;
}

/** If this has risen during a call of `apply` that threw, there is a number to use up. */
export function countOfNewCommands(): number {
  return newCommands;
}

export function withReportedFailure<A>(failure: KeptFailure, work: () => A): A {
  reported = failure;
  try {
    return work();
  } finally {
    reported = undefined;
  }
}
