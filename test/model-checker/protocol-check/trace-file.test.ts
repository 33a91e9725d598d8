/** The stored format of a protocol's trace. */
import { expect, it } from "vitest";
import { parseProtocolTrace } from "../../../model-checker/protocol-check/trace-file.ts";

it.each([
  [{ network: "once" }, { network: "unordered-non-duplicating" }],
  [
    { network: "again", liars: ["c"], crashes: 1 },
    { network: "unordered-duplicating", byzantine: ["c"], crashes: 1 },
  ],
  [
    { network: "fifo", byzantine: ["c"] },
    { network: "fifo", byzantine: ["c"] },
  ],
])("the saved bounds %j are read as %j", (bounds, read) => {
  const saved = { format: "quorate-protocol-trace", version: 1, property: "p", actions: [] };
  expect(parseProtocolTrace(JSON.stringify({ ...saved, bounds })).bounds).toEqual(read);
});
