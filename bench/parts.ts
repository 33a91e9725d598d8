/**
 * `npm run bench:parts`: what the shell's parts do by themselves: the storage, the transport, the
 * journal and its audit; and how long a snapshot holds up the rest. Figures of one machine: read
 * the ratios.
 */
import { auditFigures } from "./audit.ts";
import { snapshotFigures } from "./snapshots.ts";
import { rowsAgainstFile, storageFigures } from "./storage.ts";
import { transportFigures } from "./transport.ts";

/** Small numbers are ratios. */
function figure(value: number): string {
  return value.toLocaleString("en-US", { maximumFractionDigits: value < 100 ? 1 : 0 });
}

/** Prints rounded figures under a heading. */
function print(name: string, figures: object): void {
  console.log(name);
  for (const [key, value] of Object.entries(figures)) {
    const text = typeof value === "number" ? figure(value) : value;
    console.log(`  ${key.replace(/[A-Z]/g, (it) => ` ${it.toLowerCase()}`)}: ${text}`);
  }
}

for (const figures of await storageFigures()) print("storage", figures);
for (const bytes of [10_000, 100_000_000]) {
  print("a snapshot as rows: times what a file takes", await rowsAgainstFile(bytes));
}
print("snapshot under puts", await snapshotFigures());
print("transport", await transportFigures());
print("journal and audit", await auditFigures());
