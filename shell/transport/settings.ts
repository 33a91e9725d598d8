/** The settings and the counters that all connections of one transport share. */

import { X509Certificate } from "node:crypto";
import type { AddressInfo } from "node:net";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Random from "effect/Random";
import type { ServerId } from "../../kernel/index.ts";
import type { Receiver } from "../interfaces/link.ts";
import { validateIdentity, validateReplacement } from "./certificates.ts";
import {
  defaultLimits,
  type TlsOptions,
  type TransportLimits,
  type TransportOptions,
  validateOptions,
} from "./options.ts";
import type { PeerCheck } from "./peer-check.ts";

/** What a transport has before it starts. */
export interface OwnSettings {
  readonly id: ServerId;
  readonly cluster: string;
  readonly limits: TransportLimits;
  /** Those that are no defaults. */
  readonly givenLimits: Partial<TransportLimits>;
  /** For new connections. It changes when certificates are replaced. */
  tls: TlsSettings | null;
  readonly insecure: TransportOptions["insecure"];
  readonly counts: Counts;
  /** Where peers reach this server, `host:port`. It tells them. Null if it does not know. */
  address: string | null;
}

export interface Settings extends OwnSettings, Pick<Receiver, "peerRegistry" | "timeouts" | "log"> {
  readonly peerCheck: PeerCheck;
}

/** Certificates, also in the form that is used to connect. */
export interface TlsSettings extends TlsOptions {
  readonly secureContext: SecureContext;
}

/** The settings for these options. Throws an Error that names what is wrong with them. */
export function settingsOf(options: TransportOptions): OwnSettings {
  const error = validateOptions(options);
  if (error !== null) throw new Error(error);
  const { id, cluster, tls, insecure } = options;
  return {
    id,
    cluster,
    limits: { ...defaultLimits, ...options.limits },
    givenLimits: { ...options.limits },
    tls: tls && tlsSettingsOf(tls, cluster, id),
    insecure,
    counts: new Counts(),
    address: null,
  };
}

/** The id under which this server speaks. */
export function senderOf({ id, peerCheck }: Settings): ServerId {
  return peerCheck.admission.ownId() ?? id;
}

/** Prepares certificates for use. Throws an Error that names what is wrong with them. */
export function tlsSettingsOf(tls: TlsOptions, cluster: string, id: ServerId): TlsSettings {
  const error = validateReplacement(tls, Date.now());
  if (error !== null) throw new Error(`tls.${error.part}: ${error.what}`);
  const names = new X509Certificate(tls.cert).subjectAltName;
  const otherName = validateIdentity(names, cluster, id);
  if (otherName !== null) throw new Error(`tls.cert: ${otherName}`);
  try {
    return { ...tls, secureContext: createSecureContext(contextOptions(tls)) };
  } catch (error) {
    throw new Error(`tls: ${(error as Error).message}`);
  }
}

export function contextOptions({ ca, cert, key }: TlsOptions): SecureContextOptions {
  return { ca, cert, key, minVersion: "TLSv1.3" };
}

/** The first new attempt finds out whether a leader has died, so it is part of each failover. */
const FIRST_BACKOFF = 1 / 40;
/** Below this, a pause of a busy peer would cost it its connections. */
const LEAST_SILENCE_MS = 1_000;
/** A peer that is too busy to answer for so many election timeouts is lost to Raft anyway. */
const SILENT_TIMEOUTS = 2;

/** Exponential backoff with jitter, after `failures` failed attempts. */
export function backoff(
  { backoffMs, maxBackoffMs }: { readonly backoffMs: number; readonly maxBackoffMs: number },
  failures: number,
): Effect.Effect<void> {
  const longest = Math.min(maxBackoffMs, backoffMs * 2 ** Math.min(failures, 30));
  return Effect.flatMap(Random.next, (jitter) => Effect.sleep(longest * (0.5 + jitter / 2)));
}

/** The backoff of the connection that carries the kernel's messages. */
export function backoffOfMessages(settings: Settings, failures: number): Effect.Effect<void> {
  const { limits, givenLimits: given, timeouts } = settings;
  const timeout = timeouts.own;
  const backoffMs = given.backoffMs ?? Math.min(limits.backoffMs, FIRST_BACKOFF * timeout);
  const maxBackoffMs =
    given.maxBackoffMs ?? Math.min(limits.maxBackoffMs, Math.max(backoffMs, timeout));
  return backoff({ backoffMs, maxBackoffMs }, failures);
}

/** How long a peer on a fast link may be silent. */
export function silenceMs({ givenLimits, timeouts }: Settings): number {
  return Math.max(givenLimits.stallMs ?? LEAST_SILENCE_MS, SILENT_TIMEOUTS * timeouts.own);
}

/**
 * Counters since the start, by name:
 *
 * - `refused_*`: frames and messages that were refused, by reason
 * - `handshake_failures_*`: connections that failed, in either direction
 * - `dropped_*`: good messages for which there was no connection or no room
 * - `addresses_claimed`: addresses of peers that only the peer itself had given
 * - `inbound`, `outbound`: connections at this moment
 */
export type TransportCounters = Readonly<Record<string, number>>;

export class TransportStatus extends Context.Service<
  TransportStatus,
  {
    readonly counters: Effect.Effect<TransportCounters>;
    /** Where it listens; null if it does not listen yet. */
    readonly address: Effect.Effect<AddressInfo | null>;
  }
>()("quorate/shell/transport/status/TransportStatus") {}

class Counts extends Map<string, number> {
  add(name: string, by = 1): void {
    this.set(name, (this.get(name) ?? 0) + by);
  }
}
