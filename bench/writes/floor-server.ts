/**
 * The least that three Node processes need for one durable write:
 * `file|log INDEX FIRST_PORT DIRECTORY`. The first sends 256 bytes to the others, each stores them,
 * and one acknowledgement ends the write. There is no Raft. It answers as `embedded-server.ts`.
 */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { until } from "../shell/system.ts";
import { closedLoop } from "./closed-loop.ts";
import { fileIn, logIn } from "./floor-disks.ts";

const COMMAND = Buffer.alloc(256, "v");

const [disk, index, firstPort, directory = ""] = process.argv.slice(2);
const store = disk === "log" ? logIn(directory) : fileIn(directory);

function follow(): void {
  const echo = (socket: Socket): void => {
    socket.on("error", () => {});
    socket.on("data", (bytes: Buffer) => store(bytes, () => socket.write(bytes)));
  };
  createServer({ noDelay: true }, echo).listen(Number(firstPort) + Number(index), "127.0.0.1");
}

function dial(follower: number): Promise<Socket> {
  return until("a follower of the floor", 50, async () => {
    const socket = connect({
      host: "127.0.0.1",
      port: Number(firstPort) + follower,
      noDelay: true,
    });
    return once(socket, "connect").then(
      () => socket,
      () => null,
    );
  });
}

/** The function that makes one write. Its calls must not overlap. */
async function lead(): Promise<() => Promise<void>> {
  const sockets = [await dial(1), await dial(2)];
  let sent = 0;
  let check = (): void => {};
  for (const socket of sockets) socket.on("error", () => {}).on("data", () => check());
  return () =>
    new Promise((resolve) => {
      let isStored = false;
      check = () => {
        if (isStored && sockets.some(({ bytesRead }) => bytesRead === sent)) resolve();
      };
      sent += COMMAND.length;
      for (const socket of sockets) socket.write(COMMAND);
      store(COMMAND, () => {
        isStored = true;
        check();
      });
    });
}

const write = index === "0" ? await lead() : null;
if (write === null) follow();
for await (const line of createInterface({ input: process.stdin })) {
  const run = JSON.parse(line);
  console.log(
    JSON.stringify(run === null || write === null ? write !== null : await closedLoop(run, write)),
  );
}
process.exit();
