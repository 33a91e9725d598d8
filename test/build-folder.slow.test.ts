import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { PRODUCT } from "./tools/tidy.ts";

const ROOT = join(import.meta.dirname, "..");
const INPUTS = [
  "build.ts",
  "LICENSE",
  "package.json",
  "tsconfig.json",
  "dist/kernel",
  "dist/host",
  "dist/state-machine",
  ...globSync("dist/**/*.d.ts", { cwd: ROOT }),
  "docs/images",
  "examples",
  "tla",
  "test/scripts",
];

it("the bundles build in a folder whose name a URL would escape", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "Zoë's 100% #1 "));
  const cwd = folder.path;
  for (const name of [...PRODUCT, ...INPUTS])
    cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  const env = { ...process.env, NODE_V8_COVERAGE: undefined };
  const { status, stderr } = spawnSync(process.execPath, ["build.ts"], {
    cwd,
    env,
    encoding: "utf8",
  });
  expect(status, stderr).toBe(0);
  expect(existsSync(join(cwd, "dist/explorer/index.html.gz"))).toBe(true);
});
