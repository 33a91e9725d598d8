/**
 * The operations of the HTTP API, version 1: one table. The server dispatches by it, the client
 * makes its requests from it, and `document.ts` describes it to others. It imports no server.
 */
import * as Schema from "effect/Schema";
import { Int, String as Text } from "effect/Schema";

/** What a token allows. `write` includes `read`, and `admin` includes both. */
export type Role = "read" | "write" | "admin";

/** The leader's URL, on the answer to a request that another server forwarded to it. */
export const LEADER_HEADER = "quorate-leader";

type Fields = Schema.Struct<Schema.Struct.Fields>;

export interface Operation {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** Its parts are literal, or parameters such as `:key`. */
  readonly path: `/${string}`;
  /** The role that a token must have; null if no token is needed. */
  readonly role: Role | null;
  /** What it does, for people; in Markdown, of which only `code` is used. */
  readonly about: string;
  readonly query?: Fields;
  /** The JSON object that a request brings. */
  readonly body?: Fields;
  /** Takes the header `Idempotency-Key: CLIENT.SEQUENCE`: sent twice, it takes effect once. */
  readonly inSession?: true;
  /** Only the leader can do it, so other servers forward it. */
  readonly byLeader?: true;
  /** The JSON of a success, or the content type of a success that is text. */
  readonly answer: Schema.Decoder<unknown> | `text/${string}`;
}

type Parameter<Path extends string> = Path extends `${string}:${infer Name}/${infer Rest}`
  ? Name | Parameter<`/${Rest}`>
  : Path extends `${string}:${infer Name}`
    ? Name
    : never;

/** The parameters in the path of an operation, decoded. */
export type Parameters<O extends Operation> = Readonly<Record<Parameter<O["path"]>, string>>;

/** What an operation answers with. Long text comes in parts, made as the client takes them. */
export type AnswerTo<O extends Operation> =
  O["answer"] extends Schema.Decoder<infer A> ? A : string | Iterable<string>;

const Names = Schema.Array(Text);
const optional = Schema.optionalKey;

const Leader = Schema.NullOr(Schema.Struct({ id: Text, url: Schema.NullOr(Text) }));

/** A failure, as RFC 9457 has it. `code` is stable: see `PROBLEMS`. */
export const ProblemDetails = Schema.Struct({
  type: Text,
  status: Int,
  title: Text,
  detail: Text,
  code: Text,
  /** Only with the code `not-leader`. */
  leader: optional(Leader),
}).annotate({ identifier: "Problem" });

/** A key and its value. `revision` counts the changes of all keys up to this key's last. */
const KeyValue = Schema.Struct({ key: Text, value: Text, revision: Int }).annotate({
  identifier: "KeyValue",
});

/** The key's revision after the change and before it; 0 if the key was or is absent. */
const change = { revision: Int, previous: Int };
const Written = Schema.Struct(change).annotate({ identifier: "Written" });

/** The most commands in one batch. */
export const MAX_BATCH = 256;

const ofBatch = { key: Text, idempotencyKey: optional(Text) };
const expectation = { expected: optional(Schema.NullOr(Text)), expectedRevision: optional(Int) };

const BatchCommand = Schema.Union([
  Schema.Struct({ op: Schema.Literal("put"), ...ofBatch, value: Text, ...expectation }),
  Schema.Struct({ op: Schema.Literal("delete"), ...ofBatch }),
  Schema.Struct({ op: Schema.Literal("increment"), ...ofBatch, by: Int }),
]).annotate({ identifier: "BatchCommand" });

const BatchResult = Schema.Union([
  Schema.Struct({ status: Schema.Literal(200), value: optional(Int), ...change }),
  ProblemDetails,
]).annotate({ identifier: "BatchResult" });

/** Where a server is: `peer` is `host:port` for servers, `client` is a URL. */
const Member = Schema.Struct({ id: Text, peer: Text, client: Text }).annotate({
  identifier: "Member",
});

const configuration = { voters: Names, outgoingVoters: Names, learners: Names };

/** A server at one moment: see `Status` of the server. */
const Status = Schema.Struct({
  id: Text,
  /** The release that it runs. */
  version: Text,
  role: Schema.Literals(["follower", "pre-candidate", "candidate", "leader", "stopped"]),
  term: Int,
  leader: Leader,
  commitIndex: Int,
  appliedIndex: Int,
  lastIndex: Int,
  snapshotIndex: Int,
  /** Bytes of the files of the log and of snapshots; absent if the server cannot tell. */
  disk: optional(Schema.Struct({ log: Int, snapshots: Int })),
  /** The size of its keys and values, and their limit. A server of 0.10.0 may have none. */
  data: optional(Schema.Struct({ bytes: Int, maxBytes: Int })),
  configuration: Schema.Struct(configuration),
  /**
   * The server is no member any more since this entry; null if it is, or does not know.
   */
  removedAt: Schema.NullOr(Int),
  /** The id that its cluster got at its bootstrap, restore or upgrade; absent if it has none. */
  clusterId: optional(Text),
  /** Why the server does not participate although it runs; absent if it does. */
  trouble: optional(Text),
  /** What is wrong and needs an operator, although the server serves; absent if nothing is. */
  alarms: optional(Schema.Array(Text)),
  /** The protections that the server lacks; absent if it has all. */
  protectionsOff: optional(
    Schema.Array(Schema.Struct({ protection: Text, cause: Text, risk: Text })),
  ),
  /** The server is new, and participates once these have welcomed it; absent if it does. */
  awaits: optional(Names),
  /** When the first of its certificates expires; absent if it has none. */
  certificateExpires: optional(Text),
  peers: Schema.Array(
    Schema.Struct({
      id: Text,
      matchIndex: Int,
      mode: Schema.Literals(["probe", "replicate", "snapshot"]),
      silentMs: Schema.optionalKey(Int),
      appliedIndex: Schema.optionalKey(Int),
      hasDiverged: Schema.optionalKey(Schema.Literal(true)),
    }),
  ),
}).annotate({ identifier: "Status" });

/** An event of a server's log. */
const Event = Schema.Struct({
  time: Text,
  level: Schema.Literals(["info", "warn", "error"]),
  server: Text,
  event: Text,
  message: Text,
}).annotate({ identifier: "Event" });

const Done = Schema.Struct({ done: Schema.Literal(true) }).annotate({ identifier: "Done" });

/** Changes members although servers that must agree are silent: see `MembersWanted`. */
const force = Schema.Struct({ force: optional(Schema.Literals(["true", "false"])) });

const consistency = optional(Schema.Literals(["linearizable", "lease", "stale"]));

const keys = {
  get: {
    method: "GET",
    path: "/v1/kv/:key",
    role: "read",
    about: "Reads a key. `lease` needs servers that run with leases; `stale` may be old.",
    query: Schema.Struct({ consistency }),
    answer: KeyValue,
  },
  put: {
    method: "PUT",
    path: "/v1/kv/:key",
    role: "write",
    byLeader: true,
    about:
      "Writes a key. With `expected` (null: absent) or `expectedRevision`, only if the key is " +
      "so: otherwise `conflict`.",
    inSession: true,
    body: Schema.Struct({ value: Text, ...expectation }),
    answer: Written,
  },
  delete: {
    method: "DELETE",
    path: "/v1/kv/:key",
    role: "write",
    byLeader: true,
    about: "Deletes a key. It succeeds if the key is absent, too.",
    inSession: true,
    answer: Written,
  },
  increment: {
    method: "POST",
    path: "/v1/kv/:key/increment",
    role: "write",
    byLeader: true,
    about: "Adds to a whole number. An absent key counts as 0.",
    inSession: true,
    body: Schema.Struct({ by: Int }),
    answer: Schema.Struct({ value: Int, ...change }).annotate({ identifier: "Incremented" }),
  },
  batch: {
    method: "POST",
    path: "/v1/batch",
    role: "write",
    byLeader: true,
    about:
      `Up to ${MAX_BATCH} independent writes. It is no transaction: each has its own ` +
      "`idempotencyKey`, and its own result at the same place of `results`, which is the answer " +
      "or the problem that it would have got alone.",
    body: Schema.Struct({ commands: Schema.Array(BatchCommand) }),
    answer: Schema.Struct({ results: Schema.Array(BatchResult) }),
  },
  list: {
    method: "GET",
    path: "/v1/kv",
    role: "read",
    about:
      "Lists keys in the order of UTF-16 code units: `limit` at most, 1 to 1,000, 100 by " +
      "default. `next` is the `after` of the next page, null on the last.",
    query: Schema.Struct({
      prefix: optional(Text),
      after: optional(Text),
      limit: optional(Int),
      consistency,
    }),
    answer: Schema.Struct({
      items: Schema.Array(KeyValue),
      next: Schema.NullOr(Text),
    }).annotate({ identifier: "KeyList" }),
  },
  openSession: {
    method: "POST",
    path: "/v1/sessions",
    role: "write",
    byLeader: true,
    about: "Opens a session, for commands that take effect once.",
    answer: Schema.Struct({ client: Int }),
  },
} as const satisfies Readonly<Record<string, Operation>>;

/** No server waits longer for a learner, whatever the client prefers. */
export const LONGEST_WAIT_MS = 54_000;

const cluster = {
  status: {
    method: "GET",
    path: "/v1/status",
    role: "read",
    about: "The state of this server. `disk` and `data` are in bytes.",
    answer: Status,
  },
  overview: {
    method: "GET",
    path: "/v1/cluster",
    role: "read",
    about: "The state of every member, null if it does not answer, and what happened lately.",
    answer: Schema.Struct({
      servers: Schema.Array(
        Schema.Struct({ id: Text, url: Schema.NullOr(Text), status: Schema.NullOr(Status) }),
      ),
      events: Schema.Array(Event),
    }),
  },
  events: {
    method: "GET",
    path: "/v1/events",
    role: "read",
    about: "What happened at this server lately, the latest last.",
    answer: Schema.Struct({ events: Schema.Array(Event) }),
  },
  members: {
    method: "GET",
    path: "/v1/members",
    role: "read",
    about:
      "The members of the cluster and their addresses, as far as this server knows. " +
      "`isStale` says that it does not serve under a leader. " +
      "The lost directories of `returning` still have votes.",
    answer: Schema.Struct({
      ...configuration,
      addresses: Schema.Array(Member),
      returning: optional(Names),
      isStale: optional(Schema.Boolean),
    }).annotate({ identifier: "Members" }),
  },
  addMember: {
    method: "POST",
    path: "/v1/members",
    role: "admin",
    byLeader: true,
    about:
      "Adds a learner: it is sent the log and does not vote. As for each change of the members, " +
      "the voters that must agree must have answered lately, or it is `silent`. " +
      "`force=true` does without: if they never answer again, the cluster stands still for ever.",
    query: force,
    body: Member,
    answer: Done,
  },
  promoteMember: {
    method: "POST",
    path: "/v1/members/:id/promote",
    role: "admin",
    byLeader: true,
    about:
      "Makes a learner a voter, if it has the log or `force=true`. With `Prefer: wait=SECONDS` " +
      "it waits for the learner, a minute at most.",
    query: force,
    answer: Done,
  },
  removeMember: {
    method: "DELETE",
    path: "/v1/members/:id",
    role: "admin",
    byLeader: true,
    about: "Removes a voter or learner.",
    query: force,
    answer: Done,
  },
  replaceMember: {
    method: "POST",
    path: "/v1/members/:id/replace",
    role: "admin",
    byLeader: true,
    about:
      "Adds a server, which takes the place of a voter once it has the log. It waits a minute " +
      "at most, or as long as `Prefer: wait=SECONDS` says. With the same name, it brings back " +
      "a member that runs on an empty directory.",
    query: force,
    body: Member,
    answer: Done,
  },
  transfer: {
    method: "POST",
    path: "/v1/transfer",
    role: "admin",
    byLeader: true,
    about: "Hands leadership over, by default to the most up-to-date voter.",
    body: Schema.Struct({ to: optional(Text) }),
    answer: Schema.Struct({ leader: Text }),
  },
  snapshot: {
    method: "POST",
    path: "/v1/snapshot",
    role: "admin",
    about: "Stores a snapshot now and compacts the log.",
    answer: Schema.Struct({ lastIndex: Int, lastTerm: Int }).annotate({ identifier: "Snapshot" }),
  },
  backup: {
    method: "GET",
    path: "/v1/backup",
    role: "admin",
    about: "A line of JSON that says what the backup is of, then a snapshot of the keys.",
    answer: "text/plain",
  },
} as const satisfies Readonly<Record<string, Operation>>;

const system = {
  page: {
    method: "GET",
    path: "/",
    role: null,
    about: "The cluster as a page. It asks for a token if one is needed.",
    answer: "text/html; charset=utf-8",
  },
  health: {
    method: "GET",
    path: "/health",
    role: null,
    about: "Fails if this server has failed, refuses to serve, or was removed from the cluster.",
    answer: Done,
  },
  ready: {
    method: "GET",
    path: "/ready",
    role: null,
    about:
      "Succeeds if this server is a member, and has every entry that was committed when it asked " +
      "its leader just now.",
    answer: Done,
  },
  version: {
    method: "GET",
    path: "/version",
    role: null,
    about:
      "The release of this server, and the version of the protocol that it speaks with others.",
    answer: Schema.Struct({ version: Text, protocol: Int }),
  },
  metrics: {
    method: "GET",
    path: "/metrics",
    role: "read",
    about: "Metrics in the text format of Prometheus.",
    answer: "text/plain; version=0.0.4; charset=utf-8",
  },
  openapi: {
    method: "GET",
    path: "/openapi.json",
    role: null,
    about: "This document.",
    answer: Schema.Unknown,
  },
  docs: {
    method: "GET",
    path: "/docs",
    role: null,
    about: "This document as a page.",
    answer: "text/html; charset=utf-8",
  },
} as const satisfies Readonly<Record<string, Operation>>;

export const operations = { keys, cluster, system } as const;
