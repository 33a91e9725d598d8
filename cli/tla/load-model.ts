/** Loads a model within the time limit: loading evaluates constants, and that may take long. */
import { loadModel, type TlaModel } from "../../tla-checker/exploration/model.ts";
import { type LoadOptions, readInstance } from "../../tla-checker/load.ts";
import { type Limits, Preempted, preemptible } from "../../tla-checker/preemption.ts";

/** As `loadFile`. After the limit, a model whose check stops at once, with the usual report. */
export async function loadWithin(
  limits: Limits,
  moduleFile: string,
  configFile: string,
  options: LoadOptions,
): Promise<TlaModel> {
  const { root, find, config } = await readInstance(moduleFile, configFile, options.libraries);
  try {
    return preemptible(limits, 0, () => loadModel(root, find, config, options));
  } catch (error) {
    if (!(error instanceof Preempted)) throw error;
    const stop = (): never => {
      throw error;
    };
    return {
      module: root,
      // A model without variables is never asked for its states.
      variables: ["unknown"],
      actions: [],
      initialStates: stop,
      assumptions: [],
      postconditions: [],
      invariants: [],
      initialGoals: [],
      stepGoals: [],
      lastingGoals: [],
      isInside: stop,
      fingerprint: stop,
      plainFingerprint: stop,
      alias: null,
      checksDeadlock: false,
      leftOut: [],
    };
  }
}
