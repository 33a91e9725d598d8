/** A reader who follows "How to add an invariant" in `spec/proof/README.md` gets a proof. */
import { readFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { LEMMAS } from "../../prover/induction/lemmas.ts";
import { close, isProved, real } from "../prover/chain.ts";

afterAll(close);

const page = readFileSync(new URL("../../spec/proof/README.md", import.meta.url), "utf8");

/** The sources with each hunk of the page applied. Its lines without a `+` must occur once. */
function withExample(text: string) {
  const sources = new Map(real);
  for (const [, file = "", hunk = ""] of text.matchAll(/^--- (\S+)\n((?:[ +].*\n)+)/gm)) {
    const context = hunk.replaceAll(/^\+.*\n/gm, "").replaceAll(/^ /gm, "");
    const parts = sources.get(file)!.split(`\n${context}`);
    expect(parts.length, context).toBe(2);
    sources.set(file, parts.join(`\n${hunk.replaceAll(/^[ +]/gm, "")}`));
  }
  return sources;
}

it.each(["firstModelHasInvariant", ...LEMMAS.filter((it) => it.endsWith("KeepsInvariant"))])(
  "%s is proved with the example",
  async (name) => {
    expect(await isProved(`induction: lemma ${name}`, withExample(page))).toBe(true);
  },
);

it("a false variant of the example is not proved", async () => {
  const sources = withExample(page.replace("voted(server, term, server)", "hasLed(server, term)"));
  expect(await isProved("induction: lemma writeKeepsInvariant", sources, 1e6)).toBe(false);
});
