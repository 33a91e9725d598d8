import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const FLAGS = new URL("../../../cli/common/v8-flags.ts", import.meta.url).href;

/** What V8 says about a burst of requests that outlives several collections. */
function traceOfBurst(first: string) {
  const program = `
    import * as flags from "${FLAGS}";
    ${first};
    const request = (burstAt) => ({ burstAt });
    const burst = [];
    for (let at = 0; at < 500_000; at++) burst.push(request(at));`;
  // Only code that is not optimized yet counts its objects, and only a grown heap decides.
  const node = ["--trace-pretenuring-statistics", "--min-semi-space-size=8"];
  const words = [...node, "--no-opt", "--no-maglev", "--input-type=module", "--eval", program];
  return spawnSync(process.execPath, words, { encoding: "utf8" });
}

it("after a burst, a server does not make its later requests in the old heap", () => {
  expect(traceOfBurst("").stdout).toContain("=> tenure");
  const { stdout, stderr, status } = traceOfBurst("flags.keepRequestsYoung()");
  expect([stdout.includes("=> tenure"), stderr, status]).toEqual([false, "", 0]);
});
