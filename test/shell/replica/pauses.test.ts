/** What a server does about the time that a large state takes. The clock is the tests' own. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { CHUNK } from "../../../shell/interfaces/snapshot-source.ts";
import { emptyLedger } from "../../../shell/outcomes/ledger.ts";
import { AnnouncedPauses } from "../../../shell/replica/announced-pauses.ts";
import { Checkpoints, type Digested } from "../../../shell/replica/checkpoints.ts";
import { Digester } from "../../../shell/replica/digester.ts";

afterEach(() => void vi.restoreAllMocks());

/** A state is the milliseconds that each of its parts takes. */
function replica({
  cpuShare = 1,
  chars = 1,
  isImmutable = false,
  isOwn = false,
  snapshotBytes = 0,
} = {}) {
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(process, "cpuUsage").mockImplementation((since) => ({
    user: 1000 * now * cpuShare - (since?.user ?? 0),
    system: 0,
  }));
  function* snapshotParts(state: number[]) {
    for (const ms of state) {
      now += ms;
      yield "x".repeat(chars);
    }
  }
  const machine = { initial: [], isImmutable, snapshotParts, snapshot: String, restore: () => [] };
  const log = vi.fn();
  let done = (_: Digested) => {};
  const digester = new Digester<number[]>({
    machine: { ...machine, apply: (state) => ({ state, response: null }) },
    own: isOwn ? snapshotParts : undefined,
    ...{ snapshotBytes, log, isCancelled: () => false, done: (it) => done(it) },
  });
  const begin = vi.spyOn(digester, "begin");
  const checkpoints = new Checkpoints(digester, 0, 0);
  /** The milliseconds of each digest that was begun. */
  const check = async (states: number[][]): Promise<number[]> => {
    const times: number[] = [];
    for (const [index, state] of states.entries()) {
      const digested = new Promise<Digested>((resolve) => {
        done = resolve;
      });
      now += 1e6;
      checkpoints.applied({
        at: { index, term: 1, state, ledger: emptyLedger },
        mark: "checkpoint",
      });
      checkpoints.work(now);
      if (begin.mock.calls.length === times.length) continue;
      checkpoints.digested(await digested, now);
      times.push((await digested).ms);
    }
    return times;
  };
  return { check, log, checkpoints };
}

describe("a digest has no result", () => {
  async function digestOf<S>(initial: S, parts: (state: S) => Iterable<string>, abandons = false) {
    const { promise, resolve } = Promise.withResolvers<Digested>();
    const apply = (state: S) => ({ state, response: null });
    const digester = new Digester<S>({
      machine: { initial, apply, snapshotParts: parts, snapshot: String, restore: () => initial },
      ...{ own: undefined, log() {}, isCancelled: () => false, done: resolve },
    });
    digester.begin({ index: 1, term: 1, state: initial, ledger: emptyLedger });
    if (abandons) digester.abandon();
    return (await promise).digest;
  }

  it("if a leader's snapshot may overwrite the state between its slices", async () => {
    vi.spyOn(performance, "now").mockReturnValue(0);
    const parts = () => Array(3).fill("x".repeat(CHUNK));
    expect(await digestOf({}, parts)).toEqual(expect.any(String));
    expect(await digestOf({}, parts, true)).toBeNull();
  });

  it("if the snapshot of a state with private fields contains the time", async () => {
    class Till {
      #sum = 0;
      sum = () => this.#sum;
    }
    expect(await digestOf(new Till(), (it) => [`${it.sum()}`])).toEqual(expect.any(String));
    expect(await digestOf(new Till(), (it) => [`${it.sum()} ${new Date()}`])).toBeNull();
  });
});

describe("the default consistency check", () => {
  const sliced = Array(4).fill([30, 30, 30]);

  it("ends at the first long pause of a large state, and says once how to keep it", async () => {
    const { check, log, checkpoints } = replica({ chars: 16 * CHUNK });
    expect(await check([[60], [60]])).toEqual([60]);
    expect(log.mock.calls).toEqual([["error", "digest", expect.stringMatching(/option `digest`/)]]);
    expect(checkpoints.report(0)).toBeNull();
  });

  it("outlasts rare stalls of the process", async () => {
    const states = Array.from({ length: 50 }, (_, at) => [at % 10 === 0 ? 5000 : 50]);
    expect(await replica().check(states)).toHaveLength(50);
  });

  it("outlasts any number of stalls that take no CPU time", async () => {
    expect(await replica({ cpuShare: 0.01 }).check(Array(20).fill([80]))).toHaveLength(20);
  });

  it.each([
    [2, [300, 2]],
    [300, [300]],
  ])("tells a stall from a slow digest by its %i ms of CPU time", async (ms, taken) => {
    expect(await replica({ chars: CHUNK, cpuShare: ms / 300 }).check([[300], [2]])).toEqual(taken);
  });

  it("ends if pauses repeat, but keeps the digests on which an alarm rests", async () => {
    const { check, checkpoints } = replica();
    expect(await check([[60], [1], [60], [1], [60], [1]])).toHaveLength(5);
    expect(checkpoints.report(0, true)?.digests).toHaveLength(5);
  });

  it("drops a digest for which commands have waited too long, and reports none", async () => {
    const { check, checkpoints } = replica({ chars: CHUNK });
    expect(await check(sliced)).toEqual([60, 60, 60]);
    expect(checkpoints.report(0, true)?.digests).toEqual([]);
  });

  it("does not try a state whose snapshot was far too large", async () => {
    expect(await replica({ snapshotBytes: 1e8 }).check(sliced)).toEqual([0]);
  });

  it.each([{ isImmutable: true }, { isOwn: true }])("goes on with %o", async (how) => {
    const { check } = replica({ ...how, chars: CHUNK, snapshotBytes: 1e8 });
    expect(await check(sliced)).toEqual([90, 90, 90, 90]);
  });
});

it("an announced pause delays an election only for a needed, silent peer, and not for ever", () => {
  const pauses = new AnnouncedPauses(100);
  const delays = (kind: string, leaderId: string) =>
    [40, 100, 499, 500].filter((now) =>
      pauses.delaysElection({ role: { kind }, leaderId } as never, now),
    );
  pauses.note("n1", true, 0);
  expect(delays("follower", "n1")).toEqual([100, 499]);
  expect(delays("leader", "n2")).toEqual([100, 499]);
  expect(delays("follower", "n3")).toEqual([]);
  pauses.note("n1", false, 0);
  expect(delays("follower", "n1")).toEqual([]);
});
