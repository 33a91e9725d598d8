import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { expect } from "vitest";
import { until } from "../../tools/until.ts";

/** The sockets that the servers of this process accept during `work`. */
export async function acceptedDuring(work: (accepted: Socket[]) => Promise<unknown>) {
  const accepted: Socket[] = [];
  const note = (message: unknown) => accepted.push((message as { socket: Socket }).socket);
  subscribe("net.server.socket", note);
  await work(accepted).finally(() => unsubscribe("net.server.socket", note));
  return accepted;
}

/**
 * Opens connections to a server of this process and resets them, as the health checks of some load
 * balancers do. Node accepts one connection in each turn, so most have no address by then.
 */
export async function resetConnections(port: number, count: number): Promise<void> {
  const reset = async () => {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    await once(socket, "connect");
    socket.resetAndDestroy();
  };
  const accepted = await acceptedDuring(async (sofar) => {
    await Promise.all(Array.from({ length: count }, reset));
    await until(() => sofar.length === count && sofar.every((it) => it.closed));
  });
  expect(accepted.filter((it) => it.remotePort === undefined).length).toBeGreaterThan(1);
}
