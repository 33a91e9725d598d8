/**
 * Shows the counterexample of an adapter on the explorer's page for protocols. A browser cannot run
 * the library, so the protocol has one behaviour: the recorded steps, in order.
 */
import { basename } from "node:path";
import { withChecksum } from "../../explorer/model/checksum.ts";
import { OWN } from "../../explorer/protocols/own.ts";
import { actorOf } from "../../model-checker/raft/adapter/actions.ts";
import { namesOf } from "../../model-checker/raft/adapter/bounds.ts";
import { outputsOf, stepText, viewFields } from "../../model-checker/raft/adapter/format.ts";
import {
  type AdapterTrace,
  parseAdapterTrace,
} from "../../model-checker/raft/adapter/trace-file.ts";
import { asUsageError } from "../common/adapter-error.ts";

/** The module's code, after its constant `run`. `step` is the number of a server's last step. */
const CODE = `
const nextOf = (name, { step }) => run.steps.find((it) => it.name === name && it.step > step);
const holds = ({ step }) => step < run.steps.length;
export const recording = run.about;
export const protocol = {
  processes: run.processes,
  inputs: (name, process) => (nextOf(name, process) ? [nextOf(name, process).text] : []),
  step(name, process) {
    const { fields, step } = nextOf(name, process);
    return { next: { ...(fields ?? process), step }, seen: [step] };
  },
  history: {
    initial: { step: 0 },
    after: (seen, step) => (step === seen.step + 1 ? { step } : null),
  },
  always: Object.fromEntries(run.violated.map((name) => [name, { over: "history", holds }])),
};
`;

function dataOf({ library, run }: AdapterTrace): unknown {
  const { setup, started, steps, violation } = run;
  const end = violation === null ? "" : ` At its end, ${violation.explanation}.`;
  return {
    about: `A recorded run of ${library}.${end}`,
    violated: violation === null ? [] : [violation.property],
    processes: Object.fromEntries(
      started.map(({ view }, i) => [namesOf(setup)[i], { ...viewFields(view), step: 0 }]),
    ),
    steps: steps.map((step, i) => {
      const { action, reply } = step;
      const name = actorOf(action);
      const text = [stepText(step, true).replace(`${name} `, (it, at) => (at ? it : ""))];
      const fields = reply !== null && "view" in reply ? viewFields(reply.view) : null;
      return { step: i + 1, name, text: [...text, ...outputsOf(step)].join("; "), fields };
    }),
  };
}

/** @throws UsageError if `text` is no valid trace. */
export async function adapterTraceModule(
  text: string,
  file: string,
): Promise<{ url: string; address: string; textAt(path: string): Promise<string | null> }> {
  const trace = await asUsageError("", () => parseAdapterTrace(text, file));
  const url = `/modules/${encodeURIComponent(basename(file))}`;
  const code = `const run = ${JSON.stringify(dataOf(trace))};${CODE}`;
  // Each state has one successor, which is choice 0.
  const choices = trace.run.steps.map(() => "0").join(".");
  const address = choices === "" ? OWN : withChecksum(`${OWN}~${choices}@0`);
  return { url, address, textAt: async (path) => (path === url ? code : null) };
}
