/** A shell with a stand-in for `kubectl`, which fails at every command that it does not know. */
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import { expect, onTestFinished } from "vitest";
import { parseAllDocuments } from "yaml";
import { MAIN } from "../tools/server-command.ts";
import type { StatefulSet } from "./stateful-set.ts";

/** A pod for which a command waits starts so much later. */
const LATE_MS = 1500;

/** `kubectl` sends its words to this process, and runs the line that comes back. */
const PRELUDE = `
set -euo pipefail
kubectl() {
  [[ $* != *"-f -" ]] || cat > piped
  (IFS=$'\\t'; echo "$*") >&3
  read -r reply <&3
  eval "$reply"
}
`;

export const objectsIn = (file: string) =>
  parseAllDocuments(readFileSync(file, "utf8")).map((it) => it.toJS());
const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
const ordinalsIn = (text: string): number[] => (text.match(/\d/g) ?? []).map(Number);

/** Gives a function that runs commands in one shell, and returns what they print. */
export function shellWithKubectl(folder: string, set: StatefulSet) {
  cpSync(join(import.meta.dirname, "../../deploy"), join(folder, "deploy"), { recursive: true });
  for (const name of ["bin", "unwritable"]) mkdirSync(join(folder, name));
  const command = `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`;
  writeFileSync(join(folder, "bin/quorate"), command, { mode: 0o755 });
  const env = {
    ...process.env,
    PATH: `${folder}/bin:${process.env["PATH"]}`,
    NODE_V8_COVERAGE: undefined,
  };
  const shell = spawn("bash", {
    cwd: folder,
    env,
    detached: true,
    stdio: ["pipe", "pipe", "pipe", "pipe"],
  });
  onTestFinished(() => {
    if (shell.exitCode === null) process.kill(-(shell.pid as number), "SIGKILL");
  });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  let ending = Promise.withResolvers<void>();
  shell.on("exit", () =>
    ending.reject(new Error(`${set.log.slice(-4000)}\n\n${read("stdout")}${read("stderr")}`)),
  );
  shell.stdout.on("data", () => ending.resolve());
  const channel = shell.stdio[3] as Duplex;
  createInterface({ input: channel }).on("line", (line) => {
    kubectl(line.split("\t"), folder, set).then(
      (reply) => channel.write(`${reply}\n`),
      ending.reject,
    );
  });
  shell.stdin.write(PRELUDE);
  return async (commands: string): Promise<string> => {
    ending = Promise.withResolvers();
    // `set -e` overlooks a failure before `&&`.
    shell.stdin.write(`{\n${commands}\n[ $? = 0 ]\n} </dev/null >stdout 2>stderr\necho\n`);
    await ending.promise;
    // No mode keeps root from writing there.
    expect(readdirSync(join(folder, "unwritable"))).toEqual([]);
    return read("stdout");
  };
}

/** Returns what the shell has still to do. */
async function kubectl(
  words: readonly string[],
  folder: string,
  set: StatefulSet,
): Promise<string> {
  const read = (...path: string[]): string => readFileSync(join(folder, ...path), "utf8");
  const filesIn = (from: string) =>
    Object.fromEntries(readdirSync(join(folder, from)).map((name) => [name, read(from, name)]));
  const pathOf = (word: string): string =>
    word.replace(/^quorate-(\d):(.*)/, (_, pod, path) => set.here(path, running(pod, set)));
  const forms: Record<string, (first: string, second: string) => unknown> = {
    "create secret generic --from-file=(\\S+) (\\S+)": (from, name) => {
      expect([...set.secrets.keys()]).not.toContain(name);
      set.secrets.set(name, filesIn(from));
    },
    "create secret generic --from-file=(\\S+) --dry-run=client -o yaml (\\S+)": (from, name) =>
      `printf %s ${quoted(JSON.stringify({ name, files: filesIn(from) }))}`,
    "replace -f -": () => {
      const { name, files } = JSON.parse(read("piped"));
      expect([...set.secrets.keys()]).toContain(name);
      set.secrets.set(name, files);
    },
    "apply -f (\\S+)": (file) => {
      const objects = objectsIn(join(folder, file === "-" ? "piped" : file));
      return set.apply(objects.find(({ kind }) => kind === "StatefulSet").spec);
    },
    "rollout restart statefulset/quorate": () => set.restart(),
    "rollout status statefulset/quorate": () => set.rollOut(),
    "delete pod quorate-(\\d)": (pod) => set.deletePod(Number(pod)),
    "delete pod -l app=quorate": () => Promise.all(set.ordinals.map((pod) => set.deletePod(pod))),
    "delete pvc((?: data-quorate-\\d)+)( --wait=false)?": (claims, noWait) => {
      for (const pod of ordinalsIn(claims)) {
        if (!noWait && set.isRunning(pod))
          throw new Error(`quorate-${pod} holds its claim for ever`);
        set.deleteClaim(pod);
      }
    },
    "cp (\\S+) (\\S+)": (from, to) => `cp ${quoted(pathOf(from))} ${quoted(pathOf(to))}`,
    "exec -i quorate-(\\d) -- .*": (pod) => exec(running(pod, set), words.slice(4), set),
  };
  for (const [form, act] of Object.entries(forms)) {
    const [whole, first = "", second = ""] = new RegExp(`^${form}$`).exec(words.join(" ")) ?? [];
    if (whole === undefined) continue;
    const reply = await act(first, second);
    return typeof reply === "string" ? reply : "true";
  }
  throw new Error(`the stand-in does not know kubectl ${words.join(" ")}`);
}

function running(pod: string, set: StatefulSet): number {
  if (!set.isRunning(Number(pod))) throw new Error(`quorate-${pod} does not run yet`);
  return Number(pod);
}

function exec(pod: number, words: readonly string[], set: StatefulSet): string {
  const awaited = /quorate-(\d) --deadline/.exec(words.join(" "))?.[1];
  if (awaited !== undefined) setTimeout(() => set.start(Number(awaited)), LATE_MS);
  const all = [...set.variables(pod), ...words.map((it) => set.here(it, pod))];
  return `(cd unwritable && env ${all.map(quoted).join(" ")})`;
}
