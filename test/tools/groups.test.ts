/** Every test runs in some set, and a group runs again whenever something that it uses changes. */
import { describe, expect, it } from "vitest";
import { dependenciesAmong } from "./dependencies.ts";
import {
  filesInCi,
  GROUPS,
  groupOf,
  groupsTouchedBy,
  IN_CI,
  isInput,
  NOT_IN_CI,
} from "./groups.ts";
import { ROOT } from "./outcome.ts";
import { releasePieces } from "./pieces.ts";
import { filesNamed } from "./tiers.ts";
import { filesIn } from "./working-tree.ts";

const files = filesIn(ROOT);
const tests = filesNamed("test/", ["slow", "nightly"]);
const dependenciesOf = dependenciesAmong(new Set(files));

it("the release check has each slow and nightly file once, in a group", () => {
  const names = releasePieces().map(({ name }) => name);
  expect(names.filter((it) => it.startsWith("test/")).sort()).toEqual(tests);
  expect(() => groupOf("test/new/a.slow.test.ts")).toThrow("is in no group");
});

it("every path of a group or of CI names something", () => {
  const unmatched = (starts: readonly string[], among: readonly string[], folder = "test/") =>
    starts.filter((start) => !among.some((file) => file.startsWith(folder + start)));
  expect(unmatched(Object.values(IN_CI).flat(), filesInCi())).toEqual([]);
  expect(unmatched(NOT_IN_CI, tests)).toEqual([]);
  for (const group of GROUPS) {
    expect(unmatched(group.tests, tests)).toEqual([]);
    expect(unmatched(group.inputs, files, "")).toEqual([]);
  }
});

it.each(GROUPS)("the tests of $name use only its inputs", (group) => {
  const own = tests.filter((file) => groupOf(file) === group);
  // Some parts of `verify` start that command again, which no test's text shows.
  const started = ["cli/verify/verify.ts"].filter((path) => isInput(group, path));
  const outside = [...own, ...started, "vitest.config.ts", "test/tools/setup.ts"]
    .flatMap((file) => [...dependenciesOf(file)])
    .filter(([path, user]) => !isInput(group, path) && (own.includes(user) || isInput(group, user)))
    .map(([path, user]) => `${user} uses ${path}`);
  expect([...new Set(outside)], "add them to test/tools/groups.ts").toEqual([]);
});

it.each([
  ["README.md", "package"],
  ["prover/README.md", "package"],
  ["shell/driver/driver.ts", "server package"],
  ["prover/discharge.ts", "prover package"],
  ["test/prover/proof.slow.test.ts", "prover package"],
  ["spec/safety.ts", "prover model-checker server package"],
  ["tla/Raft.tla", "tla prover model-checker server package"],
])("a change of %s touches: %s", (path, names) => {
  expect(groupsTouchedBy([path]).map(({ name }) => name)).toEqual(names.split(" "));
});

describe("a test uses host/index.ts", () => {
  const isUsedBy = (text: string) => {
    const texts = new Map([
      ["test/a.test.ts", text],
      ["cli/run.ts", 'const load = () => import("./prove/prove.ts");'],
      ["cli/prove/prove.ts", 'export * from "../../host/index.ts";'],
      ["host/index.ts", ""],
    ]);
    const of = dependenciesAmong(new Set(texts.keys()), (path) => texts.get(path) ?? "");
    return of("test/a.test.ts").has("host/index.ts");
  };

  it.each([
    'import {\n  a,\n} from "../host/index.ts";',
    'import "../cli/prove/prove.ts";',
    'import { a } from "quorate/host";',
    'await import("quorate/host");',
    'new Worker(new URL("../host/index.ts", import.meta.url));',
    'read("host/index.ts");',
    'await quorate(["prove", "--json"]);',
  ])("by %j", (text) => expect(isUsedBy(text)).toBe(true));

  it.each(['import type { A } from "../host/index.ts";', 'import "../cli/run.ts";'])(
    "but not by %j",
    (text) => expect(isUsedBy(text)).toBe(false),
  );
});
