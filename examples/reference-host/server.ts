/** One server. Peers and clients send lines of JSON. It trusts them, so it stays on loopback. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { type Message, recover, step, validateMessage } from "quorate-kernel";
import { diskIn } from "./disk.ts";
import { Host, type Io } from "./host.ts";

const ADDRESS = "127.0.0.1";
const MAX_UNSENT_BYTES = 1 << 24;
const SNAPSHOT_EVERY = 100;

// The name of a server is its port.
const [directory = "", id = "", ...peers] = process.argv.slice(2);
if (id === "") throw new Error("usage: server.ts DIRECTORY PORT PEER_PORT...");
const sockets = new Map<string, Socket>();

/** Raft repeats what is lost, so a broken or slow connection just drops messages. */
function send(message: Message, snapshot?: string): void {
  let socket = sockets.get(message.to);
  if (socket === undefined || socket.destroyed) {
    socket = connect(Number(message.to), ADDRESS).on("error", () => {});
    sockets.set(message.to, socket.setNoDelay());
  }
  if (socket.writableLength > MAX_UNSENT_BYTES) return;
  socket.write(`${JSON.stringify({ message, snapshot })}\n`);
}

function serve(socket: Socket, line: string): void {
  let request: { message: Message; snapshot?: string; propose?: string; read?: true };
  try {
    request = JSON.parse(line) ?? {};
  } catch {
    return void socket.destroy();
  }
  const reply = (answer: object): void => void socket.write(`${JSON.stringify(answer)}\n`);
  if (request.propose !== undefined) host.proposeWithOutcome(request.propose, reply);
  else if (request.read) host.read(reply, () => reply({ kind: "refused" }));
  else if (validateMessage(request.message) !== null) socket.destroy();
  else host.receive(request.message, request.snapshot);
}

const listener = createServer({ noDelay: true }, (socket) => {
  let rest = "";
  socket.on("error", () => {});
  socket.setEncoding("utf8").on("data", (text) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (!socket.destroyed) serve(socket, line);
  });
});
// The port is a lock: a second process of this server ends before it touches the disk.
await once(listener.listen(Number(id), ADDRESS), "listening");

const io: Io = {
  id,
  bootstrap: { voters: [id, ...peers].sort(), outgoingVoters: [], learners: [] },
  run: crypto.randomUUID(),
  recover,
  step,
  disk: diskIn(directory),
  send,
  after: (milliseconds, callback) => setTimeout(callback, Math.max(0, milliseconds)),
  now: () => performance.now(),
  random: Math.random,
};
const host = new Host(io, SNAPSHOT_EVERY);
