/** A machine with typed commands keeps the optional parts of the contract. */
import { expect, it } from "vitest";
import { type CommandSchema, typedMachine } from "../../state-machine/index.ts";

const command: CommandSchema<number, number> = {
  "~standard": { version: 1, vendor: "test", validate: (value) => ({ value: value as number }) },
};
const base = {
  command,
  initial: 0,
  apply: (sum: number, by: number) => ({ state: sum + by, response: null }),
};

it("`check` gets the same value as `apply`", () => {
  const machine = typedMachine({ ...base, check: (by) => (by === 13 ? "unlucky" : null) });
  expect([12, 13].map((by) => machine.check?.(machine.encode(by)))).toEqual([null, "unlucky"]);
  expect(machine.check?.("{")).toContain("the command is not JSON");
});

it("`snapshotParts` is kept, and gives the snapshot if there is no `snapshot`", () => {
  const machine = typedMachine({
    ...base,
    snapshotParts: (sum) => ["+", `${sum}`],
    restore: Number,
  });
  expect([...(machine.snapshotParts?.(7) ?? [])]).toEqual(["+", "7"]);
  expect(machine.snapshot(7)).toBe("+7");
});

it("a machine without them gets none", () => {
  expect(typedMachine(base)).not.toHaveProperty("check");
  expect(typedMachine(base)).not.toHaveProperty("snapshotParts");
});

it.each([new Date(0), 1n, new Map()])("a command with %o is refused with a way out", (due) => {
  const encode = () => typedMachine(base).encode({ due } as never);
  expect(encode).toThrow(TypeError);
  expect(encode).toThrow(/at \.due: .*no Date, bigint, Map or class.*convert it in `apply`/);
});
