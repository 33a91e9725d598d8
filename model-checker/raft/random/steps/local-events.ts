/** Draws the events that a host, a client or an operator may give a server in any state. */
import {
  baseIndex,
  configurationOf,
  type Event,
  type KernelConfig,
  lastIndex,
  type ServerId,
  type SnapshotTransfer,
  type State,
} from "../../../../kernel/index.ts";
import { allTimers, awaitedTransfers, isAmong } from "../../../../spec/index.ts";
import type { Up } from "../../model/process.ts";
import type { Draw } from "./draw.ts";

/** Any event but `persisted`, which the host gives when a write ends. */
type Input = Exclude<Event, { kind: "persisted" }>;

/** A server, and what its host knows besides. */
export interface Place {
  readonly server: Up;
  readonly config: KernelConfig;
  /** All servers of the cluster, whether they are members or not. */
  readonly names: readonly ServerId[];
  /** A name that this host has not used for a read. Other hosts use the same names. */
  newReadName(): string;
}

/** The n-th name of a read at each host, from 0. Some look like the request for a lease. */
export function readName(n: number): string {
  return ["r", "", "lease 150", "r1", "1", "lease 0"][n] ?? `r${n}`;
}

export function localEvent(place: Place, draw: Draw): Input {
  const { server, config, names } = place;
  return draw.weighted<Input>(
    [5, () => ({ kind: `${draw.of(allTimers)}-timeout` })],
    [4, () => ({ kind: "propose", command: command(config, draw) })],
    [2, () => ({ kind: "propose-batch", commands: batch(config, draw) })],
    [4, () => change(place, draw)],
    [5, () => ({ kind: "read", read: place.newReadName() })],
    [1, () => ({ kind: "transfer-leadership", to: draw.of(names) })],
    [1, () => ({ kind: "campaign" })],
    [3, () => ({ kind: "snapshot-taken", lastIndex: snapshotIndex(server.state, draw) })],
    [2, () => report(place, draw)],
    [1, () => ({ kind: "peer-unreachable", peer: draw.of(names) })],
  );
}

/** Commands of many lengths, in UTF-16 units and in bytes, and at the limits of `config`. */
function command(config: KernelConfig, draw: Draw): string {
  if (draw.oneIn(2)) return draw.of(["a", "b", "", "", "x = 1", "\n", "\u{1f600}\u00e9", "no-op"]);
  const { maxCommandChars, maxCharsPerMessage, maxCharsInFlight, maxUncommittedChars } = config;
  const limits = [maxCommandChars, maxCharsPerMessage, maxCharsInFlight, maxUncommittedChars];
  const length = draw.oneIn(2) ? draw.below(9) : draw.of(limits) + draw.of([-1, 0, 1]);
  return "z".repeat(length >= 0 && length < 2 ** 21 ? length : 70_000);
}

function batch(config: KernelConfig, draw: Draw): readonly string[] {
  const length = draw.oneIn(60) ? 1100 : draw.of([1, 2, 2, 3, 3, 5, 33, 70]);
  return Array.from({ length }, (_, at) => (length < 9 ? command(config, draw) : `b${at % 11}`));
}

/** Any members, in any order. Usually few differ from those in force. */
function change({ server, names }: Place, draw: Draw): Input {
  const now = configurationOf(server.state);
  const changes = draw.of([1, 3, names.length]);
  const parts = draw.shuffled(names).map((id) => {
    const part = (["voters", "learners"] as const).find((it) => now[it].includes(id));
    return { id, part: draw.oneIn(changes) ? draw.of(["voters", "voters", "learners", ""]) : part };
  });
  const named = (part: string): ServerId[] =>
    parts.flatMap((it) => (it.part === part ? it.id : []));
  const members =
    named("voters").length > 0
      ? { voters: named("voters"), learners: named("learners") }
      : { voters: [draw.of(names)], learners: [] };
  return { kind: "propose-configuration", ...members, ...draw.of(FORCES) };
}

const FORCES = [{}, {}, { force: false }, { force: true }, { force: true }];

/** A host finishes a snapshot while commits go on, or after a leader's has replaced the log. */
function snapshotIndex({ log, commitIndex, configurations }: State, draw: Draw): number {
  const edges = [
    commitIndex,
    commitIndex - (commitIndex % 32),
    ...configurations.map((it) => it.index),
  ];
  return draw.near(edges, Math.max(0, baseIndex(log) - 2), commitIndex);
}

/** A report on a snapshot that is under way, or a late one on another. */
function report({ server: { state, host }, names }: Place, draw: Draw): Input {
  const kind = draw.of(["snapshot-sent", "snapshot-failed"] as const);
  if (host.transfers.length > 0 && draw.oneIn(2)) return { kind, ...draw.of(host.transfers) };
  const { currentTerm, log } = state;
  const usual = { peer: draw.of(names), term: currentTerm, lastIndex: baseIndex(log) };
  const like = draw.of([usual, ...host.transfers]);
  const late: SnapshotTransfer = draw.of([
    like,
    { ...like, term: like.term - 1 },
    { ...like, lastIndex: like.lastIndex - 1 },
  ]);
  const isAwaited = isAmong(awaitedTransfers(state), late);
  return { kind, ...late, ...(isAwaited && { term: currentTerm - 1 }) };
}

/** An input that the kernel must refuse as a whole. Clients and peers may give anything. */
export function invalidEvent({ server: { id, state }, names }: Place, draw: Draw): Input {
  const other = draw.of(names);
  const heartbeat = { kind: "heartbeat-request", leaderCommit: 0, context: [] } as const;
  const sent = { ...heartbeat, from: other, to: id, term: state.currentTerm + 1 };
  const invalid: readonly unknown[] = [
    { kind: "propose", command: null },
    { kind: "propose-batch", commands: [] },
    { kind: "propose-batch", commands: ["a", 1] },
    { kind: "read", read: 1 },
    { kind: "snapshot-taken", lastIndex: state.commitIndex + 1 },
    { kind: "snapshot-taken", lastIndex: Math.max(state.commitIndex, lastIndex(state.log)) + 1 },
    { kind: "snapshot-taken", lastIndex: state.commitIndex - 0.5 },
    ...[
      { voters: [], learners: [other] },
      { voters: [other, id, other], learners: [] },
      { voters: [id, ""], learners: [] },
      { voters: [other], learners: [other] },
      { voters: [`${id}?`], learners: [other, other] },
    ].map((members) => ({ kind: "propose-configuration", ...members, force: true })),
    ...[
      { ...sent, to: `${id}?` },
      { ...sent, from: id },
      { ...sent, term: sent.term + 0.5 },
      { ...sent, leaderCommit: -1 },
      { ...sent, context: [null] },
    ].map((message) => ({ kind: "message", message })),
  ];
  return draw.of(invalid) as Input;
}
