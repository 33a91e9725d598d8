/** The lives must fail for a program or a deploy that breaks the manual. */
import { expect, it } from "vitest";
import { inventory } from "./corpus/classes.ts";
import { stock } from "./corpus/default-snapshots.ts";
import { change } from "./corpus/deploys.ts";
import { ok } from "./corpus/program.ts";
import { buildOf } from "./lives/build.ts";
import { lifeOfDeploy, lifeOfProgram } from "./lives/lives.ts";
import { IN_MEMORY, PORTABLE } from "./lives/suite.ts";

const SETTINGS = Object.entries({ ...IN_MEMORY, ...PORTABLE });

it.each(SETTINGS)("a life fails if `restore` loses data, on %s", async (_where, setting) => {
  const { after } = change(inventory, (old) => ({
    restore(text) {
      const state = old.restore!(text);
      state.counts.delete("tea");
      return state;
    },
  }));
  await expect(lifeOfProgram(buildOf(after), setting)).rejects.toThrow(/^at a (restart|kill)/);
});

it.each(SETTINGS)("a life fails if a deploy changes results, on %s", async (_where, setting) => {
  const { before, after } = change(stock, () => ({ apply: (n, by) => ok(n + Number(by) + 1) }));
  const life = lifeOfDeploy({ before: buildOf(before), after: buildOf(after) }, setting);
  await expect(life).rejects.toThrow(/^at the deploy of a/);
});
