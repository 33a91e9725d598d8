/** The settings that all connections of one transport share. */
import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import type { ServerId } from "../../kernel/index.ts";
import type { LogFunction } from "../interfaces/log.ts";
import type { ElectionTimeouts, PeerRegistry } from "../interfaces/services.ts";
import { validateIdentity, validateReplacement } from "./certificates.ts";
import {
  defaultLimits,
  type TlsOptions,
  type TransportLimits,
  type TransportOptions,
  validateOptions,
} from "./options.ts";
import { PeerCheck } from "./peer-check.ts";
import { Counts } from "./status.ts";

export interface Settings {
  readonly id: ServerId;
  readonly cluster: string;
  readonly limits: TransportLimits;
  /** Those that are no defaults. */
  readonly givenLimits: Partial<TransportLimits>;
  /** For new connections. It changes when certificates are replaced. */
  tls: TlsSettings | null;
  readonly counts: Counts;
  peerRegistry: PeerRegistry | null;
  timeouts: ElectionTimeouts | null;
  log: LogFunction;
  peerCheck: PeerCheck;
  /** Where peers reach this server, `host:port`. It tells them. Null if it does not know. */
  address: string | null;
}

/** Certificates, also in the form that is used to connect. */
export interface TlsSettings extends TlsOptions {
  readonly secureContext: SecureContext;
}

/** The settings for these options. Throws an Error that names what is wrong with them. */
export function settingsOf(options: TransportOptions): Settings {
  const error = validateOptions(options);
  if (error !== null) throw new Error(error);
  const { id, cluster, tls } = options;
  return {
    id,
    cluster,
    limits: { ...defaultLimits, ...options.limits },
    givenLimits: { ...options.limits },
    tls: tls && tlsSettingsOf(tls, cluster, id),
    counts: new Counts(),
    peerRegistry: null,
    timeouts: null,
    log: () => {},
    peerCheck: new PeerCheck({}),
    address: null,
  };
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
