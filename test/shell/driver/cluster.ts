/** A simulated cluster of registers that tests schedule by hand, with its client history. */
import { isDeepStrictEqual } from "node:util";
import { configurationOf } from "../../../kernel/index.ts";
import {
  checkLinearizability,
  type Model,
  type Operation,
  type RegisterInput,
} from "../../../linearizability/index.ts";
import { unknown } from "../../../linearizability/model.ts";
import type { RequestError } from "../../../shell/base/errors.ts";
import type { Result } from "../../../shell/base/task.ts";
import type { ServerRequest } from "../../../shell/calls/requests.ts";
import type { Input } from "../../../shell/driver/driver-io.ts";
import type { Journal } from "../../../shell/interfaces/handles.ts";
import * as simulator from "../../../simulator/drivers/cluster.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

/** A register, and how many commands it has taken: so that lost and repeated ones show. */
export interface Register {
  readonly value: string | null;
  readonly taken: number;
}

export const registerMachine: StateMachine<Register, number> = {
  initial: { value: null, taken: 0 },
  apply: ({ taken }, value) => ({ state: { value, taken: taken + 1 }, response: taken + 1 }),
  snapshot: (state) => JSON.stringify(state),
  snapshotParts: function* ({ value, taken }) {
    yield `{"value":${JSON.stringify(value)}`;
    yield `,"taken":${taken}}`;
  },
  restore: (text) => JSON.parse(text) as Register,
};

/**
 * The model of `registerMachine`, which takes writes only in the order of `log`. That allows no
 * further history, and spares the search every other order of fifty open writes.
 */
function registerOver(log: readonly string[]): Model<Register, RegisterInput, Register | number> {
  return {
    name: "register",
    initial: registerMachine.initial,
    isReadOnly: ({ kind }) => kind === "read",
    step: (state, input, output) => {
      const gives = (answer: unknown) => output === unknown || isDeepStrictEqual(output, answer);
      if (input.kind === "read") return gives(state) ? [state] : [];
      const next = { value: log[state.taken] ?? null, taken: state.taken + 1 };
      return input.value === next.value && gives(next.taken) ? [next] : [];
    },
  };
}

type Server = simulator.Server<Register, number>;

export interface ClusterOptions
  extends Omit<simulator.ClusterOptions<Register, number>, "machineOf"> {
  /** Breaks a host on purpose: carries out what waits for a write before it is durable. */
  readonly impatient?: boolean;
}

export class Cluster extends simulator.Cluster<Register, number> {
  readonly #isImpatient: boolean;
  /** Nothing reaches it, and nothing that it sends arrives. */
  isolated: string | null = null;
  readonly history: Operation<RegisterInput, Register | number>[] = [];
  /** Invocations, to order the history by. */
  #clock = 0;
  readonly outcomes = { success: 0, refused: 0, unknown: 0, installed: 0, compacted: 0 };
  /** Reads that a leader of others answered at once, without a round. */
  leasedReads = 0;
  /** Requests that each server has not answered. */
  readonly #unanswered = new Map<string, number>();

  constructor({ impatient = false, ...options }: ClusterOptions) {
    super({ ...options, machineOf: () => registerMachine });
    this.#isImpatient = impatient;
  }

  protected override stepped(
    _: Server,
    ...[event, state, effects]: Parameters<(typeof Journal.Service)["stepped"]>
  ): void {
    const isLed = state.role.kind === "leader" && configurationOf(state).voters.length > 1;
    const isReady = effects.some(({ kind }) => kind === "read-ready");
    if (event.kind === "read" && isLed && isReady) this.leasedReads++;
    for (const effect of effects) {
      if (effect.kind === "persist" && effect.snapshot !== null) this.outcomes.compacted++;
      if (effect.kind === "install-snapshot") this.outcomes.installed++;
    }
  }

  override input(server: Server, ...inputs: Input<Register, number>[]): void {
    super.input(server, ...inputs);
    if (!this.#isImpatient || server.writing === null) return;
    server.writing = null;
    this.input(server, { kind: "written" });
  }

  override deliver(flight: simulator.InFlight): void {
    const { to, from } = flight.message;
    if (this.isolated === to || this.isolated === from) return this.lose(flight);
    super.deliver(flight);
  }

  override crash(server: Server): void {
    super.crash(server);
    const left = this.#unanswered.get(server.id) ?? 0;
    if (left !== 0) this.find("Answers", `${server.id} ended with ${left} requests not answered`);
  }

  /** Asks a server to write a value that nothing else writes, or to read. */
  ask(server: Server, what: "write" | "read"): void {
    const value = `v${this.history.length}`;
    const input = what === "write" ? { kind: "write", value } : { kind: "read" };
    const at = this.history.length;
    const operation = { process: `c${at}`, input: input as RegisterInput, invoked: this.#clock++ };
    this.history.push({ ...operation, response: null });
    const answer = (result: Result<Register | number>): void => {
      this.#count(server, -1);
      if ("error" in result) {
        const isDefinite = this.#countFailure(result.error);
        // What definitely did not happen is no part of the history; a read never matters then.
        if (isDefinite || what === "read") this.#forget.add(at);
        return;
      }
      this.outcomes.success++;
      this.history[at] = { ...operation, response: { at: this.#clock++, output: result.value } };
    };
    const ask: ServerRequest<Register, number> =
      what === "write"
        ? { kind: "propose", command: value, answer }
        : { kind: "read", answer: answer as never };
    if (server.driver === null) {
      this.#forget.add(at);
      return;
    }
    this.#count(server, 1);
    this.input(server, { kind: "request", request: ask });
  }

  readonly #forget = new Set<number>();

  #count({ id }: Server, by: number): void {
    this.#unanswered.set(id, (this.#unanswered.get(id) ?? 0) + by);
  }

  /** The verdict on the client history, without operations that definitely failed. */
  get verdict(): string {
    const model = registerOver(this.agreement.steps.map((it) => it.command));
    const observed = this.history.filter((_, at) => !this.#forget.has(at));
    return checkLinearizability(model, observed).verdict;
  }

  #countFailure(error: RequestError): boolean {
    const isUnknown = error._tag === "OutcomeUnknown";
    this.outcomes[isUnknown ? "unknown" : "refused"]++;
    return !isUnknown;
  }

  /** Time passes, and everybody looks at the clock. */
  pass(milliseconds: number): void {
    this.now += milliseconds;
    for (const server of this.servers) this.input(server, { kind: "wake" });
  }

  /**
   * No faults any more: everything arrives and is stored at once, until `isDone`, or long enough.
   */
  stabilize(isDone: () => boolean, rounds = 2000): boolean {
    this.isolated = null;
    for (const server of this.servers) if (server.driver === null) this.start(server);
    for (let round = 0; round < rounds; round++) {
      if (isDone()) return true;
      this.round();
      this.pass(5);
    }
    return isDone();
  }

  /** Delivers all messages in flight, and completes all pending writes. */
  round(): void {
    const arriving = this.network;
    this.network = [];
    for (const flight of arriving) this.deliver(flight);
    for (const server of this.servers) {
      this.completeWrite(server);
      this.completeSnapshot(server);
    }
  }
}
