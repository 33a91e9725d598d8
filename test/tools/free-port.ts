/** Loopback ports for servers that a test starts later. */
import { createServer } from "node:net";

/** A cluster's client ports, and its peer ports, which are 1,000 higher. */
const OFFSETS = [0, 1, 2, 3, 4, 1000, 1001, 1002, 1003, 1004];

/** Ports that this process has handed out: their servers may not be listening yet. */
const reserved = new Set<number>();

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const { promise, resolve } = Promise.withResolvers<boolean>();
  server.once("error", () => resolve(false));
  server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  return promise;
}

/**
 * The first of a range of unused ports. They lie below the ephemeral range, where any outgoing
 * connection could take a port before its server binds it.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const first = 10_000 + Math.floor(Math.random() * 20_000);
    const ports = OFFSETS.map((offset) => first + offset);
    if (ports.some((port) => reserved.has(port))) continue;
    for (const port of ports) reserved.add(port);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first;
  }
}
