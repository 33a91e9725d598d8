/** Authorities and certificates, made for a test. */
import * as product from "../../../cli/server/certificate-authority.ts";
import type { TlsOptions } from "../../../shell/transport/index.ts";

/** An authority that a cluster trusts. */
export interface Authority {
  readonly pem: string;
  readonly issue: (options: {
    readonly names: readonly string[];
    readonly expired?: boolean;
  }) => Promise<TlsOptions>;
}

/** Makes an authority. */
export async function makeAuthority(name: string): Promise<Authority> {
  const { cert: ca, issue } = await product.makeAuthority(name);
  return {
    pem: ca,
    issue: async ({ names, expired }) => {
      return { ca, ...(await issue({ names, days: expired === true ? -1 : 1 })) };
    },
  };
}
