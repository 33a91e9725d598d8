/** One server of a replicated list. Peers send it their texts, and clients lines of JSON. */
import { parseArgs } from "node:util";
import { NotLeader, Refused, type Server, Stopped, startServer } from "quorate-kernel/portable";
import { storeIn } from "./store.ts";
import { listen, send } from "./tcp.ts";

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { create: { type: "string" }, join: { type: "boolean" } },
});
const [directory = "", id = ""] = positionals;
if (positionals.length !== 2)
  throw new Error("usage: server.ts DIRECTORY PORT [--create PORT,PORT,PORT | --join]");

type List = Server<string[], number>;

async function answer(server: List, line: string): Promise<object> {
  try {
    const { propose, read, members } = JSON.parse(line);
    if (read) return await server.read();
    const value = await (members ? server.changeMembers(members) : server.propose(propose));
    return { kind: "ok", value };
  } catch (error) {
    const isRefused = [NotLeader, Refused, Stopped, SyntaxError].some((it) => error instanceof it);
    return { kind: isRefused ? "refused" : "unknown", why: String(error) };
  }
}

let server: List | undefined;
// The port is the store's lock: a second process of this server ends before it touches the file.
await listen(id, async (line, socket) => {
  if (server === undefined) socket.destroy();
  else if (line.startsWith("{")) socket.write(`${JSON.stringify(await answer(server, line))}\n`);
  else server.receive(line);
});
server = await startServer({
  id,
  cluster: "list",
  create: values.join ? [] : values.create?.split(","),
  machine: {
    initial: [],
    apply: (list: string[], command) => ({ state: list, response: list.push(command) - 1 }),
  },
  store: storeIn(directory),
  send,
  snapshots: { every: 100 }, // so that you soon see one
});
throw await server.failed;
