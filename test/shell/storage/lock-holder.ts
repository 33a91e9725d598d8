/**
 * A program that opens one kind of store in a folder, and says "held" or why not. Then it does what
 * each line of its input says, and answers.
 */
import { spawn } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

const [root = "", kind = "", folder = ""] = process.argv.slice(2);

const OPEN: Record<string, () => Promise<unknown>> = {
  "a data directory": async () => {
    // The last release calls it `Store`.
    const { Store, DiskStore = Store } = await import(join(root, "shell/storage/store.ts"));
    const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
    return DiskStore.open({ directory: folder, cluster: "c", server: "n1", founding });
  },
  "a database": async () => {
    const { SqliteFile } = await import(join(root, "shell/sqlite-machine/sqlite-file.ts"));
    const file = new SqliteFile(join(folder, "rows.sqlite"), "CREATE TABLE rows (text TEXT)");
    file.open("n1");
    return file;
  },
  "a fileStore": async () => {
    const { fileStore } = await import(join(root, "portable/node/file-store.ts"));
    return fileStore(folder);
  },
};

const held = await OPEN[kind]!().catch((error: Error) => error);
console.log(held instanceof Error ? held.message : "held");

const ACTIONS: Record<string, () => unknown> = {
  copy: () => cpSync(folder, `${folder}.copy`, { recursive: true }),
  spawn: () => spawn("/bin/sleep", ["600"], { stdio: "ignore" }).pid,
  // As the installation of a snapshot does.
  replace: async () => {
    cpSync(join(folder, "rows.sqlite"), join(folder, "next"));
    await Object(held).replaceBy(join(folder, "next"));
  },
};
for await (const line of createInterface(process.stdin)) console.log(await ACTIONS[line]!());
