import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const REFERENCE_HOST = join(import.meta.dirname, "../../examples/reference-host");

/** Copies the reference host into `project`, where `quorate-kernel` then means these sources. */
export function copyReferenceHost(project: string): string {
  const copy = join(project, "reference-host");
  const installed = join(copy, "node_modules/quorate-kernel");
  cpSync(REFERENCE_HOST, copy, { recursive: true });
  mkdirSync(installed, { recursive: true });
  const exports = { ".": "./kernel.mjs", "./host": "./host.mjs" };
  writeFileSync(join(installed, "package.json"), JSON.stringify({ exports }));
  for (const folder of ["kernel", "host"]) {
    const source = new URL(`../../${folder}/index.ts`, import.meta.url);
    writeFileSync(join(installed, `${folder}.mjs`), `export * from "${source}";`);
  }
  return copy;
}
