/** Faults of a user's property that could escape the usual handling of errors. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { realKernel } from "../../../model-checker/raft/model/kernel.ts";
import { withProperties } from "../../../model-checker/raft/model/own-properties.ts";
import { reachable } from "../../../spec/index.ts";
import { IN_PACKAGE, suiteFolder } from "../../tools/folders.ts";
import { quorateProcess } from "../run.ts";

const folder = suiteFolder(IN_PACKAGE);

it("names a property that throws a value without a text", () => {
  const goal = reachable("server", "Mine", "", () => {
    throw Object.create(null);
  });
  const { holds } = withProperties(realKernel, [goal]).own![0]!;
  expect(() => holds({} as never, {} as never)).toThrow('the property "Mine": it throws');
});

it("process.exit(0) on the main thread is no success", async () => {
  const file = join(folder, "exits.ts");
  writeFileSync(file, "process.exit(0);");
  expect(await quorateProcess(["check", "smoke", "--with", file])).toEqual({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining("Does it call process.exit?"),
  });
});
