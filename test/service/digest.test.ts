/** The seals of the service tell states apart as their snapshots do, without reading the keys. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { serviceDigest } from "../../service/digest.ts";
import { serviceMachine } from "../../service/machine.ts";
import { addressCommand, bareCommand } from "../../service/machines/cluster.ts";
import { noItems } from "../../service/machines/items.ts";
import { openSession, sessionCommand } from "../../state-machine/index.ts";
import { SEED } from "../tools/seed.ts";

const machine = serviceMachine();
const digestOf = (state: typeof machine.initial) => [...serviceDigest(state)].join("");
const put = (key: string, value: string) => JSON.stringify({ op: "put", key, value });
const barePut = (key: string, value: string) => bareCommand(put(key, value));
const bareDelete = (key: string) => bareCommand(JSON.stringify({ op: "delete", key }));

function stateAfter(commands: readonly string[]) {
  return commands.reduce((it, text, at) => machine.apply(it, text, at + 1).state, machine.initial);
}

const text = fc.string({ unit: fc.constantFrom(...'ab"\0é€\uf000🦀'), minLength: 1, maxLength: 2 });
const command = fc.oneof(
  fc.tuple(text, text).map(([key, value]) => barePut(key, value)),
  text.map(bareDelete),
  text.map((key) => bareCommand(JSON.stringify({ op: "increment", key, by: 1 }))),
  fc.constant(openSession),
  fc
    .tuple(fc.nat(4), fc.nat(3), text)
    .map(([a, b, it]) => sessionCommand(a + 1, b + 1, put(it, it))),
);
const commands = fc.array(command, { maxLength: 200, size: "max" });

it("a state has the digest of its restored snapshot, whatever was overwritten or deleted", async () => {
  const property = fc.property(commands, (all) => {
    const state = stateAfter(all);
    expect(digestOf(machine.restore(machine.snapshot(state)))).toBe(digestOf(state));
  });
  await fc.assert(property, { seed: SEED, numRuns: 100 });
});

it("one other command changes the digest if, and only if, it changes the snapshot", async () => {
  const property = fc.property(commands, fc.nat(), command, (all, at, other) => {
    const one = stateAfter(all);
    const two = stateAfter(all.toSpliced(at % (all.length + 1), 1, other));
    expect(digestOf(one) === digestOf(two)).toBe(machine.snapshot(one) === machine.snapshot(two));
  });
  await fc.assert(property, { seed: SEED, numRuns: 100 });
});

const LONG = "x".repeat(100_000);
const at = (port: number) => addressCommand("n1", { peer: `a:${port}`, client: "http://a:1" });

it.each([
  ["a key", [barePut("a", "1")], [barePut("b", "1")]],
  ["the end of a value", [barePut("a", `${LONG}1`)], [barePut("a", `${LONG}2`)]],
  ["where the key ends", [barePut("ab", "c")], [barePut("a", "bc")]],
  [
    "swapped values",
    [barePut("a", "1"), barePut("b", "2")],
    [barePut("a", "2"), barePut("b", "1")],
  ],
  ["revisions", [barePut("a", "1"), barePut("b", "1")], [barePut("b", "1"), barePut("a", "1")]],
  ["the revision of no key", [], [barePut("a", "1"), bareDelete("a")]],
  ["a session", [openSession], [openSession, openSession]],
  ["an address", [at(1)], [at(2)]],
])("states that differ only in %s have different digests", (_, one, other) => {
  expect(digestOf(stateAfter(one))).not.toBe(digestOf(stateAfter(other)));
});

it("hardly any two keys can swap their values unnoticed", () => {
  const checksumOf = (key: number, value: string) => {
    const items = noItems();
    items.set(`k${key}`, { value, revision: key + 1 });
    return items.checksum;
  };
  const shifts = Array.from({ length: 10_000 }, (_, key) => {
    return (checksumOf(key, "1") - checksumOf(key, "0")) | 0;
  });
  // Two keys with the same shift could. By chance, one hash in a hundred has such a pair here.
  expect(new Set(shifts).size).toBeGreaterThan(shifts.length - 3);
});

it("a digest reads no key", () => {
  const state = stateAfter([barePut("a", LONG)]);
  const whole = digestOf(state);
  state.sessions.machine.items.entries = () => expect.unreachable("it reads the keys");
  expect(digestOf(state)).toBe(whole);
  expect(whole.length).toBeLessThan(200);
});

it("scheme 1 gives the summary that servers have stored in their seals", () => {
  const state = stateAfter([barePut("a", "1"), barePut("€\uf000", "🦀 é")]);
  expect(/keys\/[^"]*/.exec(digestOf(state))?.[0]).toBe("keys/1 2 2 239 -965949399");
});
