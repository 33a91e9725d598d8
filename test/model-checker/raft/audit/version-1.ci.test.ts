/**
 * Journals in format version 1, stored as files:
 * `cluster` has three servers and one that joins, with crashes; `ignored` makes a kernel ignore
 * every kind of input that a correct cluster can give it. Where the kernel does something else
 * since, the digest of that step is renewed.
 */
import { join } from "node:path";
import { expect, it } from "vitest";
import { kernelConfig, recover, step } from "../../../../kernel/index.ts";
import { audit } from "../../../../model-checker/raft/audit/audit.ts";
import { previousRun } from "../../../../shell/journal/journal.ts";
import { JournalWriter } from "../../../../shell/journal/writer.ts";
import { contentsOf, inDirectory, rechained, withLines, write } from "./journals.ts";

const stored = (name: string): string => join(import.meta.dirname, "version-1", name);

const ALONE = [expect.stringContaining("no journal shows what")];

it.each([
  ["cluster", 134, []],
  ["ignored", 73, ALONE],
])("a journal of format version 1 is audited in full: %s", async (name, steps, expected) => {
  const { gaps, fault, counts } = await audit({ directories: [stored(name)] });
  expect({ gaps, fault, steps: counts.steps }).toEqual({
    gaps: expected,
    fault: null,
    steps,
  });
});

it("a journal of format version 1 with a forged command is not verified", async () => {
  const files = contentsOf(stored("ignored"));
  const name = "n1-000001-0001.jsonl";
  const forged = withLines(files, name, (lines) =>
    lines.map((line) => line.replace('"command":"y"', '"command":"z"')),
  );
  await inDirectory(async (directory) => {
    write(directory, rechained(forged, "n1"));
    const { verdict } = await audit({ directories: [directory] });
    expect(verdict).toBe("incomplete");
  });
});

it("a server whose first run is of format version 1 continues in the current version", async () => {
  await inDirectory(async (directory) => {
    write(directory, contentsOf(stored("ignored")));
    const server = "n4";
    const previous = previousRun(directory, server);
    const writer = new JournalWriter({ directory, cluster: "test", server }, previous);
    const configuration = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
    const snapshot = { lastIndex: 5, lastTerm: 4, configuration };
    const durable = { currentTerm: 4, votedFor: null, snapshot, entries: [] };
    const config = kernelConfig(server);
    const { state } = recover(config, durable);
    writer.started(config, durable, state);
    const event = { kind: "election-timeout" } as const;
    const after = step(config, state, event);
    writer.stepped(event, after.state, after.effects);
    writer.close();
    const { gaps, fault, counts } = await audit({ directories: [directory] });
    expect([gaps, fault, counts.steps]).toEqual([ALONE, null, 74]);
  });
});
