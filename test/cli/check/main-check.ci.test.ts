/** `quorate check` without arguments, with both searches in tiny bounds. */

import { once } from "node:events";
import { expect, it } from "vitest";
import { OverlappingSearches } from "../../../cli/check/overlapping-searches.ts";
import { runStages } from "../../../cli/check/run-main-check.ts";
import type { UnboundedChecker } from "../../../cli/check/run-unbounded.ts";
import type { Session } from "../../../cli/common/conclusion.ts";
import { basic } from "../../../model-checker/raft/catalog/scopes/scope.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import { checkUnbounded } from "../../../model-checker/raft/check/check-unbounded.ts";
import { verifyCertificate } from "../../../model-checker/raft/check/verify-cluster-certificate.ts";
import { concluded, moduleOf, quorateProcess } from "../run.ts";

const bounds = { ...basic, servers: 1, terms: 1, log: 2 };
const options = { bounds, from: { bounds: null, actions: [] }, conform: false, threads: 1 };
const [first, second] = [await check(options), await checkUnbounded(options)];
const NO_FILES = { traceFile: null, svgFile: null, checkpointFile: null };
const settings = { options, bug: null, verbose: false, ...NO_FILES };

/** A Ctrl-C comes during the search with the number `interrupted`. */
async function runWith(
  one: object,
  two: object,
  interrupted: number,
  output: object = { quiet: true },
) {
  let searches = 0;
  const ending = (result: object) => async () => {
    if (++searches === interrupted) process.emit("SIGINT", "SIGINT");
    return result as never;
  };
  const checks = {
    check: ending({ ...first, ...one }),
    checkUnbounded: ending({ ...second, ...two }),
    verifyCertificate,
  };
  const run = (session: Session) => runStages({ ...settings, ...session, ...output }, checks);
  const { code, stdout } = await concluded(run, output);
  const lines = stdout.trimEnd().split("\n");
  return { code, searches, lines, word: /\w+/.exec(lines.at(-1) ?? "")?.[0] };
}

it.each([
  [{}, 0, "Verified"],
  [{ verdict: "inconclusive", alarm: "Election Safety" }, 3, "Inconclusive"],
  [{ verdict: "limit", stoppedBy: "memory" }, 3, "Stopped"],
  [{ unreached: ["stale leader"] }, 1, "Incomplete"],
  [{ certificate: { ...second.certificate, boxes: [] } }, 1, "Rejected"],
  [{ verdict: "limit", stoppedBy: "interrupted" }, 130, "Interrupted"],
])("gives the verdict of a second search that ends with %j", async (result, code, word) => {
  for (const quiet of [true, false]) {
    const run = await runWith({}, result, code === 130 ? 2 : 0, { quiet });
    expect(run).toMatchObject({ code, word, searches: 2 });
  }
});

it("a pass fits on one screen, and has the bounds once", async () => {
  const { lines } = await runWith({}, {}, 0, {});
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.join("\n")).toContain("npx quorate check server");
  expect(lines.filter((it) => it.length > 80)).toEqual([]);
  expect(lines.filter((it) => it.includes("1 server, 1 term"))).toHaveLength(1);
  expect(lines.at(-1)).toBe("Verified: all 3 checks passed, within the bounds above.");
  const verbose = await runWith({}, {}, 0, { verbose: true });
  expect(verbose.lines.join("\n")).toMatch(/distinct states.*abstract states.*Accepted/s);
  expect(verbose.lines.at(-1)).toBe(lines.at(-1));
});

it("a Ctrl-C between two checks is no pass", async () => {
  const { lines } = await runWith({}, {}, 1, {});
  expect(lines.at(-1)).toBe("Interrupted: 1 of the 3 checks passed.");
});

it.each([
  ["a limit", { verdict: "limit", stoppedBy: "memory" }, 3],
  ["Ctrl-C", { verdict: "limit", stoppedBy: "interrupted" }, 130],
  ["a Ctrl-C that the first search did not see", {}, 130],
])("begins no second search after %s", async (_, result, code) => {
  expect(await runWith(result, {}, code === 130 ? 1 : 0)).toMatchObject({ code, searches: 1 });
});

it("overlapping searches give the results of both, and stop the second on request", async () => {
  const searches = new OverlappingSearches(checkUnbounded);
  expect((await searches.check(options)).distinct).toBe(first.distinct);
  expect((await searches.checkUnbounded(options)).boxes).toBe(second.boxes);
  searches.end();

  const untilStopped: UnboundedChecker = async ({ signal }) => {
    await once(signal!, "abort");
    return { ...second, verdict: "limit" };
  };
  const [endless, user] = [new OverlappingSearches(untilStopped), new AbortController()];
  await endless.check(options);
  const stopped = endless.checkUnbounded({ ...options, signal: user.signal });
  user.abort();
  expect((await stopped).verdict).toBe("limit");
});

it.each([1, 2])("the command runs both searches, and the verifier, on %i cores", async (cores) => {
  const scopes = new URL("../../../model-checker/raft/catalog/scopes.ts", import.meta.url);
  const preload = moduleOf(`import { scopeNamed } from "${scopes}";
    import { syncBuiltinESMExports } from "node:module";
    import os from "node:os";
    os.availableParallelism = () => ${cores};
    syncBuiltinESMExports();
    const scope = scopeNamed("default");
    const bounds = { ...scope.bounds, servers: 1, terms: 1 };
    Object.assign(scope, { bounds, prefix: ["timeout n1"], witnesses: [], conform: false });`);
  const { code, stdout, stderr } = await quorateProcess(["check", "--json"], { preload });
  expect([code, stderr]).toEqual([0, ""]);
  const unbounded = { verdict: "verified", bounds: { servers: 1 } };
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "exhausted",
    unbounded,
    certificate: { verdict: "accepted" },
  });
});
