/** Hostile clients that try to exhaust the servers. */
import { connect, type Socket } from "node:net";
import type { Cluster } from "../cluster.ts";
import type { Fault } from "../fault.ts";

const HEAD = "PUT /v1/kv/a HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n";

/** Requests that a misbehaving client sends without reading the response. */
const REQUESTS: readonly (readonly [what: string, text: string])[] = [
  [
    "questions whose answers are not read",
    "GET /openapi.json HTTP/1.1\r\nhost: x\r\n\r\n".repeat(500),
  ],
  ["nothing", ""],
  ["half a request", "GET /v1/kv/a HTTP/1.1\r\nhost:"],
  ["noise", "\u0000\u00ff\r\n".repeat(20_000)],
  ["a body without end", `${HEAD}transfer-encoding: chunked\r\n\r\nF4240\r\n${" ".repeat(1e6)}`],
  ["a deep body", `${HEAD}content-length: 100000\r\n\r\n${"[".repeat(100_000)}`],
];

function dial(address: string, text: string): Socket {
  const at = address.lastIndexOf(":");
  const socket = connect(Number(address.slice(at + 1)), address.slice(0, at));
  socket.on("error", () => {}).pause();
  socket.write(text);
  return socket;
}

/** Hostile clients at every server. Each reconnects as soon as it is disconnected. */
function flood(cluster: Cluster, text: string, count: number): () => void {
  const sockets = new Set<Socket>();
  let isOver = false;
  const come = (address: string): void => {
    const socket = dial(address, text);
    sockets.add(socket);
    socket.on("close", () => {
      sockets.delete(socket);
      if (!isOver) setTimeout(() => isOver || come(address), 100);
    });
  };
  for (const { place } of cluster.servers) {
    for (let at = 0; at < count; at++) {
      come(place.client.replace("http://", ""));
      if (at % 2 === 0) come(place.peer);
    }
  }
  return () => {
    isOver = true;
    for (const socket of sockets) socket.destroy();
  };
}

export const clientFaults: readonly Fault[] = REQUESTS.map(([what, text]) => ({
  name: `hostile clients send ${what}`,
  staysAvailable: true,
  inject: async (cluster, random) => {
    const count = 20 + random.below(text.length > 1e5 ? 40 : 300);
    const end = flood(cluster, text, count);
    return { what: `${count} at each server`, heal: async () => end() };
  },
}));
