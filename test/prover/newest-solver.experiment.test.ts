import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packInto, run } from "../e2e/installed.ts";
import { newFolder } from "../tools/folders.ts";
import { installedNode } from "../tools/other-node.ts";

it("the packed package makes the whole proof, with the newest Node and z3-solver", () => {
  const [folder, project] = [newFolder(), newFolder()];
  packInto(folder, join(folder, "sources"));
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  const packages = ["z3-solver@latest", ...globSync(join(folder, "quorate-*.tgz"))];
  run(project, "npm", "install", "--ignore-scripts", ...packages);
  const node = installedNode(run(folder, "npm", "view", "node", "version").trim());
  expect(run(project, node, "node_modules/.bin/quorate", "prove")).toMatch(/^Proved/m);
});
