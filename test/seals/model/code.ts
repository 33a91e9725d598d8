/** The real `Seals` in a form that a model checker can look into, perhaps with a planted bug. */
import { readFileSync } from "node:fs";
import { build } from "esbuild";
import { expect } from "vitest";
import type { Seals } from "../../../state-machine/seals/seals.ts";

export type Code = typeof Seals;

export interface Edit {
  /** In `state-machine/seals/`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Private fields become public, so that two objects with the same fields count as one state. */
export async function codeWith(edit?: Edit): Promise<Code> {
  const load = ({ path }: { path: string }) => {
    let text = readFileSync(path, "utf8");
    if (edit && path.endsWith(`/${edit.file}`)) {
      expect(text).toContain(edit.from);
      text = text.replace(edit.from, edit.to);
    }
    return { contents: text.replace(/#(?=[a-z])/g, "_"), loader: "ts" as const };
  };
  const { outputFiles } = await build({
    entryPoints: [`${import.meta.dirname}/../../../state-machine/seals/seals.ts`],
    ...{ bundle: true, write: false, format: "esm", platform: "node" },
    plugins: [{ name: "open", setup: (it) => it.onLoad({ filter: /\/seals\/[^/]*$/ }, load) }],
  });
  const source = encodeURIComponent(outputFiles![0]!.text);
  return (await import(`data:text/javascript,${source}`)).Seals;
}
