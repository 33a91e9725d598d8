/** The state that each replica must have at each index, and the outcome of each command. */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { SessionResponse } from "../../state-machine/index.ts";
import { textOf } from "../../state-machine/text-of.ts";
import { Agreement } from "../agreement.ts";
import { diffExcerpts, shown } from "../format.ts";
import type { CommittedLog } from "./committed-log.ts";
import type { Attempt, Inner, OuterState, Response } from "./outer-machine.ts";
import type { Program } from "./settings.ts";
import type { Stage } from "./stage.ts";

/** A state of the machine under test as its latest release sees it, and the snapshot of that. */
export interface View {
  readonly state: Inner;
  readonly text: string;
}

export interface Replica {
  readonly id: ServerId;
  readonly viewOf: (state: Inner) => View;
}

export interface Expected {
  readonly last: LogIndex;
  readonly scratches: number;
  readonly view: View;
}

export class MachineWatch {
  readonly agreement: Agreement<Inner, SessionResponse<string>>;
  /** The last entry that a caller has been told of. Later reads must show it. */
  told: LogIndex = 0;
  readonly #stage: Stage;
  readonly #log: CommittedLog;
  readonly #program: Program;
  readonly #first: Expected;
  readonly #after = new Map<LogIndex, Expected & { readonly version: number }>();
  /** Whether each command of the kind `mended` has succeeded, once somebody has been told. */
  readonly #outcomes = new Map<LogIndex, boolean | null>();

  constructor(stage: Stage, log: CommittedLog, program: Program, first: Expected) {
    this.#stage = stage;
    this.#log = log;
    this.#program = program;
    this.#first = first;
    this.agreement = new Agreement(
      (it) => {
        stage.finding ??= it;
      },
      ({ machine }) => shown(machine),
    );
  }

  /** Goes on from the history of `other`. */
  adopt(other: MachineWatch): void {
    for (const [index, expected] of other.#after) this.#after.set(index, expected);
    for (const [index, outcome] of other.#outcomes) this.#outcomes.set(index, outcome);
    for (const step of other.agreement.steps) this.agreement.applied(step);
  }

  expectedAt(index: LogIndex): Expected {
    for (let at = Math.min(index, this.#log.lastIndex); at > this.#log.start; at--) {
      if (!this.#log.calls.has(at)) continue;
      const found = this.#after.get(at);
      if (found !== undefined) return found;
      this.#stage.find("Replicas Agree", `a replica is past entry ${at}, which none has applied`);
    }
    return this.#first;
  }

  /** A replica has given its machine a command. */
  attempt({ id: by, viewOf }: Replica, { index, call, version, before, step }: Attempt): void {
    const place = this.#log.places.get(call.number) ?? index;
    if (place < index) {
      const what = `${by} applies the command of entry ${place} again as entry ${index}`;
      return this.#stage.find("Commands Take Effect Once", what);
    }
    if (this.#log.calls.get(index)?.number !== call.number || call.kind === "bad") {
      const what = `${by} applies as entry ${index} what is no committed and checked command`;
      return this.#stage.find("Assumptions Hold", what);
    }
    const expected = this.expectedAt(index - 1);
    this.#compare(`${by} applies entry ${index} to`, before, expected);
    const view = step === null ? expected.view : viewOf(step.state);
    const about = { index, command: call.text, by };
    if (step !== null) {
      const { response } = step;
      this.agreement.applied({ ...about, ...view, before: expected.view.state, response });
    } else if (call.kind === "user") this.agreement.failed(about);
    const first = this.#after.get(index);
    if (first !== undefined) {
      const what = `${by} applies entry ${index} under version ${version}, not ${first.version}`;
      if (first.version !== version) this.#stage.find("Replicas Agree", what);
      return;
    }
    const moves = step !== null || call.kind === "note" || call.kind === "slow";
    const isScratch = call.kind === "throw" && this.#program.form === "in-place";
    const scratches = expected.scratches + Number(isScratch);
    this.#after.set(index, { last: moves ? index : expected.last, scratches, view, version });
    if (call.kind === "mended") this.#outcomes.set(index, null);
  }

  /** `by` has told somebody the response to entry `index`, or with null that it has failed. */
  outcome(by: ServerId, index: LogIndex, response: Response | null): void {
    this.#settle(by, index, response !== null);
    if (response === null) return;
    this.checkMended(by, response.mended, index);
    const given = JSON.stringify(response.inner);
    const real = JSON.stringify(this.agreement.at(index)?.response ?? null);
    if (response.index === index && given === real) return this.#checkOriginal(by, response);
    const what = `${by} gives for entry ${index} a response of entry ${response.index}`;
    this.#stage.find("Answers Are True", what, `given: ${given}`, `real:  ${real}`);
  }

  #checkOriginal(by: ServerId, { index, inner, original }: Response): void {
    if (original === undefined || inner?.kind !== "answered") return;
    const given = textOf(original);
    if (given === inner.response) return;
    const what = `${by} gives for entry ${index} a response that a later command has changed`;
    this.#stage.find("Answers Are True", what, `given: ${given}`, `real:  ${inner.response}`);
  }

  /** A replica has shown `state` as the one after entry `index`. */
  showsAt(replica: Replica, state: OuterState, index: LogIndex): void {
    this.#compare(`${replica.id} shows at entry ${index}`, state, this.expectedAt(index));
    this.shows(replica, state, index);
  }

  /** A replica has shown `state`, which must have entry `least`. Returns its index and view. */
  shows({ id, viewOf }: Replica, state: OuterState, least: LogIndex): Shown {
    const index = Math.max(state.last, ...state.mended, least);
    const expected = this.expectedAt(index);
    const view = viewOf(state.inner);
    if (state.last !== expected.last) {
      const what = `${id} shows an old state: it ends at entry ${state.last}, not ${expected.last}`;
      this.#stage.find("Linearizability", what);
    } else if (view.text !== expected.view.text) {
      const what = `${id} shows another state at entry ${index} than the first replica had`;
      this.#stage.find("Replicas Agree", what, ...diffExcerpts(view.text, expected.view.text));
    }
    this.checkMended(id, state.mended, index);
    return { index, state, view };
  }

  #compare(what: string, state: OuterState, expected: Expected): void {
    if (state.last === expected.last && state.scratches === expected.scratches) return;
    const described = ({ last, scratches }: OuterState | Expected): string =>
      `the commands up to ${last}, and ${scratches} changes before a throw`;
    const details = [`it has:   ${described(state)}`, `expected: ${described(expected)}`];
    this.#stage.find("Replicas Agree", `${what} a wrong state`, ...details);
  }

  /** `by` has shown which commands of the kind `mended` have succeeded up to an entry. */
  checkMended(by: ServerId, mended: readonly LogIndex[], upTo: LogIndex): void {
    for (const index of this.#outcomes.keys()) {
      if (index <= upTo) this.#settle(by, index, mended.includes(index));
    }
    if (new Set(mended).size === mended.length) return;
    this.#stage.find("Commands Take Effect Once", `${by} has applied the entries ${mended}`);
  }

  #settle(by: ServerId, index: LogIndex, isSuccess: boolean): void {
    if (this.#outcomes.get(index) === null) this.#outcomes.set(index, isSuccess);
    const wasSuccess = this.#outcomes.get(index) ?? this.expectedAt(index).last === index;
    if (isSuccess === wasSuccess) return;
    const rule = wasSuccess ? "Nothing Acknowledged Is Lost" : "Answers Are True";
    const real = wasSuccess ? "succeeded" : "failed";
    this.#stage.find(rule, `entry ${index} has ${real}, but ${by} shows the opposite`);
  }
}

export interface Shown {
  readonly index: LogIndex;
  readonly state: OuterState;
  readonly view: View;
}
