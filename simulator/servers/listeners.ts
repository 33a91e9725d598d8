/** Checks what a server tells its program: subscriptions, `onLeader` and `whileLeader`. */
import { baseIndex, type LogIndex, type ServerId, type Term } from "../../kernel/index.ts";
import type { AppliedEvent, Status, Stopped } from "../../shell/index.ts";
import type { Settled } from "../world/guest.ts";
import type { Process } from "../world/process.ts";
import type { Cluster } from "./cluster.ts";
import { callOf } from "./envelope.ts";
import type { KernelWatch } from "./kernel-watch.ts";
import type { Replica } from "./machine-watch.ts";
import {
  type OuterState,
  type Release,
  type Response,
  type Server,
  stateIn,
} from "./outer-machine.ts";

/** The parts of a `ServerRun` that its listeners use. */
export interface Listened extends Replica {
  readonly site: Cluster;
  readonly process: Process;
  readonly kernel: KernelWatch;
  readonly release: Release;
  readonly status: Status | undefined;
  guarded(callback: () => void): void;
  settle<A>(work: () => Promise<A>, done: (outcome: Settled<A>) => void): void;
}

export class Listeners {
  readonly #run: Listened;
  /** The last entry that the subscriber knows; null if there is no subscriber. */
  #known: LogIndex | null = null;
  /** The subscription has ended without a reason of the manual's table, as only at a stop. */
  #hasEnded = false;
  #leader: ServerId | null = null;
  #work: { readonly signal: AbortSignal; readonly term: Term } | null = null;

  constructor(run: Listened) {
    this.#run = run;
  }

  attach(server: Server): void {
    const { site, process, id } = this.#run;
    const chance = site.stage.chance(`subscriber of ${id}`);
    server.whileLeader((signal, term) => this.#run.guarded(() => this.#works(signal, term)));
    if (chance.happens(0.5)) return;
    const pause = chance.pick([0, 0, 40]);
    const capacity = chance.pick([2, 10_000]);
    process.after(chance.pick([0, chance.below(2000)]), () =>
      this.#subscribe(server, capacity, pause),
    );
  }

  onLeader(leader: ServerId | null, term: Term): void {
    this.#leader = leader;
    if (leader === null || this.#run.site.log.leaderOf(term) === leader) return;
    this.#lies(`tells onLeader that ${leader} leads term ${term}`);
  }

  onApplied(view: unknown): void {
    this.#run.site.machines.shows(this.#run, stateIn(this.#run.release, view), 0);
  }

  /** Work for a leader must have been told to end by now. */
  check({ role, term }: Status): void {
    const work = this.#work;
    if (work === null || work.signal.aborted || (role === "leader" && term === work.term)) return;
    this.#lies(`lets whileLeader go on after its term ${work.term}`);
  }

  /** What the program of a healthy server has not been told yet; null if it knows all. */
  pendingCondition({ id, role, leaderId, appliedIndex }: Status): string | null {
    if (this.#leader !== leaderId) return `${id} does not tell onLeader of ${leaderId}`;
    const isWorking = this.#work?.signal.aborted === false;
    if (role === "leader" && !isWorking) return `${id} leads, but does not call whileLeader`;
    if (this.#hasEnded) return `${id} runs, but has ended a subscription`;
    const missed = this.#known !== null && this.#callBetween(this.#known, appliedIndex + 1);
    return missed ? `the subscriber of ${id} does not get entry ${missed}` : null;
  }

  #works(signal: AbortSignal, term: Term): void {
    const { site, id, status } = this.#run;
    this.#work = { signal, term };
    const isCaughtUp = site.log.at(status?.appliedIndex ?? 0)?.term === term;
    if (site.log.leaderOf(term) === id && isCaughtUp) return;
    this.#lies(`calls whileLeader before it leads term ${term} with all earlier entries`);
  }

  #subscribe(server: Server, capacity: number, pause: number): void {
    const events = server.subscribe({ after: 0, capacity });
    this.#known = 0;
    const pull = (): void =>
      this.#run.settle(
        () => events.next(),
        (outcome) => {
          if ("error" in outcome || outcome.value.done) {
            this.#known = null;
            this.#hasEnded = "value" in outcome || (outcome.error as Stopped).code === undefined;
            return;
          }
          this.#event(outcome.value.value);
          if (pause === 0) pull();
          else this.#run.process.after(pause, pull);
        },
      );
    pull();
  }

  #event(event: AppliedEvent<OuterState, Response>): void {
    const { site, id } = this.#run;
    const known = this.#known ?? 0;
    const { index } = event;
    this.#known = index;
    site.stage.count("events of subscribers");
    const skips = event.kind === "gap" ? event.after !== known : this.#callBetween(known, index);
    if (index <= known || skips) return this.#lies(`gives a subscriber ${index} after ${known}`);
    if (event.kind === "gap") return this.#gap(event.state, index);
    const isReal = site.log.places.get(callOf(event.command)?.number ?? -1) === index;
    if (!isReal || site.log.at(index)?.term !== event.term) {
      return this.#lies(`gives a subscriber another entry ${index} than the log has`);
    }
    site.machines.outcome(id, index, event.kind === "applied" ? event.result : null);
  }

  #gap(view: unknown, index: LogIndex): void {
    const { site, kernel, status, release } = this.#run;
    // Like `stale`, a gap shows what the disk has, before a peer can say that it is the wrong one.
    if (kernel.hasWrongDisk) return;
    // An install closes the view of a database a moment before it replaces the gap.
    const isInstalling = kernel.state !== null && baseIndex(kernel.state.log) > index;
    if (isInstalling && Object(view).isOpen === false) return;
    const state = stateIn(release, view);
    if (site.program.form === "immutable") return site.machines.showsAt(this.#run, state, index);
    // A live state may have commands whose outcomes are open.
    const isPast = index < state.last && state.last <= (status?.appliedIndex ?? 0);
    if (isPast) this.#lies(`gives a subscriber a gap up to ${index} that has entry ${state.last}`);
  }

  #callBetween(after: LogIndex, before: LogIndex): LogIndex | null {
    for (let index = after + 1; index < before; index++) {
      if (this.#run.site.log.calls.has(index)) return index;
    }
    return null;
  }

  #lies(what: string): void {
    this.#run.site.stage.find("Answers Are True", `${this.#run.id} ${what}`);
  }
}
