/** How a check reports its coverage: witnesses, the end-to-end selection, and cut-off steps. */
import { describe, expect, test } from "vitest";
import {
  type Bounds,
  type Counterexample,
  check,
  digestOfWorld,
  enabledActions,
  formatTrace,
  initialWorld,
  type Kernel,
  type Prefix,
  parsePrefix,
  parseTrace,
  perform,
  realKernel,
  replay,
  type Trace,
} from "../../../../../model-checker/index.ts";
import { bugNamed } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../../model-checker/raft/catalog/bugs/load.ts";
import { basic } from "../../../../../model-checker/raft/catalog/scopes/scope.ts";
import { BEYOND_A_THROW } from "../../../../../model-checker/raft/check/property-results.ts";
import { shrink } from "../../../../../model-checker/raft/random/shrink.ts";

const tiny: Bounds = { ...basic, terms: 1, log: 2 };
const properties = "end-to-end";
const prefix = (...lines: string[]) => parsePrefix(lines.join("\n")) as Prefix;

describe("a witness", () => {
  test("is not excused by bounds that rule it out", async () => {
    const missed = ["commands compete for an index", "stale leader", "snapshot sent"];
    const result = await check({ bounds: tiny, witnesses: ["command acknowledged", ...missed] });
    expect(result.unreached).toEqual(missed);
  });

  test("is not reached by a step of the prefix", async () => {
    const from = prefix("timeout n1", "stabilize");
    const result = await check({
      bounds: tiny,
      from,
      witnesses: ["leader elected", "command acknowledged"],
    });
    expect(result.unreached).toEqual(["leader elected"]);
  });
});

test.each<[object, string]>([
  [{ witnesses: ["leader"] }, 'there is no witness "leader"'],
  [{ witnesses: "leader elected" }, "witnesses must be a list"],
  [{ properties: "e2e" }, 'properties must be all or end-to-end or own, not "e2e"'],
  [{ properties, conform: true }, "turn conform off"],
  [{ properties, progress: "only" }, "turn progress off"],
  [{ from: prefix("timeout n1", "stabilize n7") }, 'line 2: there is no server "n7"'],
])("check refuses %j", async (options, message) => {
  await expect(check({ bounds: tiny, ...options })).rejects.toThrow(message);
});

describe("an end-to-end check", () => {
  test("evaluates the five properties of the paper and the three of clients", async () => {
    const result = await check({ bounds: tiny, properties });
    expect(result).toMatchObject({ verdict: "exhausted", selection: properties, unreached: [] });
    expect(result.properties.filter((it) => it.kind === "always").map((it) => it.name)).toEqual([
      "Election Safety",
      "Leader Append-Only",
      "Log Matching",
      "Leader Completeness",
      "State Machine Safety",
      "Durability",
      "Reads Are Linearizable",
      "Exactly Once",
    ]);
  });

  test.each([
    ["leader-ignores-higher-term", "Kernel Invariants", "Log Matching"],
    ["apply-skips-an-entry", "Applies What It Commits", "State Machine Safety"],
  ])("follows %s past %s to %s, in a trace that replays", async (bug, rule, harm) => {
    const options = { bounds: basic, kernel: await kernelWith(bugNamed(bug)) };
    const { trace } = await check({ ...options, properties });
    const text = formatTrace(shrink(trace as Counterexample, options.kernel));
    expect(text).toContain(`quorate trace 2\nproperty ${harm}\nproperties end-to-end\n`);
    expect(replay(parseTrace(text) as Trace, options.kernel)).toMatchObject({
      violation: harm,
      explanation: { sentence: expect.stringMatching(/^n\d /) },
    });
    expect((await check(options)).trace?.property).toBe(rule);
  });

  test.each([false, "at once"] as const)(
    "is incomplete if a step throws, reduce %s",
    async (reduce) => {
      const step: Kernel["step"] = (config, state, event) => {
        const isLate = event.kind === "message" && event.message.kind === "request-vote-response";
        if (isLate && state.role.kind === "leader") throw new Error("a late vote");
        return realKernel.step(config, state, event);
      };
      // The `step` that replaces that of a seeded kernel must be the one that runs.
      const kernel = { ...(await kernelWith(bugNamed("figure-8"))), step };
      const result = await check({ bounds: { ...tiny, messages: 3 }, kernel, properties, reduce });
      expect(result).toMatchObject({ verdict: "exhausted", unreached: [BEYOND_A_THROW] });
    },
  );
});

/** Counts in the plain world the states in which one bound, if widened, would allow more steps. */
function cutOffByOracle(
  bounds: Bounds,
  names: readonly ("messages" | "terms" | "log" | "proposals" | "crashes" | "duplications")[],
) {
  const counts = Object.fromEntries(names.map((name) => [name, 0]));
  const first = initialWorld(bounds);
  const worlds = new Map([[digestOfWorld(first), first]]);
  for (const world of worlds.values()) {
    const successors = (changed: Partial<Bounds>) => {
      const from = { ...world, bounds: { ...bounds, ...changed } };
      return enabledActions(from)
        .map((it) => perform(from, it))
        .filter((it) => "world" in it);
    };
    const wide = Object.fromEntries(names.map((name) => [name, 9]));
    for (const name of names) {
      // Only steps within all other bounds ask for room in the network.
      const others = name === "messages" ? { messages: 9 } : wide;
      const isCut =
        successors(others).length > successors({ ...others, [name]: bounds[name] }).length;
      counts[name] = (counts[name] as number) + Number(isCut);
    }
    for (const next of successors({})) worlds.set(digestOfWorld(next.world), next.world);
  }
  return counts;
}

describe("the counts of cut-off steps", () => {
  test("are those of a plain search", async () => {
    const bounds = { ...tiny, servers: 2, messages: 1, crashes: 1, duplications: 1 };
    const expected = cutOffByOracle(bounds, [
      "messages",
      "terms",
      "log",
      "proposals",
      "crashes",
      "duplications",
    ]);
    expect(Object.values(expected)).not.toContain(0);
    expect((await check({ bounds, symmetry: false })).cutOff).toMatchObject(expected);
  });

  test("are withheld if the search is not exhausted", async () => {
    expect(await check({ bounds: basic, maxStates: 1 })).toMatchObject({
      verdict: "limit",
      cutOff: null,
    });
  });
});
