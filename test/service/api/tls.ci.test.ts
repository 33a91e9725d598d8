/** The API over TLS, and the client that trusts its authority only. */
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished } from "vitest";
import { makePromiseClient } from "../../../service/client/index.ts";
import { makeAuthority } from "../../shell/transport/certificates.ts";
import { hostOwn } from "./host.ts";

/** An authority, and a certificate of it for 127.0.0.1. */
async function certificate() {
  const authority = await makeAuthority("ours");
  return await authority.issue({ names: ["127.0.0.1"] });
}

it("serves over TLS to clients that trust its certificate, and no others", async () => {
  const tls = await certificate();
  const own = await hostOwn({ tls });
  expect(own.api.url).toMatch(/^https:/);
  const endpoints = [own.api.url];
  const client = makePromiseClient({ endpoints, ca: tls.ca });
  await client.put("a", "x");
  expect(await client.get("a")).toMatchObject({ value: "x" });
  const stranger = makePromiseClient({ endpoints, deadline: 10_000 });
  await expect(stranger.put("a", "y")).rejects.toMatchObject({
    _tag: "Failed",
    code: "untrusted",
    message: expect.stringMatching(/self[- ]signed/),
  });
  const { ca } = await certificate();
  const misdirected = makePromiseClient({ endpoints, ca, deadline: 10_000 });
  await expect(misdirected.put("a", "y")).rejects.toMatchObject({ code: "untrusted" });
  expect(await client.get("a")).toMatchObject({ value: "x" });
  for (const it of [client, stranger, misdirected]) await it.close();
  await own.close();
});

it("a certificate that is none is an error that says so", async () => {
  const { cert } = await certificate();
  const start = (tls: { cert: string; key: string }) => hostOwn({ tls });
  await expect(start({ cert: "x", key: "x" })).rejects.toThrow(
    "tls: cert: it is not a certificate in PEM",
  );
  await expect(start({ cert, key: "" })).rejects.toThrow(
    "tls: key: it is not a private key in PEM",
  );
});

it("shows another certificate once it was found good, and keeps its connections", async () => {
  const [first, second, third] = [await certificate(), await certificate(), await certificate()];
  const own = await hostOwn({ tls: first });
  const endpoints = [own.api.url];
  const clientOf = ({ ca }: { ca: string }) =>
    makePromiseClient({ endpoints, ca, deadline: 10_000 });
  const [before, after] = [clientOf(first), clientOf(second)];
  await before.put("a", "x");
  const ready = (tls: { cert: string; key: string }) =>
    Effect.runSync(own.api.readyCertificate(tls));
  expect(() => ready({ ...second, key: third.key })).toThrow("tls: key: it does not belong to");
  ready(third);
  const unmoved = clientOf(first);
  expect(await unmoved.get("a")).toMatchObject({ value: "x" });
  ready(second)();
  expect(await after.get("a")).toMatchObject({ value: "x" });
  // Its connection was there before.
  expect(await before.get("a")).toMatchObject({ value: "x" });
  const late = clientOf(first);
  await expect(late.get("a")).rejects.toMatchObject({ code: "untrusted" });
  for (const it of [before, unmoved, after, late]) await it.close();
  await own.close();
  const plain = await hostOwn();
  const refused = plain.api.readyCertificate(second);
  expect(() => Effect.runSync(refused)).toThrow("tls: this API uses plain HTTP");
  await plain.close();
});

it("reads a write of several records that is pipelined behind a long answer", async () => {
  const tls = await certificate();
  const { api, close } = await hostOwn({ tls });
  onTestFinished(close);
  const value = "x".repeat(40_000);
  const client = makePromiseClient({ endpoints: [api.url], ca: tls.ca });
  onTestFinished(client.close);
  for (const key of ["a", "b"]) await client.put(key, value);
  const body = JSON.stringify({ value });
  const socket = connect({ host: api.host, port: api.port, ca: tls.ca });
  socket.write(
    "GET /v1/kv?consistency=stale HTTP/1.1\r\nhost: localhost\r\n\r\n" +
      "PUT /v1/kv/c HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n" +
      `content-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
  );
  expect((await text(socket)).match(/HTTP\/1.1 200/g)).toHaveLength(2);
});
