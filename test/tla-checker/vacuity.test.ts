/** Configurations that check less than they seem to, each beside sound ones. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { explore, gapsOf, loadFile, simulate } from "../../tla-checker/index.ts";
import { inFolder } from "../tools/folders.ts";
import { inlineModel } from "./inline-model.ts";

const tla = String.raw;

const COUNTER = [
  "CONSTANT Most",
  "VARIABLE x",
  "Init == x = 0",
  tla`Up == x < Most /\ x' = x + 1`,
  tla`Reset == x = 2 /\ x' = 0`,
  tla`Next == Up \/ Reset`,
  tla`Spec == Init /\ [][Next]_x`,
];
const SAFE = ["Safe == x <= 2"];

function modelOf(lines: readonly string[], config: string, most = 2) {
  return inlineModel(
    [...COUNTER, ...lines],
    `CONSTANT Most = ${most} INIT Init NEXT Next ${config}`,
  );
}

async function gaps(...given: Parameters<typeof modelOf>): Promise<string> {
  const model = await modelOf(...given);
  const result = await explore(model);
  expect(result.verdict).toBe("exhausted");
  return gapsOf(model, result).join();
}

it("passes an invariant, and a search that is meant for deadlocks or assumptions alone", async () => {
  expect(await gaps(SAFE, "INVARIANT Safe")).toBe("");
  expect(await gaps([], "")).toBe("");
  expect(await gaps([...SAFE, "ASSUME Most < 3"], "CHECK_DEADLOCK FALSE", 0)).toBe("");
  expect(await gaps(SAFE, "CHECK_DEADLOCK TRUE")).toBe("");
});

it("is incomplete if the configuration names no invariant", async () => {
  expect(await gaps(SAFE, "")).toContain("nothing checks Safe");
  expect(await gaps(["Live == <>(x = 2)"], "INVARIANT")).toContain("nothing checks Live");
  expect(await gaps([], "CHECK_DEADLOCK FALSE")).toContain("has no INVARIANT");
  const model = await modelOf(SAFE, "");
  expect(gapsOf(model, await simulate(model, { walks: 2 })).join()).toContain("nothing checks");
});

it("finds a forgotten invariant among 40 modules that each extend all earlier ones", async () => {
  const names = Array.from({ length: 40 }, (_, at) => `M${at}`);
  const model = await inFolder((folder) => {
    for (const [at, name] of names.entries()) {
      const parents = ["Naturals", ...names.slice(0, at)].join(", ");
      const lines = at === 0 ? [...COUNTER, ...SAFE] : [];
      const text = [`---- MODULE ${name} ----`, `EXTENDS ${parents}`, ...lines, "===="];
      writeFileSync(join(folder, `${name}.tla`), text.join("\n"));
    }
    writeFileSync(join(folder, "M39.cfg"), "CONSTANT Most = 2 INIT Init NEXT Next");
    return loadFile(join(folder, "M39.tla"), join(folder, "M39.cfg"));
  });
  expect(gapsOf(model, await explore(model)).join()).toContain("nothing checks Safe:");
});

it("is incomplete if an invariant is given as a property, or reads no variable", async () => {
  expect(await gaps(["Small == x < 1"], "PROPERTY Small")).toContain("only about initial states");
  expect(await gaps(["Fixed == Most < 3"], "INVARIANT Fixed")).toContain("reads no variable");
});

it("passes an invariant about constants beside one about the state", async () => {
  expect(await gaps([...SAFE, "Fixed == Most < 3"], "INVARIANT Safe Fixed")).toBe("");
});

it("is incomplete if nothing happens", async () => {
  const config = "INVARIANT Safe CHECK_DEADLOCK FALSE";
  expect(await gaps(SAFE, config, 0)).toContain("no step leads to a second state");
});

it("lists the formulas that nothing checks", async () => {
  const model = await modelOf([...SAFE, "Small == x < 1", "Live == <>(x = 2)"], "INVARIANT Safe");
  expect(model.requests?.().unchecked).toEqual(["Small", "Live"]);
});

const LOCK = tla`
CONSTANT Procs, Most, Debug
VARIABLE pc, n
Init == pc = [p \in Procs |-> "idle"] /\ n = 0
Go(p, to) == pc' = [pc EXCEPT ![p] = to]
Enter(p) == pc[p] = "idle" /\ Go(p, "cs") /\ UNCHANGED n
Leave(p) == pc[p] = "cs" /\ Go(p, "idle") /\ UNCHANGED n
Count == n < Most /\ n' = n + 1 /\ UNCHANGED pc /\ IF Debug THEN PrintT(n) ELSE TRUE
Fail(p) == Go(p, "error") /\ UNCHANGED n
Live == Count \/ \E p \in Procs : Enter(p) \/ Leave(p)
TypeOK == n \in Nat /\ \A p \in Procs : pc[p] \in {"idle", "cs", "spare"}
Safe == n <= Most`;

interface Variant {
  readonly more?: string;
  readonly formula?: string;
  readonly procs?: string;
  readonly most?: number;
  readonly config?: string;
}

/** The gaps of `LOCK` with one more action and one more formula. */
async function lockGaps(variant: Variant): Promise<string> {
  const { more = "Enter(p)", formula = "Safe", procs = "a, b", most = 3 } = variant;
  const next = tla`Next == Live \/ \E p \in Procs : More(p)`;
  const model = await inlineModel(
    [LOCK, `More(p) == ${more}`, `Formula == ${formula}`, next],
    `CONSTANT Procs = {${procs}} Most = ${most} Debug = FALSE INIT Init NEXT Next
     INVARIANT TypeOK ${variant.config ?? "Formula"}`,
  );
  const result = await explore(model);
  expect(result.verdict).toBe("exhausted");
  return gapsOf(model, result).join();
}

describe("an action that is never enabled", () => {
  const guarded = (guard: string): string => tla`${guard} /\ UNCHANGED <<pc, n>>`;

  it.each<readonly [string, Variant]>([
    ["Debug", {}],
    ["n > Most", { most: 1 }],
    ["n = 5", {}],
    [tla`\E q \in Procs : q # p`, { procs: "a" }],
    [tla`\E q, r, s \in Procs : q # r /\ r # s /\ s # q`, {}],
    ["n > Most", { config: tla`Safe \* _NEVER: More` }],
  ])("is excused for %s with %o", async (guard, variant) => {
    expect(await lockGaps({ more: guarded(guard), ...variant })).toBe("");
  });

  it.each(["n > Most", 'pc[p] = "error"'])("is a gap for %s", async (guard) => {
    expect(await lockGaps({ more: guarded(guard) })).toContain("no state enables More");
  });
});

describe("a text in a comparison", () => {
  const never = (text: string): string => tla`\A p \in Procs : pc[p] # "${text}"`;

  it.each(["error", "spare"])("may be %s, which an action or a type has", async (text) => {
    expect(await lockGaps({ formula: never(text) })).toBe("");
  });

  it("may be one that other constants would supply", async () => {
    expect(await lockGaps({ formula: never("c"), procs: '"a", "b"' })).toBe("");
  });

  it.each<Variant>([
    { formula: never("CS") },
    { formula: never("CS"), procs: '"a", "b"' },
    { formula: never("critical") },
    { formula: tla`\A p \in Procs : pc[p] \in {"CS"} => FALSE` },
    { more: tla`pc[p] # "Idle" /\ Enter(p)` },
  ])("is a gap in %o", async (variant) => {
    expect(await lockGaps(variant)).toContain("nothing produces the text");
  });
});

it("is incomplete if UNCHANGED undoes an assignment, unless it restricts Next", async () => {
  expect(await lockGaps({ more: tla`Live /\ UNCHANGED n` })).toBe("");
  expect(await lockGaps({ more: tla`Go(p, "cs") /\ n' = n /\ UNCHANGED n` })).toBe("");
  const more = tla`Go(p, "cs") /\ (n = 0 \/ n' = n + 1) /\ UNCHANGED <<n>>`;
  expect(await lockGaps({ more: tla`UNCHANGED n /\ ${more}` })).toContain("is also UNCHANGED");
});

it("is incomplete if a constraint stands for the only invariant other than types", async () => {
  const config = "CONSTRAINT Formula";
  const formula = tla`\A p, q \in Procs : pc[p] = "cs" /\ pc[q] = "cs" => p = q`;
  expect(await lockGaps({ config, formula: "n < 2" })).toBe("");
  expect(await lockGaps({ config: `Safe ${config}`, formula })).toBe("");
  expect(await lockGaps({ config, formula })).toContain("make it an INVARIANT");
});
