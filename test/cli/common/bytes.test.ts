/** Human-readable byte sizes. */
import { expect, it } from "vitest";
import { bytesText } from "../../../cli/common/bytes.ts";

it.each([
  [0, "0 B"],
  [999, "999 B"],
  [1024, "1 KiB"],
  [4.13 * 2 ** 20, "4.13 MiB"],
  [200 * 2 ** 20, "200 MiB"],
  [1.25 * 2 ** 30, "1.25 GiB"],
  [1.5 * 2 ** 40, "1.5 TiB"],
])("%s bytes are %s", (bytes, text) => {
  expect(bytesText(bytes)).toBe(text);
});
