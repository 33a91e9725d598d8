/** The tactic about tables of sessions. `prover/induction/session-table.ts` gives it to a proof. */
import type { SessionTable } from "../../../state-machine/session-table.ts";

/** Learns that the `oldest` client of a table has a session there, unless the table is empty. */
export declare function oldestIsOpen(table: SessionTable): void;
