/** A kernel can make a sum of sizes as large as it likes, so safety must survive its rounding. */
import { afterAll, expect, test } from "vitest";
import { CASES } from "../../prover/raft/cases.ts";
import { explore, refusedForRounding } from "../../prover/raft/prove-case.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { close, edited, z3 } from "./chain.ts";
import { firstOpen } from "./first-open.ts";

afterAll(close);

const TITLE = "read to leader";

/** The kernel throws if `isOdd` is true. Returns why the case is not proved, if it is not. */
function objectionTo(isOdd: string): string | undefined {
  const find =
    'export function onRead(t: Transition, { read }: Extract<Event, { kind: "read" }>): void {';
  const added = `import { emptyVector, slice } from "./vector.ts";
  function isOdd({ role }, { id }) {
    if (role.kind !== "leader") return false;
    const [total, inFlight] = [role.uncommittedChars, role.peers[0]?.inFlight ?? []];
    const flying = (start) => inFlight.reduce((all, it) => all + 16 + it.chars, start);
    const copies = [];
    for (const _ of role.peers) copies.push(id);
    const repeated = copies.reduce((all, it) => all + it.length, 0);
    ${isOdd}
  }
  function check(t) { if (isOdd(t.state, t.config)) throw new Error("odd"); }`;
  const sources = edited("kernel/reads.ts", find, `${added}\n${find} check(t);`);
  const { run } = explore(sources, CASES.find((it) => it.title === TITLE)!, new Execution());
  const refusal = refusedForRounding(TITLE, run)?.refusal?.reason;
  const own = run.conditions.filter(({ calls }) => calls.includes("check"));
  run.conditions.splice(0, Infinity, ...own);
  return refusal ?? (firstOpen(z3, run, "") && "open");
}

test.each([
  "return total + id.length > 5 && total + id.length < 3;",
  "return repeated + 16 * role.peers.length < 0 && repeated + 16 * role.peers.length > 0;",
  "return flying(0) !== flying(0);",
  "return flying(0) * 2 > 5 && flying(0) * 2 < 3;",
  "return !Number.isSafeInteger(id.length) || Math.floor(id.length / 2) < 0;",
])("no rounding can make this true, so it is proved: %s", (isOdd) => {
  expect(objectionTo(isOdd)).toBeUndefined();
});

test.each([
  "return total + 1 === total;",
  "return repeated + 1 === repeated;",
  "return total * 3 !== total * 2 + total;",
  "return flying(0) + 1 - flying(0) !== 1;",
  "return flying(1) === flying(0);",
])("a kernel that throws once a sum of sizes is rounded is not proved: %s", (isOdd) => {
  expect(objectionTo(isOdd)).toBe("open");
});

test.each([
  "return !Number.isSafeInteger(total);",
  "let n = 0; for (let i = total; i <= total; i++) if (++n > 1) return true;",
  "if (total >= 0) slice(emptyVector(), total, 0);",
  "const n = Number(id); return !Number.isSafeInteger(n) && n === total;",
  "return Math.floor(repeated / 3) < 0 && repeated > 0;",
  "let n = repeated; for (const _ of copies) { if (!Number.isSafeInteger(n)) return true; n %= 7; }",
  `return /^[0-9]+$/.test(\`\${total}\`);`,
  "let n = 0; for (const it of inFlight) n += it.chars; return n + 1 === n;",
])("any other use of a sum that may be huge is refused: %s", (isOdd) => {
  expect(objectionTo(isOdd)).toContain("could reach 2^53");
});

test("a huge sum may equal a number that was read from a text, so no list is searched for it", () => {
  const isOdd = "const n = Number(id); return !Number.isSafeInteger(n) && [total].includes(n);";
  expect(() => objectionTo(isOdd)).toThrow("may be no safe integer");
});

test.each([
  [
    "state",
    "persisted to leader",
    "kernel/commit.ts",
    "updateLeader(t, {",
    "t.state = { ...t.state, leasePromise: leader.uncommittedChars }; updateLeader(t, {",
  ],
  [
    "write",
    "propose to leader",
    "kernel/durability.ts",
    "...promiseOf(t.state),",
    'leasePromise: before.role.kind === "leader" ? before.role.uncommittedChars : 0,',
  ],
])("no other field of the %s may store a huge sum", (where, title, file, find, put) => {
  const sources = edited(file, find, put);
  const { run } = explore(sources, CASES.find((it) => it.title === title)!, new Execution());
  expect(refusedForRounding(title, run)?.refusal?.reason).toContain(`${where}.leasePromise`);
});
