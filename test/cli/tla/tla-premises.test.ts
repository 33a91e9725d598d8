/**
 * Models that TLC passes though they show less than they seem to, each beside a corrected variant.
 */
import { expect, it } from "vitest";
import { file, quorateJson, refusalOf, reportOf } from "../run.ts";

const tla = String.raw;

function check(units: string, config: string): readonly string[] {
  file("P.cfg", `CONSTANTS S = {a, b} A = a B = b ${config}`);
  const head = "---- MODULE P ----\nEXTENDS Integers, TLC\nCONSTANTS S, A, B\nVARIABLES x, y";
  const path = file("P.tla", `${head}\nStay == x' = x /\\ y' = 1 - y\n${units}\n====`);
  return ["tla", "check", path];
}

const verdictOf = (args: readonly string[]) => reportOf([...args, "--quiet"]);

const VERIFIED = { code: 0, verdict: "exhausted", gaps: [] };
const STAYING = "INIT Init NEXT Stay";

it("is incomplete without an initial state", async () => {
  const among = (set: string) => check(tla`Init == x \in ${set} /\ y = 0`, STAYING);
  expect(await verdictOf(among("{}"))).toMatchSnapshot();
  expect(await quorateJson(among("S"))).toMatchObject(VERIFIED);
});

it("names the constraints, and is incomplete if they exclude every initial state", async () => {
  const below = (most: number) =>
    check(tla`Init == x = 5 /\ y = 0  Small == x < ${most}`, `${STAYING} CONSTRAINT Small`);
  expect(await verdictOf(below(3))).toMatchSnapshot();
  expect(await reportOf(below(9))).toMatchSnapshot();
});

it("says in the verdict that a constraint cuts, and only then", async () => {
  const units = tla`Init == x \in 0..1 /\ y = 0  Next == y' = (y + 1) % 3 /\ x' = x`;
  const verdicts: Record<string, string> = {};
  for (const [kind, constraint] of [
    ["CONSTRAINT", "y < 3"],
    ["CONSTRAINT", "y < 2"],
    ["ACTION_CONSTRAINT", "y' > y"],
    ["CONSTRAINT", "x = 0"],
  ]) {
    const args = check(`${units}  C == ${constraint}`, `INIT Init NEXT Next ${kind} C`);
    verdicts[`${kind} ${constraint}`] = await verdictOf(args);
  }
  expect(verdicts).toMatchSnapshot();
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
  const violation = { kind: "invariant", name: "Inv" };
  expect(await quorateJson(claiming("x = 0"))).toMatchObject({ code: 1, violation });
  expect(await quorateJson(claiming("x = 1"))).toMatchObject({ ...VERIFIED, distinct: 2 });
});

it("is incomplete if the subscript leaves a variable free", async () => {
  const over = (vars: string) =>
    check(tla`v == ${vars}  Spec == x = 0 /\ y = 0 /\ [][Stay]_v`, "SPECIFICATION Spec");
  expect(await verdictOf(over("x"))).toMatchSnapshot();
  expect(await quorateJson(over("<<<<x>>, y>>"))).toMatchObject(VERIFIED);
});

it("finds a violation that a wrong SYMMETRY hides", async () => {
  const under = (inv: string, functions = "Permutations(S)") =>
    check(
      tla`Init == x \in S /\ y = 0  Inv == ${inv}  Same == ${functions}`,
      `${STAYING} INVARIANT Inv SYMMETRY Same`,
    );
  expect(await verdictOf(under("x # B"))).toMatchSnapshot();
  expect(await reportOf(under(tla`x \in S`))).toMatchSnapshot();
  expect(await refusalOf(under("TRUE", tla`{[s \in S |-> A]}`))).toMatchSnapshot();
});

it("finds a violation that a VIEW hides, and ends where it hides a counter", async () => {
  const counting = (inv: string) =>
    check(
      tla`Init == x = 0 /\ y = 0  Next == x' = x /\ y' = y + 1  Inv == ${inv}  Seen == x`,
      "INIT Init NEXT Next INVARIANT Inv VIEW Seen",
    );
  expect(await verdictOf(counting("y < 7"))).toMatchSnapshot();
  expect(await quorateJson(counting("x = 0"))).toMatchObject({ ...VERIFIED, distinct: 1 });
});
