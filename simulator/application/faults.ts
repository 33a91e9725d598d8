/** Begins and ends the faults of an application's run. */
import type { ServerId } from "../../kernel/index.ts";
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { LocalMessage } from "../../shell/testing/local-network.ts";
import type { Disturbance } from "./network.ts";
import type { ApplicationFault } from "./plan.ts";
import type { Recorder } from "./recorder.ts";
import { PROPOSAL, type Process, type Scheduler, type Step } from "./scheduler.ts";
import type { Servers } from "./servers.ts";

/** How long a fault waits for the step at which it is aimed, in milliseconds. */
const AIM_TIME = 1000;
/** A fault that is aimed at any step lets fewer than so many pass. */
const MAX_SKIPPED = 6;
/** How long a rival is paused: time enough for the call that overtakes its own. */
const RIVAL_PAUSE = 20;

/**
 * When a fault begins: at once, at any step of its victim, before the next call of an external
 * system, or while the next proposal is open for which a client waits.
 */
type Aim = "now" | "step" | "external" | "proposal";
const USUAL_AIMS: readonly Aim[] = ["now", "step", "step", "external", "external"];
const AIMS: Partial<Record<ApplicationFault["kind"], readonly Aim[]>> = {
  "client-pause": ["step", "external", "external", "external"],
  partition: ["now", "step", "external", "proposal", "proposal", "proposal"],
};

const DISTURBANCES = {
  "broken-connection": ["the connections of clients begin to break", "connections hold again"],
  "message-loss": ["servers begin to lose messages", "no more messages are lost"],
  "message-delay": ["the network becomes slow", "the network is fast again"],
} as const;

/** Ends a fault. Null if the fault had nothing to hit. */
type Heal = (() => void) | null;
type Below = (end: number) => number;
/** Begins a fault at a server or a client, just before `step` if there is one. */
type Strike = (name: string, step?: Step) => void;

const justBefore = (step?: Step): string => (step ? ` just before ${step.text}` : "");

export class Faults {
  readonly #scheduler: Scheduler;
  readonly #recorder: Recorder;
  readonly #servers: Servers;
  readonly #clients: readonly Process[];
  readonly #clockJump: number;
  /** One clock jumps at a time, so that an application can rely on a bound. */
  #hasJumped = false;
  /** The faults that wait for a step. `name` is that of a server or a client. */
  readonly #aiming = new Set<(name: string, step: Step) => void>();

  constructor(
    scheduler: Scheduler,
    recorder: Recorder,
    servers: Servers,
    clients: readonly Process[],
    clockJump: number,
  ) {
    this.#clockJump = clockJump;
    this.#scheduler = scheduler;
    this.#recorder = recorder;
    this.#servers = servers;
    this.#clients = clients;
    const beforeStep = (name: string, step: Step): void => {
      for (const notice of this.#aiming) notice(name, step);
    };
    servers.beforeStep = beforeStep;
    for (const client of clients) client.beforeStep = (step) => beforeStep(client.name, step);
  }

  /** Resolves when `fault` has begun at its time, and has ended. */
  inject(fault: ApplicationFault): Promise<void> {
    return new Promise((resolve) => {
      const hold = (heal: Heal): void => {
        if (heal === null) return resolve();
        this.#recorder.count(fault.kind);
        this.#scheduler.after(fault.kind === "leader-change" ? 0 : fault.lasts, () => {
          heal();
          resolve();
        });
      };
      this.#scheduler.after(fault.at, () => this.#begin(fault, hold));
    });
  }

  #begin({ kind, pick, lasts }: ApplicationFault, hold: (heal: Heal) => void): void {
    const below = randomIntegers(pick);
    const { ids, leader } = this.#servers;
    const any = ids[below(ids.length)] as ServerId;
    const server = below(3) === 0 ? any : (leader?.id ?? any);
    const clients = this.#clients.map(({ name }) => name);
    const [names, victim] = kind === "client-pause" ? [clients, null] : [ids, server];
    const aim = (strike: Strike): void =>
      this.#aim(AIMS[kind] ?? USUAL_AIMS, names, victim, below, strike);
    switch (kind) {
      case "crash":
        return aim((id, step) => hold(this.#crash([id], id, step)));
      case "outage":
        return aim((id, step) => hold(this.#crash(ids, id, step)));
      case "pause":
      case "client-pause":
        return aim((name, step) => {
          const resume = this.#pause(name, step);
          const races = resume !== null && step?.external !== undefined && below(3) > 0;
          hold(races ? this.#race(step, lasts / 2, resume) : resume);
        });
      case "partition":
        return aim((id) => hold(this.#partition(id, below)));
      case "leader-change":
        return aim(() => hold(this.#transfer(below)));
      case "clock-jump":
        return below(4) === 0
          ? this.#aim(USUAL_AIMS, clients, null, below, (it) => hold(this.#jump(it, below)))
          : aim((id) => hold(this.#jump(id, below)));
      case "clock-skew":
        // It holds from the start of the run.
        return hold(null);
      case "broken-connection":
      case "message-loss":
      case "message-delay":
        return hold(this.#disturb({ kind }, DISTURBANCES[kind]));
      default:
        throw new RangeError(`replay: this token is of another property, which has ${kind}`);
    }
  }

  /**
   * Most bugs need a fault between two particular lines, which a random time seldom hits. So most
   * faults wait for a step of `victim`, or for a call or a proposal by any of `names`. Without a
   * victim, the step may be that of any of them.
   */
  #aim(
    aims: readonly Aim[],
    names: readonly string[],
    victim: string | null,
    below: Below,
    strike: Strike,
  ): void {
    const drawn = aims[below(aims.length)];
    // An application may have no external system, or may not have called it yet.
    const aim = drawn === "external" && !this.#callsExternal(names) ? "step" : drawn;
    const fallback = victim ?? (names[below(names.length)] as string);
    if (aim === "now") return strike(fallback);
    // The second call is the likelier one to act on the answer to the first.
    let skipped = aim === "step" ? below(MAX_SKIPPED) : Math.min(below(4), 1);
    const isWanted = (name: string, step: Step): boolean => {
      if (aim === "step") return name === (victim ?? name);
      return aim === "proposal" ? step === PROPOSAL : step.external !== undefined;
    };
    const notice = (name: string, step: Step): void => {
      if (!isWanted(name, step) || !names.includes(name) || skipped-- > 0) return;
      this.#aiming.delete(notice);
      strike(name, step);
    };
    this.#aiming.add(notice);
    this.#scheduler.after(AIM_TIME, () => {
      if (this.#aiming.delete(notice)) strike(fallback);
    });
  }

  /**
   * Makes two calls of one external function race. The first caller is paused before `step`. If a
   * rival is about to make that call after so many milliseconds, it waits, and the first goes on.
   * So the late call lands in the middle of the rival's work, such as between a read and a write.
   */
  #race({ external }: Step, milliseconds: number, resume: () => void): Heal {
    let isOver = false;
    let resumeRival: Heal = null;
    const endRivalPause = (): void => {
      resumeRival?.();
      resumeRival = null;
    };
    const endPause = (): void => {
      if (!isOver) resume();
      isOver = true;
      this.#aiming.delete(notice);
    };
    const notice = (rival: string, step: Step): void => {
      if (step.external !== external) return;
      resumeRival = this.#pause(rival, step);
      endPause();
      this.#scheduler.after(RIVAL_PAUSE, endRivalPause);
    };
    this.#scheduler.after(milliseconds, () => isOver || this.#aiming.add(notice));
    return () => {
      endPause();
      endRivalPause();
    };
  }

  #callsExternal(names: readonly string[]): boolean {
    return names.some((it) => this.#servers.calls.externalCallers.has(it));
  }

  /** `step` is that of `victim`, which is one of `ids`. */
  #crash(ids: readonly ServerId[], victim: ServerId, step?: Step): Heal {
    if (ids.includes(this.#servers.leader?.id ?? "")) this.#recorder.reach("a leader crashes");
    const others = ids.length > 1 ? ", and so do all other servers" : "";
    this.#recorder.trace(`${victim} crashes${justBefore(step)}${others}`);
    const restarts = ids.map((id) => this.#servers.crash(id));
    return () => {
      for (const restart of restarts) restart();
    };
  }

  /** `name` is that of a client or a server. */
  #pause(name: string, step?: Step): Heal {
    const { leader, term } = this.#servers;
    const client = this.#clients.find((it) => it.name === name);
    const resume = client ? client.pause() : this.#servers.pause(name);
    if (resume === null) return null;
    this.#recorder.trace(`${name} is paused${justBefore(step)}`);
    return () => {
      if (leader?.id === name && this.#servers.term > term)
        this.#recorder.reach("a paused leader wakes after another was elected");
      this.#recorder.trace(`the pause of ${name} ends`);
      resume();
    };
  }

  #partition(id: ServerId, below: Below): Heal {
    if (this.#servers.ids.length === 1) return null;
    const ways: readonly (readonly [string, (message: LocalMessage) => boolean])[] = [
      [`${id} no longer hears its peers`, ({ to }) => to === id],
      [`the peers of ${id} no longer hear it`, ({ from }) => from === id],
      ["all servers are cut off from each other", () => true],
    ];
    const [text, cuts] = ways[below(ways.length + 2)] ?? [
      `${id} is cut off from its peers`,
      ({ from, to }) => from === id || to === id,
    ];
    return this.#disturb({ kind: "partition", cuts }, [text, "that partition ends"]);
  }

  #jump(name: string, below: Below): Heal {
    if (this.#clockJump === 0 || this.#hasJumped) return null;
    const clock = this.#scheduler.clockOf(name);
    const size = below(2) === 0 ? this.#clockJump : 1 + below(this.#clockJump);
    const move = (by: number): void => {
      clock.ahead += by;
      this.#hasJumped = !this.#hasJumped;
      this.#recorder.trace(`the clock of ${name} jumps ${by < 0 ? "back" : "ahead"} by ${size} ms`);
    };
    const by = below(2) === 0 ? size : -size;
    move(by);
    return () => move(-by);
  }

  #transfer(below: Below): Heal {
    const { leader, ids } = this.#servers;
    const others = ids.filter((id) => id !== leader?.id);
    const to = others[below(others.length)];
    if (leader === undefined || to === undefined) return null;
    this.#recorder.trace(`${leader.id} is asked to hand leadership to ${to}`);
    // Other faults may well make it fail.
    this.#servers.ask(leader.id, (server) => server.transfer(to)).catch(() => {});
    return () => {};
  }

  #disturb(disturbance: Disturbance, [begins, ends]: readonly [string, string]): Heal {
    const { disturbances } = this.#servers.network;
    disturbances.add(disturbance);
    this.#recorder.trace(begins);
    return () => {
      disturbances.delete(disturbance);
      this.#recorder.trace(ends);
    };
  }
}
