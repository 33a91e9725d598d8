import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { quoted } from "../../../cli/common/shell-quote.ts";
import { COMMITS_OLD_TERM } from "../../../model-checker/raft/adapter/situations.ts";
import { checkAsJson, pathOf } from "./adapter-commands.ts";

/** Debian's package is installed for Debian's interpreter. */
const PYTHON = "/usr/bin/python3";
const HAS_VERSION = "from pysyncobj.version import VERSION; assert VERSION == '0.3.11'";
const isInstalled = spawnSync(PYTHON, ["-c", HAS_VERSION]).status === 0;
if (!isInstalled)
  console.warn("PySyncObj's adapter is not tested: it needs python3-pysyncobj 0.3.11.");
const ADAPTER = `${PYTHON} -B ${quoted(pathOf("examples/adapters/pysyncobj_adapter.py"))}`;

describe.skipIf(!isInstalled)("the published bugs of PySyncObj 0.3.11", () => {
  it("give a term two leaders after a crash", async () => {
    const { violation, steps } = await checkAsJson(ADAPTER, "--crashes 1 --terms 1 --proposals 0");
    expect([violation.property, steps.length]).toEqual(["Election Safety", 9]);
  });

  it("give two warnings, and no violation within the default bounds", async () => {
    expect(await checkAsJson(ADAPTER, "")).toMatchObject({
      code: 0,
      warnings: ["a commit index decreases without a restart", COMMITS_OLD_TERM],
      figures: { states: 5007, validationWalks: 1000 },
    });
  });
});
