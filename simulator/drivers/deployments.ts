/** Upgrades servers and rolls them back, and mends a rollback that came too late. */

import type { Diagnosis } from "../../shell/base/codes.ts";
import type { Deployment } from "../plan.ts";
import type { Server } from "./cluster.ts";
import { CRASH_KINDS, type FaultContext } from "./faults.ts";

/** How long an operator takes to act on the message of a server, in milliseconds. */
const REACTION = 100;

export class Deployments<S, R> {
  readonly #context: FaultContext<S, R>;

  /** Schedules `planned`, and then the upgrade of the remaining servers at the time `end`. */
  constructor(context: FaultContext<S, R>, planned: readonly Deployment[], end: number) {
    this.#context = context;
    const { cluster, events } = context;
    for (const { at, server, kind } of planned) {
      const target = cluster.servers[server % cluster.servers.length] as Server<S, R>;
      events.after(at, () => this.#deploy(target, kind));
    }
    events.after(end, () => {
      for (const server of cluster.servers) this.#deploy(server, "upgrade");
    });
    cluster.excuses = (server, why) => this.#mends(server, why);
  }

  get isDone(): boolean {
    return this.#context.cluster.servers.every(({ isEarlier }) => !isEarlier);
  }

  #deploy(server: Server<S, R>, kind: Deployment["kind"]): void {
    const { cluster, injector, count, trace } = this.#context;
    if (server.isEarlier === (kind === "rollback")) return;
    const staysDown =
      server.driver === null && CRASH_KINDS.some((it) => injector.find(it, server.id));
    cluster.crash(server, "kept");
    server.isEarlier = kind === "rollback";
    count(`${kind}s`);
    trace(`${server.id} is ${server.isEarlier ? "rolled back" : "upgraded"}`);
    if (!staysDown) cluster.start(server);
  }

  #mends(server: Server<S, R>, { code, message }: Diagnosis): boolean {
    const { cluster, events, count, trace } = this.#context;
    if (code !== "wrong-machine" || !cluster.lacksVersion(server)) return false;
    // It has thrown, so its writes must end as in a crash.
    if (server.driver === null) cluster.crash(server, "kept");
    count("rollbacks refused");
    trace(`${server.id} stops, because ${message}`);
    events.after(REACTION, () => this.#deploy(server, "upgrade"));
    return true;
  }
}
