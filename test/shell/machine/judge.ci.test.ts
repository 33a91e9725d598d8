/** When a leader reveals an outcome, and what it leaves to its successor. */

import { describe, expect, it, vi } from "vitest";
import { MachineFailed, sqliteMachine } from "../../../shell/index.ts";
import { ledgerRecordOf, outcomeRecordOf } from "../../../shell/machine/ledger.ts";
import {
  bytesMachine,
  type StateMachine,
  typedMachine,
  withSessions,
} from "../../../state-machine/index.ts";
import { sourceOf } from "../../../state-machine/source.ts";
import { until } from "../../tools/until.ts";
import { storeOf } from "../parts.ts";
import { cluster, writeOf } from "./cluster.ts";
import { wrongMargins } from "./stack-room.ts";

const ids = ["n1", "n2", "n3"] as const;
const depthOf = (levels: number): number => (levels === 0 ? 0 : 1 + depthOf(levels - 1));

/** It counts commands. Each is the depth of a recursion, or throws. */
const counter = (onApply = (_: string) => {}): StateMachine<number, number> => ({
  initial: 0,
  apply(count, command) {
    onApply(command);
    depthOf(Number(BigInt(command)));
    return { state: count + 1, response: count + 1 };
  },
  snapshot: String,
  restore: Number,
});
const reworded = (): StateMachine<number, number> => ({
  ...counter(),
  apply: (...given) => counter().apply(...given),
});
const schema = {
  "~standard": { version: 1, vendor: "", validate: () => ({ value: 1 }) },
} as const;
const told = (answer: Promise<unknown>) => answer.catch((error) => error._tag);

// A leader tries the commands after a throw only until its slice of time ends. Then it records its
// verdict, and waits for the commit. So the test sets the clock, and leaves that not to the machine.
it.each([
  { throwMs: 0, tried: ["1", "bad", "2"] },
  { throwMs: 30, tried: ["1", "bad"] },
])("a leader shows nothing past a throw of $throwMs ms until it is committed", async (given) => {
  const seen: string[] = [];
  const cutOff = counter((command) => {
    if (seen.push(command) !== 2) return;
    network.isolate("n1");
    clock.mockReturnValue(performance.now() + given.throwMs);
  });
  const { all, network } = await cluster([cutOff, counter(), counter()]);
  using clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  const answers: unknown[] = [];
  for (const command of ["1", "bad", "2"])
    void told(all.n1.propose(command)).then((it) => answers.push(it));
  await until(() => seen.length >= given.tried.length);
  clock.mockRestore();
  const snapshot = all.n1.takeSnapshot();
  const steps = all.n1.counters()["kernel_steps"]!;
  await until(() => all.n1.counters()["kernel_steps"]! > steps + 3);
  expect([seen, answers, all.n1.stale(), all.n1.status().snapshotIndex]).toEqual([
    given.tried,
    [1],
    1,
    0,
  ]);
  network.reconnect("n1");
  await snapshot;
  expect(await all.n2.read()).toBe(2);
  expect(answers).toEqual([1, "MachineFailed", 2]);
});

it.each([
  { isImmutable: false, command: "bad" },
  { isImmutable: true, command: "bad" },
  { isImmutable: true, command: "9999999" },
])("a burst of $command shares its commits (immutable: $isImmutable)", async (given) => {
  const { isImmutable, command } = given;
  const commitIndexes = new Set<number>();
  const watched = counter(() => commitIndexes.add(all.n1.status().commitIndex));
  const machines = [watched, counter(), counter()].map((it) => ({ ...it, isImmutable }));
  const { all } = await cluster(machines);
  // A slice of applying ends by this clock, and with a commit: on a busy machine, more would.
  using _clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  const commands = Array.from({ length: 200 }, (_, at) => (at % 2 === 0 ? command : "1"));
  const answers = await Promise.all(commands.map((it) => told(all.n1.propose(it))));
  expect(answers).toEqual(commands.map((it, at) => (it === "1" ? (at + 1) / 2 : "MachineFailed")));
  expect(commitIndexes.size).toBeLessThan(50);
  expect(await all.n3.read()).toBe(100);
});

it("a paused leader finds room for its outcome record", async () => {
  const { all } = await cluster(
    ids.map(() => counter()),
    { kernel: { maxUncommittedChars: 40 } },
  );
  const client = async () => {
    for (let left = 10; left > 0; left--) {
      expect(await told(all.n1.propose("bad"))).toBe("MachineFailed");
      await all.n1.propose("1");
    }
  };
  await Promise.all(Array.from({ length: 8 }, client));
  expect(await all.n3.read()).toBe(80);
});

it("a success waits for its outcome record only while members run different code", async () => {
  const { all, disks, start, logged } = await cluster([counter(), counter(), reworded()]);
  const committed = () =>
    storeOf(disks.get("n1")!).load().entries.slice(0, all.n1.status().commitIndex);
  const isPrompt = () =>
    committed()
      .flatMap((it) => Object(ledgerRecordOf(it)).judge ?? [])
      .at(-1)?.isPrompt;
  const hasRecord = async () => {
    const events = all.n1.subscribe()[Symbol.asyncIterator]();
    await all.n1.propose("1");
    const upTo = Math.max(...committed().map((it) => outcomeRecordOf(it)?.upTo ?? 0));
    return upTo >= (await events.next()).value!.index;
  };
  await all.n1.propose("1");
  await until(() => isPrompt() === false);
  expect(await hasRecord()).toBe(true);
  await start("n3", counter());
  await until(isPrompt);
  expect(await hasRecord()).toBe(false);
  const said = logged.filter((it) => it.includes("two commits"));
  expect(said).toEqual([expect.stringContaining("differs in text from that of n3")]);
});

describe("a throw that a leader has left open", () => {
  async function leftOpen() {
    const cutOff = counter((command) => command === "bad" && it.network.isolate("n1"));
    const it = await cluster([cutOff, counter(), counter()]);
    await it.all.n1.propose("1");
    void told(it.all.n1.propose("bad"));
    await until(() =>
      storeOf(it.disks.get("n1")!)
        .load()
        .entries.some((entry) => outcomeRecordOf(entry)?.failure),
    );
    for (const id of ids) await it.all[id].crash();
    return it;
  }
  const timing = { electionTimeout: 100, heartbeatInterval: 20 };

  it.each([
    { text: "the same", machineOf: counter },
    { text: "another", machineOf: reworded },
  ])("is recorded and named by a successor with $text text", async ({ machineOf }) => {
    const { start, atLeader, errors, logged } = await leftOpen();
    for (const id of ["n2", "n3"]) await start(id, machineOf(), { timing });
    expect([await atLeader((it) => it.read()), errors]).toEqual([1, []]);
    expect(logged.join()).toMatch(
      /the failure of "bad", which an earlier leader left open: .*BigInt/,
    );
  });

  it("needs no code that cannot get through the log before it", async () => {
    const latest = () => ({ ...counter(), version: 1 });
    const { all, start } = await cluster([latest()]);
    await all.n1.propose("1");
    const onLeader = (id: string | null) => id && void told(all.n1.propose("bad"));
    await start("n1", reworded(), { onLeader });
    await until(() => all.n1.status().trouble);
    await until(() => all.n1.status().commitIndex === all.n1.status().lastIndex);
    await (await start("n1", latest())).ready();
    expect([all.n1.stale(), all.n1.counters()["commands_failed"]]).toEqual([1, 1]);
  });

  it("at a `stop` without a quorum stops no other code", async () => {
    const { all, start, errors } = await cluster(ids.map(() => counter()));
    await all.n1.propose("1");
    for (const id of ["n2", "n3"] as const) await all[id].stop();
    void told(all.n1.propose("bad"));
    await all.n1.stop();
    for (const id of ids) await start(id, reworded());
    await all.n1.ready();
    expect([all.n1.stale(), all.n1.counters()["commands_failed"], errors]).toEqual([1, 1, []]);
  });
});

describe("an exhausted stack", () => {
  it("stops nobody, also at the greatest depth that the leader takes", async () => {
    const { all, errors } = await cluster(ids.map(() => ({ ...counter(), isImmutable: true })));
    let [fits, fails] = [0, 1 << 20];
    while (fails - fits > 1) {
      const depth = (fits + fails) >> 1;
      if ((await told(all.n1.propose(String(depth)))) === "MachineFailed") fails = depth;
      else fits = depth;
    }
    expect(fits).toBeGreaterThan(2000);
    expect(depthOf(Math.floor(1.2 * fits))).toBeGreaterThan(fits);
    for (const id of ids) expect(await all[id].read()).toBe(all.n1.stale());
    expect(errors).toEqual([]);
  });

  it("that `apply` catches is the same on all replicas", async () => {
    const large = Array(90_000).fill(1);
    const apply = () => {
      try {
        return { state: Math.max(...large), response: 0 };
      } catch {
        return { state: -1, response: 0 };
      }
    };
    const { all } = await cluster(ids.map(() => ({ ...counter(), apply })));
    await all.n1.propose("1");
    for (const id of ids) expect(await all[id].read()).toBe(-1);
  });

  it("at a success is tried again with the whole stack", async () => {
    const large = Array(90_000).fill(1);
    const { all, errors } = await cluster([counter(), counter(() => void Math.max(...large))]);
    await Promise.all(["1", "1"].map((it) => all.n1.propose(it)));
    expect([await all.n2.read(), errors]).toEqual([2, []]);
  });

  it("has its margin whatever the compiler does", () => {
    expect(wrongMargins(process.execPath)).toEqual([]);
  });

  it("in a log without an opening is recorded by the next leader", async () => {
    const { all, disks, start, errors } = await cluster(ids.map(() => counter()));
    for (const id of ids) await all[id].crash();
    for (const disk of disks.values()) await storeOf(disk).write(writeOf(["1", "9999999", "1"]));
    for (const id of ids) await start(id, counter());
    for (const id of ids) await all[id].ready();
    expect([ids.map((id) => all[id].stale()), errors]).toEqual([[2, 2, 2], []]);
  });

  it("and memory that cannot be had fail only their command", async () => {
    const greedy = counter((command) => void new ArrayBuffer(Number(command)));
    const { all } = await cluster([greedy]);
    await expect(all.n1.propose(String(2 ** 52))).rejects.toThrow(MachineFailed);
    expect(await all.n1.propose("1")).toBe(1);
  });
});

it("an async `apply` is refused at the start, also behind wrappers", async () => {
  const apply = (async () => ({ state: 0, response: 0 })) as never;
  const typed = typedMachine({ initial: 0, apply, command: schema });
  for (const machine of [typed, withSessions(typed as never, { maxSessions: 1 })]) {
    await expect(cluster([machine as never])).rejects.toThrow("`apply` is async");
  }
});

it("the text of `apply` shows through each wrapper", () => {
  const own = { ...counter(), apply: () => ({ state: 0, response: 0 }) };
  const wrapped = [
    withSessions(typedMachine({ initial: 0, apply: own.apply, command: schema }), {
      maxSessions: 1,
    }),
    bytesMachine({ ...own, command: "bytes" } as never),
    sqliteMachine({ file: "never-opened", apply: own.apply }),
  ];
  expect(wrapped.map(sourceOf)).toEqual(Array(3).fill(String(own.apply)));
});
