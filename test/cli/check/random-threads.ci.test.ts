/** `quorate check FILE.ts --random --threads N`. */
import { expect, it } from "vitest";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";
import { file, quorate, quorateJson } from "../run.ts";

/** Each run of one step draws one of 1,000 numbers. */
const lottery = (more: string): string =>
  `import { threadId } from "node:worker_threads";
  const numbers = Array.from({ length: 1000 }, (_, at) => at + 1);
  export const protocol = { processes: { a: 0 }, inputs: (_, n) => (n === 0 ? numbers : []),
    step: (_, n, { input }) => ({ next: input }), ${more} };`;
const invariant = (holds: string): string =>
  `always: { "is fine": { over: "process", holds: (n) => ${holds} } }`;
const random = (path: string, flags: string) => ["check", path, "--random", ...flags.split(" ")];

const unlucky = (): string => file("unlucky.mjs", lottery(invariant("n <= 980")));
const SEED_DISTANCE = 1_000_003;

/** A seed with which, in 20 runs each, only the second thread draws a number above 980. */
async function seedForSecondThread(): Promise<number> {
  const { protocol } = await import(unlucky());
  const finds = async (seed: number): Promise<boolean> =>
    (await checkRandomly(protocol, {}, { seed, runs: 20, steps: 1 })).violation !== null;
  for (let seed = 1; ; seed++)
    if (!(await finds(seed)) && (await finds(seed + SEED_DISTANCE))) return seed;
}

it("divides the runs, and suggests threads only after a search on one", async () => {
  const path = file("fine.mjs", lottery(invariant("true")));
  const two = await quorateJson(random(path, "--runs 21 --steps 1 --threads 2"));
  expect(two).toMatchObject({ code: 0, runs: 21, steps: 21, threads: 2, seed: 1, repeat: null });
  const one = await quorate(random(path, "--runs 1 --workers 2"));
  expect(one.stdout).toMatch(/^Tested.*Made 1 run .*add --workers N/s);
});

it("prints a command that repeats on one thread what the second thread has found", async () => {
  const seed = await seedForSecondThread();
  const found = await quorate(random(unlucky(), `--seed ${seed} --runs 40 --steps 1 --threads 2`));
  const [, command = ""] = /on one thread: npx quorate (.*)/.exec(found.stdout) ?? [];
  expect(command).toBe(
    `check ${unlucky()} --random --seed ${seed + SEED_DISTANCE} --runs 20 --steps 1`,
  );
  const again = await quorate(command.split(" "));
  expect([found.code, again.code]).toEqual([1, 1]);
  expect(again.stdout.split("Made")[0]).toBe(found.stdout.split("Made")[0]);
});

it("counts a witness that only one thread has reached", async () => {
  const witness = 'sometimes: { "is high": { over: "process", holds: (n) => n > 980 } }';
  const path = file("witness.mjs", lottery(`${invariant("true")}, ${witness}`));
  const flags = `--seed ${await seedForSecondThread()} --runs 40 --steps 1 --threads 2`;
  const result = await quorateJson(random(path, flags));
  expect(result).toMatchObject({ code: 0, unreached: [] });
});

it("is incomplete if one thread meets a step that sends more than the network holds", async () => {
  const sent = "Array(input > 980 ? 3 : 2).fill({ to: 'a', message: 0 })";
  // On any other event, the process stays as it is.
  const step = `step: (_, n, { input }) => (input ? { next: input, sent: ${sent} } : { next: n })`;
  const path = file("crowded.mjs", lottery(`${invariant("true")}, ${step}`));
  const seed = await seedForSecondThread();
  const check = (flags: string) => quorateJson(random(path, `--seed ${seed} --steps 1 ${flags}`));
  expect(await check("--runs 20 --messages 2")).toMatchObject({ code: 0, gaps: [] });
  expect(await check("--runs 40 --messages 2 --workers 2")).toMatchObject({
    code: 1,
    gaps: ["a step cannot happen that sends 3: bounds.messages is 2"],
  });
  expect(await check("--runs 40 --messages 3 --workers 2")).toMatchObject({ code: 0, gaps: [] });
});

it.each([
  ["a violation", "threadId % 2 === 0 || n === 0", 1],
  ["an error", "threadId % 2 === 0 || n === 0 || 'no boolean'", 2],
])("%s on one thread stops the other", async (name, holds, code) => {
  const path = file(`${name}.mjs`, lottery(invariant(holds)));
  expect((await quorate(random(path, "--runs 1000000000 --threads 2"))).code).toBe(code);
});
