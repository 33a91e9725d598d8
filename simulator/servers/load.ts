/** The simulator's own requests, beside those of the clients. They go to any server. */

import type { Chance } from "../../lib/tables/chance.ts";
import { propose, read } from "./calls.ts";
import type { CallKind } from "./envelope.ts";
import type { ServerRun } from "./server-run.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";

const ODD_KINDS: readonly CallKind[] = ["slow", "throw", "overflow", "mended", "bad"];
const ODD_TEXT = 'ä€😀\u0000\n"\\';
/** The last is too long for a server. */
const LONG_TEXTS = [3000, 3000, 40_000, 1 << 20];

export class Load {
  isOn = true;
  readonly #site: Site;
  readonly #chance: Chance;
  readonly #kinds: readonly CallKind[];
  /** So many commands are plain at first: a server must not trust a machine for its past. */
  readonly #plainCalls: number;

  constructor(site: Site) {
    const chance = site.stage.chance("load");
    this.#site = site;
    this.#chance = chance;
    const odd = ODD_KINDS.filter(() => chance.happens(0.5));
    const hidesChanges = site.program.form === "in-place" && site.program.isMostlyPure;
    if (hidesChanges) odd.push("throw", "throw");
    if (site.options.hasUpgrade) odd.push("mended");
    this.#kinds = ["note", "note", "note", ...odd];
    this.#plainCalls = chance.happens(hidesChanges ? 0.7 : 0.1) ? 100 : 0;
  }

  *steadily(): Script {
    const pace = this.#chance.pick([100, 300, 600]);
    while (this.isOn) {
      const run = this.#site.target(this.#chance.below(1000)).run;
      for (let left = this.#chance.pick([1, 1, 3]); left > 0; left--) this.#send(run, "");
      if (this.#isPlain && run === this.#site.leader?.run && run?.open.size === 0) this.burst(run);
      yield this.#chance.below((this.#isPlain ? 50 : pace) + this.#site.stage.injector.patienceMs);
    }
  }

  /** Batches at the leader, a few milliseconds apart. */
  *flurry(): Script {
    const chance = this.#chance;
    for (let batches = 1 + chance.below(4); batches > 0 && this.isOn; batches--) {
      const run = this.#site.leader?.run ?? null;
      for (let left = chance.pick([1, 2, 5]); left > 0; left--) this.#send(run, "");
      yield chance.below(chance.pick([6, 40]));
    }
  }

  burst(run: ServerRun | null): void {
    const chance = this.#chance;
    for (let left = 10 + chance.below(40); left > 0; left--) {
      this.#send(
        run,
        chance.happens(0.1) && !this.#isPlain ? "x".repeat(chance.pick(LONG_TEXTS)) : "",
      );
    }
  }

  /** Commands that fail, each on its own. */
  failures(run: ServerRun | null): void {
    for (let left = 20 + this.#chance.below(40); left > 0 && run?.server; left--) {
      propose(run, { kind: "throw" });
    }
  }

  get #isPlain(): boolean {
    return this.#site.log.calls.size < this.#plainCalls;
  }

  #send(run: ServerRun | null, padding: string): void {
    const chance = this.#chance;
    if (!run?.server) return;
    if (chance.happens(0.3)) return read(run);
    const patience = chance.happens(0.1) ? 1 + chance.below(20) : undefined;
    const text = chance.happens(0.2) ? ODD_TEXT + padding : padding;
    const kind = this.#isPlain ? "note" : chance.pick(this.#kinds);
    const inSession = this.#site.usesSession() && !this.#wouldOverload;
    propose(run, { kind, text, patience, inSession });
  }

  /**
   * With more sessions in use than a small table has room for, each evicts the others, whose
   * attempts then expire and are sent again. On slow links and disks those retries alone are more
   * than a cluster can commit, and no new server could catch up with them.
   */
  get #wouldOverload(): boolean {
    const { runs, program, stage } = this.#site;
    const inFlight = runs.reduce((sum, { inSessions }) => sum + inSessions, 0);
    return stage.injector.patienceMs > 0 && inFlight >= program.maxSessions;
  }
}
