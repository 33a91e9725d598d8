/**
 * `npm run bench -- batches`: entries that three servers in memory commit in a second of CPU time,
 * against etcd's Raft library. That needs Go, and the library under GOPATH: on Debian,
 * `apt-get install golang-go golang-etcd-server-dev`. Rounds take turns, and the median counts.
 * For another version, give a program that works as `etcd.go` does: `-- PROGRAM`.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tableLines } from "../../cli/common/table.ts";
import { median } from "../measure.ts";
import { Cluster } from "./cluster.ts";

const SIZES = [64, 1];
const ROUNDS = 5;
const SECONDS = 0.5;

/** The program that measures etcd's library; null if it cannot be built. */
function buildEtcd(folder: string): string | null {
  const program = join(folder, "etcd");
  const env = { GOPATH: "/usr/share/gocode", ...process.env, GO111MODULE: "off" };
  try {
    execFileSync("go", ["build", "-o", program, join(import.meta.dirname, "etcd.go")], { env });
    return program;
  } catch (error) {
    console.error(`etcd's library is left out: ${(error as Error).message}`);
    return null;
  }
}

function rowOf(size: number, etcd: string | null): readonly string[] {
  const cluster = new Cluster();
  // The compiler needs this to warm up.
  cluster.rate(size, 3 * SECONDS);
  const [ours, theirs]: [number[], number[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(cluster.rate(size, SECONDS));
    if (etcd !== null) theirs.push(Number(execFileSync(etcd, [`${size}`, `${SECONDS}`])));
  }
  const grouped = (rates: number[]): string => Math.round(median(rates)).toLocaleString("en-US");
  const ratio = (median(ours) / median(theirs)).toFixed(2);
  return [`${size}`, grouped(ours), ...(etcd === null ? [] : [grouped(theirs), ratio])];
}

const folder = mkdtempSync(join(tmpdir(), "quorate-batches-"));
try {
  const etcd = process.argv[2] ?? buildEtcd(folder);
  const head = ["commands a proposal", "quorate", ...(etcd === null ? [] : ["etcd", "ratio"])];
  console.log("entries committed in a second of CPU time");
  console.log(
    tableLines([head, ...SIZES.map((size) => rowOf(size, etcd))], { words: 1 }).join("\n"),
  );
} finally {
  rmSync(folder, { recursive: true });
}
