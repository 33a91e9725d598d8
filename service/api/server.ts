/**
 * The HTTP API of a server. It runs on Node's own HTTP server, because that is most of what a read
 * or write of a key costs.
 */

import type { Server as HttpServer } from "node:http";
import { createServer as createTlsServer, Server as TlsServer } from "node:https";
import { Server as TcpServer } from "node:net";
import { createSecureContext } from "node:tls";
import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import type * as Scope from "effect/Scope";
import type { Membership } from "../../shell/api/effect-server.ts";
import type { Stopped } from "../../shell/base/errors.ts";
import { socketFields } from "../../shell/base/errors.ts";
import type { PeerRequests } from "../../shell/interfaces/link.ts";
import { validatePem, validateReplacement } from "../../shell/transport/certificates.ts";
import { isLoopback } from "../../shell/transport/options.ts";
import { holdPort, listen } from "../../shell/transport/transport.ts";
import { keyValueLimits } from "../machines/key-value-command.ts";
import { makeIsAllowedHost } from "./allowed-hosts.ts";
import { type Authorize, makeAuthorize, type Token } from "./auth.ts";
import { ClientQuota } from "./client-quota.ts";
import { Connections } from "./connections.ts";
import { type Dispatch, makeDispatch } from "./dispatch.ts";
import { answerForwarded } from "./forwarding.ts";
import type { ApiContext, KeyValueServer } from "./handler.ts";
import { LargeWrites } from "./large-writes.ts";
import { HttpMetrics } from "./metrics.ts";
import { makeRateLimit, type RateLimit } from "./rate-limit.ts";
import { named } from "./router.ts";
import { makeUpToDate } from "./system-handlers.ts";

// An import would read each export, and `WebSocket` loads all of undici: a tenth of the start.
const { createServer } = process.getBuiltinModule("node:http");

export interface ApiLimits {
  /** Bytes of a request's body; 1 MiB. */
  readonly maxBodyBytes: number;
  /**
   * How many requests on keys may wait for an answer; 2,000, and half of them from one address.
   * More are refused as `overloaded`.
   */
  readonly maxConcurrent: number;
  /**
   * How many connections there may be; 4,000, or half of the files that the process may open. For a
   * new one, the address with the most connections loses the one that it used least recently.
   */
  readonly maxConnections: number;
  /**
   * Milliseconds until a request times out, and until an answer is aborted because the client reads
   * nothing; 10,000.
   */
  readonly timeout: number;
  /** The rate limit for each token, or for each address without a token; null for none. */
  readonly rate: RateLimit | null;
}

/** The defaults of `ApiLimits`. */
export const apiLimits: ApiLimits = {
  maxBodyBytes: 1 << 20,
  maxConcurrent: 2000,
  maxConnections: 4000,
  timeout: 10_000,
  rate: null,
};

/** The certificate for clients and its key, as PEM texts. */
export interface ApiTls {
  readonly cert: string;
  readonly key: string;
}

export interface ApiOptions {
  readonly server: KeyValueServer & Membership;
  /** The cluster's name, for backups; `quorate`. */
  readonly cluster?: string;
  /** Port 0 takes any free port. */
  readonly listen: { readonly host: string; readonly port: number };
  /** Without it, plain HTTP. */
  readonly tls?: ApiTls;
  /** Without tokens everybody may do everything, so only loopback addresses are allowed. */
  readonly tokens?: readonly Token[];
  /** Allows other addresses without tokens. */
  readonly allowOpen?: boolean;
  /** Allows tokens without `tls` beyond loopback, because a proxy encrypts the traffic. */
  readonly proxyEncrypts?: boolean;
  /**
   * Names that clients may call this server by if there are no tokens, beside its own addresses and
   * those of loopback.
   */
  readonly allowedHosts?: readonly string[];
  readonly limits?: Partial<ApiLimits>;
  /** At most the limits of the state machine. That of `runService` has the default limits. */
  readonly keyValueLimits?: ApiContext["keyValueLimits"];
  /** Addresses of servers that are not in the cluster's address book, or not yet. */
  readonly knownAddresses?: ApiContext["knownAddresses"];
  /** The recent log events of this server. */
  readonly events?: ApiContext["events"];
  /** Asks other servers. Without it, only the leader takes writes. */
  readonly peers?: Pick<PeerRequests, "ask" | "serve">;
  /** Whether the kernel was configured with leaseReads. */
  readonly leases?: boolean;
  /**
   * Milliseconds for which a request on keys waits for the next leader; 0. At the end, an idle
   * connection may bring a last request for so long, but at most for 250.
   */
  readonly handoverMs?: number;
  /** The disk space that the server's storage uses. */
  readonly disk?: ApiContext["disk"];
  /** When the first certificate of the server expires, in milliseconds. */
  readonly expiry?: ApiContext["expiry"];
}

type OwnOptions = Omit<ApiOptions, "server"> & Pick<ApiContext, "server" | "dataLimit">;

/** A running API. */
export interface ServedApi {
  readonly host: string;
  readonly port: number;
  /** `http://host:port` or `https://host:port`. */
  readonly url: string;
  /**
   * Checks a new certificate, and returns a function that puts it into use for new connections.
   * Fails if it cannot be used, and changes nothing.
   */
  readonly readyCertificate: (tls: ApiTls) => Effect.Effect<() => void, ApiError>;
  /** Accepts these tokens from now on, and no others. Throws RangeError if there are none. */
  readonly replaceTokens: (tokens: readonly Token[]) => void;
}

/** The API cannot start with these options. */
export class ApiError extends Schema.TaggedError<ApiError>()("ApiError", socketFields) {}

/** Any server can answer a client, so workers of `node:cluster` may share the port for clients. */
const SHARED = { exclusive: false };

const cannotListen = ({ message, code }: NodeJS.ErrnoException): ApiError =>
  new ApiError({ message, code: "cannot-start", systemCode: code });

/** Why the network could read tokens that are sent to this API; null if it could not. */
function exposureOf({ listen, tls, proxyEncrypts }: Omit<ApiOptions, "server">): string | null {
  if (tls !== undefined || proxyEncrypts === true || isLoopback(listen.host)) return null;
  const ask = "give tls, or proxyEncrypts if a proxy encrypts the traffic";
  return `${listen.host}: the network could read the tokens: ${ask}`;
}

const checkOptions = Effect.fnUntraced(function* (options: Omit<ApiOptions, "server">) {
  const { host } = options.listen;
  const tokens = options.tokens ?? [];
  if (tokens.length === 0 && !isLoopback(host) && options.allowOpen !== true) {
    const why = "without tokens everybody could do everything";
    return yield* new ApiError({ message: `${host}: ${why}: give tokens, or allow it` });
  }
  const exposure = tokens.length === 0 ? null : exposureOf(options);
  if (exposure !== null) return yield* new ApiError({ message: exposure });
  makeAuthorize(tokens);
  if (options.limits?.rate) makeRateLimit(options.limits.rate);
  yield* Effect.try({
    try: () => httpServer(options),
    catch: (error) => new ApiError({ message: `tls: ${(error as Error).message}` }),
  });
});

/** Fails and throws as `serveApi` would, but needs no server. It holds the port for the scope. */
export function checkApi(
  options: Omit<ApiOptions, "server">,
): Effect.Effect<void, ApiError, Scope.Scope> {
  return Effect.andThen(
    checkOptions(options),
    Effect.mapError(holdPort(options.listen, SHARED), cannotListen),
  );
}

/**
 * Serves the API until the scope closes. Fails if it cannot listen, or if others could use it
 * without tokens or read them. Throws RangeError for bad tokens and limits.
 */
export function serveApi(options: OwnOptions): Effect.Effect<ServedApi, ApiError, Scope.Scope> {
  return Effect.gen(function* () {
    const { host, port } = options.listen;
    const tokens = options.tokens ?? [];
    yield* checkOptions(options);
    const connections = new Connections({ ...apiLimits, ...options.limits }.maxConnections);
    let authorize = makeAuthorize(tokens);
    const dispatch = dispatchOf(options, connections, (...asked) => authorize(...asked));
    const http = yield* Effect.acquireRelease(
      Effect.sync(() =>
        httpServer(options)
          .on("connection", connections.accept)
          .on(options.tls === undefined ? "connection" : "secureConnection", connections.open)
          .on("clientError", connections.fail)
          .on("request", dispatch)
          .on("checkContinue", dispatch)
          .on("checkExpectation", dispatch),
      ),
      (it) => close(it, connections, Math.min(IDLE_MS, options.handoverMs ?? 0)),
    );
    const listening = listen(http, { host, port }, SHARED);
    const bound = yield* Effect.mapError(listening, cannotListen);
    const scheme = options.tls === undefined ? "http" : "https";
    const name = bound.family === "IPv6" ? `[${bound.address}]` : bound.address;
    return {
      host: bound.address,
      port: bound.port,
      url: `${scheme}://${name}:${bound.port}`,
      readyCertificate: (tls) => readyCertificate(http, tls),
      replaceTokens: (others) => {
        if (others.length === 0) throw new RangeError("tokens: expected at least one");
        const exposure = exposureOf(options);
        if (exposure !== null) throw new RangeError(exposure);
        authorize = makeAuthorize(others);
      },
    };
  });
}

function dispatchOf(options: OwnOptions, connections: Connections, authorize: Authorize): Dispatch {
  const { server } = options;
  const limits = { ...apiLimits, ...options.limits };
  let stopped: Stopped | undefined;
  server.failed.then((reason) => {
    stopped = reason;
  });
  const knownAddresses = options.knownAddresses ?? new Map();
  const advertised = function* (): Generator<string> {
    const { addresses } = server.stale();
    for (const { client } of [...addresses.values(), ...knownAddresses.values()]) yield client;
  };
  const context: ApiContext = {
    server,
    cluster: options.cluster ?? "quorate",
    keyValueLimits: options.keyValueLimits ?? keyValueLimits,
    dataLimit: options.dataLimit,
    knownAddresses,
    peers: options.peers ?? null,
    leases: options.leases ?? false,
    handoverMs: options.handoverMs ?? 0,
    disk: options.disk ?? (() => null),
    expiry: options.expiry ?? (() => null),
    http: new HttpMetrics(),
    events: options.events ?? (() => []),
    upToDate: makeUpToDate(server),
    // Later lines are a stack trace, which is for the log only.
    stopped: () => stopped?.message.split("\n", 1)[0] ?? null,
  };
  // With less than a follower admits, one of its clients could take the room of the others.
  const ofFollowers = new ClientQuota(Infinity, limits.maxConcurrent);
  options.peers?.serve(answerForwarded(context, named, ofFollowers));
  const hosts = [...(options.allowedHosts ?? []), options.listen.host];
  return makeDispatch({
    context,
    connections,
    authorize,
    // A page has no token, so names matter only without them.
    isAllowedHost: (options.tokens ?? []).length > 0 ? null : makeIsAllowedHost(hosts, advertised),
    takeToken: limits.rate === null ? null : makeRateLimit(limits.rate),
    waiting: new ClientQuota(limits.maxConcurrent),
    bytes: new ClientQuota(MAX_BYTES),
    largeWrites: new LargeWrites(),
    maxBodyBytes: limits.maxBodyBytes,
    timeout: limits.timeout,
  });
}

/** Bytes of large bodies and answers that may be in flight. */
const MAX_BYTES = 1 << 28;

/** Node's timeouts in milliseconds. They end connections of slow clients. */
const server = {
  requestTimeout: 30_000,
  headersTimeout: 10_000,
  keepAliveTimeout: 60_000,
  connectionsCheckingInterval: 1_000,
  // The dispatch checks it.
  requireHostHeader: false,
};

function httpServer({ tls }: Pick<ApiOptions, "tls">): HttpServer {
  if (tls === undefined) return createServer(server);
  const error = validatePem(tls);
  if (error !== null) throw new Error(`${error.part}: ${error.what}`);
  const handshakeTimeout = server.headersTimeout;
  return createTlsServer({ ...server, ...tls, handshakeTimeout });
}

function readyCertificate(
  http: HttpServer,
  { cert, key }: ApiTls,
): Effect.Effect<() => void, ApiError> {
  return Effect.try({
    try: () => {
      if (!(http instanceof TlsServer)) throw new Error("this API uses plain HTTP");
      const error = validateReplacement({ cert, key }, Date.now());
      if (error !== null) throw new Error(`${error.part}: ${error.what}`);
      createSecureContext({ cert, key });
      return () => http.setSecureContext({ cert, key });
    },
    catch: (error) => new ApiError({ message: `tls: ${(error as Error).message}` }),
  });
}

/** A connection that has been idle for so long is hardly about to carry a request. */
const IDLE_MS = 250;

/** Accepts no more connections, and drains the open ones for a second at most. */
function close(http: HttpServer, connections: Connections, idleMs: number): Effect.Effect<void> {
  return Effect.callback((resume) => {
    if (!http.listening) return resume(Effect.void);
    const idle = setTimeout(() => http.closeIdleConnections(), idleMs);
    const gracePeriod = setTimeout(() => connections.closeAll(), 1000);
    connections.drain();
    // `http.close` would at once cut the connections whose next request is on its way.
    TcpServer.prototype.close.call(http, () => {
      clearTimeout(idle);
      clearTimeout(gracePeriod);
      http.close();
      resume(Effect.void);
    });
  });
}
