/** Keys, values and commands take one byte of heap for each byte of data, and stay what they were. */
import { isStringOneByteRepresentation as isNarrow } from "node:v8";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { proposalOf } from "../../../service/api/writes.ts";
import { serviceMachine } from "../../../service/machine.ts";
import { mostSizeOf, sizeOf } from "../../../service/machines/data-size.ts";
import { noItems } from "../../../service/machines/items.ts";
import { listKeys } from "../../../service/machines/key-value.ts";
import { keyValueLimits } from "../../../service/machines/key-value-command.ts";
import { narrowedJson } from "../../../service/machines/packed-text.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";
import { SEED } from "../../tools/seed.ts";

const machine = serviceMachine();
/** Those at which UTF-8 changes its length, or differs from UTF-16 in its order. */
const unit = fc.constantFrom(
  ...'a"\\\n\x01\x7féîõ\u0100€\ud7ff\ue000\uf000\ufffd\uffff🦀\u{10ffff}',
);
const key = fc.string({ unit, minLength: 1, maxLength: 2 });
const value = fc.string({ unit, maxLength: 80, size: "max" });

it("items have the order, the values and the size of their texts", async () => {
  const changes = fc.array(fc.tuple(key, fc.option(value)), { maxLength: 60, size: "max" });
  const first = fc.oneof(key, fc.constantFrom("", "\ud83e", "a\udc00"));
  const property = fc.property(changes, first, (all, from) => {
    const [items, model] = [noItems(), new Map<string, string>()];
    for (const [key, value] of all) {
      if (value === null) expect(items.delete(key)).toBe(model.delete(key));
      else {
        items.set(key, { value, revision: Number.MAX_SAFE_INTEGER });
        model.set(key, value);
        expect(items.infoOf(key)?.bytes).toBe(sizeOf(key, value));
        expect(mostSizeOf(key, value)).toBeGreaterThanOrEqual(sizeOf(key, value));
      }
    }
    const keys = [...model.keys()].sort().filter((it) => it >= from);
    expect([...items.entries(from)].map(([key, { value }]) => [key, value])).toEqual(
      keys.map((it) => [it, model.get(it)]),
    );
    expect(items.get(from)?.value).toBe(model.get(from));
    const sizes = [...model].map((it) => 105 + Buffer.byteLength(JSON.stringify(it)));
    expect(items.bytes).toBe(sizes.reduce((sum, it) => sum + it, 0));
    const { initial } = machine;
    const sessions = { ...initial.sessions, machine: { revision: 0, items } };
    const bytes = Buffer.byteLength(machine.snapshot({ ...initial, sessions }));
    expect(bytes - machine.snapshot(initial).length).toBeLessThanOrEqual(items.snapshotBytes);
  });
  await fc.assert(property, { seed: SEED, numRuns: 100 });
});

it("a `€` doubles neither a command in the log, nor its key and value in the state", () => {
  const command = { op: "put", key: "€ key", value: "€".padEnd(1000, "x") };
  const { text } = proposalOf(command, undefined, keyValueLimits) as { text: string };
  const { items } = machine.apply(machine.initial, text, 1).state.sessions.machine;
  const [[storedKey, stored]] = Object(items).tree.toArray();
  expect([command.value, text, storedKey, stored.text].map(isNarrow)).toEqual([
    false,
    true,
    true,
    true,
  ]);
  expect(items.get(command.key)).toEqual({ value: command.value, revision: 1 });
});

it("a list unpacks no more values than fill its page, and one that shows that more follow", () => {
  const items = noItems();
  for (let at = 1; at < 10; at++) items.set(`${at}`, { value: "€".repeat(99), revision: at });
  const options = { prefix: "", after: "1", limit: 1000, maxChars: 200 };
  expect(listKeys({ revision: 9, items }, options).map(([it]) => it)).toEqual(["2", "3", "4"]);
});

it("escapes keep the JSON of a command, and lengthen it by at most a twelfth", async () => {
  let escaped = 0;
  const property = fc.property(value, fc.nat(4000), (text, padding) => {
    const json = JSON.stringify([text, "x".repeat(padding)]);
    const narrow = narrowedJson(json);
    expect(JSON.parse(narrow)).toEqual(JSON.parse(json));
    expect(narrow.length).toBeLessThanOrEqual((13 / 12) * json.length);
    if (narrow !== json) escaped++;
  });
  await fc.assert(property, { seed: SEED, numRuns: 100 });
  expect(escaped).toBeGreaterThan(20);
});

it("a short command gets no escapes", () => {
  const json = JSON.stringify({ op: "put", key: "a", value: "€".padEnd(100, "x") });
  expect(narrowedJson(json)).toBe(json);
});

it("escapes take no command beyond the kernel's limit", () => {
  const json = JSON.stringify("€".repeat(100) + "\x01".repeat(174_700));
  expect(json.length).toBeLessThan(2 ** 20);
  expect(narrowedJson(json)).toBe(json);
});

it("a retry is known as one, whether or not the leader of its first attempt escaped it", () => {
  const json = JSON.stringify({ op: "put", key: "a", value: "€".padEnd(1000, "x") });
  const forms = [json, narrowedJson(json)].map((it) => sessionCommand(1, 1, it));
  const opened = machine.apply(machine.initial, openSession, 1).state;
  for (const [first, retry] of [forms, forms.toReversed()] as [string, string][]) {
    const { state } = machine.apply(opened, first, 2);
    expect(machine.apply(state, retry, 3).response.kind).toBe("answered");
    expect(machine.apply(state, retry.replace("xx", "xy"), 3).response.kind).toBe("reused");
  }
});
