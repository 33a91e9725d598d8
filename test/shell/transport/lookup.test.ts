/** A name server that fails stops no connection that can do without it. */
import dns from "node:dns";
import { afterEach, expect, it, vi } from "vitest";
import { until } from "../../tools/until.ts";
import { closeAll, open, plain } from "./network.ts";

afterEach(async () => {
  await closeAll();
  vi.restoreAllMocks();
});

type Done = (error: Error | null, found?: object[]) => void;
const found = (...addresses: string[]) => addresses.map((address) => ({ address, family: 4 }));

/** Otherwise a server without TLS dials no name but `localhost`. */
const BY_NAME = { insecure: "any" } as const;

/** Gives the lookups of names under `.test` to `resolve`. */
function nameServer(resolve: (done: Done) => void): void {
  const { lookup } = dns;
  const fake = (host: string, options: object, done: Done) =>
    host.endsWith(".test") ? setImmediate(resolve, done) : lookup(host, options, done as never);
  vi.spyOn(dns, "lookup").mockImplementation(fake as never);
}

it("a name that gets no answer has one lookup in flight, which later attempts share", async () => {
  const pending: Done[] = [];
  nameServer((done) => pending.push(done));
  const limits = { handshakeMs: 50, backoffMs: 1, maxBackoffMs: 1 };
  const [a, b] = [await open(plain("n1", { ...BY_NAME, limits })), await open(plain("n2"))];
  a.transport.setPeers(new Map([["n2", `silent.test:${b.port}`]]));
  await until(() => a.counters()["handshake_failures_timeout"]! >= 3);
  expect(pending).toHaveLength(1);
  nameServer((done) => done(null, found("127.0.0.1")));
  pending[0]!(null, found("127.0.0.1"));
  await until(() => b.counters()["accepts"]);
});

it.each<[string, (done: Done) => void]>([
  ["hangs", () => {}],
  ["fails", (done) => done(new Error("getaddrinfo EAI_AGAIN"))],
])("a peer is reached at its last address if the name server %s", async (name, failure) => {
  let resolve = (done: Done) => done(null, found("127.0.0.1"));
  nameServer((done) => resolve(done));
  const [a, b] = [await open(plain("n1", BY_NAME)), await open(plain("n2"))];
  const peers = new Map([["n2", `${name}.test:${b.port}`]]);
  a.transport.setPeers(peers);
  await until(() => a.counters()["connects"] === 1);
  resolve = failure;
  a.transport.setPeers(new Map());
  a.transport.setPeers(peers);
  await until(() => a.counters()["connects"] === 2);
  expect(b.counters()["accepts"]).toBe(2);
});

it("a new address replaces the last one, and the log has the error of each", async () => {
  let addresses = found("127.0.0.2", "127.0.0.3");
  nameServer((done) => done(null, addresses));
  const [a, b] = [await open(plain("n1", BY_NAME)), await open(plain("n2"))];
  a.transport.setPeers(new Map([["n2", `moving.test:${b.port}`]]));
  await until(() => a.told.length > 0);
  expect(a.told[0]).toMatch(/cannot reach n2 .*127\.0\.0\.2.*127\.0\.0\.3/);
  addresses = found("127.0.0.1");
  await until(() => a.counters()["connects"] === 1);
});
