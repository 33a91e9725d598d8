/**
 * The end-to-end harm of membership bugs. The checks notice them early, by properties that say
 * how members must change. Each trace of `harm/` goes on until a committed entry is lost or two
 * servers lead one term: so those properties ask for no more than safety needs.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { bugNamed } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../../model-checker/raft/catalog/bugs/load.ts";
import { violationOf } from "../../../../../model-checker/raft/model/evaluate.ts";
import { type Kernel, realKernel } from "../../../../../model-checker/raft/model/kernel.ts";
import { initialWorld, perform } from "../../../../../model-checker/raft/model/world.ts";
import { parseAction } from "../../../../../model-checker/raft/trace/schedule.ts";
import { parseTrace, type Trace } from "../../../../../model-checker/raft/trace/trace.ts";
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from "../../../../../spec/index.ts";

const folder = join(import.meta.dirname, "harm");
const names = readdirSync(folder).map((file) => file.replace(/\.trace$/, ""));

/** They know nothing of how a kernel works. */
const safety = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
];

function traceNamed(name: string): Trace {
  const trace = parseTrace(readFileSync(join(folder, `${name}.trace`), "utf8"));
  if ("fault" in trace) throw new Error(`${name}.trace:${trace.line}: ${trace.fault}`);
  return trace;
}

/** The first of the safety properties that breaks, and the line of the trace that breaks it. */
function safetyViolationIn({ bounds, actions }: Trace, kernel: Kernel): object | null {
  let world = initialWorld(bounds, kernel);
  for (const { text, line } of actions) {
    const action = parseAction(world, text);
    // Another kernel may not have sent what the trace delivers.
    if ("fault" in action) return null;
    const outcome = perform(world, action);
    if ("refused" in outcome) return null;
    const property = violationOf(outcome, safety);
    if (property !== null) return { property, line };
    world = outcome.world;
  }
  return null;
}

describe.each(names)("the trace of %s", (name) => {
  const trace = traceNamed(name);

  it("ends in the harm that it names", async () => {
    const kernel = await kernelWith(bugNamed(name));
    const { property, actions } = trace;
    expect(safetyViolationIn(trace, kernel)).toEqual({ property, line: actions.at(-1)?.line });
  });

  it("does no harm to the real kernel", () => {
    expect(safetyViolationIn(trace, realKernel)).toBeNull();
  });
});

it("joint consensus is safe without the rule of 2015, which single-server changes need", async () => {
  const kernel = await kernelWith(bugNamed("change-before-commit-in-term"));
  expect(safetyViolationIn(traceNamed("single-server-change"), kernel)).toBeNull();
});
