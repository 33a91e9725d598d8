/** The page cannot evaluate a user's property of the kernel, so it repeats what the check found. */
import { describe, expect, it } from "vitest";
import { addressOf, parseAddress } from "../../explorer/model/address.ts";
import { runOf, svgTextOf, traceTextOf } from "../../explorer/model/files.ts";
import { linkTo } from "../../explorer/model/link.ts";
import type { Run } from "../../explorer/model/run.ts";
import { defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import { formatTrace, parseTrace } from "../../model-checker/raft/trace/trace.ts";

const sentencesOf = ({ frames }: Run) => frames.map(({ broken }) => broken[0]?.why.sentence);

describe.each([
  ["invariant", "violated"],
  ["goal", "reached"],
] as const)("a run that ends at a user's %s", (own, result) => {
  const property = "Term 1: n_1 & more";
  const found = { bounds: defaultBounds, own, property, schedule: ["timeout n1"] };
  const expected = [
    undefined,
    `The run ends at step 1, where your ${own} “${property}” is ${result}.`,
  ];

  it("says so at its last step, from a file, a link and the page's own address", () => {
    const run = runOf(formatTrace(found));
    expect(sentencesOf(run)).toEqual(expected);
    expect(sentencesOf(parseAddress(linkTo(found)).run)).toEqual(expected);
    expect(sentencesOf(parseAddress(addressOf({ run, at: 0 })).run)).toEqual(expected);
  });

  it("says so in the trace and the picture that the page saves", () => {
    const run = runOf(formatTrace(found));
    expect(parseTrace(traceTextOf(run, 1))).toMatchObject({ own, property });
    expect(svgTextOf(run, 1)).toContain(`more is ${result}`);
  });

  it("is refused if its last step cannot happen", () => {
    const schedule = ["timeout n1", "deliver n2 n3 request-vote#1"];
    expect(() => runOf(formatTrace({ ...found, schedule }))).toThrow("does not replay");
  });
});
