/** Every way to run a check says "verified" only if it has confirmed all its merging. */
import { describe, expect, it } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import {
  assertProtocol,
  checkProtocol,
  checkProtocolUnbounded,
  toAll,
  verifyProtocolCertificate,
} from "../../../model-checker/index.ts";
import { withUnluckyOrder } from "./collecting.ts";

const HEALTHY = withUnluckyOrder("abcd", "none");
const BUGGY = withUnluckyOrder("abcd", "cadb");
const TOO_FEW = { maxMergedCalls: 100 };
const HOW = expect.stringMatching(/^Not every order.*called with process.*To get "Verified"/);
const newCheckpoint = () => ({ isUsed: false, read: () => new Int32Array(0), write: () => {} });
const certificateOf = async (it: AnyProtocol) => (await checkProtocolUnbounded(it)).certificate!;

const WAYS = {
  "a bounded search": (it: AnyProtocol, options = {}) => checkProtocol(it, {}, options),
  threads: (it: AnyProtocol, options = {}) =>
    checkProtocol(it, {}, { ...options, threads: 2, threadsFrom: 0 }),
  "a search with a checkpoint": (it: AnyProtocol, options = {}) =>
    checkProtocol(it, {}, { ...options, checkpoint: newCheckpoint(), reduce: "at once" }),
  liveness(it: AnyProtocol, options = {}) {
    return checkProtocol({ ...it, always: {}, eventually: it.always }, { loss: false }, options);
  },
  "the unbounded search": (it: AnyProtocol, options = {}) =>
    checkProtocolUnbounded(it, {}, options),
  "a certificate": async (it: AnyProtocol, options = {}) =>
    verifyProtocolCertificate(it, {}, await certificateOf(HEALTHY), options),
};

describe.each(Object.entries(WAYS))("%s", (_, check) => {
  it("verifies a healthy protocol, without a note", async () => {
    const result = await check(HEALTHY, { requireVerified: true });
    expect(result).toMatchObject({ strength: "verified", gaps: [], notes: [] });
  });

  it("only tests it with too few calls, which is a gap if that is not enough", async () => {
    expect(await check(HEALTHY, TOO_FEW)).toMatchObject({
      strength: "tested",
      gaps: [],
      notes: [HOW],
    });
    const { gaps } = await check(HEALTHY, { ...TOO_FEW, requireVerified: true });
    expect(gaps).toEqual(['only "Verified" may pass']);
  });

  it("finds a bug in one order, and says which call depends on it", async () => {
    const result = await check(BUGGY);
    expect([result.verdict, result.strength]).toEqual([
      expect.toBeOneOf(["violated", "rejected"]),
      null,
    ]);
    const why = "reason" in result ? result.reason : result.notes[0];
    expect(why).toContain("step of x, called with process {got: {c: 1, a: 1, d: 1, b: 1}");
  });
});

it("assertProtocol passes a tested protocol, unless it requires a verified one", async () => {
  expect((await assertProtocol(HEALTHY, {}, TOO_FEW)).strength).toBe("tested");
  await expect(assertProtocol(HEALTHY, {}, { ...TOO_FEW, requireVerified: true })).rejects.toThrow(
    /only "Verified" may pass.*To get "Verified"/s,
  );
});

it("a vacuous check is not verified", async () => {
  const sometimes = { never: { over: "process", holds: () => false } } as const;
  expect((await checkProtocol({ ...HEALTHY, sometimes })).strength).toBeNull();
});

it("the search that covers endless retries passes its strength on", async () => {
  const retrying: AnyProtocol = {
    ...HEALTHY,
    inputs: (name, state) => (name === "a" ? ["retry"] : HEALTHY.inputs!(name, state)),
    step: (name, state, event) =>
      name === "a" ? { next: state, sent: toAll(["x"], 1) } : HEALTHY.step(name, state, event),
  };
  expect(await checkProtocol(retrying)).toMatchObject({
    strength: "verified",
    notes: [expect.stringMatching("pile up")],
  });
  expect(await checkProtocol(retrying, {}, TOO_FEW)).toMatchObject({
    verdict: "exhausted",
    strength: "tested",
    gaps: [],
  });
});

it.each([checkProtocol, checkProtocolUnbounded])(
  "%o shows the progress of its closure, and stops it on a signal",
  async (check) => {
    const stop = new AbortController();
    const result = await check(
      withUnluckyOrder("abcdefghi", "none"),
      {},
      {
        maxMergedCalls: Number.POSITIVE_INFINITY,
        signal: stop.signal,
        onProgress: ({ mergedCalls = 0 }) => mergedCalls > 30_000 && stop.abort(),
      },
    );
    expect(result).toMatchObject({ verdict: "limit", stoppedBy: "interrupted", strength: null });
  },
);

describe("the cost of a confirmation", () => {
  const names = ["n1", "n2", "n3", "n4"];
  const counter = {
    processes: Object.fromEntries(names.map((name) => [name, {}])),
    inputs: (name: string, counts: object) => (name in counts ? [] : ["add"]),
    step(name: string, counts: object, { message }: { message?: object }) {
      if (message !== undefined) return { next: { ...counts, ...message } };
      const others = names.filter((it) => it !== name);
      return { next: { ...counts, [name]: 1 }, sent: toAll(others, { [name]: 1 }) };
    },
    always: {
      "n counts": { over: "all", holds: (all: object) => Object.values(all).length === 4 },
    },
    symmetry: [names],
  } as unknown as AnyProtocol;
  const bounds = { network: "unordered-duplicating" } as const;

  it("is in the progress and in the report of a stopped check, with its cure", async () => {
    const stop = new AbortController();
    let advice = "";
    const { stoppedBy, notes } = await checkProtocol(counter, bounds, {
      signal: stop.signal,
      onProgress({ mergingCost }) {
        advice ||= mergingCost?.advice ?? "";
        if (advice !== "") stop.abort();
      },
    });
    expect(advice).toMatch(/calls of always "n counts".*`view`/);
    expect(stoppedBy).toBe("interrupted");
    expect(notes).toContain(advice);
  });

  it("falls with the view that the advice asks for", async () => {
    const narrow = { ...counter, view: () => 0 };
    const result = await checkProtocol(narrow, bounds, { maxMergedCalls: 20_000 });
    expect(result).toMatchObject({ strength: "verified", notes: [] });
  });

  it("gets no advice of a view if the costly function is no property", async () => {
    const { notes } = await checkProtocol(HEALTHY, {}, TOO_FEW);
    expect(notes[0]).toMatch(/most calls of step.*all its keys from the start/);
    expect(notes[0]).not.toContain("view");
  });
});

it("a message that happens to equal the name of a process gets the advice to rename it", async () => {
  const { strength, notes } = await checkProtocol<string, string, string, never, null, string>({
    processes: { server: "up", left: "idle", right: "idle" },
    inputs: (_name, state) => (state === "idle" ? ["leave"] : []),
    step: (name) =>
      name === "server" ? { next: "alone" } : { next: "gone", sent: toAll(["server"], "left") },
    always: { fine: { over: "process", holds: () => true } },
    symmetry: [["left", "right"]],
  });
  expect(strength).toBe("verified");
  expect(notes[0]).toMatch(/^Symmetry is off.*such as "left".*a message.*rename it/);
});

it("a violation stands if the search that keeps orders cannot finish", async () => {
  const sizeOf = (state: unknown) => Object.keys(Object(state)).length;
  const { violation } = await checkProtocol(
    {
      processes: { x: {} },
      inputs: (_name, state) => [..."abcdefg"].filter((it) => !(it in Object(state))),
      step: (_name, state, event) => ({ next: { ...Object(state), [Object(event).input]: 1 } }),
      always: { "is not full": { over: "process", holds: (it) => sizeOf(it) < 7 } },
      sometimes: {
        "b leads": { over: "process", holds: (it) => Object.keys(Object(it))[0] === "b" },
      },
    } as AnyProtocol,
    {},
    { maxStates: 200 },
  );
  expect(violation?.steps).toHaveLength(7);
});

it.each([{ maxMergedCalls: Number.NaN }, { maxMergedCalls: "9" }, { requireVerified: "no" }])(
  "%o is refused",
  (options) => expect(checkProtocol(HEALTHY, {}, options as never)).rejects.toThrow("expected"),
);

it.each([
  ["a Proxy", () => new Proxy({ n: 1 }, {})],
  ["the getter `n`", () => Object.defineProperty({}, "n", { get: () => 1, enumerable: true })],
])("a state with %s is only tested, although an equal state came first", async (what, make) => {
  const result = await checkProtocol({
    processes: { x: { n: 1 } },
    inputs: () => ["replace"],
    step: () => ({ next: make() }),
    always: { fine: { over: "process", holds: () => true } },
  } as AnyProtocol);
  expect(result).toMatchObject({ strength: "tested", notes: [expect.stringContaining(what)] });
});
