import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { base64Length, fromBase64, toBase64 } from "../../state-machine/base64.ts";
import { type BytesMachine, bytesMachine, typedMachine } from "../../state-machine/index.ts";

it("base64 agrees with that of Node, and gives the bytes back", async () => {
  const agrees = (bytes: Uint8Array): void => {
    const text = toBase64(bytes);
    expect(text).toBe(Buffer.from(bytes).toString("base64"));
    expect(text).toHaveLength(base64Length(bytes.length));
    expect(Buffer.compare(fromBase64(text) as Uint8Array, bytes)).toBe(0);
  };
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 40 }), agrees), { seed: 1 });
  for (const length of [3071, 3072, 3073, 300_001]) {
    agrees(Uint8Array.from({ length }, (_, at) => at * 7));
  }
});

it.each(["A", "AA=A", "A===", "====", "AA A", "AAAé", "AA-_"])("%s is not base64", (text) => {
  expect(fromBase64(text)).toBeNull();
});

it("base64 is whole groups of the alphabet, with any spare bits, and nothing else", () => {
  const valid = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
  const letters = [..."A/= \n-Ł"];
  let groups = [""];
  for (let at = 0; at < 4; at++) groups = groups.flatMap((it) => letters.map((last) => it + last));
  const texts = groups.flatMap((it) => [it, `${it}AA==`, "ABCD".repeat(20) + it]);
  expect(texts.filter((it) => valid.test(it) !== (fromBase64(it) !== null))).toEqual([]);
  expect(fromBase64("//==")).toEqual(Uint8Array.of(255));
});

it.each([
  ["with", Buffer],
  ["without", undefined],
])("%s Buffer, a view is encoded alone, and decoded into memory of its own", (_, given) => {
  vi.stubGlobal("Buffer", given);
  const text = toBase64(Uint8Array.of(1, 255, 128, 4).subarray(1, 3));
  const bytes = fromBase64(text);
  vi.unstubAllGlobals();
  expect([text, bytes, bytes?.buffer.byteLength]).toStrictEqual([
    "/4A=",
    Uint8Array.of(255, 128),
    2,
  ]);
});

it("a machine of bytes may be an object of a class, and refuses other text", () => {
  class Meter implements BytesMachine<number, number> {
    readonly command = "bytes";
    readonly initial = 0;
    readonly #unit = 2;
    apply(total: number, bytes: Uint8Array) {
      return { state: total + this.#unit * bytes.length, response: total };
    }
    snapshot(total: number): string {
      return String(total / this.#unit);
    }
    restore(text: string): number {
      return Number(text) * this.#unit;
    }
  }
  const machine = bytesMachine(new Meter());
  const { state } = machine.apply(machine.initial, machine.encode(new Uint8Array(3)), 1);
  expect([state, machine.snapshot(state)]).toEqual([6, "3"]);
  expect(machine.check?.("tea 5")).toMatch(/not base64/);
  expect(() => machine.apply(0, "tea 5", 1)).toThrow(/not base64/);
  expect(() => machine.encode(new Uint16Array(1) as never)).toThrow(/expected a Uint8Array/);
});

it("a command that is no Standard Schema is refused, and one of Effect 3 by name", () => {
  const withCommand = (command: unknown) => () => typedMachine({ command } as never);
  expect(withCommand({})).toThrow(/expected "bytes" or a Standard Schema/);
  expect(withCommand({ [Symbol.for("effect/Schema")]: {} })).toThrow(/schema of Effect 3/);
});
