/** The default snapshot keeps shared objects and cycles. */
import { describe, expect, it } from "vitest";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import {
  checkDeterminism,
  defaultRestore,
  defaultSnapshot,
  SnapshotError,
} from "../../state-machine/index.ts";
import { inForm } from "../../state-machine/snapshot-form.ts";
import { byValue } from "../../state-machine/snapshot-value.ts";
import { SEED } from "../tools/seed.ts";

const again = <S>(state: S) => defaultRestore(defaultSnapshot(state)) as S;

describe("random graphs", () => {
  const PLAIN = [() => ({ id: 0 }), () => [0]];
  const OTHERS = [
    ...[() => new Map(), () => new Set(), () => Object.create(null)],
    ...[() => new Date(5), () => new Date(Number.NaN), () => Buffer.of(1)],
  ];
  const LEAVES = [undefined, null, -0, 7, "=0*!", '"\n'];

  /** Each node hangs below an earlier one. Further edges may lead to any node. */
  function graphOf(random: () => number): object {
    const pick = <T>(list: readonly T[]) => list[Math.floor(random() * list.length)]!;
    const makers = random() < 0.4 ? PLAIN : [...PLAIN, ...OTHERS];
    const nodes: object[] = [pick(PLAIN)()];
    const link = (part: unknown) => {
      const owner = pick(nodes.filter((it) => !(it instanceof Date || it instanceof Buffer)));
      const name = `${pick(["", "a"])}${Object.keys(owner).length}`;
      if (owner instanceof Map && Object(part) === part && !owner.has(part)) owner.set(part, 1);
      else if (owner instanceof Map) owner.set(owner.size, part);
      else if (owner instanceof Set) owner.add(part);
      else if (Array.isArray(owner)) owner.push(part);
      else Object.assign(owner, { [name]: part });
    };
    for (let left = random() * 10; left > 1; left--) {
      const node = pick(makers)();
      link(node);
      link(pick(LEAVES));
      nodes.push(node);
    }
    for (let left = random() * 5; left > 2; left--) link(pick(nodes));
    for (const node of nodes) if (random() < 0.2 && !(node instanceof Buffer)) Object.freeze(node);
    return nodes[0]!;
  }

  /** Lists each object once, with numbers in the place of the objects in it. */
  function structureOf(state: object) {
    const numbers = new Map<unknown, number>([[state, 0]]);
    let isShared = false;
    const named = (part: unknown) => {
      if (Object(part) !== part) return part;
      isShared ||= numbers.has(part);
      if (!numbers.has(part)) numbers.set(part, numbers.size);
      return { object: numbers.get(part) };
    };
    const objects: unknown[] = [];
    for (const it of numbers.keys() as Iterable<object>) {
      const entries =
        it instanceof Map ? [...it] : Object.entries(it instanceof Set ? [...it] : it);
      const time = it instanceof Date && it.getTime();
      objects.push([it.constructor?.name, time, entries.map((entry) => entry.map(named))]);
    }
    return { objects, isShared };
  }

  it("come back with the same objects in the same places", () => {
    const random = randomNumbers(SEED);
    const seen = { tree: 0, sharedJson: 0, sharedOther: 0 };
    for (let run = 0; run < 1000; run++) {
      const state = graphOf(random);
      const [text, before] = [defaultSnapshot(state), structureOf(state)];
      const restored = defaultRestore(text) as object;
      expect(structureOf(restored), text).toStrictEqual(before);
      expect(defaultSnapshot(restored)).toBe(text);
      expect(byValue(text)).toBe(inForm("values", () => defaultSnapshot(state)));
      if (!before.isShared) expect(text).toBe(inForm("copies", () => defaultSnapshot(state)));
      const isJson = /2 [-=*!\d]+;$/.test(text);
      seen[before.isShared ? (isJson ? "sharedJson" : "sharedOther") : "tree"]++;
    }
    for (const [name, count] of Object.entries(seen)) expect(count, name).toBeGreaterThan(100);
  });
});

describe("version 2 of the form", () => {
  const text = '[{"tags":["a"]},[[],[]],[]]\nquorate-values/2 -*-*!-!M=1=0=1;';

  it("never changes", () => {
    const role = Object.freeze({ tags: Object.freeze(["a"]) });
    const state: unknown[] = [role];
    state.push(new Map([[role, state]]), role);
    expect(defaultSnapshot(state)).toBe(text);
    expect(defaultRestore(text)).toStrictEqual(state);
  });

  it.each([
    ["=1;", "=2;"],
    ["=1;", "=;"],
    ["=1;", ";"],
    ["-*-", "--"],
  ])("is refused with %s changed to %s", (from, to) =>
    expect(() => defaultRestore(text.replace(from, to))).toThrow(SnapshotError),
  );
});

describe("a frozen object", () => {
  it("stays frozen with its frozen parts if it is shared, so that no change shows twice", () => {
    const role = Object.freeze({ rights: Object.freeze(["read"]), notes: [] });
    const [one, other, single] = again([role, role, Object.freeze({ id: 1 })]) as (typeof role)[];
    expect(one).toBe(other);
    const parts = [one, one!.rights, one!.notes, single];
    expect(parts.map(Object.isFrozen)).toEqual([true, true, false, false]);
  });

  it.each([[[]], [{}]])("that is %j comes back as copies that `apply` may fill", (empty) => {
    const row = { tags: Object.freeze(empty) };
    expect(defaultSnapshot([row, { ...row }])).toBe(JSON.stringify([row, row]));
    const [one, , other] = again([row, row, { ...row }]);
    expect([one!.tags === other!.tags, Object.isFrozen(one!.tags)]).toEqual([false, false]);
  });

  it("that is empty keeps its identity if a Set has it, wherever that Set is", () => {
    const token = Object.freeze({});
    for (const at of [0, 1, 2]) {
      const state = again(([token, token] as unknown[]).toSpliced(at, 0, new Set([token])));
      const [set] = state.splice(at, 1) as [Set<unknown>];
      expect(state.map((it) => set.has(it))).toEqual([true, true]);
    }
  });
});

it("a ring comes back, although it nests deeper than any stack", () => {
  type Link = { next?: Link };
  const first: Link = {};
  let last = first;
  for (let left = 20_000; left > 0; left--) last = { next: last };
  first.next = last;
  const restored = again(first);
  let length = 1;
  for (let it = restored.next; it !== restored; it = it!.next) length++;
  expect(length).toBe(20_001);
});

it("plain JSON with a shared object may still have a getter, but no hidden `toJSON`", () => {
  const job = Object.defineProperty({}, "id", { get: () => 1, enumerable: true });
  expect(again([job, job])).toEqual([{ id: 1 }, { id: 1 }]);
  const hidden = Object.defineProperty({}, "toJSON", { value: () => [[]] });
  expect(() => defaultSnapshot([hidden, job, job])).toThrow("`toJSON`");
});

describe("a constant that new rows share, but restored rows do not", () => {
  it("makes no difference by value, also in a cycle and inside a JSON string", () => {
    const textOf = (tags: unknown[], other: unknown[]) => {
      const state = { rows: new Map([[1, [tags, tags, other]]]), self: {} };
      state.self = state;
      return byValue(JSON.stringify({ inner: defaultSnapshot(state) }));
    };
    const tags = ["new"];
    expect(textOf(tags, tags)).toBe(textOf(tags, ["new"]));
    expect(textOf(tags, tags)).not.toBe(textOf(tags, ["old"]));
  });

  it("is copied in the form `values`, but a history of whole states is not", () => {
    const valuesOf = (state: unknown) => inForm("values", () => defaultSnapshot(state));
    const key = () => ({ bytes: Buffer.of(1), since: new Date(0) });
    expect(valuesOf(Array(2).fill(key()))).toBe(defaultSnapshot([key(), key()]));
    let state = { past: [] as unknown[] };
    for (let left = 40; left > 0; left--) state = { past: [...state.past, state] };
    expect(valuesOf(state).length).toBeLessThan(1e6);
  });

  it("passes `checkDeterminism`", () => {
    const NO_TAGS: string[] = [];
    const apply = (rows: object[]) => ({ state: [...rows, { tags: NO_TAGS }], response: null });
    expect(checkDeterminism({ initial: [], apply }, ["a", "b", "c", "d"])).toBeNull();
  });
});
