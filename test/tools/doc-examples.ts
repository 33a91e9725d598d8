/** Finds the examples in the doc comments of the sources, which editors show to users. */
import { globSync } from "node:fs";
import { ROOT, read } from "./all-pages.ts";
import { blocksOf } from "./pages.ts";
import { PRODUCT } from "./tidy.ts";

export interface Example {
  /** The file that has the comment, from the root. */
  readonly file: string;
  /** The line on which the comment begins. */
  readonly line: number;
  /** The export that the comment describes, or null if it describes something else. */
  readonly name: string | null;
  readonly source: string;
}

const DOC_COMMENT = /\/\*\*([\s\S]*?)\*\/(?:\nexport (?:async )?\w+ (\w+))?/g;

/** The examples in `text`. One without a fenced `ts` block would escape the compiler, so it throws. */
export function examplesOf(file: string, text: string): readonly Example[] {
  return [...text.matchAll(DOC_COMMENT)].flatMap(({ 1: comment = "", 2: name = null, index }) => {
    const [, ...tags] = comment.replace(/^ *\* ?/gm, "").split("@example");
    return tags.map((tag) => {
      const line = text.slice(0, index).split("\n").length;
      const [block] = blocksOf(tag);
      if (block?.info !== "ts") throw new Error(`${file}:${line}: @example needs a ts block`);
      return { file, line, name, source: block.text };
    });
  });
}

/** The examples of all sources of the product. */
export function allExamples(): readonly Example[] {
  const files = globSync(`{${PRODUCT.join(",")}}/**/*.ts`, { cwd: ROOT });
  return files.flatMap((file) => examplesOf(file.replaceAll("\\", "/"), read(file) ?? ""));
}
