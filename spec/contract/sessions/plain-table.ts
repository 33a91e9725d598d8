/**
 * What the contract takes `state-machine/session-table.ts` to be: a list in the order of use. A
 * test compares the two.
 */
import type { Session } from "../../../state-machine/session-table.ts";
import { contentOf, type Sealed, sealed } from "../lemmas/identity.ts";

export interface PlainTable extends Sealed<Session> {
  readonly size: number;
  readonly oldest: number;
  readonly newest: number;
}

/** No client stands twice, so `size` is the length. The solver cannot count after a `filter`. */
function tableOf(sessions: readonly Session[], size: number): PlainTable {
  const oldest = sessions.at(0)?.client ?? 0;
  const newest = sessions.at(-1)?.client ?? 0;
  return sealed({ size, oldest, newest }, sessions);
}

export const emptySessionTable: PlainTable = tableOf([], 0);

export function sessionOf(table: PlainTable, client: number): Session | undefined {
  return contentOf(table).find((it) => it.client === client);
}

export function withoutSession(table: PlainTable, client: number): PlainTable {
  const others = contentOf(table).filter((it) => it.client !== client);
  return tableOf(others, sessionOf(table, client) === undefined ? table.size : table.size - 1);
}

export function useSession(table: PlainTable, { client, sequence, response }: Session): PlainTable {
  const others = withoutSession(table, client);
  return tableOf([...contentOf(others), { client, sequence, response }], others.size + 1);
}

export function sessionsByUse(): never {
  throw new Error("only a snapshot lists the sessions");
}
