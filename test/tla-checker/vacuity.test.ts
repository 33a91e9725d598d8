/** Configurations that check less than they seem to, each beside sound ones. */
import { expect, it } from "vitest";
import { explore, gapsOf, simulate } from "../../tla-checker/index.ts";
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

it("is incomplete if an invariant is given as a property, or reads no variable", async () => {
  expect(await gaps(["Small == x < 1"], "PROPERTY Small")).toContain("only about initial states");
  expect(await gaps(["Fixed == Most < 3"], "INVARIANT Fixed")).toContain("reads no variable");
});

it("is incomplete if nothing happens, or an action never does unless that is meant", async () => {
  const config = "INVARIANT Safe CHECK_DEADLOCK FALSE";
  expect(await gaps(SAFE, config, 0)).toContain("no step leads to a second state");
  expect(await gaps(SAFE, config, 1)).toContain("no state enables Reset");
  expect(await gaps(SAFE, tla`${config} \* _NEVER: Reset`, 1)).toBe("");
  expect(await gaps([...SAFE, "CONSTANT Resets"], `${config} CONSTANT Resets = 0`, 1)).toBe("");
});
