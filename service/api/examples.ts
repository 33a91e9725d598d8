/** An example of each operation, for display. A test runs them in this order, with curl. */
import { VERSION } from "../../shell/version.ts";
import type { Operation, operations } from "./operations.ts";

export interface Example {
  /** The path with its parameters and query. */
  readonly path: string;
  readonly body?: object;
  readonly header?: string;
  /** JSON, or lines of a text. `...` stands for what is left out. */
  readonly answer: unknown;
}

type Groups = typeof operations;

export const EXAMPLE_URL = "http://127.0.0.1:8101";

/** Where others reach that server. */
export const EXAMPLE_PEER = "127.0.0.1:9101";

const n4 = { id: "n4", peer: "10.0.0.4:9101", client: "http://10.0.0.4:8101" };
const done = { done: true };

export const examples = {
  keys: {
    put: {
      path: "/v1/kv/greeting",
      body: { value: "hello" },
      answer: { revision: 1, previous: 0 },
    },
    get: {
      path: "/v1/kv/greeting",
      answer: { key: "greeting", value: "hello", revision: 1 },
    },
    increment: {
      path: "/v1/kv/visits/increment",
      body: { by: 1 },
      answer: { value: 1, revision: 2, previous: 0 },
    },
    list: {
      path: "/v1/kv?prefix=v&limit=10",
      answer: { items: [{ key: "visits", value: "1", revision: 2 }], next: null },
    },
    openSession: { path: "/v1/sessions", answer: { client: 1 } },
    delete: {
      path: "/v1/kv/greeting",
      header: "Idempotency-Key: 1.1",
      answer: { revision: 0, previous: 1 },
    },
    batch: {
      path: "/v1/batch",
      body: {
        commands: [
          { op: "increment", key: "visits", by: 1, idempotencyKey: "1.2" },
          { op: "delete", key: "greeting" },
        ],
      },
      answer: {
        results: [
          { status: 200, value: 2, revision: 4, previous: 2 },
          { status: 200, revision: 0, previous: 0 },
        ],
      },
    },
  },
  cluster: {
    status: {
      path: "/v1/status",
      answer: {
        id: "n1",
        role: "leader",
        term: 1,
        commitIndex: 120,
        appliedIndex: 120,
        lastIndex: 120,
        snapshotIndex: 0,
        removedAt: null,
        configuration: { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] },
        peers: [
          { id: "n2", matchIndex: 119, mode: "replicate" },
          { id: "n3", matchIndex: 120, mode: "replicate" },
        ],
        version: VERSION,
        leader: { id: "n1", url: EXAMPLE_URL },
        disk: { log: 28848, snapshots: 0 },
        data: { bytes: 119, maxBytes: 200_000_000 },
      },
    },
    overview: {
      path: "/v1/cluster",
      answer: {
        servers: [
          { id: "n1", url: EXAMPLE_URL, status: "..." },
          { id: "n2", url: null, status: null },
          { id: "n3", url: null, status: null },
        ],
        events: "...",
      },
    },
    events: {
      path: "/v1/events",
      answer: {
        events: [
          {
            time: "2026-01-31T09:00:00.000Z",
            level: "info",
            server: "n1",
            event: "leader",
            message: "n1 leads term 1",
          },
        ],
      },
    },
    addMember: { path: "/v1/members", body: n4, answer: done },
    members: {
      path: "/v1/members",
      answer: {
        voters: ["n1", "n2", "n3"],
        learners: ["n4"],
        outgoingVoters: [],
        addresses: [{ id: "n1", peer: EXAMPLE_PEER, client: EXAMPLE_URL }, n4],
      },
    },
    promoteMember: { path: "/v1/members/n4/promote", answer: done },
    removeMember: { path: "/v1/members/n4", answer: done },
    replaceMember: { path: "/v1/members/n2/replace", body: { ...n4, id: "n5" }, answer: done },
    transfer: { path: "/v1/transfer", body: { to: "n3" }, answer: { leader: "n3" } },
    snapshot: { path: "/v1/snapshot", answer: { lastIndex: 120, lastTerm: 1 } },
    backup: { path: "/v1/backup", answer: '{"format":"quorate backup 1",...}\n{"revision":4,...}' },
  },
  system: {
    page: { path: "/", answer: "<!doctype html>..." },
    health: { path: "/health", answer: done },
    ready: { path: "/ready", answer: done },
    version: { path: "/version", answer: { version: VERSION, protocol: 1 } },
    metrics: { path: "/metrics", answer: 'quorate_role{role="leader"} 1\n...' },
    openapi: {
      path: "/openapi.json",
      answer: { openapi: "3.1.0", info: "...", tags: "...", paths: "...", components: "..." },
    },
    docs: { path: "/docs", answer: "<!doctype html>..." },
  },
} as const satisfies { readonly [G in keyof Groups]: Record<keyof Groups[G], Example> };

export function curlOf({ method }: Operation, { path, body, header }: Example): string {
  const url = `${EXAMPLE_URL}${path}`;
  const isImplied = method === "GET" || (method === "POST" && body !== undefined);
  return [
    "curl",
    ...(isImplied ? [] : [`-X ${method}`]),
    /[?&]/.test(url) ? `'${url}'` : url,
    ...(header === undefined ? [] : [`-H '${header}'`]),
    ...(body === undefined ? [] : [`--json '${JSON.stringify(body)}'`]),
  ].join(" ");
}
