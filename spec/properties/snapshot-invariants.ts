/** Invariants of log compaction and snapshot transfer. Thesis §5.1. See also `snapshots.ts`. */
import { baseIndex, type Entry, lastIndex, type Peer, type State } from "../../kernel/index.ts";
import { entryAt, sameConfiguration, sameEntry, spanOf } from "./logs.ts";
import { type Always, invariant, type KernelStep, type LogSpan, whileUp } from "./property.ts";
import { answerText, isIgnored, isRefused, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

function sameSpan(a: LogSpan, b: LogSpan): boolean {
  const { lastIndex: index, lastTerm, configuration } = a.base;
  return (
    index === b.base.lastIndex &&
    lastTerm === b.base.lastTerm &&
    sameConfiguration(configuration, b.base.configuration) &&
    sameEntries(a.entries, b.entries)
  );
}

function sameEntries(a: readonly Entry[], b: readonly Entry[]): boolean {
  return a.length === b.length && a.every((entry, i) => sameEntry(entry, b[i] as Entry));
}

/** Whether the entry of that index and term is in a log, or is its base. */
function knows(log: LogSpan, index: number, term: number): boolean {
  const { base } = log;
  return index === base.lastIndex ? base.lastTerm === term : entryAt(log, index)?.term === term;
}

/** The log on a disk that held the log of `before`, once the step's write, if any, is done. */
function written({ before, effects }: KernelStep): LogSpan {
  const log = spanOf(before);
  const write = effects.find((effect) => effect.kind === "persist");
  if (write === undefined) return log;
  const base = write.snapshot ?? log.base;
  const kept = log.entries.filter(
    ({ index }) => index > base.lastIndex && index < write.replaceFrom,
  );
  return { base, entries: [...kept, ...write.entries] };
}

function peerOf({ role }: State): readonly Peer[] {
  return role.kind === "leader" ? role.peers : [];
}

export const snapshotInvariants: readonly Always[] = [
  invariant(
    "step",
    "A Write Tells All That Changed",
    "A disk that did every write of a server has its log: base, members and entries (§3.8, §5.1).",
    (fail, step) => {
      const [disk, log] = [written(step), spanOf(step.after)];
      return (
        sameSpan(disk, log) ||
        fail`After this step the log of ${SERVER} is ${spanText(log)}, but its writes give
          ${spanText(disk)}`
      );
    },
  ),
  invariant(
    "step",
    "Compaction Keeps What Follows",
    "A snapshot that a server takes removes the log up to its end, and nothing else (§5.1).",
    (fail, { event, before, after }) => {
      if (event.kind !== "snapshot-taken") return true;
      const base = baseIndex(after.log);
      const rest = spanOf(before).entries.filter(({ index }) => index > base);
      return (
        (sameEntries(spanOf(after).entries, rest) && before.commitIndex === after.commitIndex) ||
        fail`${SERVER} takes a snapshot up to index ${event.lastIndex}, and its log becomes
          ${spanText(spanOf(after))} instead of ${spanText({ ...spanOf(after), entries: rest })}`
      );
    },
  ),
  invariant(
    "step",
    "A Snapshot Replaces Or Is Known",
    "A leader's snapshot replaces a log that does not have the snapshot's last entry. It leaves " +
      "any other log as it is (§5.1).",
    (fail, step) => {
      const message = received(step);
      const { before, after, effects } = step;
      const installs = effects.some(({ kind }) => kind === "install-snapshot");
      if (message?.kind !== "install-snapshot-request") {
        return (
          (!installs && (step.event.kind === "snapshot-taken" || sameBase(step))) ||
          fail`${SERVER} replaces the beginning of its log, but received no snapshot`
        );
      }
      const { snapshot } = message;
      const isNews = snapshot.lastIndex > before.commitIndex;
      const isKnown = knows(spanOf(before), snapshot.lastIndex, snapshot.lastTerm);
      const loaded = effects.find((it) => it.kind === "install-snapshot")?.snapshot ?? snapshot;
      if (!sameSpan({ base: loaded, entries: [] }, { base: snapshot, entries: [] })) {
        return fail`${SERVER} tells its host to load another snapshot than that of ${message.from}`;
      }
      const expected = installs ? { base: snapshot, entries: [] } : spanOf(before);
      return (
        ((!installs || (isNews && !isKnown)) && sameSpan(spanOf(after), expected)) ||
        fail`${SERVER} ${installs ? "installs" : "does not install"} the snapshot of
          ${message.from} up to index ${snapshot.lastIndex}, and its log becomes
          ${spanText(spanOf(after))}; it was ${spanText(spanOf(before))}`
      );
    },
  ),
  invariant(
    "step",
    "A Snapshot Is Installed Or Entries Are Applied",
    "No step gives the state machine both a snapshot and entries: their order would be open " +
      "(§5.1).",
    (fail, { effects }) => {
      const installs = effects.filter(({ kind }) => kind === "install-snapshot").length;
      return (
        installs === 0 ||
        (installs === 1 && !effects.some(({ kind }) => kind === "apply")) ||
        fail`${SERVER} installs a snapshot and gives its state machine more in the same step`
      );
    },
  ),
  invariant(
    "step",
    "A Snapshot Is Acknowledged",
    "A follower that receives its leader's snapshot acknowledges at least the snapshot's end, " +
      "and no more than its log then holds (§5.1).",
    (fail, step) => {
      const message = received(step);
      if (message?.kind !== "install-snapshot-request" || isRejected(step)) return true;
      const [answer, ...more] = sends(step);
      return (
        (more.length === 0 &&
          answer?.message.kind === "append-entries-accepted" &&
          answer.message.matchIndex >= message.snapshot.lastIndex &&
          answer.message.matchIndex <= lastIndex(step.after.log)) ||
        fail`${SERVER} must acknowledge the snapshot of ${message.from} up to index
          ${message.snapshot.lastIndex}, but answers ${answerText(answer?.message)}`
      );
    },
  ),
  invariant(
    "step",
    "A Leader Sends Its Own Snapshot",
    "A leader sends the snapshot that its log begins after, once, and only to a peer that needs " +
      "compacted entries (§5.1).",
    (fail, { before, after, effects }) =>
      effects.every((effect) => {
        if (effect.kind !== "send-snapshot") return true;
        const { to, snapshot } = effect.message;
        const peer = peerOf(after).find(({ id }) => id === to);
        const was = peerOf(before).find(({ id }) => id === to);
        const isDue = peer?.mode === "snapshot" && peer.matchIndex < snapshot.lastIndex;
        const isNewTransfer = was?.mode !== "snapshot" || (peer?.matchIndex ?? 0) > was.matchIndex;
        const { base } = spanOf(after);
        return (
          (isDue &&
            isNewTransfer &&
            sameSpan({ base: snapshot, entries: [] }, { base, entries: [] })) ||
          fail`${SERVER} sends ${to} a snapshot up to index ${snapshot.lastIndex}. Its log begins
            after index ${base.lastIndex}, and ${to} has ${peer?.matchIndex ?? "nothing"}`
        );
      }),
  ),
  invariant(
    "step",
    "A Peer That Lags Is Served",
    "When a peer that lacks entries answers a heartbeat, the leader sends it some, unless a " +
      "snapshot is on its way (§3.5, §5.1).",
    (fail, step) => {
      const message = received(step);
      if (message?.kind !== "heartbeat-response") return true;
      const { from, term } = message;
      const peer = peerOf(step.before).find(({ id }) => id === from);
      const isCurrent = term === step.before.currentTerm;
      const end = lastIndex(step.before.log);
      if (peer === undefined || !isCurrent || peer.mode === "snapshot") return true;
      return (
        peer.matchIndex === end ||
        step.effects.some(
          (effect) =>
            (effect.kind === "send" || effect.kind === "send-snapshot") &&
            effect.message.to === from,
        ) ||
        fail`${SERVER} sends ${from} nothing, although ${from} has only ${peer.matchIndex} of
          ${end} entries`
      );
    },
  ),
  whileUp(
    "A Transfer Brings What Is Missing",
    "A leader waits for a snapshot to arrive only if the peer lacks part of it, and only if the " +
      "leader's log begins after that snapshot (§5.1).",
    (fail, { state }) =>
      peerOf(state).every(
        ({ id, mode, matchIndex, nextIndex }) =>
          mode !== "snapshot" ||
          (matchIndex + 1 < nextIndex && nextIndex <= baseIndex(state.log) + 1) ||
          fail`${SERVER} waits for ${id} to get a snapshot up to index ${nextIndex - 1}. ${id} has
            ${matchIndex} entries, and the log of ${SERVER} begins after ${baseIndex(state.log)}`,
      ),
  ),
];

/** A log in a few words: what it begins after, then the terms of its entries. */
function spanText({ base, entries }: LogSpan): string {
  const terms = `[${entries.map(({ term }) => term).join(" ")}]`;
  return base.lastIndex === 0 ? terms : `a snapshot up to ${base.lastIndex} and ${terms}`;
}

function sameBase({ before, after }: KernelStep): boolean {
  return baseIndex(before.log) === baseIndex(after.log);
}

/** Whether a server refused its message: it was stale, or no correct peer sends it. */
function isRejected(step: KernelStep): boolean {
  return isIgnored(step, "stale-term") || isRefused(step);
}
