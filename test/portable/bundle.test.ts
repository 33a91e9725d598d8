import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, it } from "vitest";

it("with the kernel, the portable server bundles for any platform to 25 KB after gzip", async () => {
  const { outputFiles } = await build({
    entryPoints: [`${import.meta.dirname}/../../portable/index.ts`],
    platform: "neutral",
    bundle: true,
    minify: true,
    write: false,
  });
  expect(outputFiles).toHaveLength(1);
  for (const { contents } of outputFiles)
    expect(gzipSync(contents).length).toBeLessThanOrEqual(25_000);
});
