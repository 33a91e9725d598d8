/** The key-value service with delays between its servers, and a client with default options. */
import { join } from "node:path";
import { giveUp, start } from "../shell/process.ts";
import { ask, until } from "../shell/system.ts";
import { type Contender, clientOf } from "./contenders.ts";
import { type Delays, diskOf, slowLinks } from "./delays.ts";

const READY = { method: "GET", path: "/ready", body: "" };

/** `root` is a built checkout. It takes nine ports. */
export async function distantService(
  name: string,
  root: string,
  port: number,
  delays: Delays,
  variables: NodeJS.ProcessEnv,
): Promise<Contender> {
  const { place, env } = diskOf(delays);
  const dialled = slowLinks(port, delays);
  const endpoints = [6, 7, 8].map((at) => `http://127.0.0.1:${port + at}`);
  const members = endpoints.map((url, at) => `n${at}=127.0.0.1:${dialled + at}@${url}`).join();
  const pids = endpoints.map((_, at) => {
    const words = [
      ...[join(root, "dist/cli/main.js"), "serve", "--id", `n${at}`, "--insecure"],
      ...["--members", members, "--peer-listen", `127.0.0.1:${port + at}`],
      ...["--election-timeout", "1000", "--data-dir", join(place, `${at}`)],
    ];
    const child = start(process.execPath, words, {
      env: { ...env, ...variables, QUORATE_CREATE: "true" },
      stdio: "ignore",
    });
    child.once("close", (code) => code && giveUp(`${name}: server ${at} ended with code ${code}`));
    return child.pid as number;
  });
  for (const url of endpoints) {
    await until(`${url} ready`, 100, async () => (await ask(url, READY))?.status === 200 || null);
  }
  return { name, pids: () => pids, ...clientOf(root, endpoints) };
}
