/**
 * Models that TLC passes though they show less than they seem to, each beside a corrected variant.
 */
import { expect, it } from "vitest";
import { file, quorate } from "../run.ts";

const tla = String.raw;

async function check(units: string, config: string): Promise<string> {
  file("P.cfg", `CONSTANTS S = {a, b} A = a B = b ${config}`);
  const head = "---- MODULE P ----\nEXTENDS Integers, TLC\nCONSTANTS S, A, B\nVARIABLES x, y";
  const path = file("P.tla", `${head}\nStay == UNCHANGED <<x, y>>\n${units}\n====`);
  const { code, stdout, stderr } = await quorate(["tla", "check", path]);
  return `${code} ${stdout}${stderr}`;
}

const STAYING = "INIT Init NEXT Stay";

it("is incomplete without an initial state", async () => {
  const among = (set: string) => check(tla`Init == x \in ${set} /\ y = 0`, STAYING);
  expect(await among("{}")).toMatch(/^1 Incomplete: .* no initial state\n/);
  expect(await among("S")).toMatch(/^0 Verified/);
});

it("names the constraints, and is incomplete if they exclude every initial state", async () => {
  const below = (most: number) =>
    check(tla`Init == x = 5 /\ y = 0  Small == x < ${most}`, `${STAYING} CONSTRAINT Small`);
  expect(await below(3)).toMatch(/^1 Incomplete: .* no initial state within the constraints/);
  expect(await below(9)).toMatch(/^0 Verified.*within the constraints: Small/s);
});

it("says in the verdict that a constraint cuts, and only then", async () => {
  const units = tla`Init == x \in 0..1 /\ y = 0  Next == y' = (y + 1) % 3 /\ x' = x`;
  const under = (kind: string, constraint: string) =>
    check(`${units}  C == ${constraint}`, `INIT Init NEXT Next ${kind} C`);
  const within = "^0 Verified within the constraints: .* cut off";
  expect(await under("CONSTRAINT", "y < 3")).toMatch(/^0 Verified: .* 6 reachable states\n/);
  expect(await under("CONSTRAINT", "y < 2")).toMatch(RegExp(`${within} steps from 2 of them:`));
  expect(await under("ACTION_CONSTRAINT", "y' > y")).toMatch(RegExp(`${within} steps from 2 `));
  expect(await under("CONSTRAINT", "x = 0")).toMatch(RegExp(`${within} 1 initial state:`));
});

it.each([
  tla`~(x = 0 \/ [](x = 5))`,
  "~(x = 1 => [](x = 5))",
  tla`~\E i \in {0} : x = i \/ [](x = 5)`,
  tla`~(y = 0 /\ (x = 0 \/ [](x = 5)))`,
  tla`~(x = 0 /\ <>(x # 5))`,
  "(x = 0 => [](x = 5))",
  "(IF x = 0 THEN [](x = 5) ELSE <>(x = 1))",
])("starts only in states that the specification's %s permits", async (conjunct) => {
  const spec = tla`Spec == x \in 0..1 /\ y = 0 /\ [][Stay]_<<x, y>> /\ ${conjunct}`;
  const claiming = (inv: string) =>
    check(`${spec}\nInv == ${inv}`, "SPECIFICATION Spec INVARIANT Inv");
  expect(await claiming("x = 0")).toMatch(/^1 Violated: invariant Inv/);
  expect(await claiming("x = 1")).toMatch(/^0 Verified: .* 1 reachable/);
});

it("is incomplete if the subscript leaves a variable free", async () => {
  const over = (vars: string) =>
    check(tla`v == ${vars}  Spec == x = 0 /\ y = 0 /\ [][Stay]_v`, "SPECIFICATION Spec");
  expect(await over("x")).toMatch(/^1 Incomplete: .* lacks y/);
  expect(await over("<<<<x>>, y>>")).toMatch(/^0 Verified/);
});

it("finds a violation that a wrong SYMMETRY hides", async () => {
  const under = (inv: string, functions = "Permutations(S)") =>
    check(
      tla`Init == x \in S /\ y = 0  Inv == ${inv}  Same == ${functions}`,
      `${STAYING} INVARIANT Inv SYMMETRY Same`,
    );
  expect(await under("x # B")).toMatch(/^1 Violated: invariant Inv.* hidden by SYMMETRY Same\n/);
  expect(await under(tla`x \in S`)).toMatch(/^0 Verified.* 1 reachable.*nothing: SYMMETRY Same/s);
  expect(await under("TRUE", tla`{[s \in S |-> A]}`)).toMatch(/^2 .*maps nothing to b/);
});

it("finds a violation that a VIEW hides, and ends where it hides a counter", async () => {
  const counting = (inv: string) =>
    check(
      tla`Init == x = 0 /\ y = 0  Next == x' = x /\ y' = y + 1  Inv == ${inv}  Seen == x`,
      "INIT Init NEXT Next INVARIANT Inv VIEW Seen",
    );
  expect(await counting("y < 7")).toMatch(/^1 Violated: invariant Inv, by 8 states, .* VIEW Seen/);
  expect(await counting("x = 0")).toMatch(/^0 Verified.* 1 reachable/);
});
