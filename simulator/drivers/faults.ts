/** Starts and ends the faults of a plan: crashes, clock drift, restarts and membership changes. */

import type { EventQueue } from "../event-queue.ts";
import type { ActiveFault, FaultInjector } from "../fault-injector.ts";
import type { Fault } from "../plan.ts";
import type { Cluster, CrashKind, Server } from "./cluster.ts";

/** How long to wait before a leader is asked again to change the members. */
const PAUSE = 100;
/** The relative error of a drifting clock. */
const DRIFT = 0.2;

/** A server with these settings would elect another leader while a lease still runs. */
const OTHER_SETTINGS = {
  kernel: { leaseReads: false, checkQuorum: false },
  timing: { electionTimeout: 60 },
};

/** What a crash leaves of the write in flight. */
const CRASHES = { crash: "kept", "lost-write": "lost", "torn-write": "torn" } as const;
export const CRASH_KINDS = Object.keys(CRASHES) as (keyof typeof CRASHES)[];

export interface FaultContext<S, R> {
  readonly cluster: Cluster<S, R>;
  readonly events: EventQueue;
  readonly injector: FaultInjector;
  readonly count: (name: string) => void;
  readonly trace: (text: string) => void;
}

export class Faults<S, R> {
  readonly #cluster: Cluster<S, R>;
  readonly #events: EventQueue;
  readonly #injector: FaultInjector;
  readonly #count: (name: string) => void;
  readonly #trace: (text: string) => void;

  constructor({ cluster, events, injector, count, trace }: FaultContext<S, R>) {
    this.#cluster = cluster;
    this.#events = events;
    this.#injector = injector;
    this.#count = count;
    this.#trace = trace;
  }

  /** Ends a server at once, unless the fault is over: then nobody would start it again. */
  crash(server: Server<S, R>, active: ActiveFault): void {
    if (server.driver === null || !this.#injector.isOn(active)) return;
    const kind: CrashKind = CRASHES[active.fault.kind as keyof typeof CRASHES];
    this.#cluster.crash(server, kind);
    const what = {
      kept: "crashes",
      lost: "loses its power, and the write in flight",
      torn: "loses its power in the middle of a write",
    };
    this.#count({ kept: "crashes", lost: "writes lost", torn: "writes torn" }[kind]);
    this.#trace(`${server.id} ${what[kind]}`);
  }

  /** Which server a fault hits. Half of the faults hit the leader, which has most to lose. */
  targetOf({ pick }: Fault): Server<S, R> {
    const { servers } = this.#cluster;
    const leader = pick % 2 === 0 ? this.#cluster.leader() : undefined;
    return leader ?? (servers[(pick >> 1) % servers.length] as Server<S, R>);
  }

  /** Begins a fault, which ends by itself. */
  begin(fault: Fault): void {
    const server = this.targetOf(fault);
    const active = { fault, server: server.id };
    const { kind, pick, lasts } = fault;
    this.#injector.begin(active);
    this.#events.after(lasts, () => this.#end(active));
    if (kind === "crash") this.crash(server, active);
    else if (kind === "clock-drift") {
      const rate = (pick >> 4) % 2 === 0 ? 1 - DRIFT : 1 + DRIFT;
      this.#cluster.setClockRate(server, rate);
      this.#count("clocks drifting");
      this.#trace(`the clock of ${server.id} runs at ${rate} times its speed for ${lasts} ms`);
    } else if (kind === "member-change") this.#changeMembers(active);
    else if (kind === "leader-change") this.#transfer(fault);
    else if (kind === "settings-change") {
      for (const other of this.#cluster.servers)
        if (other !== server) this.#restart(other, OTHER_SETTINGS);
    } else if (kind === "suspend") {
      this.#cluster.suspend(server);
      this.#count("suspends");
      this.#trace(`the machine of ${server.id} sleeps for ${lasts} ms`);
    } else if (kind === "partition") {
      const side = this.#cluster.servers
        .map(({ id }) => id)
        .filter((id) => this.#injector.sideOf(active, id));
      this.#count("partitions");
      this.#trace(`the network cuts off ${side.join(" and ")} for ${lasts} ms`);
    } else if (kind === "slow-disk")
      this.#trace(`the disk of ${server.id} is slow for ${lasts} ms`);
    else if (kind === "message-loss") this.#trace(`messages are lost for ${lasts} ms`);
    else if (kind === "message-delay") this.#trace(`messages overtake each other for ${lasts} ms`);
    else if (kind === "message-repeat") this.#trace(`messages arrive twice for ${lasts} ms`);
  }

  #end(active: ActiveFault): void {
    this.#injector.end(active);
    const { kind } = active.fault;
    const server = this.#cluster.serverNamed(active.server) as Server<S, R>;
    if (kind === "clock-drift" && !this.#injector.find(kind, server.id)) {
      this.#cluster.setClockRate(server, 1);
    }
    if (kind === "suspend") this.#cluster.resume(server);
    if (kind === "settings-change") {
      for (const other of this.#cluster.servers)
        if (other.settings) this.#restart(other, undefined);
    }
    const isDown = CRASH_KINDS.some((it) => this.#injector.find(it, server.id));
    if (server.driver !== null || isDown) return;
    this.#cluster.start(server);
    this.#trace(`${server.id} starts again`);
  }

  /** Restarts a server with `settings`. One that is down has them when it is back. */
  #restart(server: Server<S, R>, settings: Server<S, R>["settings"]): void {
    server.settings = settings;
    if (server.driver === null) return;
    this.#cluster.crash(server, "kept");
    this.#cluster.start(server);
    this.#count("settings changed");
    this.#trace(`${server.id} restarts with ${settings ? "other" : "its usual"} settings`);
  }

  /**
   * Asks the leader for other members until it agrees, or the fault ends. Half of the changes are
   * forced: the leader does not ask whether the new members are there.
   */
  #changeMembers(active: ActiveFault): void {
    const { pick } = active.fault;
    const force = pick % 2 === 0;
    const voters = this.#cluster.servers
      .map(({ id }) => id)
      .filter((_, at) => ((pick >> (at + 1)) & 1) === 1);
    if (voters.length === 0 || this.#injector.find("member-change", active.server) !== active)
      return;
    const leader = this.#cluster.leader();
    const members = leader?.driver?.status.configuration;
    if (leader !== undefined && members !== undefined) {
      // A new server learns first, until it has caught up (thesis §4.2.1).
      const known = [...members.voters, ...members.learners];
      const joining = voters.filter((id) => !known.includes(id));
      const next =
        force || joining.length === 0
          ? { voters, learners: [], force }
          : { voters: members.voters, learners: [...members.learners, ...joining] };
      const request = { kind: "propose-configuration", ...next, answer: () => {} } as const;
      this.#cluster.input(leader, { kind: "request", request });
    }
    this.#events.after(PAUSE, () => this.#changeMembers(active));
  }

  #transfer({ pick }: Fault): void {
    const leader = this.#cluster.leader();
    const { voters = [] } = leader?.driver?.status.configuration ?? {};
    const others = voters.filter((id) => id !== leader?.id);
    const to = others[pick % others.length];
    if (leader === undefined || to === undefined) return;
    this.#count("leadership transfers");
    this.#trace(`${leader.id} is asked to hand leadership to ${to}`);
    const request = { kind: "transfer-leadership", to, answer: () => {} } as const;
    this.#cluster.input(leader, { kind: "request", request });
  }
}
