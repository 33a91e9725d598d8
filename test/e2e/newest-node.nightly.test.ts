/** The packed package runs on the newest release of Node. */
import { join } from "node:path";
import { beforeAll } from "vitest";
import { suiteFolder } from "../tools/folders.ts";
import { packAndInstall, run } from "./installed.ts";
import { testOnNode } from "./other-node.ts";

const folder = suiteFolder();
const project = join(folder, "project");

beforeAll(() => packAndInstall(folder, join(folder, "sources"), project));
testOnNode(() => run(folder, "npm", "view", "node", "version").trim(), project);
