/**
 * `npm run bench -- promotion [MEGABYTES] [VALUE-BYTES]`: how long `quorate members promote` and
 * `replace` take for a new server of the key-value service, under 20 writes a second. The defaults
 * are 100 MB in values of 10,000 bytes. It fails if a command misses its default deadline.
 */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { makePromiseClient } from "../service/client/index.ts";
import { ServerProcess } from "./memory/process.ts";
import { cleanUp, makeTempDirectory } from "./shell/process.ts";

const MAIN = join(import.meta.dirname, "../dist/cli/main.js");
const FIRST_PORT = 19_520;
const [megabytes = 100, valueBytes = 10_000] = process.argv.slice(2).map(Number);
const folder = makeTempDirectory();

const urlOf = (n: number): string => `http://127.0.0.1:${FIRST_PORT + 10 + n}`;
const memberOf = (n: number): string => `n${n}=127.0.0.1:${FIRST_PORT + n}@${urlOf(n)}`;
const FOUNDERS = [1, 2, 3];
const endpoints = FOUNDERS.map(urlOf);
const client = makePromiseClient({ endpoints, deadline: 120_000 });

async function serve(n: number): Promise<void> {
  const members = [...new Set([...FOUNDERS, n])].map(memberOf).join();
  const server = new ServerProcess(`n${n}`, urlOf(n), [
    ...[MAIN, "serve", "--id", `n${n}`, "--data-dir", join(folder, `n${n}`), "--insecure"],
    ...["--members", members, ...(FOUNDERS.includes(n) ? [] : ["--join"])],
  ]);
  server.start();
  while ((await server.metric("heap_limit_bytes")) === 0) {
    if (server.failure !== null) throw new Error(server.failure);
    await sleep(100);
  }
}

async function members(...words: readonly string[]): Promise<void> {
  const began = performance.now();
  const command = [MAIN, "members", ...words, "--endpoints", endpoints.join()];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, command).catch((error) => {
    process.exitCode = 1;
    return error;
  });
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(`members ${words[0]}: ${seconds} s: ${stderr}${stdout}`.trim());
}

let keys = 0;
async function fill(): Promise<void> {
  while (keys * valueBytes < megabytes * 1e6)
    await client.put(`key ${keys++}`, "x".repeat(valueBytes));
}

let isOver = false;
async function trickle(): Promise<void> {
  for (; !isOver; await sleep(50)) await client.increment("count", 1);
}

try {
  await Promise.all([...FOUNDERS, 4, 5].map(serve));
  await Promise.all(Array.from({ length: Math.ceil(400_000 / valueBytes) }, fill));
  const writes = trickle();
  await members("add", memberOf(4));
  await members("promote", "n4");
  await members("replace", "n4", memberOf(5));
  isOver = true;
  await writes;
} finally {
  await client.close();
  await cleanUp();
}
