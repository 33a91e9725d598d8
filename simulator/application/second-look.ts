/**
 * A run that passes may have checked nothing: no call has succeeded, or a check of `eventually`
 * has found nothing. Faults can be the reason, so runs without faults decide.
 */
import { type Failed, failedOf } from "./failure.ts";
import { type ApplicationPlan, drawApplicationPlan } from "./plan.ts";
import { type Application, type ApplicationRun, runApplication } from "./run.ts";
import { idleFinding, type Work } from "./workload.ts";

/** Clients may call one server only, which must lead in one of so many runs. */
const CALM_RUNS = 20;

export class SecondLook {
  readonly #application: Application;
  readonly #proven = new Set<Work>();
  /** For each check that has returned undefined, the first plan that has passed by that. */
  readonly #doubts = new Map<string, ApplicationPlan>();

  constructor(application: Application) {
    this.#application = application;
  }

  /** A run that fails by what is known after `run`, which has passed. Null if there is none. */
  async atChecks(plan: ApplicationPlan, run: ApplicationRun): Promise<Failed | null> {
    const application = this.#application;
    const news = run.silentChecks.filter((it) => !this.#doubts.has(it));
    for (const key of news) this.#doubts.set(key, plan);
    if (news.length > 0) await runApplication(application, this.#calm(plan, 0), "patient");
    for (const [key, doubted] of this.#doubts) {
      if (!application.conditions.has(key)) continue;
      this.#doubts.delete(key);
      const failed = failedOf(doubted, await runApplication(application, doubted));
      if (failed !== null) return failed;
    }
    return null;
  }

  /** A run that shows that some work never succeeds. Null if it does. */
  async atWork(plan: ApplicationPlan, run: ApplicationRun): Promise<Failed | null> {
    const tried = [...run.workload.verdicts.keys()];
    const suspectsAfter = ({ workload }: ApplicationRun): readonly Work[] => {
      for (const [work, hasSucceeded] of workload.verdicts)
        if (hasSucceeded) this.#proven.add(work);
      return tried.filter((it) => !this.#proven.has(it));
    };
    const calmRuns: ApplicationRun[] = [];
    let suspects = suspectsAfter(run);
    while (suspects.length > 0 && calmRuns.length < CALM_RUNS) {
      const calmPlan = this.#calm(plan, calmRuns.length);
      // Its own failure does not count: a test may assert that some fault has happened.
      const calm = await runApplication(this.#application, calmPlan, "shown");
      calmRuns.push(calm);
      suspects = suspectsAfter(calm);
    }
    const workloads = calmRuns.map((it) => it.workload);
    const finding = idleFinding(workloads, suspects);
    // What no calm run has tried is work that only faults call for.
    if (finding === null) for (const work of suspects) this.#proven.add(work);
    return calmRuns[0] === undefined
      ? null
      : failedOf(this.#calm(plan, 0), { ...calmRuns[0], finding });
  }

  #calm({ seed, deployments }: ApplicationPlan, count: number): ApplicationPlan {
    const settings = { ...this.#application.settings, faults: [] };
    return drawApplicationPlan(settings, (seed + count) | 0, deployments !== undefined);
  }
}
