/** Other releases of Node, from its npm package. Run this file to install the oldest Node. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../..");
const { engines } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

/** The oldest release that `engines` allows. */
export const OLDEST_NODE = `${engines.node.replace(">=", "")}.0.0`;

/** The binary of that Node. It is installed once, and kept until the next `npm ci`. */
export function installedNode(version: string): string {
  const cwd = join(ROOT, "node_modules/.cache", `node-${version}`);
  const binary = join(cwd, "node_modules/.bin/node");
  if (existsSync(binary)) return binary;
  mkdirSync(cwd, { recursive: true });
  const manifest = { dependencies: { node: version }, allowScripts: { node: true } };
  writeFileSync(join(cwd, "package.json"), JSON.stringify(manifest));
  execFileSync("npm", ["install", "--no-audit", "--no-fund"], { cwd, stdio: "pipe" });
  return binary;
}

if (import.meta.main) installedNode(OLDEST_NODE);
