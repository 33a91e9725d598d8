/** A time limit and a signal end every phase of a check. No phase here would end by itself soon. */
import { expect, test } from "vitest";
import { checkProtocol, type Protocol } from "../../../model-checker/index.ts";

function counters(count: number, most: number): Protocol<number, string> {
  const names = Array.from({ length: count }, (_, i) => `p${i}`);
  return {
    processes: Object.fromEntries(names.map((name) => [name, 0])),
    inputs: (_, n) => (n < most ? ["up"] : []),
    step: (_, n) => ({ next: n + 1 }),
    always: { small: { over: "process", holds: (n) => n <= most } },
    symmetry: [names],
  };
}

test.each(["seconds", "interrupted"])(
  "a slice of six symmetric processes ends: %s",
  async (why) => {
    const controller = new AbortController();
    // Each new local state is encoded under 720 permutations, and one state has thousands of steps.
    const inputs = Array.from({ length: 5000 }, (_, i) => String(i));
    const protocol: Protocol<number, string> = {
      ...counters(6, 5000),
      inputs: () => {
        controller.abort();
        return inputs;
      },
      step: (_, n, event) => ({ next: event.kind === "input" ? Number(event.input) : n }),
    };
    const limit = why === "seconds" ? { maxSeconds: 1 } : { signal: controller.signal };
    const result = await checkProtocol(protocol, {}, limit);
    expect(result).toMatchObject({ verdict: "limit", stoppedBy: why, violation: null });
  },
);

test("twelve symmetric processes are checked under a subgroup", async () => {
  const result = await checkProtocol(counters(12, 1));
  expect(result).toMatchObject({ verdict: "exhausted", gaps: [] });
  expect(result.distinct).toBeLessThan(2 ** 12);
  expect(result.notes.join()).toContain("split into smaller ones");
  const always = { few: { over: "all", holds: (all: object) => Object.values(all).includes(0) } };
  const broken = await checkProtocol({ ...counters(12, 1), always } as Protocol<number, string>);
  expect(broken.violation?.steps).toHaveLength(12);
});

test("a signal ends the search for a lasso", async () => {
  const controller = new AbortController();
  const holds = (n: number): boolean => {
    controller.abort();
    return n === 9;
  };
  const protocol = { ...counters(6, 9), eventually: { top: { over: "process", holds } } } as const;
  const result = await checkProtocol(protocol, {}, { signal: controller.signal });
  expect(result).toMatchObject({ verdict: "limit", stoppedBy: "interrupted" });
  expect(result.notes.join()).toContain("`eventually` is not decided");
});
