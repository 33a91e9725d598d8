/**
 * Modules that the kernel or the sessions import, and that no seeded bug changes. A kernel with a
 * bug uses the page's own copy of them, so the page need not hold their text a second time.
 */
import * as vector from "../../kernel/vector.ts";
import * as json from "../../state-machine/json.ts";
import * as sessionCommand from "../../state-machine/session-command.ts";
import * as sessionFailures from "../../state-machine/session-failures.ts";
import * as sessionTable from "../../state-machine/session-table.ts";
import * as snapshotParts from "../../state-machine/snapshot-parts.ts";

export const sharedModules: Readonly<Record<string, object>> = {
  "kernel/vector.ts": vector,
  "state-machine/json.ts": json,
  "state-machine/session-command.ts": sessionCommand,
  "state-machine/session-failures.ts": sessionFailures,
  "state-machine/session-table.ts": sessionTable,
  "state-machine/snapshot-parts.ts": snapshotParts,
};
