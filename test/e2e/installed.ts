/** The package as a user gets it: built, packed, and installed into an empty project. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { copyTree } from "../tools/working-tree.ts";

export const ROOT = join(import.meta.dirname, "../..");
export const MODULES = join(ROOT, "node_modules");
const DEPENDENCIES = Object.keys(
  JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).dependencies,
);

/** What the program printed. @throws where it fails, with all that it printed. */
export function run(cwd: string, program: string, ...args: readonly string[]): string {
  const env = { ...process.env, NODE_V8_COVERAGE: undefined, NODE_OPTIONS: undefined };
  try {
    return execFileSync(program, args, { cwd, env, encoding: "utf8", stdio: "pipe" });
  } catch (error) {
    const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
    throw new Error(`${program} ${args.join(" ")}\n${stdout}${stderr}`);
  }
}

/** Builds in `copy`, and writes the tarball into `folder`. */
export function packInto(folder: string, copy: string): void {
  copyTree(ROOT, copy);
  symlinkSync(MODULES, join(copy, "node_modules"));
  // `.ci/run` has just built these sources. Elsewhere `dist/` may be old.
  if (process.env["QUORATE_BUILT"])
    cpSync(join(ROOT, "dist"), join(copy, "dist"), { recursive: true });
  else run(copy, "npm", "run", "build");
  run(copy, "npm", "pack", "--ignore-scripts", "--pack-destination", folder);
}

/** Builds in `copy`, keeps the archives in `folder`, and creates `project`. */
export function packAndInstall(folder: string, copy: string, project: string): void {
  packInto(folder, copy);
  // No registry is asked: the dependencies are packed from this checkout, too.
  const binaries = readdirSync(join(MODULES, "@esbuild")).map((name) => `@esbuild/${name}`);
  for (const name of [...DEPENDENCIES, ...binaries]) {
    // They are as npm packed them once. `npm pack` would select and compress their files again.
    const archive = join(folder, `${basename(name)}.tar`);
    run(dirname(join(MODULES, name)), "tar", "-cf", archive, basename(name));
  }
  const files = readdirSync(folder).filter((name) => /\.(?:tgz|tar)$/.test(name));
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  run(
    project,
    "npm",
    "install",
    "--offline",
    "--ignore-scripts",
    ...files.map((it) => join(folder, it)),
  );
}
