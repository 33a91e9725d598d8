/** The files of `deploy/` are valid, and what they start works, without Docker and systemd. */

import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { validate } from "dockerfile-utils";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { tokenHash } from "../../service/api/auth.ts";
import { quorateProcess } from "../cli/run.ts";
import { ServerProcess, serve } from "../e2e/server-process.ts";
import { suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { blocksOf } from "../tools/pages.ts";
import { MAIN } from "../tools/server-command.ts";
import { until } from "../tools/until.ts";

const ROOT = join(import.meta.dirname, "../..");
const TOKEN = "a-token";
const run = promisify(execFile);

const read = (name: string): string => readFileSync(join(ROOT, "deploy", name), "utf8");
const folder = suiteFolder();
const running: ServerProcess[] = [];
afterAll(async () => {
  for (const server of running) await server.end("SIGKILL");
});

it("the Dockerfile is valid, and starts `quorate serve`", () => {
  const text = read("Dockerfile");
  expect(validate(text)).toEqual([]);
  expect(validate(text.replace("WORKDIR", "WORKDOR"))).not.toEqual([]);
  expect(text).toContain('ENTRYPOINT ["quorate"]\nCMD ["serve"]\n');
  const { bin, files } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  expect(text).toContain(`/opt/quorate/${bin.quorate.slice(2)} /usr/local/bin/quorate`);
  expect(files).toContain("dist");
});

/** The command `quorate`, where the PATH has this folder. */
const bin = join(folder, "bin");
mkdirSync(bin);
const command = join(bin, "quorate");
writeFileSync(command, `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`);
chmodSync(command, 0o755);
const PATH = `${bin}:${process.env["PATH"]}`;

interface Service {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly restart?: string;
  readonly volumes: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly healthcheck: { readonly test: readonly string[] };
}

describe("the servers of the compose file", () => {
  const compose = parse(read("compose.yaml"), { merge: true });
  const { certs, ...servers } = compose.services as Readonly<Record<string, Service>>;
  const ids = Object.keys(servers);
  const ports = new Map<string, number>();
  const folderOf = (volume: string): string => join(folder, "volumes", volume);
  /** A text of a service with the files and ports of this machine, as Compose would give it. */
  const here = (text: string, id: string, { volumes }: Service): string => {
    const mounted = volumes.reduce((all, volume) => {
      const [name = "", path = ""] = volume.split(":");
      return all.replaceAll(new RegExp(`(?<![\\w/])${path}(?![\\w-])`, "g"), folderOf(name));
    }, text);
    return mounted
      .replace(/^\/tokens/, `${folder}/tokens`)
      .replace("0.0.0.0", id)
      .replaceAll("$$", () => "$")
      .replace(/\b(n\d):(8101|9101)/g, (_, name, port) => {
        return `127.0.0.1:${(ports.get(name) ?? 0) + (port === "9101" ? 1000 : 0)}`;
      });
  };
  const environmentOf = (
    id: string,
    service: Service,
    given: Readonly<Record<string, string>> = {},
  ) => {
    const entries = Object.entries({ ...service.environment, QUORATE_DATA_DIR: "/data" });
    const filled = (text: string): string =>
      text.replace(/\$\{(\w+):-(\w*)\}/g, (_, name, otherwise) => given[name] ?? otherwise);
    return Object.fromEntries(entries.map(([name, it]) => [name, here(filled(it), id, service)]));
  };
  const quorateIn = (id: string, service: Service, ...words: readonly string[]) => {
    const env = { ...process.env, ...environmentOf(id, service), NODE_V8_COVERAGE: undefined };
    return run(process.execPath, [MAIN, ...words], { env: { ...env, QUORATE_TOKEN: TOKEN } });
  };

  beforeAll(async () => {
    for (const id of ids) ports.set(id, await freePort());
    const tokens = compose.configs["tokens.json"].content as string;
    const isGiven = /\$\{TOKEN_SHA256:\?[^}]*\}/;
    writeFileSync(join(folder, "tokens.json"), tokens.replace(isGiven, tokenHash(TOKEN)));
    for (const volume of Object.keys(compose.volumes)) {
      mkdirSync(folderOf(volume), { recursive: true });
    }
    const { entrypoint = [], command = [], volumes } = certs as Service;
    // Only root may give files away, and the folders of the volumes are not inside each other here.
    const script = command
      .join()
      .replace("-o 1000 ", "")
      .replace("/certs/$$id", "/certs/$$id-certs");
    const places = [...volumes, "../volumes:/certs"];
    const words = [
      ...entrypoint,
      here(script, "certs", { ...(certs as Service), volumes: places }),
    ];
    const env = { ...process.env, ...environmentOf("certs", certs as Service), PATH };
    await run(words[0] as string, words.slice(1), { env: { ...env, NODE_V8_COVERAGE: undefined } });
    // The two commands at the top of the file. The first waits until all are healthy.
    const founders = await up({ QUORATE_CREATE: "true" });
    await until(() => founders.every((it) => / (?:leads|follows) /.test(it.said.join("\n"))));
    await Promise.all(founders.map((it) => it.end("SIGTERM")));
    await up({});
  });

  /** Starts the servers, with the variables of the shell in which Compose runs. */
  async function up(given: Readonly<Record<string, string>>): Promise<ServerProcess[]> {
    const started = Object.entries(servers).map(([id, service]) => {
      const variables = Object.entries(environmentOf(id, service, given));
      const prefix = ["env", ...variables.map(([name, value]) => `${name}=${value}`)];
      return new ServerProcess([...prefix, ...serve([])]);
    });
    running.push(...started);
    for (const server of started) expect(await server.begun, server.said.join("\n")).toBe("serves");
    return started;
  }

  it("found no cluster unless they are told to", () => {
    for (const [id, service] of Object.entries(servers))
      expect(environmentOf(id, service)).toMatchObject({ QUORATE_CREATE: "false" });
  });

  it("have their own keys, and not those of others or of the authority", () => {
    for (const [id, { volumes }] of Object.entries(servers)) {
      const files = volumes.flatMap((volume) => readdirSync(folderOf(volume.split(":")[0] ?? "")));
      expect(files.filter((name) => name.endsWith(".key"))).toEqual([`${id}.key`]);
    }
    expect(readdirSync(folderOf("authority"))).toContain("ca.key");
  });

  it("start again after a crash and a reboot", () => {
    const policies = Object.values(servers).map(({ restart }) => restart);
    expect(policies).toEqual(ids.map(() => "unless-stopped"));
  });

  it("elect a leader, and are healthy", async () => {
    const [id = "", service] = Object.entries(servers)[0] ?? [];
    await quorateIn(id, service as Service, "put", "a", "x", "--deadline", "60");
    const { stdout } = await quorateIn(id, service as Service, "status");
    expect(stdout.match(/\b(leader|follower) /g)).toHaveLength(3);
    const [, , ...check] = (service as Service).healthcheck.test;
    const words = check.map((word) => word.replace("8101", String(ports.get(id))));
    const env = { ...process.env, ...environmentOf(id, service as Service) };
    await run(process.execPath, words, { env });
    const wrong = words.map((word) => word.replace("/health", "/nothing"));
    await expect(run(process.execPath, wrong, { env })).rejects.toMatchObject({ code: 1 });
  });

  it("print every metric that the dashboard and the alerts ask for", async () => {
    const ca = readFileSync(join(folderOf("n1-certs"), "ca.pem"));
    const headers = { authorization: `Bearer ${TOKEN}` };
    // Of all servers: only a leader knows how far the others are.
    const pages = [...ports.values()].map(async (port) => {
      const sent = get(`https://127.0.0.1:${port}/metrics`, { ca, headers });
      const [response] = await once(sent, "response");
      return await text(response);
    });
    const printed: readonly string[] = (await Promise.all(pages)).join("").match(/^\w+/gm) ?? [];
    const unknownIn = (query: string): readonly string[] =>
      query.match(/\b(?:quorate|process)_\w+/g)?.filter((name) => !printed.includes(name)) ?? [];
    const queries = [
      ...JSON.parse(read("grafana.json")).panels.flatMap((panel: { targets: { expr: string }[] }) =>
        panel.targets.map(({ expr }) => expr),
      ),
      ...parse(read("alerts.yaml")).groups[0].rules.map(({ expr }: { expr: string }) => expr),
    ];
    expect(queries.length).toBeGreaterThan(15);
    expect(queries.flatMap(unknownIn)).toEqual([]);
    expect(unknownIn("rate(quorate_nothing[5m])")).toEqual(["quorate_nothing"]);
  });
});

it("the systemd unit founds a cluster only with its variable, and ends when it is told to", async () => {
  const unit = read("quorate.service");
  const path = join(ROOT, "deploy/quorate.service");
  const verdict = spawnSync("systemd-analyze", ["verify", path], { encoding: "utf8" });
  if (verdict.error === undefined) expect(verdict.stderr).toBe("");
  const port = await freePort();
  const members = `n1=127.0.0.1:${port + 1000}@http://127.0.0.1:${port}`;
  const settings = { id: "n1", members, insecure: true, dataDir: join(folder, "unit") };
  const config = join(folder, "server.json");
  writeFileSync(config, JSON.stringify(settings));
  const start = /^ExecStart=(.*)$/m.exec(unit)?.[1] ?? "";
  const words = start.replace("/etc/quorate/server.json", config).split(" ");
  const startWith = (...variables: string[]): ServerProcess => {
    const server = new ServerProcess(["env", `PATH=${PATH}`, ...variables, ...words]);
    running.push(server);
    return server;
  };
  // The unit does not start it again after this exit code.
  expect(await startWith().begun).toEqual({ code: 4, signal: null });
  for (const variables of [unit.match(/(?<= set-environment )\S+/g) ?? [], []]) {
    const server = startWith(...variables);
    expect(await server.begun, server.said.join("\n")).toBe("serves");
    expect(await server.end("SIGTERM")).toEqual({ code: 0, signal: null });
  }
});

it("the systemd unit starts a server again after an early reload, or a busy port", async () => {
  const listed = (key: string) =>
    new RegExp(`^${key}=(.*)$`, "m").exec(read("quorate.service"))?.[1]?.split(" ");
  expect(listed("RestartForceExitStatus")).toContain("SIGHUP");
  const port = await freePort();
  await using busy = createServer().listen(port, "127.0.0.1");
  await once(busy, "listening");
  const members = `n1=127.0.0.1:${port + 1000}@http://127.0.0.1:${port}`;
  const place = ["--id", "n1", "--data-dir", join(folder, "busy"), "--members", members];
  const { code, stdout, stderr } = await quorateProcess(["serve", ...place, "--insecure"]);
  expect(stdout + stderr).toContain("EADDRINUSE");
  expect(["0", ...(listed("RestartPreventExitStatus") ?? [])]).not.toContain(`${code}`);
});

it("the manual's full server gives Prometheus every metric that the alerts ask for", async () => {
  const port = await freePort();
  const peer = `127.0.0.1:${port + 1000}`;
  await quorateProcess([
    "certs",
    join(folder, "certs"),
    "--cluster=books",
    `--members=n1=${peer}@https://localhost:8101`,
  ]);
  const blocks = blocksOf(readFileSync(join(ROOT, "docs/operating.md"), "utf8"));
  const program = (blocks.find((it) => it.text.includes("metrics()"))?.text ?? "")
    .replace(/members: \{.*\}/, `members: { n1: "${peer}" }`)
    .replace("0.0.0.0:9101", peer)
    .replace("listen(9100", `listen(${port}`)
    .replace("/var/lib", folder)
    .replace("certs/", `${folder}/certs/`)
    .replace("quorate/shell", join(ROOT, "shell/index.ts"));
  writeFileSync(join(folder, "embedded.mts"), program);
  const server = new ServerProcess([process.execPath, join(folder, "embedded.mts"), "--create"]);
  running.push(server);
  const scrape = () => fetch(`http://127.0.0.1:${port}/metrics`);
  await until(() => scrape().catch(() => !server.isRunning));
  expect(server.isRunning, server.said.join("\n")).toBe(true);
  const response = await scrape();
  expect(response.headers.get("content-type")).toBe("text/plain; version=0.0.4");
  const printed = new Set((await response.text()).match(/^\w+/gm));
  const asked = new Set(read("alerts.yaml").match(/quorate_\w+/g));
  // It has no peers, and only the key-value service has a limit on its data.
  expect([...asked].filter((it) => !printed.has(it))).toEqual([
    "quorate_peer_lag_entries",
    "quorate_data_bytes",
    "quorate_data_limit_bytes",
  ]);
});

it.each(["ci", "nightly"])("the workflow %s has the history of the pinned releases", (name) => {
  const { jobs } = parse(read(`../.github/workflows/${name}.yml`));
  for (const { steps } of Object.values<{ steps: unknown[] }>(jobs))
    expect(steps[0]).toMatchObject({ with: { "fetch-depth": 0 } });
});
