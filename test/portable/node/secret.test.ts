/** `tlsLink` exchanges texts only with a peer that has shown the secret. */
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { connect } from "node:net";
import tls from "node:tls";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { connectWithKey, keyOf } from "../../../portable/node/tls.ts";
import { makeAuthority } from "../../shell/transport/certificates.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { linkAt, portOf, secret } from "./links.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  syncBuiltinESMExports();
});

it.each([{ secret: secret.toUpperCase() }, { cluster: "other" }, { id: "c" }])(
  "no text passes to a link with %o, and the sender raises an alarm",
  async (changes) => {
    const port = await freePort();
    const [from, to] = [await linkAt(port, port + 1), await linkAt(port + 1, port, changes)];
    await from.send("b", "text");
    await until(() => from.alarms.length > 0);
    expect(to.texts).toEqual([]);
    expect(from.alarms).toEqual([
      "cannot reach b: the handshake fails. Compare `secret`, `cluster` and the addresses",
    ]);
  },
);

it("a text without TLS is not received", async () => {
  const port = await freePort();
  const to = await linkAt(port, port);
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  await new Promise((closed) => socket.end("a plain text\n").resume().on("close", closed));
  expect(to.texts).toEqual([]);
});

it("a link does not start in a runtime that lacks its cipher", async () => {
  vi.spyOn(tls, "getCiphers").mockReturnValue(["tls_aes_128_gcm_sha256"]);
  syncBuiltinESMExports();
  await expect(linkAt(await freePort(), 1)).rejects.toThrow("this runtime lacks the cipher");
});

it.each(["1", "0"])(
  "a trusted certificate gets no text where the cipher is ignored: NODE_TLS_REJECT_UNAUTHORIZED=%s",
  async (value) => {
    vi.stubEnv("NODE_TLS_REJECT_UNAUTHORIZED", value);
    vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const { ca, cert, key } = await (await makeAuthority("any")).issue({ names: ["127.0.0.1"] });
    const original = tls.connect;
    // As Deno does.
    const ignoring = (port: number, host: string, options: tls.ConnectionOptions) => {
      const { ciphers: _ciphers, pskCallback: _key, ...kept } = options;
      return original(port, host, { ...kept, ca });
    };
    vi.spyOn(tls, "connect").mockImplementation(ignoring as never);
    syncBuiltinESMExports();
    const received: Buffer[] = [];
    const server = tls.createServer({ cert, key }, (socket) => {
      socket.on("data", (it: Buffer) => received.push(it)).on("error", () => {});
    });
    const closed = once(server, "connection").then(([it]) => once(it, "close"));
    const from = await linkAt(await freePort(), await portOf(server));
    from.send("b", "text");
    await until(() => received.length + from.alarms.length > 0);
    expect(from.alarms).toEqual(["cannot reach b: it shows a certificate"]);
    await closed;
    expect(received).toEqual([]);
  },
);

it("a link gives no session ticket, even to a peer that asks, and does not renegotiate", async () => {
  const port = await freePort();
  await linkAt(port, port);
  const socket = tls.connect(port, "127.0.0.1", {
    ciphers: "ECDHE-PSK-CHACHA20-POLY1305",
    maxVersion: "TLSv1.2",
    pskCallback: () => ({ psk: keyOf(secret, "test", "b"), identity: "quorate" }),
    checkServerIdentity: () => undefined,
  });
  onTestFinished(() => void socket.destroy());
  await once(socket.resume(), "secureConnect");
  expect(socket.getTLSTicket()).toBeUndefined();
  const outcome = await new Promise((resolve) =>
    socket.on("error", resolve).renegotiate({}, resolve),
  );
  expect(outcome).toMatchObject({ code: "ERR_SSL_NO_RENEGOTIATION" });
});

it("texts pass in a process that asks for TLS 1.3, as --tls-min-v1.3 does", async () => {
  const before = tls.DEFAULT_MIN_VERSION;
  onTestFinished(() => void Object.assign(tls, { DEFAULT_MIN_VERSION: before }));
  Object.assign(tls, { DEFAULT_MIN_VERSION: "TLSv1.3" });
  const port = await freePort();
  const link = await linkAt(port, port);
  link.send("b", "text");
  await until(() => link.texts.length + link.alarms.length > 0);
  expect(link).toMatchObject({ texts: ["text"], alarms: [] });
});

it("a line without an end closes its connection, and does not fill the memory", async () => {
  const port = await freePort();
  const to = await linkAt(port, port);
  const socket = connectWithKey({ host: "127.0.0.1", port }, keyOf(secret, "test", "b"));
  socket.on("error", () => {}).write("x".repeat(1 << 21));
  await new Promise((closed) => socket.resume().on("close", closed));
  expect(to.texts).toEqual([]);
});

it.each([
  [{ secret: "short" }, "secret: expected at least 32"],
  [{ secret: undefined }, "secret: expected at least 32"],
  [{ addressOf: {} }, "addressOf: expected a function"],
  [{ listen: "7000" }, 'listen: expected host:port, not "7000"'],
  [{ listen: "127.0.0.1:70000" }, "listen: expected host:port"],
  [{ listen: undefined, addressOf() {} }, 'addressOf("b"): expected host:port, not undefined'],
])("a link refuses the options %o", async (changes, message) => {
  await expect(linkAt(await freePort(), 1, changes as never)).rejects.toThrow(message);
});
