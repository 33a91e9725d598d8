/** Starts and stops the servers of a partition test. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { tokenHash } from "../../../service/api/auth.ts";
import { ServerProcess, serve } from "../server-process.ts";
import { CLUSTER, IDS, type Network } from "./network.ts";

/** The bearer token of the clients. */
export const TOKEN = "a-token-of-a-test";

/** Writes the file of tokens that lets clients in; gives the flags that name it. */
export function tokenFlags(directory: string): readonly string[] {
  const file = join(directory, "tokens.json");
  writeFileSync(file, JSON.stringify([{ sha256: tokenHash(TOKEN), role: "admin" }]));
  return ["--tokens", file];
}

/** Starts all servers, and waits until they serve. */
export async function startServers(
  network: Network,
  directory: string,
): Promise<ReadonlyMap<string, ServerProcess>> {
  const tokens = tokenFlags(directory);
  const starting = IDS.map(async (id) => {
    const command = serve([
      ...["--id", id, "--cluster", CLUSTER, "--members", network.members, "--create"],
      ...(await network.flags(id, directory)),
      ...["--data-dir", join(directory, "data", id)],
      ...["--journal", join(directory, "journals", id)],
      // No packet leaves the namespaces of the test.
      ...[...tokens, "--proxy-encrypts"],
    ]);
    const server = new ServerProcess([...network.prefix(id), ...command]);
    if ((await server.begun) !== "serves") throw new Error(`${id}: ${server.said.join("\n")}`);
    return [id, server] as const;
  });
  return new Map(await Promise.all(starting));
}

/** Stops all servers, one after another. @throws Error where one does not end well. */
export async function stopServers(servers: ReadonlyMap<string, ServerProcess>): Promise<void> {
  for (const [id, server] of servers) {
    const { code } = await server.end("SIGTERM");
    if (code !== 0) throw new Error(`${id} ended with ${code}: ${server.said.join("\n")}`);
  }
}
