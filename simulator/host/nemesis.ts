/** Begins and ends the faults of a run, and makes the requests that belong to them. */
import { noConfiguration } from "../../kernel/index.ts";
import type { HostContext } from "./context.ts";
import { type HostFault, SLIPS } from "./faults.ts";
import { changingRole, committedMembers, joining, type NextMembers } from "./members.ts";
import { Operator } from "./operator.ts";
import { HostServer } from "./server.ts";

/** How often a request is made during a fault. */
const ATTEMPTS = { role: 3, join: 8, hung: 30 };
/** Milliseconds between commands. In a round trip of 80 ms they just fill the leader's window. */
const LOAD = { every: 4, commands: 250 };
/** Only under load does an `apply` follow a send in one flush, where an exception can drop it. */
const BURST = { every: 3, commands: 10 };
const HITS_NO_SERVER = /^message|^non-ascii|^slow-snapshot|^new-server|^large/;

export interface Cluster {
  /** Both lists grow when a server joins. */
  readonly ids: string[];
  readonly servers: HostServer[];
  readonly propose: (acknowledged?: () => void, suffix?: string) => void;
}

export class Nemesis {
  readonly #context: HostContext;
  readonly #cluster: Cluster;
  readonly #operator: Operator;

  constructor(context: HostContext, cluster: Cluster) {
    this.#context = context;
    this.#cluster = cluster;
    this.#operator = new Operator(context, cluster.servers);
  }

  begin(fault: HostFault): void {
    const { events, injector, count, trace } = this.#context;
    const { ids } = this.#cluster;
    const { kind, lasts } = fault;
    if (!this.#isPossible(fault)) return;
    const server = this.#targetOf(fault);
    if (SLIPS.some((it) => it === kind)) return this.#operator.slip(fault, server);
    const active = { fault, server: server.id };
    injector.begin(active);
    count(kind);
    const hit =
      kind === "partition" ? ids.filter((id) => injector.sideOf(active, id)) : [server.id];
    trace(`${kind}${HITS_NO_SERVER.test(kind) ? "" : ` of ${hit.join(", ")}`} for ${lasts} ms`);
    this.#act(fault, server);
    events.after(lasts, () => {
      injector.end(active);
      if (server.isUp || injector.find("crash", server.id)) return;
      trace(`${server.id} starts again`);
      server.start();
    });
  }

  /** A fault for which the host lacks a method is not counted. */
  #isPossible({ kind }: HostFault): boolean {
    const has = (method: string): boolean =>
      this.#cluster.servers.some(({ host }) => host !== null && method in host);
    if (kind === "member-change" || kind === "new-server") return has("changeMembers");
    return kind !== "leader-change" || has("transferLeadership");
  }

  #targetOf({ kind, pick }: HostFault): HostServer {
    const { servers } = this.#cluster;
    const leader = servers.reduce((a, b) => (b.leadsTerm > a.leadsTerm ? b : a));
    const among = (some: readonly HostServer[]): HostServer =>
      some[(pick >> 1) % some.length] ?? leader;
    if (kind === "distant-follower" || kind === "leader-change") {
      return among(servers.filter((it) => it !== leader));
    }
    return pick % 2 === 0 ? leader : among(servers);
  }

  #act({ kind, pick, lasts }: HostFault, server: HostServer): void {
    const { servers, propose } = this.#cluster;
    const { id } = server;
    // Half of the crashes kill the process, and half cut the power. Half of the joins replace.
    const isFirstHalf = (pick >> 4) % 2 === 0;
    if (kind === "crash") server.crash(isFirstHalf);
    if (kind === "member-change") this.#changeMembers(ATTEMPTS.role, lasts, changingRole(id));
    if (kind === "new-server") {
      const next = joining(this.#startServer(), isFirstHalf ? id : null);
      this.#changeMembers(ATTEMPTS.join, lasts, next);
    }
    if (kind === "leader-change") {
      for (const it of servers) it.operate("the transfer", (host) => host.transferLeadership?.(id));
    }
    if (kind === "distant-follower") this.#repeat(LOAD.commands, LOAD.every, () => propose());
    if (kind === "send-error") this.#repeat(BURST.commands, BURST.every, () => propose());
    if (kind === "large-command") propose(undefined, "€".repeat(100_000));
    if (kind === "hung-leader") this.#demandCommand(id, lasts);
  }

  #repeat(times: number, every: number, act: () => void): void {
    for (let at = 0; at < times; at++) this.#context.events.after(at * every, act);
  }

  #startServer(): string {
    const { ids, servers } = this.#cluster;
    const id = `n${ids.length + 1}`;
    const server = new HostServer(id, { ...this.#context, bootstrap: noConfiguration });
    ids.push(id);
    servers.push(server);
    this.#context.trace(`${id} starts empty`);
    server.start();
    return id;
  }

  #changeMembers(attempts: number, lasts: number, next: NextMembers): void {
    this.#repeat(attempts, lasts / attempts, () => {
      const members = next(committedMembers(this.#context));
      if (members === null) return;
      for (const server of this.#cluster.servers) {
        const { voters, learners } = structuredClone(members);
        server.operate("the change of members", (host) => host.changeMembers?.(voters, learners));
      }
    });
  }

  #demandCommand(leader: string, lasts: number): void {
    const { events, report } = this.#context;
    let isServed = false;
    const served = (): void => {
      isServed = true;
    };
    this.#repeat(ATTEMPTS.hung, lasts / ATTEMPTS.hung, () => {
      if (!isServed) this.#cluster.propose(served);
    });
    events.after(lasts, () => {
      if (isServed) return;
      const what = `a write of ${leader} hangs, and no server acknowledges a command`;
      report("A Hung Leader Is Replaced", `${what} for ${lasts / 1000} s`, [
        "Heartbeats pass every write. Send nothing while a write is five election timeouts old.",
      ]);
    });
  }
}
