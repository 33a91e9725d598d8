/** The fields that each command prints with `--json`, from real runs on small inputs. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Checkout,
  checkoutAt,
  clientFlags,
  freePort,
  memberAt,
  output,
  serve,
  start,
  urlOf,
} from "./checkout.ts";
import { checkWith, input, STALE_READ } from "./inputs.ts";

/** Objects whose keys are data, and so differ between runs. */
const DICTIONARY = /^simulate \$\.counts$/;

/**
 * The solver chooses which lists of a counterexample are empty. The second bug needs outgoing
 * voters, the third is about learners, the fourth needs an effect with an index, and the fifth a
 * learner that catches up.
 */
const REFUTATIONS = [
  ["--bug=vote-twice", "--case=request-vote-request to follower"],
  ["--bug=elect-by-new-voters", "--case=request-vote-response to candidate"],
  ["--bug=learner-campaigns", "--case=election-timeout to follower"],
  ["--bug=follower-reads-alone", "--case=read to follower"],
  ["--bug=read-quorum-counts-learners", "--case=heartbeat-response to leader"],
];

/** The path and type of every field. `null` says nothing about the type of its field. */
function fieldsOf(path: string, value: unknown): string[] {
  if (value === null) return [path];
  // Which bounds are infinite depends on the scope, not on the format.
  if (value === "unlimited") return [`${path}: number`];
  if (typeof value !== "object") return [`${path}: ${typeof value}`];
  if (Array.isArray(value)) {
    return [`${path}: array`, ...value.flatMap((item) => fieldsOf(`${path}[]`, item))];
  }
  const fields = Object.entries(value).flatMap(([key, field]) =>
    fieldsOf(`${path}.${DICTIONARY.test(path) ? "*" : key}`, field),
  );
  return [`${path}: object`, ...fields];
}

/** Runs a command, and notes its fields under `label`. */
type Sample = (label: string, args: readonly string[], code?: number) => Promise<void>;

export async function jsonFacts(checkout: Checkout) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const at = (name: string): string => join(folder.path, name);
  const facts: string[] = [];
  const sample: Sample = async (label, args, code) => {
    const printed = await output(checkout, [...args, "--json"], code);
    facts.push(...fieldsOf(`${label} $`, JSON.parse(printed)));
  };

  await sample("scopes", ["scopes"]);
  await sample("check", [...checkWith(), "--conform"]);
  await sample("check", [...checkWith(), "--progress"]);
  await sample("check", [...STALE_READ, "--max-states=10"], 3);
  await sample(
    "check",
    [...STALE_READ, "--from", input("stale-read.txt"), "--trace", at("trace")],
    1,
  );
  await sample("replay", ["replay", at("trace")], 1);
  for (const [code, history] of ["linearizable.jsonl", "stale.jsonl"].entries()) {
    await sample("linearizability", ["linearizability", input(history), "--model=key-value"], code);
  }
  const module = input("Counter.tla");
  await sample("tla check", ["tla", "check", module]);
  await sample("tla check", ["tla", "check", module, "--config", input("Wrong.cfg")], 1);
  await sample("tla prove", ["tla", "prove", module, "--invariant=Wrong"], 1);
  // It starts itself as its workers, so it needs a process of its own.
  for (const args of REFUTATIONS) {
    const printed = await output(checkoutAt(checkout.root), ["prove", ...args, "--json"], 1);
    facts.push(...fieldsOf("prove $", JSON.parse(printed)));
  }
  await sample("check --bug", ["check", "--bug"]);
  const protocol = join(checkout.root, "examples/protocols/two-phase-commit.ts");
  await sample("check FILE", ["check", protocol]);
  await sample("verify", ["verify", "--only=canaries/transfer-late"], 3);
  // The clusters of this seed are the smallest.
  await sample("simulate", ["simulate", "--seed=6", "--minutes=0.001"]);
  await sample("certs", ["certs", at("certs"), "--members", memberAt("n1", 1)]);
  const events = await sampleService(checkout, sample, at);
  await sample("migrate", ["migrate", at("data/n1")]);
  return [...facts, ...events];
}

/** Samples the commands that need servers. Returns the fields of the servers' own events. */
async function sampleService(checkout: Checkout, sample: Sample, at: (name: string) => string) {
  const port = await freePort();
  await using cluster = await start(checkout, port, [
    "cluster",
    "--servers=1",
    `--port=${port}`,
    "--data-dir",
    at("data"),
    "--journal",
    at("journals"),
    "--json",
  ]);
  const other = await freePort();
  await using joiner = await serve(checkout, "n2", other, [
    "--join",
    "--members",
    memberAt("n1", port),
    "--data-dir",
    at("n2"),
    "--journal",
    at("journals/n2"),
  ]);
  const client = (label: string, ...args: string[]): Promise<void> =>
    sample(label, [...label.split(" "), ...args, ...clientFlags(port)]);
  await client("put", "a", "1");
  await client("cas", "a", "2", "--expected=1");
  await client("get", "a");
  await client("list");
  await client("delete", "a");
  await client("snapshot");
  await client("backup", at("backup"));
  await client("members add", memberAt("n2", other));
  await client("members list");
  await untilReported(port);
  await client("status");
  await sample("transfer", ["transfer", "n1", ...clientFlags(port)], 4);
  // With two voters, a busy machine can lose the leader or miss the timeout of a transfer.
  await retried(() => client("members promote", "n2"));
  await retried(() => client("transfer"));
  await joiner.stop();
  await cluster.stop();
  await sample("inspect", ["inspect", at("data/n1")]);
  await sample("audit", ["audit", at("journals")]);
  await sample("restore", [
    "restore",
    at("backup"),
    "--id=n1",
    "--cluster=next",
    "--data-dir",
    at("next"),
    "--members",
    memberAt("n1", port),
  ]);
  const flag = "--log-format=json";
  const server = await serve(checkout, "n1", port, [
    flag,
    "--cluster=next",
    "--data-dir",
    at("next"),
    "--members",
    memberAt("n1", port),
  ]);
  await server.stop();
  const label = `serve ${flag}`;
  return [...eventFields("cluster", cluster.lines), label, ...eventFields(label, server.lines)];
}

/** A leader shows what a peer has applied only after that peer's first report. */
async function untilReported(port: number): Promise<void> {
  for (;;) {
    const response = await fetch(`${urlOf(port)}/v1/status`);
    const { peers } = (await response.json()) as { peers: object[] };
    if (peers.some((it) => "appliedIndex" in it)) return;
    await sleep(20);
  }
}

async function retried(attempt: () => Promise<void>, retries = 20): Promise<void> {
  return retries === 0 ? attempt() : attempt().catch(() => retried(attempt, retries - 1));
}

/** Only the events of every run: the others depend on timing. */
function eventFields(label: string, lines: readonly string[]): string[] {
  return lines
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line))
    .filter(({ event }) => ["ready", "serving", "stopped"].includes(event))
    .flatMap((it) => fieldsOf(`${label} $<${it.event}>`, it));
}
