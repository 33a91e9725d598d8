/** A history gets the correct verdict in every common file format, or is refused. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  checkLinearizability,
  independentCalls,
  isHistoryError,
  namedModels,
  operationsOf,
  parseHistory,
} from "../../linearizability/index.ts";

function verdict(text: string, independent = false): string {
  const named = namedModels.get("cas-register")!;
  const parsed = parseHistory(text, "auto");
  const calls = independent && !isHistoryError(parsed) ? independentCalls(parsed) : parsed;
  const operations = isHistoryError(calls) ? calls : operationsOf(named, calls);
  if (isHistoryError(operations)) return `${operations.line}: ${operations.fault}`;
  return checkLinearizability(named.model, operations).verdict;
}

type Event = readonly [type: string, f: string, value: string];
const call = (f: string, value: string, answer = value, type = "ok"): Event[] => [
  ["invoke", f, value],
  [type, f, answer],
];
const writeThenRead = (a: string, b: string) => [...call("write", a), ...call("read", "nil", b)];
const edn = (events: Event[], more = "") =>
  events
    .map(([type, f, value]) => `{:process 3, :type :${type}, :f :${f}, :value ${value}${more}}`)
    .join("\n");
const json = (events: Event[], separator = "\n") =>
  events
    .map(([type, f, value]) => `{"process":3,"type":"${type}","f":"${f}","value":${value}}`)
    .join(separator)
    .replaceAll("nil", "null");
const log =
  (prefix: string, suffix = "") =>
  (events: Event[]) =>
    events.map(([type, f, value]) => `${prefix}3\t:${type}\t:${f}\t${value}${suffix}`).join("\n");

const NOISE = String.raw` :error #error {[1] #{a.B$c} :x [#object[X 0x1f "}"] \} 1/2 ##NaN #"\d" #:a{:b #'c}]}`;
const FORMS: Record<string, (events: Event[]) => string> = {
  "a vector after a comment": (it) => `; note\n[${edn(it)}]`,
  "a list on one line": (it) => `(${edn(it).replaceAll("\n", " ")})`,
  "maps over several lines": (it) => edn(it).replaceAll(",", " ; note\r"),
  "maps with exceptions": (it) => edn(it, NOISE),
  "maps after a discarded one": (it) => `#_{:process 3 :type :ok} ${edn(it)}`,
  "JSON lines": json,
  "a JSON array on one line": (it) => `[${json(it, ",")}]`,
  "jepsen.log": log("2024-01-02 03:04:05,006{GMT}\tINFO\t[jepsen worker 3] jepsen.util: "),
  "a log with errors": log("INFO  jepsen.util - ", "\tno leader (yet"),
  "history.txt": log(""),
};

it.each(Object.entries(FORMS))("in %s, order counts and a failed cas does not", (_, form) => {
  const before = [...call("write", "7"), ...call("cas", "[7,8]", "[7,8]", "fail")];
  expect(verdict(form([...before, ...writeThenRead("9", "9")]))).toBe("linearizable");
  expect(verdict(form([...before, ...writeThenRead("9", "7")]))).toBe("violated");
});

it.each([
  ["18446744073709551615", "18446744073709551615N", "linearizable"],
  ["18446744073709551615", "18446744073709551614", "violated"],
  ["0.1M", "0.10000000000000000001M", "violated"],
  ["1e400M", "2e400M", "violated"],
  ["9007199254740993", '{"#number" "9007199254740993"}', "violated"],
  ['"\\u00fc"', '"ü"', "linearizable"],
  ['"\\b"', '"b"', "violated"],
  ["#{1 {:a 1 :b 2}}", "#{{:b 2 :a 1} 1}", "linearizable"],
  ["#{1}", "[1]", "violated"],
  ["#a 1", "#b 1", "violated"],
  ["a", '"a"', "violated"],
  [":a", '"a"', "4: the value a is written as text here, and as keyword before"],
  ["1", "1.0", "4: the number 1 is written as"],
  ["{1 2}", '{"1" 2}', "4: the map key 1 is written as"],
  ["{:a 1 :a 2}", "{:a 2}", "1: a is given twice"],
  ["010", "10", "1: 010 cannot be compared"],
  ["[1 ...]", "[1 ...]", "1: ... cannot be compared"],
  ['"\\q"', '"q"', "1: unknown escape"],
])("write %s, then read %s: %s", (written, read, expected) => {
  expect(verdict(edn(writeThenRead(written, read)))).toContain(expected);
});

it("JSON is read as JSON.parse reads it, where that is exact", async () => {
  const numbers = fc
    .double({ noNaN: true, noDefaultInfinity: true })
    .map((it) => it.toExponential());
  const property = fc.property(fc.oneof(fc.json({ maxDepth: 3 }), numbers), (text) => {
    const calls = parseHistory(
      json([["invoke", "write", "@"]]).replace("@", () => text),
      "json",
    );
    expect(isHistoryError(calls) ? calls : calls[0]?.invoke.value).toEqual(JSON.parse(text));
  });
  await fc.assert(property, { numRuns: 200, seed: 1 });
});

it("integers of JSON are equal exactly where BigInt says so", async () => {
  const property = fc.property(fc.bigInt(1n, 10n ** 24n), fc.bigInt(0n, 1n), (a, step) => {
    const found = verdict(json(writeThenRead(`${a}`, `${a + step}00e-2`)));
    expect(found).toBe(step === 0n ? "linearizable" : "violated");
  });
  await fc.assert(property, { seed: 1 });
});

it("pairs of jepsen.independent are split on request, and refused otherwise", () => {
  const reading = (key: number) =>
    edn([...call("write", "[1 5]"), ...call("read", `[${key} nil]`), ...call("write", "[2 6]")]);
  expect(verdict(reading(2))).toMatch(/^3: .*--independent/);
  expect(verdict(edn([...call("write", "[1 5]"), ...call("cas", "[1 [5 6]]")]))).toContain(
    "--independent",
  );
  expect(verdict(reading(2), true)).toBe("linearizable");
  expect(verdict(reading(1), true)).toBe("violated");
  expect(verdict(edn(call("read", "[1 nil]", "[2 nil]")), true)).toContain(
    "2: expected the value [1",
  );
});

it("an event of an unknown logger is not skipped", () => {
  const text = `${log("jepsen.util - ")(call("write", "1"))}\n${log("other - ")(call("read", "2"))}`;
  expect(verdict(text)).toContain("3: an event, but not");
});

it("an EDN history in which only the nemesis acts is refused", () => {
  expect(verdict('[{:process :nemesis :type :info :value {"a" #{"b"}}}]')).toContain(
    "no operation",
  );
});

it.each(["time", "index"])("refuses logs that are joined against their %s", (field) => {
  const operation = (process: number, f: string, value: string, times: readonly number[]) =>
    ["invoke", "ok"].map(
      (type, i) =>
        `{:process ${process} :type :${type} :f :${f} :value ${value} :${field} ${times[i]}}`,
    );
  const joined = (reading: readonly number[]): string =>
    [...operation(0, "read", "nil", reading), ...operation(1, "write", "1", [10, 20])].join("\n");
  expect(verdict(joined([30, 40]))).toMatch(/^4: by .* ends before that of line 1 begins/);
  for (const healthy of [
    [1, 2],
    [5, 15],
    [20, 25],
  ])
    expect(verdict(joined(healthy))).toBe("linearizable");
});
