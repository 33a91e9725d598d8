/** The verifier accepts an inductive invariant of the real kernel, and nothing less. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import {
  type Certificate,
  type CheckRequest,
  checkUnbounded,
  realKernel,
  scopeNamed,
  verifyCertificate,
} from "../../../model-checker/index.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { sampled } from "../../tools/seed.ts";

const { bounds } = scopeNamed("smoke")!;
const request = { bounds };
let certificate: Certificate;

beforeAll(async () => {
  certificate = JSON.parse(JSON.stringify((await checkUnbounded(request)).certificate));
});

const reasonOf = async (changed: object, claim: CheckRequest = request) =>
  (await verifyCertificate(claim, { ...certificate, ...changed })).reason;

describe("the certificate of the scope smoke", () => {
  it("is accepted", async () => {
    const result = await verifyCertificate(request, certificate);
    expect(result).toMatchObject({ verdict: "accepted", boxes: certificate.boxes.length });
  });

  it("is rejected without any one box", async () => {
    const { boxes, stateSets } = certificate;
    for (const index of sampled([...boxes.keys()], 5)) {
      const emptied = { ...boxes[index]!, states: [0, 1, 2].map(() => stateSets.length) };
      const changed = { boxes: boxes.with(index, emptied), stateSets: [...stateSets, []] };
      expect(await reasonOf(changed), `box ${index}`).toMatch(/in no box/);
    }
  });

  it.each([
    ["local state", "stateSets", "states"],
    ["packet", "packetSets", "packets"],
  ] as const)("is rejected without any one %s", async (_, sets, values) => {
    for (const index of sampled([...certificate[values].keys()], 5)) {
      const changed = certificate[sets].map((set) => set.filter((it) => it !== index));
      expect(await reasonOf({ [sets]: changed }), `${values} ${index}`).toMatch(/in no box/);
    }
  });

  it("does not prove wider bounds", async () => {
    for (const wider of [{ terms: 2 }, { proposals: 1 }, { servers: 4 }]) {
      expect(await reasonOf({}, { bounds: { ...bounds, ...wider } })).toMatch(
        /in no box|no symmetry|of a list/,
      );
    }
  });

  it("does not prove a kernel with a bug", async () => {
    for (const bug of ["vote-twice", "log-not-written"]) {
      const kernel = await kernelWith(bugNamed(bug));
      expect(await reasonOf({}, { bounds, kernel }), bug).toMatch(/violates|in no box|throws/);
    }
  });

  it("does not prove a kernel that fails under one name only", async () => {
    for (const id of ["n1", "n2", "n3"]) {
      const step: typeof realKernel.step = (config, state, event) => {
        const result = realKernel.step(config, state, event);
        if (config.id === id && result.state.role.kind === "leader")
          throw new Error("not this one");
        return result;
      };
      expect(await reasonOf({}, { bounds, kernel: { ...realKernel, step } }), id).not.toBeNull();
    }
  });

  it("is rejected with a bad state in it", async () => {
    const auxiliaries = certificate.auxiliaries.map((it) => {
      const environment = it.history as { history: { leaders: string[][] } };
      const leaders = environment.history.leaders.map(() => ["n1", "n2"]);
      return { ...it, history: { ...environment, history: { ...environment.history, leaders } } };
    });
    const boxes = certificate.boxes.map((it) => ({
      ...it,
      auxiliary: it.auxiliary + auxiliaries.length,
    }));
    const changed = {
      auxiliaries: [...certificate.auxiliaries, ...auxiliaries],
      boxes: [boxes.at(-1), ...certificate.boxes],
      initial: [1, certificate.initial[1]],
    };
    expect(await reasonOf(changed)).toBe('box 0 holds a state that violates "Election Safety"');
  });

  it.each([
    [{ format: "other" }, "no certificate"],
    [{ version: 2 }, "version 2"],
    [{ boxes: [] }, "place 0 of a list of 0"],
    [{ boxes: null }, "checking it failed"],
    [{ initial: [0.5, 0] }, "place 0.5"],
    [{ states: [] }, "of a list of 0"],
    [{ permutations: [[["n1", "n2"]]] }, "no symmetry"],
  ])("is rejected with %j", async (changed, reason) => {
    expect(await reasonOf(changed)).toContain(reason);
  });
});

it("the verifier imports nothing of the engine or of the search", () => {
  const root = join(import.meta.dirname, "../../../model-checker");
  const files = new Set([join(root, "unbounded/run-verification.ts")]);
  for (const file of files) {
    for (const [, path] of readFileSync(file, "utf8").matchAll(/from "(\.[^"]+)"/g)) {
      files.add(join(file, "..", path!));
    }
  }
  const names = [...files].map((it) => it.slice(root.length + 1));
  expect(names).toContain("unbounded/verify-certificate.ts");
  const own = /^unbounded\/(?:verify-|run-verification|certificate-format|memo)/;
  expect(names.filter((it) => /^(?:engine|unbounded)\//.test(it) && !own.test(it))).toEqual([]);
});
