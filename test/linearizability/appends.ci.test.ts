/** Many appends before one read take linear work, and the shortcuts for that change no verdict. */
import { expect, it, onTestFinished, vi } from "vitest";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import {
  checkLinearizability,
  type Data,
  hashText,
  type KeyValueInput,
  type KeyValueState,
  keyValue,
  type Operation,
} from "../../linearizability/index.ts";
import { Search } from "../../linearizability/search.ts";
import { timelineOf } from "../../linearizability/timeline.ts";
import { SEED } from "../tools/seed.ts";

type History = readonly Operation<KeyValueInput, Data>[];

/** The inputs take effect in their order, and each overlaps up to `overlap` on either side. */
function carriedOut(inputs: readonly KeyValueInput[], overlap: number, random: () => number) {
  let value = "";
  return inputs.map((input, at): History[number] => {
    if (input.kind !== "get") value = (input.kind === "put" ? "" : value) + input.value;
    const response = { at: at + overlap * random(), output: input.kind === "get" ? value : null };
    return { process: `p${at}`, input, invoked: at - overlap * random(), response };
  });
}

const GET = { kind: "get", key: "k" } as const;
const append = (value: string): KeyValueInput => ({ kind: "append", key: "k", value });
const put = (value: string): KeyValueInput => ({ kind: "put", key: "k", value });

it.each([
  ["one after another", 0, append("")],
  ["that overlap", 3, append("")],
  ["with a put among them", 3, put("new")],
])("4,000 appends %s take linear steps, and copy few values", (_, overlap, middle) => {
  const inputs = Array.from({ length: 4000 }, (_, n) => (n === 2000 ? middle : append(`x${n} `)));
  const history = carriedOut([...inputs, GET], overlap, randomNumbers(SEED));
  // V8 copies a joined text to compare it, and the search keeps that copy.
  const startsWith = vi.spyOn(String.prototype, "startsWith");
  onTestFinished(() => startsWith.mockRestore());
  const { verdict } = checkLinearizability(keyValue, history, { maxSteps: 100 * 4000 });
  const compared = startsWith.mock.calls.reduce((sum, [start]) => sum + start.length, 0);
  expect(verdict).toBe("linearizable");
  expect(compared).toBeLessThan(1000 * 4000);
});

it("a search without the lookahead gives the same verdicts where reads are rare", () => {
  const random = randomNumbers(SEED);
  const text = (): string => ["a", "b", "ab", ""][Math.floor(4 * random())] as string;
  const { lookahead: _, ...plain } = keyValue;
  const seen = { true: 0, false: 0, null: 0 };
  for (let run = 0; run < 150; run++) {
    const inputs = Array.from({ length: 45 }, () =>
      random() < 0.03 ? GET : random() < 0.15 ? put(text()) : append(text()),
    );
    const history = carriedOut([...inputs, GET], 1.5, random).map((it) => {
      if (it.input.kind !== "get") return random() < 0.02 ? { ...it, response: null } : it;
      const output = String(it.response?.output).replace(text(), text());
      return random() < 0.5 ? it : { ...it, response: { at: it.response?.at ?? 0, output } };
    });
    const expected = new Search(plain, timelineOf(plain, history)).run(20_000);
    seen[`${expected}`]++;
    if (expected === null) continue;
    expect(new Search(keyValue, timelineOf(keyValue, history)).run(Infinity)).toBe(expected);
  }
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(15);
});

it("a derived model may copy a state and change its value", () => {
  const ahead = (state: KeyValueState) => keyValue.lookahead?.(state, GET, "bc", () => true);
  const other = ahead({ value: "a", hash: hashText("a") }) as KeyValueState;
  expect(other.compared).toMatchObject({ isStart: false });
  const copy = { ...other, value: "b", hash: hashText("b") };
  expect(ahead(copy)).toMatchObject({ compared: { isStart: true } });
});
