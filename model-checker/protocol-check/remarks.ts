/** What a search without a finding did not do: its verdict says less than it seems to. */

import { textOf } from "../protocol/format-counterexample.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import type { ProtocolStopReason } from "../search/verdict.ts";
import type { CheckedProtocol } from "./checked-protocol.ts";
import type { CheckedSearch, PileUp } from "./checked-search.ts";
import type { ProtocolSearch } from "./protocol-search.ts";

/** What to know beside the verdict, in sentences without a full stop. */
export interface Remarks {
  /** Something was to be checked and was not: it is no proof. */
  readonly gaps: readonly string[];
  /** What the search left out, as it was told to. */
  readonly notes: readonly string[];
}

/** A number below this is no reason to suspect that it grows for ever. */
const MANY = 20;

/** Remarks on a search that ended or was stopped. */
export function remarksOn(
  watched: CheckedProtocol,
  bounds: ProtocolBounds,
  search: CheckedSearch,
  stoppedBy: ProtocolStopReason | null,
): Remarks {
  const { rules, protocol, inputs, answered, ruledOut } = watched;
  const { mostUnsent, reductionNote } = search;
  const { messages = Number.POSITIVE_INFINITY } = bounds;
  const unasked = Object.keys(protocol.always).filter((name) => !rules.asked.has(name));
  const unknown = Object.keys(bounds.inputs ?? {}).filter((kind) => !inputs.has(kind));
  const refused = [...answered].filter(([, { refusals }]) => refusals > 0);
  const all = { ...protocol.always, ...protocol.sometimes, ...protocol.eventually };
  const gaps = [
    ...(Object.keys(all).length === 0 ? ["there is no property"] : []),
    ...(search.generated === 1 ? ["nothing ever happens"] : []),
    ...unasked.map((name) => `"${name}" was asked of nothing`),
    ...unknown.map((kind) => `bounds.inputs limits ${kind}, which is no input of any process`),
    ...(search.trustsCheckpoint
      ? ["the checkpoint is of an earlier release, so the rules were not asked about its states"]
      : []),
    ...(mostUnsent > messages
      ? [`a step cannot happen that sends ${mostUnsent}: bounds.messages is ${messages}`]
      : []),
  ];
  const kinds = refused.map(([kind, { steps }]) => (steps === 0 ? `${kind} (always)` : kind));
  return {
    gaps: stoppedBy === null ? gaps : [],
    notes: [
      ...(kinds.length > 0
        ? [`Beyond the search, because step answers null: ${listed(kinds)}`]
        : []),
      ...(ruledOut.size > 0
        ? [`Beyond the search, because history.after answers null: ${listed([...ruledOut])}`]
        : []),
      // A search that ended before it knew all local transitions has not missed them.
      ...(reductionNote === null || (search.isClosing && stoppedBy === null)
        ? []
        : [reductionNote]),
      ...(search.pileUp === null ? [] : [noteOnPileUp(search.pileUp)]),
      ...(watched.isSymmetrySplit
        ? ["Too many processes are alike: names were exchanged within smaller groups"]
        : []),
      ...(mostUnsent >= 0
        ? [`Steps that need more room than bounds.messages gives (${messages}) did not happen`]
        : []),
      ...(stoppedBy === null ? [] : notesOnStop(watched, bounds, search)),
    ],
  };
}

/** What a search with infinitely many states can say. */
function noteOnPileUp({ packet: { from, to, message }, isCovered }: PileUp): string {
  const what = `Copies of ${textOf(message)} from ${from} to ${to} pile up without end`;
  return isCovered
    ? `${what}. Every rule in \`always\` holds on the network "again", which covers them all`
    : `${what}: limit bounds.messages or bounds.inputs, or set bounds.mergeEqual`;
}

/** Why a search may not have ended, and what its count means. */
function notesOnStop(
  watched: CheckedProtocol,
  { network, messages }: ProtocolBounds,
  { isReduced, isClosing }: ProtocolSearch,
): readonly string[] {
  const mayQueue = network === "fifo" && messages === undefined;
  return [
    // While it looks ahead, the latest state of a process may be in no run.
    isClosing ? null : growingIn(watched),
    mayQueue ? "Queues on fifo links may grow for ever: limit bounds.messages" : null,
    isReduced ? "The search began anew with fewer states, and counts only those" : null,
  ].filter((note) => note !== null);
}

function listed(items: readonly string[]): string {
  const [shown, more] = [items.slice(0, 5), items.length - 5];
  return more > 0 ? `${shown.join(", ")} and ${more} more` : shown.join(", ");
}

/** What may grow for ever in the states that were found last, or null. */
export function growingIn({ latest, protocol }: CheckedProtocol): string | null {
  if (latest === null) return null;
  const { name, process } = latest;
  const found = greatest(process, name);
  const before = greatest(protocol.processes[name], name);
  if (found.size < MANY || found.size <= 2 * before.size) return null;
  return `${found.where} is ${found.size} by now: if it grows for ever, the search never ends`;
}

/** The greatest number, or the longest list. */
function greatest(
  value: unknown,
  where: string,
): { readonly size: number; readonly where: string } {
  if (typeof value === "number") return { size: value, where };
  if (typeof value !== "object" || value === null) return { size: 0, where };
  const isList = Array.isArray(value);
  const own = { size: isList ? value.length : 0, where: `the length of ${where}` };
  return Object.entries(value)
    .map(([name, it]) => greatest(it, isList ? `${where}[${name}]` : `${where}.${name}`))
    .reduce((most, it) => (it.size > most.size ? it : most), own);
}
