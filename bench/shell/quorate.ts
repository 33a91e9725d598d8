/** Three servers of this project, by `quorate cluster`, as the package has it: compiled. */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { giveUp, start } from "./process.ts";
import { ask, type System, VALUE } from "./system.ts";

const STATUS = { method: "GET", path: "/v1/status", body: "" };

interface Note {
  readonly event: string;
  readonly id: string | null;
  readonly pid: number | null;
  readonly text: string;
}

/** `root` is a built checkout. */
export function startQuorate(
  place: string,
  root: string,
  port: number,
  variables: NodeJS.ProcessEnv,
): System {
  const main = join(root, "dist/cli/main.js");
  const pids: number[] = [];
  const words = ["cluster", "--servers", "3", "--port", String(port), "--json"];
  const child = start(process.execPath, [main, ...words, "--data-dir", join(place, "quorate")], {
    env: { ...process.env, ...variables },
    // Ctrl-C is for this process, which asks the cluster to end.
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  createInterface({ input: child.stdout as NodeJS.ReadableStream }).on("line", (line) => {
    const { event, id, pid, text } = JSON.parse(line) as Note;
    if (event === "broken") giveUp(`quorate: ${text}`);
    if (event !== "started" || id === null || pid === null) return;
    pids[Number(id.slice(1)) - 1] = pid;
  });
  const urls = [0, 1, 2].map((at) => `http://127.0.0.1:${port + at}`);
  return {
    name: "quorate",
    urls,
    put: { method: "PUT", path: "/v1/kv/KEY", body: JSON.stringify({ value: VALUE }) },
    ready: "/ready",
    async leader() {
      for (const [at, url] of urls.entries()) {
        const answer = await ask(url, STATUS);
        if ((answer?.body as { role?: string } | null)?.role === "leader") return at;
      }
      return null;
    },
    pid: (server) => pids[server] as number,
  };
}
