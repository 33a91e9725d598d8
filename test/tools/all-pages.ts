/** The pages of the manual, with their texts. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { TEXTS } from "../../docs/site/pages.ts";

export const ROOT = join(import.meta.dirname, "../..");

/** A file's text, a folder's name, or null. */
export function read(path: string): string | null {
  const file = join(ROOT, path);
  if (!existsSync(file)) return null;
  return statSync(file).isDirectory() ? path : readFileSync(file, "utf8");
}

const pages = TEXTS.flatMap((pattern) =>
  globSync(pattern, { cwd: ROOT, exclude: ["node_modules"] }),
).map((path) => path.replaceAll("\\", "/"));
export const texts = [...new Set(pages)].map((path) => ({ path, text: read(path) ?? "" }));
