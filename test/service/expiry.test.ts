/** A server warns before its certificates expire. */
import { expect, it } from "vitest";
import { makeAuthority } from "../../cli/server/certificate-authority.ts";
import { expiryOf } from "../../service/expiry.ts";
import { expiryWarning, validateReplacement } from "../../shell/transport/certificates.ts";
import { identityUri } from "../../shell/transport/index.ts";

const DAY = 86_400_000;

it("the first certificate that expires counts, from 30 days before", async () => {
  const authority = await makeAuthority("ours");
  const names = [identityUri("quorate", "n1")];
  const [peer, client] = [
    await authority.issue({ names, days: 90 }),
    await authority.issue({ names, days: 60 }),
  ];
  const at = expiryOf({ peer, client }) as number;
  expect(Math.round((at - Date.now()) / DAY)).toBe(60);
  expect(expiryOf({ peer: null, client: null })).toBeNull();
  expect(expiryWarning(at, at - 31 * DAY)).toBeNull();
  expect(expiryWarning(at, at - 29 * DAY)).toMatch(/expires at 20.* UTC: make a new one/);
  expect(expiryWarning(at, at + 1)).toContain("has expired");
});

it("the authority that signed a certificate counts, and no other that is trusted", async () => {
  const [old, next] = [await makeAuthority("ours", 10), await makeAuthority("ours")];
  const wanted = { names: [identityUri("quorate", "n1")], days: 90 };
  const ca = old.cert + next.cert;
  const [before, after] = [await old.issue(wanted), await next.issue(wanted)];
  const daysOf = (shown: Parameters<typeof expiryOf>[0]): number =>
    Math.round(((expiryOf(shown) as number) - Date.now()) / DAY);
  expect(daysOf({ peer: { ...before, ca }, client: null })).toBe(10);
  expect(daysOf({ peer: { ...after, ca }, client: null })).toBe(90);
  expect(daysOf({ peer: null, client: { cert: before.cert + old.cert } })).toBe(10);
  const later = Date.now() + 11 * DAY;
  expect(validateReplacement({ ...before, ca }, later)?.what).toContain("its authority expired at");
  expect(validateReplacement({ ...after, ca }, later)).toBeNull();
});
