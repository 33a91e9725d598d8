import { expect, it } from "vitest";
import { TransferBackoff } from "../../../shell/driver/successors.ts";

it("tries successors in turn, and doubles its pause up to 256 election timeouts", () => {
  const backoff = new TransferBackoff();
  expect(backoff.next([])).toBeNull();
  const attempts = Array.from({ length: 9 }, () => backoff.next(["a", "b"])!);
  expect(attempts.map(({ to }) => to).join("")).toBe("ababababa");
  expect(attempts.map(({ timeouts }) => timeouts)).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 256]);
});

it("gives each its turn, however their ranks change", () => {
  const backoff = new TransferBackoff();
  expect([backoff.next(["a", "b"])?.to, backoff.next(["b", "a"])?.to]).toEqual(["a", "b"]);
});
