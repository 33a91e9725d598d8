/** `quorate certs`: certificates that servers and clients accept. */

import { X509Certificate } from "node:crypto";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { validateIdentity, validatePem } from "../../../shell/transport/certificates.ts";
import { newFolder } from "../../tools/folders.ts";
import { quorate, refusalTable } from "../run.ts";

let folder: string;
beforeEach(() => {
  folder = newFolder();
});

const N1 = "n1=10.0.0.1:9101@https://10.0.0.1:8101";
const N2 = "n2=h:9101@https://db.example:8101";

const certs = (members: string, ...more: readonly string[]) =>
  quorate(["certs", folder, "--cluster", "books", "--members", members, ...more]);

const read = (name: string): string => readFileSync(join(folder, name), "utf8");

it("makes an authority and a certificate for each server, and later for more servers", async () => {
  expect(await certs(N1, "--days", "2")).toMatchObject({ code: 0, stderr: "" });
  const first = read("n1.pem");
  const { stdout } = await certs(`${N1},${N2}`, "--hosts", "lb.example, 10.0.0.9", "--json");
  expect(JSON.parse(stdout)).toEqual({ made: [join(folder, "n2.pem"), join(folder, "n2.key")] });
  expect(read("n1.pem")).toBe(first);

  const authority = new X509Certificate(read("ca.pem"));
  for (const id of ["n1", "n2"]) {
    const pem = { ca: read("ca.pem"), cert: read(`${id}.pem`), key: read(`${id}.key`) };
    expect(validatePem(pem)).toBeNull();
    const certificate = new X509Certificate(pem.cert);
    expect(certificate.verify(authority.publicKey)).toBe(true);
    expect(validateIdentity(certificate.subjectAltName, "books", id)).toBeNull();
    expect(statSync(join(folder, `${id}.key`)).mode & 0o777).toBe(0o600);
  }
  const days = (new X509Certificate(first).validToDate.getTime() - Date.now()) / 86_400_000;
  expect(Math.round(days)).toBe(2);
  const second = new X509Certificate(read("n2.pem"));
  for (const name of ["db.example", "lb.example", "localhost"]) {
    expect(second.checkHost(name), name).toBe(name);
  }
  expect(second.checkIP("10.0.0.9")).toBe("10.0.0.9");
});

it("says what it cannot use", async () => {
  await certs(N1);
  const of = (cluster: string, members: string) => [
    folder,
    "--cluster",
    cluster,
    "--members",
    members,
  ];
  const foreign = await refusalTable(["certs"], [of("books2", N1)]);
  writeFileSync(join(folder, "ca.key"), "no key");
  const others = await refusalTable(
    ["certs"],
    [
      of("books", N1),
      of("books", "ca=h:1@https://h:2"),
      [...of("books", N2), "--days", "3651"],
      [join(folder, "ca.pem"), "--members", N1],
    ],
  );
  expect((foreign + others).replaceAll(folder, "FOLDER")).toMatchSnapshot();
});
