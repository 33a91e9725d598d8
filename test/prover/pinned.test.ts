import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { changedSource } from "../../prover/cluster/pinned.ts";
import { ROOT } from "../tools/outcome.ts";

it("each trusted source is as pinned, so that the proof does not refuse this tree", () => {
  const files = globSync("{spec,kernel,host,state-machine}/**/*.ts", { cwd: ROOT });
  const sources = new Map(files.map((it) => [it, readFileSync(join(ROOT, it), "utf8")]));
  expect(changedSource(sources)).toBeNull();
});
