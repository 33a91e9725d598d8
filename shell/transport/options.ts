/** The options of a transport, its limits, and the check of both. */
import type { ServerId } from "../../kernel/index.ts";
import { FRAME_OVERHEAD } from "./frames.ts";

/** Limits on the resources that peers can use. All are positive integers. */
export interface TransportLimits {
  /** Bytes of one message: 16 MiB, and at least 2,048. A command must fit in one. */
  readonly maxFrameBytes: number;
  /** Milliseconds until a connection must have authenticated: 5,000. */
  readonly handshakeMs: number;
  /**
   * Authenticated inbound connections, and as many unauthenticated ones: 256. For a new one, the
   * address with the most connections loses its oldest.
   */
  readonly maxInboundConnections: number;
  /** Bytes that may wait for one peer: 32 MiB. More is dropped. */
  readonly maxQueuedBytes: number;
  /**
   * How far a message's term may exceed the highest that was seen: 1,000,000,000. After a restore,
   * keep it above the term, or no new member can join.
   */
  readonly maxTermJump: number;
  /** Bytes of a snapshot from one peer: 512 MiB. */
  readonly maxSnapshotBytes: number;
  /** Bytes of a snapshot in one frame: 64 KiB. */
  readonly snapshotChunkBytes: number;
  /**
   * Milliseconds that a connection may stall with unsent bytes: 10,000. It may be silent for two
   * election timeouts, and at least for a second, or for this time if it is given.
   */
  readonly stallMs: number;
  /**
   * Milliseconds before the first new attempt to connect: 50, or a fortieth of the election timeout
   * if that is less. The wait doubles, with jitter.
   */
  readonly backoffMs: number;
  /** The longest such wait, in milliseconds: 2,000, or the election timeout if that is less. */
  readonly maxBackoffMs: number;
}

export const defaultLimits: TransportLimits = {
  maxFrameBytes: 1 << 24,
  handshakeMs: 5_000,
  maxInboundConnections: 256,
  maxQueuedBytes: 1 << 25,
  maxTermJump: 1e9,
  maxSnapshotBytes: 1 << 29,
  snapshotChunkBytes: 1 << 16,
  stallMs: 10_000,
  backoffMs: 50,
  maxBackoffMs: 2_000,
};

/** Enough for a message with one record of the server's own, such as the outcome of a command. */
const LEAST_MESSAGE_BYTES = 2048;

/** The bytes of the largest message that can ever be sent. */
export function maxMessageBytesOf({ maxFrameBytes, maxQueuedBytes }: TransportLimits): number {
  return Math.max(0, Math.min(maxFrameBytes, maxQueuedBytes - FRAME_OVERHEAD));
}

/** A server's certificate and key, and the authority of its cluster, as PEM texts. */
export interface TlsOptions {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface TransportOptions {
  readonly id: ServerId;
  /** The cluster's name. Servers of other clusters are refused. */
  readonly cluster: string;
  /** Where to listen. Port 0 takes any free port. */
  readonly listen: { readonly host: string; readonly port: number };
  /** Mutual TLS. Null for plain TCP, which `insecure` must allow. */
  readonly tls: TlsOptions | null;
  /**
   * Allows plain TCP, on loopback addresses or on any. Everybody who reaches the port can then
   * pretend to be any server.
   */
  readonly insecure?: "loopback" | "any";
  readonly limits?: Partial<TransportLimits>;
}

/** Whether only this machine can reach a host of this name. */
export function isLoopback(host: string): boolean {
  // With a number above 255 it would be a name, which DNS may resolve to any address.
  return /^(localhost|::1|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3})$/i.test(host);
}

/** Why a server must not dial `address`; null if it may, or if that is no address. */
export function whyNotDial(
  { insecure }: { readonly insecure: TransportOptions["insecure"] },
  address: string,
): string | null {
  const host = parseAddress(address)?.host;
  if (insecure !== "loopback" || host === undefined || isLoopback(host)) return null;
  return "without TLS a server dials only 127.0.0.1, ::1 and localhost: use one of these, or TLS";
}

/** The validation error of the options; null if there is none. */
export function validateOptions(options: TransportOptions): string | null {
  const { id, cluster, listen, tls, insecure, limits } = options;
  if (id === "") return "id: a server needs a name";
  if (cluster === "") return "cluster: a cluster needs a name";
  if (!Number.isInteger(listen.port) || listen.port < 0 || listen.port > 65_535) {
    return `listen.port: ${listen.port} is not a port`;
  }
  if (tls !== null && insecure !== undefined) return "insecure: tls was given too";
  if (tls === null && insecure === undefined)
    return "tls: without it, insecure must allow plain TCP";
  if (insecure === "loopback" && !isLoopback(listen.host)) {
    return `listen.host: ${listen.host} is not a loopback address (127.0.0.1, ::1, localhost)`;
  }
  for (const [name, value] of Object.entries({ ...defaultLimits, ...limits })) {
    if (!Number.isSafeInteger(value) || value < 1) {
      return `limits.${name}: ${value} is not a positive integer`;
    }
  }
  if (maxMessageBytesOf({ ...defaultLimits, ...limits }) >= LEAST_MESSAGE_BYTES) return null;
  const what = "maxFrameBytes and maxQueuedBytes leave no room for the server's own records";
  return `limits: ${what}: a message needs at least ${LEAST_MESSAGE_BYTES} bytes`;
}

/** The parts of `host:port`; null if the text has another form. IPv6 hosts are in brackets. */
export function parseAddress(
  address: string,
): { readonly host: string; readonly port: number } | null {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  if (match === null) return null;
  const port = Number(match[3]);
  return port >= 1 && port <= 65_535 ? { host: match[1] ?? match[2] ?? "", port } : null;
}

/** As `Link.canonicalAddress`. It resolves no name. */
export function canonicalAddress(address: string): string | null {
  const { host = "", port } = parseAddress(address) ?? {};
  if (!/^[\w.:%-]{1,253}$/.test(host)) return null;
  return `${host.toLowerCase().replace(/^localhost$/, "127.0.0.1")}:${port}`;
}
