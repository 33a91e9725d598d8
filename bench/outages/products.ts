/** What `outages.ts` compares: how to start a server, and how to call it. */
import { join } from "node:path";
import { buildSync } from "esbuild";
import { ETCD_STATUS, type EtcdStatus } from "../shell/etcd.ts";
import { ask, type Template, VALUE } from "../shell/system.ts";

/** The minimum election timeout of all servers, in milliseconds. */
export const T = 1000;
const HEARTBEAT = T / 10;

export const CALLS = ["write", "batch", "read"] as const;
export type Call = (typeof CALLS)[number];

/** The keys of a batch; the other calls use the first. Four digits are also base64, for etcd. */
export const KEYS = Array.from({ length: 64 }, (_, at) => `${1000 + at}`);
export const KEY = KEYS[0] as string;

export interface Place {
  readonly id: string;
  readonly directory: string;
  readonly url: string;
  /** Where it listens for peers, and where they dial it: `host:port`. */
  readonly listen: string;
  readonly peer: string;
}

export interface Product {
  readonly name: string;
  readonly command: (own: Place, all: readonly Place[]) => readonly string[];
  readonly calls: Readonly<Record<Call, Template>>;
  /** The term in which the server leads; null if it does not. */
  readonly leadsIn: (url: string) => Promise<number | null>;
  /** The file of `quorate/client`, if that can call it. */
  readonly client?: string;
}

function flagsOf(flags: Readonly<Record<string, string | number>>): readonly string[] {
  return Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
}

function post(path: string, body: object): Template {
  return { method: "POST", path, body: JSON.stringify(body) };
}

const OURS: Pick<Product, "calls" | "leadsIn"> = {
  calls: {
    write: { method: "PUT", path: `/v1/kv/${KEY}`, body: JSON.stringify({ value: VALUE }) },
    batch: post("/v1/batch", { commands: KEYS.map((key) => ({ op: "put", key, value: VALUE })) }),
    read: { method: "GET", path: `/v1/kv/${KEY}`, body: "" },
  },
  async leadsIn(url) {
    const answer = await ask(url, { method: "GET", path: "/v1/status", body: "" });
    const { role, term } = Object(answer?.body);
    return role === "leader" ? term : null;
  },
};

/** `root` is a built checkout. */
export function service(root: string): Product {
  const command: Product["command"] = (own, all) => {
    const flags = flagsOf({
      id: own.id,
      "data-dir": own.directory,
      members: all.map(({ id, peer, url }) => `${id}=${peer}@${url}`).join(),
      "peer-listen": own.listen,
      "election-timeout": T,
      heartbeat: HEARTBEAT,
    });
    const serve = [process.execPath, join(root, "dist/cli/main.js"), "serve", "--insecure"];
    // As a variable, so that a checkout without the flag starts too.
    return ["env", "QUORATE_CREATE=true", ...serve, ...flags];
  };
  return { ...OURS, name: "service", command, client: join(root, "dist/service/client/index.js") };
}

const shellOf = (root: string): string => join(root, "dist/shell/index.js");

export function embedded(root: string): Product {
  return embedding("embedded", () => shellOf(root));
}

/** As a program has the library that esbuild has bundled. */
export function bundled(root: string): Product {
  const outfile = join(root, "node_modules/.cache/bundled-shell.mjs");
  let isBuilt = false;
  return embedding("bundled", () => {
    const contents = `export { startServer } from ${JSON.stringify(shellOf(root))};`;
    const options = { bundle: true, platform: "node", format: "esm" } as const;
    if (!isBuilt) buildSync({ ...options, stdin: { contents, resolveDir: root }, outfile });
    isBuilt = true;
    return outfile;
  });
}

/** `library` gives the file that exports `startServer`. */
function embedding(name: string, library: () => string): Product {
  const command: Product["command"] = (own, all) => {
    const options = {
      id: own.id,
      cluster: "bench",
      dataDir: own.directory,
      members: Object.fromEntries(all.map(({ id, peer }) => [id, peer])),
      listen: own.listen,
      timing: { electionTimeout: T, heartbeatInterval: HEARTBEAT },
    };
    const program = join(import.meta.dirname, "embedded-server.ts");
    return [process.execPath, program, library(), new URL(own.url).port, JSON.stringify(options)];
  };
  return { ...OURS, name, command };
}

const value = btoa(VALUE);

export const etcd: Product = {
  name: "etcd",
  command: (own, all) => [
    "etcd",
    ...flagsOf({
      name: own.id,
      "data-dir": own.directory,
      "listen-client-urls": own.url,
      "advertise-client-urls": own.url,
      "listen-peer-urls": `http://${own.listen}`,
      "initial-advertise-peer-urls": `http://${own.peer}`,
      "initial-cluster": all.map(({ id, peer }) => `${id}=http://${peer}`).join(),
      "election-timeout": T,
      "heartbeat-interval": HEARTBEAT,
      "log-level": "error",
      logger: "zap",
    }),
  ],
  calls: {
    write: post("/v3/kv/put", { key: KEY, value }),
    batch: post("/v3/kv/txn", { success: KEYS.map((key) => ({ requestPut: { key, value } })) }),
    read: post("/v3/kv/range", { key: KEY }),
  },
  async leadsIn(url) {
    const { header, leader, raftTerm }: EtcdStatus = Object((await ask(url, ETCD_STATUS))?.body);
    return leader !== undefined && leader === header?.member_id ? Number(raftTerm) : null;
  },
};
