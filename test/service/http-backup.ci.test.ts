/** A saved response of `GET /v1/backup` can be restored, but only a whole one. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { restoreServiceBackup } from "../../cli/server/restore.ts";
import { ENCODINGS } from "../lib/text/encodings.ts";
import { cleanUp, clientOf, freeAddress, newFolder, run } from "./in-process.ts";

afterEach(cleanUp);

const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };

async function restore(text: string | Buffer, directory: string): Promise<void> {
  const file = join(newFolder(), "saved");
  writeFileSync(file, text);
  await restoreServiceBackup(file, {
    directory,
    cluster: "next",
    server: "n1",
    founding: bootstrap,
  });
}

async function response(): Promise<string> {
  const service = await run("n1", { n1: await freeAddress() });
  await clientOf([service], 50_000).put("a", "kept 🦀");
  return (await fetch(`${service.api.url}/v1/backup`)).text();
}

it("a new cluster has the keys of a saved response, also one saved on Windows", async () => {
  const text = await response();
  for (const saved of [text, ...ENCODINGS.map(([, save]) => save(text))]) {
    const dataDir = newFolder();
    await restore(saved, dataDir);
    const next = await run("n1", { n1: await freeAddress() }, { dataDir, cluster: "next" });
    expect((await clientOf([next], 50_000).list()).items).toMatchObject([{ value: "kept 🦀" }]);
  }
});

it("a response that is cut off, changed or an error makes no directory", async () => {
  const text = (await response()).trimEnd();
  const cuts = Array.from({ length: text.length - 1 }, (_, i) => text.slice(0, i + 1));
  const directory = join(newFolder(), "n1");
  for (const saved of [...cuts, text.replace('"index":', '"index":-'), '{"code":"forbidden"}\n']) {
    await expect(restore(saved, directory), saved).rejects.toThrow(/saved: it is no whole resp/);
  }
  expect(existsSync(directory)).toBe(false);
});
