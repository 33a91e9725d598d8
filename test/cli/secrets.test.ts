/** No mistake in a flag, a variable or a file makes quorate print a key, a token or a password. */
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { afterEach, expect, it, vi } from "vitest";
import { printableMessage } from "../../lib/text/printable.ts";
import { tlsLink } from "../../portable/node/tls-link.ts";
import { startServer } from "../../shell/index.ts";
import { sum } from "../shell/api/servers.ts";
import { makeAuthority } from "../shell/transport/certificates.ts";
import { suiteFolder } from "../tools/folders.ts";
import { quorate } from "./run.ts";

const folder = suiteFolder();
afterEach(() => vi.unstubAllEnvs());

const TOKEN = "/Zq7Kx9Wv+3Jh5Tb8/Yn2Mc4=";
const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const KEY = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const SECRETS = ["Zq7K", "Yn2M", KEY.split("\n")[2]!.slice(0, 10)];

let files = 0;
function file(text: string): string {
  const path = join(folder, `${++files}`);
  writeFileSync(path, text);
  return path;
}

const MEMBER = "n1=127.0.0.1:9101@http://127.0.0.1:8101";
const BASE = ["serve", "--id", "n1", "--data-dir", join(folder, "n1")];
const SERVE = [...BASE, "--members", MEMBER];
const PLAIN = [...SERVE, "--insecure"];
const TLS = [...SERVE, "--peer-ca", file("a"), "--peer-cert", file("b")];
const NOT_CONTENTS = "expected the name of a file, and not its contents";
const WITH_PASSWORD = `http://ann:${TOKEN}@127.0.0.1:8101`;

it.each<[what: string, words: string[], says: string, env?: Record<string, string>]>([
  ["a key in a variable", TLS, NOT_CONTENTS, { QUORATE_PEER_KEY: KEY }],
  ["a key without its lines", TLS, NOT_CONTENTS, { QUORATE_PEER_KEY: KEY.replace(/-.*-|\n/g, "") }],
  ["a key in a flag", [...TLS, `--peer-key=${KEY}`], NOT_CONTENTS],
  ["a key after a flag", [...TLS, "--peer-key", KEY], NOT_CONTENTS],
  [
    "a key in the settings",
    [...TLS, "--config", file(JSON.stringify({ peerKey: KEY }))],
    "peerKey",
  ],
  ["a key as an argument", ["serve", KEY], "(a PEM text)"],
  ["a key as any other setting", [...PLAIN, `--log-format=${KEY}`], "(a PEM text)"],
  ["a key as the authority", ["status"], NOT_CONTENTS, { QUORATE_CA: KEY }],
  ["settings in the place of their file", ["serve", "--config", `{"a":"${TOKEN}"}`], NOT_CONTENTS],
  ["a token as the settings", ["serve", "--config", file(TOKEN)], "not JSON"],
  ["a token in the place of the tokens", PLAIN, NOT_CONTENTS, { QUORATE_TOKENS: TOKEN }],
  ["a bad line among tokens", [...PLAIN, "--tokens", file(`[\n${TOKEN}\n]`)], "not JSON"],
  ["a token for its hash", [...PLAIN, "--tokens", file(`[{"sha256":"${TOKEN}"}]`)], "64 hex"],
  ["a token in the place of its file", ["status", "--token-file", TOKEN], NOT_CONTENTS],
  ["a token that is no header", ["status"], "one line", { QUORATE_TOKEN: `${TOKEN}\n${TOKEN}` }],
  ["a misspelt flag", ["status", "--token", TOKEN], "Unrecognized flag: --token"],
  ["a flag before its command", ["--token", TOKEN, "status"], "Unrecognized flag: --token"],
  ["a flag and its value in one word", ["status", `--token ${TOKEN}`], 'argument: "--token"'],
  ["a password in an endpoint", ["status", "--endpoints", WITH_PASSWORD], "endpoints[0]"],
  [
    "a password without a scheme",
    ["status", "--endpoints", WITH_PASSWORD.slice(7)],
    "endpoints[0]",
  ],
  ["a password before a path", ["status", "--endpoints", "http://a:Zq7K@127.0.0.1/v1"], "no path"],
  ["a password in a member", [...BASE, "--members", `n1=a:1@${WITH_PASSWORD}`], "http://...@127"],
])("%s is refused, and not printed", async (_, words, says, env = {}) => {
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const { code, stdout, stderr } = await quorate(words);
  expect([code, stderr]).toEqual([2, expect.stringContaining(says)]);
  for (const secret of SECRETS) expect(stdout + stderr).not.toContain(secret);
});

it.each([join(folder, "token"), "/unmounted/token", "n1.key"])(
  "the missing file %s is named",
  async (path) => {
    expect((await quorate(["status", "--token-file", path])).stderr).toContain(
      `cannot read ${path}`,
    );
  },
);

it.each([
  `${MEMBER},${MEMBER}`,
  "it is not a private key in PEM: expected -----BEGIN PRIVATE KEY-----",
  "at file:///app/node_modules/@scope/name.js",
])("%s is no secret", (message) => {
  expect(printableMessage(message)).toBe(message);
});

it("an error about the option `tls` or `secret` has no key, also not in its cause", async () => {
  const { ca, cert } = await (await makeAuthority("ca")).issue({ names: ["quorate://c/n1"] });
  const server = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, machine: sum };
  const link = { id: "a", cluster: "c", addressOf: () => "127.0.0.1:0" };
  const ignoring = { receive() {}, onAlarm() {} };
  const starts = [
    ...[
      { ca, cert: KEY, key: cert },
      { ca, cert, key: KEY },
      { ca, cert, key: KEY.replaceAll("\n", "\\n") },
      { ca, cert, key: KEY.slice(0, -40) },
      { ca, cert, key: [{ pem: KEY }] },
      KEY,
    ].map(
      (tls) => () => startServer({ ...server, dataDir: join(folder, "n1"), tls: tls as never }),
    ),
    ...[TOKEN, Buffer.from(KEY)].map(
      (secret) => () => tlsLink({ ...link, ...ignoring, secret: secret as string }),
    ),
  ];
  for (const start of starts) {
    const shown = await start().then(String, (error) => inspect(error, { depth: 9 }));
    expect(shown).toMatch(/tls\.(cert|key): it|secret: expected/);
    for (const secret of SECRETS) expect(shown).not.toContain(secret);
  }
});
