import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { withAdapter } from "../../../../model-checker/raft/adapter/connection.ts";
import { BLANK } from "../../../../model-checker/raft/adapter/views.ts";
import { AdapterError, type Reply } from "../../../../model-checker/raft/adapter/wire.ts";
import { until } from "../../../tools/until.ts";

const GREETING = { protocol: 1, name: "shell", network: "fifo", supports: ["digest"] };
const REPLY = { id: 1, view: BLANK, sent: [], digest: "d" };
const echo = (value: object): string => `echo '${JSON.stringify(value)}'`;
const greets = `${echo(GREETING)}; read line`;
const replies = (changes: object): string => `${greets}; ${echo({ ...REPLY, ...changes })}; cat`;
/** A reply of so many levels, of which four are the reply, `sent`, its item and the message. */
const nested = (levels: number): object => {
  const list: unknown = JSON.parse("[".repeat(levels - 4) + "]".repeat(levels - 4));
  return { sent: [{ to: "n2", message: { kind: "a", list } }] };
};

function askTwice(command: string, seconds = 600): Promise<Reply> {
  return withAdapter(command, seconds, (adapter) => {
    const ask = (): Reply => adapter.ask({ server: "n1", events: [], digest: true });
    const first = ask();
    ask();
    return first;
  });
}

describe.skipIf(process.platform === "win32")("the connection to an adapter", () => {
  it("gives a reply that comes in pieces, with the messages sorted by receiver", async () => {
    const sent = ["n3", "n2", "n3"].map((to, i) => ({ to, message: { kind: "é", i } }));
    const line = JSON.stringify({ ...REPLY, sent });
    const pieces = `printf %s '${line.slice(0, 9)}'; echo '${line.slice(9)}'`;
    const reply = await askTwice(`${greets}; ${pieces}; read line; ${echo({ id: 2, panic: "x" })}`);
    expect(reply).toEqual({ view: BLANK, digest: "d", sent: [sent[1], sent[0], sent[2]] });
  });

  it.each([
    ["exits at once", "exit 3", "it exited with code 3 before its greeting"],
    ["dies at a request", `${greets}; kill -9 $$`, "it was killed by SIGKILL before its reply"],
    ["floods its output", `${greets}; yes 2>/dev/null`, "standard output is not a JSON object: y"],
    ["speaks another version", echo({ ...GREETING, protocol: 2 }), "it speaks protocol 2"],
    ["supports an unknown feature", echo({ ...GREETING, supports: ["crush"] }), '["supports"][0]'],
    ["replies twice", `${greets}; ${echo(REPLY)}; ${echo(REPLY)}; cat`, 'the reply with "id":2'],
    ["leaves out the digest", replies({ digest: undefined }), 'the reply has no "digest"'],
    ["misspells a field", replies({ view: { ...BLANK, snapshots: {} } }), '["view"]["snapshots"]'],
    ["nests too deeply", replies(nested(501)), "nested deeper than the limit of 500 levels"],
    [
      "prints a line that is one character too long",
      `${greets}; printf '%${2 ** 24 + 1}s\\n' x; cat`,
      "a line longer than the limit of 16777216 characters",
    ],
    [
      "sends a 64-bit integer",
      replies({ sent: [{ to: "n2", message: { kind: "a", ids: [2 ** 60] } }] }),
      "send it as a string",
    ],
  ])("fails with an adapter error if the adapter %s", async (_, command, message) => {
    const error = await askTwice(command).catch((it: unknown) => it);
    expect(error).toBeInstanceOf(AdapterError);
    expect((error as Error).message).toContain(message);
  });

  it("takes a reply at the limit of nesting", async () => {
    const first = echo({ ...REPLY, ...nested(500) });
    const reply = await askTwice(`${greets}; ${first}; read line; ${echo({ id: 2, panic: "x" })}`);
    expect(reply).toMatchObject(nested(500));
  });

  it("gives up on an adapter that hangs", async () => {
    await expect(askTwice("sleep 1000", 0.05)).rejects.toThrow("did not come within 0.05 s");
  });

  it("ends the processes that the adapter's shell started", async () => {
    const greeting = JSON.stringify({ ...GREETING, name: "%s" });
    const command = `sleep 1000 & printf '${greeting}\\n' $!; wait`;
    const pid = await withAdapter(command, 600, (adapter) => adapter.greeting.name);
    // Without an init process that reaps it, it stays as a zombie.
    const state = (): string => spawnSync("ps", ["-o", "stat=", "-p", pid]).stdout.toString();
    await until(() => /^(Z|$)/.test(state()));
  });
});
