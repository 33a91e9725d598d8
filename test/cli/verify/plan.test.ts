/** The plans of `quorate verify`, their shards, and the workflow that runs them. */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../../../cli/common/package-files.ts";
import { LINKS } from "../../../cli/verify/links.ts";
import {
  costOf,
  partsOfShard,
  SAME_WHEN_LIFTED,
  UNBOUNDED_SCOPES,
} from "../../../cli/verify/plan.ts";
import { QUICK_PLAN } from "../../../cli/verify/quick-plan.ts";
import { scopeNamed, scopes } from "../../../model-checker/index.ts";
import { lifted } from "../../../model-checker/raft/check/unbounded-cluster.ts";
import { file, quorate, refusalOf, refusalTable } from "../run.ts";
import { planWith } from "./reports.ts";

const [quick, full] = [planWith(), planWith({ plan: "full" })];
const idsOf = (parts: readonly { id: string }[]) => parts.map(({ id }) => id).sort();
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

describe("the plans", () => {
  it("quick has every link, and with what it leaves out it is the full plan", () => {
    expect(idsOf(quick.parts)).toEqual(Object.keys(QUICK_PLAN).sort());
    expect([...new Set(quick.parts.map(({ link }) => link))]).toEqual(Object.keys(LINKS));
    expect(idsOf([...quick.parts, ...quick.leftOut])).toEqual([...new Set(idsOf(full.parts))]);
  });

  it("full has every scope with its canaries, and every TLA+ configuration", () => {
    const ids = idsOf(full.parts);
    const wanted = scopes.flatMap(({ name }) => [`scope/${name}`, `canaries/${name}`]);
    expect(ids).toEqual(expect.arrayContaining(wanted));
    const configs = readdirSync(join(ROOT, "tla")).filter((name) => name.endsWith(".cfg"));
    const commands = full.parts.flatMap(({ details }) => details).join("\n");
    expect(configs.filter((name) => !commands.includes(`--config tla/${name}`))).toEqual([]);
  });

  it("ask the unbounded search only for what its page says that it decides", () => {
    const page = read("model-checker/unbounded/README.md");
    expect(UNBOUNDED_SCOPES.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  });

  const searchOf = (name: string) => {
    const { bounds, prefix } = scopeNamed(name)!;
    return JSON.stringify([Object.entries(lifted(bounds)).sort(), prefix]);
  };

  it("ask it nothing twice", () => {
    expect(new Set(UNBOUNDED_SCOPES.map(searchOf)).size).toBe(UNBOUNDED_SCOPES.length);
  });

  it.each([...SAME_WHEN_LIFTED])("answer for %s, lifted, with %s", (name, same) => {
    expect(searchOf(name)).toBe(searchOf(same));
    expect(scopeNamed(same)!.witnesses).toEqual(
      expect.arrayContaining([...scopeNamed(name)!.witnesses!]),
    );
    const { selected } = planWith({ plan: "full", only: [`unbounded/${name}`] });
    expect(idsOf(selected)).toEqual([`unbounded/${same}`]);
  });

  it("give every claim its bounds", () => {
    expect(full.parts.filter(({ bounds }) => !bounds.length || bounds.includes(""))).toEqual([]);
    const { bounds } = full.parts.find(({ id }) => id === "specification/MCRaftTiny")!;
    expect(bounds.join("\n")).toMatch(/^CONSTANTS Server = \{n1, n2\};.* MaxTerm = 1;.*Bound$/s);
  });
});

it.each([1, 2, 16, 256])("%i shards have each part once, and about equal work", (count) => {
  const shards = Array.from({ length: count }, (_, at) =>
    partsOfShard(full, { index: at + 1, count }),
  );
  expect(idsOf(shards.flat())).toEqual(idsOf(full.parts));
  const loads = shards.map((parts) => parts.reduce((sum, part) => sum + costOf(part), 0));
  const longest = Math.max(...full.parts.map(costOf));
  expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(longest);
});

it("--list prints a kind of parts", async () => {
  const { code, stdout } = await quorate(["verify", "--list", "--only", "second-count"]);
  expect([code, stdout]).toEqual([0, "second-count/default\n"]);
});

it("verify refuses bad usage with its reason", async () => {
  const rows = [
    ["--shard", "0/2"],
    ["--shard", "3/2"],
    ["--shard", "1"],
    ["--only", "scope/deep"],
    ["--only", "scop"],
    ["default"],
    ["--merge"],
    ["--merge", "--full", "a.json"],
    ["--out", join(file("not-a-folder", ""), "report")],
  ];
  expect(await refusalTable(["verify"], rows)).toMatchSnapshot();
  expect(await refusalOf(["verify", "--bug", "vote-twise"])).toContain("vote-twice");
});

describe("the workflow", () => {
  const path = ".github/workflows/verify.yml";
  const actionlint = (it: string) => spawnSync("actionlint", [it], { cwd: ROOT, encoding: "utf8" });

  it("runs shards 1 to N to their end", () => {
    const { strategy } = parse(read(path)).jobs.shard;
    expect(strategy["fail-fast"]).toBe(false);
    expect(strategy.matrix.shard).toEqual(strategy.matrix.shard.map((_: 0, at: number) => at + 1));
  });

  it.skipIf(actionlint("--version").error)(
    "passes actionlint like the others, unlike a typo",
    () => {
      for (const name of ["verify", "ci", "nightly"]) {
        expect(actionlint(`.github/workflows/${name}.yml`)).toMatchObject({
          status: 0,
          stdout: "",
        });
      }
      const broken = file("broken.yml", read(path).replace("matrix.shard", "matrix.chard"));
      expect(actionlint(broken).stdout).toContain("chard");
    },
  );
});
