/**
 * A server as the user's code gets it. A server that crashes rejects its open requests and aborts
 * its signals, but code that has crashed with it must not learn of that: it would run on.
 */

import { inspect } from "node:util";
import type { CallOptions, EmbeddedServer } from "../../shell/api/promise-server.ts";
import type { LeaderWork } from "../../shell/api/while-leader.ts";
import { OutcomeUnknown } from "../../shell/base/errors.ts";
import { shown } from "../format.ts";
import { isMistake } from "../mistakes.ts";
import { callText, type Outcome, outcomeText } from "./answers.ts";
import { type Callee, type Calls, currentContext, whenSettled } from "./calls.ts";
import type { Recorder } from "./recorder.ts";
import { ANSWER, contexts, PROPOSAL, type Process } from "./scheduler.ts";
import { rejectQuietly } from "./thrown.ts";

export type AnyServer = EmbeddedServer<unknown, unknown, unknown, unknown>;

/** A server from one start to its crash. `process` is that of the user's code. */
export interface Life extends Callee {
  /** The process of quorate's code, which outlives a crash to release what it holds. */
  readonly serverProcess: Process;
}

interface Parts {
  readonly calls: Calls;
  readonly recorder: Recorder;
  /** The processes in which the work of `whileLeader` runs, once for each piece. */
  readonly working: Process[];
  readonly onProposal: (command: unknown) => void;
}

/** The methods that return promises, except `propose`. */
const REQUESTS = [
  ...["ready", "read", "changeMembers", "transfer", "takeSnapshot", "stop", "crash"],
  ...["addMember", "promoteMember", "removeMember", "replaceMember", "moveMember"],
] as const;

type Part = (state: unknown) => unknown;

const MAX_STATE_CHARS = 160;

/** The beginning of a state, which may be large and read often. */
function excerptOf(state: unknown): string {
  const inOneLine = { compact: true, breakLength: Number.POSITIVE_INFINITY };
  const text = inspect(state, { ...inOneLine, depth: 3, maxArrayLength: 8 });
  return text.length > MAX_STATE_CHARS ? `${text.slice(0, MAX_STATE_CHARS)} ...` : text;
}

export class ProgramServer {
  readonly #server: AnyServer;
  readonly #life: Life;
  readonly #parts: Parts;
  /** The applied index at the last call of `stale`. To print each state would slow a run down. */
  #staleIndex = -1;

  constructor(server: AnyServer, life: Life, parts: Parts) {
    this.#server = server;
    this.#life = life;
    this.#parts = parts;
  }

  get handle(): AnyServer {
    const server = this.#server;
    const requests = REQUESTS.map((name) => {
      const request = (...given: unknown[]): Promise<unknown> => {
        if (name === "read") this.#noteRead();
        return this.#ask(
          name,
          () => Reflect.apply(Reflect.get(server, name), server, given),
          (outcome) => this.#trace(name, given, outcome),
        );
      };
      return [name, request];
    });
    const session = { propose: this.#proposer(server.session().propose) };
    return {
      ...server,
      ...Object.fromEntries(requests),
      [Symbol.asyncDispose]: () => this.#ask("stop", server.stop),
      failed: this.#life.process.run(() => this.#ask("failed", () => server.failed)),
      propose: this.#proposer(server.propose),
      session: () => session,
      stale: (part?: Part) => this.#stale(part),
      status: () => {
        this.#life.process.scheduler.poll("a server's status");
        return server.status();
      },
      subscribe: (options) => this.#subscribe(server.subscribe(options)),
      whileLeader: (work) => {
        const cancel = this.#life.serverProcess.run(() => server.whileLeader(this.#guard(work)));
        return () => this.#ask("cancel", cancel);
      },
    };
  }

  #trace(name: string, given: readonly unknown[], outcome: Outcome): void {
    const call = `${this.#life.process.name} calls server.${callText(name, given)}`;
    this.#parts.recorder.traceChange(call, `${call} -> ${outcomeText(outcome, excerptOf)}`);
  }

  /** Whether the code that runs now works for a caller, and is no worker of this server. */
  get #isCalled(): boolean {
    const context = contexts.getStore();
    return context?.isHandler === true || context?.process !== this.#life.process;
  }

  #noteRead(): void {
    const { workload } = this.#parts.recorder;
    workload.hasRead ||= workload.isOn && this.#isCalled && !this.#life.isOld;
  }

  #stale(part?: Part): unknown {
    this.#noteRead();
    this.#life.process.scheduler.poll("a server's state");
    const value = this.#server.stale(part as Part);
    const { appliedIndex } = this.#server.status();
    if (appliedIndex !== this.#staleIndex) this.#trace("stale", part ? [part] : [], { value });
    this.#staleIndex = appliedIndex;
    return value;
  }

  /** Makes a request as the server's code, and answers the caller only while that runs. */
  #ask<T>(
    name: string,
    request: () => Promise<T>,
    onAnswer?: (outcome: Outcome) => void,
  ): Promise<T> {
    const life = this.#life;
    const { process, serverProcess } = life;
    if (!process.scheduler.mayBegin()) return new Promise(() => {});
    const ask = (): Promise<T> =>
      new Promise((resolve, reject) => {
        const begin = (): void =>
          whenSettled(request, (outcome) => {
            // A refusal takes time, or a loop that retries at once would cost too many events.
            process.after("error" in outcome ? 1 : 0, ANSWER, () => {
              onAnswer?.(outcome);
              if ("error" in outcome) rejectQuietly(reject, outcome.error);
              else resolve(outcome.value as T);
            });
          });
        process.whenRunning(() => serverProcess.run(begin));
      });
    if (currentContext().process === process) return ask();
    // A client or a test has got hold of the server, and must not hang at its crash.
    const callee = (): Callee | null => (process.isAlive ? life : null);
    const call = { text: name, server: process.name, callee, handle: ask };
    return this.#parts.calls.make(call) as Promise<T>;
  }

  #proposer(propose: AnyServer["propose"]): AnyServer["propose"] {
    const { recorder } = this.#parts;
    const { process, connections } = this.#life;
    return (command: unknown, options?: CallOptions) => {
      const work = this.#isCalled ? "handlers" : "workers";
      return this.#ask("propose", () => {
        this.#parts.onProposal(command);
        const line = { text: `${process.name} proposes ${shown(command)}` };
        const proposal = propose(command, options);
        recorder.open.add(line);
        const isAwaited = (): boolean => recorder.open.has(line) && connections.size > 0;
        if (isAwaited()) process.after(1, PROPOSAL, () => {}, isAwaited);
        whenSettled(
          () => proposal,
          (outcome) => {
            recorder.open.delete(line);
            if ("error" in outcome && outcome.error instanceof OutcomeUnknown)
              recorder.reach("a proposal has an unknown outcome");
            const answer = process.isAlive ? outcomeText(outcome) : "no answer before the crash";
            recorder.trace(`${line.text} -> ${answer}`);
            if (!this.#life.isOld) recorder.answered(work, "error" in outcome, () => answer);
          },
        );
        return proposal;
      });
    };
  }

  #subscribe(events: ReturnType<AnyServer["subscribe"]>): typeof events {
    const onEvent = (outcome: Outcome): void => {
      if (!("value" in outcome) || Object(outcome.value).value?.kind !== "gap") return;
      const gap = "a gap: a snapshot of the state, in place of the commands that it has missed";
      this.#parts.recorder.trace(`a subscriber of ${this.#life.process.name} gets ${gap}`);
    };
    return { ...events, next: () => this.#ask("next", () => events.next(), onEvent) };
  }

  #guard(work: LeaderWork): LeaderWork {
    if (typeof work !== "function") return work;
    const { process } = this.#life;
    const { calls, recorder, working } = this.#parts;
    return async (signal, term) => {
      if (!process.isAlive) return;
      const own = new AbortController();
      signal.addEventListener("abort", () => {
        if (process.isAlive) process.run(() => own.abort(signal.reason));
      });
      if (working.some((it) => it !== process && it.isAlive))
        recorder.reach("whileLeader runs on two servers at once");
      working.push(process);
      try {
        await process.run(() => work(own.signal, term));
      } catch (error) {
        // This work has no input to refuse. But a fake may fail with a TypeError, as `fetch` does.
        const isOwnTypeError =
          Object(error).name === "TypeError" && !calls.externalErrors.has(Object(error));
        if (isOwnTypeError || isMistake(error))
          recorder.threw(error, `the work of whileLeader at ${process.name} throws`);
        throw error;
      } finally {
        working.splice(working.indexOf(process), 1);
      }
    };
  }
}
