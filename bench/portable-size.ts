/** `node bench/portable-size.ts`: the size of the portable server with the kernel, in a bundle. */
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const { outputFiles } = await build({
  entryPoints: [`${import.meta.dirname}/../portable/index.ts`],
  platform: "neutral",
  bundle: true,
  minify: true,
  write: false,
});
for (const { contents } of outputFiles)
  console.log(`${contents.length} bytes minified, ${gzipSync(contents).length} after gzip`);
