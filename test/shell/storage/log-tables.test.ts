import { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import { type Entry, initialDurable } from "../../../kernel/index.ts";
import { bytesInFormat, writeTable } from "../../../shell/storage/log-tables.ts";

it.each([[[100]], [[1400, 2700]], [[100, 3950]], [[10, 4100, 7000, 3000]]])(
  "the room for a table is known beforehand, with commands of %j characters",
  (lengths) => {
    const entries: Entry[] = Array.from({ length: 1000 }, (_, at) => ({
      index: at + 1,
      term: 1,
      payload: { kind: "command", command: "c".repeat(lengths[at % lengths.length] ?? 0) },
    }));
    const empty = initialDurable({ voters: [], outgoingVoters: [], learners: [] });
    const meta = { ...empty, cluster: "c", server: "s", sequence: 1, lastIndex: 1000, lastTerm: 1 };
    using database = new DatabaseSync(":memory:");
    writeTable(database, 1, meta, entries);
    // Without the page of the schema, and the root of the table.
    const pages = Number(database.prepare("PRAGMA page_count").get()?.["page_count"]) - 2;
    expect(bytesInFormat(entries, 1) / (4096 * pages)).toBeCloseTo(1, 1);
  },
);
