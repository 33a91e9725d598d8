/** The options of an embedded server, in the general and the simple form. */
import type * as Layer from "effect/Layer";
import { kernelConfig, noConfiguration, type ServerId } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { JournalError, StorageError, TransportError } from "../base/errors.ts";
import { logFunctionOf, warningLogger } from "../base/log.ts";
import { defaultTiming } from "../base/timers.ts";
import type { Journal, Storage, Transport } from "../interfaces/handles.ts";
import type { ServerOptions } from "../server/server-options.ts";
import type { SnapshotPolicy } from "../snapshots/snapshot-policy.ts";
import { sqliteStorage } from "../storage/sqlite.ts";
import {
  defaultLimits,
  parseAddress,
  type TlsOptions,
  type TransportLimits,
  whyNotDial,
} from "../transport/options.ts";
import { tcpTransport } from "../transport/transport.ts";

/** A server, and the services that it needs. */
export interface StartOptions<S, R, M = StateMachine<S, R>> extends ServerOptions<S, R, M> {
  /** `sqliteStorage`, or in a test `memoryStorage`, which outlives the server for a restart. */
  readonly storage: Layer.Layer<Storage, StorageError> | Storage["Service"];
  /** `tcpTransport` for `sqliteStorage`, and that of a `LocalNetwork` for `memoryStorage`. */
  readonly transport: Layer.Layer<Transport, TransportError>;
  /** Records what the kernel does, for an audit. */
  readonly journal?: Layer.Layer<Journal, JournalError>;
}

/** A server that stores its data in a directory and speaks TCP. */
export interface SimpleOptions<M>
  extends Omit<ServerOptions<never, never>, "peers" | "stateMachine" | "onApplied" | "digest"> {
  /** As in `ServerOptions`. */
  readonly digest?:
    | ((state: M extends { readonly initial: infer S } ? S : never) => string | Iterable<string>)
    | false;
  /** This server's name, one of `members`. */
  readonly id: ServerId;
  /** The cluster's name. Servers and data of other clusters are refused. */
  readonly cluster: string;
  /**
   * Where the servers are: `{ n1: "10.0.0.1:9101" }`. All initial members need the same list. A
   * server that stays alone may have port 0, which takes any free port.
   */
  readonly members: Readonly<Record<ServerId, string>>;
  /** Where to listen, if the others know this server by another address: `0.0.0.0:9101`. */
  readonly listen?: string;
  /** Limits on the resources that peers can use. */
  readonly limits?: Partial<TransportLimits>;
  /**
   * The directory for the log and the snapshots. It is created if it does not exist. The server
   * resolves the path and its links once, at its start.
   */
  readonly dataDir: string;
  /** A state machine, or the parts of one with typed commands, or a machine of bytes. */
  readonly machine: M;
  /** The PEM texts `{ ca, cert, key }`. Without them, servers must be on loopback addresses. */
  readonly tls?: TlsOptions;
  /** If it has no data, the server waits until `addMember` or `replaceMember` brings it in. */
  readonly join?: boolean;
  /** Records what the kernel does, for an audit. */
  readonly journal?: Layer.Layer<Journal, JournalError>;
}

/** Validates the options for callers without types. Throws TypeError. */
export function checkSimple(options: unknown): void {
  const given = Object(options) as Readonly<Record<string, unknown>>;
  for (const name of ["id", "cluster", "dataDir"]) {
    const value = given[name];
    if (typeof value !== "string" || value === "") throw new TypeError(`${name}: expected a text`);
  }
  const { members, machine } = given;
  if (Object.prototype.toString.call(members) !== "[object Object]") {
    throw new TypeError('members: expected an object such as { n1: "10.0.0.1:9101" }');
  }
  if (typeof machine === "object" && machine !== null) return;
  throw new TypeError("machine: expected a state machine: { initial, apply }");
}

/** Converts to the general form. Throws RangeError if `id` has no valid address. */
export function generalOptions<S, R>(
  options: SimpleOptions<StateMachine<S, R>>,
): StartOptions<S, R> {
  const { id, cluster, members, dataDir, machine, tls = null, join = false, ...more } = options;
  const { listen: own, limits = {}, ...rest } = more;
  const advertised = listenAddressOf(members[id] ?? "");
  if (advertised === null) {
    throw new RangeError(`members: expected host:port for ${id}, this server`);
  }
  const listen = own === undefined ? advertised : listenAddressOf(String(own));
  if (listen === null) throw new RangeError("listen: expected host:port, such as 0.0.0.0:9101");
  warnOfBadAddresses(options);
  const insecure = tls === null && { insecure: "loopback" as const };
  const founding = { ...noConfiguration, voters: join ? [] : Object.keys(members) };
  return {
    ...rest,
    id,
    stateMachine: machine,
    peers: new Map(Object.entries(members)),
    storage: sqliteStorage({ directory: dataDir, cluster, server: id, founding }),
    transport: tcpTransport({ id, cluster, listen, tls, limits, ...insecure }),
  };
}

/** They are no errors, because `setPeers` may correct them. */
function warnOfBadAddresses({
  id,
  members,
  tls,
  logger = warningLogger,
}: Pick<SimpleOptions<never>, "id" | "members" | "tls" | "logger">): void {
  const addresses = Object.values(members);
  for (const [peer, address] of Object.entries(members)) {
    const isValid = String(address)
      .split(",")
      .every((it) => parseAddress(it) !== null);
    const isShared = addresses.indexOf(address) !== addresses.lastIndexOf(address);
    const refusal = tls ? null : whyNotDial({ insecure: "loopback" }, String(address));
    if (peer === id || (isValid && !isShared && refusal === null)) continue;
    const why = refusal ?? (isValid ? "another member has that address too" : "expected host:port");
    logFunctionOf(id, logger)("warn", "peer-address", `cannot reach ${peer} at ${address}: ${why}`);
  }
}

function listenAddressOf(address: string): ReturnType<typeof parseAddress> {
  const host = /^\[?(.+?)\]?:0$/.exec(address)?.[1];
  return host === undefined ? parseAddress(address) : { host, port: 0 };
}

/** The compiler checks that no name of `T` is missing. */
const namesOf = <T>(names: Record<keyof T, number>): readonly string[] => Object.keys(names);

const COMMON = {
  ...{ id: 0, kernel: 0, timing: 0, snapshots: 0, maxRequests: 0, maxArrivals: 0 },
  ...{ onApplied: 0, onLeader: 0, logger: 0, forwardProposals: 0, checkSnapshots: 0 },
  ...{ digest: 0, rewriteHistory: 0, create: 0, maxStateBytes: 0, acceptWhenFull: 0 },
};
const SERVER = { ...COMMON, stateMachine: 0, peers: 0 };
type General = StartOptions<never, never>;

/** The names of the options of `serverLayer`, and of the two forms of `startServer`. */
const FORMS = {
  layer: namesOf<ServerOptions<never, never>>(SERVER),
  general: namesOf<General>({ ...SERVER, storage: 0, transport: 0, journal: 0 }),
  simple: namesOf<SimpleOptions<never>>({
    ...COMMON,
    ...{ cluster: 0, members: 0, dataDir: 0, machine: 0, tls: 0, join: 0, journal: 0 },
    ...{ listen: 0, limits: 0 },
  }),
};

const NESTED: Readonly<Record<string, readonly string[]>> = {
  kernel: Object.keys(kernelConfig("any")),
  limits: Object.keys(defaultLimits),
  timing: Object.keys(defaultTiming),
  snapshots: namesOf<SnapshotPolicy>({ every: 0, expansion: 0, trailing: 0, maxLogChars: 0 }),
  tls: namesOf<TlsOptions>({ ca: 0, cert: 0, key: 0 }),
};

/**
 * Logs each unknown option, such as a misspelt `tls`; as a process warning if there is no logger.
 * It is no error, because programs that work may pass more than the options.
 */
export function warnOfUnknownOptions(
  options: Pick<General, "id" | "logger">,
  form: keyof typeof FORMS,
): void {
  const log = logFunctionOf(options.id, options.logger ?? warningLogger);
  const check = (given: unknown, known: readonly string[], prefix: string): void => {
    if (typeof given !== "object" || given === null) return;
    for (const [name, value] of Object.entries(given)) {
      const option = prefix + name;
      if (known.includes(name)) {
        if (Object.hasOwn(NESTED, option)) check(value, NESTED[option] ?? [], `${option}.`);
      } else if (value !== undefined) {
        const text = `ignores the unknown option ${option}: it knows ${known.join(", ")}`;
        log("warn", "unknown-option", text, { option });
      }
    }
  };
  check(options, FORMS[form], "");
}
