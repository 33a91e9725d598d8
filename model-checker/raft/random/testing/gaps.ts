/** The user's own properties must not pass because the runs gave them nothing to judge. */
import { counted } from "../../../../lib/text/format.ts";
import type { Kernel } from "../../model/kernel.ts";
import { notingCalls, PropertyError } from "../../model/own-properties.ts";
import type { PropertySelection } from "../../model/property-selection.ts";
import type { CoverageCounter } from "./coverage.ts";

/** The most runs that are added to close a gap. */
const MOST_ADDED_RUNS = 300;
/** The situation without which a run has only had elections. */
const COMMIT = "entry committed";

export class Gaps {
  /** The kernel to run. It notes what its properties see. */
  readonly kernel: Kernel;
  readonly #calls: ReturnType<typeof notingCalls>;
  readonly #counter: CoverageCounter;
  readonly #isOnlyOwn: boolean;

  constructor(kernel: Kernel, properties: PropertySelection, counter: CoverageCounter) {
    this.#calls = notingCalls(kernel);
    this.kernel = kernel.own === undefined ? kernel : this.#calls.kernel;
    this.#counter = counter;
    this.#isOnlyOwn = properties === "own";
  }

  /**
   * fast-check does not tell a property which run is its last. So no run may end with a gap: this
   * calls `addRun` until there is none.
   * @throws PropertyError if one stays open.
   */
  close(addRun: () => void): void {
    for (let added = 0, open = this.#open(); open.length > 0; added++, open = this.#open()) {
      if (added === MOST_ADDED_RUNS) {
        const runs = counted(this.#counter.coverage.runs, "run");
        throw new PropertyError(`Incomplete after ${runs}: ${open.join("; and ")}`);
      }
      addRun();
    }
  }

  #open(): readonly string[] {
    const { own = [] } = this.kernel;
    const { reached } = this.#counter;
    const names = own.map(({ name }) => name).filter((name) => !reached.has(name));
    const unseen = own.filter(({ name }) => this.#calls.unevaluated().includes(name));
    // Our properties demand a commit of each run. Without any invariant, only a goal can fail.
    const isIdle = this.#isOnlyOwn && !reached.has(COMMIT);
    const demanded = this.#isOnlyOwn && own.every((it) => it.own === "goal") ? names : [];
    return [
      ...this.#calls.blind(names),
      ...unseen.map(({ name, over }) => `"${name}" was never evaluated, because ${whyNo(over)}`),
      ...(isIdle ? ['no leader has committed an entry: leave out `properties: "own"`'] : []),
      ...demanded.map((name) => `no run reaches "${name}", and there is no invariant to check`),
    ];
  }
}

function whyNo(view: string): string {
  return `no run had the view "${view}": allow more \`servers\` or \`tactics\``;
}
