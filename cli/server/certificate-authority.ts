/** An authority that signs the certificates of a cluster. */
import { createPrivateKey, KeyObject, randomBytes, webcrypto } from "node:crypto";
import { isIP } from "node:net";
import type * as X509 from "@peculiar/x509";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
const DAY_MS = 86_400_000;

/** A certificate and its private key, as PEM. */
export interface Certified {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  /** URIs, host names and IP addresses that it stands for. */
  readonly names: readonly string[];
  /** Days of validity; 365 by default. */
  readonly days?: number;
}

/** An authority. */
export interface Authority extends Certified {
  readonly issue: (options: CertificateOptions) => Promise<Certified>;
}

/** `@peculiar/x509` wants to keep metadata of classes. Those that are used here have none. */
async function load(): Promise<typeof X509> {
  Object.assign(Reflect, {
    getMetadata: () => undefined,
    getOwnMetadata: () => undefined,
    defineMetadata: () => {},
  });
  return await import("@peculiar/x509");
}

const makeKeys = () => webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);

/** X.509 limits a common name to 64 characters. */
const nameOf = (text: string): X509.JsonName => [{ CN: [text.slice(0, 64)] }];

const pemOf = (key: webcrypto.CryptoKey): string =>
  String(KeyObject.from(key).export({ type: "pkcs8", format: "pem" }));

/** The serial number and the validity, which allows an hour of clock skew. */
const common = (days: number) => ({
  // The leading 0 keeps the number positive.
  serialNumber: `0${randomBytes(16).toString("hex").slice(1)}`,
  notBefore: new Date(Date.now() + Math.min(days, 0) * DAY_MS - DAY_MS / 24),
  notAfter: new Date(Date.now() + days * DAY_MS),
  signingAlgorithm: ALGORITHM,
});

/** How long an authority is valid. */
export const AUTHORITY_DAYS = 3650;

/** Makes an authority. */
export async function makeAuthority(name: string, days = AUTHORITY_DAYS): Promise<Authority> {
  const x509 = await load();
  const keys = await makeKeys();
  const own = await x509.X509CertificateGenerator.createSelfSigned({
    ...common(days),
    name: nameOf(name),
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return await openAuthority({ cert: `${own.toString("pem")}\n`, key: pemOf(keys.privateKey) });
}

/** An authority that was made before. */
export async function openAuthority({ cert, key }: Certified): Promise<Authority> {
  const x509 = await load();
  const own = new x509.X509Certificate(cert);
  const der = createPrivateKey(key).export({ type: "pkcs8", format: "der" });
  const signingKey = await webcrypto.subtle.importKey("pkcs8", der, ALGORITHM, false, ["sign"]);
  const issue = async ({ names, days = 365 }: CertificateOptions): Promise<Certified> => {
    const { publicKey, privateKey } = await makeKeys();
    const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
    const certificate = await x509.X509CertificateGenerator.create({
      ...common(days),
      subject: nameOf(names[0] ?? ""),
      issuer: own.subject,
      publicKey,
      signingKey,
      extensions: [
        new x509.SubjectAlternativeNameExtension(
          names.map((value) => ({ type: typeOf(value), value })),
        ),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
        await x509.AuthorityKeyIdentifierExtension.create(own),
      ],
    });
    return { cert: `${certificate.toString("pem")}\n`, key: pemOf(privateKey) };
  };
  return { cert, key, issue };
}

function typeOf(name: string): "url" | "ip" | "dns" {
  if (name.includes("://")) return "url";
  return isIP(name) === 0 ? "dns" : "ip";
}
