/**
 * The schedule syntax: one action a line, the same in scripts, counterexamples, simulator
 * failures and audits. A message is named `FROM TO KIND#N`: the N-th in flight of that kind on
 * that link, in the order of sending.
 */
import { baseIndex, type Message, type SnapshotTransfer } from "../../../kernel/index.ts";
import { isAmong } from "../../../spec/index.ts";
import { textOf } from "../../search/canonical.ts";
import { validateChange } from "../model/bounds.ts";
import { type Action, PLAIN_ACTIONS, positionOf, type World } from "../model/world.ts";

/** The short name of a message kind: a request goes by the name of its RPC. */
export function messageName(message: Message): string {
  return message.kind.replace(/-request$/, "");
}

/** `FROM TO KIND#N` for a message in flight. */
export function referenceTo(world: World, message: Message): string {
  const text = textOf(message);
  const sameKind = world.network.messages.filter((other) => isSameKindAndLink(other, message));
  const position = sameKind.findIndex((other) => textOf(other) === text);
  return `${message.from} ${message.to} ${messageName(message)}#${position + 1}`;
}

function isSameKindAndLink(a: Message, b: Message): boolean {
  return a.from === b.from && a.to === b.to && a.kind === b.kind;
}

/** The line for `action`, which must be enabled in the global state `world`. */
export function formatAction(world: World, action: Action): string {
  switch (action.kind) {
    case "deliver":
    case "duplicate":
    case "drop":
      return `${action.kind} ${referenceTo(world, action.message)}`;
    case "partition":
      return `partition ${action.groups.map((group) => group.join(" ")).join(" | ")}`;
    case "heal":
      return "heal";
    case "propose":
      return `propose ${action.server} ${action.command}`;
    case "propose-batch":
      return `propose-batch ${action.server} ${action.commands.map(escaped).join(" ")}`;
    case "read":
      return `read ${action.server} ${action.read}`;
    case "configure":
      return `configure ${action.server} ${action.target}`;
    case "snapshot": {
      const { server, lastIndex } = action;
      const process = world.processes[positionOf(world, server)];
      const isWhole = process?.kind === "up" && process.state.commitIndex === lastIndex;
      return `snapshot ${server}${isWhole || lastIndex === undefined ? "" : ` ${lastIndex}`}`;
    }
    case "transfer":
    case "disconnect":
      return `${action.kind} ${action.server} ${action.peer}`;
    case "snapshot-sent":
    case "snapshot-failed": {
      const { kind, server, peer, term, lastIndex } = action;
      const isLatest = isAmong([latestTransfer(world, server, peer)], action);
      return `${kind} ${server} ${peer}${isLatest ? "" : ` ${lastIndex} ${term}`}`;
    }
    default:
      return `${action.kind} ${action.server}`;
  }
}

/** A command as one word: `%` and a code stand for white space, `%`, `#` and `=`; `%` for none. */
function escaped(command: string): string {
  return command.replace(/[\s%#=]/g, (sign) => `%${sign.charCodeAt(0).toString(16)};`) || "%";
}

function unescaped(word: string): string {
  if (word === "%") return "";
  return word.replace(/%([0-9a-f]{1,4});/g, (_, code) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  );
}

/** A line that is no action, or names an unknown server or message. */
export interface ScheduleSyntaxError {
  /** The error message. */
  readonly fault: string;
}

/** Local actions with an argument after the server, and its description. */
const ARGUMENTS = {
  propose: "a command",
  "propose-batch": "commands, a word each",
  read: "a name for the read",
  configure: "the members, as in n1,n2,n3+n4",
  transfer: "a server",
  "snapshot-sent": "a server (a late report: also the snapshot's last index and term)",
  "snapshot-failed": "a server (a late report: also the snapshot's last index and term)",
  disconnect: "a server",
} as const;
const MESSAGE_KINDS = ["deliver", "duplicate", "drop"] as const;

function syntaxError(text: string): ScheduleSyntaxError {
  return { fault: text };
}

/** The snapshot that `server` is sending to `peer`, or else the one that it would send now. */
function latestTransfer({ processes }: World, server: string, peer: string): SnapshotTransfer {
  const process = processes.find(({ id }) => id === server);
  if (process?.kind !== "up") return { peer, term: 0, lastIndex: 0 };
  const { currentTerm: term, log } = process.state;
  const open = process.host.transfers.find((it) => it.peer === peer);
  return open ?? { peer, term, lastIndex: baseIndex(log) };
}

/** The action that `line` means in `world`. */
export function parseAction(world: World, line: string): Action | ScheduleSyntaxError {
  const [verb = "", ...words] = line.trim().split(/\s+/);
  if (verb === "heal")
    return words.length === 0 ? { kind: "heal" } : syntaxError("heal takes no words");
  if (verb === "partition") return parsePartition(world, words);
  const messageKind = MESSAGE_KINDS.find((kind) => kind === verb);
  if (messageKind !== undefined) {
    const message = parseReference(world, words);
    return "fault" in message ? message : { kind: messageKind, message };
  }
  return parseLocalAction(world, verb, words);
}

function parseLocalAction(
  world: World,
  verb: string,
  [server = "", word, ...rest]: readonly string[],
): Action | ScheduleSyntaxError {
  const plain = PLAIN_ACTIONS.find((kind) => kind === verb);
  const kind = (Object.keys(ARGUMENTS) as (keyof typeof ARGUMENTS)[]).find((it) => it === verb);
  if (plain === undefined && kind === undefined) return syntaxError(unknownVerb(verb));
  if (positionOf(world, server) === -1) return syntaxError(unknownServer(world, server));
  if (plain === "snapshot" && /^\d{1,15}$/.test(word ?? "") && rest.length === 0) {
    return { kind: plain, server, lastIndex: Number(word) };
  }
  if (plain !== undefined) {
    if (word !== undefined) return syntaxError(`${verb} takes one server, then nothing`);
    return { kind: plain, server };
  }
  const isReport = kind === "snapshot-sent" || kind === "snapshot-failed";
  const isTooLong = isReport
    ? !isTransferSuffix(rest)
    : !verb.startsWith("propose") && rest.length > 0;
  if (kind === undefined || word === undefined || isTooLong) {
    return syntaxError(`${verb} takes a server and ${ARGUMENTS[kind ?? "propose"]}`);
  }
  switch (kind) {
    case "propose":
      return { kind, server, command: [word, ...rest].join(" ") };
    case "propose-batch":
      return { kind, server, commands: [word, ...rest].map(unescaped) };
    case "read":
      return { kind, server, read: word };
    case "configure": {
      const error = validateChange(world.bounds, word);
      return error === null ? { kind, server, target: word } : syntaxError(`"${word}" ${error}`);
    }
    default:
      if (positionOf(world, word) === -1) return syntaxError(unknownServer(world, word));
      return kind === "transfer" || kind === "disconnect"
        ? { kind, server, peer: word }
        : { kind, server, ...latestTransfer(world, server, word), ...parseTransferSuffix(rest) };
  }
}

/** A report on an earlier transfer adds the snapshot's last index and the term. */
function isTransferSuffix(words: readonly string[]): boolean {
  return words.length === 0 || (words.length === 2 && words.every((it) => /^\d{1,15}$/.test(it)));
}

function parseTransferSuffix([lastIndex, term]: readonly string[]): Partial<SnapshotTransfer> {
  return lastIndex === undefined ? {} : { lastIndex: Number(lastIndex), term: Number(term) };
}

function unknownVerb(verb: string): string {
  const known = [
    ...PLAIN_ACTIONS,
    ...Object.keys(ARGUMENTS),
    ...MESSAGE_KINDS,
    "partition",
    "heal",
  ];
  return `unknown action "${verb}"; known are ${known.join(", ")}`;
}

function unknownServer(world: World, name: string): string {
  return `there is no server "${name}"; there are ${world.configs.map(({ id }) => id).join(", ")}`;
}

function parsePartition(world: World, words: readonly string[]): Action | ScheduleSyntaxError {
  const groups = words
    .join(" ")
    .split("|")
    .map((group) => group.trim().split(/\s+/).filter(Boolean));
  const names = groups.flat();
  const unknown = names.find((name) => positionOf(world, name) === -1);
  if (unknown !== undefined) return syntaxError(unknownServer(world, unknown));
  if (new Set(names).size !== names.length) return syntaxError("a server is in two groups");
  if (groups.length < 2 || groups.some((group) => group.length === 0)) {
    return syntaxError("partition takes groups of servers separated by |");
  }
  // Servers that no group names are each alone.
  const alone = world.configs.filter(({ id }) => !names.includes(id)).map(({ id }) => [id]);
  return { kind: "partition", groups: [...groups, ...alone] };
}

function parseReference(world: World, words: readonly string[]): Message | ScheduleSyntaxError {
  const [from, to, reference = "", ...rest] = words;
  const [name, ordinal = "1"] = reference.split("#");
  if (from === undefined || to === undefined || !name || rest.length > 0) {
    return syntaxError("a message is named FROM TO KIND#N");
  }
  const { messages } = world.network;
  const link = messages.filter((message) => message.from === from && message.to === to);
  const sameKind = link.filter((message) => messageName(message) === name);
  const found = sameKind[Number(ordinal) - 1];
  if (found !== undefined) return found;
  const inFlight = link.map((message) => referenceTo(world, message)).join(", ") || "nothing";
  return syntaxError(
    `no ${name}#${ordinal} is in flight from ${from} to ${to}; in flight: ${inFlight}`,
  );
}
