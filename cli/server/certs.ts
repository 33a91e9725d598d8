/** `quorate certs DIR`: an authority, and a certificate for each server of a cluster. */
import { X509Certificate } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Command from "effect/cli/Command";
import { makeDirectory } from "../../shell/storage/files.ts";
import { validateIdentity, validatePem } from "../../shell/transport/certificates.ts";
import { identityUri } from "../../shell/transport/index.ts";
import { UsageError } from "../common/exit-codes.ts";
import { limitFlag, positional, switchFlag, textFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { readUserFile } from "../common/user-files.ts";
import {
  AUTHORITY_DAYS,
  type Certified,
  makeAuthority,
  openAuthority,
} from "./certificate-authority.ts";
import { flagValues, IDENTITY_SETTINGS, readCluster, settingFlags } from "./serve-settings.ts";

const SETTINGS = IDENTITY_SETTINGS.filter(({ name }) => ["cluster", "members"].includes(name));

const parameters = {
  directory: positional("dir", "Where the files go"),
  settings: settingFlags(SETTINGS),
  hosts: textFlag(
    "hosts",
    "NAMES",
    "More names under which clients reach the servers, such as that of a load balancer",
  ),
  days: limitFlag("days", "N", "How long the servers' certificates are valid (default: 365)"),
  json: switchFlag("json", "Print the names of the files as JSON"),
};

type Input = Command.Command.Config.Infer<typeof parameters>;

/** A certificate and its key in two files. */
class Pair {
  readonly files: readonly [cert: string, key: string];

  constructor(directory: string, name: string) {
    this.files = [join(directory, `${name}.pem`), join(directory, `${name}.key`)];
  }

  /** Null if neither file exists. @throws UsageError if they do not match. */
  read(): Certified | null {
    if (!this.files.some((file) => existsSync(file))) return null;
    const [cert = "", key = ""] = this.files.map((file) => readUserFile(file));
    const error = validatePem({ cert, key });
    if (error === null) return { cert, key };
    throw new UsageError(`${this.files[error.part === "cert" ? 0 : 1]}: ${error.what}`);
  }

  write({ cert, key }: Certified): void {
    writeFileSync(this.files[1], key, { mode: 0o600, flag: "wx" });
    writeFileSync(this.files[0], cert, { flag: "wx" });
  }
}

/** Makes the missing certificates, and returns the new files. */
async function make({ directory, settings, hosts, days }: Input): Promise<readonly string[]> {
  const { cluster, members } = readCluster(flagValues(settings), process.env);
  if (members.has("ca"))
    throw new UsageError("members: ca: this id is reserved for the certificate authority");
  if (days !== undefined && days > AUTHORITY_DAYS) {
    throw new UsageError(`--days: ${days}: the authority is valid for ${AUTHORITY_DAYS} days`);
  }
  makeDirectory(directory, 0o700);
  const made: string[] = [];
  const save = (pair: Pair, certified: Certified): void => {
    pair.write(certified);
    made.push(...pair.files);
  };
  const own = new Pair(directory, "ca");
  const found = own.read();
  const authority =
    found === null ? await makeAuthority(`${cluster} CA`) : await openAuthority(found);
  if (found === null) save(own, authority);
  const more = hosts === undefined ? [] : hosts.split(",").map((name) => name.trim());
  for (const [id, { client }] of members) {
    const pair = new Pair(directory, id);
    const present = pair.read();
    if (present !== null) {
      const error = validateIdentity(new X509Certificate(present.cert).subjectAltName, cluster, id);
      if (error === null) continue;
      const advice = "each cluster needs certificates of its own: give a new directory";
      throw new UsageError(`${pair.files[0]}: ${error}; ${advice}`);
    }
    const host = new URL(client).hostname.replace(/^\[|\]$/g, "");
    const names = [identityUri(cluster, id), ...new Set([host, "localhost", ...more])];
    save(pair, await authority.issue({ names, ...(days === undefined ? {} : { days }) }));
  }
  return made;
}

const ADVICE = "Keep ca.key away from the servers: whoever has it can pose as any of them.";

export const command = Command.make("certs", parameters, (input) =>
  work(async () => {
    const made = await make(input).catch((error: unknown) => {
      const isOfSystem = error instanceof Error && "syscall" in error;
      throw isOfSystem ? new UsageError(`${input.directory}: ${error.message}`) : error;
    });
    const text =
      made.length === 0
        ? `${input.directory} has all certificates already: delete one to renew it`
        : [...made, "", ADVICE].join("\n");
    process.stdout.write(`${input.json ? JSON.stringify({ made }) : text}\n`);
  }),
).pipe(
  Command.withDescription(
    "Make an authority and a certificate for each server of a cluster\n\n" +
      "A certificate serves for other servers (--peer-cert) and for clients (--client-cert). " +
      "Files that exist stay, so the same command makes certificates for servers that join later.",
  ),
  Command.withExamples([
    {
      command:
        "quorate certs certs --cluster books --members " +
        "n1=10.0.0.1:9101@https://10.0.0.1:8101,n2=10.0.0.2:9101@https://10.0.0.2:8101",
      description: "For two servers",
    },
  ]),
);
