/** The simulator's own requests, beside those of the clients. They go to any server. */
import { propose, read } from "./calls.ts";
import type { Dice } from "./dice.ts";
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
  readonly #dice: Dice;
  readonly #kinds: readonly CallKind[];
  /** So many commands are plain at first: a server must not trust a machine for its past. */
  readonly #plainCalls: number;

  constructor(site: Site) {
    const dice = site.stage.dice("load");
    this.#site = site;
    this.#dice = dice;
    const odd = ODD_KINDS.filter(() => dice.chance(0.5));
    const hidesChanges = site.program.form === "in-place" && site.program.isMostlyPure;
    if (hidesChanges) odd.push("throw", "throw");
    if (site.options.hasUpgrade) odd.push("mended");
    this.#kinds = ["note", "note", "note", ...odd];
    this.#plainCalls = dice.chance(hidesChanges ? 0.7 : 0.1) ? 100 : 0;
  }

  *steadily(): Script {
    const pace = this.#dice.one([100, 300, 600]);
    while (this.isOn) {
      const run = this.#site.target(this.#dice.below(1000)).run;
      for (let left = this.#dice.one([1, 1, 3]); left > 0; left--) this.#send(run, "");
      if (this.#isPlain && run === this.#site.leader?.run && run?.open.size === 0) this.burst(run);
      yield this.#dice.below(this.#isPlain ? 50 : pace);
    }
  }

  /** Batches at the leader, a few milliseconds apart. */
  *flurry(): Script {
    const dice = this.#dice;
    for (let batches = 1 + dice.below(4); batches > 0 && this.isOn; batches--) {
      const run = this.#site.leader?.run ?? null;
      for (let left = dice.one([1, 2, 5]); left > 0; left--) this.#send(run, "");
      yield dice.below(dice.one([6, 40]));
    }
  }

  burst(run: ServerRun | null): void {
    const dice = this.#dice;
    for (let left = 10 + dice.below(40); left > 0; left--) {
      this.#send(run, dice.chance(0.1) && !this.#isPlain ? "x".repeat(dice.one(LONG_TEXTS)) : "");
    }
  }

  get #isPlain(): boolean {
    return this.#site.log.calls.size < this.#plainCalls;
  }

  #send(run: ServerRun | null, padding: string): void {
    const dice = this.#dice;
    if (!run?.server) return;
    if (dice.chance(0.3)) return read(run);
    const patience = dice.chance(0.1) ? 1 + dice.below(20) : undefined;
    const text = dice.chance(0.2) ? ODD_TEXT + padding : padding;
    propose(run, { kind: this.#isPlain ? "note" : dice.one(this.#kinds), text, patience });
  }
}
