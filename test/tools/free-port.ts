/** Loopback ports for servers that a test starts later. */
import { createServer, type Server } from "node:net";

/** A cluster's client ports, and its peer ports, which are 1,000 higher. */
const OFFSETS = [0, 1, 2, 3, 4, 1000, 1001, 1002, 1003, 1004];
/** The offset of the port whose listener marks a range as taken. */
const LOCK = 5;

/**
 * The first ports of ranges that do not overlap. They lie below the ephemeral range, where any
 * outgoing connection could take a port before its server binds it.
 */
const RANGES = Array.from({ length: 10 }, (_, block) => 10_000 + 2000 * block).flatMap((start) =>
  Array.from({ length: Math.floor(1000 / (LOCK + 1)) }, (_, at) => start + (LOCK + 1) * at),
);

function listenerOn(port: number): Promise<Server | null> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve) => {
    server.once("error", () => resolve(null));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenerOn(port);
  if (server !== null) await new Promise((resolve) => server.close(resolve));
  return server !== null;
}

/**
 * The first of a range of unused ports. Its servers do not listen while they start or restart, so
 * the range stays locked against other test processes until this process ends.
 */
export async function freePort(): Promise<number> {
  const start = Math.floor(Math.random() * RANGES.length);
  for (const first of [...RANGES.slice(start), ...RANGES.slice(0, start)]) {
    const lock = await listenerOn(first + LOCK);
    if (lock === null) continue;
    lock.unref();
    const areFree = await Promise.all(OFFSETS.map((offset) => isFree(first + offset)));
    if (areFree.every(Boolean)) return first;
  }
  throw new Error(`all ${RANGES.length} ranges of ports for tests are taken`);
}
