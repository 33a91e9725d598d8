/**
 * Has a pinned release write one more archive of fixtures, for a format that its `stored.json.gz`
 * lacks: `node test/compatibility/record-format.ts NAME RELEASE...`.
 */
import { mkdirSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Checkout, checkoutAt } from "./checkout.ts";
import { exportSources } from "./clone.ts";
import { writeFileStoreFixtures } from "./file-store-fixtures.ts";
import { pack } from "./fixtures.ts";
import { writeOwnPartsFixtures } from "./own-parts-fixtures.ts";
import { writePlainSnapshot, writeRefusedResponses } from "./plain-json-fixtures.ts";
import { archiveOf, RELEASES } from "./releases.ts";

const WRITERS: Record<string, (checkout: Checkout, folder: string) => Promise<void>> = {
  "file-store": writeFileStoreFixtures,
  "own-parts": writeOwnPartsFixtures,
  "plain-snapshot": writePlainSnapshot,
  "refused-responses": writeRefusedResponses,
};

const [name = "", ...releases] = process.argv.slice(2);
const write = WRITERS[name];
if (write === undefined || releases.length === 0 || releases.some((it) => !RELEASES.includes(it))) {
  const names = Object.keys(WRITERS).join("|");
  console.error(`usage: node test/compatibility/record-format.ts ${names} RELEASE...`);
  process.exit(2);
}

for (const release of releases) {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const [root, written] = [join(temporary.path, "sources"), join(temporary.path, "written")];
  exportSources(release, root);
  mkdirSync(written);
  await write(checkoutAt(root), written);
  pack(written, archiveOf(release, name));
  console.log(`${release} ${name}: written`);
}
