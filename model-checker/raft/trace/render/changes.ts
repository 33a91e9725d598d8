/**
 * The state diff of an action: a line for each server that changed, then the messages that were
 * sent, lost, ignored and rejected. Interaction scripts hold these lines as their expected output.
 */
import type { Message, RejectEffect, Snapshot } from "../../../../kernel/index.ts";
import { entriesOf, spanOf } from "../../../../spec/index.ts";
import { encode } from "../../../search/canonical.ts";
import type { Bounds } from "../../model/bounds.ts";
import type { Process, Up } from "../../model/process.ts";
import type { Action, World, WorldStep } from "../../model/world.ts";
import { entriesText, messageText, notableEffects, readsText, snapshotText } from "./vocabulary.ts";

/** One field of a server. A field that appears with the value `usual` is not reported. */
interface Field {
  readonly name: string;
  readonly value: string;
  readonly usual?: string;
}

const NONE = "none";

/** Never empty. */
export function changesOf(before: World, action: Action, outcome: WorldStep): readonly string[] {
  const { world, broken, server } = outcome;
  const lines = world.processes.flatMap((process, position) => {
    const previous = before.processes[position];
    const changed = previous === undefined ? [] : differences(previous, process, world.bounds);
    return changed.length === 0 ? [] : [`${process.id}: ${changed.join(", ")}`];
  });
  lines.push(...effectLines(outcome), ...sentLines(before, action, outcome));
  lines.push(...lost(before, action, world).map((message) => `lost: ${envelope(message)}`));
  if (broken !== null) lines.push(`${server}: the kernel contradicts itself: ${broken}`);
  return lines.length === 0 ? ["nothing changes"] : lines;
}

function envelope(message: Message): string {
  return `${message.from} -> ${message.to}: ${messageText(message)}`;
}

function differences(before: Process, after: Process, bounds: Bounds): readonly string[] {
  if (before === after) return [];
  const known = new Map(fieldsOf(before, bounds).map(({ name, value }) => [name, value]));
  return fieldsOf(after, bounds).flatMap(({ name, value, usual }) => {
    const previous = known.get(name);
    if (previous === value || (previous === undefined && value === usual)) return [];
    const change = previous === undefined ? value : `${previous} -> ${value}`;
    return name === "role" ? change : `${name} ${change}`;
  });
}

function fieldsOf(process: Process, bounds: Bounds): readonly Field[] {
  const { currentTerm, votedFor, entries, snapshot } = process.durable;
  if (process.kind === "up") return fieldsOfUp(process, bounds);
  return [
    { name: "role", value: "down" },
    { name: "term", value: String(currentTerm) },
    { name: "votedFor", value: votedFor ?? NONE },
    ...baseFields(snapshot),
    { name: "log", value: entriesText(entries) },
  ];
}

/** The snapshot that a compacted log follows. */
function baseFields(base: Snapshot): readonly Field[] {
  return base.lastIndex === 0 ? [] : [{ name: "base", value: snapshotText(base) }];
}

function fieldsOfUp(process: Up, bounds: Bounds): readonly Field[] {
  const { state } = process;
  const { role } = state;
  const votes = "votesGranted" in role ? role.votesGranted.join(" ") || NONE : NONE;
  return [
    { name: "role", value: role.kind },
    { name: "term", value: String(state.currentTerm) },
    { name: "votedFor", value: state.votedFor ?? NONE },
    ...baseFields(spanOf(state).base),
    { name: "log", value: entriesText(entriesOf(state.log)) },
    { name: "commit", value: String(state.commitIndex), usual: "0" },
    { name: "leader", value: state.leaderId ?? NONE, usual: NONE },
    { name: "leader contact", value: state.leaderContact ? "yes" : "no", usual: "no" },
    { name: "blocks a candidate", value: state.blocksCandidate ? "yes" : "no", usual: "no" },
    ...("votesGranted" in role ? [{ name: "votes", value: votes, usual: NONE }] : []),
    ...(bounds.storage !== "synchronous" ? diskFields(process) : []),
    ...peerFields(process),
    ...requestFields(process),
  ];
}

/** Pending reads and leadership transfers. */
function requestFields({ state: { role } }: Up): readonly Field[] {
  if (role.kind === "follower") {
    return [{ name: "reads asked", value: role.reads.join(" ") || NONE, usual: NONE }];
  }
  if (role.kind !== "leader") return [];
  const { round, waiting, lease } = role.reads;
  const running =
    round === null ? NONE : `${readsText(round.reads) || NONE} from ${round.index} on`;
  return [
    { name: "hands over to", value: role.transferTo ?? NONE, usual: NONE },
    { name: "reads in the round", value: running, usual: NONE },
    { name: "reads waiting", value: readsText(waiting) || NONE, usual: NONE },
    { name: "lease", value: lease ? "held" : NONE, usual: NONE },
  ];
}

function diskFields({ durable, stream, state: { role } }: Up): readonly Field[] {
  const vote = `term ${durable.currentTerm} votedFor ${durable.votedFor ?? NONE}`;
  const stored = `${vote} log ${entriesText(durable.entries)}`;
  const writes = stream.filter(({ kind }) => kind === "persist").length;
  const counted = role.kind === "leader" ? role.durableIndex : 0;
  return [
    { name: "stored", value: `(${stored})`, usual: `(${stored})` },
    { name: "writes in progress", value: String(writes), usual: "0" },
    { name: "messages waiting", value: String(stream.length - writes), usual: "0" },
    { name: "counts itself up to", value: String(counted), usual: "0" },
  ];
}

/** Whether a leader heard a peer: since its last election timeout, since the one before, or not. */
const HEARD = ["yes", "lately", "no"] as const;

function peerFields({ state: { role } }: Up): readonly Field[] {
  if (role.kind !== "leader") return [];
  return role.peers.flatMap(({ id, matchIndex, nextIndex, mode, inFlight, silentFor }) => [
    { name: `match ${id}`, value: String(matchIndex), usual: "0" },
    { name: `next ${id}`, value: String(nextIndex), usual: String(nextIndex) },
    { name: `mode ${id}`, value: mode, usual: "probe" },
    {
      name: `in flight ${id}`,
      value: inFlight.map((it) => it.lastIndex).join(" ") || NONE,
      usual: NONE,
    },
    { name: `heard ${id}`, value: HEARD[silentFor], usual: "no" },
  ]);
}

/** Effects that are neither writes nor messages. */
function effectLines(outcome: WorldStep): readonly string[] {
  const { server } = outcome;
  return notableEffects(outcome).flatMap((effect) => {
    if (effect.kind === "reject")
      return [`${server} rejects ${nounOf(effect)}: ${reasonOf(effect)}`];
    if (effect.kind === "removed") {
      return [`${server} learns that it is no member since index ${effect.index}`];
    }
    if (effect.kind === "read-ready")
      return [`${server} answers ${effect.read} at ${effect.index}`];
    if (effect.kind === "install-snapshot") {
      return [`${server} installs the ${snapshotText(effect.snapshot)}`];
    }
    if (effect.kind !== "ignored") return [];
    const detail = effect.detail === "" ? "" : ` (${effect.detail})`;
    return [`${server} ignores it: ${effect.reason}${detail}`];
  });
}

const NOUNS: Readonly<Record<RejectEffect["request"], string>> = {
  propose: "the proposal",
  "propose-batch": "the batch",
  "propose-configuration": "the change",
  read: "the read",
  "transfer-leadership": "the transfer",
  campaign: "the campaign",
};

function reasonOf({ reason, silent = [] }: RejectEffect): string {
  return [reason, ...silent].join(" ");
}

function nounOf({ request, read }: RejectEffect): string {
  return read === null ? NOUNS[request] : `${NOUNS[request]} ${read}`;
}

/** A line for each distinct message, with all its receivers. */
function sentLines(before: World, action: Action, outcome: WorldStep): readonly string[] {
  const receivers = new Map<string, string[]>();
  for (const message of outcome.sent) {
    const text = messageText(message) + deliveryNote(before, action, outcome.world, message);
    receivers.set(text, [...(receivers.get(text) ?? []), message.to]);
  }
  return [...receivers].map(([text, names]) => `${outcome.server} -> ${names.join(" ")}: ${text}`);
}

function deliveryNote(before: World, action: Action, after: World, message: Message): string {
  const text = encode(message);
  const isCopy = (other: Message): boolean => encode(other) === text;
  if (!after.network.messages.some(isCopy)) return " (lost)";
  const arrived = action.kind === "deliver" && isCopy(action.message);
  const isNew = arrived || !before.network.messages.some(isCopy);
  return after.network.discipline === "fifo" || isNew ? "" : " (already in flight)";
}

/** The messages in flight that the action loses. */
function lost(before: World, action: Action, after: World): readonly Message[] {
  if (action.kind === "drop") return [action.message];
  if (action.kind !== "partition") return [];
  const kept = new Set(after.network.messages);
  return before.network.messages.filter((message) => !kept.has(message));
}
