/** A response shows the state just after its own command, whatever later commands change. */
import { inspect } from "node:util";
import { runInNewContext, runInThisContext } from "node:vm";
import { describe, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../../../shell/index.ts";
import { copyOfResponse } from "../../../shell/machine/apply-entry.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

interface Lock {
  token: number;
}

const lock = (): StateMachine<Lock, { lock: Lock }> => ({
  initial: { token: 0 },
  apply: (state, command) => {
    if (command === "throw") throw new Error("refused");
    state.token++;
    return { state, response: { lock: state } };
  },
  snapshot: JSON.stringify,
  restore: JSON.parse,
});

async function serversOf<S, R>(stateMachine: StateMachine<S, R>) {
  const cluster = new LocalCluster({ ids: ["n1", "n2"], stateMachine, forwardProposals: true });
  onTestFinished(() => cluster.stop());
  const servers = [await cluster.start("n1"), await cluster.start("n2")];
  await Promise.all(servers.map((it) => it.ready()));
  const leader = await cluster.leader();
  return { cluster, leader, follower: servers.find((it) => it !== leader)! };
}

describe("a machine that responds with a part of its state", () => {
  const names = ["ann", "bob", "cem"];

  it("gives each caller its own token, by every way to propose", async () => {
    const { cluster, leader, follower } = await serversOf(lock());
    const tokens: number[] = [];
    for (const way of [leader, follower, leader.session(), follower.session(), cluster]) {
      const responses = await Promise.all(names.map((it) => way.propose(it)));
      tokens.push(...responses.map((it) => it.lock.token));
    }
    expect(tokens.sort((a, b) => a - b)).toEqual(Array.from({ length: 15 }, (_, at) => at + 1));
  });

  it("does so for the commands that wait behind a failure", async () => {
    const { leader } = await serversOf(lock());
    const [failed, ...others] = ["throw", ...names].map((it) => leader.propose(it));
    await expect(failed).rejects.toThrow("refused");
    expect((await Promise.all(others)).map((it) => it.lock.token)).toEqual([1, 2, 3]);
  });

  it("does so for a subscriber at a follower", async () => {
    const { leader, follower } = await serversOf(lock());
    const events = follower.subscribe();
    await Promise.all(names.map((it) => leader.propose(it)));
    await follower.read();
    for (const token of [1, 2, 3])
      expect((await events.next()).value).toMatchObject({ result: { lock: { token } } });
  });

  it("pays for no copy if it is immutable", async () => {
    const apply = (state: Lock) => ({ state, response: { lock: state } });
    const { leader } = await serversOf({ ...lock(), apply, isImmutable: true });
    expect((await leader.propose("ann")).lock).toBe(leader.stale());
  });
});

describe.each([
  ["this realm", runInThisContext],
  ["another realm", runInNewContext],
])("the copy of a response of %s", (_, evaluate) => {
  it.each([
    ["{ a: [{ n: 1 }], b: undefined, c: -0, d: 1n, e: [] }", "it.a[0].n++"],
    ["{ __proto__: null, n: 1 }", "it.n++"],
    [`JSON.parse('{"__proto__":{"n":1}}')`, "it.__proto__.n++"],
    ["{ [Symbol.for('s')]: [] }", "it[Symbol.for('s')].push(1)"],
    ["Object.defineProperty({}, 'hidden', { value: [] })", "it.hidden.push(1)"],
    ["{ n: 1, get twice() { return 2 * this.n } }", "it.n++"],
    ["Object.freeze({ map: Object.freeze(new Map()) })", "it.map.set(1, 1)"],
    ["[1, , [], ,]", "it[2].push(1)"],
    ["/(?<a>b)/.exec('ab')", "it.groups.a = 'c'"],
    ["new Map([[[], []]])", "it.forEach((a, b) => a.push(b.push(1)))"],
    ["new Set([[]])", "it.forEach((a) => a.push(1))"],
    ["new Date(5)", "it.setTime(6)"],
    ["Float64Array.of(1, 2)", "it[0]++"],
    ["new ArrayBuffer(2)", "new Uint8Array(it)[0]++"],
    ["new DataView(new ArrayBuffer(2))", "it.setInt8(0, 1)"],
  ])("%s stays as it was after %s", (source, change) => {
    const shown = (it: unknown) => inspect(it, { depth: null, showHidden: true, getters: true });
    const response = evaluate(`(${source})`);
    const before = shown(response);
    const copy = copyOfResponse(response);
    evaluate(`(it) => ${change}`)(response);
    expect(shown(response)).not.toBe(before);
    expect(shown(copy)).toBe(before);
    expect(Object.getPrototypeOf(copy)).toBe(Object.getPrototypeOf(response));
  });

  it.each([
    "new (class { #n = 1; get n() { return this.#n } })()",
    "new (class Map extends globalThis.Map {})()",
    "() => 1",
    "new Error('no')",
    "Promise.resolve()",
    "Object.freeze({ errors: Object.freeze([]) })",
    "new Proxy({}, { ownKeys() { throw 1 } })",
    "Object.create(Map.prototype)",
    "((it) => (it.transfer(), it))(new ArrayBuffer(1))",
  ])("has %s itself", (source) => {
    const part = evaluate(source);
    expect(copyOfResponse({ part }).part === part).toBe(true);
  });
});

it("the copy of a buffer is a buffer with bytes of its own", () => {
  const bytes = Buffer.from("abc");
  const copy = copyOfResponse(bytes.subarray(1));
  bytes.fill(0);
  expect(copy.toString()).toBe("bc");
});

it("copying a response calls no getter", () => {
  let calls = 0;
  const copy = copyOfResponse({
    get next() {
      return ++calls;
    },
  });
  expect([calls, copy.next]).toEqual([0, 1]);
});

it("a cycle that is deeper than the stack is copied whole", () => {
  const ring = Array.from({ length: 30_000 }, () => ({ next: {}, n: 1 }));
  for (const [at, link] of ring.entries()) link.next = ring.at(at - 1)!;
  const first = copyOfResponse(ring[0]!);
  for (const link of ring) link.n = 0;
  let sum = first.n;
  for (let it = first.next as typeof first; it !== first; it = it.next as typeof first) sum += it.n;
  expect(sum).toBe(ring.length);
});
