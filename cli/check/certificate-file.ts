/** The file of the unbounded check's certificate. */
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import { UsageError } from "../common/exit-codes.ts";
import { readUserFile, writePublicFile } from "../common/user-files.ts";

const MAX_CERTIFICATE_BYTES = 2 ** 28;

export function readCertificate(file: string): Certificate {
  const text = readUserFile(file, "--verify-certificate", MAX_CERTIFICATE_BYTES);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${file} is no certificate: ${(error as Error).message}`);
  }
}

/** Saves `certificate` if a file is given. Returns the lines that say so. */
export function saveCertificate(
  file: string | null,
  certificate: Certificate | null,
): readonly string[] {
  if (file === null) return [];
  if (certificate === null) return [`There is no certificate: ${file} was not written.`];
  writePublicFile(file, `${JSON.stringify(certificate)}\n`);
  return [`Saved to ${file}. To check it without the search: --verify-certificate ${file}`];
}
