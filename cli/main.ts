#!/usr/bin/env node
/** The command `quorate`: refuses a Node that is too old before it loads anything. */
if (Number.parseInt(process.versions.node, 10) >= 26) {
  const { start } = await import("./supervisor/start.ts");
  await start(process.argv.slice(2));
} else {
  process.stderr.write(`quorate needs Node 26 or newer, and this is ${process.versions.node}\n`);
  process.exitCode = 2;
}
