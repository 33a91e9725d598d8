import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "./command-test.ts";
import { newFolder } from "./folders.ts";

test("a command fails unless it exits with 0, and shows its output", async ({ signal }) => {
  await runCommand("node -p 1", signal);
  await expect(runCommand("node -p process.exitCode=6*7", signal)).rejects.toThrow(/42:\n.*42/);
  await expect(runCommand("no-such-program", signal)).rejects.toThrow("ENOENT");
});

test.each(["is stopped", "exits"])("a command that %s leaves no child behind", async (ending) => {
  await using server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const script = join(newFolder(), "parent.cjs");
  writeFileSync(
    script,
    `if (process.send) {
      require("net")
        .connect(${(server.address() as AddressInfo).port}, "127.0.0.1")
        .on("data", () => process.send("exit"));
    } else {
      require("child_process")
        .fork(__filename, { detached: true })
        .on("message", () => process.exit(1));
    }`,
  );
  const stop = new AbortController();
  const running = runCommand(`node ${script}`, stop.signal);
  const [socket] = await once(server, "connection");
  const childHasEnded = once(socket.resume(), "close");
  if (ending === "exits") socket.write("now");
  else stop.abort();
  await expect(running).rejects.toThrow("ended with");
  await childHasEnded;
});
