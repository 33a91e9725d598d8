/** One run of an application's test: its cluster, its clients, and the limits of its time. */
import type { ServerId } from "../../kernel/index.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { catchUncaught } from "../host/uncaught.ts";
import type { Run } from "../result.ts";
import { callText } from "./answers.ts";
import type { Remote, SimulatedCluster } from "./api.ts";
import { currentContext, TEST, whenSettled } from "./calls.ts";
import { Checks, MAX_POLL_INTERVAL } from "./checks.ts";
import { Clients } from "./clients.ts";
import { skewClocks } from "./clocks.ts";
import { compareStates } from "./equal-states.ts";
import { Faults } from "./faults.ts";
import { replaceGlobals } from "./globals.ts";
import { LONG_LATENCY } from "./network.ts";
import type { ApplicationPlan, Settings } from "./plan.ts";
import { RealIoWatch } from "./real-io.ts";
import { Recorder } from "./recorder.ts";
import type { Release } from "./release.ts";
import { Rollout } from "./rollout.ts";
import { contexts, type Process, Scheduler } from "./scheduler.ts";
import { Servers } from "./servers.ts";
import { invoke, type Path, stub } from "./stub.ts";
import { renewPauses, watchThrows } from "./thrown.ts";
import { sleep } from "./timers.ts";
import type { Workload } from "./workload.ts";

type AnyCluster = SimulatedCluster<unknown, unknown, unknown, unknown>;

export interface Application {
  /** A machine, or a function that makes one. */
  readonly machine: object;
  /** The same for the release that runs today, if the test deploys another machine. */
  readonly upgradeFrom?: object | undefined;
  readonly test: (cluster: AnyCluster) => unknown;
  readonly settings: Settings;
  /** The checks of `eventually` that have returned a value in some run, by their keys. */
  readonly conditions: Set<string>;
}

export interface ApplicationRun extends Run {
  /** How many events it has taken. */
  readonly steps: number;
  /** The first real I/O of the code under test, with its line. */
  readonly realIo: string | null;
  readonly workload: Workload;
  /** The keys of the checks of `eventually` that have passed by returning undefined. */
  readonly silentChecks: readonly string[];
  /** Whether the test has named a release that runs today. */
  readonly deploys: boolean;
}

/** A `shown` run reads the bodies of responses. A `patient` one asks its silent checks again. */
export type Purpose = "search" | "shown" | "patient";

/** A run that needs more events for one second of virtual time is in a busy loop. */
const MAX_STEPS_PER_SECOND = 50_000;
/** What a run may need beyond that, for a burst of work. */
const SPARE_STEPS = 500_000;
/** The share of `timeToRecover` for which work may go on that the test has left behind. */
const LEFTOVER_SHARE = 1 / 6;

const UNAWAITED_CHECK = "it returns before `await cluster.eventually(...)`";

/** Runs `plan` until a violation is found or the test and its work have ended. */
export async function runApplication(
  application: Application,
  plan: ApplicationPlan,
  purpose: Purpose = "search",
): Promise<ApplicationRun> {
  const restoreGlobals = replaceGlobals();
  try {
    return await new TestRun(application, plan, purpose).run();
  } finally {
    restoreGlobals();
  }
}

class TestRun {
  readonly #application: Application;
  readonly #plan: ApplicationPlan;
  readonly #scheduler: Scheduler;
  readonly #purpose: Purpose;
  readonly #recorder: Recorder;
  readonly #checks: Checks;
  readonly #servers: Servers;
  readonly #test: Process;
  readonly #external: Process;
  readonly #clients: Clients;
  #rollout: Rollout | null = null;
  #deploys = false;
  #stage: "new" | "starting" | "started" | "faults" | "settling" | "settled" = "new";
  /** The time at which the test counts as hanging. */
  #deadline: number;
  #hasEnded = false;

  constructor(application: Application, plan: ApplicationPlan, purpose: Purpose) {
    const { settings } = application;
    const scheduler = new Scheduler(plan.seed, {
      onError: (error) => this.#recorder.threw(error, "nothing catches"),
      onEndlessLoop: (error) => this.#recorder.loopsForEver(error),
    });
    this.#application = application;
    this.#plan = plan;
    this.#purpose = purpose;
    this.#scheduler = scheduler;
    this.#recorder = new Recorder(() => scheduler.now, purpose === "shown");
    this.#checks = new Checks(application.conditions, this.#recorder);
    this.#deadline = settings.timeToRecover;
    this.#test = scheduler.spawn(TEST);
    this.#external = scheduler.spawn("an external system");
    this.#clients = new Clients(plan, settings.clients, scheduler, this.#recorder);
    this.#servers = new Servers(plan, settings, scheduler, this.#recorder);
    const skew = plan.faults.find(({ kind }) => kind === "clock-skew");
    if (skew === undefined || settings.clockSkew === 0) return;
    const names = [...this.#servers.ids, ...this.#clients.all.map(({ name }) => name)];
    this.#recorder.count(skew.kind);
    this.#recorder.trace(skewClocks(scheduler, names, settings.clockSkew, skew.pick));
  }

  async run(): Promise<ApplicationRun> {
    const [scheduler, recorder] = [this.#scheduler, this.#recorder];
    const release = catchUncaught((_kind, error) => {
      const process = contexts.getStore()?.process;
      if (process?.scheduler !== scheduler) return false;
      if (process.isAlive) recorder.threw(error, `in the code of ${process.name}, nothing catches`);
      return true;
    });
    const unwatch = watchThrows((error) => {
      const { process, mistakes } = contexts.getStore() ?? {};
      if (process?.scheduler !== scheduler || process === scheduler.root) return;
      if (mistakes !== undefined) mistakes.push(error);
      else if (process.isAlive) recorder.suspect(error, `the code of ${process.name} throws`);
    });
    const watch = new RealIoWatch(scheduler);
    try {
      this.#test.run(() => this.#runTest());
      await scheduler.runUntil(() => this.#isOver());
      const run = recorder.result();
      const { steps } = scheduler;
      if (this.#purpose === "patient") await this.#askChecksAgain();
      await this.#stop();
      return {
        ...run,
        finding: this.#rollout ? this.#rollout.explained(run.finding) : run.finding,
        steps,
        realIo: watch.found,
        workload: recorder.workload,
        silentChecks: [...this.#checks.silent.keys()],
        deploys: this.#deploys,
      };
    } finally {
      watch.close();
      unwatch();
      release();
    }
  }

  /** The test's own processes, and not those of the servers. */
  get #processes(): readonly Process[] {
    return [this.#test, this.#external, ...this.#clients.all];
  }

  /** Gives the workers time, and then the checks. The run has its result already. */
  async #askChecksAgain(): Promise<void> {
    const scheduler = this.#scheduler;
    const end = scheduler.now + this.#application.settings.timeToRecover * LEFTOVER_SHARE;
    if (this.#checks.silent.size === 0) return;
    await scheduler.runUntil(() => scheduler.now > end);
    this.#test.run(() => this.#checks.askAgain());
    await scheduler.runUntil(() => scheduler.now > end + MAX_POLL_INTERVAL);
  }

  #runTest(): void {
    const cluster: AnyCluster = {
      ids: this.#servers.ids,
      start: (program, options) => this.#start(program, options),
      external: (service) => this.#externalOf(service),
      runClients: (operation) => this.#runClients(operation),
      eventually: (check) => this.#eventually(check),
      read: <V>(part?: (state: unknown) => V) => this.#servers.read(part) as Promise<V>,
      log: (text) => this.#recorder.trace(`${currentContext().process.name}: ${text}`),
    };
    whenSettled(
      () => this.#application.test(cluster),
      (outcome) => {
        if ("error" in outcome) return this.#recorder.threw(outcome.error, "the test throws");
        const what = this.#whyUnfinished(outcome.value);
        if (what !== null) this.#recorder.find({ rule: "Your Test", what, details: [] });
        else void this.#awaitLeftovers();
      },
    );
  }

  /**
   * A forgotten `await` must not hide a failing assertion, so the run goes on while the test, a
   * client or an external system has work left. A correct background loop never ends, so reaching
   * the limit is no failure.
   */
  async #awaitLeftovers(): Promise<void> {
    const scheduler = this.#scheduler;
    const { timeToRecover } = this.#application.settings;
    const processes = this.#processes;
    const duesUntil = (end: number): readonly number[] =>
      processes.flatMap(({ waits }) => [...waits].map(({ due }) => due)).filter((it) => it <= end);
    const lastDue = Math.max(scheduler.now, ...duesUntil(scheduler.now + timeToRecover));
    const giveUpAt = lastDue + timeToRecover * LEFTOVER_SHARE;
    const isActive = ({ lastStepAt }: Process): boolean =>
      lastStepAt > scheduler.now - LONG_LATENCY;
    this.#deadline = Number.POSITIVE_INFINITY;
    do await sleep(scheduler.root, LONG_LATENCY);
    while (
      scheduler.now < giveUpAt &&
      (processes.some(isActive) || duesUntil(giveUpAt).length > 0)
    );
    if (this.#checks.open > 0)
      this.#recorder.find({ rule: "Your Test", what: UNAWAITED_CHECK, details: [] });
    const servers = this.#servers;
    const finding =
      servers.calls.unawaited.finding ??
      (await compareStates(() => servers.holders, scheduler.root));
    if (finding !== null) this.#recorder.find(finding);
    this.#hasEnded = true;
  }

  /** Why a test that has returned `value` has not passed; null if it has. */
  #whyUnfinished(value: unknown): string | null {
    if (this.#stage !== "settled") return "it returns before `await cluster.runClients(...)`";
    if (this.#checks.open > 0) return UNAWAITED_CHECK;
    return value === false ? "it returns false" : null;
  }

  #isOver(): boolean {
    const { now, steps } = this.#scheduler;
    this.#recorder.confirmSuspect();
    renewPauses();
    const isSpinning = steps > SPARE_STEPS + (now / 1000) * MAX_STEPS_PER_SECOND;
    if (this.#hasEnded || this.#recorder.finding !== null) return true;
    if (now <= this.#deadline && !isSpinning) return false;
    const { timeToRecover } = this.#application.settings;
    const what = isSpinning
      ? `the code is busy without a pause: it took ${steps} events to get to ${now} ms`
      : `${this.#waitsFor()} after ${timeToRecover} ms without faults`;
    const details = isSpinning ? [] : ["If it may take longer, raise the option `timeToRecover`"];
    this.#recorder.find({ rule: "Progress", what, details });
    return true;
  }

  #waitsFor(): string {
    const { busy } = this.#clients;
    if (busy.size > 0) return `an operation of ${[...busy].join(", ")} has not returned`;
    if (this.#stage === "starting" || this.#stage === "settling")
      return "the servers are not ready";
    return "the test has not returned";
  }

  /** The test has made progress, and may go on for `timeToRecover` after so many milliseconds. */
  #extend(milliseconds = 0): void {
    const time = this.#scheduler.now + milliseconds + this.#application.settings.timeToRecover;
    this.#deadline = Math.max(this.#deadline, time);
  }

  /** The servers hold real resources, such as an observer of the heap. */
  async #stop(): Promise<void> {
    for (const process of this.#processes) process.kill();
    let hasStopped = false;
    const giveUpAt = this.#scheduler.now + this.#application.settings.timeToRecover;
    void this.#scheduler.root.run(() => this.#servers.stop().then(() => (hasStopped = true)));
    await this.#scheduler.runUntil(() => hasStopped || this.#scheduler.now > giveUpAt);
    this.#scheduler.root.kill();
  }

  async #start<T>(
    program: Release["program"],
    options: { readonly upgradeFrom?: Release["program"] } = {},
  ): Promise<(id?: ServerId) => T> {
    const { machine, upgradeFrom } = this.#application;
    if (typeof options !== "object") throw new TypeError("start: expected { upgradeFrom }");
    assertKnownOptions("start", options, { upgradeFrom: true });
    const { upgradeFrom: oldProgram = program } = options;
    if (typeof program !== "function" || typeof oldProgram !== "function")
      throw new TypeError("start: expected a function");
    if (this.#stage !== "new") throw new Error("start: a run can call it only once");
    this.#stage = "starting";
    const newest = { machine, program };
    const old = { machine: upgradeFrom ?? machine, program: oldProgram };
    this.#deploys = upgradeFrom !== undefined || options.upgradeFrom !== undefined;
    if (this.#deploys && this.#plan.deployments !== undefined)
      this.#rollout = new Rollout([old, newest], this.#servers, this.#scheduler, this.#recorder);
    await this.#servers.start(this.#rollout === null ? newest : old, newest);
    this.#stage = "started";
    this.#extend();
    return (id = this.#servers.any()) => this.#servers.connect(id);
  }

  #externalOf<Service>(service: Service): Remote<Service> {
    const callee = { process: this.#external, connections: new Set<() => void>() };
    const own = (typeof service === "function" && service.name) || "external";
    const call = (path: Path, given: unknown[]): Promise<unknown> =>
      this.#servers.calls.make({
        text: callText(path.join(".") || own, given),
        server: null,
        callee: () => callee,
        handle: () => invoke(service, path, given),
      });
    return stub(() => service, call);
  }

  async #runClients(operation: (client: string) => unknown = () => {}): Promise<void> {
    if (typeof operation !== "function") throw new TypeError("runClients: expected a function");
    if (this.#stage !== "started") {
      throw new Error("runClients: call it once in a run, after `await cluster.start(...)`");
    }
    this.#stage = "faults";
    const { orders, faults, deployments = [] } = this.#plan;
    const end = Math.max(orders.at(-1)?.at ?? 0, ...faults.map(({ at, lasts }) => at + lasts));
    const [recorder, clients] = [this.#recorder, this.#clients];
    const { clockJump } = this.#application.settings;
    this.#extend(end);
    recorder.workload.isOn = true;
    const injector = new Faults(this.#scheduler, recorder, this.#servers, clients.all, clockJump);
    const injected = Promise.all(faults.map((it) => injector.inject(it)));
    const deployed = this.#rollout?.deploy(deployments);
    const worked = clients.work(operation, end);
    await injected;
    this.#extend();
    await deployed;
    this.#extend();
    await worked;
    this.#stage = "settling";
    this.#extend();
    await this.#settle();
    recorder.workload.isOn = false;
    this.#recorder.trace("the faults are over, and all servers have caught up");
    this.#stage = "settled";
    this.#extend();
  }

  /**
   * A request that its client has given up must not take effect between two assertions. But a
   * handler may also wait for ever with good reason, as a long poll does.
   */
  async #settle(): Promise<void> {
    const giveUpAt = this.#scheduler.now + this.#application.settings.timeToRecover / 3;
    do await sleep(this.#test, LONG_LATENCY + 1);
    while (this.#servers.calls.isHandlerRunning && this.#scheduler.now < giveUpAt);
    await this.#servers.caughtUp();
  }

  async #eventually(check: () => unknown): Promise<void> {
    if (typeof check !== "function") throw new TypeError("eventually: expected a function");
    this.#extend(2 * MAX_POLL_INTERVAL);
    await this.#checks.eventually(check, this.#application.settings.timeToRecover);
    this.#extend();
  }
}
