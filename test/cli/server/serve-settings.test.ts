/** The settings of `quorate serve` from flags, environment and file, and their error messages. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readIdentity, readServe, readSettings } from "../../../cli/server/serve-settings.ts";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { identityUri } from "../../../shell/transport/index.ts";
import { makeAuthority } from "../../shell/transport/certificates.ts";
import { suiteFolder } from "../../tools/folders.ts";

const folder = suiteFolder();

const MEMBERS = "n1=127.0.0.1:9101@http://127.0.0.1:8101,n2=10.0.0.2:9101@https://b.example:443";
const FLAGS = { id: "n1", "data-dir": "d", members: MEMBERS, insecure: true };

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

it("tokens beyond loopback need TLS, or a proxy that encrypts", () => {
  const tokens = file("plain.json", JSON.stringify([{ sha256: "CD".repeat(32), role: "read" }]));
  expect(readSettings({ ...FLAGS, tokens }, {}, null).api.proxyEncrypts).toBe(false);
  const flags = { ...FLAGS, tokens, "client-listen": "10.0.0.1:8101" };
  expect(() => readSettings(flags, {}, null)).toThrow("--client-key, or --proxy-encrypts");
  expect(readSettings({ ...flags, "proxy-encrypts": true }, {}, null).api.proxyEncrypts).toBe(true);
});

describe("settings of a server", () => {
  it("come from flags, then the environment, then the file", () => {
    const config = file("c.json", JSON.stringify({ id: "n3", dataDir: "f", cluster: "of-file" }));
    const env = { QUORATE_DATA_DIR: "e", QUORATE_ID: "n2", QUORATE_INSECURE: "true" };
    const settings = readSettings({ id: "n1", members: MEMBERS }, env, config);
    expect(settings).toMatchObject({ id: "n1", dataDir: "e", cluster: "of-file" });
    expect(settings.insecure).toBe("loopback");
    expect(settings.members.get("n2")).toEqual({
      peer: "10.0.0.2:9101",
      client: "https://b.example:443",
    });
  });

  it("have `create` only if a flag, a variable or the file says so", () => {
    const config = file("create.json", JSON.stringify({ create: true }));
    const given = [
      readSettings(FLAGS, {}, null),
      readSettings({ ...FLAGS, create: true }, {}, null),
      readSettings(FLAGS, { QUORATE_CREATE: "true" }, null),
      readSettings(FLAGS, {}, config),
      readSettings(FLAGS, { QUORATE_CREATE: "false" }, config),
    ];
    expect(given.map((it) => it.create)).toEqual([false, true, true, true, false]);
  });

  it("may have a byte order mark, and hashes in capitals", () => {
    const token = { sha256: "CD".repeat(32), role: "read" };
    const tokens = file("marked-tokens.json", `\uFEFF${JSON.stringify([token])}`);
    const config = file("marked.json", `\uFEFF${JSON.stringify({ tokens })}`);
    expect(readSettings(FLAGS, {}, config).api.tokens).toEqual([token]);
  });

  it("listen where the members say, unless told otherwise", () => {
    const own = readSettings(FLAGS, {}, null);
    expect(own.peerListen).toEqual({ host: "127.0.0.1", port: 9101 });
    expect(own.api.listen).toEqual({ host: "127.0.0.1", port: 8101 });
    expect(own.leaseReads).toBe(false);
    const told = readSettings({ ...FLAGS, "client-listen": "127.0.0.1:1" }, {}, null);
    expect(told.api.listen).toEqual({ host: "127.0.0.1", port: 1 });
  });

  it("limit what clients ask for, if they say so", () => {
    const rateOf = (flags: object, env = {}, config: string | null = null) =>
      readSettings({ ...FLAGS, ...flags }, env, config).api.limits?.rate;
    expect(rateOf({})).toBeNull();
    expect(rateOf({ "rate-limit": "2.5" })).toEqual({ perSecond: 2.5, burst: 3 });
    expect(rateOf({ "rate-limit": "0.1" })).toEqual({ perSecond: 0.1, burst: 1 });
    const config = file("rate.json", '{"rateLimit": 7, "rateBurst": 9}');
    expect(rateOf({}, {}, config)).toEqual({ perSecond: 7, burst: 9 });
    expect(rateOf({}, { QUORATE_RATE_BURST: "20" }, config)).toEqual({ perSecond: 7, burst: 20 });
  });

  it("say how long servers wait for each other, in proportion", () => {
    const timingOf = (flags: object) => readSettings({ ...FLAGS, ...flags }, {}, null).timing;
    expect(timingOf({})).toEqual(defaultTiming);
    const slow = { electionTimeout: 2000, heartbeatInterval: 400, leaseDuration: 1500 };
    expect(timingOf({ "election-timeout": "2000" })).toEqual(slow);
    expect(timingOf({ "election-timeout": "2000", heartbeat: "100" })).toEqual({
      ...slow,
      heartbeatInterval: 100,
    });
  });

  it("say what the log looks like", () => {
    expect(readServe(FLAGS, {}, null).logFormat).toBe("text");
    expect(readServe(FLAGS, { QUORATE_LOG_FORMAT: "json" }, null).logFormat).toBe("json");
    const odd = { ...FLAGS, "log-format": "xml" };
    expect(() => readServe(odd, {}, null)).toThrow("--log-format: xml: expected text or json");
  });

  it("that restore a backup are those of a bootstrap member", () => {
    const place = { id: "n2", "data-dir": "d", members: MEMBERS };
    expect(readIdentity(place, {})).toMatchObject({ id: "n2", dataDir: "d" });
    expect(() => readIdentity({ ...place, id: "n9" }, {})).toThrow("members: n9 is not among them");
  });

  it("name the file of certificates that cannot be used", async () => {
    const authority = await makeAuthority("ours");
    const issue = () => authority.issue({ names: [identityUri("quorate", "n1")] });
    const [own, other] = [await issue(), await issue()];
    const files = { ca: own.ca, cert: own.cert, key: own.key };
    const peer = (parts: Partial<typeof files>): (() => unknown) => {
      const flags = Object.entries({ ...files, ...parts }).map(([part, text]) => {
        return [`peer-${part}`, file(part, text)];
      });
      return () =>
        readServe({ ...FLAGS, insecure: undefined, ...Object.fromEntries(flags) }, {}, null);
    };
    expect(peer({})).not.toThrow();
    const at = (part: string): string => `--peer-${part}: ${join(folder, part)}: `;
    const missing = (what: string): string => `it is not a ${what} in PEM: expected -----BEGIN`;
    expect(peer({ ca: "" })).toThrow(`${at("ca")}${missing("certificate")}`);
    expect(peer({ cert: own.key })).toThrow(`${at("cert")}${missing("certificate")}`);
    expect(peer({ key: own.cert })).toThrow(`${at("key")}${missing("private key")}`);
    const old = await authority.issue({ names: [identityUri("quorate", "n1")], expired: true });
    expect(peer({ cert: old.cert, key: old.key })).toThrow(
      /--peer-cert: .*: it expired at 20.*new one/,
    );
    expect(peer({ key: other.key })).toThrow(`${at("key")}it does not belong to the certificate`);
    const client = { "client-cert": file("c", own.cert) };
    const config = file("client.json", JSON.stringify({ clientKey: file("k", other.key) }));
    const fromFile = (): unknown => readServe({ ...FLAGS, ...client }, {}, config);
    expect(fromFile).toThrow(`${config}: clientKey: ${join(folder, "k")}: it does not belong to`);
  });

  it("are all known in the sample for operators", () => {
    const sample = join(import.meta.dirname, "../../../deploy/server.json");
    // The first file that it names is missing here.
    expect(() => readSettings({}, {}, sample)).toThrow(/: peerCa: cannot read/);
  });

  it("are refused by name", () => {
    const token = file("tokens.json", '[{"sha256":"ab","role":"admin"}]');
    const role = file("roles.json", `[{"sha256":"${"a".repeat(64)}","role":"king"}]`);
    const odd = file("odd.json", '{"dataDri": "x"}');
    const cases: readonly [Parameters<typeof readSettings>, string][] = [
      [[{}, {}, null], "--id is missing (or QUORATE_ID, or id)"],
      [[{ id: "n1" }, {}, null], "--data-dir is missing"],
      [[{ ...FLAGS, members: "n1" }, {}, null], '--members: "n1": expected ID=HOST:PORT@URL'],
      [[{ ...FLAGS, members: "n1=a@http://b:1" }, {}, null], "peer: expected host:port"],
      [[{ ...FLAGS, members: `${MEMBERS},${MEMBERS}` }, {}, null], "n1 comes twice"],
      [[{ ...FLAGS, members: MEMBERS.replace("8101", "9101") }, {}, null], ":9101 comes twice"],
      [
        [{ ...FLAGS, members: `${MEMBERS},n3=10.0.0.2:9101@http://c:1` }, {}, null],
        ":9101 comes tw",
      ],
      [[{ ...FLAGS, id: "n9" }, {}, null], "members: n9 is not among them"],
      [[{ ...FLAGS, insecure: undefined }, {}, null], "servers speak mutual TLS"],
      [[FLAGS, { QUORATE_JOIN: "yes" }, null], "QUORATE_JOIN: expected true or false"],
      [[{ ...FLAGS, "peer-listen": "9101" }, {}, null], "--peer-listen: 9101: expected HOST:PORT"],
      [[{ ...FLAGS, "client-listen": "0.0.0.0:80" }, {}, null], "can be reached by others"],
      [[{ ...FLAGS, "peer-ca": "/no/ca" }, {}, null], "--peer-ca: cannot read /no/ca: ENOENT"],
      [[{ ...FLAGS, "client-cert": token }, {}, null], "--client-key is missing"],
      [[{ ...FLAGS, tokens: token }, {}, null], "[0].sha256: expected 64 hexadecimal digits"],
      [[{ ...FLAGS, tokens: role }, {}, null], "[0].role: expected read, write or admin"],
      [[{ ...FLAGS, "rate-limit": "fast" }, {}, null], "--rate-limit: fast: expected a number abo"],
      [[FLAGS, { QUORATE_RATE_LIMIT: "0" }, null], "QUORATE_RATE_LIMIT: 0: expected a number abo"],
      [[FLAGS, {}, file("r.json", '{"rateLimit": [1]}')], "rateLimit: [1]: expected a number abo"],
      [[{ ...FLAGS, "rate-burst": "5" }, {}, null], "--rate-burst: it needs --rate-limit"],
      [
        [{ ...FLAGS, "rate-limit": "5", "rate-burst": "1.5" }, {}, null],
        "--rate-burst: 1.5: expected a whole number from 1",
      ],
      [
        [{ ...FLAGS, heartbeat: "201" }, {}, null],
        "--heartbeat: 201: expected at most half of the election timeout, 400",
      ],
      [
        [{ ...FLAGS, "election-timeout": "5" }, {}, null],
        "--election-timeout: 5: expected 50 to 60000 milliseconds",
      ],
      [[FLAGS, {}, "/no/config"], "--config: cannot read /no/config"],
      [[FLAGS, {}, odd], "dataDri: no such setting; there are id, cluster, dataDir"],
      [[FLAGS, {}, file("bad.json", "{")], "not JSON"],
    ];
    for (const [args, message] of cases) expect(() => readSettings(...args)).toThrow(message);
  });
});
