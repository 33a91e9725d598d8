/** Mutation testing of the kernel works. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { allMutations, diffOf, type Mutation, withMutation } from "./mutations.ts";
import { type MutantResult, type TestOptions, testAll } from "./run.ts";

const sources = kernelSources();
const all = allMutations(sources);

/** The mutation that puts `after` in place of `before` in a line of `path`. */
function mutationOf(path: string, line: string, before: string, after: string): Mutation {
  const start = (sources.get(path) ?? "").indexOf(line) + line.indexOf(before);
  const found = all.find((it) => it.path === path && it.start === start && it.after === after);
  if (found === undefined) throw new Error(`no mutation makes ${after} of ${before} in ${line}`);
  return found;
}

const wrongMajority = mutationOf("kernel/quorum.ts", "present * 2 > voters.length", ">", "<");
/** `matchIndex + 1` is at least 1 in any case. */
const equivalent = mutationOf("kernel/leader.ts", "peer.nextIndex : 0", "0", "1");

describe("a mutation", () => {
  it("changes the kernel in one place, and is shown as a diff", () => {
    expect(all.length).toBeGreaterThan(1000);
    for (const mutation of all) expect(withMutation(sources, mutation)).not.toEqual(sources);
    expect(diffOf(sources, wrongMajority)).toMatchInlineSnapshot(`
      "kernel/quorum.ts:13
      -  return present * 2 > voters.length || voters.length === 0;
      +  return present * 2 < voters.length || voters.length === 0;"
    `);
  });
});

describe("the mutant tester", () => {
  const answerTo = async (mutation: Mutation, limits: Partial<TestOptions>) => {
    const answers: MutantResult["answer"][] = [];
    const options = { processes: 1, isThorough: false, ...limits };
    await testAll([mutation], options, ({ answer }) => answers.push(answer));
    return answers;
  };

  it("stops a mutant that is in a loop without an end, wherever that is", async () => {
    const loop = { path: "kernel/heartbeat.ts", start: 0, end: 0, after: "for (;;) {}" };
    const [answer] = await answerTo(loop, { maxSilence: 3 });
    expect(answer?.killedBy?.fault).toBe("It does not end");
  });

  it.each([
    ["many small arrays", "new Array(10_000).fill(0.5)"],
    ["a few large arrays", "new Array(5_000_000).fill(0.5)"],
  ])("counts a mutant that fills the heap with %s as a survivor, and goes on", (_, item) => {
    const after = `for (const list = []; ; ) list.push(${item});`;
    const mutations = [{ path: "kernel/heartbeat.ts", start: 0, end: 0, after }, wrongMajority];
    const program = `import("${new URL("./run.ts", import.meta.url)}").then(({ testAll }) =>
      testAll(${JSON.stringify(mutations)}, { processes: 1, isThorough: false }, ({ answer }) =>
        console.log(answer.killedBy ? "killed" : "survived")));`;
    const args = ["--max-old-space-size=300", "--eval", program];
    expect(`${execFileSync(process.execPath, args, { stdio: "pipe" })}`).toBe("survived\nkilled\n");
  });

  it("gives up a mutant that takes too much work", async () => {
    expect(await answerTo(equivalent, { maxCalls: 1000 })).toMatchObject([{ killedBy: null }]);
  });
});

it("the trials detect a quorum that is too small, and nothing in an equivalent mutant", async () => {
  const verdicts = new Map<Mutation, MutantResult["answer"]>();
  await testAll([wrongMajority, equivalent], { processes: 1, isThorough: false }, (it) => {
    verdicts.set(it.mutation, it.answer);
  });
  expect(verdicts.get(wrongMajority)?.killedBy).toBeTruthy();
  expect(verdicts.get(equivalent)).toEqual({ killedBy: null });
});
