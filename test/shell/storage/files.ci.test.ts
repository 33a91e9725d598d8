/** The creation of data directories, and its errors. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { makeDirectory } from "../../../shell/storage/files.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";

it("makes what is missing of a path, for whom it says", () => {
  const folder = newFolder();
  const deep = join(folder, "a", "b", "c");
  makeDirectory(deep, 0o700);
  makeDirectory(deep, 0o700);
  for (const made of [deep, join(folder, "a")]) expect(statSync(made).mode & 0o777).toBe(0o700);
  mkdirSync(join(folder, "other"));
  makeDirectory(join(folder, "other", "."), 0o700);
  expect(statSync(join(folder, "other")).mode & 0o777).not.toBe(0o700);
});

it("says why where something is in the way", () => {
  const file = join(newFolder(), "file");
  writeFileSync(file, "");
  expect(() => makeDirectory(file)).toThrow(`EEXIST: file already exists, mkdir '${file}'`);
  expect(() => makeDirectory(join(file, "a", "b"))).toThrow("ENOTDIR");
});

// In processes: one that never gives up would not be ended by a test's own timeout.
it.runIf(existsSync("/proc/self"))("ends where a directory takes no others", async () => {
  const main = fileURLToPath(new URL("../../../cli/main.ts", import.meta.url));
  // The three programs run at once, and a server may listen before it makes its directories.
  const serve = async () => {
    const port = await freePort();
    const members = `n1=127.0.0.1:${port + 1000}@http://127.0.0.1:${port}`;
    return ["serve", "--insecure", "--create", "--id", "n1", "--members", members];
  };
  const data = join(newFolder(), "n1");
  const ends = [
    [...(await serve()), "--data-dir", "/proc/quorate/n1"],
    [...(await serve()), "--data-dir", data, "--journal", "/proc/quorate/n1"],
    ["cluster", "--port", String(await freePort()), "--data-dir", "/proc/quorate/n1"],
  ].map(async (args) => {
    const child = spawn(process.execPath, [main, ...args], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    let output = "";
    child.stderr.on("data", (chunk: Buffer) => {
      output += chunk;
    });
    await once(child, "close");
    return output;
  });
  for (const output of await Promise.all(ends))
    expect(output).toMatch(/ENOENT: .*'\/proc\/quorate/);
});
