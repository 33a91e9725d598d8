/** The proof covers what hosts really pass: further fields, absent settings, and the defaults. */
import { afterAll, expect, it } from "vitest";
import { kernelOf } from "../../prover/raft/sources.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

const PERSISTED = "durableIndex: event.lastIndex";

it.each([
  [
    "asks for a field of the write in persisted",
    "persisted to leader",
    "durability",
    PERSISTED,
    'durableIndex: "replaceFrom" in event ? 0 : event.lastIndex',
    "refused",
  ],
  [
    "lets an event overwrite a field",
    "persisted to leader",
    "durability",
    PERSISTED,
    "durableIndex: { replaceFrom: event.lastIndex, ...event }.replaceFrom",
    "refused",
  ],
  [
    "counts the fields of an event",
    "persisted to leader",
    "durability",
    PERSISTED,
    "durableIndex: event.lastIndex + Object.keys(event).length - 4",
    "unknown",
  ],
  [
    "reads a field that no disk has",
    "recover",
    "recover",
    "commitIndex: snapshot.lastIndex",
    "commitIndex: durable.hint ?? snapshot.lastIndex",
    "refused",
  ],
  [
    "stores a field that no disk has",
    "durableAfter",
    "durability",
    "votedFor, snapshot, entries: [",
    "votedFor, snapshot: { ...snapshot, hint: 1 }, entries: [",
    "unknown",
  ],
  [
    "answers at once without a limit on reads",
    "read to follower",
    "reads",
    "  forward(t, leaderId, read);\n}",
    '  if (t.config.maxPendingReads === undefined) t.effects.push({ kind: "read-ready", read, index: 0 });\n}',
    "refuted",
  ],
  [
    "has leases by default",
    "kernelConfig",
    "settings",
    "leaseReads: false",
    "leaseReads: true",
    "refuted",
  ],
  [
    "takes its name from the options",
    "kernelConfig",
    "settings",
    "...Object.fromEntries(given), id",
    "id, ...Object.fromEntries(given)",
    "refuted",
  ],
  [
    "gives a newcomer a voter",
    "noConfiguration",
    "recover",
    "{ voters: [],",
    '{ voters: ["n1"],',
    "refuted",
  ],
])("a kernel that %s is not proved", async (name, title, file, find, replace, verdict) => {
  const sources = edited(`kernel/${file}.ts`, find, replace);
  const changed = { ...prover, sources, steps: 400_000, load: () => kernelOf(sources, name) };
  expect((await caseNamed(title).decide(changed)).verdict).toBe(verdict);
});
