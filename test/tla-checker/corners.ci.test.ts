/** Corner cases of TLA+: every module of `test/tla-checker/modules/` gets TLC's result. */
import { describe, expect, it } from "vitest";
import { explore } from "../../tla-checker/exploration/explore.ts";
import { loadFile } from "../../tla-checker/load.ts";
import { TlaError } from "../../tla-checker/syntax/tree.ts";
import { cornerCases, pathsOf, readGraphs, type TlaCase } from "../tools/tla-cases.ts";
import { exploreInWorker } from "../tools/tla-worker.ts";
import { graphOf } from "./graph.ts";

/** Models whose results depend on the order of strings. */
const ORDERED = ["Choose.cfg", "StringNames.cfg", "StringOrder.cfg"];

const all = cornerCases();
const cases = all.filter(({ config }) => !ORDERED.includes(config));

async function load(model: TlaCase) {
  const { module, config } = pathsOf(model);
  return loadFile(module, config);
}

async function run(model: TlaCase) {
  return explore(await load(model));
}

describe("what TLC explores to the end", () => {
  it.each(cases.filter(({ verdict }) => verdict === "ok"))("$config: $about", async (model) => {
    const { verdict, violation, generated, distinct, depth } = await run(model);
    expect(violation).toBe(null);
    expect(verdict).toBe("exhausted");
    const { generated: g, distinct: d, depth: n } = model;
    expect({ generated, distinct, depth }).toEqual({ generated: g, distinct: d, depth: n });
  });
});

describe("what depends on the order of strings", () => {
  const ordered = all.filter(({ config }) => ORDERED.includes(config));
  const hashes = readGraphs(ordered[0]?.folder ?? "");

  it.each(ordered)("$config: $about", async (model) => {
    const { module, config } = pathsOf(model);
    const { generated, distinct, depth } = model;
    expect(await exploreInWorker(module, config)).toEqual({
      generated,
      distinct,
      depth,
      violated: null,
      graph: hashes[model.config],
    });
  });
});

describe("what TLC finds violated", () => {
  const violated = cases.filter(({ verdict }) => verdict !== "ok" && verdict !== "error");
  it.each(violated)("$config: $about", async (model) => {
    const { violation } = await run(model);
    expect(violation?.kind).toBe(model.verdict);
    expect(violation?.name).toBe(model.violated ?? "deadlock");
    if (model.trace !== null) expect(violation?.trace).toHaveLength(model.trace);
  });
});

describe("what TLC refuses, or finds without a value", () => {
  it.each(cases.filter(({ verdict }) => verdict === "error"))("$config: $about", async (model) => {
    const error: unknown = await run(model).then(
      ({ violation }) => violation?.error,
      (thrown: unknown) => thrown,
    );
    expect(error).toBeInstanceOf(TlaError);
  });
});

describe("labelled graphs: states, steps and the actions that take them", () => {
  const hashes = readGraphs(cases[0]?.folder ?? "");

  it("every graph that is small enough has a hash, and no other", () => {
    const names = all.filter(({ hasGraph }) => hasGraph).map(({ config }) => config);
    expect(Object.keys(hashes).sort()).toEqual([...names].sort());
    expect(names.length).toBeGreaterThan(15);
  });

  it.each(cases.filter(({ hasGraph }) => hasGraph))("$config is TLC's", async (model) => {
    expect(await graphOf(await load(model))).toEqual(hashes[model.config]);
  });
});
