/** Servers go on if their log fails or stalls, and exit as a supervisor expects. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, existsSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { makePromiseClient } from "../../../service/client/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { MAIN } from "../../tools/server-command.ts";

async function commandOf(name: string) {
  const [port, folder] = [await freePort(), newFolder()];
  const url = `http://127.0.0.1:${port}`;
  const members = `n1=127.0.0.1:${await freePort()}@${url}`;
  const flags = name.startsWith("serve")
    ? ["--id", "n1", "--insecure", "--create", "--members", members]
    : ["--servers", "1", "--port", `${port}`];
  return { url, words: [MAIN, ...name.split(" "), "--data-dir", folder, ...flags] };
}

async function expectToServeAndStop(child: ChildProcess, url: string): Promise<void> {
  const client = makePromiseClient({ endpoints: [url], deadline: 120_000 });
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await client.close();
  });
  const exit = once(child, "exit");
  expect(await Promise.race([client.put("a", "x"), exit])).toMatchObject({ revision: 1 });
  child.kill("SIGTERM");
  expect(await exit).toEqual([0, null]);
}

/** The descriptor of a named pipe that is full, and whose reader is gone or never reads. */
function pipe(hasReader: boolean): number {
  const path = join(newFolder(), "pipe");
  execFileSync("mkfifo", [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  const fill = () => {
    for (;;) writeSync(writer, Buffer.alloc(4096));
  };
  expect(fill).toThrow("EAGAIN");
  if (hasReader) onTestFinished(() => closeSync(reader));
  else closeSync(reader);
  return writer;
}

const OUTPUTS = {
  "a closed pipe": () => pipe(false),
  "a pipe that nobody reads": () => pipe(true),
  "a full disk": () => openSync("/dev/full", "w"),
};

it.skipIf(!existsSync("/dev/full")).each([
  ["serve", "a closed pipe"],
  ["serve", "a pipe that nobody reads"],
  ["serve --log-format json", "a full disk"],
  ["cluster", "a closed pipe"],
  ["cluster", "a pipe that nobody reads"],
] as const)("%s serves and stops although its log is %s", async (name, output) => {
  const { url, words } = await commandOf(name);
  const log = OUTPUTS[output]();
  const child = spawn(process.execPath, words, { stdio: ["ignore", log, log] });
  closeSync(log);
  await expectToServeAndStop(child, url);
});

/** Becomes the command, with its output on a terminal in which Ctrl-S was pressed. */
const ON_STOPPED_TERMINAL = `
import os, sys, termios
master, terminal = os.openpty()
os.set_inheritable(master, True)
termios.tcflow(terminal, termios.TCOOFF)
os.dup2(terminal, 1)
os.dup2(terminal, 2)
os.execv(sys.argv[1], sys.argv[1:])`;

it.skipIf(!existsSync("/usr/bin/python3"))(
  "serve goes on while its terminal is stopped",
  async () => {
    const { url, words } = await commandOf("serve");
    const child = spawn("/usr/bin/python3", [
      "-c",
      ON_STOPPED_TERMINAL,
      process.execPath,
      ...words,
    ]);
    await expectToServeAndStop(child, url);
  },
);

it("serve exits with 1, which a supervisor restarts, while its own name is not in the DNS", async () => {
  const unknown = `
    import dns from "node:dns";
    const error = Object.assign(new Error("getaddrinfo ENOTFOUND localhost"), { code: "ENOTFOUND" });
    dns.lookup = (...given) => process.nextTick(given.at(-1), error);`;
  const { words } = await commandOf("serve");
  const named = words.map((it) => it.replace("n1=127.0.0.1", "n1=localhost"));
  const preload = ["--import", `data:text/javascript,${encodeURIComponent(unknown)}`];
  const child = spawn(process.execPath, [...preload, ...named]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const [log, exit] = await Promise.all([child.stderr.toArray(), once(child, "exit")]);
  expect([log.join(""), exit]).toEqual([expect.stringContaining("ENOTFOUND"), [1, null]]);
});
