/** The bank of `examples/`, as separate processes, through changes of its members and crashes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, onTestFinished } from "vitest";
import { freePort } from "../tools/free-port.ts";

function startTeller(folder: string, words: readonly string[]) {
  const child = spawn(process.execPath, ["main.ts", ...words], {
    cwd: folder,
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  child.stdin.on("error", () => {});
  const waiting = new Map<string, (answer: string) => void>();
  createInterface({ input: child.stdout }).on("line", (line) => {
    const at = line.indexOf(": ");
    waiting.get(line.slice(0, at))?.(line.slice(at + 2));
  });
  const killed = once(child, "close").then(() => "killed");
  return {
    ask(line: string) {
      child.stdin.write(`${line}\n`);
      return Promise.race([new Promise<string>((done) => waiting.set(line, done)), killed]);
    },
    kill() {
      child.kill("SIGKILL");
      return killed;
    },
  };
}

type Teller = ReturnType<typeof startTeller>;

/** Each account gets deposits of one cent, one at a time. So its answers must count 1, 2, 3. */
function startLoad(tellers: Map<string, Teller>) {
  const accounts: { account: string; acknowledged: number; inDoubt: number }[] = [];
  let isOver = false;
  let onAnswer = () => {};
  async function work(id: string) {
    const teller = tellers.get(id)!;
    const own = { account: `a${accounts.length}`, acknowledged: 0, inDoubt: 0 };
    accounts.push(own);
    while (!isOver) {
      const answer = await teller.ask(`deposit ${own.account} 1`);
      if (answer === "killed") return void own.inDoubt++;
      expect(answer, `${own.account} at ${id}`).toBe(String(++own.acknowledged));
      onAnswer();
    }
  }
  const workers = Promise.all([...tellers.keys()].flatMap((id) => [id, id, id].map(work)));
  return {
    async progress() {
      for (let count = 0; count < 100; count++) {
        await Promise.race([new Promise<void>((done) => (onAnswer = done)), workers]);
      }
    },
    async stop() {
      isOver = true;
      await workers;
      return accounts;
    },
  };
}

/** `folder` has the example, in a project that has installed the package. */
export async function runBank(folder: string) {
  const address: Record<string, string> = {};
  for (const id of ["n1", "n2", "n3", "n4", "n5"]) address[id] = `127.0.0.1:${await freePort()}`;
  const founders = ["n1", "n2", "n3"];
  const list = (ids: string[]) => ids.map((id) => `${id}=${address[id]}`).join();
  const tellers = new Map<string, Teller>();
  // Nobody's arguments ever name a server that was added, except its own.
  function start(id: string) {
    const words = founders.includes(id)
      ? [list(founders), ...(tellers.has(id) ? [] : ["--create"])]
      : [list([id]), "--join"];
    tellers.set(id, startTeller(folder, [id, ...words]));
  }
  const ask = (id: string, line: string) => tellers.get(id)!.ask(line);
  async function leader() {
    for (;;) {
      await ask("n1", "balances");
      const id = JSON.parse(await ask("n1", "leader"));
      if (id !== null) return id as string;
    }
  }
  const other = (id: string) => founders.find((it) => it !== id)!;

  founders.forEach(start);
  const first = await leader();
  expect(await ask("n1", "deposit a0 -1")).toMatch(/^Refused: .*malformed/);
  const load = startLoad(tellers);
  await load.progress();
  start("n4");
  expect(await ask(other(first), `add n4 ${address["n4"]}`)).toBe('"done"');
  await load.progress();

  const lost = await leader();
  await tellers.get(lost)!.kill();
  tellers.delete(lost);
  start("n5");
  expect(await ask(other(lost), `replace ${lost} n5 ${address["n5"]}`)).toBe('"done"');
  await load.progress();
  const accounts = await load.stop();

  await Promise.all([...tellers.values()].map((it) => it.kill()));
  for (const id of [...tellers.keys()]) start(id);
  for (const id of tellers.keys()) {
    const balances: { account: string; cents: number }[] = JSON.parse(await ask(id, "balances"));
    for (const { account, acknowledged, inDoubt } of accounts) {
      const cents = balances.find((it) => it.account === account)?.cents ?? 0;
      expect([acknowledged, acknowledged + inDoubt], `${account} at ${id}`).toContain(cents);
    }
  }
}
