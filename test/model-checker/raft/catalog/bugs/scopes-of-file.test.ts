import { expect, it } from "vitest";
import { bugNamed } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelSources } from "../../../../../model-checker/raft/catalog/bugs/load.ts";
import { withBug } from "../../../../../model-checker/raft/catalog/bugs/patch.ts";
import {
  scopesOfChangedText,
  scopesOfFile,
  sourceNamed,
} from "../../../../../model-checker/raft/catalog/bugs/scopes-of-file.ts";

const sources = kernelSources();
const namesOf = (scopes: readonly { name: string }[]) => scopes.map(({ name }) => name);

it("a file has the scopes whose canaries patch it", () => {
  const { patched, scopes } = scopesOfFile(sources, "kernel/commit.ts");
  expect(patched).toEqual(["kernel/commit.ts"]);
  expect(namesOf(scopes)).toContain("figure-8");
  expect(namesOf(scopes)).not.toContain("snapshot");
});

it("a file without a canary has the scopes of the files that import it", () => {
  const { patched, scopes } = scopesOfFile(sources, "kernel/vector.ts");
  expect(patched).toContain("kernel/log.ts");
  expect(namesOf(scopes)).toContain("long-logs");
});

it("a scope is not lost if the text that its canary patches has changed", () => {
  expect(scopesOfChangedText(sources)).toEqual([]);
  const changed = withBug(sources, { ...bugNamed("figure-8"), replace: "" });
  expect(namesOf(scopesOfChangedText(changed))).toContain("figure-8");
});

it.each([
  ["my-kernel/log.ts", "kernel/log.ts"],
  ["..\\state-machine\\index.ts", "state-machine/index.ts"],
  ["kernel/catalog.ts", undefined],
])("%s is the source %s", (file, path) => {
  expect(sourceNamed(sources, file)).toBe(path);
});
