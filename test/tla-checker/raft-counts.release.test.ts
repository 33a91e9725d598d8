/** The bounded instances of the specification have TLC's graphs. `parts.ts` counts the larger ones. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../tla-checker/load.ts";
import { FOLDERS, pathsOf, raftCases, readGraphs, releasedRaftCases } from "../tools/tla-cases.ts";
import { graphOf } from "./graph.ts";
import { exploreEdited } from "./raft.ts";

const cases = raftCases();

describe("the instances of the specification", () => {
  it("are all counted", () => {
    const files = readdirSync(FOLDERS.raft);
    // A configuration with a module of its own is about the core: its tests count it.
    const hasModule = (name: string): boolean => files.includes(name.replace(/cfg$/, "tla"));
    const configs = files.filter(
      (name) => name === "MCRaft.cfg" || (/^MCRaft.*\.cfg$/.test(name) && !hasModule(name)),
    );
    expect(cases.map(({ config }) => config).sort()).toEqual(configs.sort());
  });

  it.each(cases)("$config says in its first lines what TLC counts", (model) => {
    const [generated, distinct] = [model.generated, model.distinct].map((figure) =>
      figure?.toLocaleString("en-US"),
    );
    const line = `TLC: ${generated} states generated, ${distinct} distinct, depth ${model.depth}.`;
    expect(readFileSync(join(model.folder, model.config), "utf8")).toContain(line);
  });
});

it.each(releasedRaftCases())("$config violates nothing, and has TLC's counts", async (model) => {
  const { generated, distinct, depth } = model;
  const result = await exploreEdited(model, () => {});
  expect(result).toMatchObject({ violation: null, generated, distinct, depth });
});

describe("labelled graphs: states, steps and the actions that take them", () => {
  const graphed = cases.filter(({ hasGraph }) => hasGraph);
  const hashes = readGraphs(FOLDERS.raft);

  it("every graph that is small enough has a hash, and no other", () => {
    expect(Object.keys(hashes).sort()).toEqual(graphed.map(({ config }) => config).sort());
  });

  it.each(graphed)("$config is TLC's", async (model) => {
    const { module, config } = pathsOf(model);
    expect(await graphOf(await loadFile(module, config))).toEqual(hashes[model.config]);
  });
});
