/** What the rule of induction must know of a statement in `spec/statement/`. */
import type { Ground } from "../argument/grounds.ts";
import type { Term } from "../smt/terms.ts";
import type { Kind } from "./kinds.ts";
import type { Exports, Reasoning, Texts } from "./reasoning.ts";

/** The code that a statement calls, as far as the interpreter does not read it. */
export interface Surroundings {
  /** By file: what stands for its exports. */
  readonly models: Readonly<Record<string, Exports>>;
  /** The tactics by which a proof learns facts about that code. */
  readonly tactics: Exports;
  /** Whether all calls of that code so far return. */
  readonly allReturn: () => Term;
}

export interface Statement extends Texts {
  /** The word for one of its states, as in "the first cluster". */
  readonly noun: string;
  readonly surroundings: (reasoning: Reasoning) => Surroundings;

  /** The types of the statement, as kinds. The rule refuses a statement with other types. */
  readonly state: Kind;
  readonly first: {
    readonly name: string;
    readonly takes: Readonly<Record<string, Kind>>;
    /** A function of the statement that is assumed of those arguments, and of each name. */
    readonly assumes?: { readonly name: string; readonly ground: Ground };
  };
  /** The parameters of each event that follow the state. */
  readonly events: Readonly<Record<string, string>>;
  /**
   * If the statement says "there is such a value", that is the second parameter of `properties`.
   */
  readonly witness?: Kind;
  /**
   * A statement may export several `CLAIMS` in place of `properties`, to be proved one by one. This
   * is the one to prove. The rule refuses a statement with a claim that is not `among` these.
   */
  readonly claim?: { readonly name: string; readonly among: readonly string[] };
  /** The further parameters of `properties`. */
  readonly properties: string;

  /** The statement on whose proof this one builds. */
  readonly inner?: Statement;
  /** The module that declares the tactics for that inner statement. */
  readonly innerTactics?: string;
  /** The phases in which the ghost lags behind the state. */
  readonly silentSteps?: readonly string[];
}
