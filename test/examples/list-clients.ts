/** Clients of a replicated list on the servers a, b and c, with a history of their calls. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import {
  checkLinearizability,
  type Model,
  type Operation,
  sameData,
  unknown,
} from "../../linearizability/index.ts";
import { newFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";

export const NAMES = ["a", "b", "c"];
const ROOT = join(import.meta.dirname, "../..");

/** A copy of an example, in a project that has only the built quorate-kernel. */
export function projectOf(example: string, cwd = newFolder()): string {
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const tarball = join(ROOT, `dist/quorate-kernel-${version}.tgz`);
  cpSync(join(ROOT, "examples", example), cwd, { recursive: true });
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  execFileSync("npm", ["install", "--offline", tarball], { cwd, stdio: "pipe" });
  return cwd;
}

/** The arguments of the first command on the page of the examples that begins with `start`. */
export function wordsAfter(start: string): string[] {
  const lines = readFileSync(join(ROOT, "examples/README.md"), "utf8").split("\n");
  return (lines.find((it) => it.startsWith(start)) as string).split(" ").slice(2);
}

export const ESBUILD = join(ROOT, "node_modules/.bin/esbuild");

/** A position, the list, or an error of the server. */
export type Reply = number | string[] | { name: string };

/** The input null is a read. */
const LIST: Model<readonly string[], string | null, Reply> = {
  name: "list",
  initial: [],
  step(list, command, reply) {
    if (command === null) return sameData(list, reply) ? [list] : [];
    return reply === unknown || reply === list.length ? [[...list, command]] : [];
  },
};

/** If `call` rejects, its outcome is unknown. */
export function startClients(call: (id: string, command: string | null) => Promise<Reply>) {
  const history: Operation<string | null, Reply>[] = [];
  const reads = new Map<string, string[]>();
  let [time, writes, leader, isOver] = [0, 0, "a", false];

  async function record(process: string, id: string, input: string | null): Promise<boolean> {
    const invoked = ++time;
    const output = await call(id, input).catch(() => ({ name: "OutcomeUnknown" }));
    const error = typeof output === "object" && "name" in output ? output.name : null;
    if (error === null) history.push({ process, input, invoked, response: { at: ++time, output } });
    else if (input !== null && error === "OutcomeUnknown")
      history.push({ process: input, input, invoked, response: null });
    if (Array.isArray(output)) reads.set(id, output);
    if (typeof output === "number") [writes, leader] = [writes + 1, id];
    return error === null;
  }

  const running = NAMES.flatMap((id) =>
    ["writer", "other writer", "reader"].map(async (job) => {
      while (!isOver) {
        const isDone = await record(`${job} ${id}`, id, job === "reader" ? null : `é😀 ${time}`);
        await sleep(isDone ? 30 : 200);
      }
    }),
  );
  onTestFinished(() => {
    isOver = true;
  });

  return {
    leader: () => leader,
    /** Waits for so many writes that a server that misses them needs a snapshot, and for reads. */
    async progress(readers = NAMES): Promise<void> {
      const goal = writes + 45;
      await until(
        () => writes >= goal && readers.every((id) => (reads.get(id)?.length ?? 0) >= goal),
      );
    },
    /** Ends the clients, checks their history, and returns the list. */
    async check(): Promise<string[]> {
      isOver = true;
      await Promise.all(running);
      await until(() => record("last", "a", null));
      const last = reads.get("a") as string[];
      // The list only grows, so an open write that the last read lacks has not happened.
      const real = history.filter(
        ({ input, response }) => response || last.includes(input as string),
      );
      expect(checkLinearizability(LIST, real).verdict).toBe("linearizable");
      return last;
    },
  };
}
