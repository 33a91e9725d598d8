/** Generates `docs/server-options.md` from the server's types and their doc comments. */
import { kernelConfig } from "../../kernel/index.ts";
import { defaultTiming } from "../../shell/base/timers.ts";
import { kernelDefaults, snapshotDefaults } from "../../shell/server/server-options.ts";
import { defaultLimits } from "../../shell/transport/options.ts";
import { read } from "./all-pages.ts";

const SOURCES = [
  "host/settings.ts",
  "kernel/types.ts",
  "shell/snapshots/snapshot-policy.ts",
  "shell/api/options.ts",
  "shell/api/promise-server.ts",
  "shell/base/errors.ts",
  "shell/base/events.ts",
  "shell/interfaces/membership.ts",
  "shell/base/status.ts",
  "shell/server/server-options.ts",
  "shell/sqlite-machine/sqlite-machine.ts",
  "shell/transport/options.ts",
  "state-machine/heap-room.ts",
  "state-machine/state-machine.ts",
]
  .map(read)
  .join("\n");

interface Member {
  readonly name: string;
  readonly isOptional: boolean;
  /** The declaration after the name, up to the end of its line. */
  readonly type: string;
  readonly comment: string;
}

const MEMBER = /^(?: {2}\/\*\*((?:[^*]|\*(?!\/))*)\*\/\n)? {2}(?:readonly )?(\w+)(\??)([:(].*)/gm;

/** The members that an interface declares itself. "As in `Other`." takes the other's comment. */
function membersOf(name: string): readonly Member[] {
  const [body] = new RegExp(`^export interface ${name}\\b[^]*?^}`, "m").exec(SOURCES) ?? [];
  if (body === undefined) throw new Error(`there is no interface ${name}`);
  return [...body.matchAll(MEMBER)].map(([, raw = "", name = "", mark, type = ""]) => {
    const own = raw.replace(/\s*\n\s*\*?\s*/g, " ").trim();
    const [, other] = /^As (?:in )?`(\w+)(?:\.\w+)?`\.$/.exec(own) ?? [];
    const comment = other ? membersOf(other).find((it) => it.name === name)?.comment : own;
    return { name, isOptional: mark === "?", type, comment: comment ?? own };
  });
}

/** Of several members with one name, the first counts. */
function joined(interfaces: readonly string[], without: readonly string[] = []): readonly Member[] {
  const all = interfaces.flatMap(membersOf).filter(({ name }) => !without.includes(name));
  return all.filter((member) => all.find(({ name }) => name === member.name) === member);
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((it) => it.replaceAll("|", "\\|")).join(" | ")} |`;
  return [head, head.map(() => "---"), ...rows].map(line).join("\n");
}

/** A member without a comment shows its type. */
const meaningOf = ({ comment, type }: Member): string =>
  comment || `Of type \`${type.slice(2, -1)}\`.`;

function options(members: readonly Member[]): string {
  const sorted = members.toSorted((a, b) => Number(a.isOptional) - Number(b.isOptional));
  const rows = sorted.map((it) => [`\`${it.name}\``, it.isOptional ? "" : "yes", meaningOf(it)]);
  return table(["Name", "Required", "Meaning"], rows);
}

function settings(name: string, defaults: Readonly<object>): string {
  const values = new Map(Object.entries(defaults));
  const rows = joined([name], ["id"])
    .filter((it) => values.has(it.name))
    .map((it) => [`\`${it.name}\``, values.get(it.name).toLocaleString("en-US"), meaningOf(it)]);
  return table(["Name", "Default", "Meaning"], rows);
}

/** Such as `transfer(to)`, or the bare name of a field. */
function callOf({ name, type }: Member): string {
  if (/^: (Stale)?Read</.test(type)) return `${name}(part?)`;
  const [, list] = /^: (?:Abortable<\[|\()([^\])]*)/.exec(type) ?? [];
  if (list === undefined) return name;
  return `${name}(${[...list.matchAll(/(\w+\??):/g)].map(([, it]) => it).join(", ")})`;
}

function fields(members: readonly Member[]): string {
  return table(
    ["Name", "Meaning"],
    members.map((it) => [`\`${callOf(it)}\``, meaningOf(it)]),
  );
}

/** `EmbeddedServer` declares some members of `PromiseServer` again, with more forms. */
function methods(): readonly Member[] {
  const own = membersOf("EmbeddedServer");
  const all = joined(["PromiseServer", "EmbeddedServer", "MemberCalls"]);
  return all.map((member) => own.find(({ name }) => name === member.name) ?? member);
}

/** The optional options that a guide asks its reader to set. All others are for experts. */
const OF_GUIDES = [
  ...["create", "join", "listen", "tls", "logger", "timing", "journal"],
  ...["maxStateBytes", "acceptWhenFull", "digest", "rewriteHistory", "checkSnapshots"],
  "forwardProposals",
];

export function serverOptionsPage(): string {
  const general = ["peers", "stateMachine", "onApplied"];
  const all = joined(["SimpleOptions", "ServerOptions", "RoomOptions"], general);
  const forExperts = all.filter((it) => it.isOptional && !OF_GUIDES.includes(it.name));
  return `# Options and methods of the full server

<!-- Generated from the types: QUORATE_REWRITE=1 npx vitest run test/server-options.test.ts -->

[The tutorial](embedding.md) shows \`startServer\` in use. A sign § refers to Ongaro's thesis on Raft.

## Options

An unknown option only causes a warning. An optional switch is off by default.

${options(all.filter((it) => !forExperts.includes(it)))}

## The state machine

If \`apply\` changes its state in place and then throws, [that change stays](errors.md#when-apply-throws).

This table shows the type \`StateMachine\`. You can leave out both \`snapshot\` and \`restore\` to get [the default snapshot](snapshots.md#the-default-snapshot). The type \`TextMachineOptions\` allows that.

${options(membersOf("StateMachine"))}

### sqliteMachine

${options(membersOf("SqliteMachineOptions"))}

## Methods

A method that makes a request returns a promise, and takes \`{ signal }\` as its last argument. It rejects with one of [five errors](errors.md#errors-of-a-call).

${fields(methods())}

### Options of a membership call

${fields(membersOf("MemberOptions"))}

### The status

${fields(membersOf("Status"))}

## Options for experts

No guide needs these, apart from \`electionTimeout\`. Leave them at their defaults unless you have measured a reason.

${fields(forExperts)}

### timing

All times are in milliseconds.

${settings("Timing", defaultTiming)}

### snapshots

${settings("SnapshotPolicy", snapshotDefaults)}

### kernel

${settings("KernelConfig", kernelConfig("n1", kernelDefaults))}

### limits

${settings("TransportLimits", defaultLimits)}
`;
}
