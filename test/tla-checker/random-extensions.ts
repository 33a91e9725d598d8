/** Modules that extend a proved one and assume its proof, for the differential test. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import type { Statement } from "../../tla-checker/proof/conditions.ts";

const tla = String.raw;

export const BASE = tla`---- MODULE Base ----
EXTENDS Integers
VARIABLE x
TypeOK == x \in 0..3
Init == x \in 0..1
Put(n) == n # x /\ x' = n
PutLemma(n) == n <= 1
Copy(n) == n >= 0 /\ x' = n'
Raise == x < 2 /\ x' = x + 1
RaiseLemma == x < 2
Keep(n) == x' = x /\ n >= 0
Outer(n) == Keep(n)
OuterLemma(n) == FALSE
Next == Raise \/ \E n \in 0..1 : Put(n) \/ Copy(n) \/ Outer(n)
Inv == x <= 2
Lemmas == x # 3
====`;

export const OF_BASE: Statement = {
  init: "Init",
  next: "Next",
  invariants: ["TypeOK", "Inv"],
  lemmas: "Lemmas",
};

export const OF_EXTENSION: Statement = {
  init: "MInit",
  next: "MNext",
  invariants: ["MInv"],
  lemmas: "MLemmas",
  stepProperties: "MSteps",
  assumed: { module: "Base", ...OF_BASE },
};

/** The checker checks what the prover assumes, too. */
export const EXTENSION_CONFIG = `INIT MInit NEXT MNext CHECK_DEADLOCK FALSE
INVARIANTS TypeOK Inv Lemmas MInv MLemmas PROPERTY Steps`;

export type Parts = Partial<Record<"init" | "next" | "inv" | "lemma" | "steps", string>>;

export function extension(parts: Parts): string {
  const { init = tla`Init /\ y = 0`, next = tla`Next /\ UNCHANGED y` } = parts;
  const { inv = "TRUE", lemma = "TRUE", steps = "TRUE" } = parts;
  return tla`---- MODULE M ----
EXTENDS Base
VARIABLE y
MInit == ${init}
MNext == ${next}
MInv == y \in 0..3 /\ (${inv})
MLemmas == ${lemma}
MSteps == ${steps}
Steps == [][MSteps]_<<x, y>>
====`;
}

/** Alternatives by nonterminal, apart by `;`. */
const GRAMMAR: Readonly<Record<string, string>> = {
  n: "0; 1; 1; 2; 3",
  e: "%n; %n; x; y; 3 - y",
  p: tla`%e <= %e; %e # %e; x <= %n; y <= %n; <<0, 1>>[%e] < 2; ENABLED %E; ~ENABLED %E`,
  q: tla`x' <= %e; x' # %e; y' = %e; y' >= y; x' <= x + 1; UNCHANGED y; <<0, 1, 1>>[x' + 1] < 2`,
  X: tla`Next; Next; Raise; Put(%e); Outer(%e); \E n \in 0..%n : Put(n); UNCHANGED x; x' = %e;
    x' \in 0..%n; IF %e < 2 THEN Raise ELSE Put(%e)`,
  Y: tla`UNCHANGED y; UNCHANGED y; y' = %e; y' \in 0..%n`,
  A: tla`%X /\ %Y; %X /\ %Y; %Y /\ %X; %Y /\ Copy(y); %e < %e /\ %X /\ %Y`,
  E: tla`%X; %A; %A /\ %q; %A /\ ~%q; %A /\ %Y; %A \/ %A`,
};

/** The extension of a seed. It makes one claim, so that many are true. */
export function randomExtension(seed: number): string {
  const random = randomNumbers(seed);
  const expand = (choices: string): string => {
    const all = choices.split(";");
    const chosen = all[Math.floor(random() * all.length)] as string;
    return chosen.trim().replace(/%(\w)/g, (_, symbol) => `(${expand(GRAMMAR[symbol] as string)})`);
  };
  const claim = expand("inv; lemma; lemma; steps");
  return extension({
    init: expand(tla`Init /\ y = %n; Init /\ y = %n; x = %n /\ y = %n`),
    next: expand(tla`%A; %A \/ %A`),
    [claim]: expand(claim === "steps" ? tla`%q; %p => %q; %p => %p'` : tla`%p; %p => %p`),
  });
}
