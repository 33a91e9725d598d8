/** An embedded server has the checks of `quorate serve`, and advises what a program can do. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { makeAuthority } from "../../../cli/server/certificate-authority.ts";
import { identityUri, startServer } from "../../../shell/index.ts";
import { cleanUp, freeAddress, newFolder, onCleanUp } from "../../service/in-process.ts";
import { until } from "../../tools/until.ts";
import { sum } from "./servers.ts";

afterEach(cleanUp);

async function start(id: string, members: Record<string, string>, more: object = {}) {
  const said: string[] = [];
  const keep = (text: string) => void said.push(text);
  const server = await startServer({
    ...{ id, cluster: "shop", members, dataDir: newFolder(), machine: sum, create: true },
    logger: { info() {}, warn: keep, error: keep },
    ...more,
  });
  onCleanUp(server.crash);
  return { server, said };
}

async function startWithCertificate(days: number, more: object = {}, ca?: string) {
  const authority = await makeAuthority("ours");
  const own = await authority.issue({ names: [identityUri("shop", "n1")], days });
  return start("n1", { n1: "127.0.0.1:0" }, { tls: { ca: ca ?? authority.cert, ...own }, ...more });
}

it("a certificate that is valid for a year gets no warning", async () => {
  const { server, said } = await startWithCertificate(365);
  await server.ready();
  expect(said.filter((it) => it.includes("certificate"))).toEqual([]);
});

it("a certificate that expires tomorrow gets a warning, also without a logger", async () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onCleanUp(() => emitted.mockRestore());
  await (await startWithCertificate(1, { logger: undefined })).server.ready();
  expect(String(emitted.mock.calls)).toMatch(/n1 has a certificate.* expires at/);
});

it("an expired certificate is refused", async () => {
  await expect(startWithCertificate(-1)).rejects.toThrow("tls.cert: it expired at");
});

it("a certificate of another authority gets a warning, since peers may trust that", async () => {
  const { said } = await startWithCertificate(365, {}, (await makeAuthority("theirs")).cert);
  expect(String(said)).toContain("no authority that this server trusts has signed it");
});

it("a shared or malformed address of a member gets a warning", async () => {
  const { peer } = await freeAddress();
  const { said } = await start("n1", { n1: peer, n2: peer, n3: "127.0.0.1" });
  expect(said.slice(0, 2)).toEqual([
    `n1 cannot reach n2 at ${peer}: another member has that address too`,
    "n1 cannot reach n3 at 127.0.0.1: expected host:port",
  ]);
});

it("servers that nobody has added say so", async () => {
  const [n1, n2, n3] = (await Promise.all([1, 2, 3].map(freeAddress))).map(({ peer }) => peer);
  await (await start("n1", { n1: n1! })).server.ready();
  const joiner = await start("n2", { n1: n1!, n2: n2! }, { join: true });
  expect(joiner.server.status().configuration.voters).toEqual([]);
  joiner.server.ready().catch(() => {});
  const late = await start("n3", { n1: n1!, n3: n3! });
  await until(() => late.server.status().trouble);
  expect(late.server.status().trouble).toContain("add it as a member");
  await until(() => joiner.said.some((it) => /is not ready|waits for/.test(it)));
  expect(String(joiner.said)).toContain("is not ready: n2 has not joined yet: add it as a member");
});

it("no message of the shell names a flag or a command of quorate", () => {
  const root = join(import.meta.dirname, "../../../shell");
  // That table is the manual's.
  const files = globSync("**/*.ts", { cwd: root }).filter((it) => !it.endsWith("reasons.ts"));
  const ofTheCommand =
    /(?<!node) --[a-z]|SIGHUP|quorate (?:members|serve|backup|restore|migrate|inspect|certs)\b/;
  const found = files.filter((file) => {
    const code = readFileSync(join(root, file), "utf8").replace(/\/\*[\s\S]*?\*\/|\/\/ .*/g, "");
    return ofTheCommand.test(code);
  });
  expect(found).toEqual([]);
});
