/** The distances and disks of a cloud, on one machine. */
import { execFileSync } from "node:child_process";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { atCleanUp, makeTempDirectory } from "../shell/process.ts";

/** In milliseconds: a round trip between two servers, and an fsync. */
export interface Delays {
  readonly trip: number;
  readonly fsync: number;
}

const carried = { chunks: 0, ms: 0 };

/** What the relays have really added. Timers are coarse, and late on a busy machine. */
export function meanTrip(): number {
  return (2 * carried.ms) / carried.chunks;
}

function carry(from: Socket, to: Socket, ms: number): void {
  /** Null stands for the end of the connection. */
  const queue: { readonly bytes: Buffer | null; readonly since: number }[] = [];
  const deliver = (): void => {
    for (let first = queue[0]; first !== undefined; first = queue[0]) {
      const waited = performance.now() - first.since;
      const left = Math.round(ms - waited);
      if (left > 0) return void setTimeout(deliver, left);
      queue.shift();
      carried.chunks++;
      carried.ms += waited;
      if (first.bytes === null) to.destroySoon();
      else to.write(first.bytes);
    }
  };
  const take = (bytes: Buffer | null): void => {
    if (queue.push({ bytes, since: performance.now() }) === 1) deliver();
  };
  from.on("data", take);
  from.on("close", () => take(null));
  from.on("error", () => {});
}

/** Puts a relay before each of three ports from `port` on. Returns the first port to dial. */
export function slowLinks(port: number, { trip }: Delays): number {
  if (trip === 0) return port;
  for (const target of [port, port + 1, port + 2]) {
    const relay = createServer({ noDelay: true }, (near) => {
      const far = connect({ port: target, host: "127.0.0.1", noDelay: true });
      carry(near, far, trip / 2);
      carry(far, near, trip / 2);
    }).listen(target + 3, "127.0.0.1");
    atCleanUp(() => relay.close());
  }
  return port + 3;
}

/** A directory, and the environment of its servers. A slow disk is memory and a fixed delay. */
export function diskOf({ fsync }: Delays): { place: string; env: NodeJS.ProcessEnv } {
  const onDisk = makeTempDirectory();
  if (fsync === 0) return { place: onDisk, env: process.env };
  const library = join(onDisk, "slow-fsync.so");
  const source = join(import.meta.dirname, "slow-fsync.c");
  execFileSync("cc", ["-shared", "-fPIC", "-o", library, source]);
  const env = { ...process.env, LD_PRELOAD: library, FSYNC_US: `${Math.round(fsync * 1000)}` };
  return { place: makeTempDirectory("/dev/shm"), env };
}
