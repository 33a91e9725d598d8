/** Connections that never carry a request cost the API no slot, and do not delay its stop. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { makePromiseClient } from "../../../service/client/index.ts";
import { makeAuthority } from "../../shell/transport/certificates.ts";
import { acceptedDuring, resetConnections } from "../../shell/transport/resets.ts";
import { until } from "../../tools/until.ts";
import { committing, host } from "./host.ts";

const tls = await (await makeAuthority("ours")).issue({ names: ["127.0.0.1"] });

/** Connects and says nothing. Returns the server's side of the connections. */
function silentConnections(port: number, count: number): Promise<Socket[]> {
  return acceptedDuring((accepted) => {
    for (let i = 0; i < count; i++) connect(port, "127.0.0.1").on("error", () => {});
    return until(() => accepted.length === count);
  });
}

describe.each([
  ["HTTP", {}],
  ["TLS", { tls }],
])("over %s", (_, options) => {
  it("connections that were reset count against no limit", async () => {
    const limits = { maxConnections: 10 };
    const { api, close } = await host(committing().server, { ...options, limits });
    onTestFinished(close);
    await resetConnections(api.port, 60);
    const sockets = await silentConnections(api.port, 10);
    expect(sockets.filter((it) => it.destroyed)).toHaveLength(0);
    for (const socket of sockets) socket.destroy();
  });

  it("a request saves its connection from eviction", async () => {
    const limits = { maxConnections: 2 };
    const { api, close } = await host(committing().server, { ...options, limits });
    onTestFinished(close);
    const client = makePromiseClient({ endpoints: [api.url], ca: tls.ca });
    onTestFinished(client.close);
    const [used] = await acceptedDuring(() => client.status());
    const [idle] = await silentConnections(api.port, 1);
    await client.status();
    const [newest] = await silentConnections(api.port, 1);
    expect([used?.destroyed, idle?.destroyed]).toEqual([false, true]);
    newest?.destroy();
  });

  it("a stop closes a silent connection within a second", async () => {
    const { api, close } = await host(committing().server, options);
    const [socket] = (await silentConnections(api.port, 1)) as [Socket];
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const ends = Promise.all([close(), once(socket, "close")]);
    await vi.advanceTimersByTimeAsync(1000);
    expect(socket.destroyed).toBe(true);
    await ends;
  });
});
