/** Connects the clients of a plan to the servers, and keeps their history. */

import type { Result } from "../../shell/base/task.ts";
import type { RequestError } from "../../shell/index.ts";
import type { SessionResponse } from "../../state-machine/index.ts";
import { byValue } from "../../state-machine/snapshot-value.ts";
import { Client, type ClientEnvironment, type Operation } from "../client.ts";
import { shown } from "../format.ts";
import type { Settled } from "../world/guest.ts";
import { propose, read } from "./calls.ts";
import type { Site } from "./site.ts";

function resultOf<A, B>(outcome: Settled<A>, map: (it: A) => B): Result<B> {
  return "error" in outcome
    ? { error: outcome.error as RequestError }
    : { value: map(outcome.value) };
}

export class Clients {
  readonly operations: Operation[] = [];
  readonly #site: Site;
  readonly #clients: readonly Client<unknown>[];

  constructor(site: Site) {
    const { orders } = site.stage.plan;
    const positions = [...new Set(orders.map(({ client }) => client))].sort((a, b) => a - b);
    this.#site = site;
    this.#clients = positions.map((at) => {
      const own = orders.filter(({ client }) => client === at);
      return new Client(`c${at + 1}`, at, own, this.#environment(`c${at + 1}`));
    });
  }

  get unanswered(): readonly Operation[] {
    return this.operations.filter(({ answer, hasFailed }) => answer === null && !hasFailed);
  }

  /** Null if all are done. */
  get pendingCondition(): string | null {
    if (this.#clients.every(({ isDone }) => isDone)) return null;
    const [waiting] = this.unanswered;
    if (waiting === undefined) return "a client gets no session";
    return `${waiting.client} gets no answer to ${waiting.command ?? "a read"}`;
  }

  #environment(name: string): ClientEnvironment<unknown> {
    const site = this.#site;
    const { stage } = site;
    return {
      now: () => stage.now,
      retryDelay: 70,
      patience: () => stage.injector.patienceMs,
      servers: site.names,
      after: (milliseconds, act) => stage.events.after(milliseconds, act),
      transmit: (act) => {
        for (const time of stage.injector.arrivals(name, name)) stage.events.after(time, act);
      },
      ask: (id, request) => {
        const run = site.named(id)?.run;
        if (!run?.server) return false;
        if (request.kind === "read") {
          read(run, (it) => request.answer(resultOf(it, ({ view }) => view.state)));
        } else if (request.kind === "propose") {
          const inSession = site.usesSession();
          propose(run, { kind: "user", text: request.command, inSession }, (it) =>
            request.answer(resultOf(it, ({ inner }) => inner as SessionResponse<string>)),
          );
        }
        return true;
      },
      textOf: (_, state) => byValue(site.latest.snapshot(state)),
      begins: (operation) => this.operations.push(operation),
      answered: (operation) => this.#answered(operation),
      retries: () => stage.count("requests sent again"),
    };
  }

  #answered({ client, command, answer }: Operation): void {
    const { stage, latest } = this.#site;
    // A long queue of operations is no lack of progress.
    stage.calmAt = Math.max(stage.calmAt, stage.now);
    if (answer === null) stage.trace(`${client} ${command} -> MachineFailed`, "commands failed");
    else if (command !== null) stage.trace(`${client} ${command} -> ${answer.text}`, "commands");
    else stage.trace(`${client} reads ${shown(latest.restore(answer.text).machine)}`, "reads");
  }
}
