/** The non-duplicating network is a multiset, unless the bounds ask for a set. */
import { describe, expect, test } from "vitest";
import { checkProtocol, type Protocol } from "../../../model-checker/index.ts";

const debit = { to: "bank", message: "debit" };
const VERIFIED = { verdict: "exhausted", gaps: [], unreached: [] };

/** The shop charges `times`, with `copies` debits each time. The bank may take `most`. */
function shop(times: number, copies: number, most: number): Protocol<number, string> {
  return {
    processes: { shop: 0, bank: 0 },
    inputs: (name, n) => (name === "shop" && n < times ? ["charge"] : []),
    step: (name, n) => ({
      next: Math.min(n + 1, times + 9),
      sent: name === "shop" ? Array(copies).fill(debit) : [],
    }),
    always: { fair: { over: "process", holds: (n, name) => name === "shop" || n <= most } },
  };
}

describe.each([false, "at once"] as const)("with reduce: %s", (reduce) => {
  test("equal messages of one step all arrive, and no more", async () => {
    const { violation } = await checkProtocol(shop(1, 3, 2), {}, { reduce });
    expect(violation?.steps.map((it) => it.state.packets.length)).toEqual([3, 2, 1, 0]);
    expect(await checkProtocol(shop(1, 3, 3), {}, { reduce })).toMatchObject(VERIFIED);
  });

  test.each(["unordered-non-duplicating", "fifo"] as const)(
    "equal initial messages arrive on %s",
    async (network) => {
      const packets = Array(2).fill({ from: "shop", ...debit });
      const { violation } = await checkProtocol(
        { ...shop(0, 0, 1), packets },
        { network },
        { reduce },
      );
      expect(violation?.steps).toHaveLength(2);
    },
  );
});

test("each copy takes room in the network", async () => {
  const { gaps } = await checkProtocol(shop(1, 2, 1), { messages: 1 });
  expect(gaps.join()).toContain("sends 2");
});

test("without loss both of two equal messages arrive, unless they are merged", async () => {
  const eventually = { paid: { over: "process", holds: (n: number) => n === 2 } } as const;
  const protocol = { ...shop(2, 1, 2), eventually };
  expect(await checkProtocol(protocol, { loss: false })).toMatchObject(VERIFIED);
  const merged = await checkProtocol(protocol, { loss: false, mergeEqual: true });
  expect(merged.violation?.property).toBe("paid");
});

test("fifo links refuse to merge", async () => {
  const check = checkProtocol(shop(1, 1, 1), { network: "fifo", mergeEqual: true });
  await expect(check).rejects.toThrow("bounds.mergeEqual");
});

describe("where retries pile up without end", () => {
  /** The shop sends a receipt once, and debits for ever. The bank counts one kind, up to 99. */
  const retrying = (counted: string, most: number): Protocol<number, string> => ({
    ...shop(0, 0, most),
    packets: [{ from: "shop", to: "bank", message: "receipt" }],
    inputs: (name) => (name === "shop" ? ["retry"] : []),
    step: (_, n, event) =>
      event.kind === "input"
        ? { next: n, sent: [debit] }
        : { next: Math.min(99, n + Number(event.message === counted)) },
  });

  test("a protocol that ignores copies is verified", async () => {
    const { step, ...rest } = retrying("debit", 1);
    const result = await checkProtocol({ ...rest, step: (name, _, event) => step(name, 0, event) });
    expect(result).toMatchObject(VERIFIED);
    expect(result.notes.join()).toMatch(/debit from shop to bank pile up.*holds on the network/);
  });

  test("a violation beyond the first pile is found", async () => {
    expect((await checkProtocol(retrying("debit", 29))).violation?.steps).toHaveLength(60);
  });

  test("a protocol that relies on at-most-once delivery is not decided, and the search ends", async () => {
    const result = await checkProtocol(retrying("receipt", 1));
    expect(result).toMatchObject({ verdict: "limit", stoppedBy: "unbounded" });
    expect(result.notes.join()).toContain("limit bounds.messages");
    expect(await checkProtocol(retrying("receipt", 1), { messages: 4 })).toMatchObject(VERIFIED);
  });

  test("a goal is not decided", async () => {
    const eventually = { paid: { over: "process", holds: (n: number) => n === 1 } } as const;
    const { gaps } = await checkProtocol({ ...retrying("nothing", 0), eventually });
    expect(gaps.join()).toContain('"paid" needs finitely many states');
  });
});

test("a long run that piles nothing up is searched to its end", async () => {
  const result = await checkProtocol(shop(300, 0, 0));
  expect(result).toMatchObject({ ...VERIFIED, distinct: 301, depth: 300, notes: [] });
});
