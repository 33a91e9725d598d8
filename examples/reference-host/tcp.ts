/** Lines over TCP. The name of a server is its port. It trusts everybody, so it stays on loopback. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";

const ADDRESS = "127.0.0.1";
const MAX_UNSENT_BYTES = 1 << 25;
const sockets = new Map<string, Socket>();

/** Raft repeats what is lost, so a broken or slow connection just drops lines. */
export async function send(to: string, line: string): Promise<void> {
  const last = sockets.get(to);
  const socket = last?.writable ? last : connect(Number(to), ADDRESS).on("error", () => {});
  sockets.set(to, socket.setNoDelay());
  if (socket.writableLength > MAX_UNSENT_BYTES) return;
  await new Promise((written) => socket.write(`${line}\n`, written));
}

export async function listen(
  id: string,
  onLine: (line: string, socket: Socket) => unknown,
): Promise<void> {
  const listener = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    let rest = "";
    let answered: unknown;
    socket
      .on("error", () => {})
      .on("end", () => Promise.resolve(answered).then(() => socket.end()));
    socket.setEncoding("utf8").on("data", (text) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) answered = onLine(line, socket);
    });
  });
  await once(listener.listen(Number(id), ADDRESS), "listening");
}
