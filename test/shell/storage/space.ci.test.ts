/** Reading a directory needs no room on its disk. */

import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { sizeOf } from "../../../shell/storage/files.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append } from "./child.ts";
import { newOptions } from "./directories.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

const MAIN = fileURLToPath(new URL("../../../cli/main.ts", import.meta.url));

it.each(["stopped", "crashed"])("a %s server's full disk can be inspected", async (how) => {
  const [options, copy] = [newOptions(), newFolder()];
  const store = DiskStore.open(options);
  for (const index of [1, 2, 3]) await store.write(append(index));
  if (how === "stopped") store.close();
  cpSync(options.directory, copy, { recursive: true });
  if (how === "crashed") store.close();
  const files = () =>
    ["log.sqlite", "log.sqlite-wal"].map(
      (it) => sizeOf(join(copy, it)) && readFileSync(join(copy, it), "hex"),
    );
  const before = files();
  expect(readdirSync(copy).includes("log.sqlite-wal")).toBe(how === "crashed");
  const command = [process.execPath, MAIN, "inspect", copy, "--json"];
  const { stdout, stderr } = spawnSync("sh", ["-c", 'ulimit -f 8; exec "$@"', "sh", ...command], {
    encoding: "utf8",
    env: { ...process.env, NODE_V8_COVERAGE: undefined },
  });
  expect(stdout && JSON.parse(stdout), stderr).toMatchObject({ lastIndex: 3, faults: [] });
  expect(files()).toEqual(before);
});
