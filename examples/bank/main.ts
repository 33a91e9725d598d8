/** One server of a bank. It takes a request from each line of its input: see ../README.md. */
import { createInterface } from "node:readline";
import { startServer } from "quorate/shell";
import { machine } from "./machine.ts";

const [id = "", addresses = "", flag] = process.argv.slice(2);
const members = Object.fromEntries(addresses.split(",").map((it) => it.split("=")));
const first = { create: flag === "--create", join: flag === "--join" };
const server = await startServer({ id, cluster: "bank", members, dataDir: id, machine, ...first });
const session = server.session();
const withinAMinute = () => ({ signal: AbortSignal.timeout(60_000) });
server.failed.then((reason) => reason.code && Promise.reject(reason)); // exits with 1

async function serve([verb, a = "", b = "", c = ""]: string[]): Promise<unknown> {
  if (verb === "deposit") return session.propose({ account: a, cents: Number(b) });
  if (verb === "balances") return server.ready(withinAMinute()).then(() => server.read((it) => it));
  if (verb === "leader") return server.status().leaderId;
  if (verb === "add") return server.addMember(a, b);
  if (verb === "replace") return server.replaceMember(a, b, c);
  throw new Error("expected deposit, balances, leader, add or replace");
}

for await (const line of createInterface({ input: process.stdin })) {
  serve(line.split(" ")).then(
    (answer = "done") => console.log(`${line}: ${JSON.stringify(answer)}`),
    (error) => console.log(`${line}: ${error}`),
  );
}
await server.stop();
