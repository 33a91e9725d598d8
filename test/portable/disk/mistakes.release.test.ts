/** The judge of disks finds mistakes that are planted in our stores. */
import { expect, it } from "vitest";
import { canJudge, FILE_STORE, PRINTED_STORES, verdictsOn } from "./verdicts.ts";

const SQLITE = PRINTED_STORES.find(({ path }) => path === "docs/portable.md")?.source ?? "";
/** The mark would refuse what a wrong `load` has left out. */
const UNMARKED = FILE_STORE.replace(/^ +assertWhole\(.*$/m, "");

it.runIf(canJudge).each([
  ["no fsync of an append", "power cut: lost", FILE_STORE, "await datasync(fd);", ""],
  ["no fsync of the directory", "power cut: refused", FILE_STORE, "await syncNamesIn(folder);", ""],
  [
    "a read error as no file",
    "error: lost",
    UNMARKED,
    'catch(ignore("ENOENT"))',
    "catch(() => {})",
  ],
  [
    "a short read as the end of the file",
    "short: lost",
    UNMARKED,
    /file\.createReadStream\(.*?\)/,
    "[await file.readFile()]",
  ],
  [
    "a damaged line feed as a torn write",
    "flipped bit: lost",
    UNMARKED,
    "return true",
    "return false",
  ],
  [
    "SQLite with a WAL",
    "flipped bit: lost",
    SQLITE,
    "journal_mode = TRUNCATE",
    "journal_mode = WAL",
  ],
  ["SQLite without fsync", "power cut: lost", SQLITE, "synchronous = FULL", "synchronous = OFF"],
])("%s gives the verdict %s", async (_, verdict, source, from, to) => {
  expect(source).toMatch(from);
  expect(await verdictsOn(source.replace(from, to))).toContain(verdict);
});
