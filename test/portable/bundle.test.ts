import { join } from "node:path";
import { build } from "esbuild";
import { expect, it } from "vitest";

it("the portable server bundles for any platform, without a library or a module of Node", async () => {
  const { metafile } = await build({
    absWorkingDir: join(import.meta.dirname, "../.."),
    entryPoints: ["portable/index.ts"],
    platform: "neutral",
    bundle: true,
    metafile: true,
    write: false,
  });
  const folders = new Set(Object.keys(metafile.inputs).map((file) => file.split("/")[0]));
  expect([...folders].sort()).toEqual(["host", "kernel", "portable", "state-machine"]);
});
