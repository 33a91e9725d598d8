/** Server certificates: identity, validation, expiry, and rotation in a running transport. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Schedule from "effect/Schedule";
import type { ServerId } from "../../kernel/index.ts";
import type { TransportError } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import { nameOf } from "../base/names.ts";
import type { TlsOptions } from "./options.ts";

const DAY = 86_400_000;
/** A server warns this many days before the expiry. */
const SOON = 30;
/** The extended key usages of a TLS server and a TLS client. A peer is both. */
const PEER_USAGES = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];

/** The certificates that a transport uses. */
export class TransportCertificates extends Context.Service<
  TransportCertificates,
  {
    /**
     * Checks new certificates, and returns a function that puts them into use. New connections then
     * use them in both directions; open ones stay. Fails if they cannot be used, and changes
     * nothing.
     */
    readonly ready: (tls: TlsOptions) => Effect.Effect<() => void, TransportError>;
  }
>()("quorate/shell/transport/certificates/TransportCertificates") {}

/** PEM texts. `ca` is the authority that signs the certificates of others. */
interface Pem {
  readonly cert: string;
  readonly key: string;
  readonly ca?: string;
}

export interface PemProblem {
  readonly part: keyof Pem;
  readonly what: string;
}

/** Validates PEM texts. Node itself accepts any text as a CA, and then trusts nobody. */
export function validatePem({ cert, key, ca }: Pem): PemProblem | null {
  const own = parsed(cert, "certificate", (pem) => new X509Certificate(pem));
  if (typeof own === "string") return { part: "cert", what: own };
  const secret = parsed(key, "private key", createPrivateKey);
  if (typeof secret === "string") return { part: "key", what: secret };
  if (!own.checkPrivateKey(secret)) {
    return { part: "key", what: "it does not belong to the certificate" };
  }
  const what = ca === undefined ? null : validateAuthority(ca);
  return what === null ? null : { part: "ca", what };
}

export function validateAuthority(ca: string): string | null {
  const authority = parsed(ca, "certificate", (pem) => new X509Certificate(pem));
  return typeof authority === "string" ? authority : null;
}

function parsed<A extends object>(
  pem: string,
  what: "certificate" | "private key",
  parse: (pem: string) => A,
): A | string {
  try {
    return parse(pem);
  } catch (error) {
    const label = what.toUpperCase();
    const begins = new RegExp(`^-----BEGIN (?:\\w+ )*${label}-----`, "m").test(pem);
    // Without this line OpenSSL's message is unhelpful.
    const why = begins ? (error as Error).message : `expected -----BEGIN ${label}-----`;
    return `it is not a ${what} in PEM: ${why}`;
  }
}

/** As `validatePem`, but it also refuses expired certificates. */
export function validateReplacement(pem: Pem, now: number): PemProblem | null {
  const error = validatePem(pem);
  if (error !== null) return error;
  const { validToDate } = new X509Certificate(pem.cert);
  if (validToDate.getTime() < now) {
    return { part: "cert", what: `it expired at ${validToDate.toISOString()}: make a new one` };
  }
  // Clients may trust another chain than the one that they are shown.
  if (pem.ca === undefined) return null;
  const end = chainExpiry(pem.cert, pem.ca);
  if (end >= now) return null;
  const what = `its authority expired at ${new Date(end).toISOString()}: replace the authority`;
  return { part: "cert", what };
}

/** Why a peer with the same `ca` would refuse this certificate; null if it would not. */
export function peerRefusalOf({ cert, ca }: TlsOptions, now: number): string | null {
  const own = new X509Certificate(cert);
  const { validFromDate } = own;
  const isForPeers = ({ keyUsage = PEER_USAGES }: X509Certificate): boolean =>
    PEER_USAGES.every((it) => keyUsage.includes(it));
  if (validFromDate.getTime() > now) return `it is not valid before ${validFromDate.toISOString()}`;
  if (!isForPeers(own)) {
    return "its extended key usage must allow both server and client authentication";
  }
  const roots = certificatesIn(ca).filter((it) => it.verify(it.publicKey));
  const isTrusted = (link: X509Certificate, others: readonly X509Certificate[]): boolean => {
    if (roots.some((root) => root.raw.equals(link.raw))) return true;
    if (link !== own && !(link.ca && isForPeers(link))) return false;
    const issuers = others.filter((it) => hasIssued(it, link));
    const rest = others.filter((it) => !issuers.includes(it));
    return issuers.some((it) => isTrusted(it, rest));
  };
  if (isTrusted(own, certificatesIn(`${cert}\n${ca}`))) return null;
  return "no authority that this server trusts has signed it";
}

function certificatesIn(pem: string): readonly X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return (blocks ?? []).flatMap((block) => {
    const read = parsed(block, "certificate", (text) => new X509Certificate(text));
    return typeof read === "string" ? [] : [read];
  });
}

function hasIssued(issuer: X509Certificate, own: X509Certificate): boolean {
  return own.checkIssued(issuer) && own.verify(issuer.publicKey);
}

/**
 * Until when a certificate can be verified, in milliseconds: the first expiry among itself and the
 * authorities above it, which are in `ca` or follow it in `cert`. Other authorities do not count.
 * Of two issues of one authority, the later one counts.
 */
export function chainExpiry(cert: string, ca = ""): number {
  const endOf = (own: X509Certificate, others: readonly X509Certificate[]): number => {
    const end = own.validToDate.getTime();
    const issuers = hasIssued(own, own) ? [] : others.filter((it) => hasIssued(it, own));
    if (issuers.length === 0) return end;
    const rest = others.filter((it) => !issuers.includes(it));
    return Math.min(end, Math.max(...issuers.map((it) => endOf(it, rest))));
  };
  return endOf(new X509Certificate(cert), certificatesIn(`${cert}\n${ca}`));
}

/** The warning for a certificate that expires at `at`; null if it is too early. */
export function expiryWarning(at: number | null, now: number): string | null {
  if (at === null || at - now > SOON * DAY) return null;
  const date = new Date(at).toISOString().slice(0, 16).replace("T", " ");
  const when = at <= now ? `has expired at ${date}` : `expires at ${date}`;
  const whose = "its own or its authority's";
  return `has a certificate, ${whose}, that ${when} UTC: make a new one, and put it into use`;
}

/** Warns if a certificate expires soon: a cluster whose certificates have expired is down. */
export function warnOfExpiry(pem: Omit<Pem, "key"> | null, log: LogFunction): void {
  const at = pem && chainExpiry(pem.cert, pem.ca);
  const warning = expiryWarning(at, Date.now());
  if (warning !== null) log("warn", "certificate-expires", warning, { at });
}

/** Calls `check` now, and then once a day. */
export function daily(check: () => void): Effect.Effect<unknown> {
  return Effect.repeat(Effect.sync(check), Schedule.spaced(DAY));
}

/**
 * The name that the certificate of server `id` must have, as its only subject alternative name of
 * this form. That the authority signed it is not enough: the holder of any certificate could then
 * speak for any server (as in CVE-2021-37219).
 */
export function identityUri(cluster: string, id: ServerId): string {
  return `quorate://${encodeURIComponent(cluster)}/${encodeURIComponent(id)}`;
}

/**
 * Why a certificate does not stand for server `id`; null if it does. `names` are its alternative
 * names, in the form of Node's `subjectaltname`.
 */
export function validateIdentity(
  names: string | undefined,
  cluster: string,
  id: ServerId,
): string | null {
  const expected = identityUri(cluster, nameOf(id));
  if (names === undefined || names === "")
    return `it has no alternative names: ${expected} is expected`;
  // Node quotes a name that could look like several. Our names never need that.
  if (names.includes('"')) return `it has unusual alternative names: ${expected} is expected`;
  const uris = names.split(", ").filter((name) => name.startsWith("URI:quorate://"));
  if (uris.length !== 1) return `it names ${uris.length} servers: ${expected} is expected`;
  return uris[0] === `URI:${expected}` ? null : `${uris[0]}: ${expected} is expected`;
}
