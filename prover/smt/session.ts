/** A conversation with Z3 in SMT-LIB. It blocks its thread. */
import type { Z3Package } from "../../lib/z3.ts";

export type Answer = "sat" | "unsat" | "unknown";

export interface SessionOptions {
  readonly isForProof: boolean;
  readonly seed: number;
}

/** Only patterns instantiate quantifiers, and only a few rounds deep. */
function optionsOf({ isForProof, seed }: SessionOptions): Readonly<Record<string, string>> {
  return {
    auto_config: "false",
    "smt.mbqi": "false",
    "smt.arith.solver": "2",
    "smt.random_seed": String(seed),
    "smt.qi.eager_threshold": "5",
    "smt.qi.lazy_threshold": "5",
    "smt.case_split": isForProof ? "3" : "1",
  };
}

export class Session {
  readonly #z3: Z3Package;
  readonly #context: ReturnType<Z3Package["Z3"]["mk_context"]>;
  #spent = 0;

  constructor(z3: Z3Package, options: SessionOptions) {
    this.#z3 = z3;
    // Z3's options are global, and a new context starts from those that the last session left.
    // Setting them afterwards does not undo all of their effect. So each session sets every option
    // that any session sets before it makes its context, and its answers do not depend on the past.
    const own = Object.entries(optionsOf(options));
    for (const [name, value] of own) z3.Z3.global_param_set(name, value);
    const config = z3.Z3.mk_config();
    this.#context = z3.Z3.mk_context(config);
    z3.Z3.del_config(config);
    this.send(own.map(([name, value]) => `(set-option :${name} ${value})`).join(""));
  }

  /**
   * @throws Error if Z3 reports an error. Z3 itself would skip the faulty command, and then solve a
   * different problem.
   */
  send(text: string): string {
    const { em } = this.#z3;
    // The package's own wrapper is asynchronous, and may read its text after it was freed.
    const bytes = new TextEncoder().encode(`${text}\0`);
    const address = em._malloc(bytes.length);
    em.HEAPU8.set(bytes, address);
    const types = ["number", "number"];
    const answer = em.ccall("Z3_eval_smtlib2_string", "string", types, [this.#context, address]);
    em._free(address);
    if (answer.includes("(error")) throw new Error(`Z3: ${answer.slice(0, 400)}`);
    return answer.trim();
  }

  /** The limit counts steps of the solver, so an answer does not depend on the machine. */
  check(mostSteps: number): { readonly answer: Answer; readonly steps: number } {
    const limit = Math.min(Math.ceil(mostSteps), 2 ** 32 - 1);
    const answer = this.send(`(set-option :rlimit ${limit})(check-sat)(set-option :rlimit 0)`);
    const before = this.#spent;
    this.#spent = Number(/\d+/.exec(this.send("(get-info :rlimit)"))?.[0]);
    const steps = this.#spent - before;
    return { answer: answer === "sat" || answer === "unsat" ? answer : "unknown", steps };
  }

  close(): void {
    this.#z3.Z3.del_context(this.#context);
  }
}
