/** The schedule runs all of the nightly tier. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { read } from "./all-pages.ts";
import {
  EXPERIMENTS,
  filesOfPart,
  isExperiment,
  NIGHTLY_PARTS,
  NIGHTLY_STEPS,
} from "./nightly-parts.ts";
import { filesNamed } from "./tiers.ts";

test("each nightly file and step is in exactly one part, and no part is empty", () => {
  const contents = NIGHTLY_PARTS.map((part) => [...(part.steps ?? []), ...filesOfPart(part)]);
  const slow = filesNamed("test/", ["slow"]).filter(isExperiment);
  const all = [...NIGHTLY_STEPS, ...filesNamed("test/", ["nightly"]), ...slow];
  expect(contents.flat().sort()).toEqual(all.sort());
  expect(contents).not.toContainEqual([]);
});

test("the schedule runs every part to its end", () => {
  const { on, jobs } = parse(read(".github/workflows/nightly.yml") ?? "");
  const { strategy, steps } = jobs.part;
  expect(on.schedule).toHaveLength(1);
  expect(strategy["fail-fast"]).toBe(false);
  const scheduled = strategy.matrix.include.map(({ part }: { part: string }) => part);
  expect(scheduled.sort()).toEqual(NIGHTLY_PARTS.map(({ name }) => name).sort());
  expect(steps.at(-1).run).toMatch(/^npm run test:nightly -- --part \$\{\{ matrix.part }}$/);
});

test("CONTRIBUTING.md says when to run each experiment", () => {
  const section = read("CONTRIBUTING.md")
    ?.split("\n## ")
    .find((it) => it.startsWith("Experiments"));
  const rows = section?.match(/(?<=^\| `)[\w-]+/gm);
  expect(rows?.sort()).toEqual(EXPERIMENTS.map(({ name }) => name).sort());
});
